import type { Trace } from "../../../traces/format/trace.ts";
import { success, type Problem, type Result } from "../../../traces/problem.ts";
import { toTrace, type TraceTable } from "../../../traces/table/traceTable.ts";
import { createYielder } from "../../common/createYielder.ts";
import { fileSize } from "../../common/files.ts";
import type { RunFilter } from "../../common/shard.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { type FileGroup, inputOf, isTrace, type ReadLogs, isFile, type RunInput } from "../read/run.ts";
import {
  EVENT_BYTES,
  openFileSource,
  toLogSource,
  toTraceSource,
  type TraceSource,
  withHeader,
  withItfChoices,
} from "./traceSource.ts";
import { fromAuthoredTrace } from "../convert/authoredForms.ts";
import { classifyFiles } from "../read/fileKind.ts";
import type { mergeInput } from "./mergedRuns.ts";
import { withEventObjects, withEventTable, type ListedTrace } from "../../../traces/table/eventTable.ts";

/** Says where a source comes from. */
export interface Origin {
  /** The input. If its logs have several runs, each of them has this input. */
  readonly run: RunInput;
  /** The events, unless the source reads them from a file in line order. */
  readonly trace?: ListedTrace;
  /** The logs that were merged into `trace`. */
  readonly logs?: FileGroup;
  /** If the logs have several runs, the index of this one, counting those of other shards. */
  readonly position?: number | undefined;
}

type MergedRuns = Awaited<ReturnType<typeof mergeInput>> & { readonly logs: FileGroup };

/** The only run of a file whose lines are its steps. */
type KeptFile =
  { readonly source: TraceSource } | { readonly trace: ListedTrace; readonly digest: string | undefined };

/** The runs of the inputs that have been read. A reader that finds an input here does not read it. */
export type AssembledInputs = Map<RunInput, KeptFile | MergedRuns>;

export interface ReadOptions {
  /** The runs of the inputs that have logs. */
  readonly converted?: ReadonlyMap<RunInput, ReadLogs> | undefined;
  readonly signal?: AbortSignal | undefined;
  readonly assembled?: AssembledInputs | undefined;
  /** Returns the scan of a file that was read while the spec was loading. */
  readonly takeScan?: (file: string) => Promise<Result<TraceTable>> | undefined;
  /** Selects the runs of this shard. */
  readonly ownsRun?: RunFilter | undefined;
  /** Receives each run that is read into memory, as it was logged, and the spec that it needs. */
  readonly onRead?: ((trace: ListedTrace, spec: DeclaredSpec) => void) | undefined;
}

export type Entry = readonly [TraceSource, Origin];

/** Sources that are prepared on demand. */
export interface Sources {
  readonly entries: AsyncIterable<Entry> | Iterable<Entry>;
  /** Their approximate total size. */
  readonly bytes: number;
}

type MergedOrigin = Origin & { readonly trace: ListedTrace };

/**
 * Turns runs into sources for the search. Only reading a file shows whether its line order is its step order, so
 * call `readFiles` first, and `readMerged` when its sources are exhausted.
 */
export class RunReader {
  /** The problems of the runs that have no source. */
  readonly errors: Problem[] = [];
  readonly warnings: Problem[] = [];
  /** The number of traces. It changes when logs are merged, because they can have any number of runs. */
  count: number;
  /** The number of traces that were not read because of an interruption. */
  unreadCount = 0;
  readonly #runs: readonly RunInput[];
  readonly #options: ReadOptions;
  readonly #concurrentFiles = new Map<string, ReadLogs | undefined>();

  constructor(runs: readonly RunInput[], options: ReadOptions) {
    this.#runs = runs;
    this.#options = options;
    this.count = runs.length;
  }

