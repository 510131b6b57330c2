import { isDeepStrictEqual } from "node:util";
import type { ItfValue } from "../../format/itf.ts";
import { canonicalText, excerpt, isObject, findJsonError, scanJson } from "../../format/jsonValue.ts";
import {
  baseNameOf,
  requireDistinctNames,
  resolveAction,
  resolveName,
  shortestSpelling,
} from "./itfNames.ts";
import { convertPicks, type PickedEvent } from "./itfPicks.ts";
import { parseItfType, type ItfType } from "./itfTypes.ts";
import { convertItfValue, type ItfConventions } from "./itfValues.ts";
import type { LogEvent } from "../logEvent.ts";
import { failure, success, type Problem, type Result } from "../../problem.ts";
import type { LogEntry } from "../logEntry.ts";
import { buildTraces } from "../grouping/logRuns.ts";
import { readDocument } from "../recordStream.ts";
import type { Trace } from "../../format/trace.ts";
import { parseExactJson, toItfNumber } from "../../format/exactJson.ts";

/**
 * The names in the spec that the ITF reader needs, because other tools write more than the spec's variables.
 */
export interface ItfSpec extends ItfConventions {
  readonly name: string;
  readonly variables: ReadonlySet<string>;
  readonly constants: ReadonlySet<string>;
  readonly actions: ReadonlyMap<string, readonly ItfParameter[]>;
  /**
   * For each action, the symbols bound around it in Next that it does not use, as in
   * `\E who \in Owners : tick`.
   */
  readonly unusedSymbols?: ReadonlyMap<string, readonly string[]>;
  /** Set if the spec is a Quint file, whose names need no guessing. */
  readonly quint?: QuintLabels | undefined;
}

export interface QuintLabels {
  /** The name of the next-state relation. */
  readonly step: string;
  readonly resolveVariable: (name: string) => string | undefined;
  readonly resolveAction: (label: string) => string | undefined;
  /** Returns whether a label that is not an action may name a part of a step. */
  readonly isInSpec: (label: string) => boolean;
  /** Returns whether every step that Quint labels with this action is a step of the action. */
  readonly isWholeStep: (action: string) => boolean;
  /** Returns the name of the choice that has the value of a bound symbol, unless another can overwrite it. */
  readonly choiceOf: (symbol: string) => string | undefined;
}

export interface ItfParameter {
  readonly name: string;
  /**
   * The symbols that Next passes for this parameter, as in `\E who \in Owners : pay(who)`. Null if the
   * argument is a computed expression.
   */
  readonly passedSymbols: readonly string[] | null;
}

/** Reads an ITF file as a trace. Each state becomes an event. */
export const readItf = async (file: string, spec: ItfSpec): Promise<Result<Trace>> => {
  const text = await readDocument(file);
  if (!text.ok) return text;
  let run: ItfRun;
  try {
    run = convertItf(parseItfText(text.value), spec);
  } catch (error) {
    const reason = error instanceof Error ? error.message : String(error);
    const syntaxError = findJsonError(text.value);
    // Like the events, a value is located at the start of the document.
    const line = text.value.slice(0, syntaxError?.index ?? 0).split("\n").length;
    return failure({ ...invalidItfProblem(file, syntaxError?.message ?? reason), line });
  }
  const events = [{ constants: run.constants }, ...run.events];
  const traces = buildTraces(
    events.map((event): LogEntry => ({ location: { line: 1 }, event })),
    { file, spec: spec.name, ids: new Set() },
  );
  if (!traces.ok) return traces;
  const [trace] = traces.value;
  if (trace === undefined)
    return failure(invalidItfProblem(file, "expected states with variables of the spec, found none"));
  const picked = trace.events.map((located, index): PickedEvent => {
    const picks = run.picks[index] ?? [];
    return picks.length === 0 ? located : { ...located, picks };
  });
  return success({ ...trace, events: picked, ...(run.unused.length > 0 && { unused: run.unused }) });
};

const MAX_DEPTH = 500;

