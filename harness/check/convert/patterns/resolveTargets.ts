import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { isAsserted, TIME_TARGET } from "../../../../traces/logs/patterns/parsePattern.ts";
import type { PatternRow } from "../../../../traces/logs/patterns/patternTypes.ts";
import { allOf, failure, success, type Result } from "../../../../traces/problem.ts";
import { wholeOccurrences } from "../../../spec/actions/actionContext.ts";
import { stateMembersOf } from "../../../spec/actions/specSignature.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { joinNames } from "../../../common/text.ts";
import { fromAuthoredEvent } from "../authoredForms.ts";
import { authorNameOf } from "../authoredNames.ts";
import { checkEventNames, loggableNamesOf } from "../checkNames.ts";
import { domainsOf } from "../idDomains.ts";

/** The fields of an event that a placeholder can give, apart from its values. */
export const EVENT_TARGETS: readonly string[] = ["@run", "@node", TIME_TARGET, "@seconds", "@ms"];

export type Section = "args" | "state" | "before";

/** Where the value of a placeholder goes. */
export interface Target {
  /** As the pattern has it. */
  readonly text: string;
  /** The index of the placeholder. */
  readonly source: number;
  /** Absent for `EVENT_TARGETS`, and for a value that is only a key. */
  readonly section?: Section;
  readonly name: string;
  /** The part of the value: each step is the name of a field, or the index of the placeholder that gives a key. */
  readonly path: readonly (string | number)[];
}

export interface ResolvedRow {
  /** Absent for a state assertion. */
  readonly action: string | undefined;
  readonly targets: readonly Target[];
}

const TARGET = /^(?:@(args|state|before)\.)?([\w:!]+)((?:\[@?[\w.]+\]|\.\w+)*)$/;

const refuse = (message: string, repair?: string): Result<never> =>
  failure({ code: "CFG120", message, repair });

const toModule = (fields: Partial<TraceEvent>, spec: DeclaredSpec) =>
  fromAuthoredEvent({ line: 1, event: { seq: 1, ...fields } }, spec);

const moduleNameOf = (
  authored: string,
  section: Section,
  action: string | null,
  spec: DeclaredSpec,
): string =>
  Object.keys(
    toModule({ action: action ?? undefined, [section]: { [authored]: 0 } }, spec).event[section] ?? {},
  )[0] ?? "";

/** Returns the targets of a row without an action that name variables, but are not asserted. */
export const findUnreadVariables = (
  { action, placeholders }: PatternRow,
  spec: DeclaredSpec,
): readonly string[] =>
  (action === null ? placeholders : [])
    .flatMap(({ targets }) => targets)
    .filter((text) => {
      const [, declared, authored = ""] = TARGET.exec(text) ?? [];
      return (
        declared === undefined &&
        loggableNamesOf("", spec).state.includes(moduleNameOf(authored, "before", null, spec))
      );
    });

/** Returns the labels of a `null` row that are parameters whose values make up a set of ids. */
export const findUnreadIds = (
  { action, placeholders }: PatternRow,
  spec: DeclaredSpec,
): readonly string[] => {
  const { idConstants = [] } = spec.declarations;
  return (action === null && idConstants.length > 0 ? placeholders : [])
    .flatMap(({ targets }) => targets)
    .filter((label) =>
      wholeOccurrences(spec).some(({ name }) => idConstants.includes(domainsOf(spec)(name)(label))),
    );
};

/** Returns the targets that a row must resolve. */
const listTargets = (
  { action, placeholders }: Pick<PatternRow, "action" | "placeholders">,
  known: ReturnType<typeof loggableNamesOf>,
  spec: DeclaredSpec,
): readonly Pick<Target, "text" | "source">[] => {
  /** A plain name of the header must be a parameter of this action, a variable or a key. */
  const isUsable = (text: string): boolean =>
    !/^\w+$/.test(text) ||
    known.args.includes(moduleNameOf(text, "args", action, spec)) ||
    known.state.includes(moduleNameOf(text, "state", action, spec)) ||
    placeholders.some(({ targets }) => targets.some((other) => other.includes(`[${text}]`)));
  const named = placeholders.flatMap(({ targets, isOfHeader }, source) =>
    targets
      .filter((text) => text !== "_" && (isOfHeader !== true || isUsable(text)))
      .map((text) => ({ text, source })),
  );
  // In a row without an action, other names are only labels.
  return named.filter(
    ({ text }) =>
      action !== null ||
      isAsserted(text) ||
      EVENT_TARGETS.includes(text) ||
      named.some((other) => isAsserted(other.text) && other.text.includes(`[${text}]`)),
  );
};

