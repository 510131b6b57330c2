import { closeSync, openSync, readSync } from "node:fs";
import { readFile } from "node:fs/promises";
import path from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { failure, success, type Result } from "../../../traces/problem.ts";
import type { Trace } from "../../../traces/format/trace.ts";
import { isItfFile, isTraceStart } from "../../../traces/files/fileStart.ts";
import { isObject } from "../../../traces/format/jsonValue.ts";
import type { RecordCounts } from "../../../traces/logs/logEvent.ts";
import { parseJson } from "../../../traces/format/parseJson.ts";
import { MANY_RUNS } from "../../check/decide/shownRuns.ts";
import { tryOrNull, fileSize, packageVersion } from "../../common/files.ts";
import { createIgnoredDirectory } from "../../common/ignoredDirectory.ts";
import { hasNotations, loadedNotations } from "../../common/notation.ts";
import { removeOutput } from "../../common/outputFiles.ts";
import type { ReportSources } from "../../report/behaviour/caseBehaviour.ts";
import type { Case } from "../../report/cases/case.ts";
import { checkReportsIn } from "../../report/report.ts";
import type { Reporter } from "../../report/reporter.ts";
import { formatShard, SINGLE_SHARD } from "../../common/shard.ts";
import { sha256 } from "../../tlc/cache/store.ts";
import { quoteCommand } from "../../common/text.ts";
import { REPORT_KINDS } from "./outputKinds.ts";
import { DEFAULT_OUT_DIR } from "./runDirectory.ts";
import { keepLines, listCitedLines, withoutQuotes } from "./citedLines.ts";
import { selectEmbeddedRuns } from "./embeddedRuns.ts";
import { packOutcomes, unpackOutcomes } from "./sharedOutcomes.ts";
import { upgradeFindings } from "../../migrations/upgradeFindings.ts";
import {
  toFlag,
  type BlobRequest,
  type CommandResult,
  type CommonOptions,
  type ShardResult,
  type ReadFile,
} from "./options.ts";

// A blob is a file that holds the result of one shard, for the `merge` command to combine with the others. A
// command first determines which file to write (`prepareBlob`), the reporters write it (`encodeBlob`), and
// `merge` reads it (`openBlob`).

/**
 * Returns the blob that `--shard` or the `blob` reporter requests, or undefined if neither does. Deletes any
 * existing file, so that a stale result cannot be mistaken for this one if the command never finishes.
 */
export const prepareBlob = async (
  command: string,
  paths: readonly string[],
  options: CommonOptions,
): Promise<BlobRequest | undefined> => {
  const { shard = SINGLE_SHARD, outDir, reporter = [], copyDirectory } = options;
  const explicitFile = reporter.find(({ name }) => name === "blob")?.file;
  if (options.shard === undefined && explicitFile === undefined) return undefined;
  const commandArgs = [
    command,
    ...paths.map((file) => withoutCopyDirectory(file, copyDirectory)),
    ...toCanonicalArguments(options),
  ];
  // The name includes a hash of the command line, because several commands may write shards to one directory.
  const name = `${command}-${sha256(commandArgs.join("\0")).slice(0, 6)}-${shard.index}-of-${shard.of}.blob`;
  const file = explicitFile ?? path.join(outDir ?? DEFAULT_OUT_DIR, "shards", name);
  // If the directory cannot be created, the reporter says so.
  if ((explicitFile ?? outDir) === undefined)
    await createIgnoredDirectory(path.dirname(file)).catch(() => undefined);
  await remove(file);
  return { shard, words: commandArgs, file, copyDirectory };
};

/** Replaces the paths of saved streams in a text with their names, such as `stdin.log`. */
export const withoutCopyDirectory = (text: string, copyDirectory: string | undefined): string =>
  copyDirectory === undefined ? text : text.replaceAll(`${copyDirectory}${path.sep}`, "");

