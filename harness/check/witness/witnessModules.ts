import path from "node:path";
import { assignmentText, type CfgConstant } from "../../spec/load/cfg.ts";
import { isConjunction, isDisjunction, type Expression } from "../../spec/syntax/expression.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { hasEncodedText } from "../../spec/generate/moduleText.ts";
import { uncheckedPartsOf } from "../../spec/properties/monitors.ts";
import { propertiesOf, restrictionsOf } from "../../spec/properties/properties.ts";
import { definingModule } from "../../spec/syntax/specModel.ts";
import {
  entriesOf,
  fromItf,
  childValues,
  quote,
  sameValue,
  seq,
  type TlaValue,
} from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { mayExposeNameOrder } from "../../spec/syntax/nameOrder.ts";
import { isImpure } from "../../spec/syntax/variablesRead.ts";
import type { Witness } from "../search/witness.ts";
import { buildActionChecks } from "./actionCheck.ts";
import { STUTTERING, UNNAMED, type WitnessEntry, type Fields } from "./entries.ts";
import { escapeComment, createWitnessNames, type WitnessNames } from "./names.ts";
import { createSetSizes } from "./setSizes.ts";
import { predicateChecks } from "./predicateCheck.ts";
import { buildStartCheck, type StartCheck } from "./startCheck.ts";
import { findUnusedDefinitions, type UnusedDefinition } from "./unusedDefinitions.ts";

/** The marker in the first line of every witness file. Only files that contain it are replaced or removed. */
export const WITNESS_MARK = "Witness written by tla-conformance";

/** The maximum size of the data module. TLC needs a few hundred bytes of memory per character of data. */
export const MAX_DATA_CHARACTERS = 8_000_000;

/** Next is checked only if TLC has to try at most this many quantifier values over all steps. */
const MAX_NEXT_EVALUATIONS = 10_000_000;

export interface WitnessModules {
  /** The names of the two modules. The cfg belongs to `root`. */
  readonly root: string;
  readonly data: string;
  readonly rootText: string;
  readonly dataText: string;
  readonly cfgText: string;
  /** Sentences that describe what TLC's acceptance of the witness does not establish. */
  readonly notCovered: readonly string[];
  /**
   * False if TLC may compute different results than in the search, and may therefore reject a correct
   * witness.
   */
  readonly isReproducible: boolean;
}

/** A definition in the root module, and the keyword under which the cfg lists it. */
interface Check {
  readonly keyword: "INVARIANT" | "PROPERTY";
  readonly name: string;
  /** The lines of the definition. Empty if the spec already defines it. */
  readonly lines: readonly string[];
}

interface Checks {
  readonly checks: readonly Check[];
  readonly notCovered: readonly string[];
}

interface Context {
  readonly witness: Witness;
  readonly entries: readonly WitnessEntry[];
  readonly spec: DeclaredSpec;
  readonly names: WitnessNames;
}

/**
 * Generates a module whose only behaviour is the witness, and a cfg with which TLC checks that it is a
 * behaviour of the spec. Returns null if the data is too large for SANY.
 */
export const generateWitnessModules = (
  witness: Witness,
  entries: readonly WitnessEntry[],
  spec: DeclaredSpec,
): WitnessModules | null => {
  const names = createWitnessNames(spec);
  const context = { witness, entries, spec, names };
  // Reserve these names first, because bound symbols only avoid the names that exist when they are printed.
  for (const name of RESERVED_NAMES) names.nameFor(name);
  const constants = Object.entries(witness.header.constants ?? {}).map(([name, value]) => ({
    name,
    operator: names.nameFor(`Logged${name}`),
    text: names.value(fromItf(value, spec.modelValues)),
  }));
  // The data module declares the model values that have been printed before it.
  for (const constant of spec.cfg.constants) movedToModule(constant, spec.cfg, names);
  const states = stateLines(context);
  if (states === null) return null;
  const start = buildStartCheck(witness, spec, names);
  const dataText = dataModule(
    context,
    constants.map(({ operator, text }) => `${operator} == ${text}`),
    states,
    start,
  );
  const parts = [stepChecks(context, start), logChecks(context), propertyChecks(context)];
  const checks = [...parts.flatMap((part) => part.checks), ...predicateChecks(entries, spec, names)];
  const caveats = reproducibilityCaveats(context);
  const notCovered = [
    ...mappedValuesNote(witness),
    ...start.notCovered,
    ...parts.flatMap((part) => part.notCovered),
    ...(hasEncodedText(dataText) ? [ENCODED_STRINGS] : []),
    ...caveats,
  ];
  const unused = findUnusedDefinitions(
    [rootModule(context, checks, notCovered), ...checks.map(({ name }) => name)],
    spec,
  );
  return {
    root: names.nameFor("Witness"),
    data: names.nameFor("WitnessData"),
    rootText: rootModule(context, checks, notCovered, unused),
    dataText,
    cfgText: cfgText(context, checks, constants, unused),
    notCovered,
    isReproducible: caveats.length === 0,
  };
};