  /** Reads the files whose line order is their step order. ITF files need the returned spec. */
  async readFiles(loadedSpec: DeclaredSpec): Promise<Sources & { readonly spec: DeclaredSpec }> {
    const { signal, takeScan, ownsRun, onRead, assembled, converted } = this.#options;
    const files = this.#runs.filter(isFile);
    const kinds = new Map(await classifyFiles(files.filter((file) => !converted?.has(file))));
    const hasItf = [...kinds.values()].some((kind) => kind.ok && kind.value === "itf");
    const spec = hasItf ? withItfChoices(loadedSpec) : loadedSpec;
    const bytes = files.reduce((sum, file) => sum + fileSize(file), 0);
    const open = async (file: string): Promise<Result<TraceSource | undefined>> => {
      const known = assembled?.get(file);
      if (known !== undefined && "logs" in known) {
        this.#concurrentFiles.set(file, undefined);
        return success(undefined);
      }
      const logs = converted?.get(file);
      const opened =
        (known && reopenSource(known, spec)) ??
        (logs && toLogSource(logs, spec)) ??
        (await openFileSource(file, spec, { kind: kinds.get(file), prefetched: takeScan?.(file), signal }));
      if (!opened.ok) return opened;
      if ("table" in opened.value) {
        if (ownsRun?.(undefined, file) === false) return success(undefined);
        const { logged } = opened.value;
        if ((known ?? logs) === undefined) assembled?.set(file, keepSource(opened.value));
        if (logged) onRead?.(fromAuthoredTrace(withHeader(logged, spec), spec), spec);
        return success(opened.value);
      }
      this.#concurrentFiles.set(file, opened.value);
      return success(undefined);
    };
    const origins = files.map((run) => ({ run }));
    return { spec, bytes, entries: this.#prepare(origins, ({ run }) => open(run)) };
  }

  /** Reads all other runs into memory, and orders their events. Returns undefined if there are none. */
  async readMerged(spec: DeclaredSpec): Promise<Sources | undefined> {
    const runs = this.#runs.filter((run) => !isFile(run) || this.#concurrentFiles.has(run));
    if (runs.length === 0) return undefined;
    // Most checks do not need to merge logs.
    const { mergeInput, withOrder } = await import("./mergedRuns.ts");
    const origins: MergedOrigin[] = [];
    for (const run of runs) {
      if (isTrace(run)) {
        const trace = withOrder(run, spec);
        if (trace.ok) origins.push({ run, trace: trace.value });
        else this.errors.push(...trace.problems);
        continue;
      }
      const { assembled, ownsRun } = this.#options;
      let merged = assembled?.get(run);
      if (merged === undefined || !("logs" in merged)) {
        const read = this.#take(run);
        merged = { ...(await mergeInput(read, spec, ownsRun)), logs: inputOf(read) };
        if (isFile(run) || !("logs" in run)) assembled?.set(run, merged);
      }
      const { traces, problems, warnings, positions, logs } = merged;
      for (const trace of traces) origins.push({ run, trace, logs, position: positions.get(trace.file) });
      this.errors.push(...problems);
      this.warnings.push(...warnings);
    }
    for (const { trace } of origins) this.#options.onRead?.(trace, spec);
    this.count += origins.length - runs.length;
    return {
      bytes: origins.reduce((sum, { trace }) => sum + trace.events.length * EVENT_BYTES, 0),
      entries: this.#prepare(origins, ({ trace }) => Promise.resolve(toTraceSource(trace, spec))),
    };
  }

  /** Returns a run with its logs, if they have been read. */
  #take(run: Exclude<RunInput, Trace>): FileGroup | ReadLogs {
    if (!isFile(run)) return this.#options.converted?.get(run) ?? run;
    const opened = this.#concurrentFiles.get(run) ?? { files: [run] };
    this.#concurrentFiles.delete(run);
    return opened;
  }

  async *#prepare<From extends Origin>(
    origins: readonly From[],
    open: (origin: From) => Promise<Result<TraceSource | undefined>>,
  ): AsyncGenerator<Entry> {
    const { signal } = this.#options;
    const yieldToEventLoop = createYielder();
    for (const [index, origin] of origins.entries()) {
      const source = await open(origin).catch((error: unknown) => {
        if (signal?.aborted !== true) throw error;
      });
      await yieldToEventLoop();
      if (source === undefined || signal?.aborted === true) {
        this.unreadCount += origins.length - index;
        return;
      }
      if (!source.ok) this.errors.push(...source.problems);
      else if (source.value !== undefined) yield [source.value, origin];
    }
  }
}

/** A source with event objects is prepared again for each use, because a command may read any number of files. */
const keepSource = (source: TraceSource): KeptFile =>
  source.logged === undefined ? { source } : { trace: withEventTable(source.logged), digest: source.digest };

const reopenSource = (kept: KeptFile, spec: DeclaredSpec): Result<TraceSource> => {
  if ("source" in kept) return success(kept.source);
  const source = toTraceSource(kept.trace, spec);
  return source.ok ? success({ ...source.value, digest: kept.digest }) : source;
};

/** Returns the runs of a `RunReader` in memory, as they were logged: all of them, or only the one with a name. */
export const readRuns = async (
  runs: readonly RunInput[],
  spec: DeclaredSpec,
  kept?: Pick<ReadOptions, "converted" | "assembled">,
  name?: string,
): Promise<{ readonly traces: readonly Trace[]; readonly problems: readonly Problem[] }> => {
  const traces: Trace[] = [];
  const onRead = (trace: ListedTrace): void => {
    if (name === undefined || trace.file === name) traces.push(withEventObjects(trace));
  };
  const reader = new RunReader(runs, { ...kept, onRead });
  for await (const [source] of (await reader.readFiles(spec)).entries)
    if (source.logged === undefined) onRead(withHeader(toTrace(source), spec));
  await reader.readMerged(spec);
  return { traces, problems: reader.errors };
};
