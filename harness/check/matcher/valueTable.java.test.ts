import { execFile } from "node:child_process";
import { writeFile } from "node:fs/promises";
import path from "node:path";
import { promisify } from "node:util";
import { describe, expect, test } from "vitest";
import { noStatisticsOption } from "../../tlc/program.ts";
import type { ItfValue } from "../../../traces/format/itf.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import {
  withTempDir,
  validateWithSpec,
  createTestSession,
  toolchain,
  type Event,
  type TestTrace,
} from "../fixtures/validate.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";
import { loadPlainSpec } from "../fixtures/testSpec.ts";

const set = (...items: readonly ItfValue[]): ItfValue => ({ "#set": items });
const map = (...entries: readonly (readonly [ItfValue, ItfValue])[]): ItfValue => ({ "#map": entries });

/** Each row is one value, with its equivalent TLA+ expressions and its equivalent logged forms. */
const ROWS: readonly (readonly [specs: readonly string[], logs: readonly ItfValue[]])[] = [
  [["Nil"], ["Nil"]],
  [["1"], [1, { "#bigint": "1" }]],
  [["-1"], [-1]],
  [["TRUE"], [true]],
  [['"1"'], ["1"]],
  [['"TRUE"'], ["TRUE"]],
  [['""'], [""]],
  [
    ["<<>>", "[x \\in {} |-> x]", "Tail(<<1>>)"],
    [[], map(), {}],
  ],
  [['"a"'], ["a"]],
  [
    ['<<"a">>', '1 :> "a"'],
    [["a"], map([1, "a"])],
  ],
  [['"ab"'], ["ab"]],
  [
    ['<<"a", "b">>', '[i \\in 1..2 |-> IF i = 1 THEN "a" ELSE "b"]'],
    [["a", "b"], { "#tup": ["a", "b"] }],
  ],
  [['<<"ab">>'], [["ab"]]],
  [["<<1>>"], [[1]]],
  [['<<"">>'], [[""]]],
  [["<<<<>>>>"], [[[]]]],
  [["{}"], [set()]],
  [["{1}", "1..1"], [set(1)]],
  [['{"a"}'], [set("a")]],
  [['{<<"a">>}'], [set(["a"])]],
  [['{""}'], [set("")]],
  [["{<<>>}"], [set([])]],
  [["1..3", "{3, 1, 2}", "{i \\in 0..5 : i \\in 1..3}"], [set(2, 3, 1)]],
  [["{1, 3}"], [set(1, 3)]],
  [["SUBSET {1}", "{{}, {1}}"], [set(set(1), set())]],
  [['{<<1, "no">>, <<2, 3>>}'], [set([1, "no"], [2, 3])]],
  [['[{1} -> {"a", "b"}]'], [set(["a"], ["b"])]],
  [
    ["[a |-> 1]", '"a" :> 1'],
    [{ a: 1 }, map(["a", 1])],
  ],
  [['<<"a">> :> 1'], [map([["a"], 1])]],
  [["[a |-> 1, b |-> 2]", '[s \\in {"b", "a"} |-> IF s = "a" THEN 1 ELSE 2]'], [{ b: 2, a: 1 }]],
  [['[a |-> "a"]'], [{ a: "a" }]],
  [['[a |-> <<"a">>]'], [{ a: ["a"] }]],
  [['"node-1" :> 1'], [{ "node-1": 1 }]],
  [['"" :> 1'], [{ "": 1 }]],
  [["<<>> :> 1"], [map([[], 1])]],
  [['"IF" :> 1'], [{ IF: 1 }]],
  [['"q\\"\\\\\\n" :> 1'], [{ 'q"\\\n': 1 }]],
  [["Nil :> 1"], [{ Nil: 1 }, map(["Nil", 1])]],
  [["0 :> 1"], [map([0, 1])]],
  [['0 :> "1"'], [map([0, "1"])]],
  [["{1} :> 1"], [map([set(1), 1])]],
  [['<<1, "a">> :> 1 @@ <<2, 3>> :> ""'], [map([[2, 3], ""], [[1, "a"], 1])]],
  [
    ['{[type |-> "a", data |-> 1], [type |-> "b", data |-> "a"]}'],
    [set({ type: "a", data: 1 }, { type: "b", data: "a" })],
  ],
];

const specForms = ROWS.flatMap(([specs], row) =>
  specs.map((text, form) => ({ text, row, isFirst: form === 0 })),
);
const logForms = ROWS.flatMap(([, logs], row) =>
  logs.map((value, form) => ({ value, row, isFirst: form === 0 })),
);

