import { isBlank, MAX_LINE_BYTES, splitLines, type RawLine } from "../files/lineSplitter.ts";
import { findEncodingError, normalizeText } from "../files/textEncoding.ts";
import {
  createCountingProblemList,
  createProblemList,
  type ProblemList,
  type TraceCodeName,
} from "./codes.ts";
import { failure, success, type Problem, type Result } from "../problem.ts";
import { readRegularFile, requireUnchanged } from "../files/regularFile.ts";
import { TRACE_FORMAT, TRACE_VERSION } from "./itf.ts";
import type { TraceHeader } from "./traceTypes.ts";
import type { LocatedEvent, LocatedGap, Trace } from "./trace.ts";
import { excerpt, findJsonError, isObject, scanJson } from "./jsonValue.ts";
import {
  eventErrors,
  headerErrors,
  isTraceEvent,
  isTraceGap,
  isTraceHeader,
  type LineError,
} from "./validateLine.ts";
import { unreadFeaturesOf, withLateLoss } from "../ordering/unreadEvents.ts";
import { createClockCheck } from "../ordering/vectorClocks.ts";
import { createIntervalCheck } from "../ordering/exactTimes.ts";
import { InexactFraction } from "./exactJson.ts";
import { parseLineWithNumerals } from "./exactLine.ts";
import {
  DOCUMENT_START_BYTES,
  foreignFileProblem,
  jsonDocumentProblem,
  opensJsonDocument,
  resemblesTraceText,
  resemblesTraceValue,
} from "./foreignFile.ts";
import { countKeys, outlineJson } from "./jsonOutline.ts";

export interface DecodeOptions {
  /** Default: 2,000,000. */
  readonly maxEvents?: number;
  /** Accept a trace that has only a header, instead of reporting TRC011. Default: false. */
  readonly allowNoEvents?: boolean;
}

export const MAX_EVENTS = 2_000_000;
/** The maximum nesting depth of objects and arrays, including the line's top-level object. */
const MAX_DEPTH = 64;
/** The number of lines after which a file that does not resemble a trace is read no further. */
const MAX_FOREIGN_LINES = 100;

/** The header of a trace that starts with an event. It names no spec, and so can be checked against any. */
export const OMITTED_HEADER: TraceHeader = { format: TRACE_FORMAT, version: TRACE_VERSION, spec: "" };

/** Adds `seq` to a line that omits it. */
const withSeq = (value: unknown, seq: number): unknown =>
  isObject(value) && !("seq" in value) ? { seq, ...value } : value;

/**
 * Decodes a trace from a string or a UTF-8 stream. `file` is only used to name the trace in problems. Problems have the
 * codes TRC010 to TRC038 and TRC050 to TRC055. Stream errors are thrown.
 */
export const decodeTrace = async (
  file: string,
  source: string | AsyncIterable<Buffer> | Iterable<Buffer>,
  options: DecodeOptions = {},
): Promise<Result<Trace>> => {
  const { handlers, toTrace } = createCollector(file);
  return toTrace(await decodeEvents(file, source, { ...options, ...handlers }));
};

/** Like `decodeTrace`, for lines that were converted from a log. The first is the header. */
export const decodeConvertedLines = (file: string, lines: Iterable<JsonLine>): Result<Trace> => {
  const { handlers, toTrace } = createCollector(file);
  const reader = new TraceReader(createCountingProblemList(file), handlers);
  let number = 0;
  for (const line of lines) if (!reader.read({ number: (number += 1) }, line)) break;
  return toTrace(reader.end());
};

/** Collects the events that a reader emits, and builds a trace from them. */
const createCollector = (file: string) => {
  const [events, afterLeadingGap]: [LocatedEvent[], LocatedEvent[]] = [[], []];
  const handlers: EventOptions = {
    onEvent: (event) => events.push(event),
    onEventAfterLeadingGap: (event) => afterLeadingGap.push(event),
  };
  const toTrace = (decoded: Result<DecodedEvents>): Result<Trace> =>
    decoded.ok ? success(assembleTrace(file, decoded.value, events, afterLeadingGap)) : decoded;
  return { handlers, toTrace };
};