/** Returns what a witness does not cover because of `values` in the config file. */
export const mappedValuesNote = ({ mappings }: Witness): readonly string[] =>
  mappings === undefined
    ? []
    : [
        `The logged values that the config file mapped or rounded with ${mappings}. The witness has their replacements, and TLC does not check that the spec treats both alike.`,
      ];

const RESERVED_NAMES = [
  "position",
  "entry",
  "action",
  "args",
  "logged",
  "Behaviour",
  "LastPosition",
  "SpecVariables",
];

const ENCODED_STRINGS =
  "Strings with characters that TLA+ cannot express. These characters are encoded as Conf_u, followed by their UTF-16 code units in hexadecimal and an underscore.";

const stateLines = ({ entries, names }: Context): readonly string[] | null => {
  const print = (fields: Fields): string =>
    names.value(fields.length === 0 ? seq([]) : { kind: "record", fields });
  const lines: string[] = [];
  let characters = 0;
  for (const [index, { origin, action, args, logged, state, where }] of entries.entries()) {
    const text =
      `  \\* ${index + 1}: ${escapeComment(origin)}\n` +
      `  [action |-> ${quote(action)}, args |-> ${print(args)}, logged |-> ${print(logged)},${where ? ` where |-> ${print(where)},` : ""}\n` +
      `   state |-> ${print(state)}]${index + 1 < entries.length ? "," : ""}`;
    characters += text.length;
    if (characters > MAX_DATA_CHARACTERS) return null;
    lines.push(text);
  }
  return lines;
};

const moduleText = (name: string, lines: readonly string[]): string =>
  [`\\* ${WITNESS_MARK}`, `---- MODULE ${name} ----`, ...lines, "====", ""].join("\n");

/** Plain TLC misreads or rejects a backslash in the cfg (tlaplus#1503), so the data module defines such a value. */
const movedToModule = (constant: CfgConstant, { constants }: DeclaredSpec["cfg"], names: WitnessNames) => {
  const value = constant.text.includes("\\") ? tryParseTlaValue(constant.text) : null;
  if (value === null || constant.kind !== "value") return undefined;
  const operator = names.nameFor(`CfgValue${constants.indexOf(constant) + 1}`);
  const entry: CfgConstant = { ...constant, kind: "operator", text: operator };
  return { entry, definition: `${operator} == ${names.value(value)}` };
};

const dataModule = (
  { witness, entries, names, spec: { cfg } }: Context,
  constants: readonly string[],
  states: readonly string[],
  start: StartCheck,
): string => {
  const { nameFor, modelValues } = names;
  return moduleText(nameFor("WitnessData"), [
    ...["LOCAL INSTANCE Integers", "LOCAL INSTANCE Sequences", "LOCAL INSTANCE TLC", ""],
    `CONSTANT ${nameFor("NameOrder")}  \\* Not used here: see the cfg.`,
    ...(modelValues.size === 0
      ? []
      : [`CONSTANTS ${[...modelValues.values()].join(", ")}  \\* Model values.`]),
    ...(constants.length === 0 ? [] : ["", "\\* The constants in the header of the trace.", ...constants]),
    ...cfg.constants.flatMap((constant) => movedToModule(constant, cfg, names)?.definition ?? []),
    ...start.definitions,
    "",
    ...commentLines(
      "Each entry contains a state, the action and arguments of the step that leads to it, and the values logged for that state. The comment above an entry shows its position and its line in the log.",
    ),
    ...mappedValuesNote(witness).flatMap((note) => commentLines(`Not covered: ${escapeComment(note)}`)),
    `${nameFor("Behaviour")} == <<`,
    ...states,
    ">>",
    "",
    `${nameFor("LastPosition")} == ${entries.length}`,
    `ASSUME Len(${nameFor("Behaviour")}) = ${nameFor("LastPosition")}`,
  ]);
};

