/** Numbers the distinct rows of 32-bit integers from 0, without making an object or a string for any of them. */
export class RowNumbering {
  /** The cells of all distinct rows, followed by those of the current row. */
  #cells = new Int32Array(64);
  #size = 0;
  /** The index of the first cell of each distinct row, and then that of the current row. */
  readonly #starts = [0];
  /** A hash table with linear probing. A slot has the number of a row plus 1, or 0 if it is free. */
  #slots = new Int32Array(16);

  get count(): number {
    return this.#starts.length - 1;
  }

  /** Appends a cell to the current row. */
  push(cell: number): void {
    if (this.#size === this.#cells.length)
      this.#cells = new Int32Array(this.#cells.buffer.transferToFixedLength(2 * this.#cells.byteLength));
    this.#cells[this.#size++] = cell;
  }

  /** Ends the current row, and returns its number. */
  endRow(): number {
    const row = this.count;
    this.#starts.push(this.#size);
    const slot = this.#slotOf(row);
    const known = this.#slots[slot] ?? 0;
    if (known > 0) {
      this.#starts.pop();
      this.#size = this.#startOf(row);
      return known - 1;
    }
    this.#slots[slot] = row + 1;
    if (2 * this.count > this.#slots.length) {
      this.#slots = new Int32Array(4 * this.#slots.length);
      for (let other = 0; other <= row; other++) this.#slots[this.#slotOf(other)] = other + 1;
    }
    return row;
  }

  /** Writes each distinct row as its length and its cells. */
  writeTo(target: { push(item: number): unknown }): void {
    for (let row = 0; row < this.count; row++) {
      const end = this.#startOf(row + 1);
      target.push(end - this.#startOf(row));
      for (let index = this.#startOf(row); index < end; index++) target.push(this.#cells[index] ?? 0);
    }
  }

  #startOf(row: number): number {
    return this.#starts[row] ?? 0;
  }

  /** Returns the slot of an equal row, or else a free slot. */
  #slotOf(row: number): number {
    let hash = 0;
    for (let index = this.#startOf(row), end = this.#startOf(row + 1); index < end; index++) {
      hash = Math.imul(hash + (this.#cells[index] ?? 0) + 1, 0x9e3779b1);
      hash ^= hash >>> 15;
    }
    const mask = this.#slots.length - 1;
    for (let slot = hash & mask; ; slot = (slot + 1) & mask) {
      const other = this.#slots[slot] ?? 0;
      if (other === 0 || this.#areEqual(row, other - 1)) return slot;
    }
  }

  #areEqual(row: number, other: number): boolean {
    const start = this.#startOf(row);
    const otherStart = this.#startOf(other);
    const length = this.#startOf(row + 1) - start;
    if (length !== this.#startOf(other + 1) - otherStart) return false;
    for (let index = 0; index < length; index++)
      if (this.#cells[start + index] !== this.#cells[otherStart + index]) return false;
    return true;
  }
}
