import { groupBy } from "../../../../traces/groupBy.ts";
import { success, type Result } from "../../../../traces/problem.ts";
import { classifyValues } from "../../../check/input/values/mappingPlan.ts";
import {
  isNoneName,
  typesOf,
  type AtomType,
  type ValueClass,
} from "../../../check/input/values/valueClass.ts";
import { footprintsOf } from "../../../check/module/analysis/footprint.ts";
import { memoizeByIdentity } from "../../../common/collections.ts";
import type { QuintType } from "../../../quint/translation.ts";
import { wholeOccurrences } from "../../../spec/actions/actionContext.ts";
import { signatureOf, type Member } from "../../../spec/actions/specSignature.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { childValues, type TlaValue } from "../../../spec/values/value.ts";
import { tryParseTlaValue } from "../../../spec/values/valueParser.ts";

/** What the spec says about the values in one place, as far as a log can show it. */
export interface Shape {
  readonly kind: "atom" | "set" | "list" | "function" | "record" | "variant";
  /** The types of an atom, or none if they are unknown. A model value counts as a string. */
  readonly types: readonly AtomType[];
  /** The strings, model values, tags and numbers that the spec or the cfg is known to have here. */
  readonly atoms: readonly (string | number)[];
  /** The constants that are sets of the values here, each with its elements in the cfg. */
  readonly sets: ReadonlyMap<string, readonly (string | number)[]>;
  /** The value that stands for "no value". */
  readonly none: string | number | undefined;
  /** The elements of a set or list, or the values of a function. */
  readonly item: Shape | undefined;
  readonly key: Shape | undefined;
  /** The fields of a record, or the variants that have a payload. */
  readonly fields: ReadonlyMap<string, Shape>;
  /** Identical for places between which values flow. */
  readonly identity: unknown;
}

export interface Action {
  readonly name: string;
  readonly parameters: ReadonlyMap<string, Shape>;
  /** The innermost actions that it consists of, which may be only itself. */
  readonly leaves: readonly string[];
  /** The variables that it may change, each with the parameters that are the changed keys. */
  readonly writes: ReadonlyMap<string, readonly string[]>;
}

/** The names and types of a spec. The names are those that an event uses. */
export interface SpecOutline {
  readonly name: string;
  readonly actions: readonly Action[];
  readonly variables: ReadonlyMap<string, Shape>;
  /** The sets that cannot be `"ids"`, because other constants of the cfg mention their members. */
  readonly fixedSets: ReadonlySet<string>;
}

/** Analyzes the text of a spec. Nothing is evaluated, so this also works if the model is infinite. */
export const outlineSpec = (spec: LoadedSpec): Result<SpecOutline> => {
  const plan = classifyValues(
    spec,
    wholeOccurrences(spec).map(({ name }) => name),
  );
  if (!plan.ok) return plan;
  const { classOfName, classOfArgument } = plan.value;
  const signature = signatureOf(spec);
  const toShape = createShapeFinder(membersInCfg(spec));
  const shapesOf = (names: readonly string[], classOf: typeof classOfName, members?: readonly Member[]) =>
    new Map(
      names.map((name) => {
        const member = describe(name, members);
        return [member.name, toShape(classOf(name), member.type)];
      }),
    );
  const variableNames = spec.model.variables.map(({ name }) => name);
  const variables = shapesOf(variableNames, classOfName, signature?.variables);
  const next = spec.behaviour.next.kind === "apply" ? spec.behaviour.next.operator.name : undefined;
  const occurrences = wholeOccurrences(spec).filter(({ name, leaf }) => leaf || name !== next);
  const actions = [...groupBy(occurrences, ({ name }) => name)].map(([name, group]): Action => {
    const members = signature?.actions.find((action) => action.name === name)?.parameters;
    const names = [...new Set(group.flatMap(({ args }) => args.map(({ parameter }) => parameter)))];
    let writes: Action["writes"] | undefined;
    return {
      name: describe(name, signature?.actions).name,
      parameters: shapesOf(names, (parameter) => classOfArgument(name, parameter), members),
      leaves: occurrences
        .filter((other) => other.leaf && (other.name === name || other.path.includes(name)))
        .map((other) => describe(other.name, signature?.actions).name),
      // This takes a second for a large spec, and a table does not need it.
      get writes() {
        return (writes ??= new Map(
          [...changedKeys(spec, name, names)].map(([variable, keys]) => [
            describe(variable, signature?.variables).name,
            keys.map((key) => describe(key, members).name),
          ]),
        ));
      },
    };
  });
  const fixedSets = findFixedSets(spec, (name) => toShape(classOfName(name)));
  return success({ name: spec.model.rootModule, actions, variables, fixedSets });
};

