const [DIGIT_BITS, HAS_MORE, FIRST_DIGIT] = [5, 32, 48];
const MAX_DIGITS = 7;

/**
 * A list of 32-bit integers for a request, which is packed while it is filled. Column.java reads it in place.
 *
 * Each item is stored as its difference to the previous one, with the sign in the lowest bit, in groups of five bits.
 * A sixth bit says that another group follows. Most items take one byte, and all bytes are printable, so that a request
 * remains a line of text that can be saved and repeated.
 */
export class Column {
  #bytes = Buffer.allocUnsafe(256);
  #size = 0;
  #previous = 0;

  push(item: number): void {
    if (this.#size + MAX_DIGITS > this.#bytes.length)
      this.#bytes = Buffer.concat([this.#bytes], 2 * this.#bytes.length);
    const difference = (item - this.#previous) | 0;
    this.#previous = item;
    let bits = (difference << 1) ^ (difference >> 31);
    for (; bits >>> DIGIT_BITS !== 0; bits >>>= DIGIT_BITS)
      this.#bytes[this.#size++] = FIRST_DIGIT + HAS_MORE + (bits & (HAS_MORE - 1));
    this.#bytes[this.#size++] = FIRST_DIGIT + bits;
  }

  /** Returns the content of a field: the number of bytes, and the bytes. */
  encode(): string {
    return `${this.#size} ${this.#bytes.toString("latin1", 0, this.#size)}`;
  }
}
