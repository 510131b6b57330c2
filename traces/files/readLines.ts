import { lstatSync, statSync } from "node:fs";
import { quoteSource } from "../format/sourceLine.ts";
import { readRegularFile } from "./regularFile.ts";
import { isStandardInput } from "./streams.ts";
import { lineText, MAX_LINE_BYTES, splitLines } from "./lineSplitter.ts";

/** How much may still be read. Several calls share it, and each subtracts what it has read. */
export interface ReadBudget {
  bytes: number;
  lines: number;
}

/**
 * Reads lines of a file again, as `quoteSource` quotes them. It omits the lines beyond the budget, and all lines
 * unless the file is a regular one that has not changed since `since`, a value of `Date.now()`.
 */
export const readLines = async (
  file: string,
  numbers: ReadonlySet<number>,
  { since, budget }: { readonly since: number; readonly budget: ReadBudget },
): Promise<ReadonlyMap<number, string>> => {
  const quotes = new Map<number, string>();
  if (!isUnchangedSince(file, since)) return quotes;
  async function* withinBudget(text: AsyncIterable<Buffer>): AsyncGenerator<Buffer> {
    for await (const chunk of text) {
      budget.bytes -= chunk.length;
      yield chunk;
      if (budget.bytes <= 0 || budget.lines <= 0) return;
    }
  }
  const result = await readRegularFile(file, async (text) => {
    for await (const lines of splitLines(withinBudget(text), MAX_LINE_BYTES)) {
      budget.lines -= lines.length;
      // The budget may end within a line.
      const isComplete = budget.bytes > 0 && budget.lines > 0;
      for (const line of lines)
        if (numbers.has(line.number) && (line.terminated || isComplete))
          quotes.set(line.number, quoteSource(lineText(line)));
      if (quotes.size === numbers.size) return;
    }
  });
  return result.ok && isUnchangedSince(file, since) ? quotes : new Map();
};

/** Unlike the modification time, the change time cannot be set back. A symbolic link has its own. */
export const isUnchangedSince = (file: string, since: number): boolean => {
  try {
    const stats = statSync(file);
    const changed = Math.max(stats.ctimeMs, lstatSync(file).ctimeMs);
    return !isStandardInput(file) && stats.isFile() && Math.floor(changed) <= since;
  } catch {
    return false;
  }
};
