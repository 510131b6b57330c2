import path from "node:path";
import { isOperation } from "../../../traces/ordering/times.ts";
import type { ValueReader } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { Anomaly, AnomalyOperation, DivergenceReason } from "../checkReport.ts";
import { countCompleteEvents, groupSteps } from "../convert/composition.ts";
import type { AnomalyOutput } from "../search/mergedRefutation.ts";
import { RunEvents } from "../search/runEvents.ts";
import { runSearch, type SearchSession } from "../search/runSearch.ts";
import { valueReaderOf } from "../search/searchOutput.ts";
import type { SegmentResult } from "../search/segmentResult.ts";
import { modelValuesIn } from "../search/waitingEvent.ts";
import { elementsOf, listedStates } from "../search/states.ts";
import { explainTraces, type Explanations, type ExplainSession } from "./explain.ts";
import { findValueSources } from "./valueSources.ts";

/** The time limits for all histories of a batch. The verdicts are already known. */
const [EXPLAIN_SECONDS, SHRINK_SECONDS] = [30, 300];

export const isRefutedHistory = ({ outcome, matched, hitSilentBound, input }: SegmentResult): boolean =>
  outcome === "rejected" &&
  matched >= 0 &&
  !hitSilentBound &&
  input.events.some(({ event, checkedEvent = event }) => isOperation(checkedEvent));

interface FoundAnomaly extends AnomalyOutput {
  readonly events: RunEvents;
  readonly valueAt: ValueReader;
}

/** Finds the conflicting operations of refuted histories. A history may have no result. */
export const findAnomalies = async (
  results: readonly SegmentResult[],
  spec: LoadedSpec,
  { shrinks = false, ...session }: SearchSession & { readonly shrinks?: boolean },
): Promise<{
  readonly anomalies: ReadonlyMap<SegmentResult["input"], FoundAnomaly>;
  readonly runs: number;
}> => {
  // Of the histories that diverge for the same reason, the report explains the shortest.
  const sorted = results
    .filter(({ merged }) => merged === undefined)
    .toSorted((left, right) => left.matched - right.matched);
  // Value merging finds the conflict together with the refutation.
  const known = results.flatMap(({ input, merged }) =>
    merged
      ? [[input, { ...merged.anomaly, events: new RunEvents(input, true), valueAt: merged.valueAt }] as const]
      : [],
  );
  if (sorted.length === 0) return { anomalies: new Map(known), runs: 0 };
  const anomalies = sorted.map(({ trace, matched, order }) => ({
    shrinks,
    path: order.slice(0, countCompleteEvents(trace.events.slice(0, matched)) + 1).map(({ index }) => index),
  }));
  const { runs, outputs, tlcRuns } = await runSearch(
    sorted.map(({ input }) => input),
    spec,
    {
      ...session,
      anomalies,
      search: "default",
      coverage: undefined,
      progress: () => undefined,
      runDir: path.join(session.runDir, "anomalies"),
      timeoutSeconds: Math.min(
        session.timeoutSeconds ?? Infinity,
        shrinks ? SHRINK_SECONDS : EXPLAIN_SECONDS,
      ),
    },
  );
  const found = new Map(
    runs.flatMap(({ segment, events }, index) => {
      const output = outputs[index];
      if (output?.anomaly === undefined) return [];
      return [[segment, { ...output.anomaly, events, valueAt: valueReaderOf(output) }] as const];
    }),
  );
  return { anomalies: new Map([...known, ...found]), runs: tlcRuns };
};

/** Adds anomalies to the explanations of histories. `unmatched` are the same results without explanations. */
export const explainAnomalies = async (
  unmatched: readonly SegmentResult[],
  { explained, runs }: Explanations,
  spec: LoadedSpec,
  session: SearchSession & Pick<ExplainSession, "reasons">,
): Promise<Explanations> => {
  const histories = unmatched.filter(isRefutedHistory);
  if (histories.length === 0 || (session.reasons ?? "all") !== "all" || session.everyOrder === true)
    return { explained, runs };
  const { anomalies, runs: searchRuns } = await findAnomalies(histories, spec, session);
  const probes = new Map(
    histories.flatMap((history) => obstacleProbes(history, anomalies.get(history.input))),
  );
  const probed = await explainTraces([...probes.values()], spec, {
    ...session,
    reasons: "eventOnly",
    includeLikelyCauses: false,
    runDir: path.join(session.runDir, "anomalies"),
  });
  const reasons = new Map(
    [...probes.keys()].map((obstacle, index) => [
      obstacle,
      probed.explained[index]?.explanation?.divergence?.why[0],
    ]),
  );
  return {
    explained: explained.map((result) => withAnomaly(result, anomalies.get(result.input), reasons, spec)),
    runs: runs + searchRuns + probed.runs,
  };
};

