import type { Trace } from "../../../../traces/format/trace.ts";
import { failure, success, type Problem, type Result } from "../../../../traces/problem.ts";
import { memoize, memoizeByIdentity } from "../../../common/collections.ts";
import type { QuintType } from "../../../quint/translation.ts";
import {
  occurrencesOf,
  splitActionNames,
  type ActionOccurrence,
} from "../../../spec/actions/actionContext.ts";
import { withoutDeclarations, type DeclaredSpec } from "../../../spec/load/declarations.ts";
import {
  hasArgument,
  loggedPicksOf,
  splitAtExposedPicks,
  splitAtPicks,
} from "../../../spec/actions/branchPicks.ts";
import { restrictionExpressions } from "../../../spec/actions/behaviour.ts";
import type { Definition } from "../../../spec/syntax/expression.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { memoizeBySpec } from "../../../spec/load/memoizeBySpec.ts";
import {
  identifierOf,
  predicatesOf,
  signatureOf,
  stateMembersOf,
} from "../../../spec/actions/specSignature.ts";
import { suggestName } from "../../../common/text.ts";
import type { LoggedClasses } from "./loggedAtoms.ts";
import { isSum, type Operation } from "./operatorRules.ts";
import { anyOf, areUnrelated, type Literal, type ValueClass } from "./valueClass.ts";
import { ValueFlow } from "./valueFlow.ts";
import { loggableOperators } from "../../../spec/syntax/loggableOperators.ts";

/** An entry of `values` in the config file, such as `"Take.t": "offset/1e6"`. */
export interface Mapping {
  readonly place: string;
  readonly rule: string;
}

export const describeMapping = ({ place, rule }: Mapping): string => `${JSON.stringify(place)}: "${rule}"`;

/** The classes of the values that a trace logs, and their mappings. */
export interface MappingPlan extends LoggedClasses {
  /** The mappings by the root of their class. */
  readonly mappings: ReadonlyMap<ValueClass, Mapping>;
  readonly flow: Pick<
    ValueFlow,
    "choices" | "comparisons" | "formulas" | "isTruncated" | "operations" | "symbol"
  >;
}

/** Resolves `values` for the names that a trace uses. Problems: CFG064. */
export const planMappings = (
  { header, events, afterLeadingGap }: Trace,
  spec: DeclaredSpec,
): Result<MappingPlan> => {
  const [names, actions, predicates] = [new Set<string>(), new Set<string>(), new Set<string>()];
  let hasPicks = false;
  for (const { event } of [...events, ...(afterLeadingGap?.events ?? [])])
    for (const { action, args, state, where } of [event, ...(event.silent ?? [])]) {
      for (const name of Object.keys({ ...state, ...event.before })) names.add(name);
      for (const name in where) predicates.add(name);
      if (action !== undefined && needsOwnClasses(spec)(action)) actions.add(action);
      for (const name in args) hasPicks ||= loggedPickTest(spec)(action ?? "")(name);
    }
  // A model value such as Nil is never mapped, and must not join the classes in which it occurs.
  const constants = Object.entries(header.constants ?? {}).flatMap(([name, value]) =>
    typeof value === "string" && spec.modelValues.has(value) ? [] : [name],
  );
  // Every plan has the classes of all variables. Only the types of Quint add to them.
  if (spec.modules.quint === undefined) for (const { name } of spec.model.variables) names.delete(name);
  return plannerFor(spec)({
    constants,
    names: [...names].sort(),
    actions: [...actions].sort(),
    predicates: [...predicates].sort(),
    hasPicks,
  });
};

/**
 * Returns the occurrences whose parameters have classes. A helper such as `Set(f, v)` would join unrelated classes, so an
 * operator that is only an alias counts if an event names it.
 */
const classifiedOccurrences = (
  events: readonly string[],
  { shape, declarations }: DeclaredSpec,
): readonly ActionOccurrence[] => {
  const composed = [...declarations.compose.values()].flat().map(({ action }) => action);
  const names = new Set([
    ...shape.occurrences.flatMap(({ name, isAlias }) => (isAlias ? [] : name)),
    ...[...events, ...composed].flatMap(splitActionNames),
  ]);
  return shape.occurrences.filter(({ name }) => names.has(name));
};

/** Returns whether the name of an event's action has classes only in the plans of the traces that use it. */
const needsOwnClasses = memoizeByIdentity((spec: DeclaredSpec) => {
  const usual = new Set(classifiedOccurrences([], spec).map(({ name }) => name));
  return memoize(
    (action: string): boolean => !usual.has(action) && occurrencesOf(action, spec.shape).length > 0,
    String,
  );
});

