import path from "node:path";
import { isConjunction, type Expression } from "../syntax/expression.ts";
import { wholeOccurrences } from "../actions/actionContext.ts";
import { leavesForDrivers } from "../actions/actionNames.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { globalDefinition, stateDefinitions } from "../syntax/specModel.ts";
import { isIdentifier } from "../values/value.ts";
import {
  createTypeContext,
  elementType,
  widenLiterals,
  setOf,
  unionOf,
  UNKNOWN_TYPE,
  valueType,
  type TypeContext,
  type ValueType,
} from "./valueType.ts";
import { usesLargeIntegers, widenIntegers } from "./largeIntegers.ts";
import { fromQuintType } from "./quintTypes.ts";
import { publicName, quintSignatureOf, type Member } from "../actions/specSignature.ts";

/**
 * The actions, variables and definitions of a spec, with types inferred from its type invariant or initial
 * predicate.
 */
export interface SpecNames {
  readonly module: string;
  /** The names of the source files, for display. */
  readonly from: string;
  /** The actions, each with the types of its parameters. */
  readonly actions: ReadonlyMap<string, ReadonlyMap<string, ValueType>>;
  readonly variables: ReadonlyMap<string, ValueType>;
  /** The names of the state functions. */
  readonly definitions: readonly string[];
}

export const specNames = (spec: LoadedSpec): SpecNames => {
  const { model, behaviour, cfgFile, specFile } = spec;
  const context = createTypeContext(spec);
  const signature = quintSignatureOf(spec);
  const variables = variableTypes(spec, context);
  const isLarge = usesLargeIntegers(
    [...behaviour.initConjuncts, behaviour.next, ...invariantsOf(spec)],
    context,
  );
  const sized = (types: ReadonlyMap<string, ValueType>): ReadonlyMap<string, ValueType> =>
    isLarge ? new Map([...types].map(([name, type]) => [name, widenIntegers(type)])) : types;
  return {
    module: model.rootModule,
    from: [...new Set([specFile, cfgFile].map((file) => path.basename(file)))].join(" and "),
    actions: new Map([...parameterTypes(spec, context)].map(([name, types]) => [name, sized(types)])),
    variables: sized(
      signature
        ? declaredTypes(signature.variables)
        : new Map(model.variables.map(({ name }) => [name, variables.get(name) ?? UNKNOWN_TYPE])),
    ),
    // The order in which SANY lists definitions differs between versions.
    definitions: stateDefinitions(spec)
      .filter((name) => isIdentifier(name) && isLoggable(name, spec))
      .toSorted(),
  };
};

const declaredTypes = (
  members: readonly Member[],
  isListed = (_name: string): boolean => true,
): ReadonlyMap<string, ValueType> =>
  new Map(
    members
      .filter(({ name }) => isListed(name))
      .map((member) => [publicName(member, members), fromQuintType(member.type)]),
  );

/**
 * Returns whether a definition is worth logging: a state function other than a tuple of variables or the
 * initial predicate.
 */
const isLoggable = (name: string, { model, cfg }: LoadedSpec): boolean => {
  const definition = globalDefinition(name, model);
  const isTuple = definition?.body.kind === "apply" && definition.body.operator.name === "$Tuple";
  return definition?.level === 1 && !isTuple && name !== "Init" && name !== cfg.init;
};

/** Returns the actions that a driver must implement, each with its parameters. */
export const actionsOfSpec = (spec: LoadedSpec): ReadonlyMap<string, readonly string[]> => {
  const types = parameterTypes(spec, createTypeContext(spec), leavesForDrivers(spec));
  return new Map([...types].map(([name, parameters]) => [name, [...parameters.keys()]]));
};

const parameterTypes = (
  spec: LoadedSpec,
  context: TypeContext,
  occurrences = wholeOccurrences(spec),
): SpecNames["actions"] => {
  const { next } = spec.behaviour;
  const actions = new Map<string, Map<string, ValueType>>();
  const nextName = next.kind === "apply" ? next.operator.name : null;
  for (const { name, args, binders, leaf, isRelation } of occurrences) {
    if (isRelation || (name === nextName && !leaf)) continue;
    const parameters = actions.get(name) ?? new Map<string, ValueType>();
    actions.set(name, parameters);
    for (const { parameter, text } of args) {
      const binder = binders.find(({ names }) => names.includes(text));
      const type =
        binder === undefined || binder.group.tuple ? UNKNOWN_TYPE : elementType(binder.group.domain, context);
      parameters.set(parameter, unionOf([parameters.get(parameter) ?? type, type]));
    }
  }
  const signature = quintSignatureOf(spec);
  if (!signature) return actions;
  const declared = signature.actions.filter(({ name }) => actions.has(name));
  // The picks of a branch are not arguments of every step.
  return new Map(
    declared.map(({ name, parameters }) => [
      name,
      declaredTypes(parameters, (parameter) => actions.get(name)?.has(parameter) === true),
    ]),
  );
};

/**
 * Infers the types of the variables, preferring invariants of the form `v \in S`. The initial predicate
 * covers fewer values, so only the general type is taken from it.
 */
const variableTypes = (spec: LoadedSpec, context: TypeContext): ReadonlyMap<string, ValueType> => {
  const types = new Map<string, ValueType>();
  const recordType = (name: string, type: ValueType): void => {
    if (type.kind !== "unknown" && !types.has(name)) types.set(name, type);
  };
  for (const { variable, relation, right } of collectTypeConstraints(invariantsOf(spec), spec))
    if (relation === "\\in") recordType(variable, elementType(right, context));
    else if (relation === "\\subseteq") recordType(variable, setOf(elementType(right, context)));
  for (const { variable, relation, right } of collectTypeConstraints(spec.behaviour.initConjuncts, spec))
    recordType(
      variable,
      widenLiterals(relation === "\\in" ? elementType(right, context) : valueType(right, context)),
    );
  return types;
};

/** Returns the invariants of the cfg, and the definitions whose names suggest a type invariant. */
const invariantsOf = ({ model, cfg }: LoadedSpec): readonly Expression[] => {
  const typeDefinitions = [...model.exported.keys()].filter((name) => /^type/i.test(name)).toSorted();
  return [...cfg.invariants, ...typeDefinitions].flatMap((name) => globalDefinition(name, model)?.body ?? []);
};

interface TypeConstraint {
  readonly variable: string;
  readonly relation: string;
  readonly right: Expression;
}

/**
 * Collects the conjuncts of the forms `v \in S`, `v \subseteq S` and `v = e`, also from the definitions that
 * the conjuncts refer to.
 */
const collectTypeConstraints = (
  expressions: readonly Expression[],
  { model }: LoadedSpec,
): readonly TypeConstraint[] => {
  const variables = new Set(model.variables.map(({ name }) => name));
  const visited = new Set<string>();
  const visit = (expression: Expression): readonly TypeConstraint[] => {
    if (expression.kind !== "apply") return [];
    const { operator, operands } = expression;
    if (isConjunction(expression)) return operands.flatMap(visit);
    const [left, right] = operands;
    if (left?.kind === "apply" && right !== undefined && variables.has(left.operator.name))
      return ["\\in", "\\subseteq", "="].includes(operator.name)
        ? [{ variable: left.operator.name, relation: operator.name, right }]
        : [];
    const definition = operands.length === 0 ? model.definitions.get(operator.uid) : undefined;
    if (definition === undefined || visited.has(operator.uid)) return [];
    visited.add(operator.uid);
    return visit(definition.body);
  };
  return expressions.flatMap(visit);
};
