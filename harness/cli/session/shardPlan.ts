import path from "node:path";
import { groupBy } from "../../../traces/groupBy.ts";
import { fileSize, realPath, sha256OfFile } from "../../common/files.ts";
import {
  selectShardItems,
  shardOfKey,
  SINGLE_SHARD,
  type RunFilter,
  type Shard,
} from "../../common/shard.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import type { Project } from "../config/project.ts";
import { withoutCopyDirectory } from "./blob.ts";
import type { Runs } from "./groupRuns.ts";
import type { CommonOptions } from "./options.ts";

/** The name of the digest that only shards which split a log by key have. */
export const KEY_DIGEST = "config file";

/** A file, or several files that are read together. */
type Input = Runs[number];

/**
 * The work of one shard of `check`. Each input has one owner, chosen to balance the sizes. Only reading a log shows
 * whether it names runs, so every shard reads it: a named run belongs to the shard of its key, and an unnamed run to
 * the owner of the log. Each shard therefore also sees every loss that may concern its runs.
 */
export class ShardPlan {
  /** The inputs that this shard reads. */
  readonly runs: Runs;
  /** Whether a log has named a run so far. All shards agree on this once they have read their inputs. */
  private isSplitByKey = false;
  private readonly shard: Shard;
  private readonly copyDirectory: string | undefined;
  /** For each file that all shards read, whether this shard is the owner. */
  private readonly sharedFiles: ReadonlyMap<string, boolean>;

  constructor(
    { shard = SINGLE_SHARD, copyDirectory }: CommonOptions,
    inputs: Runs,
    owned: ReadonlySet<Input>,
    shared: ReadonlySet<Input>,
  ) {
    this.shard = shard;
    this.copyDirectory = copyDirectory;
    this.runs = inputs.filter((input) => owned.has(input) || shared.has(input));
    this.sharedFiles = new Map(
      [...shared].flatMap((input) => filesOf(input).map((file) => [file, owned.has(input)] as const)),
    );
  }

  readonly ownsRun: RunFilter = (name, file) => {
    const isOwner = this.sharedFiles.get(file);
    if (isOwner === undefined || name === undefined) return isOwner ?? true;
    this.isSplitByKey = true;
    return shardOfKey(name, this.shard.of) === this.shard.index;
  };

  /**
   * Returns the digests that `merge` compares, given the files of all shards. Call it after the check. Shards that
   * split a log by key must also have the same config file, because its `fromLog` determines the keys.
   */
  async inputDigests(files: readonly string[], { declaredIn }: Project): Promise<Record<string, string>> {
    const traces = await hashFiles(files, this.copyDirectory);
    if (!this.isSplitByKey) return { traces };
    return { traces, [KEY_DIGEST]: await hashFiles(declaredIn.file == null ? [] : [declaredIn.file]) };
  }

  /** Returns the project without the entries of `mustReject` whose run another shard checks. */
  withOwnNegativeRuns(project: Project): Project {
    if (project.mustReject === undefined) return project;
    const sharedFiles = new Set([...this.sharedFiles.keys()].map(realPath));
    const { index, of } = this.shard;
    const mustReject = project.mustReject.filter(
      ({ file, run = "" }) => !sharedFiles.has(realPath(file)) || shardOfKey(run, of) === index,
    );
    return { ...project, mustReject };
  }
}

const filesOf = (input: Input): readonly string[] => (typeof input === "string" ? [input] : input.files);

/** The fixed cost of a trace for balancing shards, expressed in bytes of trace data. */
const TRACE_OVERHEAD_BYTES = 1000;

/** Divides the inputs of `check`. The result is the same on every machine that has the same files. */
export const planShard = async (
  inputs: Runs,
  project: Project,
  options: CommonOptions,
): Promise<ShardPlan> => {
  const { shard = SINGLE_SHARD, copyDirectory } = options;
  if (shard.of === 1) return new ShardPlan(options, inputs, new Set(inputs), new Set());
  const items = inputs.map((input) => ({
    input,
    name: filesOf(input)
      .map((file) => portablePath(file, copyDirectory))
      .join("\0"),
    size: filesOf(input).reduce((sum, file) => sum + fileSize(file), TRACE_OVERHEAD_BYTES),
  }));
  const owned = selectShardItems(items, shard).map(({ input }) => input);
  return new ShardPlan(options, inputs, new Set(owned), await findSharedInputs(inputs, project));
};

/** Returns the inputs that may be split by key. */
const findSharedInputs = async (
  inputs: Runs,
  { declarations, mustReject = [] }: Project,
): Promise<ReadonlySet<Input>> => {
  const shared = new Set<Input>();
  const allFiles = inputs.flatMap(filesOf);
  // `fromRun` derives the events from all records at once, which each shard would have to repeat.
  if (declarations.conversion === "fromRun" || declarations.conversion === undefined) return shared;
  const { areLogs } = await import("../../check/read/fileKind.ts");
  // An entry without `run` claims that its log has a single run, which only a shard with the whole log can check.
  const wholeLogs = new Set(
    mustReject.flatMap(({ file, run }) => (run === undefined ? [realPath(file)] : [])),
  );
  const uses = groupBy(allFiles, (file) => file);
  for (const input of inputs) {
    const files = filesOf(input);
    // `ownsRun` identifies an input by any of its files.
    if (files.some((file) => uses.get(file)?.length !== 1 || wholeLogs.has(realPath(file)))) continue;
    for (const file of files) if (!shared.has(input) && (await areLogs([file]))) shared.add(input);
  }
  return shared;
};

/** Returns a relative path that is the same on every machine with the same project layout. */
const portablePath = (file: string, copyDirectory?: string): string =>
  path.relative(process.cwd(), withoutCopyDirectory(file, copyDirectory)).replaceAll(path.sep, "/");

/** Hashes the names and contents of files. The digest is equal on all machines that have the same files. */
export const hashFiles = async (files: readonly string[], copyDirectory?: string): Promise<string> => {
  const lines: string[] = [];
  for (const file of files)
    lines.push(`${portablePath(file, copyDirectory)} ${await sha256OfFile(file).catch(() => "unreadable")}`);
  return sha256(lines.join("\n"));
};
