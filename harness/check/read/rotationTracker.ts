import { uncompressedName } from "../../../traces/files/compression.ts";
import type { Problem, Result } from "../../../traces/problem.ts";
import type { LiveFile, LiveLog } from "./liveFiles.ts";
import type { ListedFile, LogListing } from "./logListing.ts";
import type { Digest, Tail } from "./tail.ts";

// An open file can be read to its end wherever it is moved, so a rotation loses lines only if a whole file is never
// opened. Therefore each two files that are read in succession must be neighbors in some consistent listing, either
// themselves or as compressed copies. Until such a listing is seen, the log is in doubt.

/** What a listed file is. An `old` file precedes the start of the check, and the user has not passed it. */
type Role = Known | { readonly kind: "old" | "unread"; readonly of?: undefined };

interface Known {
  readonly kind: "original" | "compressed" | "otherCopy";
  readonly of: LiveFile;
}

interface TrackerOptions {
  readonly startMs: number;
  readonly oldFiles: readonly ListedFile[];
  /** The files of all logs. A compressed copy whose name has an unknown scheme appears as a new log. */
  readonly otherFiles: () => readonly LiveFile[];
}

interface Entry extends ListedFile {
  role: Role | undefined;
}

/** The number of files that are remembered after they have left the listing, in case a copy appears. */
const MAX_UNLISTED_FILES = 10;

/** File systems round modification times down, by up to this much. */
const MODIFICATION_TIME_STEP_MS = 2000;

const hasCompressedName = ({ file }: ListedFile): boolean => uncompressedName(file) !== file;

/** Decides from successive listings which files of a log are new, and whether any may have been missed. */
export class RotationTracker {
  readonly #log: LiveLog;
  readonly #startMs: number;
  readonly #otherFiles: TrackerOptions["otherFiles"];
  #entries: readonly Entry[];
  #roles: ReadonlyMap<string, Role | undefined>;
  /** The old files that have just left the listing, and may return compressed. */
  #vanishedOldFiles: Entry[] = [];

  constructor(log: LiveLog, { startMs, oldFiles, otherFiles }: TrackerOptions) {
    this.#otherFiles = otherFiles;
    this.#log = log;
    this.#startMs = startMs;
    this.#entries = oldFiles.map((file) => ({ ...file, role: { kind: "old" } }));
    this.#roles = rolesByVersion(this.#entries);
  }

  /** Returns undefined for a file that must be opened to find out. */
  roleOf({ id, version }: ListedFile): Role | undefined {
    const of = this.#log.files.find((file) => (file.tail ? file.id === id : file.closedVersion === version));
    return of === undefined ? this.#roles.get(version) : { kind: "original", of };
  }

  /** Takes a consistent listing, and the opened files among it that have no role yet. Adds the new ones to the log. */
  async update(listing: LogListing, tails: ReadonlyMap<string, Result<Tail>>): Promise<readonly Problem[]> {
    const versions = new Set(listing.files.map(({ version }) => version));
    this.#vanishedOldFiles = this.#entries.filter(
      (entry) => entry.role?.kind === "old" && !versions.has(entry.version),
    );
    this.#entries = listing.files.map((file) => ({ ...file, role: this.roleOf(file) }));
    const problems: Problem[] = [];
    for (const entry of this.#entries) {
      const tail = tails.get(entry.id);
      if (tail !== undefined) entry.role ??= await this.#identify(entry, tail, problems);
      if (entry.role?.kind === "original") entry.role.of.name = entry.file;
    }
    this.#roles = rolesByVersion(this.#entries);
    this.#markNeighbors();
    if (listing.directorySize === undefined && this.#log.files.some((file) => !file.isContiguous))
      this.#log.lossReason = `${this.#log.name} was rotated, and its directory cannot be listed to find the files in between`;
    this.#forgetUnlistedFiles();
    return problems;
  }

