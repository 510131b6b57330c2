import * as fc from "fast-check";
import { expect, test } from "vitest";
import { shapeOf } from "./lineShape.ts";
import { SECRET_LINES, secrets } from "./fixtures/secretLines.ts";
import { RecordCounter } from "./recordCounts.ts";
import { matchesKind, messageOf } from "./recordKinds.ts";

const shownFor = (record: unknown, converter?: ConstructorParameters<typeof RecordCounter>[0]): string => {
  const counter = new RecordCounter(converter);
  counter.skip({ record }, { file: "a.log", line: 1 });
  return counter.of(undefined)?.skippedKinds[0]?.kind ?? "";
};

test.each([
  ["connecting to postgres://app:hunter@db/seats", "connecting to *"],
  ["cache warmed up after 12 ms", "cache warmed up after * ms"],
  ["login failed user=server qlen=3 result=rejected", "login failed user=* qlen=* result=rejected"],
  ['using key "open the lock"', 'using key "*"'],
  ["password: password", "password: *"],
  ["the password is swordfish.", "the password is *."],
  ["token c2VjcmV0cGFzcw==", "token *=="],
  ["lock-swordfish can't be renewed", "* can't be renewed"],
])("the shape of %j is %j", (line, shape) => {
  expect(shapeOf(line)).toBe(shape);
});

test.each<[unknown, string]>([
  [{ event: "gossip_fanout", peer: "swordfish" }, "gossip_fanout"],
  [{ msg: "swordfish" }, "*"],
  [{ qlen: 1, peer: "swordfish" }, "{qlen, peer}"],
  [{ "9f3-swordfish": 1 }, "{*}"],
])("a skipped %j is shown as %j", (record, shown) => {
  expect(shownFor(record)).toBe(shown);
});

test("a skipped record is shown as the entry of maySkip that allows it", () => {
  expect(shownFor("fanout to the next peer", { maySkip: ["tick", "fanout *"] })).toBe("fanout *");
  expect(shownFor("fanout to the next peer", { maySkip: ["*"] })).toBe("* to the next peer");
});

test("no secret is shown, wherever it is, and the shape matches the message", async () => {
  const property = fc.property(fc.constantFrom(...SECRET_LINES), secrets, (lineWith, secret) => {
    const line = lineWith(secret);
    const record: unknown = line.startsWith("{") ? JSON.parse(line) : line;
    const shown = shownFor(record);
    for (const part of secret.match(/[a-z]{4,}/gi) ?? []) expect(shown).not.toContain(part);
    expect(matchesKind(messageOf(record), shown)).toBe(true);
  });
  await fc.assert(property, { seed: 1, numRuns: 1000 });
});