/** Returns whether an argument of an event is a value that a TLA+ action chooses in its own body. */
const loggedPickTest = memoizeByIdentity((spec: DeclaredSpec) =>
  memoize(
    (event: string) =>
      memoize(
        (name: string): boolean =>
          (spec.declarations.compose.get(event) ?? [{ action: event }]).some(({ action, args }) =>
            occurrencesOf(action, spec.shape).some(
              (occurrence) =>
                !occurrence.exposesPicks &&
                constrainedPicks(occurrence, { action, logged: args ? Object.keys(args) : [name] }, spec)
                  .length > 0,
            ),
          ),
        String,
      ),
    String,
  ),
);

/** Returns the picks of one occurrence that the logged arguments of an event's action constrain. */
export const constrainedPicks = (
  occurrence: ActionOccurrence,
  { action, logged }: { readonly action: string | undefined; readonly logged: readonly string[] },
  spec: DeclaredSpec,
): readonly string[] =>
  loggedPicksOf(occurrence, logged).filter(
    (name) =>
      !occurrencesOf(action, spec.shape).some((other) => isUnrelatedPick(occurrence, name, other, spec)),
  );

/** Returns whether a pick only has the name in common with a parameter of `other`. `A | B` then leaves it open. */
export const isUnrelatedPick = (
  occurrence: ActionOccurrence,
  name: string,
  other: ActionOccurrence,
  spec: DeclaredSpec,
): boolean => {
  if (occurrence.exposesPicks || !hasArgument(other, name)) return false;
  const plan = planOfSeparateActions(spec);
  const [pick, parameter] = [occurrence, other].map((step) =>
    plan.ok ? plan.value.classOfArgument(step.name, name) : undefined,
  );
  return pick !== undefined && parameter !== undefined && areUnrelated(pick, parameter);
};

/** A composed event would join the classes of its steps. */
const planOfSeparateActions = memoizeBySpec((spec: DeclaredSpec) =>
  createPlan(
    { constants: [], names: [], actions: [], predicates: [], hasPicks: true },
    withoutDeclarations(spec),
  ),
);

/** Returns the classes of all variables and arguments, with the constants of the cfg. `actions` may add aliases. */
export const classifyValues = (spec: DeclaredSpec, actions: readonly string[] = []): Result<MappingPlan> => {
  const names = spec.model.variables.map(({ name }) => name);
  const plan = createPlan({ constants: [], names, actions, predicates: [], hasPicks: false }, spec);
  // Only the whole spec shows whether a constant that the cfg lacks is a set.
  for (const { name, uid } of spec.model.constants)
    if (plan.ok) plan.value.flow.symbol(uid).facts.item?.facts.elementOf.add(name);
  return plan;
};

type LoggedNames = Readonly<Record<"constants" | "names" | "actions" | "predicates", readonly string[]>> & {
  /** Whether the picks of TLA+ actions count as arguments. A place such as `id` then also names those. */
  readonly hasPicks: boolean;
};

const plannerFor = memoizeBySpec((spec: DeclaredSpec) =>
  memoize((logged: LoggedNames) => createPlan(logged, spec)),
);

const createPlan = (logged: LoggedNames, spec: DeclaredSpec): Result<MappingPlan> => {
  const parameters = classifiedOccurrences(logged.actions, spec)
    .flatMap(logged.hasPicks ? splitAtPicks : splitAtExposedPicks)
    .flatMap((step) => parameterUids(step, spec));
  const { behaviour, cfg } = spec;
  const formulas = [...behaviour.initConjuncts, behaviour.next, ...restrictionExpressions(spec)];
  const flow = new ValueFlow(spec, logged.constants, new Set(parameters.map(([, uid]) => uid)), formulas);
  for (const name of [...cfg.invariants, ...cfg.properties, ...logged.names]) flow.named(name);
  const args = new Map(classifyArguments(logged, flow, spec));
  for (const definition of loggableOperators(spec.model).values())
    if (logged.predicates.includes(definition.name) || isMappedPredicate(definition, spec))
      for (const [parameter, operand] of flow.applied(definition).operands) {
        const place = `${definition.name}.${parameter}`;
        args.set(place, args.get(place)?.join(operand) ?? operand);
      }
  for (const { name, type } of stateMembersOf(spec))
    if (logged.names.includes(name)) joinListElements(flow.named(name), type);
  for (const { name, parameters: members } of [...(signatureOf(spec)?.actions ?? []), ...predicatesOf(spec)])
    for (const member of members) joinListElements(args.get(`${name}.${member.name}`), member.type);
  const entries: (readonly [ValueClass, Mapping])[] = [];
  for (const [places, rule] of Object.entries(spec.declarations.values ?? {})) {
    const classes: ValueClass[] = [];
    for (const place of places.split(",").map((text) => text.trim())) {
      const resolved = resolvePlace(withIdentifier(place, args, spec), args, flow);
      if (resolved.length === 0 && !logged.hasPicks) return createPlan({ ...logged, hasPicks: true }, spec);
      const aliases = resolved.length > 0 ? [] : aliasesWith(place, logged, spec);
      if (aliases.length > 0)
        return createPlan({ ...logged, actions: [...logged.actions, ...aliases] }, spec);
      if (resolved.length === 0) return failure(unknownPlaceProblem(place, args, spec));
      classes.push(...resolved);
    }
    entries.push([anyOf(...classes), { place: places, rule }]);
  }
  const points = entries.flatMap(([value, { rule }]) => (rule.startsWith("offset") ? [value] : []));
  completeFlow(flow, points);
  const mappings = new Map<ValueClass, Mapping>();
  for (const [{ root }, mapping] of entries) {
    const other = mappings.get(root) ?? mapping;
    mappings.set(root, other);
    if (other.rule === mapping.rule) continue;
    const message = `values has ${describeMapping(other)} and ${describeMapping(mapping)}, but the spec compares or assigns these values to each other`;
    return failure({ code: "CFG064", message, repair: "Keep one entry: it applies to both places." });
  }
  return success({
    mappings,
    flow,
    classOfName: flow.named,
    classOfArgument: (action, name) => args.get(`${action}.${name}`),
  });
};

