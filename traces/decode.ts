import { encodingFault, isBlank, linesIn, savedText, type RawLine } from "./savedText.ts";
import { createProblemList, type ProblemList, type TraceCodeName } from "./codes.ts";
import { failure, success, type Result } from "./problem.ts";
import { readRegularFile, unchanged } from "./regularFile.ts";
import { TRACE_FORMAT, TRACE_VERSION } from "./itf.ts";
import type { TraceHeader } from "./schema.ts";
import type { LocatedEvent, LocatedGap, Trace } from "./trace.ts";
import { excerpt, isObject, scanJson } from "./jsonValue.ts";
import {
  eventFindings,
  headerFindings,
  isTraceEvent,
  isTraceGap,
  isTraceHeader,
  type Finding,
} from "./shape.ts";
import { createClockCheck } from "./clocks.ts";

export interface DecodeOptions {
  /** Default: 2,000,000. */
  readonly maxEvents?: number;
  /** Accept a header without events (TRC011 otherwise); default: false. */
  readonly allowNoEvents?: boolean;
}

const MOST_EVENTS = 2_000_000;
const MOST_LINE_BYTES = 8 * 1024 * 1024;
/** Objects and arrays inside each other, the line's own object included. */
const MOST_LEVELS = 64;

/**
 * Decodes a trace from its text or from a stream of it in UTF-8; `file` is only used as its name in problems. Problems
 * have the codes TRC010 to TRC036 and TRC050 to TRC054; an error of the stream itself is thrown.
 */
export const decodeTrace = async (
  file: string,
  source: string | AsyncIterable<Buffer> | Iterable<Buffer>,
  options: DecodeOptions = {},
): Promise<Result<Trace>> => {
  const { handlers, traceOf } = createCollector(file);
  return traceOf(await decodeEvents(file, source, { ...options, ...handlers }));
};

/** `decodeTrace` for lines that `JSON.stringify` has just written. They are whole, and have no key twice. */
export const decodeOwnLines = (file: string, lines: Iterable<string>): Result<Trace> => {
  const { handlers, traceOf } = createCollector(file);
  const trace = new TraceReader(createProblemList(file), handlers);
  let number = 0;
  for (const text of lines) if (!trace.read({ number: (number += 1) }, parseOwnLine(text))) break;
  return traceOf(trace.end());
};

/** Keeps the events that a reader passes on, and makes a trace of them. */
const createCollector = (file: string) => {
  const [events, late]: [LocatedEvent[], LocatedEvent[]] = [[], []];
  const handlers: EventOptions = {
    onEvent: (event) => events.push(event),
    onLate: (event) => late.push(event),
  };
  const traceOf = (decoded: Result<DecodedEvents>): Result<Trace> => {
    if (!decoded.ok) return decoded;
    const { header, gap, next } = decoded.value;
    return success({
      ...{ file, header, events },
      ...(gap && { gap }),
      ...(late.length > 0 && { late: { events: late, ...(next && { gap: next }) } }),
    });
  };
  return { handlers, traceOf };
};

/** The header of a trace, and the number of events after it. */
export interface DecodedEvents {
  readonly header: TraceHeader;
  readonly events: number;
  readonly gap?: LocatedGap;
  /** The one after it, if no event comes before the first. */
  readonly next?: LocatedGap;
}

export interface EventOptions extends DecodeOptions {
  /** Called with every event before the first gap, even if the trace is refused. */
  readonly onEvent?: (located: LocatedEvent) => void;
  /** Called with every event between a gap at the very beginning and the next one. */
  readonly onLate?: (located: LocatedEvent) => void;
  /** Called with a valid header, before any event. */
  readonly onHeader?: (header: TraceHeader) => void;
}

/** `decodeTrace` for traces of any length: passes the events on and keeps none. */
export const decodeEvents = async (
  file: string,
  source: string | AsyncIterable<Buffer> | Iterable<Buffer>,
  options: EventOptions = {},
): Promise<Result<DecodedEvents>> => {
  const trace = new TraceReader(createProblemList(file), options);
  const text = typeof source === "string" ? [savedText(Buffer.from(source))] : source;
  for await (const lines of linesIn(text, MOST_LINE_BYTES))
    if (!lines.every((line) => trace.readLine(line))) break;
  return trace.end();
};