/** Looks up the names of a row in the spec. Problems: CFG120. */
export const resolveRow = ({ action, placeholders }: PatternRow, spec: DeclaredSpec): Result<ResolvedRow> => {
  const event = toModule({ action: action ?? undefined }, spec);
  const [problem] = action === null ? [] : checkEventNames({ file: "" }, event, spec);
  if (problem !== undefined) return refuse(problem.message, problem.repair);
  const { action: identifier } = event.event;
  const known = loggableNamesOf(identifier ?? "", spec);
  const all = listTargets({ action, placeholders }, known, spec);
  const resolve = ({ text, source }: Pick<Target, "text" | "source">): Result<Target> => {
    const plain = { text, source, name: text, path: [] };
    if (EVENT_TARGETS.includes(text) || (action === null && !isAsserted(text))) return success(plain);
    const [, declared, authored = "", steps = ""] = TARGET.exec(text) ?? [];
    const sections: readonly Section[] =
      declared === undefined ? ["args", "state"] : [action === null ? "before" : (declared as Section)];
    const [meaning, other] = sections.flatMap((section) => {
      const name = moduleNameOf(authored, section, action, spec);
      return known[section === "args" ? "args" : "state"].includes(name) ? { section, name } : [];
    });
    if (other !== undefined)
      return refuse(
        `${authored} is ambiguous, because it names both a parameter and a variable or definition`,
        `Write {@args.${text}} or {@state.${text}}. ${listNames(known.args, spec)}`,
      );
    if (meaning === undefined)
      return all.some((target) => target.text.includes(`[${text}]`))
        ? success(plain)
        : refuse(
            `{${text}} names ${action === null ? "" : `no parameter of ${action}, and `}no variable`,
            listNames(known.args, spec),
          );
    const path = [...steps.matchAll(/\[(.*?)\]|\.(\w+)/g)].map(
      ([, key, field]) => field ?? all.find((target) => target.text === key)?.source,
    );
    return path.every((step) => step !== undefined)
      ? success({ text, source, ...meaning, path })
      : refuse(
          `the key in {${text}} is not a value of this pattern`,
          `Write a pattern such as "{s} has term {term[s]}". ${listNames(known.args, spec)}`,
        );
  };
  const targets = allOf(all.map(resolve));
  if (!targets.ok) return targets;
  const repeated = targets.value.find((target) => targets.value.some((other) => covers(target, other)));
  return repeated === undefined
    ? success({ action: identifier, targets: targets.value })
    : refuse(`it gives {${repeated.text}} twice`, "Write {_} for a value that is not checked.");
};

/** Returns the time of a row that is no step, if it has one, and its node. That time shows whether a deadline has passed. */
export const resolveTime = ({ placeholders }: PatternRow): ResolvedRow | undefined => {
  const all = placeholders.flatMap(({ targets }, source) =>
    targets.map((text) => ({ text, source, name: text, path: [] })),
  );
  const [time, node] = [all.find(isTime), all.find(({ name }) => name === "@node")];
  return time && { action: undefined, targets: node ? [time, node] : [time] };
};

const isTime = ({ name }: Target): boolean =>
  EVENT_TARGETS.indexOf(name) >= EVENT_TARGETS.indexOf(TIME_TARGET);

/** Returns whether another target is the same place, or a part of it. */
const covers = (target: Target, other: Target): boolean =>
  target !== other &&
  target.section === other.section &&
  (target.name === other.name || (isTime(target) && isTime(other))) &&
  target.path.every((step, index) => step === other.path[index]);

const listNames = (parameters: readonly string[], spec: LoadedSpec): string => {
  const variables = spec.model.variables.map(({ name }) => authorNameOf(stateMembersOf(spec), name));
  return `Parameters: ${joinNames(parameters, 30) || "none"}. Variables: ${joinNames(variables, 30)}. Others: ${EVENT_TARGETS.join(", ")}, and _ for any value. Write {{ and }} for braces.`;
};