type Obstacle = AnomalyOutput["obstacles"][number];

/** Represents each obstacle as a rejected trace of one event, which can be explained like any other. */
const obstacleProbes = (
  history: SegmentResult,
  found: FoundAnomaly | undefined,
): readonly (readonly [Obstacle, SegmentResult])[] =>
  (found?.obstacles ?? []).flatMap((obstacle) => {
    const start = listedStates([elementsOf(found?.valueAt(obstacle.state))]);
    const events = found?.events.stepsOf(obstacle.event);
    if (start === null || events === undefined) return [];
    const trace = { ...history.trace, start, events };
    return [
      [
        obstacle,
        {
          ...history,
          trace,
          matched: 0,
          blockingProperties: [],
          frontier: undefined,
          merged: undefined,
          prefixStates: undefined,
        },
      ],
    ];
  });

/** The maximum number of operations that are listed in addition to the conflicting ones. */
const MAX_RELATED = 5;

const listOperations = (
  { conflict, enablers, obstacles, concurrent }: AnomalyOutput,
  sources: Iterable<number>,
): readonly number[] => {
  const indexes = new Set([
    ...conflict,
    ...conflict.flatMap((index) => enablers[index] ?? []),
    ...obstacles.map(({ after }) => after),
    ...sources,
    ...concurrent,
  ]);
  return [...indexes].slice(0, conflict.length + MAX_RELATED).toSorted((left, right) => left - right);
};

/** Adds the anomaly to the explanation of a result, whose order determines the numbers of the events. */
const withAnomaly = (
  result: SegmentResult,
  found: FoundAnomaly | undefined,
  reasons: ReadonlyMap<Obstacle, DivergenceReason | undefined>,
  spec: LoadedSpec,
): SegmentResult => {
  const { explanation, trace, order } = result;
  if (found === undefined || explanation?.divergence == null) return result;
  const { divergence } = explanation;
  const { events, conflict, enablers, writers, assumed } = found;
  const numbers = new Map(
    groupSteps(trace.events).map(({ steps }, position) => [order[position]?.index, steps[0].event.seq]),
  );
  const numberOf = (index: number): number => numbers.get(index) ?? 0;
  const isAlone = conflict.every((index) => numberOf(index) === divergence.event);
  const candidates = new Map((isAlone ? writers : []).map((index) => [index, events.stepsOf(index)]));
  const sources = findValueSources(divergence.why[0], candidates, spec.modelValues);
  const listed = listOperations(found, sources.keys());
  const ancestors = new Map(listed.map((index) => [index, events.ancestorsOf(index)]));
  const operations = listed.map((index): AnomalyOperation => {
    const { line, file, also, part, event, checkedEvent = event, indeterminate } = events.firstStep(index);
    const obstacle = found.obstacles.find((candidate) => candidate.event === index);
    const why = obstacle && reasons.get(obstacle);
    const { action = null, args = {}, before, state, node } = checkedEvent;
    const server = node === undefined ? undefined : trace.header.producer?.details?.[`node of ${node}`];
    return {
      line,
      file,
      also,
      node,
      server: server?.toString(),
      event: numberOf(index),
      action: part?.event ?? action,
      args,
      before,
      state,
      conflicts: conflict.includes(index),
      after: listed.filter((other) => ancestors.get(index)?.has(other)).map(numberOf),
      enables: conflict.filter((other) => enablers[other] === index).map(numberOf),
      blockedAfter: why && { event: numberOf(obstacle.after), why },
      values: sources.get(index),
      indeterminate,
    };
  });
  const values = operations.flatMap(({ args, before = {}, state = {} }) => [args, before, state]);
  const anomaly: Anomaly = {
    operations,
    assumed,
    modelValues: modelValuesIn(
      values.map((args) => ({ args })),
      spec,
    ),
  };
  return { ...result, explanation: { ...explanation, divergence: { ...divergence, anomaly } } };
};
