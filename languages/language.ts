import { existsSync, readFileSync } from "node:fs";
import type { SpecNames } from "../harness/spec/types/specNames.ts";

/** What the tool knows of a language. Everything else about it stands in the folder of its name. */
export interface Language {
  /** As `--language` takes it. */
  readonly name: string;
  /** Any of these files shows that a project is written in it. */
  readonly marks: readonly string[];
  /** Its programs, where there may be no such file. */
  readonly sources?: string;
  /** What `types` writes; absent where the language has no types. */
  readonly types?: TypesWriter;
  /** Why a folder with one of the marks has no tests: it only joins packages that have. */
  readonly withoutTests?: (folder: string) => string | null;
  /** Why else no test that `init` writes could run in the current folder. */
  readonly obstacle?: () => Obstacle | null;
  /** What `init` does with the project in the current folder. */
  readonly setUp: (packageJson: PackageJson | null) => SetUp;
}

export interface Obstacle {
  readonly message: string;
  /** What to do first. */
  readonly repair: string;
}

export interface TypesWriter {
  /** Of the names of its files. */
  readonly endings: readonly string[];
  /** `file`: where the text goes, which some languages name in it; null for stdout. */
  readonly write: (names: SpecNames, file: string | null) => string;
}

/** The parts of a package.json that matter here. */
export interface PackageJson {
  readonly type?: string;
  readonly packageManager?: string;
  readonly dependencies?: Values;
  readonly devDependencies?: Values;
  readonly optionalDependencies?: Values;
  readonly scripts?: Values;
}

/**
 * In the files of `_init`, `{{name}}` stands for a value. All have `spec`, `Spec` (it begins with a capital letter),
 * `specFile`, `cfgFile`, `libraries`, `variables` and `types`.
 * Lines with `{{action}}` or another value of an action are repeated for each: `call` is `Put(item)`.
 */
export interface SetUp {
  /** Each new file of the project, with the file of the language's folder that it comes from. */
  readonly files: Readonly<Record<string, string>>;
  /** Further values. */
  readonly values?: Values;
  /** Further values of each action. */
  readonly actionValues?: (action: Action) => Values;
  /** Absent where the tool loads the driver itself. */
  readonly program?: Program;
  /** Without a program: what the user does next. */
  readonly next?: readonly string[];
}

export type Values = Readonly<Record<string, string>>;

export interface Action {
  readonly name: string;
  readonly parameters: readonly string[];
  readonly isFirst: boolean;
}

/** A driver that is a program, and the test that uses it, too. */
export interface Program {
  /** The file that the user completes. */
  readonly driver: string;
  /** Starts it. */
  readonly command: readonly string[];
  /** Runs the test, in a shell. */
  readonly test: string;
  /** Where the test looks for the state graph (default: `conformance`). */
  readonly graphFolder?: string;
  /** What the user has to change by hand, a line each. */
  readonly hints?: readonly string[];
  /** The step of a workflow on GitHub that the test needs, if any. `{{within}}` is the way to the project's folder. */
  readonly workflowStep?: string;
}

/** Reads a file of the user's project. Returns "" if it is missing. */
export const textOf = (file: string): string => (existsSync(file) ? readFileSync(file, "utf8") : "");
