import type { Printer } from "../common/notation.ts";

type Leaf = Readonly<Record<string, unknown>> & { readonly path: string };

/** The keys of the two values of a difference, in a mismatch and in a change of the state. */
const SIDES = ["expected", "logged", "before", "after"];

const isLeaf = (item: unknown): item is Leaf =>
  typeof item === "object" && item !== null && "path" in item && ("logged" in item || "after" in item);

/**
 * Values are compared leaf by leaf, but the payloads of variants with different tags are unrelated. This replaces
 * the leaves of such variants with one difference, in TLA+ syntax. Other items of the list stay as they are.
 */
export const mergeVariants = (
  items: readonly unknown[],
  { printer, root }: { readonly printer: Printer | undefined; readonly root?: string | undefined },
): readonly unknown[] => {
  const leaves = printer === undefined ? [] : items.filter(isLeaf);
  const replacements = new Map<unknown, readonly unknown[]>();
  for (const tag of leaves.filter(({ path }) => path.endsWith(".tag"))) {
    const path = tag.path.slice(0, -".tag".length);
    const hasTags = SIDES.every((side) => !(side in tag) || /^"\w+"$/.test(String(tag[side])));
    if (!hasTags || replacements.has(tag) || printer?.isVariant({ path, root }) !== true) continue;
    const payloads = leaves.filter((leaf) => leaf.path.startsWith(`${path}.value`));
    const variant = (name: string, payload = "..."): string => `[tag |-> ${name}, value |-> ${payload}]`;
    const sides = SIDES.filter((side) => side in tag).map((side) => [
      side,
      variant(String(tag[side]), payloadText(payloads, `${path}.value`, side)),
    ]);
    const others = (tag["others"] as readonly string[] | undefined)?.map((name) => variant(name));
    for (const leaf of payloads) replacements.set(leaf, []);
    replacements.set(tag, [{ ...tag, ...Object.fromEntries(sides), ...(others && { others }), path }]);
  }
  return replacements.size === 0 ? items : items.flatMap((item) => replacements.get(item) ?? [item]);
};

/** Returns the payload of one side, if the differing leaves determine all of it. */
const payloadText = (leaves: readonly Leaf[], path: string, side: string): string | undefined => {
  const [first] = leaves;
  if (first === undefined || leaves.some((leaf) => "elements" in leaf)) return undefined;
  if (first.path === path) return String(first[side]);
  // The sequences have no common part if one of them lacks the first element.
  if (first.path !== `${path}[1]` || SIDES.every((key) => first[key] !== "absent")) return undefined;
  return `<<${first[side] === "absent" ? "" : leaves.map((leaf) => String(leaf[side])).join(", ")}>>`;
};
