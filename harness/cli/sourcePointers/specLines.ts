import { leadingReasons } from "../../check/explain/leadingReasons.ts";
import type { Divergence, DivergenceReason } from "../../check/checkReport.ts";
import { distinctItems, groupItems } from "../../common/collections.ts";
import type { Assignment, SourceLine } from "../../common/failureSides.ts";
import { createActionLocator } from "../../replay/model/actionLocations.ts";
import { toDisplayPath } from "../../report/cases/displayPath.ts";
import { toDisplayed } from "../../report/display.ts";
import { joinWithAnd } from "../../report/lines.ts";
import { describeFalseCondition } from "../../report/text/conditionText.ts";
import { splitActionNames } from "../../spec/actions/actionContext.ts";
import { findAssignments } from "../../spec/actions/assignments.ts";
import { fileLocation } from "../../spec/load/authoredSource.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { truncateText } from "../../common/text.ts";
import { variablesOfPaths } from "../../spec/values/value.ts";

// Finds the lines of the spec that a failure points to. Their notes are in the author's notation.

const toLines = (at: Assignment["at"], note: string, spec: LoadedSpec): readonly SourceLine[] => {
  const location = fileLocation(spec.modules, at);
  return location.line === undefined ? [] : [{ ...location, file: toDisplayPath(location.file), note }];
};

const displayName = (name: string, { modules }: LoadedSpec): string =>
  modules.notation?.printer.names(name) ?? name;

/** Returns the definition of an action or of another operator, or of the initial predicate for null. */
export const definitionLines = (name: string | null, spec: LoadedSpec): readonly SourceLine[] => {
  const location = createActionLocator(spec)(name);
  const note = `defines ${name === null ? "the initial state" : displayName(name, spec)}`;
  return location === undefined ? [] : [{ ...location, file: toDisplayPath(location.file), note }];
};

/** The text report shows three lines, which must include the first origin of the value. */
const LINES_BEFORE_ORIGINS = 2;

/** Returns the lines that assign the variables, and those that compute their differing values. */
export const assignmentLines = (
  assignments: readonly Assignment[],
  spec: LoadedSpec,
): readonly SourceLine[] => {
  const assigning = assigningLines(assignments, spec);
  const keyOf = ({ file, line }: SourceLine): string => `${file}:${line}`;
  const shown = new Set(assigning.map(keyOf));
  const origins = distinctItems(
    assignments.flatMap((assignment) => originLines(assignment, spec)),
    keyOf,
  );
  return assigning.toSpliced(LINES_BEFORE_ORIGINS, 0, ...origins.filter((line) => !shown.has(keyOf(line))));
};

const originLines = ({ variable, origins = [] }: Assignment, spec: LoadedSpec): readonly SourceLine[] =>
  origins.flatMap(({ field, operator, at }) => {
    const name = displayName(variable, spec);
    const target = field === undefined ? name : `the field ${field} of ${name}`;
    return toLines(
      at,
      operator === undefined ? `computes ${target}` : `${displayName(operator, spec)} computes ${target}`,
      spec,
    );
  });

/** Starts in the action itself, because an operator that assigns a variable may be shared by all actions. */
const assigningLines = (assignments: readonly Assignment[], spec: LoadedSpec): readonly SourceLine[] => {
  const places = assignments.flatMap(({ variable, unchanged, calls, at }) =>
    [...calls, { operator: undefined, at }].map((place) => ({ ...place, variable, unchanged })),
  );
  return groupItems(places, ({ at, operator, unchanged }) =>
    JSON.stringify([at.module, at.line, operator, unchanged]),
  ).flatMap((same) => {
    const [{ at, operator, unchanged }] = same;
    const names = joinWithAnd([...new Set(same.map(({ variable }) => displayName(variable, spec)))]);
    const effect = unchanged ? `leaves ${names} unchanged` : `assigns ${names}`;
    return toLines(
      at,
      operator === undefined ? effect : `${effect} through ${displayName(operator, spec)}`,
      spec,
    );
  });
};

/** Returns the line of each false condition and those of its calls, in the order of the reasons. */
export const conditionLines = (
  reasons: readonly DivergenceReason[],
  spec: LoadedSpec,
): readonly SourceLine[] => {
  const lines = reasons.flatMap((original) => {
    if (original.kind === "state" || original.kind === "evaluation") return [];
    if (original.kind === "law" && original.broken === undefined) return definitionLines(original.name, spec);
    const reason = toDisplayed(original, { specFile: spec.specFile });
    if (reason.kind === "disabled") return reason.at ? toLines(reason.at, reason.message, spec) : [];
    const condition = reason.kind === "law" ? reason.broken : reason;
    if (condition === undefined) return [];
    const calls = (condition.calls ?? []).flatMap(({ at, expression }) =>
      toLines(at, `reaches the false condition through ${truncateText(expression)}`, spec),
    );
    return [...toLines(condition.at, describeFalseCondition(condition), spec), ...calls];
  });
  return distinctItems(lines, ({ file, line, column }) => `${file}:${line}:${column}`);
};

/** Returns the lines that rule out an event, or else the definition of its action. */
export const divergenceLines = (divergence: Divergence, spec: LoadedSpec): readonly SourceLine[] => {
  const { action, assignments, before, unmet } = divergence;
  const why = leadingReasons(divergence);
  if (unmet !== undefined)
    return [...new Set(unmet.obligations.map(({ name }) => name))].flatMap((name) =>
      definitionLines(name, spec),
    );
  const isInitial = divergence.initial === true || divergence.event === 0;
  const differences = why.filter((reason) => reason.kind === "state");
  const names = variablesOfPaths(differences.map(({ path }) => path));
  const isAssigned = isInitial || (action !== null && before !== true);
  const differing =
    assignments?.filter(({ variable }) => names.includes(variable)) ??
    (isAssigned ? findAssignments({ action: isInitial ? null : action, differences }, spec) : []);
  const lines = [
    ...assignmentLines(differing, spec),
    ...conditionLines(why, spec),
    // An event may log the value of an operator.
    ...names.flatMap((name) => definitionLines(name, spec)),
  ];
  if (lines.length > 0) return lines;
  const actions = isInitial ? [null] : action === null ? [] : splitActionNames(action);
  return actions.flatMap((name) => definitionLines(name, spec));
};
