import path from "node:path";
import { TRACE_FORMAT, TRACE_VERSION } from "../../../traces/format/itf.ts";
import { explainDivergence } from "../../check/explain/divergence.ts";
import type { Findings } from "../../check/explain/evidence.ts";
import { whyNot, type Unmatched } from "../../check/explain/whyNot.ts";
import { parseState } from "../../debug/state.ts";
import type { SourceLine } from "../../common/failureSides.ts";
import {
  blamedAction,
  concurrentActions,
  performedAction,
  substituteOf,
} from "../../replay/performedStep.ts";
import type { ReplayFailure } from "../../replay/replayReport.ts";
import { occurrencesOf, parametersOf } from "../../spec/actions/actionContext.ts";
import { findAssignments } from "../../spec/actions/assignments.ts";
import type { DifferingLeaf } from "../../spec/actions/valueOrigins.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { canonicalText, toItf, variablesOfPaths } from "../../spec/values/value.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import type { Session } from "../session/session.ts";
import { assignmentLines, conditionLines, definitionLines } from "./specLines.ts";
import { withoutDeclarations } from "../../spec/load/declarations.ts";

// A state graph has neither the branch that an edge takes nor the reason why a step is disabled. For these, the
// performed step is given to the evaluator like an unmatched event of a trace.

/** The limits for that request. Beyond them, a failure points to the definition of its action. */
const [MAX_SECONDS, MAX_SUCCESSORS] = [20, 500];

/** Returns the lines of the spec for each failure. */
export const findReplayLines = async (
  failures: readonly ReplayFailure[],
  modelSpec: LoadedSpec,
  session: Session,
): Promise<readonly (readonly SourceLine[])[]> => {
  // Properties do not disable the steps of a test.
  const cfg = { ...modelSpec.cfg, invariants: [], properties: [] };
  const spec = withoutDeclarations({ ...modelSpec, cfg });
  const queries = failures.map((failure) =>
    needsEvaluation(failure, spec) ? toQuery(failure, spec) : undefined,
  );
  const results = queries.filter((query) => query !== undefined);
  const { findings = [] } =
    results.length === 0 || session.signal?.aborted === true
      ? {}
      : await whyNot({ results, wantsParts: true, limit: MAX_SUCCESSORS }, spec, {
          ...session,
          runDir: path.join(session.runDir, "failed-steps"),
          timeoutSeconds: Math.min(session.timeoutSeconds ?? Infinity, MAX_SECONDS),
        });
  return failures.map((failure, index) => {
    const query = queries[index];
    const answer = query && findings[results.indexOf(query)];
    const lines =
      query && answer?.successors.length === 0
        ? conditionLines(
            explainDivergence({ ...query, blockingProperties: [] }, spec, answer)?.why ?? [],
            spec,
          )
        : assignmentLines(assignmentsOf(failure, answer, spec), spec);
    if (lines.length > 0) return lines;
    return (concurrentActions(failure) ?? [blamedAction(failure)]).flatMap((name) =>
      definitionLines(name, spec),
    );
  });
};

const differencesOf = ({ why }: ReplayFailure): readonly DifferingLeaf[] =>
  why.flatMap((reason): DifferingLeaf | readonly DifferingLeaf[] =>
    reason.kind === "state"
      ? reason
      : reason.kind === "forbidden"
        ? reason.paths.map((leaf) => ({ path: leaf }))
        : [],
  );

const differingVariables = (failure: ReplayFailure): readonly string[] =>
  variablesOfPaths(differencesOf(failure).map((difference) => difference.path));

const mayBeDisabled = ({ why }: ReplayFailure): boolean =>
  why.some(({ kind }) => kind === "forbidden" || kind === "action");

const needsEvaluation = (failure: ReplayFailure, spec: LoadedSpec): boolean =>
  mayBeDisabled(failure) ||
  assignmentsOf(failure, undefined, spec).length < differingVariables(failure).length;

const assignmentsOf = (failure: ReplayFailure, findings: Findings | undefined, spec: LoadedSpec) => {
  const isSubstitute = failure.why[0]?.kind === "forbidden" && substituteOf(failure) !== undefined;
  // Only an enabled step assigns anything.
  if (mayBeDisabled(failure) && (!isSubstitute || findings === undefined)) return [];
  const expected = failure.counterexample.at(-1)?.state ?? {};
  const steps = findings?.successors.filter(
    ({ after }) =>
      isSubstitute ||
      spec.model.variables.every(
        ({ name }, index) => after[index] && canonicalText(after[index]) === expected[name],
      ),
  );
  const branches = steps?.flatMap((step) => step.branches ?? []);
  const step = { action: performedAction(failure), branches, differences: differencesOf(failure) };
  return findAssignments(step, spec);
};

/** Returns the performed step as an event after the spec's last state, or undefined if it cannot be expressed. */
const toQuery = (failure: ReplayFailure, spec: LoadedSpec): Unmatched | undefined => {
  const action = performedAction(failure) ?? undefined;
  const state = parseState({ variables: failure.counterexample.at(-2)?.state ?? {}, history: [] }, spec);
  if (action === undefined || !state.ok || occurrencesOf(action, spec.shape).length === 0) return undefined;
  const parameters = parametersOf(action, spec);
  const args = Object.entries(performedArguments(failure)).flatMap(([name, text]) => {
    const value = parameters.includes(name) ? tryParseTlaValue(text) : null;
    return value === null ? [] : [[name, toItf(value)] as const];
  });
  const trace = {
    file: spec.specFile,
    header: { format: TRACE_FORMAT, version: TRACE_VERSION, spec: spec.model.rootModule } as const,
    events: [{ line: 1, event: { seq: 1, action, args: Object.fromEntries(args) } }],
    start: [state.value],
  };
  return { input: trace, trace, matched: 0, hitSilentBound: false };
};

const performedArguments = ({
  why: [reason],
  counterexample,
}: ReplayFailure): Readonly<Record<string, string>> =>
  (reason !== undefined && "substitute" in reason ? reason.substitute : counterexample.at(-1))?.args ?? {};
