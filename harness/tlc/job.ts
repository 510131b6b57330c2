import { access, constants } from "node:fs/promises";
import path from "node:path";
import type { Problem } from "../../traces/problem.ts";
import { distributedArguments, type ServerPlace } from "./distributed/distributedArguments.ts";
import type { ToolMessage } from "./messages.ts";
import type { Toolchain } from "./toolchain.ts";

/** What all TLC runs of one command share. */
export interface TlcSession {
  readonly toolchain: Toolchain;
  /** Folder for all output of the command; each run gets its own subfolder. */
  readonly runDir: string;
  readonly memoryMiB: number;
  readonly timeoutSeconds?: number;
  readonly jobs: number;
  /** All parts of a command share its jobs: as many runs of TLC at the same time. Absent: no limit. */
  readonly turns?: Turns;
  readonly signal?: AbortSignal;
  /** Prints one line per step of long work. */
  readonly progress: (text: string) => void;
}

/**
 * One run of TLC. Relative paths are relative to the current folder. `runDir` gets tlc.out, user.out and command.txt, and
 * is created if missing.
 */
export interface TlcJob extends Omit<TlcSession, "jobs" | "progress"> {
  /** The root module, a `.tla` file. */
  readonly module: string;
  /** A `.cfg` file. */
  readonly config: string;
  readonly workers: number;
  /** True for runs of seconds: less compilation, faster start. */
  readonly short: boolean;
  /** Whether a state without successor is an error. */
  readonly deadlock: boolean;
  /** Count evaluations by action and expression. */
  readonly coverage?: boolean;
  /** Write the state graph as dot to this file (TLC appends `.dot` if it is missing). */
  readonly dump?: string;
  /** Save what is needed to resume the search after TLC was stopped, or resume one. */
  readonly checkpoints?: Checkpoints;
  /** Random behaviours instead of the whole state space. */
  readonly simulate?: { readonly traces: number; readonly depth: number; readonly seed: number };
  /** This run is the server of TLC's distributed mode, and waits for workers (distributed/). */
  readonly server?: ServerPlace;
  /** Called with every value that PrintT prints, each on one line. */
  readonly onUserLine?: (line: string) => void;
  /** False: PrintT output is passed on but not kept in tlc.out and user.out; it may be gigabytes. */
  readonly keepPrints?: boolean;
  /** Called with every message as it arrives. */
  readonly onMessage?: (message: ToolMessage) => void;
  /** Folders and jars with the user's classes, which may override operators. */
  readonly classPath?: readonly string[];
  /** Working directory of TLC: a spec may read files by relative names. Default: the module's folder. */
  readonly folder?: string;
}

/** Where TLC saves its progress, once a minute. */
export interface Checkpoints {
  readonly folder: string;
  /** The subfolder of the run to resume. */
  readonly recover?: string;
}

/** The shortest interval that TLC accepts. */
const CHECKPOINT_MINUTES = "1";

/** A run can only be resumed with its original fingerprint function; by default TLC chooses one at random. */
const FINGERPRINT = "0";

/** `1`: TLC reports coverage every minute and, whatever the interval, once more at the end. */
const COVERAGE_MINUTES = "1";

/** The class that runs a job, and its arguments; `scratch` is a folder used by this run only. */
export const tlcProgram = (job: TlcJob, scratch: string): readonly string[] => [
  ...(job.server === undefined ? ["tlc2.TLC"] : distributedArguments("TLCServer", job.server)),
  "-tool",
  ...metadata(job.checkpoints, scratch),
  // TLC resolves the configuration relative to the module's folder, even if its path is absolute.
  ...["-config", path.relative(path.dirname(job.module), job.config)],
  ...(job.deadlock ? [] : ["-deadlock"]),
  ...(job.server === undefined ? ownOptions(job) : ["-checkpoint", "0"]),
  path.resolve(job.module),
];

/** Those that the server of the distributed mode does not know. */
const ownOptions = (job: TlcJob): readonly string[] => [
  ...["-workers", String(job.workers)],
  ...(job.toolchain.jar.noGenerateSpecTE === true ? ["-noGenerateSpecTE"] : []),
  ...(job.coverage === true ? ["-coverage", COVERAGE_MINUTES] : []),
  ...(job.dump === undefined ? [] : ["-dump", "dot,actionlabels", path.resolve(job.dump)]),
  ...simulation(job),
];

const metadata = (checkpoints: Checkpoints | undefined, scratch: string): readonly string[] => {
  if (checkpoints === undefined) return ["-metadir", path.join(scratch, "states")];
  const { folder, recover } = checkpoints;
  return [
    ...["-metadir", path.resolve(folder), "-checkpoint", CHECKPOINT_MINUTES, "-fp", FINGERPRINT],
    ...(recover === undefined ? [] : ["-recover", path.resolve(recover)]),
  ];
};

const simulation = ({ simulate }: TlcJob): readonly string[] =>
  simulate === undefined
    ? []
    : ["-simulate", `num=${simulate.traces}`, "-depth", `${simulate.depth}`, "-seed", `${simulate.seed}`];

/** Checks a file that TLC or SANY will read: it must exist and have the expected extension. */
export const fileProblem = async (file: string, ending: ".tla" | ".cfg"): Promise<readonly Problem[]> => {
  const isModule = ending === ".tla";
  if (path.extname(file) !== ending) {
    const message = `TLC reads only files that end in ${ending}`;
    return [
      // CFG031: a cfg whose name does not end in .cfg
      { code: isModule ? "SPC031" : "CFG031", message, file, repair: `Rename it to end in ${ending}.` },
    ];
  }
  const isReadable = await access(file, constants.R_OK).then(
    () => true,
    () => false,
  );
  if (isReadable) return [];
  const repair = "Check the path and its permissions.";
  return [{ code: isModule ? "SPC001" : "CFG002", message: "the file cannot be read", file, repair }];
};

/** Lets at most so many tasks run at the same time; the others wait, first come first served. */
export type Turns = <Result>(task: () => Promise<Result>) => Promise<Result>;

export const createTurns = (most: number): Turns => {
  const waiting: (() => void)[] = [];
  let free = Math.max(1, most);
  return async (task) => {
    if (free > 0) free -= 1;
    else await new Promise<void>((resolve) => waiting.push(resolve));
    try {
      return await task();
    } finally {
      const next = waiting.shift();
      if (next === undefined) free += 1;
      else next();
    }
  };
};

/** Processes all items in order, at most `jobs` at a time; the results are in the order of the items. */
export const inParallel = <Item, Result>(
  items: readonly Item[],
  jobs: number,
  act: (item: Item, index: number) => Promise<Result>,
): Promise<readonly Result[]> => {
  const turn = createTurns(jobs);
  return Promise.all(items.map((item, index) => turn(() => act(item, index))));
};
