import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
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
import type { Witness } from "../../search/witness.ts";
import { writeWitness } from "../../witness/witnessDirectory.ts";
import { readRun, toTraceSource } from "../traceSource.ts";
import { eventFitsTlc } from "./loggedAtoms.ts";
import { mapValues, mapWithoutStandIns } from "./mapValues.ts";
import { findTypeMismatches } from "./typeHints.ts";

const directory = directoryForSuite();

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
const traceText = (events: readonly Event[], constants?: object): string =>
  [
    { format: "tla-trace", version: 1, spec: "RealValues", ...(constants && { constants }) },
    ...events.map((event, index) => ({ seq: index + 1, ...event })),
  ]
    .map((line) => `${stringifyExactJson(line)}\n`)
    .join("");
const traceOf = async (events: readonly Event[], constants?: object): Promise<Trace> =>
  orFail(await readRun(write("t.ndjson", traceText(events, constants)), loaded));

/** Returns one event for each value of an argument such as `Take.t`. */
const calls = (place: string, ...values: readonly unknown[]): readonly Event[] => {
  const [action = "", name = ""] = place.split(".");
  return values.map((value) => ({ action, args: { [name]: value } }));
};

const BIG = 1541815603606036481n;
const NOW = 1_790_000_000_000;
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
    [/^CFG065 .*number 2000000000/, { upTo: "offset" }, calls("Count.upTo", BIG)],
    [/^TRC046 .*"offset\/1e3"/, { t: "offset" }, calls("Take.t", BIG, BIG + 10n ** 10n)],
    [/^TRC046 (?!.*offset\/).*placeholder/, { t: "offset" }, calls("Take.t", NOW, NOW + 1, 2n ** 63n - 1n)],
    [/^TRC046 (?!.*offset\/).*placeholder/, { t: "offset" }, calls("Take.t", NOW, "9999-12-31T23:59:59Z")],
    [/^TRC046 (?!.*offset\/).*placeholder/, { t: "offset" }, calls("Take.t", "0001-01-01T00:00:00Z", NOW)],
    [/^TRC046 .*length/, { token: "order" }, calls("Fence.token", "r9", "r10")],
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

  const mappedArguments = async (values: Values, events: readonly Event[]): Promise<readonly unknown[]> =>
    orFail(mapValues(await traceOf(events), specWith(values))).trace.events.flatMap(({ event }) =>
      Object.values(event.args ?? {}),
    );

  test("replacements keep what the spec can observe", async () => {
    expect(await mappedArguments({ peer: "id" }, calls("Greet.peer", 7, BIG))).toEqual(["7", String(BIG)]);
    const expiries = calls("Expire.expiry", -1, 1.5);
    expect(await mappedArguments({ expiry: "offset/0.001" }, expiries)).toEqual([-1, 1500]);
    const [at] = await mappedArguments({ "from, at": "offset" }, calls("Beat.at", NOW + 123));
    expect(Number(at) % 60_000).toBe((NOW + 123) % 60_000);
    const [first, never] = await mappedArguments(
      { token: "offset" },
      calls("Fence.token", NOW, 2n ** 63n - 1n),
    );
    expect(first).toBeLessThan(Number(never));
  });

  test("a file name affects no stand-in, and is not taken for one", async () => {
    const [trace, file] = [await traceOf(calls("Fence.token", BIG)), "run-1000000001.ndjson"];
    const mapped = orFail(mapValues({ ...trace, file }, specWith({ token: "order" })));
    expect(loggedIntegers(mapped.trace)).toEqual([1_000_000_001n]);
    expect(mapped.restore?.(`${file}: 1000000001`)).toBe(`${file}: ${BIG}`);
  });

  test("a divergence is in doubt if rounding makes its value tie with another one", async () => {
    const doubt = async (...times: readonly number[]) =>
      orFail(mapValues(await traceOf(calls("Take.t", ...times)), specWith({ t: "offset/1000" }))).doubt?.({
        line: 3,
        why: [],
        frontier: [],
      });
    expect(await doubt(NOW, NOW + 5_000_001)).toMatch(/exactly 5000 units apart only after rounding/);
    expect(await doubt(NOW, NOW + 1)).toMatch(/equal only after rounding/);
    expect(await doubt(NOW, NOW + 4_999_999)).toBeUndefined();
    expect(await doubt(NOW + 1, NOW + 5_000_001)).toBeUndefined();
  });

  test.each<readonly [isInDoubt: boolean, string, readonly string[], readonly unknown[]]>([
    [true, "Fire", ["due", "time", "period"], [300, 500]],
    [false, "Fire", ["due", "time", "period"], [300, 600]],
    [true, "Fire", ["due", "time", "period"], [1, 1]],
    [true, "Race", ["one", "other", "lag"], [[300, 1100], [0]]],
    [false, "Hold", ["ends", "start", "span"], [300, 500]],
  ])(
    "several durations may add up to a tie 800 units later: %s for %s %j %j",
    async (isInDoubt, action, [first = "", second = "", duration = ""], durations) => {
      const events = durations.map((value) => ({
        action,
        args: { [first]: NOW, [second]: NOW + 800_001, [duration]: value },
      }));
      const { doubt } = orFail(mapValues(await traceOf(events), specWith({ [first]: "offset/1000" })));
      expect(doubt?.({ line: 3, why: [], frontier: [] }) ?? "").toMatch(isInDoubt ? /TRC047/ : /^$/);
    },
  );

  test.each<readonly [isInDoubt: boolean, string, Event["args"]]>([
    [true, "Renew", { since: 0, now: NOW, ttl: 1_900_000 }],
    [false, "Renew", { since: 0, now: NOW, ttl: 60 }],
    [false, "Renew", { since: NOW, now: NOW, ttl: 1_900_000 }],
    [true, "Double", { tried: 0, again: NOW, wait: 1 }],
    [true, "Owe", { topped: 0, drawn: NOW, tokens: 100, cost: 50 }],
    [false, "Back", { failed: 0, retried: NOW, delay: 1 }],
    [true, "Slow", { sent: 0, resent: NOW, pause: 1 }],
    [true, "Step", { left: 0, back: NOW, gap: 1 }],
    [true, "Wait", { idle: 0, woken: NOW, hours: 1 }],
    [false, "Try", { lost: 0, redone: NOW, tries: [0] }],
    [false, "Spend", { topped: 0, drawn: NOW, tokens: 100, cost: 50 }],
    [true, "Fire", { due: 0, time: NOW, period: 86_400_000 }],
    [false, "Fire", { due: 0, time: NOW, period: 60_000 }],
    [false, "Hold", { ends: 0, start: NOW, span: 86_400_000 }],
    [true, "Age", { born: 0, day: NOW }],
    [false, "Refill", { filled: 0, asked: NOW }],
    [false, "Slot", { begun: 0, slot: NOW + 1, width: 86_400_000 }],
    [true, "Slot", { begun: 0, slot: NOW + 1, width: 499_999_999 }],
  ])(
    "a computed distance from 0 puts a match in doubt: %s for %s %o",
    async (isInDoubt, action, args = {}) => {
      const spec = specWith({ [Object.keys(args).slice(0, 2).join()]: "offset" });
      const { doubt } = orFail(
        mapValues(await traceOf(Array.from({ length: 400 }, () => ({ action, args }))), spec),
      );
      expect(doubt?.(null) ?? "").toMatch(isInDoubt ? /TRC049/ : /^$/);
    },
  );

  test.each<readonly [RegExp, Values, object]>([
    [/^CFG065 .*Epoch % 2/, { Epoch: "offset" }, { Epoch: NOW + 1 }],
    [/^CFG064 .*ASSUME/, { Start: "offset", Serial: "id" }, { Start: NOW, Serial: BIG }],
    [/^$/, { Serial: "id" }, { Serial: BIG }],
    [/^$/, { Start: "offset" }, { Start: NOW, Serial: 5 }],
  ])("checks what an ASSUME does with a logged constant: %s", async (expected, values, constants) => {
    const mapped = mapValues(await traceOf(calls("Name.name", "a"), constants), specWith(values));
    expect(mapped.ok ? "" : mapped.problems.map(({ code, message }) => `${code} ${message}`).join()).toMatch(
      expected,
    );
  });

  test("an operator of a jar that ignores its operand may do anything with it", async () => {
    const [trace, spec] = [await traceOf(calls("Sign.signed", BIG)), specWith({ signed: "id" })];
    expect(mapValues(trace, spec).ok).toBe(true);
    const byName = new Map(
      [...spec.modules.byName].map(([name, module]) => [name, { ...module, file: `lib.jar!/${name}.tla` }]),
    );
    const inJar = { ...spec, modules: { ...spec.modules, byName } };
    expect(JSON.stringify(mapValues(trace, inJar))).toContain("does not preserve Encode(signed)");
    const named = await traceOf(calls("Name.name", BIG));
    expect(mapValues(named, { ...inJar, declarations: specWith({ name: "order" }).declarations }).ok).toBe(
      true,
    );
  });

  test.each<readonly [RegExp, Event]>([
    [
      /^Take.t at line 2 is the string "3", but the spec has a number.*Number/,
      { action: "Take", args: { t: "3" } },
    ],
    [/^log\[\].size .* string "4"/, { state: { log: [{ size: "4" }] } }],
    [
      /^Flag.flag.on .* string "True", but the spec has a boolean/,
      { action: "Flag", args: { flag: { on: "True" } } },
    ],
    [/^Name.name .* number 3, but the spec has a string/, { action: "Name", args: { name: 3 } }],
    [/^Name.name .* boolean true, but the spec has a string/, { action: "Name", args: { name: true } }],
    [/"values": \{ "Open.ticket": "id" \}$/, { action: "Open", args: { ticket: UUID } }],
    [/^$/, { action: "Open", args: { ticket: "Nil" }, state: { last: 3 } }],
  ])("names a value of another type: %s", async (expected, event) => {
    expect(findTypeMismatches(await traceOf([event]), 0, loaded)[0]?.hint ?? "").toMatch(expected);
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
    const spec = specWith({
      token: "order",
      t: "offset",
      "Issue.id": "id",
      "log[].rev": "order",
      lo: "order",
      clock: "offset/1000",
    });
    const grant = (microseconds: number, c = 1): Event => ({
      action: "Grant",
      args: { c, clock: NOW + microseconds },
    });
    const [open, reopen] = [calls("Open.ticket", 1), calls("Open.ticket", 2)];
    const split = (gap: bigint, state?: Event["state"]): Event => ({
      action: "Split",
      args: { lo: BIG, hi: BIG + gap },
      ...(state && { state }),
    });
    const issued = calls("Issue.id", BIG + 1n, BIG);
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
      ["conforms", [split(10n), { before: { pick: BIG + 9n } }]],
      ["conforms", [split(BIG)]],
      ["diverges", [split(1n)]],
      ["diverges", [split(BIG, { pick: BIG })]],
      [
        "diverges",
        [...calls("Fence.token", -BIG), { before: { pick: BIG } }, { before: { pick: 2n * BIG } }].map(
          (event) => ({ action: "Fence", ...event }),
        ),
      ],
      ["inconclusive", [split(BIG), { action: "Fence", args: { token: 0 } }]],
      ["diverges", [...calls("Fence.token", 0), split(BIG)]],
      ["conforms", [...issued, ...calls("Elect.leader", BIG)]],
      ["inconclusive", [grant(0), grant(5_000_001)]],
      ["diverges", [grant(0), grant(5_000_001, 2)]],
      ["diverges", [grant(0), ...calls("Sweep.clock", NOW + 1), grant(4_000_002)]],
      ["inconclusive", [grant(0), ...open, ...calls("Sweep.clock", NOW + 5_000_001, NOW + 7000), ...reopen]],
      ["diverges", [grant(0), ...open, ...calls("Sweep.clock", NOW + 4_999_999), ...reopen]],
      ["inconclusive", [...issued, ...calls("Find.found", BIG + 1n)]],
      ["diverges", [...issued, ...calls("Find.found", BIG), ...calls("Fence.token", 0)]],
      ["diverges", [...issued, ...calls("Look.sought", BIG)]],
      ["inconclusive", [...issued, ...calls("Elect.leader", BIG + 1n)]],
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
    expect(traces.at(-2)).toMatchObject({ cause: "value-mapping", mismatch: { line: 4 } });
  });

  test(
    "string ids may meet a number, and the witness says that they are mapped",
    { tags: "nightly" },
    async () => {
      const [first, second] = [`${UUID}1`, `${UUID}2`];
      const constants = { Ticket: { "#set": [first, second] } };
      const files = [first, second].map((ticket) =>
        write(
          `${ticket}.ndjson`,
          traceText([...calls("Open.ticket", first), ...calls("Close.ticket", ticket)], constants),
        ),
      );
      const session = { ...createTestSession(directory), includeLikelyCauses: false };
      const witnesses: Witness[] = [];
      const { traces } = await validateRunsToReport(files, specWith({ ticket: "id" }), {
        ...session,
        onWitness: (witness) => void witnesses.push(witness),
      });
      expect(traces).toMatchObject([{ verdict: "conforms" }, { divergence: { args: { ticket: second } } }]);
      const target = {
        directory,
        project: { name: "", libraries: [] },
        spec: loaded,
        toolchain: session.toolchain,
      };
      const { report } = await writeWitness(witnesses[0] as Witness, target);
      expect(report.notCovered).toContain(report.mappedValues);
      for (const file of [report.itf, report.module, report.data])
        expect(readFileSync(file ?? "", "utf8")).toContain("mapped or rounded");
      const twice = write("twice.ndjson", traceText(calls("Open.ticket", first, second), constants));
      const undeclared = await validateRunsToReport([twice], loaded, session);
      expect(undeclared.traces[0]?.reason).toMatch(/"values": \{ "Open.ticket": "id" \}/);
    },
  );
});