const MODULE = `---- MODULE Kinds ----
EXTENDS Integers, Sequences, TLC
CONSTANTS Nil, Given
VARIABLES number, first, whole, field, inSet, image, key, list
Values == <<
  ${specForms.map(({ text }) => text).join(",\n  ")}
>>
Empty == /\\ whole = 0 /\\ field = [at |-> 0, other |-> 0] /\\ inSet = {} /\\ image = (7 :> 0 @@ 8 :> 0) /\\ key = <<>> /\\ list = <<>>
Some == number \\in 1..Len(Values) /\\ first = Values[number] /\\ Empty
Init == number = 0 /\\ first = 0 /\\ Empty
Have(v) == /\\ whole' = v /\\ field' = [field EXCEPT !.at = v] /\\ inSet' = {v} /\\ image' = [image EXCEPT ![7] = v]
           /\\ key' = (v :> 7) /\\ list' = Append(list, v) /\\ UNCHANGED <<number, first>>
Set(i) == Have(Values[i])
Read(i) == Have(Given[i])
Pass(i, value, pair) == UNCHANGED <<number, first, whole, field, inSet, image, key, list>>
Next == \\E i \\in 1..Len(Values) : Set(i) \\/ Pass(i, Values[i], <<Values[i], 1>>) \\/ (i <= Len(Given) /\\ Read(i))
Count == PrintT(<<"new", number>>)
====
`;

/** The logged values, which are also passed to the spec as the constant `Given`. */
const GIVEN: readonly ItfValue[] = logForms.map(({ value }) => value);

const state =
  (logged: NonNullable<Event["state"]>) =>
  (i: number): Event => ({ action: "Set", args: { i }, state: logged });

/**
 * The positions at which a value can be logged. Each function builds an event in which the spec uses the
 * value with index `i` and the trace has `value`.
 */
const POSITIONS: Readonly<Record<string, (value: ItfValue) => (i: number) => Event>> = {
  whole: (value) => state({ whole: value }),
  field: (value) => state({ field: { at: value, other: 0 } }),
  "one field": (value) => state({ field: { "#at": [["at", value]] } }),
  element: (value) => state({ inSet: set(value) }),
  "added element": (value) => state({ inSet: { "#added": [value] } }),
  image: (value) => state({ image: map([7, value], [8, 0]) }),
  "changed image": (value) => state({ image: { "#changed": [[7, value]] } }),
  key: (value) => state({ key: map([value, 7]) }),
  "one key": (value) => state({ key: { "#at": [[value, 7]] } }),
  item: (value) => state({ list: [value] }),
  "appended item": (value) => state({ list: { "#appended": [value] } }),
  argument: (value) => (i) => ({ action: "Pass", args: { i, value } }),
  "item of an argument": (value) => (i) => ({ action: "Pass", args: { i, pair: [value, 1] } }),
};