/** Parses JSON without rounding an integer or dropping a duplicate key. */
export const parseItfText = (text: string): unknown => {
  const document = parseExactJson(text, toItfNumber);
  const { depth, duplicateKeys } = scanJson(text);
  if (depth > MAX_DEPTH) throw new Error(`the values are nested more than ${MAX_DEPTH} levels deep`);
  const duplicate = duplicateKeys.find((key) => key !== "#meta");
  if (duplicate !== undefined) throw new Error(`an object has the field ${excerpt(duplicate)} twice`);
  return document;
};

const invalidItfProblem = (file: string, message: string): Problem => ({
  code: "TRC026",
  file,
  message,
  repair:
    "Generate the file again with `quint run --out-itf=run.itf.json`, or use a counterexample from Apalache.",
});

type Fields = Readonly<Record<string, unknown>>;

interface ItfRun {
  readonly constants: Fields;
  readonly events: readonly LogEvent[];
  /** For each state, the values of the nondeterministic choices that led to it. */
  readonly picks: readonly (readonly ItfValue[])[];
  /** The nondeterministic choices that match no parameter in the spec. */
  readonly unused: readonly string[];
}

/** Converts an ITF document to events, and extracts the constants that its tool used. */
export const convertItf = (document: unknown, spec: ItfSpec): ItfRun => {
  // `quint verify` writes its trace inside a list.
  const traces = Array.isArray(document) ? asArray(document) : [document];
  if (traces.length !== 1)
    throw new Error(
      `expected one trace, but the file is a list of ${traces.length} values: save each trace in its own file`,
    );
  const { states, loop, "#meta": meta } = asFields(traces[0]);
  const varTypes = Object.entries(asFields(asFields(meta)["varTypes"]));
  const types = new Map(varTypes.map(([name, type]) => [name, parseItfType(type)]));
  if (!Array.isArray(states) || states.length === 0)
    throw new Error(`states: expected a list of states, found ${excerpt(states)}`);
  const parsedStates = states.map((state, index) => readState(state, index, spec, types));
  requireDistinctNames(
    "variables",
    parsedStates.flatMap(({ variableNames }) => variableNames),
  );
  if (spec.quint === undefined)
    requireDistinctNames(
      "actions",
      parsedStates
        .slice(1)
        .flatMap(({ label, event }) =>
          typeof label === "string" && event.action !== undefined ? [[label, event.action] as const] : [],
        ),
    );
  const loopState =
    loop === undefined || loop === null ? undefined : parsedStates[parseLoopIndex(loop, states.length)];
  return {
    constants: collectConstants(parsedStates.map(({ constants }) => constants)),
    picks: parsedStates.map(({ picks }) => picks),
    unused: [...new Set(parsedStates.flatMap((state) => state.unused))],
    events: [
      ...parsedStates.map(({ event }) => event),
      // A lasso continues from the last state to the loop state. If they are equal, this event stutters.
      ...(loopState === undefined ? [] : [{ state: loopState.event.state ?? {} }]),
    ],
  };
};

const collectConstants = (states: readonly Fields[]): Fields => {
  const constants = new Map<string, unknown>();
  for (const [index, state] of states.entries())
    for (const [name, value] of Object.entries(state)) {
      const first = constants.get(name) ?? value;
      if (
        !isDeepStrictEqual(first, value) &&
        canonicalText(first as ItfValue) !== canonicalText(value as ItfValue)
      )
        throw new Error(
          `state ${index}: the constant ${name} changes from ${excerpt(first)} to ${excerpt(value)}`,
        );
      constants.set(name, first);
    }
  return Object.fromEntries(constants);
};

const parseLoopIndex = (loop: unknown, stateCount: number): number => {
  const position = isObject(loop) ? Number(loop["#bigint"]) : loop;
  if (typeof position === "number" && Number.isInteger(position) && position >= 0 && position < stateCount)
    return position;
  throw new Error(`loop: expected a state index from 0 to ${stateCount - 1}, found ${excerpt(loop)}`);
};