const rootModule = (
  { witness, spec, names }: Context,
  checks: readonly Check[],
  notCovered: readonly string[],
  unused: readonly UnusedDefinition[] = [],
): string => {
  const { nameFor } = names;
  const { rootModule: module, variables, exported } = spec.model;
  const [position, entry] = [nameFor("position"), nameFor("entry")];
  const plus = exported.get("+");
  const hasPlus = plus?.body.kind === "opaque" && definingModule(plus) === "Naturals";
  const successor = hasPlus ? `${position} + 1` : names.makeReadable(`Conf_Naturals!+(${position}, 1)`);
  const assignments = (prime: string): readonly string[] => [
    `  /\\ \\E ${entry} \\in {${nameFor("Behaviour")}[${position}${prime}]} :`,
    ...variables.map(({ name }) => `       /\\ ${name}${prime} = ${entry}.state.${name}`),
  ];
  return moduleText(nameFor("Witness"), [
    ...commentLines(
      `${nameFor("WitnessData")} contains a behaviour that matches the run ${escapeComment(witness.file)}. This module steps through that behaviour while TLC checks the invariants and properties in the cfg. If TLC finds no error, it is a behaviour of ${module}.`,
    ),
    ...["\\*", "\\* Not covered:"],
    ...notCovered.flatMap((sentence) => commentLines(escapeComment(sentence), "- ")),
    `EXTENDS ${spec.modules.extension ?? module}, ${nameFor("WitnessData")}`,
    ...[...names.instances].map(([standard, name]) => `${name} == INSTANCE ${standard}`),
    "",
    `VARIABLE ${position}`,
    `${nameFor("SpecVariables")} == <<${variables.map(({ name }) => name).join(", ")}>>`,
    "",
    ...[`${nameFor("WitnessInit")} ==`, `  /\\ ${position} = 1`, ...assignments(""), ""],
    ...[`${nameFor("Advance")} ==`, `  /\\ ${position} # ${nameFor("LastPosition")}`],
    ...[`  /\\ ${position}' = ${successor}`, ...assignments("'"), ""],
    "\\* TLC reports a deadlock if the behaviour stops before the last position.",
    `${nameFor("Finished")} == ${position} = ${nameFor("LastPosition")} /\\ UNCHANGED <<${position}, ${nameFor("SpecVariables")}>>`,
    "",
    `${nameFor("WitnessNext")} == ${nameFor("Advance")} \\/ ${nameFor("Finished")}`,
    ...checks.flatMap(({ lines }) => (lines.length === 0 ? [] : ["", ...lines])),
    ...(unused.length === 0
      ? []
      : [
          "",
          "\\* TLC cannot evaluate this, so it stops if a definition that the cfg replaces by it is used.",
          `${nameFor("Unused")} == CHOOSE ${entry} \\in {} : TRUE`,
        ]),
  ]);
};

