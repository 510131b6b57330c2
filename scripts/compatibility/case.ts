/** The packages that cases use. They are linked from this repository's node_modules. */
export const LINKED_PACKAGES = ["typescript", "vitest", "@informalsystems/quint"] as const;

/** The programs that a machine may lack. */
export const COMPILERS = ["go", "cargo", "javac", "g++"] as const;

/** Only a compiler can be missing, because every checkout has the packages and action.yml. */
export type Requirement = (typeof COMPILERS)[number] | (typeof LINKED_PACKAGES)[number] | "action.yml";

/**
 * The expected values in a JSON document, by paths such as `traces.0.verdict`. A constructor such as `Number` matches
 * any value of that type, and a regular expression matches a text. An object may have further keys.
 */
export type ExpectedJson = Readonly<Record<string, unknown>>;

export interface Case {
  /** A bash script, in which `tla` is the command under test. */
  readonly run: string;
  readonly cwd?: string;
  /** Environment variables. */
  readonly set?: Readonly<Record<string, string>>;
  readonly needs?: Requirement | undefined;
  /** Such cases compile into one directory for all projects, so they run one at a time. */
  readonly sharesBuild?: boolean;
  /** `--quick` skips such cases of the manual. */
  readonly isSlow?: boolean;
  /** The exit code. The default is 0. */
  readonly exit?: number;
  /** Patterns that standard output must contain. */
  readonly out?: readonly RegExp[];
  /** Values in standard output. Several JSON documents form an array. */
  readonly json?: ExpectedJson;
  /** Patterns that files must contain afterwards. */
  readonly files?: Readonly<Record<string, RegExp>>;
  /** Set if this program has been broken on purpose. */
  readonly upgrade?: Upgrade;
  /** The declarations that its logs need, in the order in which they are asked for. They precede `upgrade`. */
  readonly lacks?: readonly Declaration[];
}

export interface Declaration {
  /** The title of the step under "Upgrading" in the changelog. */
  readonly step: string;
  /** The error with which the old script is refused. */
  readonly code: string;
  /** A script that takes the step, and that is put before the old one. */
  readonly script: string;
}

interface Upgrade {
  /** The title of the step under "Upgrading" in the changelog. */
  readonly step: string;
  /** The exit code of the old script, which must not pass with another meaning. */
  readonly exit: 1 | 2 | 64 | 65;
  /** A pattern in its standard output that names the cause. */
  readonly out: RegExp;
  /** The script after that step, which must meet the expectations of the case. */
  readonly run: string;
}

/** Cases by name, in the order in which they run. */
export type Cases = Readonly<Record<string, Case>>;

export interface NamedCase extends Case {
  readonly name: string;
  /** The working directory, relative to the workspace. */
  readonly cwd: string;
}