/** Deletes a stale blob for a command that cannot be sharded. */
export const removeBlob = async ({ reporter = [] }: CommonOptions): Promise<void> => {
  const { file } = reporter.find(({ name }) => name === "blob") ?? {};
  if (file !== undefined) await remove(file);
};

const remove = (file: string): Promise<void> => removeOutput({ file, kind: REPORT_KINDS.blob });

/** The options that control how a result is computed or where it is written, but do not affect the result. */
const RESULT_NEUTRAL_OPTIONS: ReadonlySet<string> = new Set([
  ...["shard", "reporter", "json", "compact", "outDir", "lcov", "witness", "verbose"],
  ...["jobs", "timeout", "memory", "cache", "advice", "tla2tools", "copyDirectory"],
]);

const toCanonicalArguments = (options: object): readonly string[] =>
  Object.entries(options)
    .filter(([name, value]) => !RESULT_NEUTRAL_OPTIONS.has(name) && value !== undefined)
    .toSorted(([left], [right]) => (left < right ? -1 : 1))
    .flatMap(([name, value]: readonly [string, unknown]) => [
      toFlag(name),
      ...(value === true ? [] : [value].flat().map(String)),
    ]);

/** Returns the blob reporters to run. A command that was interrupted or failed to start writes no blob. */
export const blobReporters = (
  { shardResult, json }: CommandResult,
  reporters: readonly Reporter[],
): readonly Reporter[] => {
  if (shardResult !== undefined)
    return shardResult === null ? [] : [{ name: "blob", file: shardResult.file }];
  return json.verdict === null ? [] : reporters.filter(({ name }) => name === "blob");
};

/** Returns the lines that tell the user where the blob is and how to combine it with the others. */
export const mergeHintLines = ({ shardResult }: CommandResult): readonly string[] => {
  if (shardResult == null) return [];
  const { shard, file } = shardResult;
  if (shard.of === 1) return [`result for merge-shards: ${file}`];
  const mergeCommand = quoteCommand(["npx", "tla-conformance", "merge-shards", path.dirname(file)]);
  return [
    `shard ${formatShard(shard)}: ${file}`,
    `  when all ${shard.of} shards have finished, run: ${mergeCommand}`,
  ];
};

/**
 * The first line of a blob, which is uncompressed JSON. It is followed by the body and the embedded files,
 * each compressed with gzip.
 */
interface BlobHeader {
  /** The format name. It starts with `BLOB_FORMAT`, and later versions may add a suffix. */
  readonly format: string;
  /** The version of tla-conformance that wrote the blob. It is used only in messages. */
  readonly tool: string;
  /** The working directory of the command. */
  readonly root: string;
  /** The size of the compressed body in bytes. */
  readonly body: number;
  /** The SHA-256 digest of everything after this line. */
  readonly digest: string;
}

/**
 * Later versions must be able to read the blobs that this version writes. Keys may be added to the body if
 * readers can do without them. For any other change, append a version number here and keep reading the old
 * format.
 */
const BLOB_FORMAT = "tla-conformance-blob";

/** The format of a result with `totals`, which earlier versions would ignore. Its runs may share their outcomes. */
const FOLDED_FORMAT = `${BLOB_FORMAT}-2`;

interface BlobBody {
  readonly part: ShardResult;
  /** The name and compressed size of each embedded file, in the order in which they are stored. */
  readonly files: readonly (readonly [name: string, bytes: number])[];
  /** The number of files that were omitted because of the size limit. */
  readonly leftOut: number;
  /** The saved notations of the translated specs. */
  readonly notations?: readonly unknown[] | undefined;
}

const MIB = 1024 * 1024;

/** The limits in compressed bytes, for conforming traces and for all other files that reports show. */
const EMBED_LIMITS = { conforming: 64 * MIB, others: 512 * MIB };

/**
 * Encodes a result together with the files that its reports show, so that `merge` can produce the reports on
 * another machine.
 */
