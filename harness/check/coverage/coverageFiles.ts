import { existsSync } from "node:fs";
import { readdir, readFile, stat, open, rm } from "node:fs/promises";
import path from "node:path";
import { ownModuleFile } from "../../spec/load/toolbox.ts";
import * as Schema from "@effect/schema/Schema";
import { setTimeout as wait } from "node:timers/promises";
import { createHash } from "node:crypto";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { errorCode, replaceFile, sha256OfFile } from "../../common/files.ts";
import { groupItems } from "../../common/collections.ts";
import { computeCoverageTotals } from "./coverage.ts";
import type { BranchLocation, CoveredAction, CoveredBranch, CoverageReport } from "./coverageReport.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { isStandardModule } from "../../spec/syntax/specModel.ts";
import type { SpecText } from "../../spec/load/authoredSource.ts";
import { VERDICTS_FILE } from "../decide/verdictsFile.ts";

/** The name of the coverage file in a run directory. */
export const COVERAGE_FILE = "coverage.json";

/** The maximum size of a coverage file. The largest spec in this repository needs 20 KB. */
const MAX_BYTES = 64 * 1024 * 1024;

/** Reads a coverage file. Fails with COV001 if it is unreadable, too large or malformed. */
export const readCoverage = async (file: string, maxBytes = MAX_BYTES): Promise<Result<CoverageDocument>> => {
  const stats = await stat(file).catch(describeError);
  if (typeof stats === "string") return unreadableFailure(file, stats);
  if (!stats.isFile()) return unreadableFailure(file, "not a regular file");
  if (stats.size > maxBytes)
    return failure(
      createProblem("COV001", file, [
        `the coverage file is too large: ${stats.size} bytes (the limit is ${maxBytes})`,
        SUGGESTED_FIX,
      ]),
    );
  const text = await readFile(file, "utf8").catch((error: unknown) => ({ reason: describeError(error) }));
  return typeof text === "string" ? parseCoverage(file, text) : unreadableFailure(file, text.reason);
};

const SUGGESTED_FIX = "Pass the coverage.json from a run directory, or a file written by coverage --out.";

const unreadableFailure = (file: string, reason: string): Result<never> =>
  failure(createProblem("COV001", file, [`the coverage file cannot be read (${reason})`, SUGGESTED_FIX]));

const parseCoverage = (file: string, text: string): Result<CoverageDocument> => {
  const malformed = (message: string): Result<never> =>
    failure(createProblem("COV001", file, [message, SUGGESTED_FIX]));
  let json: unknown;
  try {
    json = JSON.parse(text);
  } catch {
    return malformed("the coverage file is not valid JSON");
  }
  const result = Schema.decodeUnknownExit(CoverageDocumentSchema)(json, { onExcessProperty: "error" });
  if (result._tag === "Success") return success(result.value);
  const reason = String(result.cause).replace(/\p{Cc}+/gu, " ");
  return malformed(`the coverage file has the wrong format: ${reason.slice(0, MAX_REASON_LENGTH)}`);
};

const MAX_REASON_LENGTH = 300;

/** Reads and merges coverage files. Fails with COV004 unless they are all for the same version of a spec. */
export const readCoverageFiles = async (files: readonly string[]): Promise<Result<CoverageDocument>> => {
  const problems: Problem[] = [];
  let total: CoverageDocument | null = null;
  for (const file of files) {
    const result = await readCoverage(file);
    const mergeResult: Result<CoverageDocument> =
      result.ok && total !== null ? mergeIfSameVersion(file, total, result.value) : result;
    if (mergeResult.ok) total = mergeResult.value;
    else problems.push(...mergeResult.problems);
  }
  return total === null || problems.length > 0 ? failure(...problems) : success(total);
};

const mergeIfSameVersion = (
  file: string,
  total: CoverageDocument,
  document: CoverageDocument,
): Result<CoverageDocument> => {
  if (total.spec.module === document.spec.module && total.spec.version === document.spec.version)
    return success(mergeCoverage(total, document));
  const message =
    `this file covers ${document.spec.module} version ${document.spec.version.slice(0, 12)}, ` +
    `but the others cover ${total.spec.module} version ${total.spec.version.slice(0, 12)}`;
  const suggestedFix =
    "Coverage of different spec versions cannot be merged: keep one file per version, or start a new one.";
  return failure(createProblem("COV004", file, [message, suggestedFix]));
};