/** Returns the variables that an action may change, each with the parameters that select the changed part. */
const changedKeys = (
  spec: LoadedSpec,
  action: string,
  parameters: readonly string[],
): ReadonlyMap<string, readonly string[]> => {
  const placeholder = (parameter: string): string => `<${parameter}>`;
  const args = Object.fromEntries(parameters.map((parameter) => [parameter, placeholder(parameter)]));
  const writes = footprintsOf(spec)({ seq: 1, action, args }).filter(({ mode }) => mode !== "read");
  return new Map(
    [...groupBy(writes, ({ variable }) => variable)].map(([variable, accesses]) => [
      variable,
      parameters.filter((name) =>
        accesses.some(({ part }) => typeof part === "string" && part.includes(placeholder(name))),
      ),
    ]),
  );
};

type NamedMember = Omit<Member, "type"> & Partial<Member>;

/** Returns the author's name and the type of a member of a Quint spec. Any other name is unchanged. */
const describe = (name: string, members: readonly NamedMember[] = []) => {
  const member = members.find((candidate) => candidate.name === name);
  const short = member?.authorName.replace(/.*::/, "") ?? name;
  const isUnique = members.filter(({ authorName }) => authorName.replace(/.*::/, "") === short).length === 1;
  return { name: isUnique ? short : name, type: member?.type };
};

type ShapeFinder = (value: ValueClass | undefined, type?: QuintType) => Shape;

/** Types may be recursive, so deeper values count as atoms of an unknown type. */
const MAX_DEPTH = 4;

/** Keeps the shapes at each depth, because many places may have one class, which may also contain itself. */
const createShapeFinder = (cfg: Shape["sets"], depth = 0): ShapeFinder => {
  const inner = depth > MAX_DEPTH ? undefined : createShapeFinder(cfg, depth + 1);
  const untyped = memoizeByIdentity((root: ValueClass) => createShape(root, undefined, cfg, inner));
  return (value, type) => (value && !type ? untyped(value.root) : createShape(value, type, cfg, inner));
};

/** `inner` finds the shapes of the parts, and is undefined beyond the maximum depth. */
const createShape = (
  value: ValueClass | undefined,
  type: QuintType | undefined,
  cfg: Shape["sets"],
  inner: ShapeFinder | undefined,
): Shape => {
  const facts = inner && value?.facts;
  const kind = facts === undefined ? "atom" : kindOf(facts, type);
  const sets = new Map([...(facts?.elementOf ?? [])].map((name) => [name, cfg.get(name) ?? []]));
  const members = [...sets.values()].flat();
  const tags = type?.kind === "sum" ? Object.keys(type.variants) : [];
  const literals = [...(facts?.literals ?? [])].filter((atom) => typeof atom !== "bigint");
  const atoms = [...new Set([...members, ...tags, ...(facts?.modelValues ?? []), ...literals])];
  const others = atoms.filter((atom) => !members.includes(atom));
  const isOptional =
    others.length === 1 && (members.length > 0 || kind !== "atom" || facts?.modelValues.size === 1);
  const hasFields = kind === "record" || kind === "variant";
  const hasItems = ["set", "list", "function"].includes(kind);
  return {
    kind,
    types: typeOfQuint(type) ?? [
      ...(value === undefined ? [] : typesOf(value)),
      ...(members.some((atom) => typeof atom === "string") ? (["string"] as const) : []),
    ],
    atoms,
    sets,
    none: others.find(isNoneName) ?? (isOptional ? others[0] : undefined),
    item: hasItems && facts?.item !== undefined ? inner?.(facts.item, itemType(type)) : undefined,
    key: kind === "function" ? inner?.(facts?.key, type?.kind === "map" ? type.key : undefined) : undefined,
    fields: new Map(inner && facts && hasFields ? fieldShapes(facts, type, inner) : []),
    identity: value?.root ?? {},
  };
};

