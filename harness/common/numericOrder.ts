import { QUOTED } from "../../traces/format/jsonValue.ts";

// Values are stored, compared and hashed in the order of their texts, in which 10 precedes 2. These functions give
// the order in which they are shown. This file has no imports, because the browser viewer uses it.

/** Matches a number. Only one that stands alone has a sign or a fraction, unlike those in `node-2` and `v1.10`. */
const NUMBER = /(?<![\w.])(-?)(\d+)(?:\.(\d+)(?![.\d]))?|\d+/g;

/** Single digits are already in the order of their texts. */
const NEEDS_SORTING = /[\d-]\d/;

/** Replaces each number with a code whose order as a text is the number's order, whatever its size. */
const sortKey = (text: string): string =>
  text.replace(NUMBER, (number: string, sign?: string, whole?: string, fraction?: string) => {
    const digits = (whole ?? number).replace(/^0+/, "");
    const code = String(digits.length).padStart(9, "0") + digits + (fraction ?? "");
    return sign === "-" ? `0${code.replace(/\d/g, (digit) => String(9 - Number(digit)))}~` : `1${code}\0`;
  });

/** Sorts items by their texts, but compares the numbers in them as numbers: -3, 2, 10, and n2 before n10. */
export const sortNumerically = <Item>(
  items: readonly Item[],
  textOf: (item: Item) => string = String,
): Item[] =>
  items
    .map((item) => ({ item, key: sortKey(textOf(item)) }))
    .sort((left, right) => Number(left.key > right.key) - Number(left.key < right.key))
    .map(({ item }) => item);

/** Like `sortNumerically`, for items that are already in some order. Returns the same list if no item must move. */
export const inNumericOrder = <Item>(
  items: readonly Item[],
  textOf: (item: Item) => string = String,
): readonly Item[] => {
  if (items.length < 2 || !items.some((item) => NEEDS_SORTING.test(textOf(item)))) return items;
  const sorted = sortNumerically(items, textOf);
  return sorted.every((item, index) => item === items[index]) ? items : sorted;
};

/** Puts `f[2]` before `f[10]`, and keeps the order of the variables. */
export const sortLeaves = <Leaf extends { readonly path: string }>(
  leaves: readonly Leaf[],
): readonly Leaf[] => {
  const variableOf = ({ path }: Leaf): string => /^\w*/.exec(path)?.[0] ?? "";
  const ranks = new Map([...new Set(leaves.map(variableOf))].map((name, rank) => [name, rank]));
  if (!leaves.some(({ path }) => NEEDS_SORTING.test(path))) return leaves;
  return inNumericOrder(leaves, (leaf) => `${ranks.get(variableOf(leaf))} ${leaf.path}`);
};

/** Matches a string, a bracket, a separator, a run of other parts of a value, or any other character. */
const TOKEN = new RegExp(String.raw`${QUOTED}|<<|>>|\|->|:>|,\s*|\s*@@\s*|[\w.-]+|[^]`, "g");

/** Matches the tokens of a value, apart from brackets and separators. */
const LITERAL = /^(?:".|[\w.\s\u0080-\uffff-]|\|->|:>)/;

const CLOSERS: ReadonlyMap<string, string> = new Map([
  ["{", "}"],
  ["[", "]"],
  ["(", ")"],
  ["<<", ">>"],
]);

/** Deeper values stay as they are, because each level copies the text inside it. */
const MAX_DEPTH = 200;

/** The text after an opening bracket. `item` is the one that is being read. */
interface Collection {
  readonly open: string;
  readonly items: string[];
  readonly separators: string[];
  item: string;
  isLiteral: boolean;
}

const startCollection = (open: string): Collection => ({
  open,
  items: [],
  separators: [],
  item: "",
  isLiteral: true,
});

/**
 * Sorts the elements of the sets and the keys of the functions in a text with values in TLA+ syntax. Sequences,
 * strings, formulas and truncated collections keep their order.
 */
export const sortValueText = (text: string): string => {
  if (!NEEDS_SORTING.test(text) || !/[,@]/.test(text)) return text;
  const outer: Collection[] = [];
  let current = startCollection("");
  const leave = (parent: Collection, printed: string): void => {
    parent.item += printed;
    parent.isLiteral &&= current.isLiteral;
    current = parent;
  };
  for (const [token] of text.matchAll(TOKEN)) {
    if (CLOSERS.has(token)) {
      if (outer.push(current) > MAX_DEPTH) return text;
      current = startCollection(token);
    } else if (token === CLOSERS.get(current.open)) leave(outer.pop() ?? current, print(current, token));
    else if (token.startsWith(",") || token.trim() === "@@") {
      current.items.push(current.item);
      current.separators.push(token);
      current.item = "";
    } else {
      current.item += token;
      current.isLiteral &&= LITERAL.test(token);
    }
  }
  for (const parent of outer.toReversed()) leave(parent, print(current, ""));
  return print(current, "");
};

const print = (
  { open, items: earlier, separators, item: last, isLiteral }: Collection,
  close: string,
): string => {
  const items = [...earlier, last];
  const join = (texts: readonly string[]): string =>
    texts.map((text, index) => text + (separators[index] ?? "")).join("");
  if (close === "" || !isLiteral || items.length < 2) return open + join(items) + close;
  // TLC puts spaces inside the brackets of a value that it breaks into lines.
  const [first = ""] = items;
  const [before, after] = [
    first.slice(0, first.length - first.trimStart().length),
    last.slice(last.trimEnd().length),
  ];
  return (
    open +
    before +
    join(
      sortItems(
        open,
        items.map((item) => item.trim()),
        separators,
      ),
    ) +
    after +
    close
  );
};

const sortItems = (
  open: string,
  items: readonly string[],
  separators: readonly string[],
): readonly string[] => {
  if (open === "{" || (open === "(" && separators.every((text) => text.includes("@@"))))
    return inNumericOrder(items);
  if (open !== "[") return items;
  // A partial function ends with dots.
  const fields = items.at(-1) === "..." ? items.slice(0, -1) : items;
  const nameOf = (field: string): string => field.slice(0, field.indexOf("|->"));
  return fields.every((field) => field.includes("|->"))
    ? [...inNumericOrder(fields, nameOf), ...items.slice(fields.length)]
    : items;
};