const readState = (
  state: unknown,
  index: number,
  spec: ItfSpec,
  types: ReadonlyMap<string, ItfType | undefined>,
) => {
  const convert = (name: string, value: unknown, type?: ItfType): unknown => {
    try {
      return convertItfValue(value, type, spec);
    } catch (error) {
      throw new Error(`state ${index}, ${name}: ${(error as Error).message}`, { cause: error });
    }
  };
  const fields = fieldsOf(state, index);
  const [constants, variables] = [new Map<string, unknown>(), new Map<string, unknown>()];
  const variableNames: (readonly [string, string])[] = [];
  for (const [name, value] of fields) {
    const specName = resolveVariable(name, spec);
    if (specName === undefined) continue;
    const values = spec.constants.has(specName) ? constants : variables;
    if (values.has(specName))
      throw new Error(`state ${index} has several variables that map to ${specName} in the spec`);
    values.set(specName, convert(specName, value, types.get(name)));
    variableNames.push([name, specName]);
  }
  const { unused, ...step } = extractStep(new Map(fields), spec, convert);
  const event: LogEvent = {
    ...(index === 0 ? { action: "Init" } : step),
    state: Object.fromEntries(variables),
  };
  const picks = convertPicks(extractPicks(firstDefined(new Map(fields), PICK_FIELDS)).values(), spec);
  const label = firstDefined(new Map(fields), ACTION_FIELDS);
  return { constants: Object.fromEntries(constants), event, picks, unused, variableNames, label };
};

/**
 * Returns a state's variables as name-value pairs. Quint's Rust simulator writes them as a `#map` instead of
 * an object.
 */
const fieldsOf = (state: unknown, index: number): readonly (readonly [string, unknown])[] => {
  if (!isObject(state)) throw new Error(`state ${index}: expected an object, found ${excerpt(state)}`);
  const { "#map": map, ...fields } = state;
  const pairs = asArray(map).map((pair) => {
    const [name, value] = asArray(pair);
    if (typeof name === "string") return [name, value] as const;
    throw new Error(`state ${index}: expected the name of a variable, found ${excerpt(pair)}`);
  });
  return [...Object.entries(fields), ...pairs];
};

const asFields = (value: unknown): Fields => (isObject(value) ? value : {});

const asArray = (value: unknown): readonly unknown[] => (Array.isArray(value) ? value : []);

/** The fields in which Quint records a step with `--mbt`, under their current and former names. */
const ACTION_FIELDS = ["mbt::actionTaken", "action_taken"];
const PICK_FIELDS = ["mbt::nondetPicks", "nondet_picks"];

/** Returns the spec's name for a variable, or undefined for metadata that a tool adds to a state. */
const resolveVariable = (name: string, spec: ItfSpec): string | undefined => {
  if ([...ACTION_FIELDS, ...PICK_FIELDS].includes(name) && !spec.variables.has(name)) return undefined;
  const specNames = [...spec.variables, ...spec.constants];
  const specName = spec.quint ? spec.quint.resolveVariable(name) : resolveName(name, specNames, spec);
  if (specName !== undefined) return specName;
  // Apalache marks a loop with variables such as `__InLoop`, and names others after temporal formulas.
  if (!/^\w+$/.test(baseNameOf(name)) || baseNameOf(name).startsWith("__")) return undefined;
  return spec.quint ? name : shortestSpelling(name, spec);
};

const firstDefined = (fields: ReadonlyMap<string, unknown>, names: readonly string[]): unknown =>
  names.map((name) => fields.get(name)).find((value) => value !== undefined);

/**
 * Extracts the action and its arguments from a state. An unknown action is kept, so that the name check
 * reports it. Quint's generic name for a step is ignored.
 */
