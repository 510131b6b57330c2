import { traceProblem } from "../../../traces/format/codes.ts";
import type { Problem, Result } from "../../../traces/problem.ts";
import { readNewLines, type LiveLog, type NewLines } from "./liveFiles.ts";
import { listLogs, statFiles, type ListedFile, type LogListing } from "./logListing.ts";
import { RotationTracker } from "./rotationTracker.ts";
import { openTail, type Tail } from "./tail.ts";

interface PollResult {
  /** The new lines. Each line is returned once, in the order in which it was written to its log. */
  readonly newLines: readonly NewLines[];
  /** Whether more data is available immediately. */
  readonly hasMore: boolean;
  readonly problems: readonly Problem[];
}

interface TrackedLog {
  readonly log: LiveLog;
  readonly tracker: RotationTracker;
  /** The name of the newest file, which is missing for a while during a rotation. */
  currentName: string;
  /** The layout of the last listing that the tracker has seen. */
  layout?: string;
}

/** A listing that differs from the last one, and its unknown files by id. */
interface Change {
  readonly tracked: TrackedLog;
  readonly listing: LogListing;
  readonly tails: ReadonlyMap<string, Result<Tail>>;
}

/** A directory with thousands of files is listed less often. Each of its files adds this time between two listings. */
const LISTING_INTERVAL_MS_PER_FILE = 1;

/** A reader for logs that grow and may be rotated while they are read. */
export class LiveLogs {
  readonly #findLogs: () => Promise<readonly string[]>;
  readonly #logs: TrackedLog[] = [];
  readonly #startMs = Date.now();
  /** The versions of closed files that are listed in a second log. Their own log forgets them after a while. */
  readonly #secondNames: string[] = [];
  #isFirstPoll = true;
  #isBehind = false;
  /** When the next listing is due, unless the given names or the ids of the current files change first. */
  #nextListing = { dueMs: 0, signature: "" };

  /** `findLogs` lists the files, and may return new ones on each call. */
  constructor(findLogs: () => Promise<readonly string[]>) {
    this.#findLogs = findLogs;
  }

