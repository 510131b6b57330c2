import { describe, expect, test } from "vitest";
import type { Trace } from "../../../traces/trace.ts";
import { isPossible, OBJECT_NAMES, randomHistory, type Call } from "../fixtures/histories.ts";
import { fixtureSpec, inFolder, isFull, reportOn, sessionIn, toolchain } from "../fixtures/judge.ts";
import { mergeTraces } from "../../../traces/merge.ts";

/** A history as a trace in which only the times of the calls say what came first. */
const traceOf = (file: string, history: readonly Call[]): Trace => {
  const merged = mergeTraces([
    {
      file,
      header: { format: "tla-trace", version: 1, spec: "Objects" },
      events: history.map((call, index) => ({
        line: index + 2,
        event: { seq: index + 1, ...call },
      })),
    },
  ]);
  if (!merged.ok) throw new Error(JSON.stringify(merged.problems));
  return merged.value;
};

describe.skipIf(!toolchain.ok)("histories of calls that overlap", () => {
  test.for(OBJECT_NAMES)(
    "have the verdict of a search through all orders: %s",
    { timeout: 600_000 },
    async (object) => {
      const seeds = Array.from({ length: isFull ? 500 : 60 }, (_, seed) => seed);
      const { traces } = await inFolder(async (folder) =>
        reportOn(
          seeds.map((seed) => traceOf(`${object}-${seed}.ndjson`, randomHistory(object, seed))),
          await fixtureSpec("Objects", folder),
          { ...sessionIn(`${folder}/run`), reasons: "none" },
        ),
      );
      const verdicts = new Map(traces.map(({ file, verdict }) => [file, verdict]));
      const expected = seeds.map((seed) => [
        `${object}-${seed}.ndjson`,
        isPossible(object, randomHistory(object, seed)) ? "conforms" : "diverges",
      ]);
      expect(new Set(expected.map(([, verdict]) => verdict)).size).toBe(2);
      expect(expected.map(([file = ""]) => [file, verdicts.get(file)])).toEqual(expected);
    },
  );

  test("are searched key by key, where all keys together have too many orders", async () => {
    const call = (action: string, key: string, v: number, began: number): Call => ({
      ...{ node: `${action} ${key} ${v}`, action, args: { key, v } },
      ...{ began, ended: began + 10 },
    });
    // Only one of the writes to a key can have been the last. What ends first is never that one.
    const history = (seen: number) => [
      ...["a", "b", "c"].flatMap((key) => [1, 2, 3, 4, 5, 6, 7].map((v) => call("Set", key, v, v))),
      ...[call("Get", "a", 1, 20), call("Get", "b", seen, 21), call("Get", "c", 1, 22)],
    ];
    const { traces } = await inFolder(async (folder) =>
      reportOn(
        [traceOf("right", history(1)), traceOf("wrong", history(8))],
        await fixtureSpec("Objects", folder),
        {
          ...sessionIn(`${folder}/run`),
          timeoutSeconds: 30,
        },
      ),
    );
    expect(traces).toMatchObject([
      { verdict: "conforms" },
      { verdict: "diverges", divergence: { action: "Get", args: { key: "b", v: 8 } } },
    ]);
  }, 120_000);
});
