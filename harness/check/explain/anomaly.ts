import path from "node:path";
import { isOperation } from "../../../traces/ordering/times.ts";
import { itemAt, type ValueReader } from "../../evaluator/values.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import type { Anomaly, AnomalyOperation, DivergenceReason } from "../checkReport.ts";
import { countCompleteEvents, groupSteps, type Segment } from "../convert/composition.ts";
import type { AnomalyOutput } from "../search/mergedRefutation.ts";
import { RunEvents } from "../search/runEvents.ts";
import { runSearch, type SearchSession } from "../search/runSearch.ts";
import { valueReaderOf, type AnomalyRequest } from "../search/searchOutput.ts";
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

/** The operations of a refuted history among which a conflict is looked for. */
interface Scope {
  readonly history: SegmentResult;
  readonly segment: Segment;
  /** For each event of `segment`, its index in the history. Absent if it is the whole history. */
  readonly indexes?: readonly number[] | undefined;
  readonly path: AnomalyRequest["path"];
}

/** Its indexes refer to `events`. */
interface FoundAnomaly extends AnomalyOutput {
  readonly events: RunEvents;
  readonly indexInHistory: (index: number) => number;
  readonly valueAt: ValueReader;
}

const wholeHistory = (history: SegmentResult): Scope => {
  const { input, trace, matched, order } = history;
  const path = order.slice(0, countCompleteEvents(trace.events.slice(0, matched)) + 1);
  return { history, segment: input, path: path.map(({ index }) => index) };
};

/** Returns the partition that the search has refuted, if it has the blocked operation, and else the whole history. */
const smallestScope = (history: SegmentResult): Scope => {
  const { input, partition } = history;
  const whole = wholeHistory(history);
  if (input.order === undefined || partition?.events.includes(whole.path.at(-1) ?? -1) !== true) return whole;
  const events = new RunEvents(input, false);
  const positions = new Int32Array(events.length).fill(-1);
  partition.events.forEach((index, position) => (positions[index] = position));
  const project = (indexes: readonly number[]): readonly number[] =>
    indexes.map((index) => positions[index] ?? -1).filter((position) => position >= 0);
  // The empty processes remain, because the first event of a single process may describe the initial state.
  const order = {
    processes: input.order.processes.map(project),
    predecessors: partition.predecessors.map(project),
  };
  const segment = { ...input, order, events: partition.events.flatMap((index) => events.stepsOf(index)) };
  return { history, segment, indexes: partition.events, path: project(whole.path) };
};

type AnomalySession = SearchSession & { readonly shrinks?: boolean };

interface FoundAnomalies {
  readonly anomalies: ReadonlyMap<Segment, FoundAnomaly>;
  readonly runs: number;
}

/** Finds the conflicting operations of refuted histories. A history may have no result. */
export const findAnomalies = async (
  results: readonly SegmentResult[],
  spec: DeclaredSpec,
  session: AnomalySession,
): Promise<FoundAnomalies> => {
  // Of the histories that diverge for the same reason, the report explains the shortest.
  const sorted = results
    .filter(({ merged }) => merged === undefined)
    .toSorted((left, right) => left.matched - right.matched);
  // Value merging finds the conflict together with the refutation.
  const known = results.flatMap(({ input, merged }): (readonly [Segment, FoundAnomaly])[] => {
    if (merged === undefined) return [];
    const { anomaly, valueAt } = merged;
    return [
      [input, { ...anomaly, events: new RunEvents(input, true), indexInHistory: (index) => index, valueAt }],
    ];
  });
  const first = await searchScopes(sorted.map(smallestScope), spec, session);
  // The blocked operation may only conflict with a property, or with an operation that reads several partitions.
  const wider = first.withoutConflict.flatMap(({ history, indexes }) =>
    indexes ? wholeHistory(history) : [],
  );
  const second = await searchScopes(wider, spec, { ...session, runDir: path.join(session.runDir, "whole") });
  return {
    anomalies: new Map([...known, ...first.anomalies, ...second.anomalies]),
    runs: first.runs + second.runs,
  };
};

const searchScopes = async (
  scopes: readonly Scope[],
  spec: DeclaredSpec,
  { shrinks = false, ...session }: AnomalySession,
): Promise<FoundAnomalies & { readonly withoutConflict: readonly Scope[] }> => {
  const anomalies = new Map<Segment, FoundAnomaly>();
  if (scopes.length === 0) return { anomalies, runs: 0, withoutConflict: [] };
  const { runs, outputs, tlcRuns } = await runSearch(
    scopes.map(({ segment }) => segment),
    spec,
    {
      ...session,
      anomalies: scopes.map(({ path, indexes }) => ({ path, shrinks, isPartition: indexes !== undefined })),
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
  const withoutConflict: Scope[] = [];
  for (const [position, output] of outputs.entries()) {
    const [scope, { events }] = [itemAt(scopes, position), itemAt(runs, position)];
    const indexInHistory = (index: number): number => scope.indexes?.[index] ?? index;
    if (output.anomaly !== undefined)
      anomalies.set(scope.history.input, {
        ...output.anomaly,
        events,
        indexInHistory,
        valueAt: valueReaderOf(output),
      });
    else if (output.end === "exhausted") withoutConflict.push(scope);
  }
  return { anomalies, runs: tlcRuns, withoutConflict };
};

/** Adds anomalies to the explanations of histories. `unmatched` are the same results without explanations. */
export const explainAnomalies = async (
  unmatched: readonly SegmentResult[],
  { explained, runs }: Explanations,
  spec: DeclaredSpec,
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
  const numberOf = (index: number): number => numbers.get(found.indexInHistory(index)) ?? 0;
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