export const assembleTrace = (
  file: string,
  { header, gap, secondGap }: DecodedEvents,
  events: readonly LocatedEvent[],
  afterLeadingGap: readonly LocatedEvent[],
): Trace => ({
  file,
  header,
  events,
  ...(gap && { gap }),
  ...(afterLeadingGap.length > 0 && {
    afterLeadingGap: { events: afterLeadingGap, ...(secondGap && { gap: secondGap }) },
  }),
});

/** The header of a trace, and the number of events before the first gap. */
export interface DecodedEvents {
  readonly header: TraceHeader;
  readonly events: number;
  readonly gap?: LocatedGap;
  /** The second gap, if the trace starts with a gap. */
  readonly secondGap?: LocatedGap;
}

export interface EventOptions extends DecodeOptions {
  /** Called with every event before the first gap, even if the trace is rejected. */
  readonly onEvent?: (located: LocatedEvent) => void;
  /** Called with every event between a gap at the start of the trace and the next gap. */
  readonly onEventAfterLeadingGap?: (located: LocatedEvent) => void;
  /** Called with a valid header, before any event. */
  readonly onHeader?: (header: TraceHeader) => void;
}

/** A streaming version of `decodeTrace`: passes the events to the callbacks and does not retain them. */
export const decodeEvents = async (
  file: string,
  source: string | AsyncIterable<Buffer> | Iterable<Buffer>,
  options: EventOptions = {},
): Promise<Result<DecodedEvents>> => {
  const reader = new TraceReader(createProblemList(file), options);
  const text = typeof source === "string" ? [normalizeText(Buffer.from(source))] : source;
  for await (const lines of splitLines(text, MAX_LINE_BYTES))
    if (!lines.every((line) => reader.readLine(line))) break;
  return reader.end();
};

/**
 * Reads and decodes a trace file without modifying it. Problems: TRC001 to TRC004, and those of `decodeTrace`.
 */
export const readTrace = async (path: string): Promise<Result<Trace>> =>
  requireUnchanged(await readRegularFile(path, (source) => decodeTrace(path, source)));

/** Reads a trace line by line, and reports errors in single lines and across lines. Does not retain events. */
export class TraceReader {
  readonly #problems: ProblemList;
  readonly #options: EventOptions;
  readonly #sequence: ReturnType<typeof createSequenceCheck>;
  /** Per-event checks that the file's sequence numbers, messages and clocks are causal. `nodes` is from the header. */
  readonly #checks: readonly ((located: LocatedEvent, nodes?: readonly string[]) => void)[];
  #lines = 0;
  #header: TraceHeader | undefined;
  #headerLine = 1;
  /** Whether no line so far resembles a line of a trace. Undefined before the first line. */
  #isForeign: boolean | undefined;
  /** The start of a file that is a JSON document. Each of its lines would be an error. */
  #document: { readonly line: number; text: string } | undefined;
  /** Stays true after an invalid first line, so that a comment above the header causes only one problem. */
  #isHeaderPending = true;
  /** The number of events before the first gap. */
  #events = 0;
  /** The event on the line that the header's `expect` refers to. */
  #expectedEvent: LocatedEvent | undefined;
  #firstNode: string | undefined;
  /** The `seq` of the latest event or gap. */
  #seq = 0;
  #hasLateField = false;
  #gap: MutableGap | undefined;
  /** The second gap, if the trace starts with a gap. */
  #secondGap: MutableGap | undefined;
  /** The `seq` of the latest event after a gap at the start of the trace. */
  #lastSeqAfterLeadingGap: number | undefined;

