import path from "node:path";
import { beforeAll, describe, expect, test } from "vitest";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { occurrencesOf, occurrenceText } from "../../../spec/actions/actionContext.ts";
import { makeCall } from "../../../spec/syntax/expression.ts";
import { runPrinting } from "../../../spec/fixtures/runPrinting.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { createModelValueNames } from "../../../spec/generate/moduleText.ts";
import { loadFixtureSpec, withTempDir } from "../../fixtures/validate.ts";
import { STATE_CHECK } from "../../convert/composition.ts";
import { footprintsConflict, createFootprints, type Footprint } from "./footprint.ts";

/** An event, with its argument and its logged state as TLA+ text. */
interface Step {
  readonly name: string;
  readonly event: Omit<TraceEvent, "seq">;
  readonly argument?: string;
  /** Conjuncts that are placed before and after the action. */
  readonly first?: string;
  readonly last?: string;
}

const call = (action: string, k: string): Step => ({
  name: `${action}(${k})`,
  event: { action, args: { k } },
  argument: `"${k}"`,
});

const withLoggedState = (
  step: Step,
  loggedFields: Partial<TraceEvent>,
  text: Pick<Step, "first" | "last">,
): Step => ({
  ...step,
  ...text,
  name: `${step.name} with ${text.first ?? text.last ?? ""}`,
  event: { ...step.event, ...loggedFields },
});

const A_IS_ONE = { f: { "#at": [["a", 1]] } } as const;

/** These actions leave a variable unconstrained, or have a parameter other than `k`. */
const SPECIAL_ACTIONS = ["Next", "Open", "OpenBranch", "Taken"];

const MORE_STEPS: readonly Step[] = [
  ...["Put", "Get", "Select", "Has", "Add", "Send", "Receive", "BelowChosen"].map((name) => call(name, "b")),
  withLoggedState(call("Open", "a"), { state: { y: 1 } }, { first: "y' = 1" }),
  withLoggedState(call("OpenBranch", "a"), { state: { y: 1 } }, { first: "y' = 1" }),
  withLoggedState(call("Inc", "a"), { state: A_IS_ONE }, { last: `f'["a"] = 1` }),
  withLoggedState(call("Inc", "a"), { before: A_IS_ONE }, { first: `f["a"] = 1` }),
  withLoggedState(call("BelowTwo", "a"), { state: A_IS_ONE }, { last: `f'["a"] = 1` }),
  withLoggedState(call("Add", "a"), { state: { s: { "#size": 1 } } }, { last: "Cardinality(s') = 1" }),
  withLoggedState(call("Add", "a"), { state: { GuardOnY: true } }, { last: "GuardOnY'" }),
  { name: "Put without its argument", event: { action: "Put" } },
  { ...call("Get | Add", "a"), name: "Get or Add" },
  {
    name: "Taken(a)",
    event: { action: "Taken", args: { e: { to: "a", n: 1 } } },
    argument: `Message("a", 1)`,
  },
];

const stepsOf = ({ shape }: LoadedSpec): readonly Step[] => {
  const names = shape.occurrences
    .filter(({ path: enclosingPath }) => enclosingPath.length === 1)
    .map(({ name }) => name);
  const ordinaryActions = [...new Set(names)].filter((name) => !SPECIAL_ACTIONS.includes(name));
  return [...ordinaryActions.map((name) => call(name, "a")), ...MORE_STEPS];
};

/** Each state is encoded as the values of its variables, separated by semicolons. */
interface Transitions {
  readonly initial: ReadonlySet<string>;
  /** For each step, the successors of the initial states and of their successors. */
  readonly successors: readonly ReadonlyMap<string, readonly string[]>[];
}

const stepText = ({ event, argument, first = "TRUE", last = "TRUE" }: Step, spec: LoadedSpec): string => {
  const disjuncts = occurrencesOf(event.action, spec.shape).map((occurrence) => {
    const argumentConstraints =
      argument === undefined ? [] : occurrence.args.map(({ text }) => `${text} = ${argument}`);
    return `(${occurrenceText(occurrence, { beforeAction: argumentConstraints, afterAction: [] })})`;
  });
  return `${first} /\\ (${disjuncts.join(" \\/ ")}) /\\ ${last}`;
};