/**
 * Reads and decodes a trace file without changing it. In addition to the problems of `decodeTrace`: TRC001 to TRC004.
 */
export const readTrace = async (path: string): Promise<Result<Trace>> =>
  unchanged(await readRegularFile(path, (source) => decodeTrace(path, source)));

/** Takes the lines of a trace one by one, and reports what is wrong with them and with the whole. Keeps no events. */
class TraceReader {
  readonly #problems: ProblemList;
  readonly #options: EventOptions;
  readonly #sequence: ReturnType<typeof createSequenceCheck>;
  /** Event by event: one file's numbers and messages are in causal order. `nodes`: those that the header names. */
  readonly #checks: readonly ((located: LocatedEvent, nodes?: readonly string[]) => void)[];
  #lines = 0;
  #header: TraceHeader | undefined;
  #headerLine = 1;
  /** A comment or the like above the header is one mistake, not two. */
  #isHeaderDue = true;
  /** Up to the first gap. */
  #events = 0;
  /** The event in the line that should be refused according to the header. */
  #expected: LocatedEvent | undefined;
  #gap: OpenGap | undefined;
  /** The gap after one at the very beginning, and the number of the last event between them. */
  #next: OpenGap | undefined;
  #lastLate: number | undefined;

  constructor(problems: ProblemList, options: EventOptions) {
    this.#problems = problems;
    this.#options = options;
    this.#sequence = createSequenceCheck(problems);
    this.#checks = [createNodeCheck, createMessageCheck, createClockCheck].map((create) => create(problems));
  }

  /** Returns false if nothing that follows can be understood. */
  readLine(line: RawLine): boolean {
    // Editors and shells leave blank lines. They cannot hide a lost event: `seq` has no holes.
    return (!line.tooLong && isBlank(line.bytes)) || this.read(line, parseLine(line));
  }

  /** The same for a line that is parsed already. */
  read(line: Numbered, parsed: JsonLine): boolean {
    const isFirst = this.#lines++ === 0;
    if (!parsed.ok) {
      this.#problems.add(parsed.code, parsed.text, line.number);
      // An unreadable first line counts as the header: it has no number.
      if (!isFirst) this.#sequence.unreadable();
      return true;
    }
    const { value } = parsed;
    return isFirst || (this.#isHeaderDue && this.#events === 0 && isHeaderLike(value))
      ? this.#readHeader(line, value)
      : this.#readEvent(line, value);
  }

  #readHeader(line: Numbered, value: unknown): boolean {
    this.#headerLine = line.number;
    if (!isHeaderLike(value)) {
      this.#problems.add("TRC020", `expected a header, found ${excerpt(value)}`, line.number);
      return isObject(value) && "seq" in value ? this.#readEvent(line, value) : true;
    }
    this.#isHeaderDue = false;
    if (isTraceHeader(value)) {
      this.#header = value;
      this.#options.onHeader?.(value);
      return true;
    }
    // Another format or version may have completely different fields.
    const mismatch = formatMismatch(value);
    this.#refuse(line, mismatch === undefined ? headerFindings(value) : [mismatch]);
    return mismatch === undefined;
  }

