const NO_BYTES = Buffer.alloc(0);
const NUL = Buffer.alloc(1);

/**
 * Removes the zeros at the start of each file of a log. After logrotate's `copytruncate`, a program that does not append
 * goes on writing at its old offset, so there are as many zeros as the previous file has bytes. Any other number stands
 * for lost lines, and leaves one NUL byte, which marks the first line as damaged.
 */
export class LeadingZeros {
  #previousSize = 0;
  #size = 0;
  #isAtStart = true;

  /** Takes the next bytes of the current file. */
  push(bytes: Buffer): Buffer {
    const before = this.#size;
    this.#size += bytes.length;
    if (!this.#isAtStart) return bytes;
    const start = bytes.findIndex((byte) => byte !== 0);
    if (start < 0) return NO_BYTES;
    this.#isAtStart = false;
    const rest = bytes.subarray(start);
    return [0, this.#previousSize].includes(before + start) ? rest : Buffer.concat([NUL, rest]);
  }

  /** Returns what remains of a file that has only zeros. */
  endFile(): Buffer {
    const rest = this.#isAtStart && this.#size > 0 ? NUL : NO_BYTES;
    this.#previousSize = this.#size || this.#previousSize;
    this.#size = 0;
    this.#isAtStart = true;
    return rest;
  }
}