const exploreWithTlc = async (
  steps: readonly Step[],
  spec: LoadedSpec,
  runDir: string,
): Promise<Transitions> => {
  const lines = [
    "VARIABLE Conf_depth",
    // Print functions as sets of pairs, so that equal functions have the same text.
    "Conf_Cells(Conf_f) == {<<Conf_k, Conf_f[Conf_k]>> : Conf_k \\in DOMAIN Conf_f}",
    `Conf_State == <<Conf_Cells(f), ";", Conf_Cells(g), ";", s, ";", {<<e.to, e.n>> : e \\in m}, ";", y>>`,
    "Conf_Init == Init /\\ Conf_depth = 0",
    "Conf_Shallow == Conf_depth < 2",
    "Conf_Next ==",
    ...steps.map(
      (step, index) =>
        `  \\/ ${stepText(step, spec)} /\\ Conf_depth' = Conf_depth + 1` +
        ` /\\ Conf_Print(<<"|", ${index}, "|", Conf_depth, "|", Conf_State, "|", Conf_State', "|">>)`,
    ),
  ];
  const module = {
    runDir,
    name: "Conf_Steps",
    lines,
    names: createModelValueNames(),
    constraint: "Conf_Shallow",
  };
  const initial = new Set<string>();
  const successors = steps.map(() => new Map<string, readonly string[]>());
  for (const line of await runPrinting(spec, module)) {
    const [, index, depth, from = "", to = ""] = line.replace(/[\\" ]/gu, "").split(/,?\|,?/u);
    if (depth === "0") initial.add(from);
    const successorsByState = successors[Number(index)];
    successorsByState?.set(from, [...(successorsByState.get(from) ?? []), to]);
  }
  return { initial, successors };
};

describe("footprints, compared with the transitions that TLC computes", () => {
  let spec: DeclaredSpec;
  let transitions: Transitions;
  let steps: readonly (Step & { readonly footprint: Footprint; readonly index: number })[];
  beforeAll(() =>
    withTempDir(async (directory) => {
      spec = await loadFixtureSpec("Footprints", directory);
      const footprintOf = createFootprints(spec);
      steps = stepsOf(spec).map((step, index) => ({
        ...step,
        index,
        footprint: footprintOf({ seq: 1, ...step.event }),
      }));
      transitions = await exploreWithTlc(steps, spec, path.join(directory, "steps"));
    }),
  );
  const successorsOf = (index: number, state: string): readonly string[] =>
    transitions.successors[index]?.get(state) ?? [];
  const footprint = (name: string): Footprint => {
    const step = steps.find((candidate) => candidate.name === name);
    if (step === undefined) throw new Error(`no step ${name}`);
    return step.footprint;
  };

  test("every step is enabled in some state", () => {
    expect(steps.length).toBeGreaterThan(80);
    expect(
      steps.filter(({ index }) => transitions.successors[index]?.size === 0).map(({ name }) => name),
    ).toEqual([]);
  });

  test("a step changes only the variables that its footprint writes or adds to", () => {
    const undeclaredWrites = steps.flatMap(({ name, index, footprint: accesses }) =>
      ["f", "g", "s", "m", "y"].flatMap((variable, position) => {
        const changes = [...(transitions.successors[index] ?? [])].some(([from, targets]) =>
          targets.some((to) => to.split(";")[position] !== from.split(";")[position]),
        );
        const isDeclared = accesses.some((access) => access.variable === variable && access.mode !== "read");
        return changes && !isDeclared ? [`${name} changes ${variable}`] : [];
      }),
    );
    expect(undeclaredWrites).toEqual([]);
  });

  test("two steps whose footprints do not conflict commute", () => {
    const reachableStates = (first: number, second: number, state: string): string =>
      [...new Set(successorsOf(first, state).flatMap((intermediate) => successorsOf(second, intermediate)))]
        .sort()
        .join("\n");
    const nonCommutingPairs = steps.flatMap((a) =>
      steps
        .filter((b) => a.index < b.index && !footprintsConflict(a.footprint, b.footprint))
        .filter((b) =>
          [...transitions.initial].some(
            (state) => reachableStates(a.index, b.index, state) !== reachableStates(b.index, a.index, state),
          ),
        )
        .map((b) => `${a.name}, ${b.name}`),
    );
    expect(nonCommutingPairs).toEqual([]);
  });

  test.each([
    ["Put(a)", "Put(b)"],
    ["Put(a)", "Get(b)"],
    ["Update(a)", "Has(b)"],
    ["Insert(a)", "Has(b)"],
    ["UpdateBy(a)", "Put(b)"],
    ["ThroughAlias(a)", "Put(b)"],
    ["ThroughInstance(a)", "Put(b)"],
    ["ThroughConstant(a)", "Put(b)"],
    ["Inc(a)", "Dec(a)"],
    ["BelowLimit(a)", "BelowLimitToo(a)"],
    ["Add(a)", "AddOrNot(a)"],
    ["Member(a)", "Add(b)"],
    ["Receive(a)", "Send(b)"],
    ["Receive(a)", "Receive(b)"],
    ["Taken(a)", "Send(a)"],
    ["Quiet(a)", "Send(b)"],
    ["Recursive(a)", "Add(a)"],
  ])("%s and %s do not conflict", (a, b) => {
    expect(footprintsConflict(footprint(a), footprint(b))).toBe(false);
  });

  test.each(["Get(a)", "Has(a)", "Count(a)", "Enabled(a)", "Recursive(a)", "Substituted(a)"])(
    "%s is read-only",
    (name) => {
      expect(new Set(footprint(name).map(({ mode }) => mode))).toEqual(new Set(["read"]));
    },
  );

  test.each([
    ["KeepsDomain", "a"],
    ["ChangesDomain", null],
    ["LeavesDomainOpen", null],
  ])("if Next is %s, a function constructor over Keys writes the part %s", (name, part) => {
    const definition = spec.model.exported.get(name);
    if (definition === undefined) throw new Error(`no definition ${name}`);
    const footprintOf = createFootprints({
      ...spec,
      behaviour: { ...spec.behaviour, next: makeCall(definition) },
    });
    const accesses = footprintOf({ seq: 1, ...call("Select", "a").event });
    expect(accesses.filter(({ mode }) => mode !== "read")).toEqual([{ variable: "f", part, mode: "write" }]);
  });

  test("an event without a spec action writes all variables, and a state check is read-only", () => {
    const footprintOf = createFootprints(spec);
    const writesToAll = spec.model.variables.map(({ name }) => ({
      variable: name,
      part: null,
      mode: "write",
    }));
    expect(footprintOf({ seq: 1, state: { y: 1 } })).toEqual(writesToAll);
    expect(footprintOf({ seq: 1, action: "Init" })).toEqual(writesToAll);
    expect(footprintOf({ seq: 1, action: STATE_CHECK, state: A_IS_ONE })).toEqual([
      { variable: "f", part: "a", mode: "read" },
    ]);
    const specWithJavaOverrides = {
      ...spec,
      modules: { ...spec.modules, classPath: ["/lib/overrides.jar"] },
    };
    expect(createFootprints(specWithJavaOverrides)({ seq: 1, action: "Get", args: { k: "a" } })).toEqual(
      writesToAll,
    );
  });
});