/**
 * Merges coverage into a file, creating the file if necessary. Other processes may do the same concurrently,
 * so the file is locked and replaced atomically.
 */
export const mergeIntoCoverageFile = (
  file: string,
  document: CoverageDocument,
): Promise<readonly Problem[]> =>
  withFileLock(file, () => mergeWhileLocked(file, document)).catch((error: unknown) => [
    toWriteProblem(file, error),
  ]);

const mergeWhileLocked = async (file: string, document: CoverageDocument): Promise<readonly Problem[]> => {
  const statResult = await stat(file).catch(describeError);
  if (statResult === "ENOENT") return writeFileAtomically(file, serializeCoverage(document));
  const existing = await readCoverage(file);
  const total = existing.ok ? mergeIfSameVersion(file, document, existing.value) : existing;
  return total.ok ? writeFileAtomically(file, serializeCoverage(total.value)) : total.problems;
};

export const serializeCoverage = (document: CoverageDocument): string =>
  `${JSON.stringify(document, null, 1)}\n`;

/** Writes a file atomically. Returns COV006 if the write fails. */
export const writeFileAtomically = (file: string, text: string): Promise<readonly Problem[]> =>
  replaceFile(file, text).then(
    () => [],
    (error: unknown) => [toWriteProblem(file, error)],
  );

const toWriteProblem = (file: string, error: unknown): Problem =>
  createProblem("COV006", file, [
    `the file cannot be written (${describeError(error)})`,
    "Use a path in an existing, writable directory.",
  ]);

/**
 * Resolves paths to coverage files. A directory resolves to its coverage.json, or else to those of its
 * subdirectories (COV005 if there are none). The verdicts file is skipped, because a glob such as `runs/*`
 * matches it too.
 */
export const findCoverageFiles = async (paths: readonly string[]): Promise<Result<readonly string[]>> => {
  const files: string[] = [];
  const problems: Problem[] = [];
  const candidatePaths = paths.filter((inputPath) => path.basename(inputPath) !== VERDICTS_FILE);
  for (const inputPath of candidatePaths.length > 0 ? candidatePaths : paths) {
    const stats = await stat(inputPath).catch(() => null);
    const foundFiles = stats?.isDirectory() === true ? await findInDirectory(inputPath) : [inputPath];
    files.push(...foundFiles);
    if (foundFiles.length > 0) continue;
    const suggestedFix = "Run check with --coverage first; it writes coverage.json to the run directory.";
    problems.push(
      createProblem("COV005", inputPath, [
        `there is no ${COVERAGE_FILE} in this directory or its immediate subdirectories`,
        suggestedFix,
      ]),
    );
  }
  return problems.length > 0
    ? failure(...problems)
    : success(await removeDuplicateFiles([...new Set(files)]));
};

const findInDirectory = async (directory: string): Promise<readonly string[]> => {
  const directFile = path.join(directory, COVERAGE_FILE);
  const names = await readdir(directory).catch(() => []);
  const files = names.toSorted().map((name) => path.join(directory, name, COVERAGE_FILE));
  const nestedFiles = files.filter((file) => existsSync(file));
  if (!existsSync(directFile)) return nestedFiles;
  return (await removeDuplicateFiles([directFile, ...nestedFiles])).includes(directFile)
    ? [directFile]
    : nestedFiles;
};

/**
 * Removes duplicate files. With --out-dir, the last run's coverage file is also copied to the parent of its
 * run directory, and must be counted only once. A copy is never copied again, so an equal file above a copy
 * was put there by the user.
 */
const removeDuplicateFiles = async (files: readonly string[]): Promise<readonly string[]> => {
  const duplicates = new Set<string>();
  const parentOf = (file: string): string => path.resolve(file, "..");
  const deepestFirst = files.toSorted((left, right) => parentOf(right).length - parentOf(left).length);
  for (const file of deepestFirst)
    for (const otherFile of files)
      if (
        !duplicates.has(otherFile) &&
        parentOf(parentOf(otherFile)) === parentOf(file) &&
        (await haveSameContent(file, otherFile))
      )
        duplicates.add(file);
  return files.filter((file) => !duplicates.has(file));
};

const haveSameContent = async (file: string, otherFile: string): Promise<boolean> => {
  const [left, right] = await Promise.all([stat(file), stat(otherFile)]);
  if (!left.isFile() || !right.isFile() || left.size !== right.size || left.size > MAX_BYTES) return false;
  const [text, otherText] = await Promise.all(
    [file, otherFile].map((filePath) => readFile(filePath).catch(() => null)),
  );
  return text != null && otherText != null && text.equals(otherText);
};