  /** Returns why the lines that were read may not be those that were written, unless they are. */
  doubt(): string | undefined {
    const { name, files, lossReason, doubt } = this.#log;
    if ((lossReason ?? doubt) !== undefined) return lossReason ?? doubt;
    if (files.some((file) => !file.isContiguous)) return describeMissingFile(name);
    const newest = this.#entries.findLast(({ role }) => role?.kind !== "old");
    if (newest?.role?.kind === "unread") return `${newest.file} could not be read`;
    // A truncation goes unnoticed if nothing had been read, or if the same lines are written again.
    const copy = this.#entries.find(
      ({ role }) => role?.of && role.kind !== "original" && this.#isListed(role.of),
    );
    return copy && `${name} was copied to ${copy.file}, and may have been truncated afterwards`;
  }

  #isListed(file: LiveFile): boolean {
    return this.#entries.some(({ role }) => role?.kind === "original" && role.of === file);
  }

  /** Returns the files of the log that are known to be listed directly before and after an entry. */
  #around(entry: Entry): { readonly previous: LiveFile | undefined; readonly next: LiveFile | undefined } {
    const index = this.#entries.indexOf(entry);
    return {
      previous: this.#entries.slice(0, index).findLast(({ role }) => role?.of)?.role?.of,
      next: this.#entries.slice(index + 1).find(({ role }) => role?.of)?.role?.of,
    };
  }

  async #identify(entry: Entry, tail: Result<Tail>, problems: Problem[]): Promise<Role> {
    const { previous, next } = this.#around(entry);
    const isCurrent = entry === this.#entries.at(-1) && entry.isNamed && !hasCompressedName(entry);
    const isUnrelated = this.#log.files.length === 0 && tail.ok && tail.value.isCompressed;
    const originals = isUnrelated
      ? this.#otherFiles()
      : isCurrent
        ? []
        : this.#possibleOriginals(previous, next);
    const digest = tail.ok ? await tail.value.digest(originals.length > 0 ? Infinity : 1) : tail;
    // A compressor creates its file before it writes the header.
    if (tail.ok && hasCompressedName(entry) && tail.value.wasEmpty) return { kind: "unread" };
    const [copy, ...others] =
      tail.ok && digest.ok ? await this.#findOriginals(originals, tail.value, digest.value) : [];
    const mayBeOld = previous === undefined && !entry.isNamed;
    if (copy !== undefined) {
      const isEmpty = digest.ok && digest.value.length === 0;
      if (isUnrelated && !isEmpty)
        this.#log.doubt = `${entry.file} was taken for a copy of ${copy.of.name}, and not read`;
      const isAmbiguous = mayBeOld && this.#vanishedOldFiles.some((old) => !hasCompressedName(old));
      if (isUnrelated || (isEmpty && isAmbiguous && this.#isOld(entry))) return { kind: "old" };
      if (!isEmpty && (isAmbiguous || others.length > 0))
        this.#log.doubt = `${entry.file} may be a copy of any of several files of ${this.#log.name}`;
      if (copy.kind === "compressed") copy.of.isCompressed = true;
      return copy;
    }
    if (mayBeOld && this.#isOld(entry)) return { kind: "old" };
    if (tail.ok && digest.ok) return this.#add(entry, tail.value, isCurrent);
    // A copy may be unfinished, or in an unsupported format. That matters only if it hides a neighbor.
    if (!digest.ok && originals.length === 0) problems.push(...digest.problems);
    return { kind: "unread" };
  }

  /** A file that has been compressed before is considered last: its copy may have been touched or decompressed. */
  async #findOriginals(
    candidates: readonly LiveFile[],
    tail: Tail,
    digest: Digest,
  ): Promise<readonly Known[]> {
    const copies: Known[] = [];
    for (const of of candidates) {
      const kind = await compareCopy(of, tail, digest, this.#isListed(of));
      if (kind !== undefined) copies.push({ kind, of });
    }
    const likely = copies.filter(({ of }) => !of.isCompressed);
    return likely.length > 0 ? likely : copies;
  }

  /** A copy takes the place of its original in the listing, or comes directly before it. */
  #possibleOriginals(previous: LiveFile | undefined, next: LiveFile | undefined): readonly LiveFile[] {
    const { files } = this.#log;
    const start = previous === undefined ? 0 : files.indexOf(previous) + Number(previous !== next);
    return files.slice(start, next && files.indexOf(next) + 1);
  }

  #isOld(entry: Entry): boolean {
    const index = this.#vanishedOldFiles.findIndex(
      (old) =>
        (hasCompressedName(entry) && !hasCompressedName(old)) ||
        (old.id === entry.id && old.file === entry.file),
    );
    if (index >= 0) this.#vanishedOldFiles.splice(index, 1);
    return index >= 0 || entry.modifiedMs < this.#startMs - MODIFICATION_TIME_STEP_MS;
  }

  async #add(entry: Entry, tail: Tail, isCurrent: boolean): Promise<Role> {
    const log = this.#log;
    const { previous, next } = this.#around(entry);
    const position = next === undefined ? log.files.length : log.files.indexOf(next);
    if (log.files.slice(position).some(({ linesRead, truncated }) => linesRead + truncated.length > 0)) {
      log.lossReason ??= `${entry.file} appeared after later lines of the same log had been read`;
      return { kind: "unread" };
    }
    const last = log.files.at(-1);
    if (next !== undefined)
      log.doubt = `${entry.file} appeared after ${next.name}, which may have been truncated`;
    else if (last !== undefined && previous !== last) {
      if (!isCurrent)
        log.lossReason = `rotated files of ${log.name} may have been deleted before they were read`;
      else if (await startsWith(tail, last.content.digest()))
        log.lossReason = `${entry.file} was replaced by a file that starts with the same lines, which were read again`;
    }
    const of: LiveFile = {
      id: entry.id,
      name: entry.file,
      tail,
      content: tail.consumed(),
      truncated: [],
      linesRead: 0,
      isContiguous: position === 0,
      isCompressed: tail.isCompressed,
    };
    log.files.splice(position, 0, of);
    return { kind: "original", of };
  }

  #markNeighbors(): void {
    const { files } = this.#log;
    let previous: LiveFile | undefined;
    for (const { role } of this.#entries) {
      if (role?.kind === "old") continue;
      const file = role?.kind === "otherCopy" ? undefined : role?.of;
      if (file && previous && files[files.indexOf(file) - 1] === previous) file.isContiguous = true;
      previous = file;
    }
  }

  #forgetUnlistedFiles(): void {
    const { name, files } = this.#log;
    const listed = new Set(this.#entries.map(({ role }) => role?.of));
    const unlisted = files.filter((file) => file.tail === undefined && !listed.has(file));
    for (const file of unlisted.slice(0, -MAX_UNLISTED_FILES)) {
      const index = files.indexOf(file);
      if (!file.isContiguous || files[index + 1]?.isContiguous === false)
        this.#log.doubt = describeMissingFile(name);
      files.splice(index, 1);
    }
  }
}

