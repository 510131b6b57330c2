import { groupItems } from "../../common/collections.ts";
import { eitherType } from "../plainValues.ts";
import { UNUSED_HEADING, type QuintParameter, type QuintSourceMap, type QuintType } from "../translation.ts";
import { hasEffects, isOpenConstant, Scope, type Phase } from "./expressions.ts";
import { closed, commaList, NEWLINE, separated, type Code } from "./layout.ts";
import { libraryDefinitions, withReservedNames } from "./library.ts";
import { suffixesOf } from "./modules.ts";
import { localName, Names, shortestName } from "./names.ts";
import { Refusal, unlessRefused } from "./refusal.ts";
import {
  builtin,
  reachableFrom,
  variablesOf,
  type Binding,
  type Expression,
  type Resolver,
} from "./resolve.ts";
import type { TypeInference } from "./typeInference.ts";

/**
 * TLC compares the fields of two records in the order in which it first read their names, and fails on values
 * of different types. With `tag` first, it compares the payloads of two variants only if their tags are equal.
 */
const FIELD_ORDER = [
  "\\* TLC compares fields in the order of their first occurrence, and must compare tags before payloads.",
  "Quint_FieldOrder == [tag |-> 0, value |-> 0]",
].join("\n");

const bindingsIn = (expression: Expression): readonly Binding[] => {
  if (expression.kind === "call") return [expression.target, ...expression.target.parameters];
  if (expression.kind === "lambda") return expression.parameters;
  return "binding" in expression ? [expression.binding, ...expression.binding.parameters] : [];
};

const reach = (roots: readonly Binding[]): ReadonlySet<Binding> =>
  new Set(roots.flatMap((root) => [root, ...[...reachableFrom(root.body)].flatMap(bindingsIn)]));

/** Turns `body` into `(body, variable)._1`. TLC evaluates each constant when it starts, however long that takes. */
const asStateFunction = (binding: Binding, variable: Binding): Binding => {
  const { id, body, arity } = binding;
  if (body === undefined || arity > 0 || variablesOf(binding).length > 0) return binding;
  const pair = builtin(id, "Tup", body, { kind: "call", id, target: variable, args: [] });
  return { ...binding, body: builtin(id, "item", pair, { kind: "literal", id, value: 1n }) };
};

/** A definition as it is in the module. */
interface Translated {
  readonly binding: Binding;
  readonly code: Code;
  readonly parameters: readonly string[];
  readonly picks: readonly (readonly [identifier: string, pick: Binding])[];
}

const paragraph = (text: string): Code => closed(...separated(text.split("\n"), NEWLINE));

/** Collects the definitions that some roots reach, each after those that it uses. */
export class ModuleBuilder {
  readonly #names: Names;
  readonly #variables: readonly Binding[];
  readonly #resolver: Resolver;
  readonly #identifiers = new Map<Binding, string>();
  /** The identifiers of the versions for `init` of the definitions that both phases use. */
  readonly #initCopies = new Map<Binding, string>();
  readonly #assigned = { init: new Set<Binding>(), step: new Set<Binding>() };
  readonly #valueParameters = new Set<Binding>();
  /** The definitions that the roots do not reach. */
  readonly #unused = new Set<Binding>();
  readonly #internal = new Set<Binding>();
  readonly #library = { used: new Set<string>(), unused: new Set<string>() };
  readonly #definitions = new Map<string, Translated>();
  readonly #localActions: (Pick<Translated, "binding" | "parameters"> & { readonly name: string })[] = [];

