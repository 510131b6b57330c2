import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import { loadFixtureSpec, withTempDir } from "../../check/fixtures/validate.ts";
import { collectSpecWarnings } from "../../check/decide/specWarnings.ts";
import { symbolsUsedBy } from "../syntax/expression.ts";
import { runPrinting } from "../fixtures/runPrinting.ts";
import type { DeclaredSpec } from "../load/declarations.ts";
import { createModelValueNames } from "../generate/moduleText.ts";
import { monitorsOf } from "./monitors.ts";
import { propertiesOf } from "./properties.ts";

/**
 * The reference semantics of a formula: returns whether a finite sequence of values of x is consistent with
 * it.
 */
type Formula = (values: readonly number[]) => boolean;

const statePredicate =
  (holds: (x: number) => boolean): Formula =>
  ([x = NaN]) =>
    holds(x);
const always =
  (formula: Formula): Formula =>
  (values) =>
    values.every((_, index) => formula(values.slice(index)));
const and =
  (...formulas: readonly Formula[]): Formula =>
  (values) =>
    formulas.every((formula) => formula(values));
const or =
  (...formulas: readonly Formula[]): Formula =>
  (values) =>
    formulas.some((formula) => formula(values));
const everyStep = (holds: (x: number, next: number) => boolean): Formula =>
  always(([x = NaN, next = x]) => next === x || holds(x, next));
const isNot = (value: number): Formula => statePredicate((x) => x !== value);
const never = (...values: readonly number[]): Formula => always(and(...values.map(isNot)));
const initially = (value: number, formula: Formula): Formula => or(isNot(value), formula);
const after = (value: number, formula: Formula): Formula => always(initially(value, formula));
const otherValues = (value: number): readonly number[] => [0, 1, 2].filter((other) => other !== value);
const stays = (value: number): Formula => after(value, never(...otherValues(value)));
const stopsAt = (value: number): Formula => everyStep((x) => x !== value);

/** The safety parts of the properties in Temporal.tla. */
const COMMON: Readonly<Record<string, Formula>> = {
  Stable: after(1, never(0)),
  Deep: after(0, after(1, never(2))),
  OneOf: or(never(1), never(2)),
  Initially: initially(0, never(1)),
  Frozen: after(
    1,
    everyStep((x, next) => next > x),
  ),
  NoStep: after(
    1,
    everyStep((_, next) => next !== 0),
  ),
  NotAfter: after(2, never(0)),
  Monotonic: everyStep((x, next) => next > x),
  Some: or(never(0), never(1), never(2)),
  Mixed: after(1, never(0)),
  Enabled: stays(2),
  Instance: stays(2),
};

const RARE: Readonly<Record<string, Formula>> = {
  Later: after(0, or(never(1), never(2))),
  Product: and(...[0, 1, 2].map((v) => after(v, or(...otherValues(v).map((w) => never(w)))))),
  Pairs: and(after(0, never(1)), after(1, never(2))),
  Groups: or(after(2, never(0)), after(2, never(1))),
  Types: and(stays(1), stays(2)),
  Empty: never(1),
  NotAll: or(never(1), never(2)),
  Implied: or(never(1), never(2)),
  If: and(initially(0, never(1)), initially(1, never(2)), initially(2, never(2))),
  NotIf: and(initially(0, never(1)), initially(1, never(2)), initially(2, never(2))),
  IfTemporal: or(never(0, 1), never(2)),
  IfConstant: never(1),
  Iff: after(1, never(0)),
  Case: and(initially(0, never(1)), initially(1, never(2)), initially(2, never(0))),
  Let: stays(0),
  Arguments: or(never(0), never(1), stays(2)),
  Guarded: never(1),
  Lambda: and(after(2, never(0)), after(2, never(1))),
  Passed: and(or(never(1), never(2)), stays(0)),
  EnabledArgument: and(after(0, never(2)), after(1, never(2))),
  Instances: or(stays(1), stays(2)),
  Refines: or(and(isNot(1), stopsAt(1)), and(isNot(2), stopsAt(2))),
  Selected: stays(1),
  Label: after(1, never(0)),
  Replaced: initially(0, never(1)),
  Partial: after(2, never(0)),
  Wide: or(never(1), never(2)),
};

/**
 * The weaker formulas that apply when the initial state is unknown. Properties that are not listed are
 * unaffected.
 */
const RESUMED: Readonly<Record<string, Formula>> = {
  Initially: and(),
  If: or(never(1), never(2)),
  NotIf: or(never(1), never(2)),
  Case: or(never(0), never(1), never(2)),
  Refines: or(stopsAt(1), stopsAt(2)),
  Replaced: and(),
};

/**
 * A behaviour and three results for each monitor: whether the monitor accepts the behaviour from the initial
 * state, whether it accepts when resumed mid-run, and whether stuttering leaves the monitor unchanged.
 */
type Row = readonly [readonly number[], readonly (readonly [boolean, boolean, boolean])[]];

