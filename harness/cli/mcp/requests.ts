import { pluralize, truncateText, errorToString } from "../../common/text.ts";
import type { CommandContext } from "../session/options.ts";
import type { ToolResponse } from "./responses.ts";
import type { ToolArguments } from "./inputs.ts";
import type { Tool } from "./tools.ts";

interface ToolRequest extends Pick<Tool, "name" | "handle"> {
  readonly args: ToolArguments;
}

/** The client that is waiting for a response, and that may cancel its request. */
type Client = Pick<CommandContext, "signal" | "progress">;

export type RequestHandler = (request: ToolRequest, client: Client) => Promise<ToolResponse>;

/** The work for one request. It is retained until a client has received its response. */
interface Job {
  readonly startTime: number;
  readonly response: Promise<ToolResponse>;
  readonly stop: () => void;
  readonly clients: Set<Client>;
  /** The most recent progress messages. */
  readonly progressLines: string[];
}

/**
 * How long to wait before returning an interim response. By default, clients time out after a minute or more.
 */
const RESPONSE_DEADLINE_MS = 45_000;
const [MAX_PROGRESS_LINES, MAX_CHANGED_FILES, MAX_JOBS] = [5, 5, 20];

/**
 * Creates a request handler that always responds before the client times out. If the work takes longer, TLC
 * keeps running, and repeating the same request returns the result later. The work stops only if the request
 * is explicitly cancelled.
 */
export const createRequestHandler = ({
  context,
  changedSince,
  deadlineMs = RESPONSE_DEADLINE_MS,
}: {
  readonly context: Pick<CommandContext, "env" | "signal">;
  /** Returns the files that were modified after the given time. */
  readonly changedSince: (time: number) => Promise<readonly string[]>;
  readonly deadlineMs?: number;
}): RequestHandler => {
  const jobs = new Map<string, Job>();
  return async (request, client) => {
    const key = JSON.stringify([request.name, request.args]);
    const existingJob = jobs.get(key);
    const job = existingJob ?? startJob(request, context);
    jobs.set(key, job);
    // Evict the oldest jobs, whose responses were never collected.
    for (const oldKey of [...jobs.keys()].slice(0, -MAX_JOBS)) jobs.delete(oldKey);
    job.clients.add(client);
    const response = await Promise.race([job.response, waitForDeadline(deadlineMs, client.signal)]);
    job.clients.delete(client);
    if (response === "deadlineExceeded") return interimResponse(request, job);
    if (response === "cancelled") {
      if (job.clients.size === 0 && !hasTimedOut(client.signal)) {
        jobs.delete(key);
        job.stop();
      }
      return { text: "cancelled", data: {}, isError: true };
    }
    if (jobs.get(key) === job) jobs.delete(key);
    return existingJob === undefined
      ? response
      : withStalenessWarning(response, job, await changedSince(job.startTime));
  };
};

const startJob = (
  { args, handle }: ToolRequest,
  { env, signal: shutdownSignal }: Pick<CommandContext, "env" | "signal">,
): Job => {
  const controller = new AbortController();
  const clients = new Set<Client>();
  const progressLines: string[] = [];
  const progress = (message: string): void => {
    progressLines.push(message.trim());
    progressLines.splice(0, progressLines.length - MAX_PROGRESS_LINES);
    for (const client of clients) client.progress(message);
  };
  return {
    startTime: Date.now(),
    response: handle(args, {
      env,
      progress,
      signal: AbortSignal.any([controller.signal, shutdownSignal]),
    }).catch((error: unknown) => ({ text: errorToString(error), data: {}, isError: true })),
    stop: () => controller.abort(),
    clients,
    progressLines,
  };
};

const waitForDeadline = (
  deadlineMs: number,
  signal: AbortSignal,
): Promise<"deadlineExceeded" | "cancelled"> =>
  new Promise((resolve) => {
    const timer = setTimeout(() => resolve("deadlineExceeded"), deadlineMs);
    timer.unref();
    const cancel = (): void => {
      clearTimeout(timer);
      resolve("cancelled");
    };
    if (signal.aborted) cancel();
    else signal.addEventListener("abort", cancel, { once: true });
  });

/** Returns whether a request was cancelled because the client timed out. Such a client is likely to retry. */
const hasTimedOut = ({ reason }: AbortSignal): boolean => /time[d-]?[ -]?out/i.test(errorToString(reason));

const interimResponse = ({ name, args }: ToolRequest, { startTime, progressLines }: Job): ToolResponse => {
  const callText = `${name} ${truncateText(JSON.stringify(args))}`;
  return {
    text: [
      `still running after ${formatElapsed(startTime)}. To get the result, repeat the same call: ${callText}`,
      ...(progressLines.length === 0
        ? ["waiting for an earlier call to finish"]
        : ["progress so far:", ...progressLines]),
    ].join("\n"),
    data: { verdict: null, isFinished: false },
  };
};

/** Adds a warning to a delayed response if files have changed since its job started. */
const withStalenessWarning = (
  response: ToolResponse,
  { startTime }: Job,
  changedFiles: readonly string[],
): ToolResponse => {
  if (changedFiles.length === 0) return response;
  const suffix =
    changedFiles.length > MAX_CHANGED_FILES ? ` and ${changedFiles.length - MAX_CHANGED_FILES} more` : "";
  const note = `This result is based on the files as they were ${formatElapsed(startTime)} ago. Changed since then: ${changedFiles.slice(0, MAX_CHANGED_FILES).join(", ")}${suffix}. Repeat the call for an up-to-date result.`;
  return { ...response, text: `${note}\n${response.text}`, data: { ...response.data, isOutdated: true } };
};

const formatElapsed = (startTime: number): string =>
  pluralize(Math.round((Date.now() - startTime) / 1000), "second");