export const encodeBlob = async (
  result: CommandResult,
  read: ReadFile,
  { traceOf }: Pick<ReportSources, "traceOf">,
  cases: readonly Case[] = [],
): Promise<Buffer> => {
  const { json, text, exitCode } = result;
  const unshardedResult: ShardResult = {
    shard: SINGLE_SHARD,
    words: [json.command],
    input: {},
    found: { kind: "result", json, text, exitCode },
  };
  const copyDirectory = result.shardResult?.copyDirectory;
  const { traces, conforming, others, logs, omittedRunCount } = await listReportFiles(result, read, cases);
  const readContent = createContentReader(result, { traces, logs }, read, traceOf);
  const groups = [
    await packFiles(others, EMBED_LIMITS.others, readContent),
    await packFiles(conforming, EMBED_LIMITS.conforming, readContent),
  ];
  const contents = groups.flatMap(({ files }) => files);
  const part = result.shardResult ?? unshardedResult;
  const packed = packOutcomes(part.found);
  const body = gzipSync(
    toPortableJson(
      {
        part: { ...part, found: packed ?? part.found },
        files: contents.map(
          ({ name, bytes }) =>
            [path.resolve(withoutCopyDirectory(name, copyDirectory)), bytes.length] as const,
        ),
        leftOut: groups.reduce((sum, group) => sum + group.omittedFileCount, omittedRunCount),
        notations: hasNotations() ? loadedNotations().map(({ saved }) => saved) : undefined,
      } satisfies BlobBody,
      copyDirectory,
    ),
  );
  const payload = Buffer.concat([body, ...contents.map(({ bytes }) => bytes)]);
  const header: BlobHeader = {
    format: packed ? FOLDED_FORMAT : BLOB_FORMAT,
    tool: packageVersion(),
    root: process.cwd(),
    body: body.length,
    digest: sha256(payload),
  };
  return Buffer.concat([Buffer.from(`${JSON.stringify(header)}\n`), payload]);
};

/** Returns a function that reads what a blob stores of a file. */
const createContentReader = (
  { json, shardResult }: CommandResult,
  { traces, logs }: Record<"traces" | "logs", ReadonlySet<string>>,
  read: ReadFile,
  traceOf: ReportSources["traceOf"],
) => {
  let cited: ReturnType<typeof listCitedLines> | undefined;
  return async (name: string): Promise<Buffer | null> => {
    const content = read(name);
    const isTrace = content !== null && isTraceStart(content.toString("utf8", 0, 1024));
    const excerpt = async (): Promise<Buffer | null> =>
      content === null || isTrace || isItfFile(name)
        ? content
        : keepLines(
            content,
            (await (cited ??= listCitedLines(json, traces, traceOf))).get(path.resolve(name)),
          );
    if (!traces.has(name)) return logs.has(name) ? excerpt() : content;
    if (isTrace && !content.includes('"began":')) return content;
    // Embed the decoded trace for a log, a merged run or a history. Only this machine knows the events and
    // their order.
    const trace = await traceOf(name);
    return trace === null ? excerpt() : packTrace(trace, shardResult?.copyDirectory);
  };
};

const toPortableJson = (value: object, copyDirectory: string | undefined): string =>
  JSON.stringify(value, (key, field: unknown) => {
    if (typeof field === "string") return withoutCopyDirectory(field, copyDirectory);
    return key === "records" && isObject(field) && "skippedKinds" in field
      ? withoutQuotes(field as unknown as RecordCounts)
      : field;
  });

/** Compresses files, smallest first, until the size limit is reached. */
const packFiles = async (
  names: readonly string[],
  maxBytes: number,
  readContent: (name: string) => Promise<Buffer | null>,
) => {
  const files: { readonly name: string; readonly bytes: Buffer }[] = [];
  const bySize = names.toSorted((left, right) => fileSize(left) - fileSize(right));
  let remainingBytes = maxBytes;
  for (const [index, name] of bySize.entries()) {
    const content = await readContent(name);
    // A local report could not show this file either.
    if (content === null) continue;
    const bytes = gzipSync(content);
    remainingBytes -= bytes.length;
    if (remainingBytes < 0) return { files, omittedFileCount: bySize.length - index };
    files.push({ name, bytes });
  }
  return { files, omittedFileCount: 0 };
};

