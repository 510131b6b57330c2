import { isUtf8 } from "node:buffer";
import { TRACE_CODES } from "../../../traces/format/codes.ts";
import { readRegularFile } from "../../../traces/files/regularFile.ts";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { findEncodingError, isUtf16, type EncodingError } from "../../../traces/files/textEncoding.ts";
import { moduleCode } from "../../tlc/comments.ts";

/** Describes the role of an input file, for error messages, and its size limit. */
export interface InputKind {
  /** The problem code for any error with the file. */
  readonly code: string;
  /** The noun by which messages refer to the file, such as "spec" or "cfg". */
  readonly noun: string;
  readonly maxBytes: number;
  readonly repair: string;
  /** Whether the file is a JavaScript module, which Node reads itself and which must therefore be UTF-8. */
  readonly isModule?: boolean;
}

/**
 * Reads a text file that the user specified. It must be a regular file within the size limit, encoded in
 * UTF-8 or marked UTF-16, and must not change while it is being read. A named pipe, device or directory is rejected
 * without being opened.
 */
export const readInput = (file: string, kind: InputKind): Promise<Result<string>> =>
  readText(file, kind, findEncodingError);

/** Reads a TLA+ module or a cfg that the user specified. Like TLC, it accepts comments in any encoding. */
export const readTlaSource = (file: string, kind: InputKind): Promise<Result<string>> =>
  readText(file, kind, findCodeEncodingError);

export const encodingProblem = (
  file: string,
  kind: InputKind,
  { message, line }: EncodingError,
): Problem => ({
  ...unreadableProblem(file, kind, message),
  line,
  repair: TRACE_CODES.TRC013.repair,
});

const readText = async (
  file: string,
  kind: InputKind,
  findError: typeof findEncodingError,
): Promise<Result<string>> => {
  const encoding: { isUtf16?: boolean } = {};
  const result = await readRegularFile(
    file,
    (text) => readLimited(text, kind.maxBytes),
    (chunk) => void (encoding.isUtf16 ??= isUtf16(chunk)),
  );
  if (!result.ok)
    return failure(
      ...result.problems.map(({ code, message, repair }) => ({
        ...unreadableProblem(file, kind, message),
        ...((code === "TRC001" || code === "TRC013") && { repair }),
      })),
    );
  const { value: bytes, changed } = result.value;
  if (changed !== undefined)
    return failure(unreadableProblem(file, kind, `it changed while it was being read`));
  if (encoding.isUtf16 === true && kind.isModule === true)
    return failure({
      ...unreadableProblem(file, kind, "it is encoded in UTF-16"),
      repair: "Save it as UTF-8.",
    });
  if (bytes === null)
    return failure(unreadableProblem(file, kind, `it is larger than ${kind.maxBytes} bytes`));
  const encodingError = findError(bytes);
  return encodingError === undefined
    ? success(bytes.toString())
    : failure(encodingProblem(file, kind, encodingError));
};

/** Concatenates the chunks of a stream. Returns null if they exceed the limit. */
const readLimited = async (source: AsyncIterable<Buffer>, maxBytes: number): Promise<Buffer | null> => {
  const chunks: Buffer[] = [];
  let size = 0;
  for await (const chunk of source) {
    size += chunk.length;
    if (size > maxBytes) return null;
    chunks.push(Buffer.from(chunk));
  }
  return Buffer.concat(chunks);
};

const unreadableProblem = (file: string, { code, noun, repair }: InputKind, reason: string): Problem => ({
  code,
  file,
  message: `the ${noun} cannot be read: ${reason}`,
  repair,
});

/**
 * Finds the first invalid UTF-8 outside the comments of a module or cfg. TLC would read a different string
 * there than the user sees.
 */
export const findCodeEncodingError = (code: Buffer): EncodingError | undefined =>
  isUtf8(code) ? undefined : findEncodingError(Buffer.from(moduleCode(code.toString("latin1")), "latin1"));