  /** With `mayBeLate`, a change among the rotated files may be found only by a later poll. */
  async poll({ mayBeLate = false } = {}): Promise<PollResult> {
    const current = await statFiles(this.#logs.map(({ currentName }) => currentName));
    const signature = [...(await this.#findLogs()), ...current.map(({ id }) => id)].join();
    const isDue = performance.now() >= this.#nextListing.dueMs || signature !== this.#nextListing.signature;
    const problems: Problem[] = [];
    let hasMore = !mayBeLate;
    if (isDue || !(mayBeLate || this.#isBehind)) {
      const listings = await this.#list();
      const changes = await this.#openChanges(listings);
      const size = listings.reduce((max, { directorySize = 0 }) => Math.max(max, directorySize), 0);
      this.#nextListing = {
        dueMs: changes.length > 0 ? 0 : performance.now() + size * LISTING_INTERVAL_MS_PER_FILE,
        signature,
      };
      hasMore = !(await this.#apply(changes, problems));
    }
    problems.push(...(await this.#replacedFileProblems()));
    const newLines: NewLines[] = [];
    this.#isBehind = false;
    for (const { log } of this.#logs) if (await readNewLines(log, newLines, problems)) this.#isBehind = true;
    return { newLines, hasMore: hasMore || this.#isBehind, problems };
  }

  /** Passes the changes to the trackers. Returns false if one must be listed again. */
  async #apply(changes: readonly Change[], problems: Problem[]): Promise<boolean> {
    this.#isFirstPoll = false;
    // Listing and opening are not atomic. A rotation never returns a file to an earlier name, so if a second listing
    // has the same layout, that layout held at one instant, and the right files were opened.
    const layouts = new Set((changes.length === 0 ? [] : await this.#list()).map(({ layout }) => layout));
    let isConsistent = true;
    for (const change of changes) {
      const { tracked, listing, tails } = change;
      if (layouts.has(listing.layout) && hasListedInodes(change)) {
        problems.push(...(await tracked.tracker.update(listing, tails)));
        tracked.layout = listing.layout;
      } else isConsistent = false;
      const kept = new Set(tracked.log.files.map(({ tail }) => tail));
      for (const tail of tails.values()) if (tail.ok && !kept.has(tail.value)) await tail.value.close();
    }
    return isConsistent;
  }

  /** Returns the evidence that lines were lost, if there is any. */
  lossReason(): string | undefined {
    return this.#logs.flatMap(({ log }) => log.lossReason ?? [])[0];
  }

  /** Returns TRC079 for each log that may have had other lines than those that were read. They may concern any run. */
  doubts(): readonly Problem[] {
    return this.#logs
      .flatMap(({ tracker }) => tracker.doubt() ?? [])
      .map((message) => traceProblem("TRC079", {}, message));
  }

  async close(): Promise<void> {
    for (const { tail } of this.#logs.flatMap(({ log }) => log.files)) await tail?.close();
  }

  async #list(): Promise<readonly LogListing[]> {
    const currentNames = this.#logs.flatMap(({ log, currentName }) =>
      log.files.length > 0 ? currentName : [],
    );
    return listLogs([...new Set([...(await this.#findLogs()), ...currentNames])]);
  }

  async #openChanges(listings: readonly LogListing[]): Promise<readonly Change[]> {
    const changes: Change[] = [];
    const byName = new Map(this.#logs.map((tracked) => [tracked.currentName, tracked]));
    // A link, or a name in an unknown scheme, makes a file appear in a second log.
    const claimed = new Set(
      this.#logs.flatMap(({ log }) => log.files.map(({ id, closedVersion }) => closedVersion ?? id)),
    );
    for (const version of this.#secondNames.splice(0)) claimed.add(version);
    for (const listing of listings) {
      const tracked = listing.names.flatMap((name) => byName.get(name) ?? []).at(-1) ?? this.#track(listing);
      tracked.currentName = listing.names.at(-1) ?? "";
      const files: ListedFile[] = [];
      const tails = new Map<string, Result<Tail>>();
      for (const file of listing.files) {
        const role = tracked.tracker.roleOf(file);
        if (role?.of !== undefined) claimed.add(file.id);
        if (role === undefined) {
          if (claimed.has(file.id) || claimed.has(file.version)) {
            if (!claimed.has(file.id)) this.#secondNames.push(file.version);
            continue;
          }
          claimed.add(file.id);
          tails.set(file.id, await openTail(file.file));
        }
        files.push(file);
      }
      if (tails.size > 0 || listing.layout !== tracked.layout)
        changes.push({ tracked, listing: { ...listing, files }, tails });
    }
    return changes;
  }

  #track({ names, files }: LogListing): TrackedLog {
    const log = { name: names.at(-1) ?? "", files: [] };
    const oldFiles = this.#isFirstPoll ? files.filter(({ isNamed }) => !isNamed) : [];
    const otherFiles = this.#isFirstPoll ? () => [] : () => this.#logs.flatMap((other) => other.log.files);
    const tracked = {
      log,
      tracker: new RotationTracker(log, { startMs: this.#startMs, oldFiles, otherFiles }),
      currentName: log.name,
    };
    this.#logs.push(tracked);
    return tracked;
  }

  async #replacedFileProblems(): Promise<readonly Problem[]> {
    const message = "the log was rotated, which cannot be followed on a file system without inode numbers";
    for (const { tail, name } of this.#logs.flatMap(({ log }) => log.files))
      if (await tail?.isReplaced()) return [traceProblem("TRC004", { file: name }, message)];
    return [];
  }
}

/**
 * The inode of a file that was not open may have been reused between two listings. Devices are not compared, because on
 * Windows, some versions of Node report one for a path and another for the open file (libuv#4698).
 */
const hasListedInodes = ({ listing, tails }: Change): boolean =>
  listing.files.every(({ id, inode }) => {
    const tail = tails.get(id);
    if (tail === undefined) return true;
    return tail.ok ? tail.value.inode === inode : tail.problems.every(({ code }) => code !== "TRC001");
  });
