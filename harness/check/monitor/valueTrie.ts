import { detached } from "../../../traces/logs/logEntry.ts";

const OPEN_ARRAY = Symbol("[");
const OPEN_OBJECT = Symbol("{");
const CLOSE = Symbol("]");

/** The estimated size of a node in bytes, without its key. */
const NODE_BYTES = 250;

/**
 * A map whose keys are JSON values, and which needs no text of a key to find it. The path of a value has its atoms, the
 * names of its fields and its brackets. Values with the same path therefore have the same JSON.
 */
export class ValueTrie<Item> {
  item: Item | undefined;
  /** Most nodes have one child, which is found without hashing its key. */
  #firstKey: unknown;
  #firstChild: ValueTrie<Item> | undefined;
  #otherChildren: Map<unknown, ValueTrie<Item>> | undefined;

  /** Returns the node of a value. Creates missing nodes only if there is `onGrowth`, which receives their sizes. */
  find(value: unknown, onGrowth?: (bytes: number) => void): ValueTrie<Item> | undefined {
    if (typeof value !== "object" || value === null) return this.#child(value, onGrowth);
    const isArray = Array.isArray(value);
    let node = this.#child(isArray ? OPEN_ARRAY : OPEN_OBJECT, onGrowth);
    if (isArray) for (const part of value) node = node?.find(part, onGrowth);
    else
      for (const name in value) {
        const part: unknown = value[name as keyof object];
        if (part !== undefined && node !== undefined)
          node = node.#child(name, onGrowth)?.find(part, onGrowth);
      }
    return node && node.#child(CLOSE, onGrowth);
  }

  #child(key: unknown, onGrowth: ((bytes: number) => void) | undefined): ValueTrie<Item> | undefined {
    const known = key === this.#firstKey ? this.#firstChild : this.#otherChildren?.get(key);
    if (known !== undefined || onGrowth === undefined) return known;
    const child = new ValueTrie<Item>();
    const kept = typeof key === "string" ? detached(key) : key;
    if (this.#firstChild === undefined) [this.#firstKey, this.#firstChild] = [kept, child];
    else (this.#otherChildren ??= new Map()).set(kept, child);
    onGrowth(NODE_BYTES + (typeof key === "string" ? key.length : 0));
    return child;
  }
}