const describeError = (error: unknown): string => errorCode(error) ?? "unknown";

const createProblem = (
  code: string,
  file: string,
  [message, suggestedFix]: readonly [string, string],
): Problem => ({
  code,
  file,
  message,
  repair: suggestedFix,
});

/**
 * The time after which a lock is considered stale. A lock is held only while one small file is read and
 * replaced, so its owner must have exited by then.
 */
const STALE_LOCK_MILLISECONDS = 10_000;
const POLL_MILLISECONDS = 10;

/**
 * Runs `update` while holding a lock file next to `file`, so that no other process updates the file
 * concurrently. Rejects with the system error if the lock file cannot be created.
 */
const withFileLock = async <T>(file: string, update: () => Promise<T>): Promise<T> => {
  const lock = `${file}.lock`;
  let lastHolder = "";
  let heldSince = 0;
  while (!(await tryLock(lock))) {
    const stats = await stat(lock, { bigint: true }).catch(() => null);
    // A lock is empty, unlike a file of the user with that name, such as Cargo.lock.
    if (stats !== null && stats.size > 0n) throw Object.assign(new Error(lock), { code: "EEXIST" });
    const holder = stats === null ? "" : `${stats.ino} ${stats.mtimeNs}`;
    if (holder !== lastHolder) [lastHolder, heldSince] = [holder, performance.now()];
    else if (performance.now() - heldSince > STALE_LOCK_MILLISECONDS) await rm(lock, { force: true });
    await wait(POLL_MILLISECONDS);
  }
  try {
    return await update();
  } finally {
    await rm(lock, { force: true });
  }
};

/** Tries to acquire the lock. Exclusive creation of a file succeeds in only one process. */
const tryLock = async (lock: string): Promise<boolean> => {
  try {
    await (await open(lock, "wx")).close();
    return true;
  } catch (error) {
    if (describeError(error) === "EEXIST") return false;
    throw error;
  }
};

/** Converts the coverage of one check to the stored format, with actions and branches in source order. */
export const toCoverageDocument = (
  { actions, unattributed, notes }: CoverageReport,
  { spec, traces }: { readonly spec: CoverageDocument["spec"]; readonly traces: number },
): CoverageDocument =>
  mergeCoverage(createEmptyCoverageDocument(spec), {
    ...createEmptyCoverageDocument(spec),
    checks: 1,
    traces,
    unattributed,
    actions,
    notes,
  });

export const createEmptyCoverageDocument = (spec: CoverageDocument["spec"]): CoverageDocument => ({
  format: COVERAGE_FORMAT,
  version: COVERAGE_VERSION,
  spec,
  checks: 0,
  traces: 0,
  unattributed: 0,
  actions: [],
  notes: [],
});

/**
 * Merges two coverage documents for the same spec version. The operation is commutative and associative, and
 * `createEmptyCoverageDocument` returns its identity. Different cfgs may distinguish different branches, so
 * the result has the branches of both.
 */
export const mergeCoverage = (left: CoverageDocument, right: CoverageDocument): CoverageDocument => ({
  ...left,
  spec: { ...left.spec, modules: mergeModules(left.spec.modules, right.spec.modules) },
  checks: left.checks + right.checks,
  traces: left.traces + right.traces,
  unattributed: left.unattributed + right.unattributed,
  actions: mergeByKey(
    [...left.actions, ...right.actions],
    ({ action, at }) => sortKey([at], action),
    sumActionCounts,
  ),
  notes: [...new Set([...left.notes, ...right.notes])].toSorted(),
});

/** Converts a coverage document to the format used in a check report. */
export const toCoverageReport = ({ actions, unattributed, notes }: CoverageDocument): CoverageReport => ({
  ...computeCoverageTotals(actions),
  unattributed,
  notes,
});

type Modules = CoverageDocument["spec"]["modules"];

/** Merges two module lists. A module may exist in several directories, and any of its paths will do. */
const mergeModules = (left: Modules, right: Modules): Modules =>
  mergeByKey(
    [...left, ...right],
    ({ name }) => name,
    (first, second) => (first.file <= second.file ? first : second),
  );

const sumActionCounts = (first: CoveredAction, second: CoveredAction): CoveredAction => ({
  ...first,
  taken: first.taken + second.taken,
  branches: mergeByKey(
    [...first.branches, ...second.branches],
    ({ at, calls = [] }) => sortKey([at, ...calls], ""),
    sumBranchCounts,
  ),
});