/** Returns the characters of a value without its structure. TLC confuses values for which these are equal. */
const letters = (value: ItfValue): string => JSON.stringify(value).replaceAll(/["[\],]/gu, "");

interface ValueForm {
  readonly row: number;
  /** Whether this is the first form in its row. */
  readonly isFirst: boolean;
}

/**
 * Selects the pairs to test. The nightly job compares every value with every other value. Otherwise, the
 * first form of each value is compared with equal values, similar values and one other value, both as a whole
 * variable and at one additional position.
 */
const isSelected = (position: number, spec: ValueForm, log: ValueForm): boolean => {
  if (isNightly) return true;
  const isAssignedPosition = spec.row % Object.keys(POSITIONS).length === position;
  if (!spec.isFirst || !log.isFirst || (position > 0 && !isAssignedPosition)) return false;
  const [specValue, logValue] = [ROWS[spec.row]?.[1][0] ?? "", ROWS[log.row]?.[1][0] ?? ""];
  const isNext = (spec.row + position + 1) % ROWS.length === log.row;
  return spec.row === log.row || isNext || letters(specValue) === letters(logValue);
};

const constants = { Given: GIVEN };
const comparisonTraces = (
  position: string,
  eventOf: (value: ItfValue) => (i: number) => Event,
  specs: readonly (ValueForm & { readonly text: string })[] = specForms,
): readonly TestTrace[] =>
  specs.flatMap((spec, index) =>
    logForms
      .filter((log) => isSelected(Math.max(0, Object.keys(POSITIONS).indexOf(position)), spec, log))
      .map((log) => ({
        name: `${position}: ${spec.text} and ${JSON.stringify(log.value)}${log.row === spec.row ? "" : " differ"}`,
        events: [eventOf(log.value)(index + 1)],
        constants,
      })),
  );
const traces = [
  ...Object.entries(POSITIONS).flatMap(([position, eventOf]) => comparisonTraces(position, eventOf)),
  ...comparisonTraces(
    "constant",
    (value) => (i) => ({ action: "Read", args: { i }, state: { whole: value, inSet: set(value) } }),
    logForms.map(({ value, ...log }) => ({ ...log, text: JSON.stringify(value) })),
  ),
];

const withSpec = async <T>(
  init: "Init" | "Some",
  use: (spec: DeclaredSpec, directory: string) => Promise<T>,
): Promise<T> =>
  withTempDir(async (directory) => {
    const file = (name: string): string => path.join(directory, name);
    await writeFile(file("Kinds.tla"), MODULE);
    await writeFile(file("Kinds.cfg"), `INIT ${init}\nNEXT Next\nCONSTANTS Nil = Nil Given = Given\n`);
    const loadResult = await loadPlainSpec({
      specFile: file("Kinds.tla"),
      cfgFile: file("Kinds.cfg"),
      ...createTestSession(directory),
    });
    if (!loadResult.ok) throw new Error(JSON.stringify(loadResult.problems, null, 1));
    return use(loadResult.value, directory);
  });

/** Validates the traces, and returns the errors and the traces whose verdict differs from the table. */
const findWrongVerdicts = async (
  selectedTraces: readonly TestTrace[],
  init: "Init" | "Some" = "Init",
): Promise<readonly unknown[]> =>
  withSpec(init, async (spec, directory) => {
    const session = {
      ...createTestSession(path.join(directory, "run")),
      includeLikelyCauses: false,
      reasons: "none",
    } as const;
    const { report, reportFor } = await validateWithSpec(selectedTraces, spec, { directory, session });
    const wrongTraces = selectedTraces.filter(
      ({ name }) => reportFor(name).verdict !== (name.endsWith(" differ") ? "diverges" : "conforms"),
    );
    return [
      ...report.errors,
      ...wrongTraces.map(({ name }) => [name, reportFor(name).verdict, reportFor(name).reason]),
    ];
  });

describe("a logged value", () => {
  test(
    "has one row in the table: TLC finds as many distinct values as there are rows",
    { tags: "nightly" },
    async () => {
      const output = await withSpec("Some", async ({ specFile }, directory) => {
        const cfg = path.join(directory, "Plain.cfg");
        await writeFile(
          cfg,
          "INIT Some\nNEXT Stay\nVIEW Seen\nINVARIANT Count\nCONSTANTS Nil = Nil Given = Given\n",
        );
        await writeFile(
          path.join(directory, "Plain.tla"),
          "---- MODULE Plain ----\nEXTENDS Kinds\nStay == UNCHANGED <<number, first, whole, field, inSet, image, key, list>>\nSeen == first\n====\n",
        );
        if (!toolchain.ok) throw new Error(specFile);
        const { java, jar } = toolchain.value;
        const args = [
          "-Xmx256m",
          noStatisticsOption(),
          "-cp",
          jar.path,
          "tlc2.TLC",
          "-workers",
          "1",
          "-deadlock",
          "-config",
          cfg,
        ];
        return (await promisify(execFile)(java.path, [...args, "Plain"], { cwd: directory })).stdout;
      });
      const distinctIndexes = [...output.matchAll(/<<"new", (\d+)>>/gu)].map(([, number]) => Number(number));
      const firstIndexes = ROWS.map((_, row) => specForms.findIndex((form) => form.row === row) + 1);
      expect(distinctIndexes).toEqual(firstIndexes);
    },
  );

  test("conforms exactly if it equals the spec's value", { timeout: 600_000 }, async () => {
    expect(await findWrongVerdicts(traces)).toEqual([]);
  });

  test(
    "conforms as part of the initial state exactly if it equals the spec's value",
    { tags: "nightly", timeout: 600_000 },
    async () => {
      const initial = (value: ItfValue) => (i: number) => ({
        action: "Some",
        state: { number: i, first: value },
      });
      expect(await findWrongVerdicts(comparisonTraces("initial state", initial), "Some")).toEqual([]);
    },
  );

  test("gets the same verdict in a small batch", { tags: "nightly", timeout: 600_000 }, async () => {
    for (const start of [0, 7, 14, 21, 28, 35])
      expect(await findWrongVerdicts(traces.filter((_, index) => index % 97 === start))).toEqual([]);
  });
});