/** The size limit for the log in which a run diverges. The events of the run itself are embedded in any case. */
const MAX_EMBEDDED_LOG_BYTES = 8 * MIB;

/** Returns the traces, modules and source files that reports show. */
const listReportFiles = async (
  { json: report, shardResult }: CommandResult,
  read: ReadFile,
  cases: readonly Case[],
) => {
  const { listModuleFiles } = await import("../../report/html/page.ts");
  const readText = (file: string): string | null => read(file)?.toString() ?? null;
  const checks = checkReportsIn(report);
  const runs = checks.flatMap((check) => check.traces);
  const shardCount = shardResult?.shard.of ?? 1;
  const examples = new Set(checks.flatMap(({ causes }) => causes).map(({ example }) => example));
  const traces = selectEmbeddedRuns(runs, shardCount, examples);
  const nonconforming = traces.filter(({ verdict }) => verdict !== "conforms");
  const sources = [
    ...checks.flatMap(({ spec }) => [...listModuleFiles(spec.file, readText), spec.cfg]),
    ...cases.flatMap(({ sides }) =>
      [...(sides?.spec ?? []), ...(sides?.code ?? [])].flatMap(({ file, locationOnly }) =>
        locationOnly ? [] : path.resolve(file),
      ),
    ),
  ];
  const logs = [
    ...checks.flatMap(({ errors }) => errors.flatMap(({ file }) => file ?? [])),
    ...nonconforming.flatMap(({ file, divergence }) => {
      const log = divergence?.file ?? file;
      return fileSize(log) > MAX_EMBEDDED_LOG_BYTES ? [file] : [file, log];
    }),
  ];
  return {
    traces: new Set(traces.map(({ file }) => file)),
    conforming: traces.flatMap(({ file, verdict }) => (verdict === "conforms" ? [file] : [])),
    others: [...new Set([...sources, ...logs])],
    logs: new Set(
      logs.filter((log) => sources.every((source) => path.resolve(source) !== path.resolve(log))),
    ),
    // Among many runs, reports show only a selection anyway.
    omittedRunCount: runs.length * shardCount > MANY_RUNS ? 0 : runs.length - traces.length,
  };
};

const PACKED_TRACE_PREFIX = '{"tla-conformance-run":';

/**
 * Serializes a run that was read from a log or from several files, including the source line of each event.
 * Blobs from earlier versions have other names for the fields that only the search uses, so reports must rely
 * only on the header, the gap, and the events with their locations.
 */
const packTrace = (trace: Trace, copyDirectory: string | undefined): Buffer =>
  Buffer.from(`${PACKED_TRACE_PREFIX}${toPortableJson(trace, copyDirectory)}}`);

/** Parses the output of `packTrace`. Returns null for any other text. */
export const unpackTrace = (text: string): Trace | null =>
  text.startsWith(PACKED_TRACE_PREFIX)
    ? (parseJson(text.slice(PACKED_TRACE_PREFIX.length, -1)) as Trace)
    : null;

/** An opened blob: the result of one shard and the files that its reports show. */
export interface ShardBlob {
  readonly file: string;
  readonly part: ShardResult;
  readonly leftOut: number;
  /** Reads an embedded file. Returns null if the blob does not contain it. */
  readonly read: ReadFile;
}

/**
 * The size limits for a blob and for its uncompressed contents. They are needed because blobs come from other
 * machines.
 */
const READ_LIMITS = { blob: 1024 * MIB, body: 512 * MIB, file: 64 * MIB };

/**
 * Reads a blob written by this version or an earlier one. Fails with MRG003 for a newer format, and with
 * MRG002 if the file is not a blob, is corrupt or is too large.
 */