const extractStep = (
  fields: ReadonlyMap<string, unknown>,
  spec: ItfSpec,
  convert: (name: string, value: unknown) => unknown,
) => {
  const actionTaken = firstDefined(fields, ACTION_FIELDS);
  const picks = extractPicks(firstDefined(fields, PICK_FIELDS));
  const name = typeof actionTaken === "string" ? actionTaken : "";
  const baseName = shortestSpelling(name, spec);
  const { actions, quint } = spec;
  if (quint !== undefined && actionTaken !== undefined)
    return { ...toQuintStep(name, picks, { actions, quint }, convert), unused: [] };
  const action = resolveAction(name, spec);
  const bindings = bindPicks(actions.get(action ?? "") ?? [], [...picks.keys()], spec);
  const used = new Set(bindings.map(([, pick]) => pick));
  const args = Object.fromEntries(
    bindings.map(([parameter, pick]) => [parameter, convert(parameter, picks.get(pick))]),
  );
  const unusedSymbols = spec.unusedSymbols?.get(action ?? "") ?? [];
  const unused = [...picks.keys()].filter(
    (candidate) => !used.has(candidate) && resolveName(candidate, unusedSymbols, spec) === undefined,
  );
  return {
    ...(action === undefined
      ? !["", "step", "q_step"].includes(baseName) && { action: baseName }
      : { action }),
    ...(bindings.length > 0 && { args }),
    unused: unused.map((candidate) => (baseName === "" ? candidate : `${baseName}.${candidate}`)),
  };
};

/** Converts the labels of a step for a spec in Quint. It keeps only what is certain to describe the whole step. */
const toQuintStep = (
  name: string,
  picks: ReadonlyMap<string, unknown>,
  { actions, quint }: Pick<ItfSpec, "actions"> & { readonly quint: QuintLabels },
  convert: (name: string, value: unknown) => unknown,
) => {
  const action = quint.resolveAction(name);
  // Unlike an event without an action, this one cannot be matched by stuttering.
  const anyStep = actions.has(quint.step) ? { action: quint.step } : {};
  if (action === undefined)
    return name === "" || name.startsWith("q::") || quint.isInSpec(name) ? anyStep : { action: name };
  if (!quint.isWholeStep(action)) return anyStep;
  const args = (actions.get(action) ?? []).flatMap(({ name: parameter, passedSymbols }) => {
    const [choice, ...otherChoices] = new Set(passedSymbols?.map(quint.choiceOf));
    const isKnown = choice !== undefined && otherChoices.length === 0 && picks.has(choice);
    return isKnown ? [[parameter, convert(parameter, picks.get(choice))] as const] : [];
  });
  return { action, ...(args.length > 0 && { args: Object.fromEntries(args) }) };
};

/** Returns the nondeterministic choices that were made in a step. */
const extractPicks = (picks: unknown): ReadonlyMap<string, unknown> =>
  new Map(
    Object.entries(asFields(picks)).flatMap(([name, pick]) => {
      const { tag, value } = asFields(pick);
      return tag === "None" || pick === null ? [] : [[name, tag === "Some" ? value : pick] as const];
    }),
  );

/**
 * Pairs parameters with choices. A choice is an argument if Next passes the symbol of the same name. If the
 * spec passes differently named symbols, choices are matched by parameter name instead, provided that every
 * parameter has one.
 */
const bindPicks = (parameters: readonly ItfParameter[], picks: readonly string[], spec: ItfSpec) => {
  const names = parameters.map(({ name }) => name);
  const targets = picks.map((pick) => resolveName(pick, names, spec));
  const byParameter = new Map(
    targets.flatMap((name, index) =>
      targets.indexOf(name) === targets.lastIndexOf(name) ? [[name, picks[index]]] : [],
    ),
  );
  const coversAllParameters = parameters.every(
    ({ name, passedSymbols }) => picks.includes(name) || (passedSymbols !== null && byParameter.has(name)),
  );
  return parameters.flatMap(({ name, passedSymbols }) => {
    const matchingPicks = picks.filter((pick) => resolveName(pick, passedSymbols ?? [], spec) !== undefined);
    const pick =
      matchingPicks.length === 1 ? matchingPicks[0] : coversAllParameters ? byParameter.get(name) : undefined;
    return pick === undefined ? [] : [[name, pick] as const];
  });
};
