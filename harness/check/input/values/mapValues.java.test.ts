import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import fc from "fast-check";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { integers64, loggedIntegers } from "../../../../traces/fixtures/integers.ts";
import { stringifyExactJson } from "../../../../traces/format/exactJson.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { fromHistory } from "../../../../traces/histories/fromHistory.ts";
import type { FromLog } from "../../../../traces/logs/logEvent.ts";
import { compare } from "../../../../traces/ordering/times.ts";
import type { Result } from "../../../../traces/problem.ts";
import { NO_DECLARATIONS } from "../../../spec/actionContext.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import {
  createTestSession,
  loadFixtureSpec,
  toolchain,
  validateRunsToReport,
  type Event,
} from "../../fixtures/validate.ts";
import { readRun, toTraceSource } from "../traceSource.ts";
import { eventFitsTlc } from "./loggedAtoms.ts";
import { mapValues, mapWithoutStandIns } from "./mapValues.ts";

const directory = mkdtempSync(path.join(os.tmpdir(), "conf-values-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const orFail = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

type Values = Readonly<Record<string, string>>;
let loaded: LoadedSpec;
const specWith = (values?: Values, fromLog?: FromLog): LoadedSpec => ({
  ...loaded,
  declarations: { ...NO_DECLARATIONS, values, fromLog },
});

const write = (name: string, text: string): string => {
  writeFileSync(path.join(directory, name), text);
  return path.join(directory, name);
};
const traceText = (events: readonly Event[]): string =>
  [
    { format: "tla-trace", version: 1, spec: "RealValues" },
    ...events.map((event, index) => ({ seq: index + 1, ...event })),
  ]
    .map((line) => `${stringifyExactJson(line)}\n`)
    .join("");
const traceOf = async (events: readonly Event[]): Promise<Trace> =>
  orFail(await readRun(write("t.ndjson", traceText(events)), loaded));

/** Returns one event for each value of an argument such as `Take.t`. */
const calls = (place: string, ...values: readonly unknown[]): readonly Event[] => {
  const [action = "", name = ""] = place.split(".");
  return values.map((value) => ({ action, args: { [name]: value } }));
};

const BIG = 1541815603606036481n;
const UUID = "0b9e6f3c-52d1-4a7e-9c1b-7f3a2d8e4b6";

describe.skipIf(!toolchain.ok)("values in the config file", () => {
  beforeAll(async () => {
    loaded = await loadFixtureSpec("RealValues", directory);
  });

  const FORMATS: Readonly<Record<string, readonly [(numbers: readonly bigint[]) => string, FromLog?]>> = {
    "run.ndjson": [(numbers) => traceText(calls("Fence.token", ...numbers))],
    "run.jsonl": [
      (numbers) => numbers.map((n) => `{"token":${n}}\n`).join(""),
      (args) => ({ action: "Fence", args: args as Values }),
    ],
    "history.edn": [
      (numbers) =>
        numbers
          .flatMap((n) =>
            ["invoke", "ok"].map((type) => `{:process 0 :type :${type} :f :fence :value ${n}}\n`),
          )
          .join(""),
      fromHistory({ fence: ({ input }) => ({ action: "Fence", args: { token: input } }) }),
    ],
    "run.itf.json": [
      (numbers) => JSON.stringify({ states: numbers.map((n) => ({ last: { "#bigint": String(n) } })) }),
    ],
  };

  test.each(Object.entries(FORMATS))(
    "64-bit integers in %s stay distinct and ordered",
    async (name, [toText, fromLog]) => {
      const spec = specWith({ token: "order" }, fromLog);
      const relation = (list: readonly bigint[]) =>
        list.map((left) => [0n, 7n, ...list].map((right) => compare(left, right)).join());
      const property = fc.asyncProperty(integers64, async (numbers) => {
        const logged = orFail(await readRun(write(name, toText(numbers)), spec));
        expect(loggedIntegers(logged)).toEqual(numbers);
        const { trace, restore = (text: string) => text } = orFail(mapValues(logged, spec));
        expect(trace.events.every(({ event }) => eventFitsTlc(event))).toBe(true);
        expect(relation(loggedIntegers(trace))).toEqual(relation(numbers));
        expect(restore(loggedIntegers(trace).join())).toBe(numbers.join());
      });
      await fc.assert(property, { numRuns: 40 });
    },
  );

  test.each<readonly [RegExp, Values | undefined, readonly Event[]]>([
    [
      /^TRC030 .*"values": \{ "Issue.id": "id" \}$/,
      undefined,
      [...calls("Issue.id", BIG), ...calls("Use.key", BIG)],
    ],
    [/^TRC030 .*"Fence.token": "order"/, undefined, calls("Fence.token", 2 ** 31)],
    [/^TRC031 .*"Take.t": "offset"/, undefined, calls("Take.t", 0.5)],
    [
      /^TRC030 .*"log\[\].rev": "order"/,
      { t: "offset" },
      [{ state: { log: { "#appended": [{ rev: BIG }] } } }],
    ],
    [/^TRC030 .*"owner\[key\]": "id"/, undefined, [{ state: { owner: { "#at": [[BIG, "Nil"]] } } }]],
    [/^CFG064 .*Take.t\b/, { "Take.tt": "id" }, calls("Take.t", 1)],
    [/^CFG064 .*each other/, { token: "order", last: "id" }, calls("Take.t", 1)],
    [/^CFG065 .*Use "token": "order"/, { token: "id" }, calls("Fence.token", BIG)],
    [/^CFG065 .*t \+ 5000/, { t: "order" }, calls("Take.t", BIG)],
    [/^CFG065 .*x % 2/, { hash: "offset" }, calls("Shard.hash", BIG)],
    [/^CFG065 .*Head\(s\) \+/, { term: "offset" }, calls("Add.term", BIG)],
    [/^CFG065 .*ToString/, { shown: "id" }, calls("Show.shown", BIG)],
    [/^CFG065 .*div 2/, { half: "order" }, calls("Halve.half", BIG)],
    [/^CFG065 .*number 2000000000/, { capped: "order" }, calls("Cap.capped", BIG)],
    [/^CFG065 .*number 1\b/, { rate: "order" }, calls("Rate.rate", 0.5)],
    [/^TRC046 .*larger unit/, { t: "offset" }, calls("Take.t", BIG, 2n * BIG)],
    [/^TRC046 .*one length/, { token: "order" }, calls("Fence.token", "r9", "r10")],
    [/^TRC046 .*log\[\]/, { log: "order" }, [{ state: { log: [{ rev: BIG }] } }]],
    [/^TRC049 .*ttl \* 1000/, { now: "offset" }, calls("Renew.since", 0, BIG)],
    [/^TRC047 .*rounded down/, { t: "offset/1e6" }, calls("Take.t", BIG)],
  ])("reports %s", async (expected, values, events) => {
    const source = toTraceSource(await traceOf(events), specWith(values));
    const problems = source.ok ? source.value.mapping?.warnings : source.problems;
    expect(problems?.map(({ code, message, repair = "" }) => `${code} ${message} ${repair}`)).toEqual([
      expect.stringMatching(expected),
    ]);
  });

  test("live checking accepts ids that become strings, and refuses ranks", async () => {
    const map = async (place: string) =>
      mapWithoutStandIns(
        await traceOf(calls(place, BIG)),
        specWith({ name: "id", token: "order" }),
        "--follow",
      );
    expect(orFail(await map("Name.name")).events[0]?.event.args).toEqual({ name: String(BIG) });
    expect(await map("Fence.token")).toMatchObject({ problems: [{ code: "CFG066" }] });
  });

  test("TLC's verdicts are those for the logged values, which the report shows", async () => {
    const spec = specWith({ token: "order", t: "offset", "Issue.id": "id", "log[].rev": "order" });
    const runs: readonly (readonly [verdict: string, events: readonly Event[]])[] = [
      ["diverges", calls("Take.t", BIG, BIG + 5000n)],
      ["diverges", [...calls("Issue.id", `${UUID}1`), ...calls("Use.key", `${UUID}2`)]],
      ["diverges", [...calls("Issue.id", BIG), ...calls("Use.key", 1_000_000_001)]],
      ["diverges", calls("Fence.token", -BIG)],
      ["conforms", [...calls("Take.t", BIG, BIG + 5001n), { before: { until: BIG + 10_001n } }]],
      ["conforms", calls("Take.t", "2026-01-01T01:00:00+01:00", "2026-01-01T00:00:05.001Z")],
      ["conforms", [...calls("Issue.id", BIG), { before: { owner: { [String(BIG)]: "Nil" } } }]],
      ["conforms", calls("Fence.token", 0.25, 0.5, 1, "0xff", BIG)],
      ["conforms", [{ action: "Put", args: { rev: BIG, size: 2 }, state: { log: [{ rev: BIG, size: 4 }] } }]],
      ["inconclusive", [...calls("Take.t", BIG), { gap: "Take: t is 0.5: TLA+ has integers only" } as Event]],
    ];
    const files = runs.map(([, events], index) => write(`${index}.ndjson`, traceText(events)));
    const { traces, errors } = await validateRunsToReport(files, spec, {
      ...createTestSession(directory),
      includeLikelyCauses: false,
    });
    expect(errors).toEqual([]);
    expect(traces.map(({ verdict }) => verdict)).toEqual(runs.map(([verdict]) => verdict));
    expect(traces.at(-1)?.reason).toMatch(/^the recorder could not write a value at line 3/);
    const until = String(BIG + 5000n);
    expect(traces[0]?.divergence).toMatchObject({ args: { t: { "#bigint": until } }, frontier: [{ until }] });
    expect(traces[1]?.divergence?.frontier[0]?.["owner"]).toBe(`("${UUID}1" :> Nil)`);
  });
});
