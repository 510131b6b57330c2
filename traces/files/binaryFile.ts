import { readRegularFile } from "./regularFile.ts";

const START_BYTES = 64 * 1024;

/** Matches a line that has no control characters but those of text. */
const TEXT_LINE = /^[^\0-\b\u000e-\u001a\u001c-\u001f]{16,}\n/;

/**
 * Returns whether a file is binary, such as that of a database: it has NUL bytes near its start. A log may have them too,
 * after `copytruncate` or a crash, but its other bytes begin with a line of text. An unreadable file is not binary, so
 * that its reader reports it.
 */
export const isBinaryFile = async (file: string): Promise<boolean> => {
  const result = await readRegularFile(file, async (chunks) => {
    let [start, hasZeros] = ["", false];
    for await (const chunk of chunks) {
      const first = start === "" ? indexOfNonZero(chunk) : 0;
      hasZeros ||= first > 0;
      start += chunk.toString("latin1", first, first + START_BYTES - start.length);
      if (start.length === START_BYTES) break;
    }
    return (hasZeros || start.includes("\0")) && !TEXT_LINE.test(start);
  });
  return result.ok && result.value.value;
};

/** A database may allocate gigabytes of zeros, which a comparison passes much faster than a loop. */
const indexOfNonZero = (chunk: Buffer): number =>
  chunk[0] === 0 && chunk.subarray(1).equals(chunk.subarray(0, -1))
    ? chunk.length
    : Math.max(
        0,
        chunk.findIndex((byte) => byte !== 0),
      );
