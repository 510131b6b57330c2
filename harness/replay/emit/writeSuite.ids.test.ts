import * as fc from "fast-check";
import { describe, expect, it } from "vitest";
import { sha256 } from "../../tlc/cache/store.ts";
import { createLabel } from "../graph/stateGraph.ts";
import { int, model, string } from "../../spec/values/value.ts";
import { labelIds, shortIds } from "./writeSuite.ts";

describe("shortIds", () => {
  it("returns the shortest unique prefixes", async () => {
    const digits = fc.string({ unit: fc.constantFrom("0", "1"), minLength: 8, maxLength: 8 });
    await fc.assert(
      fc.property(
        fc.uniqueArray(digits, { minLength: 1 }),
        fc.integer({ min: 1, max: 4 }),
        (digests, minLength) => {
          const ids = shortIds(digests, minLength);
          for (const [index, id] of ids.entries()) {
            expect(digests[index]?.startsWith(id)).toBe(true);
            expect(digests.filter((digest) => digest.startsWith(id))).toHaveLength(1);
            const shorter = id.slice(0, -1);
            if (id.length > minLength)
              expect(digests.filter((digest) => digest.startsWith(shorter)).length).toBeGreaterThan(1);
          }
        },
      ),
    );
  });

  it("changes at most one existing ID when a digest is added", () => {
    const digests = Array.from({ length: 5000 }, (_, index) => sha256(String(index)).slice(0, 32));
    const [before, after] = [shortIds(digests.slice(1), 6), shortIds(digests, 6).slice(1)];
    expect(before.filter((id, index) => id !== after[index]).length).toBeLessThan(2);
  });

  it("throws on duplicate digests", () => {
    expect(() => shortIds(["abc", "abc"], 2)).toThrow("duplicate digest abc");
  });
});

describe("labelIds", () => {
  const label = (action: string, ...values: readonly (string | number)[]) =>
    createLabel(
      action,
      Object.fromEntries(
        values.map((value, index) => [`p${index}`, typeof value === "number" ? int(value) : model(value)]),
      ),
    );

  it("joins the action's capital letters and its arguments", () => {
    expect(labelIds([label("StartScouting", "S1"), label("Next"), label("SetQuorum", "S1", -2)])).toEqual([
      "SS.S1",
      "Next",
      "SQ.S1.-2",
    ]);
  });

  it("adds letters from the words that distinguish similar actions", () => {
    expect(
      labelIds([
        label("ApplyScoutingRequestEvent"),
        label("ApplyScoutingResponseEvent"),
        label("ApplyScoutingRetryEvent"),
      ]),
    ).toEqual(["ASReqE", "ASResE", "ASRetE"]);
  });

  it("falls back to a digest prefix to distinguish labels, and never emits whitespace", () => {
    const ids = labelIds([
      createLabel("Say", { text: string("S1") }),
      createLabel("Say", { text: string("a long text, with \n in it") }),
      createLabel("Take", { a: model("S1") }),
      createLabel("Take", { b: model("S1") }),
    ]);
    expect(ids[0]).toMatch(/^Say\.[0-9a-f]{4}$/);
    expect(ids[2]).toMatch(/^Take\.S1~[0-9a-f]{4}$/);
    expect(new Set(ids).size).toBe(4);
    for (const id of ids) expect(id).toMatch(/^\S+$/);
  });
});
