import { memoizeByIdentity } from "../../common/collections.ts";
import { eitherType, own } from "../../quint/plainValues.ts";
import type { QuintParameter, QuintSourceMap, QuintType } from "../../quint/translation.ts";
import { splitActionNames, type Binder } from "./actionContext.ts";
import { splitAtExposedPicks } from "./branchPicks.ts";
import { DEFINITIONS_MODULE } from "../../common/definitionsPlace.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";

/** A variable, action or parameter of a module that was generated from Quint. */
export interface Member {
  /** The name in the TLA+ module. */
  readonly name: string;
  readonly authorName: string;
  /** Further names that denote it, with more or fewer qualifiers. */
  readonly spellings?: readonly string[] | undefined;
  readonly type: QuintType;
}

export interface ActionMember extends Omit<Member, "type"> {
  readonly parameters: readonly Member[];
}

/** The names and types with which traces and drivers refer to a spec that was written in Quint. It is plain JSON. */
export interface SpecSignature {
  readonly variables: readonly Member[];
  readonly actions: readonly ActionMember[];
}

type SignedSpec = Pick<LoadedSpec, "modules" | "model" | "shape">;

const UNKNOWN: QuintType = { kind: "unknown" };

/** `quint compile --target tlaplus` appends a number to every parameter. */
const NUMBER_SUFFIX = /_\d+$/;

/** Returns the signature of a Quint spec, or of a module with numbered parameters. Other specs have none. */
export const signatureOf = memoizeByIdentity(
  ({ modules, model, shape }: SignedSpec): SpecSignature | null => {
    const occurrences = shape.occurrences.flatMap(splitAtExposedPicks);
    const parametersByAction = new Map<string, ReadonlySet<string>>();
    for (const { name, args } of occurrences)
      parametersByAction.set(
        name,
        new Set([...(parametersByAction.get(name) ?? []), ...args.map(({ parameter }) => parameter)]),
      );
    if (modules.quint === undefined) return numberedSignature(parametersByAction, model);
    const { sourceMap } = modules.quint;
    const { types } = sourceMap;
    /** Other definitions may have a pick with the same name, so the quantifier's place in the module decides. */
    const pickTypes = ({ group }: Binder, index: number): readonly QuintType[] => {
      const line = group.domain?.at.line ?? 0;
      const owner = [...model.exported.values()].find(
        ({ name, at }) => Object.hasOwn(types.picks, name) && at.line <= line && line <= at.endLine,
      );
      const symbol = model.parameters.get(group.uids[index] ?? "")?.name ?? "";
      return [own(own(types.picks, owner?.name ?? "") ?? {}, symbol) ?? []].flat();
    };
    const parameterType = (action: string, parameter: string): QuintType => {
      const declared =
        own(types.actions, action.replace(/@.*/, ""))?.filter(({ name }) => name === parameter) ?? [];
      if (declared.length > 0) return eitherType(declared.map(({ type }) => type));
      return eitherType(
        occurrences
          .filter(({ name }) => name === action)
          .flatMap(({ args, binders }) => {
            const text =
              args.find((arg) => arg.parameter === parameter)?.text.replaceAll(/^\(+|\)+$/g, "") ?? "";
            return binders.flatMap((binder) =>
              binder.names.includes(text) ? pickTypes(binder, binder.names.indexOf(text)) : [],
            );
          }),
      );
    };
    return {
      variables: model.variables.map(({ name }) => ({
        ...namesOf(name, sourceMap),
        type: own(types.variables, name) ?? UNKNOWN,
      })),
      actions: [...parametersByAction].map(([action, parameters]) =>
        withParameters(
          action,
          [...parameters].map((name) => ({ name, type: parameterType(action, name) })),
          sourceMap,
        ),
      ),
    };
  },
);

/** An unnamed action, such as `step@35`, has the qualifiers of the definition that contains it. */
const namesOf = (name: string, { names, spellings }: QuintSourceMap): Omit<Member, "type"> => {
  const definition = name.replace(/@.*/, "");
  return {
    name,
    authorName: own(names, name) ?? name,
    spellings: own(spellings, definition)?.map((spelling) => spelling + name.slice(definition.length)),
  };
};

/** A parameter may have the qualifiers of its operator. */
const withParameters = (
  operator: string,
  parameters: readonly QuintParameter[],
  sourceMap: QuintSourceMap,
): ActionMember => {
  const member = namesOf(operator, sourceMap);
  return {
    ...member,
    parameters: parameters.map(({ name, type }) => {
      const authorName = own(sourceMap.names, name) ?? name;
      return {
        name,
        authorName,
        spellings: member.spellings?.map((spelling) => spelling.replace(/[^:]*$/, authorName)),
        type,
      };
    }),
  };
};

/** Returns the signature that drivers and generated types follow, which only a Quint spec has. */
export const quintSignatureOf = (spec: SignedSpec): SpecSignature | undefined =>
  (spec.modules.quint && signatureOf(spec)) ?? undefined;