/** Returns the checks that the behaviour satisfies Init and Next and takes the logged actions. */
const stepChecks = ({ witness, entries, spec, names }: Context, start: StartCheck): Checks => {
  const { nameFor } = names;
  const { nextText, unsubscripted } = spec.behaviour;
  const [position, entry, action] = [nameFor("position"), nameFor("entry"), nameFor("action")];
  const subscriptVariables = spec.model.variables.flatMap(({ name }) =>
    unsubscripted.includes(name) ? [] : name,
  );
  const subscript =
    unsubscripted.length === 0 ? nameFor("SpecVariables") : `<<${subscriptVariables.join(", ")}>>`;
  const next = `[${names.makeReadable(nextText)}]_${subscript}`;
  const sizes = createSetSizes(spec, witness.header);
  const actions = buildActionChecks(entries, { spec, names, sizes });
  const disjuncts = [
    ...actions.map(({ lines }) => lines),
    [`/\\ ${action} = ${quote(STUTTERING)}`, `/\\ UNCHANGED ${subscript}`],
    ...(entries.some((witnessEntry) => witnessEntry.action === UNNAMED)
      ? [[`/\\ ${action} = ${quote(UNNAMED)}`, `/\\ ${next}`]]
      : []),
  ];
  const skipNextReason = reasonToSkipNext(entries, sizes.estimateNext());
  const unusedDomains = [...new Set(actions.flatMap((actionCheck) => actionCheck.unusedDomains))];
  const check = (
    keyword: Check["keyword"],
    name: string,
    body: readonly string[],
    before: readonly string[] = [],
  ) => ({
    keyword,
    name: nameFor(name),
    lines: [...before, `${nameFor(name)} ==`, ...body.map((line) => `  ${line}`)],
  });
  const isStepDefinition = [
    "\\* The actions as they occur in the next-state relation, with the logged arguments.",
    `${nameFor("IsStep")}(${action}, ${nameFor("args")}) ==`,
    ...disjuncts.flatMap((lines) => lines.map((line, index) => `  ${index === 0 ? "\\/" : "  "} ${line}`)),
    "",
  ];
  const takesAction = `[][\\E ${entry} \\in {${nameFor("Behaviour")}[${position}']} : ${nameFor("IsStep")}(${entry}.action, ${entry}.args)]_${position}`;
  return {
    checks: [
      check("INVARIANT", "StartsInInit", [`${position} = 1 => ${start.text}`]),
      ...(skipNextReason === null ? [check("PROPERTY", "FollowsNext", [`[]${next}`])] : []),
      check("PROPERTY", "TakesLoggedActions", [takesAction], isStepDefinition),
    ],
    notCovered:
      skipNextReason === null
        ? []
        : [
            `The next-state relation as a whole, because ${skipNextReason}. TLC checks the action of each step instead, and that its arguments are in their sets. Compare ${nameFor("IsStep")} with the next-state relation.`,
            ...unusedDomains.map(
              (set) => `That ${set} is not empty, for actions that do not use the value taken from it.`,
            ),
          ],
  };
};

const reasonToSkipNext = (entries: readonly WitnessEntry[], size: number): string | null => {
  if (size === Infinity) return "it quantifies over an infinite set";
  if (size * entries.length > MAX_NEXT_EVALUATIONS) return "it quantifies over too many values";
  for (const [index, { state }] of entries.entries())
    for (const [variableIndex, [name, value]] of state.entries())
      if (differInType(value, entries[index - 1]?.state[variableIndex]?.[1] ?? value))
        return `${name} has values of different types, which TLC cannot compare`;
  return null;
};

const differInType = (left: TlaValue, right: TlaValue): boolean => {
  if (left === right || left.kind === "model" || right.kind === "model") return false;
  const isFunction = ({ kind }: TlaValue): boolean =>
    kind === "seq" || kind === "record" || kind === "function";
  if (!isFunction(left) || !isFunction(right)) return left.kind !== right.kind;
  const [leftEntries, rightEntries] = [entriesOf(left), entriesOf(right)];
  // TLC compares the values of two functions only if their domains are equal.
  return (
    leftEntries.length === rightEntries.length &&
    leftEntries.every(([key], index) => sameValue(key, rightEntries[index]?.[0] ?? key)) &&
    leftEntries.some(([, image], index) => differInType(image, rightEntries[index]?.[1] ?? image))
  );
};

/** Returns the check that the states have the logged values. */
const logChecks = ({ entries, names: { nameFor } }: Context): Checks => {
  const [name, logged] = [nameFor("HasLoggedValues"), nameFor("logged")];
  const loggedFields = [...new Set(entries.flatMap((entry) => entry.logged.map(([field]) => field)))];
  const lines = [
    `${name} ==`,
    `  \\E ${logged} \\in {${nameFor("Behaviour")}[${nameFor("position")}].logged} :`,
    ...loggedFields.map(
      (field) => `    /\\ ${quote(field)} \\in DOMAIN ${logged} => ${field} = ${logged}[${quote(field)}]`,
    ),
  ];
  const partialCount = entries.filter(({ isPartial }) => isPartial).length;
  return {
    checks: loggedFields.length === 0 ? [] : [{ keyword: "INVARIANT", name, lines }],
    notCovered: [
      "That the entries are the events of the log, in an order consistent with happens-before, and that only indeterminate operations are omitted. TLC does not read the log; each entry cites its log line.",
      ...(partialCount === 0
        ? []
        : [
            `Values that are logged only in part, as a change, or as a name that may be a model value or a string (in ${partialCount} of ${entries.length} entries).`,
          ]),
    ],
  };
};

