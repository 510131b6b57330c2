import { setMaxListeners } from "node:events";
import { mkdirSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { LOGS_DIRECTORY, SCHEDULE_FILE, TIMELINE_FILE } from "../../traces/files/clusterRun.ts";
import { encodeTrace } from "../../traces/format/encode.ts";
import { TRACE_FORMAT, TRACE_VERSION } from "../../traces/format/itf.ts";
import type { Result } from "../../traces/problem.ts";
import { errorCode } from "../common/files.ts";
import { mutantVariable } from "../common/mutantVariable.ts";
import { formatSeconds, pluralize, problemLines } from "../common/text.ts";
import { classifyError, describePlace } from "./clientErrors.ts";
import { Clients } from "./clients.ts";
import { describeTraffic, linkName, type RunEvidence } from "./evidence.ts";
import { FaultInjector, HEAL } from "./faultInjector.ts";
import { readHistory } from "./history.ts";
import { Network } from "./network.ts";
import { describeNetwork, findNetworkDoubt, USE_PRIVATE } from "./networkSummary.ts";
import type { ScheduleSource } from "./options.ts";
import { toPrintable } from "./printable.ts";
import { createWorkDirectory } from "./programs.ts";
import { formatSchedule, parseSchedule, type Schedule, type Step } from "./schedule.ts";
import { DATA_FILE, Servers, type RunContext } from "./servers.ts";
import { ClusterError, hasClients, hasHistory, type Settings } from "./settings.ts";
import { MAX_TIMER_MILLISECONDS } from "../tlc/supervise.ts";
import { callWithin, describeError, describeErrorWithPlace, Timeline } from "./timeline.ts";
import { claimUncaught } from "./uncaught.ts";

export interface RunRequest {
  /** The steps, or a function that chooses them while the cluster runs. */
  readonly schedule: readonly Step[] | Exclude<ScheduleSource, string | readonly string[]>;
  /** A new directory for the history, the logs and the schedule. */
  readonly directory: string;
  /** The name of the TLA+ module, for the header of the history. */
  readonly spec: string;
  readonly seed: number;
  readonly configDir?: string | undefined;
  readonly mutant?: string | undefined;
  /** Whether the directories of the nodes are kept if the run fails or is inconclusive, unless `keepData` says otherwise. */
  readonly keepsFailedData?: boolean;
  readonly signal: AbortSignal;
}

export interface ClusterRun extends Pick<RunEvidence, "faults" | "links"> {
  readonly directory: string;
  /** Undefined if there are no clients, or if they recorded nothing. */
  readonly history: string | undefined;
  readonly logs: string;
  /** The reasons why the run cannot pass. */
  readonly doubts: readonly string[];
  readonly summary: string;
}

const NOTABLE_STALL_MS = 1000;
/** A node that crashes may leave a connection or two without an owner. More show that the servers close them at once. */
const MAX_GUESSES = 2;
const GUESS_INTERVAL_MS = 50;

const RESTARTED = "the run was restarted in a private network, because the proxies could not tell who dialed";
const KEEP_PROXIES = 'if a node needs a service outside the cluster, set network: "proxies"';

/** Ends a run in which the proxies apply faults to the wrong links. */
class UnknownDialers extends Error {}

/** Starts a cluster, runs its clients and a schedule, and leaves no process behind. */
export const runCluster = async (settings: Settings, request: RunRequest): Promise<ClusterRun> => {
  if (process.platform === "win32")
    throw new ClusterError(
      "cluster() does not work on Windows, which cannot pause a process",
      "Run the test in WSL 2 or in a Linux container.",
    );
  try {
    return await runOnce(settings, request);
  } catch (error) {
    if (!(error instanceof UnknownDialers)) throw error;
  }
  const restart = (network: Settings["network"]): Promise<ClusterRun> => {
    const outputs = Array.from({ length: settings.clients }, (_, index) => `c${index + 1}.output.log`);
    for (const name of [LOGS_DIRECTORY, DATA_FILE, ...outputs])
      rmSync(path.join(request.directory, name), { recursive: true, force: true });
    return runOnce({ ...settings, network }, request);
  };
  // A private network always knows the dialer. But the system may forbid it, or a node may need an outside service.
  try {
    const run = await restart("private");
    const doubts = run.doubts.length === 0 ? [] : [...run.doubts, `${RESTARTED}; ${KEEP_PROXIES}`];
    return { ...run, doubts, summary: `${run.summary}; ${RESTARTED}` };
  } catch (error) {
    if (request.signal.aborted) throw error;
    const run = await restart("proxies");
    const [reason = ""] = toPrintable(describeError(error)).split("\n");
    return { ...run, summary: `${run.summary}; an attempt in a private network failed: ${reason}` };
  }
};

const runOnce = async (settings: Settings, request: RunRequest): Promise<ClusterRun> => {
  const directory = path.resolve(request.directory);
  mkdirSync(directory, { recursive: true });
  const ending = new AbortController();
  const signal = AbortSignal.any([request.signal, ending.signal]);
  setMaxListeners(0, signal);
  const work = createWorkDirectory();
  const context: RunContext = {
    settings,
    seed: request.seed,
    directory,
    workDirectory: work.directory,
    configDir: path.resolve(request.configDir ?? "."),
    environment: {
      CONFORMANCE_SEED: String(request.seed),
      ...mutantVariable(request.mutant),
    },
    network: new Network(settings.network === "private"),
    timeline: new Timeline(settings.events),
    signal,
    fail: (error) => ending.abort(error),
  };
  const run = new Run(context, request);
  const release = claimUncaught((error, origin) => run.onUncaught(error, origin === "unhandledRejection"));
  try {
    return await run.execute();
  } finally {
    await context.network.close();
    work.remove();
    release(run.ports);
  }
};

export const scheduleOrThrow = (parsed: Result<Schedule>): Schedule => {
  if (parsed.ok) return parsed.value;
  const lines = parsed.problems.slice(0, 10).flatMap((problem) => problemLines("   ", problem));
  throw new ClusterError(
    ["the schedule is invalid", ...lines].join("\n"),
    "Correct the schedule. docs/reference/clusters.md lists the steps.",
  );
};

class Run {
  readonly #context: RunContext;
  readonly #request: RunRequest;
  readonly #servers: Servers;
  readonly #injector: FaultInjector;
  readonly #started = performance.now();
  /** The steps that a function has chosen so far. */
  readonly #chosen: Step[] = [];
  #clients: Clients | undefined;
  #evidence: Pick<RunEvidence, "faults" | "links"> = { faults: [], links: [] };
  #uncaughtErrors = 0;

  constructor(context: RunContext, request: RunRequest) {
    this.#context = context;
    this.#request = request;
    this.#servers = new Servers(context);
    this.#injector = new FaultInjector(context, this.#servers);
  }

  get ports(): readonly number[] {
    return this.#servers.nodes.flatMap(({ listen }) => Object.values(listen));
  }

  async execute(): Promise<ClusterRun> {
    const { settings, signal } = this.#context;
    const { keepsFailedData = false } = this.#request;
    let run: ClusterRun;
    try {
      run = await this.#writeHistory(await this.#perform());
    } catch (error) {
      const isAbandoned = this.#request.signal.aborted || signal.reason instanceof UnknownDialers;
      if ((settings.keepData ?? keepsFailedData) && !isAbandoned) await this.#servers.keepData();
      throw error;
    }
    if (!(settings.keepData ?? (keepsFailedData && run.doubts.length > 0))) return run;
    return { ...run, summary: `${run.summary}, ${await this.#servers.keepData()}` };
  }

  /**
   * A broken connection is what faults are for: the operation that used it will time out. But a failed request that
   * nobody awaited may have been recorded as a success.
   */
  onUncaught(error: Error, isRejection: boolean): void {
    const { signal, timeline, fail } = this.#context;
    const { kind, culprit } = classifyError(error);
    const isBroken = kind === "lost" || (kind === "other" && errorCode(error) === "ECONNREFUSED");
    const text = `uncaught exception during a run: ${describeError(error)}${describePlace(culprit)}`;
    // At the end of a run, the servers are killed.
    if (signal.aborted ? isBroken || kind === "other" : isBroken && !isRejection) this.#uncaughtErrors += 1;
    else if (signal.aborted) timeline.doubts.push(text);
    else
      fail(
        new ClusterError(
          text,
          'Await each promise of a client, and give each connection a listener for "error".',
        ),
      );
  }

  /** Returns what the summary says about the network. */
  async #perform(): Promise<readonly string[]> {
    const { settings, timeline, signal, fail } = this.#context;
    const watcher = setInterval(() => void this.#checkGuesses().catch(fail), GUESS_INTERVAL_MS);
    let isComplete = false;
    try {
      await this.#servers.open();
      if (hasClients(settings))
        this.#clients = new Clients(this.#context, this.#servers.nodes, this.#request.spec);
      const assignments = [...(this.#clients?.nodes ?? [])].map(([name, node]) => `${name} on ${node}`);
      if (assignments.length > 0) timeline.note(`clients: ${assignments.join(", ")}`);
      this.#clients?.start();
      await this.#runSchedule();
      await this.#injector.execute(HEAL);
      await this.#clients?.finish();
      const facts = await this.#checkNetwork();
      signal.throwIfAborted();
      isComplete = true;
      return facts;
    } catch (error) {
      // The first failure aborts whatever else is waiting.
      throw signal.aborted ? (signal.reason as Error) : error;
    } finally {
      clearInterval(watcher);
      fail(new Error("the run has ended"));
      this.#injector.close();
      // Closing a client may need the network, as the end of a replicated session does.
      await this.#closeClients()
        .then(() => (isComplete ? this.#servers.drain() : undefined))
        .finally(() => this.#servers.close());
      this.#writeSchedule();
    }
  }

  async #closeClients(): Promise<void> {
    const { settings, timeline } = this.#context;
    await this.#clients?.close();
    const close = (): unknown => settings.close?.(this.#servers.nodes);
    // The signal of the run is already aborted.
    await callWithin(settings.timeout, new AbortController().signal, close).catch((error: unknown) =>
      timeline.doubts.push(`close failed: ${describeErrorWithPlace(error)}`),
    );
  }

  /** Abandons the run, unless it already has something to report. */
  async #checkGuesses(): Promise<void> {
    const { settings, network, timeline } = this.#context;
    if (settings.network !== undefined || (await network.call("countGuesses")) <= MAX_GUESSES) return;
    if (timeline.doubts.length + (this.#clients?.ledger.findMistakes().length ?? 0) === 0)
      throw new UnknownDialers();
  }

  async #runSchedule(): Promise<void> {
    const { settings, timeline, signal } = this.#context;
    const { schedule } = this.#request;
    // After a missed step, the later ones would aim at the wrong moment.
    const execute = async (steps: readonly Step[]): Promise<void> => {
      for (const step of steps) if (timeline.doubts.length === 0) await this.#injector.execute(step);
    };
    if (typeof schedule !== "function") return execute(schedule);
    let idleSince = performance.now();
    const step = async (text: string): Promise<void> => {
      const { steps } = scheduleOrThrow(parseSchedule({ text, file: "step" }, settings));
      const ms = Math.round(performance.now() - idleSince);
      this.#chosen.push(
        ...(ms > 0 ? [{ text: `run ${ms}`, action: { kind: "run", ms } } as const] : []),
        ...steps,
      );
      await execute(steps);
      idleSince = performance.now();
    };
    await callWithin(MAX_TIMER_MILLISECONDS, signal, () => schedule(step, this.#servers.nodes));
  }

  async #checkNetwork(): Promise<readonly string[]> {
    const { settings, network, timeline } = this.#context;
    const report = await network.call("report");
    const faults = this.#injector.conclude(report.faults);
    this.#evidence = { faults, links: report.links };
    const doubt = findNetworkDoubt(settings, report, faults);
    if (doubt !== undefined) timeline.doubts.push(doubt);
    const facts = [...describeNetwork(settings, report, faults)];
    const guesses = await network.call("countGuesses");
    const guessed = `${pluralize(guesses, "short connection")} may have had the fault of another link (${USE_PRIVATE})`;
    if (guesses > 0) (timeline.doubts.length > 0 ? timeline.doubts : facts).push(guessed);
    return facts;
  }

  #writeSchedule(): void {
    const { directory, timeline } = this.#context;
    const { schedule } = this.#request;
    const steps = typeof schedule === "function" ? this.#chosen : schedule;
    writeFileSync(path.join(directory, SCHEDULE_FILE), formatSchedule({ steps, repeat: 1 }));
    const lines = [
      ...timeline.entries.map(({ at, text }) => `${new Date(at).toISOString()} ${text}\n`),
      ...this.#evidence.links.map((link) => `link ${linkName(link)}: ${describeTraffic(link)}\n`),
    ];
    writeFileSync(path.join(directory, TIMELINE_FILE), lines.join(""));
  }

  /** A doubt becomes a gap at the end of the history, so that a later `check` of the file cannot pass either. */
  async #writeHistory(networkFacts: readonly string[]): Promise<ClusterRun> {
    const { settings, directory, timeline } = this.#context;
    const { doubts } = timeline;
    const recorded =
      this.#clients && hasHistory(settings) ? await readHistory(this.#clients.directory) : undefined;
    const facts = [formatSeconds(performance.now() - this.#started), ...networkFacts];
    if (this.#uncaughtErrors > 0) facts.push(pluralize(this.#uncaughtErrors, "uncaught connection error"));
    if (this.#servers.restarts > 0)
      facts.push(`${pluralize(this.#servers.restarts, "restart")} after an exit`);
    // A mistake comes first, because it is often the cause of the other doubts.
    doubts.unshift(...(this.#clients?.ledger.findMistakes() ?? []));
    if (recorded !== undefined && this.#clients !== undefined) {
      const { ledger } = this.#clients;
      facts.unshift(...ledger.describeCounts(recorded));
      if (recorded.longestStallMs > NOTABLE_STALL_MS)
        facts.push(`no operation had a response for ${formatSeconds(recorded.longestStallMs)}`);
      doubts.push(...ledger.findOmissions(recorded, settings.minOperations, timeline.hadFaultSince(0)));
    }
    const logs = path.join(directory, LOGS_DIRECTORY);
    const run = {
      ...this.#evidence,
      directory,
      logs,
      doubts: doubts.map(toPrintable),
      summary: facts.join(", "),
    };
    if (recorded === undefined || recorded.events.length === 0) return { ...run, history: undefined };
    const details = Object.fromEntries(
      [...(this.#clients?.nodes ?? [])].map(([client, node]) => [`node of ${client}`, node]),
    );
    const header = {
      format: TRACE_FORMAT,
      version: TRACE_VERSION,
      spec: this.#request.spec,
      ...(recorded.constants && { constants: recorded.constants }),
      producer: { name: "tla-conformance/record", seed: this.#request.seed, details },
      timeline: timeline.entries,
    } as const;
    const events = recorded.events.map((event) => ({ line: event.seq + 1, event }));
    const [reason] = run.doubts[0]?.split("\n") ?? [];
    const history = path.join(directory, "history.ndjson");
    writeFileSync(
      history,
      encodeTrace({
        header,
        events,
        ...(reason !== undefined && { gap: { line: events.length + 2, reason, skipped: 0 } }),
      }),
    );
    return { ...run, history };
  }
}
