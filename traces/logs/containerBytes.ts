// Docker and containerd cut a long line after 16 KiB, whatever character is there. So their fragments must be put
// together before the text is decoded.

import { isUtf8 } from "node:buffer";
import { CRI_PREFIX, DOCKER_TIME } from "./wrappers.ts";

/** The size of each of Docker's fragments except the last. */
export const FRAGMENT_BYTES = 16 * 1024;

/** Matches the first bytes of a UTF-8 sequence, in a text that is read as Latin-1. */
export const PARTIAL_CHARACTER = String.raw`(?:[\xc2-\xdf]|[\xe0-\xef][\x80-\xbf]?|[\xf0-\xf4][\x80-\xbf]{0,2})`;

const FINAL_PARTIAL_CHARACTER = new RegExp(String.raw`${PARTIAL_CHARACTER}(?=\r?$)`);

const NEWLINE = 0x0a;

/** Makes the characters whole that a container runtime has cut. Each line keeps its number. */
export class CutCharacterJoiner {
  /** For each stream of containerd, the start of the character with which its latest fragment has ended. */
  readonly #starts = new Map<string, string>();

  /** Takes complete lines. Those of other logs are returned as they are. */
  push(lines: Buffer): Buffer {
    const bytes = withoutInnerTimes(lines);
    return this.#starts.size === 0 && isUtf8(bytes)
      ? bytes
      : mapLines(bytes, (line) => this.#moveCharacters(line));
  }

  /** Moves the start of a cut character to the next fragment of its stream. */
  #moveCharacters(line: string): string {
    const match = CRI_PREFIX.exec(line);
    if (match === null) return line;
    const [prefix, , stream = "", flag] = match;
    const [start, rest] = [this.#starts.get(stream) ?? "", line.slice(prefix.length)];
    // If the program was killed within the character, a NUL byte marks the line as damaged.
    const text = (start === "" || /^[\x80-\xbf]/.test(rest) ? start : "\0") + rest;
    const cut = flag === "P" ? FINAL_PARTIAL_CHARACTER.exec(text) : null;
    if (cut === null) this.#starts.delete(stream);
    else this.#starts.set(stream, cut[0]);
    return prefix + text.slice(0, cut?.index);
  }
}

const mapLines = (lines: Buffer, change: (line: string) => string): Buffer =>
  Buffer.from(lines.toString("latin1").split("\n").map(change).join("\n"), "latin1");

/** Matches the time at the start of a line of `docker logs -t` or `docker compose logs -t`. */
const FIRST_TIME = new RegExp(String.raw`^(?:\S+ +\| (?:\u001b\[0m)?)?${DOCKER_TIME} `);

/** A fragment grows by up to 12 bytes if each byte of its two cut characters has become U+FFFD. */
const NEXT_TIME = new RegExp(String.raw`^([^]{0,12}?)${DOCKER_TIME} `);

/** `docker logs -t` prints a time before each fragment, and so in the middle of a long line. */
const withoutInnerTimes = (lines: Buffer): Buffer => {
  let hasInnerTimes = false;
  for (let start = 0; start + FRAGMENT_BYTES < lines.length && !hasInnerTimes;) {
    const end = lines.lastIndexOf(NEWLINE, start + FRAGMENT_BYTES);
    hasInnerTimes = end < start && FIRST_TIME.test(lines.toString("latin1", start, start + MAX_PREFIX_BYTES));
    start = (end < start ? lines.indexOf(NEWLINE, start) : end) + 1 || lines.length;
  }
  return hasInnerTimes ? mapLines(lines, joinTimedFragments) : lines;
};

const MAX_PREFIX_BYTES = 300;

const joinTimedFragments = (line: string): string => {
  const prefix = FIRST_TIME.exec(line)?.[0];
  if (prefix === undefined) return line;
  let [joined, start] = [prefix, prefix.length];
  for (;;) {
    const end = start + FRAGMENT_BYTES;
    const [time, excess = ""] = NEXT_TIME.exec(line.slice(end, end + MAX_PREFIX_BYTES)) ?? [];
    if (time === undefined) return joined + line.slice(start);
    joined += line.slice(start, end) + excess;
    start = end + time.length;
  }
};

/**
 * Returns whether a line may have lost a character. Docker's json-file driver writes U+FFFD for each byte of a character
 * that it cuts, and `docker logs` prints the line like that.
 */
export const hasLostCharacter = (line: string): boolean => {
  const index = line.length < FRAGMENT_BYTES / 4 ? -1 : line.lastIndexOf("\ufffd\ufffd");
  return index >= 0 && Buffer.byteLength(line.slice(0, index)) > FRAGMENT_BYTES - 4;
};