/**
 * Returns the checks for the cfg's invariants and the safety parts of its properties. They keep their
 * original names where TLC can check them directly.
 */
const propertyChecks = ({ spec: { cfg, model }, names }: Context): Checks => {
  const checks: Check[] = [];
  const uncheckedNames: string[] = [];
  const { state: restrictions, temporal: history } = restrictionsOf(cfg, model);
  const restricting = [...restrictions, ...history].map(({ name }) => name);
  for (const name of new Set([...cfg.invariants, ...cfg.properties, ...restricting])) {
    const isInvariant = cfg.invariants.includes(name);
    const singleProperty = {
      invariants: isInvariant ? [name] : [],
      properties: cfg.properties.includes(name) && !isInvariant ? [name] : [],
      specification: name === cfg.specification ? name : null,
    };
    const { initial, state, step, liveness, temporal } = propertiesOf({ ...cfg, ...singleProperty }, model);
    const isSupported = uncheckedPartsOf({ ...cfg, ...singleProperty }, model).unsupported.length === 0;
    const body = name.includes("!") ? undefined : model.exported.get(name)?.body;
    if (body !== undefined && (isInvariant || (isSupported && isPlainSafety(body)))) {
      checks.push({ keyword: isInvariant ? "INVARIANT" : "PROPERTY", name, lines: [] });
      continue;
    }
    const add = (keyword: Check["keyword"], kind: string, texts: readonly string[]): void => {
      if (texts.length === 0) return;
      const checkName = names.nameFor(`${name.replaceAll("!", "_")}${kind}`);
      const lines = texts.map((text) => `  /\\ ${names.makeReadable(text)}`);
      checks.push({
        keyword,
        name: checkName,
        lines: [`\\* Required by ${name}.`, `${checkName} ==`, ...lines],
      });
    };
    const position = names.nameFor("position");
    add(
      "INVARIANT",
      "Initially",
      initial.map(({ text }) => `${position} = 1 => (${text})`),
    );
    add(
      "INVARIANT",
      "InEachState",
      state.map(({ text }) => `(${text})`),
    );
    add(
      "PROPERTY",
      "InEachStep",
      step.map(({ text }) => `[][${text}]_${names.nameFor("SpecVariables")}`),
    );
    if (liveness.length + temporal.length > 0) uncheckedNames.push(name);
  }
  const uncheckedNote = `The parts of ${uncheckedNames.join(", ")} that are neither state predicates nor action properties.`;
  return {
    checks,
    notCovered: [
      "Liveness and fairness: the behaviour is finite.",
      ...(uncheckedNames.length > 0 ? [uncheckedNote] : []),
    ],
  };
};

/**
 * Returns whether a property can be checked unchanged. Every version of TLC must support it, and a finite
 * behaviour must satisfy it whenever its extension by infinite stuttering does. This holds for `[][A]_v` and
 * for formulas such as `[](P => []Q)`.
 */
const isPlainSafety = (formula: Expression): boolean => {
  const [operand] = formula.kind === "apply" && formula.operator.name === "[]" ? formula.operands : [];
  if (operand?.kind === "apply" && operand.operator.name === "$SquareAct") return true;
  return formula.level === 3 && isPositiveStateFormula(formula);
};

const isPositiveStateFormula = (formula: Expression): boolean => {
  if (formula.level <= 1) return true;
  if (formula.kind !== "apply" || formula.bound.some(({ tuple }) => tuple)) return false;
  const { operator, operands } = formula;
  const isPositive =
    isConjunction(formula) ||
    isDisjunction(formula) ||
    ["[]", "$BoundedForall", "$BoundedExists"].includes(operator.name) ||
    (operator.name === "=>" && (operands[0]?.level ?? 0) <= 1);
  return isPositive && operands.every(isPositiveStateFormula);
};

