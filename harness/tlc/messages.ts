/** The severities of TLC's messages, indexed by their numbers in the class tlc2.output.MP. */
const SEVERITIES = ["none", "error", "bug", "warning", "state"] as const;

/** One `@!@!@STARTMSG code:severity @!@!@ ... @!@!@ENDMSG code @!@!@` block of `-tool` output. */
export interface ToolMessage {
  readonly code: number;
  readonly severity: (typeof SEVERITIES)[number];
  /** The body without markers. The bodies of nested blocks are included where they were printed. */
  readonly text: string;
  /** The nested blocks. TLC prints the cause of an error inside the error. */
  readonly nested: readonly ToolMessage[];
  /** False if the end marker never arrived, because TLC was killed or its output was interleaved. */
  readonly complete: boolean;
}

/**
 * A marker takes up a whole line, although a nested marker may be preceded by ": ". Marker text inside a
 * string of the spec, which TLC prints in quotes, is therefore never mistaken for a marker.
 */
const MARK = "@!@!@";
const START = /^(?:: )?@!@!@STARTMSG (-?\d+):(\d) @!@!@\s*$/;
const END = /^@!@!@ENDMSG (-?\d+) @!@!@\s*$/;

/**
 * The size at which a block is abandoned. Otherwise an unterminated block would swallow the rest of the
 * output.
 */
const BLOCK_LIMIT = 16 * 1024 * 1024;

interface OpenBlock extends Pick<ToolMessage, "code" | "severity"> {
  readonly lines: string[];
  readonly nested: ToolMessage[];
}

/**
 * Creates a streaming parser. `push` takes a complete line and returns, in order, the finished messages and
 * the lines outside any message. Unknown codes are passed through. `end` returns any message that was cut
 * off.
 */
export const createMessageParser = () => {
  /** The open blocks, outermost first. */
  const openBlocks: OpenBlock[] = [];
  let size = 0;

  /** Closes the innermost block, and returns it unless it is nested in another block. */
  const close = (complete: boolean): readonly ToolMessage[] => {
    const block = openBlocks.pop();
    if (block === undefined) return [];
    const { lines, ...rest } = block;
    const message = { ...rest, text: lines.join("\n").replace(/\n+$/, ""), complete };
    const parent = openBlocks.at(-1);
    if (parent === undefined) return [message];
    parent.nested.push(message);
    parent.lines.push(message.text);
    return [];
  };
  /** Closes all blocks except the outermost `depth` ones, and marks them as incomplete. */
  const abandon = (depth: number): readonly ToolMessage[] =>
    openBlocks.slice(depth).flatMap(() => close(false));

  const push = (line: string): readonly (ToolMessage | string)[] => {
    if (openBlocks.length === 0 && !line.includes(MARK)) return [line];
    const [, startCode, severity] = START.exec(line) ?? [];
    if (startCode !== undefined) {
      const block = { code: Number(startCode), severity: SEVERITIES[Number(severity)] ?? "none" };
      const abandoned = mayNest(openBlocks[0], block) ? [] : abandon(0);
      if (openBlocks.length === 0) size = 0;
      openBlocks.push({ ...block, lines: [], nested: [] });
      return abandoned;
    }
    const endCode = END.exec(line)?.[1];
    if (endCode !== undefined) {
      const blockIndex = openBlocks.findLastIndex(({ code }) => code === Number(endCode));
      return blockIndex < 0 ? [] : [...abandon(blockIndex + 1), ...close(true)];
    }
    if (openBlocks.length === 0) return [line];
    openBlocks.at(-1)?.lines.push(line);
    size += line.length + 1;
    return size > BLOCK_LIMIT ? abandon(0) : [];
  };
  return { push, end: () => abandon(0) };
};

/**
 * Returns whether a block may be nested. TLC only nests a cause (severity 0) in an error, so any other start
 * marker means that the open block was cut off.
 */
const mayNest = (outermost: OpenBlock | undefined, { severity }: Pick<ToolMessage, "severity">): boolean =>
  outermost !== undefined && isError(outermost) && severity === "none";

export const isError = ({ severity }: Pick<ToolMessage, "severity">): boolean =>
  severity === "error" || severity === "bug";

/** Parses all messages in a complete output. */
export const readMessages = (text: string): readonly ToolMessage[] => {
  const parser = createMessageParser();
  return [...text.split(/\r?\n/).flatMap(parser.push), ...parser.end()].filter(
    (item) => typeof item !== "string",
  );
};

/**
 * The TLC message codes that this tool uses. They come from the class tlc2.output.EC and are the same in all
 * versions that have them. README.md lists the codes that were observed in experiments.
 */
