import { readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import { withTempDir } from "../fixtures/validate.ts";
import { Journal, NO_RECORD, type Payload } from "./journal.ts";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";

/** Appends the payloads to two chains in turn, and returns the last position of each. */
const fill = (journal: Journal, payloads: readonly Payload[]): readonly number[] => {
  const last = [NO_RECORD, NO_RECORD];
  for (const [index, payload] of payloads.entries())
    last[index % 2] = journal.append(index % 2, last[index % 2] ?? NO_RECORD, payload);
  return last;
};

const withSmallBuffer = (callback: (directory: string) => Promise<void>): Promise<void> =>
  withThresholds({ journalBufferBytes: 64 }, () => withTempDir(callback));

test("returns each chain in order, from memory and from disk", () =>
  withSmallBuffer((directory) => {
    const payloads = [
      "",
      "é€😀",
      { kept: 1n },
      "x".repeat(2_000_000),
      "short",
      Buffer.from([0, 255]),
      "y".repeat(600),
      "last",
    ];
    const journal = new Journal(directory);
    for (const [chain, last] of fill(journal, payloads).entries()) {
      const expected = payloads.filter((_, index) => index % 2 === chain);
      expect(journal.readChain(last)).toEqual(expected);
      expect([...journal.scan((other) => other === chain)].map(({ payload }) => payload)).toEqual(expected);
    }
    journal.close();
    expect(readdirSync(directory)).toEqual([]);
    return Promise.resolve();
  }));

test("drops the oldest records at its limit, and never returns a part of a chain as the whole", () =>
  withSmallBuffer((directory) => {
    const journal = new Journal(directory, 1000);
    const [last = NO_RECORD] = fill(
      journal,
      Array.from({ length: 1000 }, (_, index) => String(index)),
    );
    expect(journal.end - journal.start).toBeLessThan(1500);
    expect(journal.readChain(last)).toBeUndefined();
    expect(journal.readChain(last, last)).toEqual(["998"]);
    journal.close();
    return Promise.resolve();
  }));

test("keeps only its buffer if it cannot write to the disk", () =>
  withSmallBuffer((directory) => {
    writeFileSync(path.join(directory, "file"), "");
    const journal = new Journal(path.join(directory, "file", "journal"));
    const [last = NO_RECORD] = fill(journal, ["a", "b", "c", "d", "e", "f", "g"]);
    expect(journal.failure?.code).toBe("TLC003");
    expect(journal.failure?.message).toContain("ENOTDIR");
    expect(journal.readChain(last)).toBeUndefined();
    expect(journal.readChain(last, last)).toEqual(["g"]);
    return Promise.resolve();
  }));

test.each([0, Infinity])(
  "a kept journal has no named file, with %d bytes of memory for tables",
  (tableMemoryBytes) =>
    withSmallBuffer((directory) =>
      withThresholds({ tableMemoryBytes }, () => {
        const payloads = ["x".repeat(100), "a", { kept: 1n }, "y".repeat(100), "b", "c"];
        const journal = new Journal(directory);
        const [last = NO_RECORD] = fill(journal, payloads);
        journal.keep();
        expect(readdirSync(directory)).toEqual([]);
        expect([...journal.scan(() => true)].map(({ payload }) => payload)).toEqual(payloads);
        expect(journal.readChain(last)).toEqual(payloads.filter((_, index) => index % 2 === 0));
      }),
    ),
);
