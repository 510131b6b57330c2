import type { StateGraph } from "../graph/stateGraph.ts";
import type { SpecSignature } from "../../spec/actions/specSignature.ts";

/** The prefix of every suite file, in all versions of the format. */
export const SUITE_FILE_PREFIX = "tla-conformance suite ";

/** The first line of a suite file. The number is incremented when the format changes. */
export const SUITE_FORMAT = `${SUITE_FILE_PREFIX}2`;

/** The prefix of every generated runner file. */
export const RUNNER_FILE_PREFIX = "// tla-conformance suite runner";

/**
 * The size limit for writing and reading a suite. Larger graphs should use `tla-conformance replay` directly.
 */
export const MAX_SUITE_BYTES = 64 * 1024 * 1024;

export const suiteFileName = (name: string): string => `${name}.suite.txt`;

export const runnerFileName = (name: string): string => `${name}.test.ts`;

/**
 * A source file of the graph. The path is relative to the suite's directory and uses `/` as the separator.
 */
export interface SuiteSource {
  readonly file: string;
  /** The SHA-256 of the file, in hexadecimal. */
  readonly digest: string;
}

/** A suite's metadata. */
export interface SuiteHeader {
  /** The name of the suite, which is also the prefix of its file names. */
  readonly name: string;
  /** The command that regenerates the suite when run in the suite's directory. */
  readonly command: string;
  readonly sources: readonly SuiteSource[];
  /** All actions of the model, including those that are never taken. */
  readonly actions: readonly string[];
  /** The names that the cfg declares as model values. */
  readonly modelValues: readonly string[];
  /** Set for a Quint spec. */
  readonly signature?: SpecSignature | undefined;
}

/** The contents of a suite file: a state graph and its metadata. */
export interface Suite {
  readonly header: SuiteHeader;
  readonly graph: StateGraph;
}