export const CODE = {
  /** Conf_SideEffects.java prints this before the first call of an operator that may have side effects. */
  sideEffect: 9100,
  /** Conf_Loading.java prints this before TLC evaluates a constant definition or an assumption, and again without text afterward. */
  loading: 9101,
  loadingOutOfMemory: 9102,
  general: 1000,
  outOfMemory: 1001,
  outOfMemoryInitial: 1002,
  outOfMemoryLiveness: 1003,
  stackOverflow: 1005,
  wrongParameters: 1102,
  nestedExpressions: 2103,
  assumptionFalse: 2104,
  invariantViolatedInitially: 2107,
  propertyViolatedInitially: 2108,
  invariantViolated: 2110,
  actionPropertyViolated: 2112,
  deadlock: 2114,
  temporalPropertyViolated: 2116,
  nextStateNotRecovered: 2117,
  behaviour: 2121,
  backToState: 2122,
  initialStateNotRecovered: 2123,
  assertFailed: 2132,
  overrideFailed: 2154,
  overrideLoaded: 2168,
  parsingFailedModule: 2171,
  overrideUnreadable: 2173,
  finished: 2186,
  initialGenerated: 2190,
  initialGeneratedWithDuplicates: 2191,
  success: 2193,
  depth: 2194,
  stats: 2199,
  progress: 2200,
  coverageStart: 2201,
  coverageEnd: 2202,
  statsDepthFirst: 2204,
  stateWithoutAction: 2216,
  state: 2217,
  stuttering: 2218,
  sanyEnd: 2219,
  version: 2262,
  counterExample: 2264,
  initialProgress: 2269,
  postconditionFalse: 2404,
  coverageAction: 2772,
  /** Replaces `coverageEnd` once TLC has run for five minutes. */
  coverageEndOfLongRun: 2777,
  possibleUnsatisfied: 2780,
  parsingFailed: 3002,
  serverReady: 7000,
  workerConnected: 7001,
  workerDisconnected: 7002,
  workerSummary: 7003,
} as const;

export const endsCoverage = ({ code }: ToolMessage): boolean =>
  code === CODE.coverageEnd || code === CODE.coverageEndOfLongRun;

/** The codes of the messages that make up a coverage report. */
export const COVERAGE_CODES: ReadonlySet<number> = new Set([
  ...[CODE.coverageStart, CODE.coverageAction, CODE.coverageEnd, CODE.coverageEndOfLongRun],
  // Coverage of initial states, properties, constraints, variables and expressions, and their evaluation
  // costs.
  ...[2221, 2773, 2774, 2775, 2776, 2778, 2779],
]);

/** Only the latest message with one of these codes matters. */
export const PROGRESS_CODES: ReadonlySet<number> = new Set([
  CODE.progress,
  CODE.initialProgress,
  CODE.loading,
]);

/** A range in the source of a module. As in TLC and SANY, all numbers are 1-based and inclusive. */
export interface SourceRange {
  readonly module: string;
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

/**
 * Matches `line 12, col 3 to line 15, col 114 of module Counter`, the format in messages and coverage
 * reports.
 */
const LOCATION = /line (\d+), col (\d+) to line (\d+), col (\d+) of module ([\w!]+)/;
/**
 * Matches `Line 41, column 29 to line 41, column 40 in Counter`, the format in lists of nested expressions.
 */
const NESTED_LOCATION = /Line (\d+), column (\d+) to line (\d+), column (\d+) in ([\w!]+)/;

/** Returns the first source location in a text. */
export const findLocation = (text: string): SourceRange | undefined => {
  const match = LOCATION.exec(text) ?? NESTED_LOCATION.exec(text);
  if (match === null) return undefined;
  const [line = 0, column = 0, endLine = 0, endColumn = 0] = match.slice(1, 5).map(Number);
  return { module: match[5] ?? "", line, column, endLine, endColumn };
};

/**
 * Matches `<Name line 1, col 2 to line 3, col 4 of module M>`, which starts a state or a coverage entry.
 * Newer TLC versions put arguments after the name. `<Initial predicate>` has no location, so it does not
 * match.
 */
const HEADING =
  /^<([^\s(]+)(?:\(.*\))? line \d+, col \d+ to line \d+, col \d+ of module [\w!]+(?: \([\d ]+\))?>(.*)/;

/** Parses a heading into the name of the action and the text after the heading. */
export const parseHeading = (text: string): { readonly name: string; readonly rest: string } | undefined => {
  const [, name, rest = ""] = HEADING.exec(text) ?? [];
  return name === undefined ? undefined : { name, rest };
};
