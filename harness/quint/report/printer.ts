import type { ItfValue } from "../../../traces/format/itf.ts";
import type { Place, Printer } from "../../common/notation.ts";
import { toModuleValue } from "../plainValues.ts";
import type { QuintSourceMap, QuintType } from "../translation.ts";
import { rewordAdvice } from "./advice.ts";
import {
  elementTypes,
  hasType,
  imageTypes,
  numberOf,
  ownField,
  printValue,
  type Types,
} from "./valueText.ts";
import { readValue, type ValueTree } from "./valueTree.ts";

/** What the printer knows about a spec, as plain JSON. */
export interface Vocabulary {
  readonly names: QuintSourceMap["names"];
  readonly actions: QuintSourceMap["types"]["actions"];
  /** The distinct types of the spec and of their parts, in the order in which they are tried for a value. */
  readonly types: Types;
  /** The indexes of the types that each identifier, and each source text of an expression, has somewhere. */
  readonly typesByText: readonly (readonly [text: string, types: readonly number[]])[];
  /** The text of all files. */
  readonly source: string;
}

/** The prefixes of the names that the translator introduces. */
const HELPER_PREFIX = /^(?:Quint|Conformance)_/;

/** Matches a string, a word, or any other character. */
const TOKEN = /"[^"\\]*(?:\\.[^"\\]*)*"|\w+|[^]/y;

/** Matches the start of a collection. In Quint source, a block has a space after its brace. */
const COLLECTION_START = /\{(?! )|<<|\[|\(|-?\d+\.\.-?\d/y;

/** The part of a path that could be followed, and the types of the values there. */
interface FollowedPath {
  readonly text: string;
  readonly types: Types;
  readonly end: number;
}

export class QuintPrinter implements Printer {
  readonly #vocabulary: Vocabulary;
  readonly #typesByText: ReadonlyMap<string, readonly number[]>;

  constructor(vocabulary: Vocabulary) {
    this.#vocabulary = vocabulary;
    this.#typesByText = new Map(vocabulary.typesByText);
  }

  name(identifier: string): string | null {
    const name = ownField(this.#vocabulary.names, identifier);
    return name ?? (HELPER_PREFIX.test(identifier) ? null : identifier);
  }

  names(text: string): string {
    return text.replace(/"[^"\\]*(?:\\.[^"\\]*)*"|(?<![\w./])\w+/g, (token) => this.name(token) ?? token);
  }

  advice(text: string): string {
    return rewordAdvice(text);
  }

  value(text: string, place?: Place): string {
    return this.#valueOfType(text, place === undefined ? [] : this.#typesAt(place));
  }

  fromTrace(logged: unknown, place: Place): unknown {
    const [type] = this.#typesAt(place);
    return type === undefined ? logged : toModuleValue(logged as ItfValue, type);
  }

  element(text: string, place: Place): string {
    const types = this.#typesAt(place);
    const key = readValue(text, 0);
    if (key === null || !text.startsWith(" :> ", key.end))
      return this.#valueOfType(text, elementTypes(types));
    const image = this.#valueOfType(
      text.slice(key.end + " :> ".length),
      types.flatMap((type) => imageTypes(type, key.tree)),
    );
    const keyTypes = types.flatMap((type) => (type.kind === "map" ? [type.key] : []));
    return `${this.#print(key.tree, keyTypes)} -> ${image}`;
  }

  path(place: Place): string {
    const { text, end } = this.#follow(place);
    return end === 0 ? this.sentence(place.path) : text + place.path.slice(end);
  }

  isVariant(place: Place): boolean {
    return this.#typesAt(place)[0]?.kind === "sum";
  }

  index(index: number, place: Place): number {
    return (this.#typesAt(place)[0]?.kind ?? "list") === "list" ? index - 1 : index;
  }

  sentence(text: string, known: ReadonlyMap<string, string> = new Map()): string {
    const knownTexts = [...known.keys()].filter((part) => part !== "" && text.includes(part));
    knownTexts.sort((left, right) => right.length - left.length);
    let result = "";
    // A value has the type of the last place that the sentence names, as in `q = <<1>> or <<2>>`.
    let types: Types = [];
    for (let offset = 0; offset < text.length;) {
      const knownText = knownTexts.find((part) => isWholePart(text, offset, part));
      const part: FollowedPath =
        knownText === undefined
          ? this.#rewriteAt(text, offset, types)
          : {
              text: known.get(knownText) ?? "",
              types: this.#typesOfText(knownText),
              end: offset + knownText.length,
            };
      result += part.text;
      offset = part.end;
      if (part.types.length > 0) ({ types } = part);
    }
    return result;
  }

  /** Rewrites the value, path or word at an offset of a sentence. */
  #rewriteAt(text: string, offset: number, types: Types): FollowedPath {
    const before = text[offset - 1] ?? " ";
    // A bracket after a word or another bracket is part of a call or an index.
    const isValueStart = /[\s(]/.test(before) && matchAt(COLLECTION_START, text, offset) !== "";
    const value = isValueStart ? readValue(text, offset) : null;
    if (value !== null) {
      const fittingTypes = types.filter((type) => hasType(value.tree, type));
      return { text: this.#print(value.tree, fittingTypes), types: [], end: value.end };
    }
    const token = matchAt(TOKEN, text, offset);
    const end = offset + token.length;
    if (!/^[A-Za-z_]/.test(token) || /[./]/.test(before)) return { text: token, types: [], end };
    if (token === "TRUE" || token === "FALSE") return { text: token.toLowerCase(), types: [], end };
    const path = this.#follow({ path: text.slice(offset) });
    const original = text.slice(offset, offset + path.end);
    // What looks like a path may be the name of a file or an expression of the spec.
    const isPath =
      path.end > token.length &&
      !/^(?:\.(?:qnt|tla|ndjson|json|log)\b|\.\w+:\d)/.test(text.slice(end)) &&
      !this.#vocabulary.source.includes(original);
    return isPath
      ? { ...path, end: offset + path.end }
      : { text: this.name(token) ?? token, types: this.#typesOfText(token), end };
  }

  #valueOfType(text: string, types: Types): string {
    const value = readValue(text, 0);
    return value === null ? this.sentence(text) : this.#print(value.tree, types) + text.slice(value.end);
  }

  #print(tree: ValueTree, types: Types): string {
    return printValue(tree, types, this.#vocabulary.types);
  }

  #typesAt(place: Place): Types {
    const { types, end } = this.#follow(place);
    return end === place.path.length ? types : [];
  }

  #typesOfText(text: string): Types {
    const types = (this.#typesByText.get(text) ?? []).flatMap((index) => this.#vocabulary.types[index] ?? []);
    return types.length > 0 || !/^\w+[.[]/.test(text) ? types : this.#typesAt({ path: text });
  }

  /** Follows the segments of a path for as long as the types have them. */
  #follow({ path, action, root = /^\w*/.exec(path)?.[0] ?? "" }: Place): FollowedPath {
    const parameter = ownField(this.#vocabulary.actions, action)?.find(({ name }) => name === root);
    const rootTypes = (this.#typesByText.get(root) ?? []).flatMap(
      (index) => this.#vocabulary.types[index] ?? [],
    );
    let followed: FollowedPath = {
      text: this.name(root) ?? root,
      types: [...(parameter ? [parameter.type] : []), ...rootTypes],
      end: root.length,
    };
    for (;;) {
      const segment = readSegment(path, followed.end);
      const types = followed.types.filter((type) => segment && imageTypes(type, segment.tree).length > 0);
      if (segment === null || types[0] === undefined) return followed;
      const segmentText =
        types[0].kind === "sum"
          ? variantSegmentText(types[0], segment.tree, readSegment(path, segment.end)?.tree)
          : this.#segmentText(types[0], segment.tree);
      followed = {
        text: followed.text + segmentText,
        types: types.flatMap((type) => imageTypes(type, segment.tree)),
        end: segment.end,
      };
    }
  }

  #segmentText(type: QuintType, key: ValueTree): string {
    if (type.kind === "map") return `.get(${this.#print(key, [type.key])})`;
    if (type.kind === "list") return `[${(numberOf(key) ?? 0n) - 1n}]`;
    return type.kind === "tuple" ? `._${numberOf(key) ?? 0}` : `.${this.#print(key, []).slice(1, -1)}`;
  }
}

/** Quint has no syntax for the parts of a variant. A payload is named after its tag, if the path determines the tag. */
const variantSegmentText = (
  { variants }: Extract<QuintType, { kind: "sum" }>,
  key: ValueTree,
  nextKey: ValueTree | undefined,
): string => {
  if (key.kind === "atom" && key.text === '"tag"') return ".<tag>";
  const [first, ...others] = Object.entries(variants).filter(([, payload]) =>
    nextKey === undefined
      ? payload.kind !== "tuple" || payload.elements.length > 0
      : imageTypes(payload, nextKey).length > 0,
  );
  return first !== undefined && others.length === 0 ? `.${first[0]}` : ".<payload>";
};

/** Reads a segment of a path, such as `.term` or `[1]`, and returns its key. */
const readSegment = (path: string, offset: number): ReturnType<typeof readValue> => {
  const field = matchAt(/\.\w+/y, path, offset);
  if (field !== "")
    return { tree: { kind: "atom", text: `"${field.slice(1)}"` }, end: offset + field.length };
  const key = path[offset] === "[" ? readValue(path, offset + 1) : null;
  return key !== null && path[key.end] === "]" ? { tree: key.tree, end: key.end + 1 } : null;
};

const matchAt = (pattern: RegExp, text: string, offset: number): string => {
  pattern.lastIndex = offset;
  return pattern.exec(text)?.[0] ?? "";
};

/** Returns whether a part starts at an offset, and is not just the start of a longer word or path. */
const isWholePart = (text: string, offset: number, part: string): boolean =>
  text.startsWith(part, offset) &&
  text[offset - 1] !== "." &&
  matchAt(/\.?\w|\[/y, text, offset + part.length) === "";
