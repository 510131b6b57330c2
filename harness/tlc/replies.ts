import { splitLines } from "../../traces/files/lineSplitter.ts";
import { PRINT_MARK } from "./outputCache.ts";

const REPLY_MARK = Buffer.from(`${PRINT_MARK}:`);
const NEWLINE = Buffer.from("\n");

/**
 * Splits TLC's output into replies, which become strings, and everything else. A reply extends from the mark to the
 * end of the line. One without its line break was cut off when TLC was killed, and is dropped.
 */
export async function* separateReplies(stream: AsyncIterable<Buffer>): AsyncGenerator<Buffer | string> {
  for await (const lines of splitLines(stream, Infinity)) {
    const output: Buffer[] = [];
    for (const { bytes, terminated } of lines) {
      const mark = bytes.indexOf(REPLY_MARK);
      output.push(mark < 0 ? bytes : bytes.subarray(0, mark));
      if (!terminated) continue;
      if (mark < 0) output.push(NEWLINE);
      else {
        yield Buffer.concat(output.splice(0));
        yield bytes.toString("latin1", mark + REPLY_MARK.length);
      }
    }
    yield Buffer.concat(output);
  }
}