/**
 * Adds the counts of two branches. Their texts differ only if one was extended to distinguish it from another
 * branch.
 */
const sumBranchCounts = (first: CoveredBranch, second: CoveredBranch): CoveredBranch => ({
  ...first,
  text: first.text <= second.text ? first.text : second.text,
  taken: first.taken + second.taken,
  possible: first.possible + second.possible,
});

/** Returns a key that sorts in source order, by padding the numbers. */
const sortKey = (locations: readonly BranchLocation[], name: string): string =>
  [
    ...locations.map(({ module, line, column }) => `${module}:${padNumber(line)}:${padNumber(column)}`),
    name,
  ].join("|");

const padNumber = (number: number): string => String(number).padStart(16, "0");

/** Merges the items that have the same key, and sorts the result by key. */
const mergeByKey = <T>(
  items: readonly T[],
  key: (item: T) => string,
  add: (first: T, second: T) => T,
): readonly T[] =>
  groupItems(items, key)
    .toSorted(([left], [right]) => (key(left) < key(right) ? -1 : 1))
    .map((group) => group.reduce(add));

/**
 * Returns the modules in the spec's directory and a hash of their contents. Coverage is only valid for one
 * version of a spec.
 */
export const computeSpecVersion = async ({
  specFile,
  model,
  modules: { notation } = {},
}: Pick<LoadedSpec, "specFile" | "model"> & Pick<SpecText, "modules">): Promise<CoverageDocument["spec"]> => {
  const files =
    notation?.files ??
    model.modules
      .filter((name) => !isStandardModule(name))
      .toSorted()
      .map((module) => ({ module, file: ownModuleFile(specFile, module) }));
  const modules: { name: string; file: string; sha256: string }[] = [];
  for (const { module: name, file } of files) {
    const sha256 = await tryHashFile(file);
    if (sha256 !== null) modules.push({ name, file, sha256 });
  }
  const manifest = modules.map(({ name, sha256 }) => `${name} ${sha256}\n`).join("");
  return { module: model.rootModule, version: createHash("sha256").update(manifest).digest("hex"), modules };
};

/**
 * Returns the SHA-256 of a file, or null if it is unreadable, as for a module that TLC finds in another
 * directory.
 */
export const tryHashFile = (file: string): Promise<string | null> => sha256OfFile(file).catch(() => null);

const COVERAGE_FORMAT = "tla-coverage";
const COVERAGE_VERSION = 1;

const Count = Schema.Finite.check(
  Schema.makeFilter((value: number) => Number.isSafeInteger(value) && value >= 0, {
    expected: "a non-negative integer",
  }),
);
// These strings are printed later, so they must not contain terminal escapes or line breaks.
const Text = Schema.String.check(
  Schema.makeFilter((text: string) => text.length <= MAX_TEXT_LENGTH && !/\p{Cc}/u.test(text), {
    expected: "a string of at most 4096 characters without control characters",
  }),
);
const MAX_TEXT_LENGTH = 4096;
const Hash = Schema.String.check(Schema.isPattern(/^[0-9a-f]{64}$/u));
const Location = Schema.Struct({ module: Text, line: Count, column: Count });

const Branch = Schema.Struct({
  at: Location,
  endLine: Count,
  calls: Schema.optionalKey(Schema.Array(Location)),
  text: Text,
  taken: Count,
  possible: Count,
});

const Action = Schema.Struct({
  action: Text,
  at: Location,
  endLine: Count,
  taken: Count,
  branches: Schema.Array(Branch),
});

/** The schema of `coverage.json`, in which coverage is stored for later merging and reporting. */
const CoverageDocumentSchema = Schema.Struct({
  format: Schema.Literal(COVERAGE_FORMAT),
  version: Schema.Literal(COVERAGE_VERSION),
  spec: Schema.Struct({
    module: Text,
    version: Hash,
    modules: Schema.Array(Schema.Struct({ name: Text, file: Text, sha256: Hash })),
  }),
  /** The number of merged checks, and the number of their traces. */
  checks: Count,
  traces: Count,
  unattributed: Count,
  actions: Schema.Array(Action),
  notes: Schema.Array(Text),
}).annotate({ identifier: "Coverage", description: "How often the traces took each branch of a spec." });

export type CoverageDocument = typeof CoverageDocumentSchema.Type;