/** Returns the reasons why TLC may evaluate the spec differently than it did in the search. */
const reproducibilityCaveats = ({ witness, entries, spec }: Context): readonly string[] => {
  if (isImpure(spec))
    return [
      "The spec depends on more than its state, such as random numbers or files, so TLC may reject a correct witness.",
    ];
  const knownStrings = new Set(spec.order);
  const hasNewString = (value: TlaValue): boolean =>
    value.kind === "string"
      ? !knownStrings.has(value.value)
      : (value.kind === "record" && value.fields.some(([name]) => !knownStrings.has(name))) ||
        childValues(value).some(hasNewString);
  const hasNewStrings = (): boolean =>
    Object.values(witness.header.constants ?? {}).some((value) =>
      hasNewString(fromItf(value, spec.modelValues)),
    ) || entries.some(({ state, args }) => [...state, ...args].some(([, value]) => hasNewString(value)));
  const { initConjuncts, next } = spec.behaviour;
  return mayExposeNameOrder([...initConjuncts, next], spec.model) && hasNewStrings()
    ? [
        "A choice among strings that occur only in the log. CHOOSE depends on the order in which TLC first reads strings, so TLC may reject a correct witness.",
      ]
    : [];
};

const cfgText = (
  { spec: { cfg, order }, witness: { nameOrder = [] }, names, names: { nameFor, modelValues } }: Context,
  checks: readonly Check[],
  constants: readonly { readonly name: string; readonly operator: string }[],
  unused: readonly UnusedDefinition[],
): string =>
  [
    `\\* ${WITNESS_MARK}`,
    "CONSTANTS",
    "  \\* TLC orders strings by first occurrence, and CHOOSE depends on that order. This line reproduces the order",
    "  \\* that TLC uses when it checks the spec itself, followed by the logged strings that the spec chooses from.",
    ...wrapList(
      `${nameFor("NameOrder")} = {`,
      [...new Set([...order, ...nameOrder])].map((name) => `"${name}"`),
      "}",
    ),
    `  \\* From ${escapeComment(path.basename(cfg.file))}.`,
    ...cfg.constants
      .filter(({ name }) => !constants.some((logged) => logged.name === name))
      .map((constant) => `  ${assignmentText(movedToModule(constant, cfg, names)?.entry ?? constant)}`),
    ...(constants.length + modelValues.size === 0 ? [] : [`  \\* For ${nameFor("WitnessData")}.`]),
    ...constants.map(({ name, operator }) => `  ${name} <- ${operator}`),
    ...[...modelValues].map(([value, constant]) => `  ${constant} = ${value}`),
    ...(unused.length === 0
      ? []
      : ["  \\* TLC would evaluate these definitions at its start, although no check uses them."]),
    ...unused.map(({ module, name }) => `  ${name} <- [${module}] ${nameFor("Unused")}`),
    `INIT ${nameFor("WitnessInit")}`,
    `NEXT ${nameFor("WitnessNext")}`,
    ...checks.map(({ keyword, name }) => `${keyword} ${name}`),
    "CHECK_DEADLOCK TRUE",
    "",
  ].join("\n");

const WIDTH = 110;

/** Wraps words into lines. Every line after the first starts with `indent`. */
const wrapWords = (first: string, words: readonly string[], indent: string): readonly string[] => {
  const lines: string[] = [];
  let line = first;
  for (const [index, word] of words.entries())
    if (index > 0 && line.length + word.length >= WIDTH) {
      lines.push(line);
      line = indent + word;
    } else line += index === 0 ? word : ` ${word}`;
  return [...lines, line];
};

const wrapList = (open: string, items: readonly string[], close: string): readonly string[] =>
  wrapWords(
    `  ${open}`,
    [...items.slice(0, -1).map((item) => `${item},`), `${items.at(-1) ?? ""}${close}`],
    "    ",
  );

const commentLines = (text: string, bullet = ""): readonly string[] =>
  wrapWords(`\\* ${bullet}`, text.split(" "), `\\* ${" ".repeat(bullet.length)}`);