  constructor(problems: ProblemList, options: EventOptions) {
    this.#problems = problems;
    this.#options = options;
    this.#sequence = createSequenceCheck(problems);
    this.#checks = [createNodeCheck, createMessageCheck, createClockCheck, createIntervalCheck].map(
      (create) => create(problems),
    );
  }

  /** Returns false if the rest of the file cannot be interpreted. */
  readLine(line: RawLine): boolean {
    // Editors and shells leave blank lines. Skipping them cannot hide a lost event, because `seq` is contiguous.
    if (!line.tooLong && isBlank(line.bytes)) return true;
    if (this.#lines === 0 && opensJsonDocument(line)) this.#document ??= { line: line.number, text: "" };
    if (this.#document !== undefined) {
      if (this.#document.text.length >= DOCUMENT_START_BYTES) return false;
      this.#document.text += `${line.bytes.toString("utf8", 0, DOCUMENT_START_BYTES)}\n`;
      return true;
    }
    const parsed = parseLine(line);
    if (this.#isForeign !== false) this.#isForeign = !this.#mayBeTrace(line, parsed);
    return (
      this.read(line, parsed) &&
      !(this.#isForeign && this.#header === undefined && this.#lines >= MAX_FOREIGN_LINES)
    );
  }

  #mayBeTrace(line: RawLine, parsed: JsonLine): boolean {
    if (parsed.ok) return resemblesTraceValue(parsed.value);
    // The format of a file is unknown if its first line has another encoding, or is truncated.
    const isUnknown = this.#lines === 0 && (parsed.code === "TRC013" || parsed.code === "TRC019");
    return isUnknown || resemblesTraceText(line);
  }

  /** Returns the problems so far. A file that is not a trace has only one. */
  problems(): readonly Problem[] {
    if (this.#document !== undefined)
      return [jsonDocumentProblem(this.#problems.file, this.#document.line, this.#document.text)];
    const problems = this.#problems.problems();
    const isForeign = this.#isForeign === true && this.#header === undefined && problems.length > 0;
    return isForeign ? [foreignFileProblem(this.#problems.file)] : problems;
  }

  /** Like `readLine`, for a line that is already parsed. */
  read(line: LineNumber, parsed: JsonLine): boolean {
    const isFirst = this.#lines++ === 0;
    if (!parsed.ok) {
      this.#problems.add(parsed.code, parsed.text, line.number);
      // An unreadable first line is assumed to be the header, which has no `seq`.
      if (!isFirst) this.#sequence.skipUnreadable();
      return true;
    }
    const { value } = parsed;
    return isFirst || (this.#isHeaderPending && this.#events === 0 && isHeaderLike(value))
      ? this.#readHeader(line, value)
      : this.#readEvent(line, value);
  }

  #readHeader(line: LineNumber, value: unknown): boolean {
    this.#headerLine = line.number;
    if (!isHeaderLike(value)) {
      const first = withSeq(value, 1);
      if (isTraceEvent(first) || isTraceGap(first)) {
        this.#header = OMITTED_HEADER;
        this.#isHeaderPending = false;
        this.#options.onHeader?.(OMITTED_HEADER);
        return this.#readEvent(line, first);
      }
      this.#problems.add("TRC020", `expected a header or an event, found ${excerpt(value)}`, line.number);
      return isObject(value) && "seq" in value ? this.#readEvent(line, value) : true;
    }
    this.#isHeaderPending = false;
    if (isTraceHeader(value)) {
      this.#header = value;
      this.#options.onHeader?.(value);
      return true;
    }
    // Another format or version may have completely different fields.
    const mismatch = formatMismatch(value);
    this.#reject(line, mismatch === undefined ? headerErrors(value) : [mismatch]);
    return mismatch === undefined;
  }

  #readEvent(line: LineNumber, logged: unknown): boolean {
    const value = withSeq(logged, (this.#seq += 1));
    const { maxEvents = MAX_EVENTS } = this.#options;
    if (this.#events >= maxEvents) {
      this.#problems.add("TRC016", `expected at most ${maxEvents} events, found more`, line.number);
      return false;
    }
    if (isHeaderLike(value)) {
      const text = `expected an event, found a second header ${excerpt(logged)}`;
      this.#problems.add("TRC023", text, line.number);
      return false;
    }
    if (isTraceEvent(value)) this.#addEvent({ line: line.number, event: value });
    else if (isTraceGap(value)) this.#addGap({ line: line.number, reason: value.gap, skipped: 0 });
    else {
      // Beyond the limit, problems are only counted, so skip building their messages.
      const errors = this.#problems.isFull() ? [PLACEHOLDER_ERROR] : eventErrors(value);
      this.#reject(line, errors);
      this.#sequence.skipUnreadable();
    }
    return true;
  }

  #reject(line: LineNumber, errors: readonly LineError[]): void {
    for (const { code, text, repair } of errors) this.#problems.add(code, text, line.number, repair);
  }

  #addEvent(located: LocatedEvent): void {
    const { event } = located;
    this.#seq = event.seq;
    if (this.#gap !== undefined && this.#firstNode === undefined && event.node !== undefined)
      this.#gap.firstWithNode = event;
    this.#firstNode ??= event.node;
    this.#hasLateField ||= event.late !== undefined;
    if (this.#gap !== undefined) {
      this.#gap.skipped += 1;
      const { unread = [] } = this.#gap;
      const features = unreadFeaturesOf(event, this.#firstNode).filter((name) => !unread.includes(name));
      if (features.length > 0) this.#gap.unread = [...unread, ...features];
      if (this.#events === 0) this.#addEventAfterLeadingGap(located);
      return;
    }
    this.#events += 1;
    if (located.line === this.#header?.expect?.line) this.#expectedEvent = located;
    this.#sequence.event(located);
    for (const check of this.#checks) check(located, this.#header?.nodes);
    this.#options.onEvent?.(located);
  }

  /** Handles an event after a gap at the start of the trace. A skipped `seq` counts as the next gap. */
  #addEventAfterLeadingGap(located: LocatedEvent): void {
    const { line, event } = located;
    const expectedSeq = (this.#lastSeqAfterLeadingGap ?? event.seq - 1) + 1;
    if (event.seq !== expectedSeq)
      this.#secondGap ??= { line, reason: `seq: expected ${expectedSeq}, found ${event.seq}`, skipped: 0 };
    this.#lastSeqAfterLeadingGap = event.seq;
    if (this.#secondGap === undefined) this.#options.onEventAfterLeadingGap?.(located);
    else this.#secondGap.skipped += 1;
  }

  #addGap(gap: MutableGap): void {
    this.#gap ??= gap;
    // Consecutive gaps count as one gap.
    if (this.#lastSeqAfterLeadingGap !== undefined) this.#secondGap ??= gap;
  }

  end(): Result<DecodedEvents> {
    const header = this.#header;
    if (this.#lines === 0) this.#problems.add("TRC010", "expected a header, found an empty file");
    if (header !== undefined) this.#checkCompleteTrace(header);
    const problems = this.problems();
    if (header === undefined || problems.length > 0) return failure(...problems);
    const gap = this.#gap && this.#hasLateField ? withLateLoss(this.#gap) : this.#gap;
    return success({ header, events: this.#events, gap, secondGap: this.#secondGap });
  }

  #checkCompleteTrace({ expect }: TraceHeader): void {
    if (this.#seq === 0 && this.#lines === 1 && this.#options.allowNoEvents !== true) {
      this.#problems.add("TRC011", "expected events, found only a header", this.#headerLine);
      return;
    }
    // A negative trace must identify an existing event, or its rejection would prove nothing.
    const found = this.#expectedEvent?.event.seq;
    if (expect === undefined || found === expect.seq) return;
    const actual = found === undefined ? "no event" : `seq ${found}`;
    const text = `expect: expected seq ${expect.seq} on line ${expect.line}, found ${actual}`;
    this.#problems.add("TRC035", text, 1);
  }
}

type LineNumber = Pick<RawLine, "number">;

type MutableGap = { -readonly [Key in keyof LocatedGap]: LocatedGap[Key] };

const PLACEHOLDER_ERROR: LineError = { code: "TRC026", text: "" };

/** The JSON value on a line, or the reason why the line is invalid. */
export type JsonLine = { readonly ok: true; readonly value: unknown } | ({ readonly ok: false } & LineError);

/** Parses a line as exactly one JSON value. Rejects input that would lose data: duplicate keys and invalid UTF-8. */
export const parseLine = (line: Omit<RawLine, "number">): JsonLine => {
  if (line.tooLong)
    return invalidLine("TRC014", `expected a line of at most ${MAX_LINE_BYTES} bytes, found a longer line`);
  const text = line.bytes.toString();
  // Decoding replaces an invalid byte by this character.
  const encodingError = text.includes("\ufffd") ? findEncodingError(line.bytes) : undefined;
  if (encodingError !== undefined)
    return line.terminated ? invalidLine("TRC013", encodingError.message) : truncatedLine(line);
  if (text.includes("\0")) return invalidLine("TRC013", "expected text, found NUL bytes");
  const { depth, keys, mayBeRounded } = outlineJson(text);
  let parsed: ReturnType<typeof parseLineWithNumerals>;
  try {
    // The digits of a line that is too deep are not restored, because that is recursive.
    parsed = parseLineWithNumerals(text, mayBeRounded && depth <= MAX_DEPTH);
  } catch (error) {
    if (error instanceof InexactFraction) return invalidLine("TRC038", error.message);
    if (!(error instanceof SyntaxError)) throw error;
    if (!line.terminated) return truncatedLine(line);
    return invalidLine(
      "TRC018",
      `the line is not valid JSON: ${findJsonError(text)?.message ?? excerpt(error.message)}`,
    );
  }
  if (depth > MAX_DEPTH)
    return invalidLine("TRC015", `expected at most ${MAX_DEPTH} levels of nesting, found ${depth}`);
  if (keys + parsed.addedKeys === countKeys(parsed.value)) return { ok: true, value: parsed.value };
  const key = excerpt(scanJson(text).duplicateKeys[0]);
  return invalidLine("TRC027", `expected unique keys, found ${key} twice in one object`);
};

const invalidLine = (code: TraceCodeName, text: string): JsonLine => ({ ok: false, code, text });

const truncatedLine = ({ bytes }: Pick<RawLine, "bytes">): JsonLine =>
  invalidLine(
    "TRC019",
    `expected JSON and a newline, found the end of the file after ${bytes.length} bytes of the line`,
  );

/** A JSON object that is meant to be a header, valid or not. */
type HeaderLike = Readonly<Record<string, unknown>>;

/** A header is recognized by its `format` field, which events do not have. */
const isHeaderLike = (value: unknown): value is HeaderLike =>
  isObject(value) && Object.hasOwn(value, "format");

const formatMismatch = ({ format, version }: HeaderLike): LineError | undefined => {
  if (format !== TRACE_FORMAT)
    return { code: "TRC021", text: `format: expected ${excerpt(TRACE_FORMAT)}, found ${excerpt(format)}` };
  if (version !== TRACE_VERSION)
    return { code: "TRC022", text: `version: expected ${TRACE_VERSION}, found ${excerpt(version)}` };
  return undefined;
};

/**
 * Checks that `seq` is 1, 2, 3, ... After an error, counting resumes from the actual value to avoid follow-up errors.
 */
const createSequenceCheck = (problems: ProblemList) => {
  const seqIndex = createSeqIndex();
  let expected: number | undefined = 1;
  return {
    event: ({ line, event: { seq } }: LocatedEvent): void => {
      const earlierLine = seqIndex.lineOf(seq);
      if (earlierLine !== undefined) {
        problems.add(
          "TRC050",
          `seq: expected a unique number, found ${seq}, which is also on line ${earlierLine}`,
          line,
        );
        // The event may be misnumbered or duplicated, so accept any number for the next event.
        expected = undefined;
        return;
      }
      if (expected !== undefined && seq !== expected)
        problems.add("TRC051", `seq: expected ${expected}, found ${seq}`, line);
      expected = seq + 1;
      seqIndex.add(seq, line);
    },
    /** Called for an unreadable event, whose number is unknown. */
    skipUnreadable: (): void => {
      expected = undefined;
    },
  };
};

/** Maps each `seq` to its line. Uses constant memory in the normal case, where both increase in step. */
const createSeqIndex = () => {
  const outOfSequenceLines = new Map<number, number>();
  let firstLine: number | undefined;
  let nextSeq = 1;
  return {
    lineOf: (seq: number): number | undefined =>
      firstLine !== undefined && seq < nextSeq ? firstLine + seq - 1 : outOfSequenceLines.get(seq),
    add: (seq: number, line: number): void => {
      firstLine ??= seq === 1 ? line : undefined;
      if (firstLine !== undefined && seq === nextSeq && line === firstLine + seq - 1) nextSeq += 1;
      else outOfSequenceLines.set(seq, line);
    },
  };
};

/**
 * Checks that `nodeSeq` increases within each node; events without a node are treated as one node. Also reports, once
 * each, nodes that the header does not list, because a misspelled name would be treated as an additional node.
 */
const createNodeCheck = (problems: ProblemList) => {
  const lastNodeSeq = new Map<string, number>();
  const unknownNodes = new Set<string>();
  return ({ line, event: { node = "", nodeSeq } }: LocatedEvent, nodes?: readonly string[]): void => {
    if (node !== "" && nodes?.includes(node) === false && !unknownNodes.has(node)) {
      unknownNodes.add(node);
      problems.add("TRC036", `node: expected one of ${excerpt(nodes)}, found ${excerpt(node)}`, line);
    }
    if (nodeSeq === undefined) return;
    const previousSeq = lastNodeSeq.get(node) ?? 0;
    if (nodeSeq <= previousSeq)
      problems.add("TRC052", `nodeSeq: expected more than ${previousSeq}, found ${nodeSeq}`, line);
    lastNodeSeq.set(node, nodeSeq);
  };
};

/** Checks that a message is sent once, before it is received. A message without a send is from another file. */
const createMessageCheck = (problems: ProblemList) => {
  const sendLineById = new Map<string, number>();
  const receivedBeforeSend = new Map<string, Receive[]>();
  return ({ line, event }: LocatedEvent): void => {
    const { received, sent = EMPTY, late = 0 } = event;
    if (received !== undefined && !sendLineById.has(received)) {
      const receive = { line, node: collectedNodeOf(event) };
      const receives = receivedBeforeSend.get(received);
      if (receives === undefined) receivedBeforeSend.set(received, [receive]);
      else receives.push(receive);
    }
    for (const id of sent) {
      const earlierLine = sendLineById.get(id);
      if (earlierLine !== undefined) {
        const text = `sent: expected a unique message id, found ${excerpt(id)}, which is also sent on line ${earlierLine}`;
        problems.add("TRC054", text, line);
      }
      sendLineById.set(id, line);
      // The merge checks whether a late send can precede its receive.
      if (late !== 0) receivedBeforeSend.delete(id);
      for (const receive of receivedBeforeSend.get(id) ?? EMPTY) {
        // It also checks whether `skew` lets the send of another node come first.
        const sender = collectedNodeOf(event);
        if (sender !== undefined && receive.node !== undefined && receive.node !== sender) continue;
        const text = `received: expected an earlier send of ${excerpt(id)}, found a later send on line ${line}`;
        problems.add("TRC053", text, receive.line);
      }
      receivedBeforeSend.delete(id);
    }
  };
};

interface Receive {
  readonly line: number;
  readonly node: string | undefined;
}

/** Returns the node of an event that may come from a collected log, which has times and never has `nodeSeq`. */
const collectedNodeOf = ({ node, nodeSeq, at }: LocatedEvent["event"]): string | undefined =>
  at !== undefined && nodeSeq === undefined ? node : undefined;

const EMPTY: readonly never[] = [];