  /** `others` are the step and the invariants. */
  constructor(init: Binding, others: readonly Binding[], resolver: Resolver) {
    const inInit = reach([init]);
    const inStep = reach(others);
    const all = [...new Set([...inStep, ...inInit])];
    this.#resolver = resolver;
    this.#names = new Names(all.map(localName));
    this.#variables = all
      .filter(({ kind }) => kind === "variable")
      .toSorted((left, right) => Number(left.id) - Number(right.id) || (left.name < right.name ? -1 : 1));
    const definitions = all.filter(({ kind }) => kind === "definition");
    for (const group of [this.#variables, definitions]) {
      const names = group.map(({ name }) => name);
      for (const binding of group) {
        // TLC reads the cfg before FIELD_ORDER.
        const taken = new Set(binding === init || others.includes(binding) ? ["value"] : []);
        // Drivers and path files use the identifiers of actions, which an unused definition must therefore not change.
        const spellings = hasEffects(binding)
          ? suffixesOf(binding.name)
          : resolver.spellingsOf(binding, this.#variables);
        const name = shortestName(binding.name, names, spellings);
        this.#identifiers.set(binding, this.#names.global(name, taken));
      }
    }
    for (const binding of definitions)
      if (inInit.has(binding) && inStep.has(binding) && variablesOf(binding).length > 0)
        this.#initCopies.set(binding, this.#names.global(localName(binding), new Set(["value"])));
  }

  /** Returns the identifier of a variable or a definition, and translates the definition on its first use. */
  include(binding: Binding, phase: Phase): string {
    const copy = phase === "init" ? this.#initCopies.get(binding) : undefined;
    const identifier = copy ?? this.#identifiers.get(binding) ?? binding.name;
    if (binding.kind === "variable" || this.#definitions.has(identifier)) return identifier;
    const isUnused = this.#unused.has(binding);
    const picks: [string, Binding][] = [];
    const scope = new Scope({
      phase,
      names: this.#names,
      valueParameters: this.#valueParameters,
      identifierOf: (used) => this.include(used, phase),
      library: (name) => {
        this.#library[isUnused ? "unused" : "used"].add(name);
        return name;
      },
      onAssignment: (variable) => this.#assigned[phase].add(variable),
      onPick: (name, pick) => picks.push([name, pick]),
      onLocalDefinition: (name, local, parameters) => {
        if (hasEffects(local)) this.#localActions.push({ name, binding: local, parameters });
      },
    });
    const [variable] = this.#variables;
    const defined = scope.define(
      identifier,
      isUnused && variable ? asStateFunction(binding, variable) : binding,
    );
    this.#definitions.set(identifier, { binding, ...defined, picks });
    return identifier;
  }

  /** Adds a definition for the tool's own use, which the tables omit. It may use what `init` uses. */
  includeInternal(binding: Binding): void {
    this.#internal.add(binding);
    this.include(binding, "init");
  }

  /**
   * Adds the definitions that only traces and the config file can refer to, as far as they can be translated, and
   * returns them. Call it after including the roots, whose identifiers must not depend on it.
   */
  includeUnused(): readonly Binding[] {
    const isAvailable = (part: Binding): boolean =>
      part.kind === "variable"
        ? this.#variables.includes(part)
        : !hasEffects(part) && (this.#identifiers.has(part) || !isOpenConstant(part));
    const candidates = this.#resolver
      .valueDefinitions()
      .filter((binding) => !this.#identifiers.has(binding) && [...reach([binding])].every(isAvailable));
    const unused = [...reach(candidates)].filter(
      (part) => part.kind === "definition" && !this.#identifiers.has(part),
    );
    const names = [...this.#identifiers.keys(), ...unused].map(({ name }) => name);
    for (const binding of unused) {
      const name = shortestName(binding.name, names, this.#resolver.spellingsOf(binding, this.#variables));
      this.#identifiers.set(binding, this.#names.unusual(name));
      this.#unused.add(binding);
    }
    return unused.filter((binding) => unlessRefused(() => this.include(binding, "step")) !== undefined);
  }

  /** Quint leaves a variable without a value if it is not assigned, whereas TLA+ allows every value. */
  requireAssignments(phase: Phase, root: Binding): void {
    const missing = this.#variables.find((variable) => !this.#assigned[phase].has(variable));
    if (missing === undefined && this.#variables.length > 0) return;
    throw new Refusal(
      root.id,
      `${localName(root)} assigns no value to ${missing === undefined ? "any variable" : localName(missing)}`,
      "Assign every variable in both init and step. To keep a value, write `x' = x`.",
    );
  }

  module(name: string): Code {
    const variables = this.#variables.map((variable) => ({
      ...closed(this.include(variable, "step")),
      id: variable.id,
    }));
    const codesOf = (isUnused: boolean): readonly Code[] =>
      [...this.#definitions.values()].flatMap(({ binding, code }) =>
        this.#unused.has(binding) === isUnused ? [code] : [],
      );
    const library = libraryDefinitions(this.#library.used);
    const laterLibrary = libraryDefinitions(this.#library.unused).filter((text) => !library.includes(text));
    const unused = codesOf(true);
    const paragraphs = [
      paragraph(`---- MODULE ${name} ----\nEXTENDS Integers, Sequences, FiniteSets, TLC`),
      ...[FIELD_ORDER, ...library].map(paragraph),
      closed("VARIABLES ", commaList(variables)),
      ...codesOf(false),
      ...(unused.length === 0
        ? []
        : [...[UNUSED_HEADING, ...laterLibrary.map(withReservedNames)].map(paragraph), ...unused]),
      paragraph("====\n"),
    ];
    return closed(...separated(paragraphs, NEWLINE, NEWLINE));
  }

  tables(types: TypeInference): Omit<QuintSourceMap, "ranges"> {
    const byVariable = <Value>(valueOf: (variable: Binding) => Value): Record<string, Value> =>
      Object.fromEntries(
        this.#variables.map((variable) => [this.include(variable, "step"), valueOf(variable)]),
      );
    const byDefinition = <Value>(
      isSelected: (definition: Translated) => boolean,
      valueOf: (definition: Translated) => Value,
    ): Record<string, Value> =>
      Object.fromEntries(
        [...this.#definitions].flatMap(([name, definition]) =>
          isSelected(definition) && !this.#internal.has(definition.binding)
            ? [[name, valueOf(definition)]]
            : [],
        ),
      );
    const parametersOf = ({
      binding,
      parameters,
    }: Pick<Translated, "binding" | "parameters">): readonly QuintParameter[] =>
      parameters.map((name, index) => ({ name, type: types.typeOf(binding.parameters[index]) }));
    // Two picks of one definition may have the same name and different types.
    const picksOf = ({ picks }: Translated): Readonly<Record<string, QuintType>> =>
      Object.fromEntries(
        picks.map(([name]) => [
          name,
          eitherType(picks.flatMap(([other, pick]) => (other === name ? types.typeOf(pick) : []))),
        ]),
      );
    return {
      names: Object.fromEntries(this.#names.renamed),
      spellings: Object.fromEntries(
        [...this.#identifiers].map(([binding, identifier]) => [
          identifier,
          this.#resolver.spellingsOf(binding, this.#variables),
        ]),
      ),
      qualifiedNames: byVariable(({ name }) => name),
      types: {
        variables: byVariable((variable) => types.typeOf(variable)),
        actions: {
          ...Object.fromEntries(
            groupItems(this.#localActions, ({ name }) => name).map((locals) => [
              locals[0].name,
              locals.flatMap(parametersOf),
            ]),
          ),
          ...byDefinition(({ binding }) => hasEffects(binding), parametersOf),
        },
        picks: byDefinition(({ picks }) => picks.length > 0, picksOf),
        definitions: byDefinition(
          ({ binding }) => !hasEffects(binding),
          (definition) => ({
            parameters: parametersOf(definition),
            result: types.typeOf(definition.binding),
          }),
        ),
      },
    };
  }
}