/** Returns the definitions of a Quint spec that are not actions, each with the type of its result. */
const definitionsOf = ({ modules: { quint }, model }: SignedSpec): readonly (Member & ActionMember)[] => {
  if (quint === undefined) return [];
  const { sourceMap } = quint;
  return Object.entries(sourceMap.types.definitions).flatMap(([name, { parameters, result }]) =>
    // The copy of a definition for init has no spellings.
    model.exported.has(name) && Object.hasOwn(sourceMap.spellings, name)
      ? { ...withParameters(name, parameters, sourceMap), type: result }
      : [],
  );
};

/** Returns what `where` may name. An action is a predicate on a step. */
export const predicatesOf = memoizeByIdentity((spec: SignedSpec): readonly ActionMember[] => {
  const sourceMap = spec.modules.quint?.sourceMap;
  if (sourceMap === undefined) return [];
  const actions = Object.entries(sourceMap.types.actions).flatMap(([name, parameters]) =>
    Object.hasOwn(sourceMap.spellings, name) ? withParameters(name, parameters, sourceMap) : [],
  );
  return [...definitionsOf(spec), ...actions];
});

/** Returns the module's name for an action, or for alternatives such as `A | B`. An unknown name is unchanged. */
export const actionIdentifierOf = (action: string, spec: SignedSpec): string => {
  const names = splitActionNames(action);
  const identifiers = names.map((name) => findMember(signatureOf(spec)?.actions ?? [], name)?.name ?? name);
  return identifiers.every((name, index) => name === names[index]) ? action : identifiers.join("|");
};

/** Returns the module's name for an action, variable or definition that the config file names. */
export const identifierOf = (name: string, spec: SignedSpec): string =>
  findOperator([...(signatureOf(spec)?.actions ?? []), ...stateMembersOf(spec)], name, spec)?.name ?? name;

/** Returns what the state of an event may name. A definition with parameters is logged like a map. */
export const stateMembersOf = memoizeByIdentity((spec: SignedSpec): readonly Member[] => {
  const variables = signatureOf(spec)?.variables ?? [];
  const definitions = definitionsOf(spec).map(({ parameters, ...member }): Member => {
    const elements = parameters.map(({ type }) => type);
    const [first, ...others] = elements;
    if (first === undefined) return member;
    const key: QuintType = others.length === 0 ? first : { kind: "tuple", elements };
    return { ...member, type: { kind: "map", key, value: member.type } };
  });
  return [...variables, ...definitions];
});

const numberedSignature = (
  actions: ReadonlyMap<string, ReadonlySet<string>>,
  model: SignedSpec["model"],
): SpecSignature | null => {
  const toMember = (name: string): Member => ({
    name,
    authorName: name.replace(NUMBER_SUFFIX, ""),
    type: UNKNOWN,
  });
  if (![...actions.values()].some((names) => [...names].some((name) => NUMBER_SUFFIX.test(name))))
    return null;
  const members = [...actions].map(([name, parameters]) => ({
    name,
    authorName: name,
    spellings: [`${model.rootModule}::${name}`],
    parameters: [...parameters].map(toMember),
  }));
  return { variables: [], actions: members };
};

const unqualifiedName = ({ authorName }: Member): string => authorName.replace(/.*::/, "");

/**
 * Returns the name that drivers and generated types use for a variable or parameter: the author's without qualifiers,
 * unless that is ambiguous. A driver has no definitions, so their names do not count.
 */
export const publicName = (member: Member, members: readonly Member[]): string => {
  const name = unqualifiedName(member);
  const isTaken = members.some(
    (other) => other.name !== member.name && [other.name, unqualifiedName(other)].includes(name),
  );
  return /^\w+$/.test(name) && !isTaken ? name : member.name;
};

/** Finds the only member with a name. */
export const findMember = <T extends Omit<Member, "type">>(
  members: readonly T[],
  name: string,
): T | undefined => {
  const exact = members.find((member) => member.name === name);
  if (exact !== undefined || members.length === 0) return exact;
  const matches = members.filter(({ authorName }) => authorName === name);
  return onlyMember(
    matches.length > 0 ? matches : members.filter(({ spellings }) => spellings?.includes(name)),
  );
};

/** Like `findMember`, but a definition in the config file hides a member that only its author calls by that name. */
export const findOperator = <T extends Omit<Member, "type">>(
  members: readonly T[],
  name: string,
  { model }: Pick<LoadedSpec, "model">,
): T | undefined => {
  const member = findMember(members, name);
  const definition = member?.name === name ? undefined : model.exported.get(name);
  return definition?.at.module === DEFINITIONS_MODULE ? undefined : member;
};

/** The parameters of alternative actions may include the same name several times. */
const onlyMember = <T extends Omit<Member, "type">>([first, ...others]: readonly T[]): T | undefined =>
  others.every(({ name }) => name === first?.name) ? first : undefined;
