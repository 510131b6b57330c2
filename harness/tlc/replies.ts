import { PRINT_MARK } from "./outputCache.ts";

const REPLY_MARK = Buffer.from(`${PRINT_MARK}:`);
const LINE_FEED = 0x0a;

/**
 * Splits TLC's output into replies, which become strings, and everything else. A reply extends from the mark to the
 * end of the line. One without its line break was cut off when TLC was killed, and is dropped.
 */
export async function* separateReplies(stream: AsyncIterable<unknown>): AsyncGenerator<Buffer | string> {
  let partialLine: Buffer[] = [];
  for await (const chunk of stream) {
    if (!Buffer.isBuffer(chunk)) continue;
    const end = chunk.lastIndexOf(LINE_FEED) + 1;
    if (end > 0) {
      yield* splitLines(Buffer.concat([...partialLine, chunk.subarray(0, end)]));
      partialLine = [];
    }
    partialLine.push(chunk.subarray(end));
  }
  const rest = Buffer.concat(partialLine);
  yield rest.includes(REPLY_MARK) ? rest.subarray(0, rest.indexOf(REPLY_MARK)) : rest;
}

function* splitLines(lines: Buffer): Generator<Buffer | string> {
  let position = 0;
  for (let mark = lines.indexOf(REPLY_MARK); mark >= 0; mark = lines.indexOf(REPLY_MARK, position)) {
    if (mark > position) yield lines.subarray(position, mark);
    position = lines.indexOf(LINE_FEED, mark) + 1;
    yield lines.toString("latin1", mark + REPLY_MARK.length, position - 1);
  }
  if (position < lines.length) yield lines.subarray(position);
}
