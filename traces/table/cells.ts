// A cell stands for any value with one small integer. Its lowest bits are a tag, and the others are the value itself, or
// its position in a pool.

const TAG_BITS = 3;
const TAG_MASK = 2 ** TAG_BITS - 1;
const CONSTANT = 0;
const INTEGER = 1;
const NUMBER = 2;
const TEXT = 3;
const ARRAY = 4;
const OBJECT = 5;
const KEPT = 6;

const CONSTANTS: readonly unknown[] = [undefined, null, false, true];

/** The values to which cells refer. */
export interface CellPool {
  readonly numbers: readonly number[];
  /** Each string occurs once. */
  readonly texts: readonly string[];
  /** For an array, its length and the cells of its items. For an object, its size and the cells of its keys and values. */
  readonly parts: Int32Array;
  /** The values that are not data, such as instances of a class. They are not copied, and stay in memory. */
  readonly kept: readonly unknown[];
}

const toCell = (tag: number, content: number): number => (content << TAG_BITS) | tag;

/** The size of a string without its characters. */
const TEXT_BYTES = 24;

export class CellWriter {
  readonly #numbers: number[] = [];
  readonly #texts = new Map<string, number>();
  readonly #parts: number[] = [];
  readonly #kept = new Map<unknown, number>();
  /** The parts of the arrays and objects that are being written. */
  readonly #stack: number[] = [];
  #textBytes = 0;

  get bytes(): number {
    return 8 * this.#numbers.length + 4 * this.#parts.length + this.#textBytes;
  }

  write(value: unknown): number {
    if (typeof value === "string") return this.#writeText(value);
    if (typeof value === "number")
      return Object.is((value << TAG_BITS) >> TAG_BITS, value)
        ? toCell(INTEGER, value)
        : toCell(NUMBER, this.#numbers.push(value) - 1);
    if (typeof value === "object" && value !== null) return this.#writeComposite(value);
    return CONSTANTS.includes(value) ? toCell(CONSTANT, CONSTANTS.indexOf(value)) : this.keep(value);
  }

  /** Returns a cell that is read back as this very value. */
  keep(value: unknown): number {
    return toCell(KEPT, this.#kept.getOrInsert(value, this.#kept.size));
  }

  pool(): CellPool {
    return {
      numbers: this.#numbers,
      texts: [...this.#texts.keys()],
      parts: new Int32Array(this.#parts),
      kept: [...this.#kept.keys()],
    };
  }

  #writeText(text: string): number {
    let index = this.#texts.get(text);
    if (index === undefined) {
      this.#texts.set(text, (index = this.#texts.size));
      this.#textBytes += TEXT_BYTES + text.length;
    }
    return toCell(TEXT, index);
  }

  #writeComposite(value: object): number {
    const stack = this.#stack;
    const parts = this.#parts;
    const bottom = stack.length;
    const isArray = Array.isArray(value);
    if (isArray) for (const item of value) stack.push(this.write(item));
    else if (Object.getPrototypeOf(value) !== Object.prototype) return this.keep(value);
    else
      for (const key in value) {
        stack.push(this.#writeText(key));
        stack.push(this.write(value[key as keyof object]));
      }
    const position = parts.push(stack.length - bottom) - 1;
    for (let index = bottom; index < stack.length; index++) parts.push(stack[index] ?? 0);
    while (stack.length > bottom) stack.pop();
    return toCell(isArray ? ARRAY : OBJECT, position);
  }
}

export type Fields = Record<string | symbol, unknown>;

/** Their instances are plain objects. */
const constructorsBySize = Array.from({ length: 11 }, () =>
  Object.assign(function () {}, { prototype: Object.prototype }),
) as unknown as readonly (new () => Fields)[];

/**
 * Returns `{}` for a known number of fields. V8 gives that literal room for four, and stores further ones separately.
 * It fits the instances of a constructor to their fields, which saves a quarter of the memory of an event.
 */
export const createObject = (size: number): Fields => {
  const Sized = constructorsBySize[size];
  return Sized === undefined ? {} : new Sized();
};

export const readCell = (pool: CellPool, cell: number): unknown => {
  const content = cell >> TAG_BITS;
  switch (cell & TAG_MASK) {
    case INTEGER:
      return content;
    case TEXT:
      return pool.texts[content];
    case NUMBER:
      return pool.numbers[content];
    case OBJECT:
      return readObject(pool, content);
    case ARRAY:
      return readArray(pool, content);
    case KEPT:
      return pool.kept[content];
    default:
      return CONSTANTS[content];
  }
};

const readArray = (pool: CellPool, position: number): readonly unknown[] => {
  const items = new Array<unknown>(pool.parts[position] ?? 0);
  for (let index = 0; index < items.length; index++)
    items[index] = readCell(pool, pool.parts[position + 1 + index] ?? 0);
  return items;
};

const readObject = (pool: CellPool, position: number): object => {
  const { parts, texts } = pool;
  const end = position + (parts[position] ?? 0);
  let object = createObject((end - position) / 2);
  for (let index = position + 1; index < end; index += 2) {
    const key = texts[(parts[index] ?? 0) >> TAG_BITS] ?? "";
    const value = readCell(pool, parts[index + 1] ?? 0);
    // Assigning this key would set the prototype.
    if (key === "__proto__") object = { ...object, [key]: value };
    else object[key] = value;
  }
  return object;
};
