import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { LIKELY_CAUSE_WINDOW } from "../../likelyCauseWindow.ts";
import { MATCH_MODE, generateVariants, type VariantOptions, type Variant } from "./variant.ts";

type Capabilities = Partial<Pick<VariantOptions, "canEvaluateUnknownSteps">>;

const located = (event: Omit<TraceEvent, "seq">) => ({ line: 2, event: { seq: 1, ...event } });

const optionsFor = (keys: string, failed: number, capabilities: Capabilities = {}): VariantOptions => ({
  events: Array.from(keys, (action) => located({ action, args: { n: 1 }, state: { x: 1 } })),
  failedIndex: failed,
  canEvaluateUnknownSteps: true,
  ...capabilities,
});

/** Renders the event sequence of a variant, marking the events that are not matched as logged. */
const render = (keys: string, { start, items, rejoinIndex }: Variant): string => {
  const marks = ["", "~", "(", "!", "?"];
  const spliced = items.map(({ at, matchMode }) =>
    matchMode === MATCH_MODE.anyStep ? "?" : `${keys[at] ?? ""}${marks[matchMode] ?? ""}`,
  );
  return keys.slice(0, start) + spliced.join("") + keys.slice(rejoinIndex);
};

const renderVariants = (keys: string, failed: number, capabilities: Capabilities = {}): readonly string[] =>
  generateVariants(optionsFor(keys, failed, capabilities)).map((variant) => render(keys, variant));

describe("generateVariants", () => {
  test("generates every single-edit variant of a short trace", () => {
    expect(renderVariants("abcd", 2).toSorted()).toEqual(
      [
        ...["acbd", "cabd", "abdc", "bcad", "bacd"],
        ...["abd", "acd", "bcd"],
        ...["abc~d", "ab~cd", "a~bcd"],
        ...["abc(d", "abc!d", "ab(cd", "ab!cd", "a(bcd", "a!bcd"],
        ...["ab?cd", "a?bcd", "?abcd"],
      ].toSorted(),
    );
  });

  test("does not move operations, and tries other steps only for the unmatched operation", () => {
    const options = optionsFor("abcd", 2);
    const events = options.events.map(({ event }, began) => located({ ...event, began, ended: 9 }));
    expect(generateVariants({ ...options, events }).map((variant) => render("abcd", variant))).toEqual([
      ...["abd", "acd", "bcd"],
      ...["abc~d", "ab~cd", "a~bcd"],
      ...["abc(d", "abc!d", "ab?cd"],
    ]);
  });

  test("generates no variants with an arbitrary step if anyStep is off", () => {
    expect(renderVariants("abc", 1, { canEvaluateUnknownSteps: false })).toEqual([
      "bac",
      "acb",
      "ac",
      "bc",
      "ab~c",
      "a~bc",
    ]);
  });

  test("does not try to correct arguments, a state or an action that the event lacks", () => {
    const events = [located({ action: "a", args: {}, state: {} })];
    const capabilities = { canEvaluateUnknownSteps: true };
    const kinds = generateVariants({ events, failedIndex: 0, ...capabilities }).map(({ edit }) => edit.kind);
    expect(kinds).toEqual(["drop", "action", "insert"]);
    const emptyEvent = located({});
    expect(
      generateVariants({ events: [emptyEvent], failedIndex: 0, ...capabilities }).map(
        ({ edit }) => edit.kind,
      ),
    ).toEqual(["drop", "insert"]);
    const stateOnly = { events: [located({ state: { x: 1 } })], failedIndex: 0 };
    const kindsOf = (anyStep: boolean) =>
      generateVariants({ ...stateOnly, ...capabilities, canEvaluateUnknownSteps: anyStep }).map(
        ({ edit }) => edit.kind,
      );
    expect(kindsOf(true)).toEqual(["drop", "value", "insert"]);
    expect(kindsOf(false)).toEqual(["drop"]);
  });

  test("generates distinct variants that differ from the original and stay within the window", async () => {
    const word = fc.string({ unit: fc.constantFrom("a", "b", "c"), minLength: 1, maxLength: 30 });
    await fc.assert(
      fc.property(word, fc.nat(), (keys, seed) => {
        const failed = seed % keys.length;
        const variants = generateVariants(optionsFor(keys, failed));
        const rendered = variants.map((variant) => render(keys, variant));
        const asLoggedVariants = variants.filter(({ items }) =>
          items.every(({ matchMode }) => matchMode === MATCH_MODE.asLogged),
        );
        const reordered = asLoggedVariants.map((variant) => render(keys, variant));
        expect(reordered).not.toContain(keys);
        expect(new Set(variants.map((variant) => JSON.stringify({ ...variant, edit: null }))).size).toBe(
          rendered.length,
        );
        for (const { start, rejoinIndex } of variants) {
          expect(start).toBeLessThanOrEqual(failed);
          expect(start).toBeGreaterThanOrEqual(failed - LIKELY_CAUSE_WINDOW);
          expect(rejoinIndex).toBeLessThanOrEqual(keys.length);
        }
      }),
    );
  });
});
