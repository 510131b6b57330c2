import pLimit from "p-limit";
import { loadModel } from "../../../spec/load/loadModel.ts";
import type { ConcurrencyLimiter } from "../../../tlc/job.ts";
import type { Session } from "../../session/session.ts";

/** Decides which work of `run` happens at the same time. See "How `run` schedules its checks" in architecture.md. */
export interface Schedule {
  readonly session: Session;
  /** The number of systems in progress. */
  readonly systems: number;
  /** Whether the checks of one system may overlap. With `--bail`, their order decides which failure is reported. */
  readonly overlapsChecks: boolean;
  /** Runs a task that validates traces. It keeps its JVMs between requests, so few such tasks run at a time. */
  readonly validating: <T>(session: Session, task: (session: Session) => Promise<T>) => Promise<T>;
}

export const createSchedule = (
  session: Session,
  systemCount: number,
  options: { readonly jobs?: unknown; readonly bail?: boolean },
): Schedule => {
  const { jobs, limiter = (task) => task() } = session;
  // By default, one core is left to this thread. Each further JVM would also have to compile TLC again.
  const shortRuns = options.jobs === undefined ? Math.max(1, jobs - 1) : jobs;
  const createQueue = (): ConcurrencyLimiter => {
    const limit = pLimit(shortRuns);
    return (task) => limit(() => limiter(task));
  };
  // Searches have their own queue, because a driver that waits for TLC keeps all other drivers waiting.
  const [searches, limitValidations] = [createQueue(), pLimit(shortRuns)];
  const limitParsers = pLimit(shortRuns);
  const sharesThread = jobs > 1 && systemCount > 1;
  const overlapsChecks = sharesThread && options.bail !== true;
  return {
    session: {
      ...session,
      shortRunLimiter: createQueue(),
      loadModel: (source) => limitParsers(() => (session.loadModel ?? loadModel)(source)),
      sharesThread,
    },
    // A system spends much of its time waiting for this thread or for TLC. With `--bail`, the first systems have priority.
    systems: overlapsChecks ? 2 * jobs : jobs,
    overlapsChecks,
    validating: (given, task) => limitValidations(() => task({ ...given, shortRunLimiter: searches })),
  };
};

/** Runs two tasks, in this order unless checks may overlap. */
export const runBoth = async <A, B>(
  { overlapsChecks }: Schedule,
  first: () => Promise<A>,
  second: () => Promise<B>,
): Promise<readonly [A, B]> =>
  overlapsChecks ? Promise.all([first(), second()]) : [await first(), await second()];