const rolesByVersion = (entries: readonly Entry[]): ReadonlyMap<string, Role | undefined> =>
  new Map(entries.map(({ version, role }) => [version, role]));

const describeMissingFile = (log: string): string =>
  `${log} was rotated, and its previous file was not found under a name of that log, so a file in between may have been missed`;

const startsWith = async (tail: Tail, { length, hash }: Digest): Promise<boolean> => {
  const start = length === 0 ? undefined : await tail.digest(length);
  return start?.ok === true && start.value.hash === hash;
};

/** Returns which kind of copy of `original` a file is, if any. */
const compareCopy = async (
  { tail, content, truncated }: LiveFile,
  copy: Tail,
  digest: Digest,
  isListed: boolean,
): Promise<"compressed" | "otherCopy" | undefined> => {
  const whole = await tail?.digest(digest.length + 1);
  if ((whole?.ok === true ? whole.value : content.digest()).hash === digest.hash)
    return copy.isCompressed && truncated.length === 0 ? "compressed" : "otherCopy";
  // The original has grown since it was copied, or the copy is unfinished.
  if (tail !== undefined && (await startsWith(tail, digest))) return "otherCopy";
  // The original has been truncated, which the next read may be the first to notice.
  for (const earlier of isListed ? [content, ...truncated] : truncated)
    if (await startsWith(copy, earlier.digest())) return "otherCopy";
  return undefined;
};
