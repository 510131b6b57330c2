/** A string is sent as it is, so it must be a word, a TLA+ value, a decimal in quotes, or the text of a list or a column. */
type Item = number | string;

/**
 * The fields of a request, or of a record in one of its lists. Input.java must read them in the same order, and names
 * the first field that differs.
 */
export type Fields = Readonly<Record<string, Item | boolean | readonly Item[]>>;

/** Writes the length of a list, and then its items. */
export const encodeList = (items: readonly Item[]): string =>
  // Each event has several lists of at most one item, for which `join` is slow.
  `${items.length} ${items.length > 1 ? items.join(" ") : (items[0] ?? "")}`;

export const encodeFields = (fields: Fields): string =>
  Object.entries(fields)
    .map(([name, content]) => `${name}=${encodeContent(content)}`)
    .join(" ");

const encodeContent = (content: Fields[string]): Item => {
  if (typeof content === "boolean") return Number(content);
  return typeof content === "object" ? encodeList(content) : content;
};
