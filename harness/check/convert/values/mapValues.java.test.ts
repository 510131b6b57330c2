import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { beforeAll, describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { integers64, loggedIntegers } from "../../../../traces/fixtures/integers.ts";
import { stringifyExactJson } from "../../../../traces/format/exactJson.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { fromHistory } from "../../../../traces/histories/fromHistory.ts";
import type { FromLog } from "../../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../../traces/logs/converters/converter.ts";
import type { Result } from "../../../../traces/problem.ts";
import { NO_DECLARATIONS, type DeclaredSpec } from "../../../spec/load/declarations.ts";
import {
  createTestSession,
  loadFixtureSpec,
  validateRunsToReport,
  type Event,
} from "../../fixtures/validate.ts";
import type { Witness } from "../../search/witness.ts";
import { writeWitness } from "../../witness/witnessDirectory.ts";
import { readSingleRun } from "../../fixtures/readSingleRun.ts";
import { toTraceSource } from "../../assemble/traceSource.ts";
import { mapValues, mapKeepingDigits } from "./mapValues.ts";
import { findTypeMismatches } from "./typeHints.ts";
import { splitSettings } from "../../fixtures/testSpec.ts";

const directory = directoryForSuite();

const orFail = <T>(result: Result<T>): T => {
  if (!result.ok) throw new Error(JSON.stringify(result.problems));
  return result.value;
};

type Values = Readonly<Record<string, string>>;
let loaded: DeclaredSpec;
const specWith = (values?: Values, fromLog?: FromLog): DeclaredSpec => ({
  ...loaded,
  ...splitSettings({ values, fromLog: fromLog && toConverter(fromLog) }),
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
  orFail(await readSingleRun(write("t.ndjson", traceText(events, constants)), loaded));

/** Returns one event for each value of an argument such as `Take.t`. */
const calls = (place: string, ...values: readonly unknown[]): readonly Event[] => {
  const [action = "", name = ""] = place.split(".");
  return values.map((value) => ({ action, args: { [name]: value } }));
};

const BIG = 1541815603606036481n;
const NOW = 1_790_000_000_000;
const [ULID, NEXT_ULID] = ["01ARZ3NDEKTSV4RRFFQ69G5FAV", "01ARZ3NDEKTSV4RRFFQ69G5JAN"];
const UUID = "0b9e6f3c-52d1-4a7e-9c1b-7f3a2d8e4b6";

describe("values in the config file", () => {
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
    "64-bit integers in %s stay themselves",
    async (name, [toText, fromLog]) => {
      const spec = specWith({ token: "order" }, fromLog);
      const property = fc.property(integers64, async (numbers) => {
        const logged = orFail(await readSingleRun(write(name, toText(numbers)), spec));
        expect(loggedIntegers(logged)).toEqual(numbers);
        expect(orFail(mapValues(logged, spec))).toEqual({ trace: logged, warnings: [] });
      });
      await fc.assert(property, { numRuns: 10 });
    },
  );

  test.each<readonly [RegExp, Values | undefined, readonly Event[]]>([
    [
      /^TRC031 .*"values": \{ "Issue.id": "id" \}$/,
      undefined,
      [...calls("Issue.id", 0.5), ...calls("Use.key", 0.5)],
    ],
    [/^TRC031 .*"Take.t": "offset"/, undefined, calls("Take.t", 0.5)],
    [
      /^TRC031 .*"log\[\].rev": "order"/,
      { t: "offset" },
      [{ state: { log: { "#appended": [{ rev: 0.5 }] } } }],
    ],
    [/^TRC031 .*"owner\[key\]": "id"/, undefined, [{ state: { owner: { "#at": [[0.5, "Nil"]] } } }]],
    [/^CFG064 .*Take.t\b/, { "Take.tt": "id" }, calls("Take.t", 1)],
    [/^CFG064 .*each other/, { token: "order", last: "id" }, calls("Take.t", 1)],
    [/^CFG065 .*Use "token": "order"/, { token: "id" }, calls("Fence.token", ULID)],
    [/^CFG065 .*t \+ 5000/, { t: "order" }, calls("Take.t", 0.5)],
    [/^CFG065 .*x % 2/, { hash: "id" }, calls("Shard.hash", UUID)],
    [/^CFG065 .*Head\(s\) \+/, { term: "order" }, calls("Add.term", ULID)],
    [/^CFG065 .*ToString/, { shown: "id" }, calls("Show.shown", UUID)],
    [/^CFG065 .*div 2/, { half: "order" }, calls("Halve.half", ULID)],
    [/^CFG065 .*number 9223372036854775807 /, { capped: "order" }, calls("Cap.capped", ULID)],
    [/^CFG065 .*number 18446744073709551615 /, { expiry: "id" }, calls("Expire.expiry", UUID)],
    [/^CFG065 .*number 1\b/, { rate: "order" }, calls("Rate.rate", 0.5)],
    [/^CFG065 .*divide Age.born/, { day: "offset/1000" }, [{ action: "Age", args: { born: NOW, day: NOW } }]],
    [
      /^CFG065 .*distance in one \+ lag/,
      { one: "offset/10" },
      [{ action: "Race", args: { one: NOW, lag: 5 } }],
    ],
    [/^TRC046 .*length/, { token: "order" }, calls("Fence.token", "r9", "r10")],
    [/^TRC046 .*log\[\]/, { log: "order" }, [{ state: { log: [{ rev: BIG }] } }]],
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
    const never = calls("Expire.expiry", 2n ** 64n - 1n, NOW);
    expect(await mappedArguments({ expiry: "offset/1e3" }, never)).toEqual([
      { "#bigint": String(2n ** 64n - 1n) },
      NOW / 1000,
    ]);
    const tokens = calls("Fence.token", "0xff", "12", "2026-01-01T00:00:00Z");
    expect(await mappedArguments({ token: "order" }, tokens)).toEqual([255, 12, Date.UTC(2026, 0, 1)]);
  });

  test("an invented number differs from every logged integer, and keeps the order of the values", async () => {
    const mappedIntegers = async (values: Values, events: readonly Event[]) =>
      loggedIntegers(orFail(mapValues(await traceOf(events), specWith(values))).trace);
    const [first = 0n] = await mappedIntegers({ id: "id" }, calls("Issue.id", UUID));
    const ids = await mappedIntegers({ id: "id" }, calls("Issue.id", UUID, first, first + 1n, "007", 7));
    expect(new Set(ids).size).toBe(5);
    const ascending = ["-1e40", -0.5, 0, String(10n ** 30n), `${10n ** 30n}.5`, "1e40"];
    const ranks = await mappedIntegers({ token: "order" }, calls("Fence.token", ...ascending));
    expect(ranks.slice(1).every((rank, index) => rank > (ranks[index] ?? rank))).toBe(true);
  });

  test("a report shows logged values, but leaves a number that has its own meaning", async () => {
    const restore = async (values: Values, events: readonly Event[], text: string) =>
      orFail(
        mapValues({ ...(await traceOf(events)), file: `run-${NOW + 2}.ndjson` }, specWith(values)),
      ).restore?.(text);
    const date = new Date(NOW).toISOString();
    expect(await restore({ t: "offset" }, calls("Take.t", date), `${NOW} ${NOW + 1}`)).toBe(
      `"${date}" ${NOW + 1}`,
    );
    const events = [...calls("Take.t", NOW * 1000 + 7), ...calls("Fence.token", NOW + 1)];
    expect(await restore({ t: "offset/1e3" }, events, [NOW, NOW + 1, NOW + 2, NOW + 3].join())).toBe(
      [NOW * 1000 + 7, NOW + 1, NOW + 2, (NOW + 3) * 1000].join(),
    );
  });

  test.each<readonly [RegExp, Values, object]>([
    [/^CFG065 .*Epoch % 2/, { Epoch: "order" }, { Epoch: ULID }],
    [/^CFG064 .*ASSUME/, { Start: "order", Serial: "order" }, { Start: ULID, Serial: 0.5 }],
    [/^CFG065 .*number 1790000000000/, { Serial: "order" }, { Start: NOW, Serial: ULID }],
    [/^$/, { Serial: "id" }, { Serial: 0.5 }],
    [/^$/, { Epoch: "offset" }, { Epoch: NOW, Serial: 5 }],
  ])("checks what an ASSUME does with a logged constant: %s", async (expected, values, constants) => {
    const mapped = mapValues(await traceOf(calls("Name.name", "a"), constants), specWith(values));
    expect(mapped.ok ? "" : mapped.problems.map(({ code, message }) => `${code} ${message}`).join()).toMatch(
      expected,
    );
  });

  test("an operator of a jar that ignores its operand may do anything with it", async () => {
    const [trace, spec] = [await traceOf(calls("Sign.signed", UUID)), specWith({ signed: "id" })];
    expect(mapValues(trace, spec).ok).toBe(true);
    const byName = new Map(
      [...spec.modules.byName].map(([name, module]) => [name, { ...module, file: `lib.jar!/${name}.tla` }]),
    );
    const inJar = { ...spec, modules: { ...spec.modules, byName } };
    expect(JSON.stringify(mapValues(trace, inJar))).toContain("does not preserve Encode(signed)");
    const named = await traceOf(calls("Name.name", ULID));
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

  test("the debugger accepts a number in place of its digits or the reverse, and refuses other conversions", async () => {
    const map = async (place: string, value: unknown) =>
      mapKeepingDigits(await traceOf(calls(place, value)), specWith({ name: "id", token: "order" }), "debug");
    expect(orFail(await map("Name.name", BIG)).events[0]?.event.args).toEqual({ name: String(BIG) });
    expect(loggedIntegers(orFail(await map("Fence.token", String(BIG))))).toEqual([BIG]);
    expect(await map("Fence.token", ULID)).toMatchObject({ problems: [{ code: "CFG066" }] });
  });

  test("TLC's verdicts are those for the logged values, which the report shows", async () => {
    const spec = specWith({
      token: "order",
      t: "offset",
      "Issue.id": "id",
      "log[].rev": "order",
      lo: "order",
      hash: "id",
      capped: "order",
      day: "offset",
      clock: "offset/1000",
    });
    const grant = (microseconds: number, c = 1): Event => ({
      action: "Grant",
      args: { c, clock: NOW + microseconds },
    });
    const [open, reopen] = [calls("Open.ticket", 1), calls("Open.ticket", 2)];
    const split = (lo: unknown, hi: unknown, state?: Event["state"]): Event => ({
      action: "Split",
      args: { lo, hi },
      ...(state && { state }),
    });
    const [id, otherId] = [`${UUID}2`, `${UUID}1`];
    const issued = calls("Issue.id", id, otherId);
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
      ["conforms", [...calls("Shard.hash", String(BIG + 1n)), ...calls("Cap.capped", 2n ** 63n - 1n)]],
      ["diverges", calls("Shard.hash", BIG)],
      ["diverges", calls("Cap.capped", 2n ** 63n)],
      ["conforms", [{ action: "Age", args: { born: 0, day: NOW } }]],
      ["conforms", [split(BIG, BIG + 10n), { before: { pick: BIG + 9n } }]],
      ["conforms", [split(BIG, 2n * BIG, { pick: BIG + 1n })]],
      ["diverges", [split(BIG, BIG + 1n)]],
      ["conforms", [split(0.25, 0.75, { pick: 0.5 })]],
      ["diverges", [split(ULID, NEXT_ULID, { pick: ULID })]],
      ["inconclusive", [split(ULID, NEXT_ULID)]],
      ["diverges", [...calls("Fence.token", 0), split(ULID, NEXT_ULID)]],
      ["conforms", [grant(1), grant(5_001_001)]],
      ["diverges", [grant(0), grant(5_000_000), grant(1)]],
      ["inconclusive", [grant(0), grant(5_000_001)]],
      ["diverges", [grant(0), grant(5_000_001, 2)]],
      ["inconclusive", [grant(0), ...open, ...calls("Sweep.clock", NOW + 5_000_001), ...reopen]],
      ["diverges", [grant(1), ...open, ...reopen]],
      ["conforms", [...issued, ...calls("Elect.leader", id)]],
      ["inconclusive", [...issued, ...calls("Find.found", otherId)]],
      ["diverges", [...issued, ...calls("Find.found", id), ...calls("Fence.token", 0)]],
      ["diverges", [...issued, ...calls("Look.sought", id)]],
      ["diverges", [...calls("Issue.id", BIG + 1n, BIG), ...calls("Elect.leader", BIG + 1n)]],
      ["inconclusive", [...issued, ...calls("Elect.leader", otherId)]],
      ["inconclusive", [...calls("Take.t", BIG), { gap: "Take: t is 0.5: TLA+ has integers only" } as Event]],
    ];
    const files = runs.map(([, events], index) => write(`${index}.ndjson`, traceText(events)));
    const declarations = {
      ...NO_DECLARATIONS,
      ...spec.declarations,
      acknowledge: [{ code: "TRC047", reason: "Known." }],
    };
    const { traces, errors } = await validateRunsToReport(
      files,
      { ...spec, declarations },
      {
        ...createTestSession(directory),
        includeLikelyCauses: false,
      },
    );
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
