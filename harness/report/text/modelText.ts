import type { ModelChecks, ModelResult, ModelReport } from "../../spec/model/modelReport.ts";
import { formatSeconds, formatTable } from "../../common/text.ts";
import { warningLines } from "../../common/warningText.ts";
import { flattenLines, joinLines, formatBindings, formatErrors } from "../lines.ts";
import type { DoctorCheck } from "../../tlc/doctor.ts";
import { displaying } from "../display.ts";

/**
 * Formats the text report of `tla-conformance model`: a table, followed by any unexpected counterexamples.
 */
export const formatModelReport = displaying((report: ModelReport, verbose: boolean): string =>
  joinLines(
    formatTable([
      ["model", "verdict", "generated", "distinct", "depth", "time"],
      ...report.models.map((model) => [
        model.name,
        model.outdated ? "outdated" : (model.verdict ?? "not checked"),
        // In distributed mode, TLC does not report every statistic.
        model.generated || "-",
        model.distinct,
        model.depth || "-",
        formatSeconds(model.durationMs),
      ]),
    ]),
    report.models.flatMap((model) => formatModelDetails(model, verbose)),
    formatErrors(report.errors),
    warningLines(report.warnings),
  ),
);

const formatModelDetails = (model: ModelResult, verbose: boolean): readonly string[] => {
  const { name, verdict, reason, violated, expectation } = model;
  const actions = Object.entries(model.actions).map(([action, counts]) => [
    action,
    counts.generated,
    counts.distinct,
  ]);
  return flattenLines(
    reason !== undefined && `${name}: ${reason}`,
    verdict === "conforms" && violated === null && model.checked && formatChecks(name, model.checked),
    model.maxSteps !== undefined && `${name}: only up to step ${model.maxSteps}`,
    violated !== null && verdict === "conforms" && `${name}: ${expectation ?? ""}, as expected`,
    (verbose || verdict !== "conforms") && formatCounterexample(model),
    (verbose || verdict !== "conforms") &&
      model.replay &&
      `  to see whether the implementation has this bug: ${model.replay.command}`,
    verbose && actions.length > 0 && formatTable([["action", "generated", "distinct"], ...actions]),
    verbose &&
      verdict !== null &&
      model.actionsKnown === false &&
      `${name}: the total number of steps of each action is unknown`,
  );
};

const formatChecks = (name: string, checks: ModelChecks): readonly string[] => {
  const { invariants, properties, deadlock, uncheckedVals = [] } = checks;
  const parts = flattenLines(
    invariants.length > 0 &&
      `${invariants.length === 1 ? "invariant" : "invariants"} ${invariants.join(", ")}`,
    properties.length > 0 &&
      `${properties.length === 1 ? "property" : "properties"} ${properties.join(", ")}`,
    deadlock && "deadlock",
  );
  return flattenLines(
    `${name}: ${describeMissingChecks(checks) ?? `checked ${parts.join("; ")}`}`,
    uncheckedVals.length > 0 &&
      `  not checked: ${uncheckedVals.join(", ")}. If a val must hold in every state, pass it to --invariant, or list it under quint.invariants in the config file.`,
  );
};

/** Says so if a model has no invariant or property. Its verdict then shows little about the spec. */
export const describeMissingChecks = ({
  invariants,
  properties,
  deadlock,
}: ModelChecks): string | undefined =>
  invariants.length + properties.length > 0
    ? undefined
    : `no invariant or property was checked${deadlock ? ", only deadlock" : ""}`;

/**
 * Formats a counterexample, with the first state in full and only the changed variables of each later state.
 */
export const formatCounterexample = ({ counterexample, lassoTo }: ModelResult): readonly string[] =>
  flattenLines(
    counterexample.flatMap(({ action, args = {}, state }, index) => {
      const previousState = counterexample[index - 1]?.state ?? {};
      const changedVariables = Object.entries(state).filter(([name, value]) => previousState[name] !== value);
      const argumentTexts = formatBindings(args);
      const step = argumentTexts.length === 0 ? action : `${action}(${argumentTexts.join(", ")})`;
      return [
        `  ${index + 1}: ${step}`,
        ...changedVariables.map(([name, value]) => `       ${name} = ${value}`),
      ];
    }),
    lassoTo === "stuttering" && "  then stutters forever",
    typeof lassoTo === "number" && `  then loops back to state ${lassoTo}`,
  );

const STATUS_LABELS = { ok: "ok     ", note: "note   ", failure: "FAILURE" } as const;

/**
 * Formats the text report of `tla-conformance doctor`: one line per check, followed by a suggested fix if one
 * is needed.
 */
export const formatDoctorReport = (checks: readonly DoctorCheck[]): string =>
  checks
    .flatMap(({ name, state: status, found: result, repair: suggestedFix }) => [
      `${STATUS_LABELS[status]}  ${name.padEnd(8)}  ${result}`,
      ...(suggestedFix === undefined ? [] : [`         try: ${suggestedFix}`]),
    ])
    .join("\n");
