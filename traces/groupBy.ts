/** `Map.groupBy`, with a type that says that no group is empty. */
export const groupBy = <Item, Key>(items: Iterable<Item>, keyOf: (item: Item) => Key) =>
  Map.groupBy(items, (item) => keyOf(item)) as Map<Key, [Item, ...Item[]]>;