export const openBlob = async (file: string): Promise<Result<ShardBlob>> => {
  const size = fileSize(file);
  if (size > READ_LIMITS.blob)
    return invalidBlob(file, `its size is ${size} bytes, and the limit is ${READ_LIMITS.blob}`);
  const bytes = size === 0 ? null : await readFile(file).catch(() => null);
  if (bytes === null) return invalidBlob(file, "it is empty or cannot be read");
  const headerEnd = bytes.subarray(0, MAX_HEADER_BYTES).indexOf("\n");
  const header = tryOrNull(
    () => parseJson(bytes.toString("utf8", 0, Math.max(0, headerEnd))) as BlobHeader | null,
  );
  if (typeof header?.format !== "string" || !header.format.startsWith(BLOB_FORMAT))
    return invalidBlob(file, "it was not written by tla-conformance");
  if (header.format !== BLOB_FORMAT && header.format !== FOLDED_FORMAT)
    return unsupportedFormat(file, header.tool);
  const payload = bytes.subarray(headerEnd + 1);
  if (sha256(payload) !== header.digest) return invalidBlob(file, "it is corrupt or truncated");
  const text = decompress(payload.subarray(0, header.body), READ_LIMITS.body);
  if (text === null) return invalidBlob(file, `its uncompressed size exceeds ${READ_LIMITS.body} bytes`);
  // The format and digest are valid, so the body is assumed to be well-formed.
  const {
    part: shardResult,
    files,
    leftOut: omittedFileCount,
    notations = [],
  } = parseJson(text.toString(), createPathReviver(header.root)) as BlobBody;
  for (const saved of notations) (await import("../../quint/report/notation.ts")).restoreNotation(saved);
  const found = header.format === FOLDED_FORMAT ? unpackOutcomes(shardResult.found) : shardResult.found;
  return success({
    file,
    part: { ...shardResult, found: upgradeFindings(found) },
    leftOut: omittedFileCount,
    read: createFileReader(file, files, headerEnd + 1 + header.body),
  });
};

/** The size limit for the header, which holds only a path and a few short fields. */
const MAX_HEADER_BYTES = 16 * 1024;

/** Decompresses data. Returns null if that fails or if the result would exceed `maxBytes`. */
const decompress = (compressed: Buffer, maxBytes: number): Buffer | null =>
  tryOrNull(() => gunzipSync(compressed, { maxOutputLength: maxBytes }));

/**
 * Returns a JSON reviver that rewrites paths under the other machine's working directory to the same files
 * under the local one.
 */
const createPathReviver = (root: string) => {
  const cwd = process.cwd();
  return (_: string, value: unknown): unknown =>
    typeof value === "string" && value.startsWith(root) && /^[/\\]/.test(value.slice(root.length))
      ? `${cwd}${value.slice(root.length)}`
      : value;
};

/**
 * Returns a function that reads embedded files on demand, because the files of all shards may not fit in
 * memory.
 */
const createFileReader = (blob: string, files: BlobBody["files"], start: number): ReadFile => {
  const ranges = new Map<string, { readonly from: number; readonly length: number }>();
  let from = start;
  for (const [name, length] of files) {
    ranges.set(name, { from, length });
    from += length;
  }
  return (name) => {
    const range = ranges.get(path.resolve(name));
    if (range === undefined) return null;
    const compressed = Buffer.alloc(range.length);
    const descriptor = openSync(blob, "r");
    try {
      readSync(descriptor, compressed, 0, range.length, range.from);
    } finally {
      closeSync(descriptor);
    }
    return decompress(compressed, READ_LIMITS.file);
  };
};

const invalidBlob = (file: string, reason: string): Result<never> =>
  failure({
    code: "MRG002",
    file,
    message: `this file is not a valid shard result: ${reason}`,
    repair: "Pass files written by --shard or --reporter blob=FILE, or rerun that shard.",
  });

const unsupportedFormat = (file: string, tool: unknown): Result<never> =>
  failure({
    code: "MRG003",
    file,
    message: `this file was written by tla-conformance ${String(tool)} in a format that version ${packageVersion()} cannot read`,
    repair: `Run merge-shards with version ${String(tool)} or later.`,
  });