/** Returns the aliases to which an entry of `values` may refer, although this trace does not name them. */
const aliasesWith = (place: string, { actions }: LoggedNames, spec: DeclaredSpec): readonly string[] => {
  const [first = ""] = place.split(/[.[]/);
  return spec.shape.occurrences
    .filter((alias) => alias.name === identifierOf(first, spec) || hasArgument(alias, first))
    .map(({ name }) => name)
    .filter((name) => needsOwnClasses(spec)(name) && !actions.includes(name));
};

/** TLA+ writes a Quint list as a tuple, but its elements are one class, whatever position a trace gives them. */
const joinListElements = (value: ValueClass | undefined, type: QuintType): void => {
  if (value === undefined) return;
  if (type.kind === "list") value.item();
  const { fields, item, key } = value.facts;
  const visit = (name: Literal, part: QuintType): void => joinListElements(item ?? fields.get(name), part);
  if (type.kind === "list" || type.kind === "set") joinListElements(item, type.element);
  if (type.kind === "map") {
    joinListElements(key, type.key);
    for (const image of [item, ...fields.values()]) joinListElements(image, type.value);
  }
  if (type.kind === "tuple") for (const [index, part] of type.elements.entries()) visit(index + 1, part);
  if (type.kind === "record") for (const [name, part] of Object.entries(type.fields)) visit(name, part);
  if (type.kind === "sum") for (const part of Object.values(type.variants)) visit("value", part);
  if (type.kind === "unknown") for (const part of type.alternatives ?? []) joinListElements(value, part);
};

/** Converts the Quint name at the start of a place, unless it is the name of an argument or of a composed event. */
const withIdentifier = (place: string, args: Arguments, spec: LoadedSpec): string =>
  place.replace(/^[^.[]+/, (name) =>
    [...args.keys()].some((key) => key.split(".").includes(name)) ? name : identifierOf(name, spec),
  );

/** Adds the facts that depend on the whole spec and on the classes of the offsets. */
export const completeFlow = (flow: ValueFlow, points: readonly ValueClass[]): void => {
  for (const operands of flow.comparisons) anyOf(...operands);
  spreadOffsets(points, flow.operations.filter(isSum));
  const opaque = new Map(flow.opaque.map(([value, at]) => [value.root, at]));
  for (const [value, at] of opaque)
    for (const part of value.use("other", at).parts) opaque.set(part.root, at);
};

/** An entry such as `Sent.id` must also be valid for a run in which no event names the predicate. */
const isMappedPredicate = ({ name, parameters }: Definition, spec: DeclaredSpec): boolean =>
  occurrencesOf(name, spec.shape).every(({ isAlias }) => isAlias) &&
  !spec.declarations.compose.has(name) &&
  Object.keys(spec.declarations.values ?? {})
    .flatMap((places) => places.split(",").map((place) => place.trim().split(/[.[]/)))
    .some(
      ([operator = "", field]) =>
        parameters.some((parameter) => parameter.name === field) && identifierOf(operator, spec) === name,
    );

/** Pairs each parameter of an action with the symbols of that name in its definition, or else around it. */
const parameterUids = (
  { args, definition, binders }: ActionOccurrence,
  { model }: LoadedSpec,
): readonly (readonly [name: string, uid: string])[] =>
  args.flatMap(({ parameter }) => {
    const declared = definition.parameters.find(({ name }) => name === parameter);
    const uids = declared
      ? [declared.uid]
      : binders
          .flatMap(({ group }) => group.uids)
          .filter((uid) => model.parameters.get(uid)?.name === parameter);
    return uids.map((uid) => [parameter, uid] as const);
  });

/** The class of each argument, by `Action.parameter`. */
type Arguments = ReadonlyMap<string, ValueClass>;

/** Classifies the arguments of actions, of composed events, and of alternatives such as `A | B`. */
const classifyArguments = (
  { actions: alternatives, hasPicks }: LoggedNames,
  flow: ValueFlow,
  spec: DeclaredSpec,
): Arguments => {
  const { compose } = spec.declarations;
  const classes = new Map<string, ValueClass>();
  for (const event of new Set([
    ...classifiedOccurrences(alternatives, spec).map(({ name }) => name),
    ...compose.keys(),
    ...alternatives,
  ]))
    for (const { action, args } of compose.get(event) ?? [{ action: event }])
      for (const [parameter, uid] of occurrencesOf(action, spec.shape)
        .flatMap(hasPicks ? splitAtPicks : splitAtExposedPicks)
        .flatMap((step) => parameterUids(step, spec))) {
        const name = args === undefined ? parameter : args[parameter];
        if (name === undefined) continue;
        const place = `${event}.${name}`;
        classes.set(place, (classes.get(place) ?? anyOf()).join(flow.symbol(uid)));
      }
  return classes;
};

const PLACE = /^([^.[\]]+)((?:\.[^.[\]]+|\[(?:key|\d*)\])*)$/;

/** Returns the classes that a place such as `id`, `Put.entry.rev` or `leases[key]` names. */
const resolvePlace = (place: string, args: Arguments, flow: ValueFlow): readonly ValueClass[] => {
  const [, name = "", path = ""] = PLACE.exec(place) ?? [];
  const steps: readonly string[] = path.match(/\.[^.[]+|\[\w*\]/g) ?? [];
  const argument = args.get(`${name}${steps[0] ?? ""}`);
  if (argument !== undefined) return [steps.slice(1).reduce(descend, argument)];
  if ([...args.keys()].some((key) => key.startsWith(`${name}.`))) return [];
  const roots = [
    flow.named(name),
    ...[...args].map(([key, value]) => (key.endsWith(`.${name}`) ? value : undefined)),
  ];
  return roots.filter((root) => root !== undefined).map((root) => steps.reduce(descend, root));
};

const descend = (value: ValueClass, step: string): ValueClass => {
  if (step === "[]") return value.item();
  if (step === "[key]") return value.key();
  return value.field(step.startsWith(".") ? step.slice(1) : Number(step.slice(1, -1)));
};

const unknownPlaceProblem = (place: string, args: Arguments, { model }: LoadedSpec): Problem => ({
  code: "CFG064",
  message: `values in the config file names ${JSON.stringify(place)}, which is not an argument, variable or constant of ${model.rootModule}`,
  repair: suggestName(place, [
    ...args.keys(),
    ...[...model.variables, ...model.constants].map(({ name }) => name),
  ]),
});

/** Extends the classes of offsets through sums: a point plus or minus a distance is a point, and is converted alike. */
const spreadOffsets = (points: readonly ValueClass[], sums: readonly Operation[]): void => {
  const isPoint = ({ root }: ValueClass): boolean => points.some((point) => point.root === root);
  const pairOf = ({
    operator,
    left,
    right,
    result,
  }: Operation): readonly [ValueClass, ValueClass] | undefined => {
    if (isPoint(right)) return [right, operator === "-" ? left : result];
    if (isPoint(left)) return [left, result];
    return isPoint(result) ? [result, left.constant === undefined ? left : right] : undefined;
  };
  // `point - x` is a point only if x is not one, and either operand of `x + y` may be the point, so such sums
  // are decided last. A wrong guess only matters with a unit, where `checkUnit` reports it.
  const isUncertain = ({ operator, left, right }: Operation): boolean =>
    (operator === "-" || !isPoint(left)) && right.constant === undefined && !isPoint(right);
  for (;;) {
    const pair = [...sums.filter((sum) => !isUncertain(sum)), ...sums.filter(isUncertain)]
      .map(pairOf)
      .find((candidate) => candidate !== undefined && candidate[0].root !== candidate[1].root);
    if (pair === undefined) break;
    pair[0].join(pair[1]);
  }
};
