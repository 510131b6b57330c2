import { GivenUp, type ReplayDriver } from "./driver.ts";
import { DriverError, PromiseError } from "./driverFile/driverContext.ts";
import { takeEdge, type TakenEdge } from "./edge.ts";
import { judgeForbidden } from "./forbidden.ts";
import { judgeInitial, type Engine, type ReplayPoint } from "./judge.ts";
import { lastState, type AskedPath } from "./walk.ts";
import type { ReplayWhy } from "./replayReport.ts";

/**
 * Follows a path and returns why its last step fails: nothing when it does not fail, null when something else fails
 * before, or when the driver cannot follow it any more: what was found counts all the same. A path without steps is about its initial state.
 */
export const reasonsAtEnd = <World>(engine: Engine<World>, path: AskedPath): readonly ReplayWhy[] | null =>
  unlessEnded(() => reasonsAfter(engine, path));

/** The same with a new program, as the command for that path will have. Its last step also gets the blame for a late failure. */
export const reasonsAnew = <World>(engine: Engine<World>, path: AskedPath): readonly ReplayWhy[] | null => {
  engine.driver.renew?.();
  const why = reasonsAtEnd(engine, path);
  return why?.length === 0 ? unlessEnded(() => lateReasons(engine)) : why;
};

/** A program may take long to start: no new one is started after this time. */
export const FRESH_MS = 3000;

/** The paths at whose end nothing fails in a new program. The driver may be of no use afterwards. */
export const passingAlone = <World>(
  { graph, driver }: Engine<World>,
  paths: readonly AskedPath[],
): ReadonlySet<AskedPath> => {
  const until = performance.now() + FRESH_MS;
  const passing = <Any>(fresh: ReplayDriver<Any>): readonly AskedPath[] =>
    paths.filter(
      (path, place) =>
        (place === 0 || performance.now() < until) &&
        reasonsAnew({ graph, driver: fresh }, path)?.length === 0,
    );
  return new Set(paths.length === 0 ? [] : (driver.withCopy?.(passing) ?? passing(driver)));
};

export const lateReasons = <World>({ driver }: Engine<World>): readonly ReplayWhy[] => {
  const failed = driver.lateFailure?.() ?? null;
  return failed === null ? [] : [{ kind: "failed", reason: `the implementation ${failed}` }];
};

const unlessEnded = (reasons: () => readonly ReplayWhy[] | null): readonly ReplayWhy[] | null => {
  try {
    return reasons();
  } catch (error) {
    const isAsynchronous = error instanceof PromiseError;
    if (error instanceof GivenUp || (error instanceof DriverError && !isAsynchronous)) return null;
    throw error;
  }
};

const reasonsAfter = <World>(engine: Engine<World>, path: AskedPath): readonly ReplayWhy[] | null => {
  const { graph, driver } = engine;
  const { start, edges, forbidden } = path;
  const before = graph.stateOf(start);
  const world = driver.initial(before);
  const initial = judgeInitial(driver, world, before);
  let place: ReplayPoint<World> | null = initial.length === 0 ? { world, before } : null;
  for (const [index, edge] of edges.entries()) {
    if (place === null) return null;
    const { outcome, next }: TakenEdge<World> = takeEdge(engine, place, edge);
    const isLast = forbidden === null && index === edges.length - 1;
    if (isLast) return outcome.kind === "different" ? outcome.why : [];
    place = outcome.kind === "different" || outcome.kind === "unobserved" ? null : next();
  }
  if (forbidden === null) return initial;
  if (place === null) return null;
  const outcomes = judgeForbidden(engine, { ...place, state: lastState(graph, path), label: forbidden });
  return outcomes.flatMap((outcome) => (outcome.kind === "forbidden" ? [outcome.why] : []));
};