  #readEvent(line: Numbered, value: unknown): boolean {
    const { maxEvents = MOST_EVENTS } = this.#options;
    if (this.#events >= maxEvents) {
      this.#problems.add("TRC016", `expected at most ${maxEvents} events, found more`, line.number);
      return false;
    }
    if (isHeaderLike(value)) {
      const text = `expected an event, found a second header ${excerpt(value)}`;
      this.#problems.add("TRC023", text, line.number);
      return false;
    }
    if (isTraceEvent(value)) this.#take({ line: line.number, event: value });
    else if (isTraceGap(value)) this.#miss({ line: line.number, reason: value.gap, skipped: 0 });
    else {
      // If problems are only counted, nobody reads the reasons.
      const findings = this.#problems.isFull() ? [ANY_REASON] : eventFindings(value);
      this.#refuse(line, findings);
      this.#sequence.unreadable();
    }
    return true;
  }

  #refuse(line: Numbered, findings: readonly Finding[]): void {
    for (const { code, text } of findings) this.#problems.add(code, text, line.number);
  }

  #take(located: LocatedEvent): void {
    if (this.#gap !== undefined) {
      this.#gap.skipped += 1;
      if (this.#events === 0) this.#takeLate(located);
      return;
    }
    this.#events += 1;
    if (located.line === this.#header?.expect?.line) this.#expected = located;
    this.#sequence.event(located);
    for (const check of this.#checks) check(located, this.#header?.nodes);
    this.#options.onEvent?.(located);
  }

  /** An event after a gap at the very beginning: a missing number is the next gap. */
  #takeLate(located: LocatedEvent): void {
    const { line, event } = located;
    const due = (this.#lastLate ?? event.seq - 1) + 1;
    if (event.seq !== due)
      this.#next ??= { line, reason: `seq: expected ${due}, found ${event.seq}`, skipped: 0 };
    this.#lastLate = event.seq;
    if (this.#next === undefined) this.#options.onLate?.(located);
    else this.#next.skipped += 1;
  }

  #miss(gap: OpenGap): void {
    this.#gap ??= gap;
    // Several gaps in a row are one.
    if (this.#lastLate !== undefined) this.#next ??= gap;
  }

  end(): Result<DecodedEvents> {
    const header = this.#header;
    if (this.#lines === 0) this.#problems.add("TRC010", "expected a header, found no line");
    if (header !== undefined) this.#checkWhole(header);
    const problems = this.#problems.problems();
    if (header === undefined || problems.length > 0) return failure(...problems);
    return success({ header, events: this.#events, gap: this.#gap, next: this.#next });
  }

  #checkWhole({ expect }: TraceHeader): void {
    if (this.#lines === 1 && this.#options.allowNoEvents !== true) {
      this.#problems.add("TRC011", "expected events, found the header only", this.#headerLine);
      return;
    }
    // An example that must be refused names the event: a wrong location would prove nothing.
    const found = this.#expected?.event.seq;
    if (expect === undefined || found === expect.seq) return;
    const there = found === undefined ? "no event there" : `seq ${found}`;
    const text = `expect: expected seq ${expect.seq} in line ${expect.line}, found ${there}`;
    this.#problems.add("TRC035", text, 1);
  }
}

type Numbered = Pick<RawLine, "number">;

type OpenGap = { -readonly [Key in keyof LocatedGap]: LocatedGap[Key] };

const ANY_REASON: Finding = { code: "TRC026", text: "" };

/** The JSON value on a line, or what is wrong with the line. */
type JsonLine = { readonly ok: true; readonly value: unknown } | ({ readonly ok: false } & Finding);

/** Reads one line as exactly one JSON value without losing anything: no duplicate keys, no broken characters. */
const parseLine = (line: Omit<RawLine, "number">): JsonLine => {
  if (line.tooLong)
    return refused("TRC014", `expected a line of at most ${MOST_LINE_BYTES} bytes, found a longer one`);
  const fault = encodingFault(line.bytes);
  if (fault !== undefined) return line.terminated ? refused("TRC013", fault.message) : torn(line);
  const text = line.bytes.toString("utf8");
  if (text.includes("\0")) return refused("TRC013", "expected text, found bytes that are zero");
  let value: unknown;
  try {
    value = JSON.parse(text);
  } catch (error) {
    if (!line.terminated) return torn(line);
    const detail = error instanceof Error ? excerpt(error.message) : "";
    return refused("TRC018", `expected one JSON value, found other text: ${detail}`);
  }
  const { depth, duplicateKeys } = scanJson(text);
  if (depth > MOST_LEVELS)
    return refused("TRC015", `expected at most ${MOST_LEVELS} levels of nesting, found ${depth}`);
  if (duplicateKeys.length === 0) return { ok: true, value };
  const key = excerpt(duplicateKeys[0]);
  return refused("TRC027", `expected every key once, found ${key} twice in one object`);
};

/** A short line cannot exceed a limit: each level of nesting takes two characters. */
const parseOwnLine = (text: string): JsonLine => {
  if (text.length <= 2 * MOST_LEVELS) return { ok: true, value: JSON.parse(text) };
  const bytes = Buffer.from(text);
  return parseLine({ bytes, terminated: true, tooLong: bytes.length > MOST_LINE_BYTES });
};

const refused = (code: TraceCodeName, text: string): JsonLine => ({ ok: false, code, text });

const torn = ({ bytes }: Pick<RawLine, "bytes">): JsonLine =>
  refused(
    "TRC019",
    `expected JSON and a newline, found the file's end after ${bytes.length} bytes of the line`,
  );

/** A JSON object that is meant to be a header, valid or not. */
type HeaderLike = Readonly<Record<string, unknown>>;

/** A header is recognised by its `format`: no event has one. */
const isHeaderLike = (value: unknown): value is HeaderLike =>
  isObject(value) && Object.hasOwn(value, "format");

const formatMismatch = ({ format, version }: HeaderLike): Finding | undefined => {
  if (format !== TRACE_FORMAT)
    return { code: "TRC021", text: `format: expected ${excerpt(TRACE_FORMAT)}, found ${excerpt(format)}` };
  if (version !== TRACE_VERSION)
    return { code: "TRC022", text: `version: expected ${TRACE_VERSION}, found ${excerpt(version)}` };
  return undefined;
};

/**
 * `seq` is 1, 2, 3, ...; after a mistake counting continues from the number found, so that one mistake is one problem.
 */
const createSequenceCheck = (problems: ProblemList) => {
  const seen = createSeenNumbers();
  let expected: number | undefined = 1;
  return {
    event: ({ line, event: { seq } }: LocatedEvent): void => {
      const earlier = seen.lineOf(seq);
      if (earlier !== undefined) {
        problems.add("TRC050", `seq: expected a new number, found ${seq} as in line ${earlier}`, line);
        // It may replace the right number or be an additional event: only the next event shows which.
        expected = undefined;
        return;
      }
      if (expected !== undefined && seq !== expected)
        problems.add("TRC051", `seq: expected ${expected}, found ${seq}`, line);
      expected = seq + 1;
      seen.add(seq, line);
    },
    /** Called for an unreadable event, whose number is unknown. */
    unreadable: (): void => {
      expected = undefined;
    },
  };
};

/** The line of each number. Nothing is stored while numbers and lines increase together, as they should. */
const createSeenNumbers = () => {
  const others = new Map<number, number>();
  let first: number | undefined;
  let next = 1;
  return {
    lineOf: (seq: number): number | undefined =>
      first !== undefined && seq < next ? first + seq - 1 : others.get(seq),
    add: (seq: number, line: number): void => {
      first ??= seq === 1 ? line : undefined;
      if (first !== undefined && seq === next && line === first + seq - 1) next += 1;
      else others.set(seq, line);
    },
  };
};

/**
 * `nodeSeq` increases within each node; events without a node count as one node's. A misspelt node would count as an
 * additional one: each is reported once.
 */
const createNodeCheck = (problems: ProblemList) => {
  const last = new Map<string, number>();
  const unknown = new Set<string>();
  return ({ line, event: { node = "", nodeSeq } }: LocatedEvent, nodes?: readonly string[]): void => {
    if (node !== "" && nodes?.includes(node) === false && !unknown.has(node)) {
      unknown.add(node);
      problems.add("TRC036", `node: expected one of ${excerpt(nodes)}, found ${excerpt(node)}`, line);
    }
    if (nodeSeq === undefined) return;
    const before = last.get(node) ?? 0;
    if (nodeSeq <= before)
      problems.add("TRC052", `nodeSeq: expected more than ${before}, found ${nodeSeq}`, line);
    last.set(node, nodeSeq);
  };
};

/** A message is sent once, before it is received; one that this file never sends came from another file. */
const createMessageCheck = (problems: ProblemList) => {
  const sentAt = new Map<string, number>();
  const receivedBeforeSend = new Map<string, number[]>();
  return ({ line, event: { received, sent = NOTHING } }: LocatedEvent): void => {
    if (received !== undefined && !sentAt.has(received)) {
      const receipts = receivedBeforeSend.get(received);
      if (receipts === undefined) receivedBeforeSend.set(received, [line]);
      else receipts.push(line);
    }
    for (const id of sent) {
      const earlier = sentAt.get(id);
      if (earlier !== undefined) {
        const text = `sent: expected a new message id, found ${excerpt(id)} as in line ${earlier}`;
        problems.add("TRC054", text, line);
      }
      sentAt.set(id, line);
      for (const receipt of receivedBeforeSend.get(id) ?? NOTHING) {
        const text = `received: expected an earlier send of ${excerpt(id)}, found it in line ${line}`;
        problems.add("TRC053", text, receipt);
      }
      receivedBeforeSend.delete(id);
    }
  };
};

const NOTHING: readonly never[] = [];