const fieldShapes = ({ fields }: ValueClass["facts"], type: QuintType | undefined, toShape: ShapeFinder) => {
  if (type?.kind === "sum")
    return Object.entries(type.variants)
      .filter(([, payload]) => payload.kind !== "tuple" || payload.elements.length > 0)
      .map(([tag, payload]) => [tag, toShape(fields.get("value"), payload)] as const);
  const types = type?.kind === "record" ? type.fields : undefined;
  return [...fields].map(([name, field]) => [String(name), toShape(field, types?.[String(name)])] as const);
};

const membersInCfg = ({ cfg }: LoadedSpec): Shape["sets"] =>
  new Map(
    cfg.constants.map(({ name, kind, text }) => {
      const set = kind === "value" ? tryParseTlaValue(text) : null;
      return [name, set ? childValues(set).flatMap(toAtom) : []];
    }),
  );

/** A number is a member only where the spec uses it as one, because `Max = 2` says nothing about `Node = {1, 2}`. */
const findFixedSets = (spec: LoadedSpec, shapeOf: (constant: string) => Shape): ReadonlySet<string> => {
  const atomsIn = (value: TlaValue | null): readonly (string | number)[] =>
    value ? [...toAtom(value), ...childValues(value).flatMap(atomsIn)] : [];
  const holds = (shape: Shape | undefined, set: string): boolean =>
    shape !== undefined && (shape.sets.has(set) || holds(shape.item, set));
  const fixed = [...membersInCfg(spec)].filter(([set, members]) =>
    spec.cfg.constants.some(
      ({ name, text }) =>
        name !== set &&
        atomsIn(tryParseTlaValue(text)).some(
          (atom) => members.includes(atom) && (typeof atom === "string" || holds(shapeOf(name), set)),
        ),
    ),
  );
  return new Set(fixed.map(([set]) => set));
};

const toAtom = (value: TlaValue): readonly (string | number)[] => {
  if (value.kind === "model") return [value.name];
  return (value.kind === "string" || value.kind === "int") && typeof value.value !== "bigint"
    ? [value.value]
    : [];
};

const QUINT_KINDS: Partial<Record<QuintType["kind"], Shape["kind"]>> = {
  set: "set",
  list: "list",
  tuple: "list",
  map: "function",
  record: "record",
  sum: "variant",
};

const kindOf = ({ item, key, fields, uses }: ValueClass["facts"], type?: QuintType): Shape["kind"] => {
  if (type !== undefined && type.kind !== "unknown") return QUINT_KINDS[type.kind] ?? "atom";
  const names = [...fields.keys()];
  if (key === undefined && names.length === 0)
    return item === undefined ? "atom" : uses.has("length") ? "list" : "set";
  if (key === undefined) return names.every((name) => typeof name === "string") ? "record" : "list";
  // The operators on sequences compute the keys.
  const hasPositions = key.facts.uses.has("computed") && key.facts.elementOf.size === 0 && uses.has("other");
  return uses.has("length") || item === undefined || hasPositions ? "list" : "function";
};

const itemType = (type: QuintType | undefined): QuintType | undefined => {
  if (type?.kind === "map") return type.value;
  return type?.kind === "set" || type?.kind === "list" ? type.element : undefined;
};

const typeOfQuint = (type: QuintType | undefined): readonly AtomType[] | undefined => {
  if (type?.kind === "int") return ["number"];
  if (type?.kind === "bool") return ["boolean"];
  return type?.kind === "str" || type?.kind === "sum" ? ["string"] : undefined;
};

/** Returns whether two places hold the same kind of id. */
export const holdSameIds = (first: Shape, second: Shape): boolean =>
  first.identity === second.identity || [...first.sets.keys()].some((name) => second.sets.has(name));