/** Runs the monitors of `properties` with plain TLC on all behaviours of up to `length` states. */
const runMonitors = (properties: readonly string[], length: number): Promise<readonly Row[]> =>
  withTempDir(async (directory) => {
    const spec = await loadFixtureSpec("Temporal", directory);
    const monitors = monitorsOf({ ...spec.cfg, properties }, spec.model);
    expect(monitors.map(({ name }) => name)).toEqual(properties);
    const initialValues = monitors.map(({ start, resume }) => `<<${start}, ${resume}, TRUE>>`);
    const nextValues = monitors.map(({ next }, index) => {
      const [started, resumed] = [`Conf_m[${index + 1}][1]`, `Conf_m[${index + 1}][2]`];
      return `<<${next(started)}, ${next(resumed)}, x' = x => ${next(started)} = ${started}>>`;
    });
    const lines = [
      "VARIABLES Conf_h, Conf_m",
      ...monitors.flatMap(({ definitions }) => definitions),
      `Conf_Init == Init /\\ Conf_h = <<x>> /\\ Conf_m = <<${initialValues.join(", ")}>>`,
      `Conf_Next == Conf_Len(Conf_h) < ${length} /\\ Next /\\ Conf_h' = Conf_Append(Conf_h, x')`,
      `  /\\ Conf_m' = <<${nextValues.join(", ")}>>`,
      "Conf_Row1(Conf_v) == <<Conf_v[1] # {}, Conf_v[2] # {}, Conf_v[3]>>",
      "Conf_Report == Conf_Print(<<Conf_h, [Conf_i \\in DOMAIN Conf_m |-> Conf_Row1(Conf_m[Conf_i])]>>)",
    ];
    const runDir = path.join(directory, "run");
    const checks = { invariants: ["Conf_Report"], checkDeadlock: false };
    const names = createModelValueNames();
    const outputLines = await runPrinting(spec, { runDir, name: "Conf_Monitors", lines, names, checks });
    const json = outputLines.map((line) => line.slice(1, -1).replaceAll("<<", "[").replaceAll(">>", "]"));
    return json.map((text) => JSON.parse(text.toLowerCase()) as Row);
  });

const compareWithReference = (formulas: Readonly<Record<string, Formula>>, length: number): void => {
  const names = Object.keys(formulas);
  let rows: readonly Row[];
  beforeAll(async () => {
    rows = await runMonitors(names, length);
  });

  test.each(Object.entries(formulas))("%s", (name, formula) => {
    expect(rows).toHaveLength((3 ** (length + 1) - 3) / 2);
    expect(new Set(rows.map(([values]) => formula(values))).size).toBe(2);
    const resumed = RESUMED[name] ?? formula;
    for (const [values, results] of rows)
      expect(results[names.indexOf(name)], values.join()).toEqual([formula(values), resumed(values), true]);
  });
};

describe("monitors agree with the reference semantics on all short behaviours", () => {
  compareWithReference(COMMON, 4);
});

describe("monitors of every form agree on longer behaviours", { tags: "nightly" }, () => {
  compareWithReference({ ...COMMON, ...RARE }, 6);
});

describe("a cfg with temporal properties", () => {
  let spec: DeclaredSpec;
  beforeAll(async () => {
    spec = await withTempDir((directory) => loadFixtureSpec("Temporal", directory));
  });

  test("each property with a safety part has a monitor that reads the property's variables", () => {
    const monitors = monitorsOf(spec.cfg, spec.model);
    expect(monitors.map(({ name }) => name)).toEqual([...Object.keys({ ...COMMON, ...RARE }), "Hidden"]);
    const x = spec.model.variables[0]?.uid ?? "";
    expect(monitors.filter(({ expression }) => !symbolsUsedBy(expression, spec.model).has(x))).toEqual([]);
  });

  test("an argument under a false guard does not become an invariant", () => {
    expect(propertiesOf(spec.cfg, spec.model)).toMatchObject({ initial: [], state: [], step: [] });
  });

  test("the warnings list exactly the parts that are not checked", () => {
    const warnings = collectSpecWarnings(spec).map(({ code, message }) =>
      `${code} ${message}`.replace(/ is not checked: .*(liveness|not supported).*/, " ($1)"),
    );
    expect(warnings).toMatchInlineSnapshot(`
      [
        "CFG041 PROPERTY Live: [](x = 1 => <>(x = 2)), <>(x = 1), WF_x(Up) (liveness)",
        "CFG041 PROPERTY Mixed: <>(x = 2) (liveness)",
        "CFG041 PROPERTY IfTemporal: ~([](x # v)) (liveness)",
        "CFG041 PROPERTY Iff: ~([](x # 0)) (liveness)",
        "CFG041 PROPERTY Refines: WF_n(n' = Final) (liveness)",
        "CFG041 PROPERTY StateSet: \\A v \\in {x} : [](x = v) (not supported)",
        "CFG041 PROPERTY Infinite: \\A v \\in Nat : Stays(x = v) (not supported)",
        "CFG041 PROPERTY Action: x' = x + 1 (not supported)",
        "CFG041 PROPERTY WhilePlus: Never(0) -+-> Never(1) (not supported)",
        "CFG041 PROPERTY Recursive: Below(2) (not supported)",
        "CFG041 PROPERTY Hidden: \\EE y : [](y = x) (not supported)",
      ]
    `);
  });
});
