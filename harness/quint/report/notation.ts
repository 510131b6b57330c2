import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { createNumbering } from "../../common/collections.ts";
import {
  notationOf,
  registerNotation,
  type AuthoredExpression,
  type ModuleRange,
  type Notation,
} from "../../common/notation.ts";
import type { MappedRange, QuintRange, QuintSourceMap, QuintType, TextRange } from "../translation.ts";
import { toQuintItf } from "./itf.ts";
import { toTlaValueText } from "./literal.ts";
import { QuintPrinter, type Vocabulary } from "./printer.ts";
import { ownField, partsOfType } from "./valueText.ts";

interface TranslatedSpec {
  readonly specFile: string;
  /** The name of the generated module. */
  readonly moduleName: string;
  readonly sourceMap: QuintSourceMap;
  /** The text of each file, by its path in the source map. */
  readonly files: Readonly<Record<string, string>>;
}

/** The files are a list, because a blob adapts the paths in strings to another machine, but not those in keys. */
interface SavedSpec extends Pick<TranslatedSpec, "specFile" | "moduleName"> {
  readonly files: readonly (readonly [string, string])[];
  readonly sourceMaps: readonly QuintSourceMap[];
}

/** Creates and registers a notation that another process has saved. */
export const restoreNotation = (saved: unknown): void => {
  const { files, sourceMaps, ...spec } = saved as SavedSpec;
  for (const sourceMap of sourceMaps.toReversed())
    createNotation({ ...spec, sourceMap, files: Object.fromEntries(files) });
};

/**
 * The models of one file, such as its main modules, have different translations, but reports find their notation by
 * the file. Returns a spec's source map, followed by the others that were registered for the same text.
 */
const withOtherModels = ({ specFile, sourceMap, files }: TranslatedSpec): readonly QuintSourceMap[] => {
  const saved = notationOf(specFile)?.saved as SavedSpec | undefined;
  const isSameText = saved !== undefined && isDeepStrictEqual(Object.fromEntries(saved.files), files);
  const isOther = ({ names, types }: QuintSourceMap): boolean =>
    !isDeepStrictEqual([names, types], [sourceMap.names, sourceMap.types]);
  return [sourceMap, ...(isSameText ? saved.sourceMaps.filter(isOther) : [])];
};

/** Joins tables. The first one that has a key determines its value. */
const joinTables = <Value>(
  tables: readonly Readonly<Record<string, Value>>[],
): Readonly<Record<string, Value>> =>
  Object.fromEntries(tables.toReversed().flatMap((table) => Object.entries(table)));

/** Creates the notation of a translated Quint spec, and registers it for the reports about that spec. */
export const createNotation = (spec: TranslatedSpec): Notation => {
  const { specFile, moduleName, sourceMap, files } = spec;
  const sourceMaps = withOtherModels(spec);
  const directory = path.dirname(specFile);
  const nameOf = (file: string): string => path.relative(directory, file).replaceAll(path.sep, "/");
  const isMain = (file: string): boolean => nameOf(file) === path.basename(specFile);
  const lines = new Map(Object.entries(files).map(([file, text]) => [file, text.split(/\r?\n/)]));
  const textOf = (range: QuintRange): string => joinRange(lines.get(range.file) ?? [], range);
  const findRange = createRangeIndex(withBodies(sourceMap.ranges));
  const expressionAt = (range: ModuleRange): AuthoredExpression | undefined => {
    const mapped = range.module === moduleName ? findRange(range) : undefined;
    if (mapped === undefined) return undefined;
    const { file, ...position } = mapped.quint;
    const isExact = contains(range, mapped.tla);
    return { at: { module: nameOf(file), ...position }, text: textOf(mapped.quint), isExact };
  };
  const vocabulary = createVocabulary(sourceMaps, textOf, Object.values(files).join("\n"));
  const notation: Notation = {
    printer: new QuintPrinter(vocabulary),
    // The viewer only prints the values of variables and parameters.
    vocabulary: {
      ...vocabulary,
      typesByText: vocabulary.typesByText.filter(([text]) => /^\w+$/.test(text)),
      source: "",
    },
    files: Object.entries(files)
      .toSorted(([left], [right]) => Number(isMain(right)) - Number(isMain(left)))
      .map(([file, text]) => ({ module: nameOf(file), file: path.join(directory, nameOf(file)), text })),
    expressionAt,
    negate: (text) => `not(${text})`,
    describeError: (message) =>
      ERRORS.reduce((text, [pattern, replacement]) => text.replace(pattern, replacement), message),
    toTlaValue: toTlaValueText,
    toItf: (variable, value) => {
      const { qualifiedNames, types } =
        sourceMaps.find((candidate) => Object.hasOwn(candidate.types.variables, variable)) ?? sourceMap;
      return [
        ownField(qualifiedNames, variable) ?? variable,
        toQuintItf(value as ItfValue, ownField(types.variables, variable)),
      ];
    },
    saved: { specFile, moduleName, sourceMaps, files: Object.entries(files) } satisfies SavedSpec,
  };
  registerNotation(specFile, notation);
  return notation;
};

/** TLC's messages count from 1, and cannot tell a list from a map on 1..n, so an index is left out. */
const ERRORS: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/^The first argument of Assert evaluated to FALSE; the second argument was: "(.*)".*/, "$1"],
  [
    /^Attempted to (?:apply tuple|access index -?\d+ of tuple) (.*>>) (?:to integer|which is).*/,
    "$1 has no such index or key",
  ],
  [
    /^Attempted to apply function: (.*) to argument .*, which is not in the domain.*/,
    "$1 has no such index or key",
  ],
  [
    /^In applying the function (.*), the \w+ argument is: .* which is not in its domain.*/,
    "$1 has no such index or key",
  ],
  [/^Attempted to access nonexistent field '(.*?)' of record (.*)/, '$2 has no key "$1"'],
  [/^Attempted to apply (?:Head|Tail) to the empty sequence.*/, "the list is empty"],
  [
    /^The second argument of (?:\\div|%) (?:is|should be a positive number, but instead it is:) 0.*/,
    "division by zero",
  ],
];

/** Quint locates a definition at its name. Its body is the next range, and ends where the translation ends. */
const withBodies = (ranges: readonly MappedRange[]): readonly MappedRange[] =>
  ranges.map((range, index) => {
    const { tla, quint } = range;
    const body = ranges[index + 1];
    const isDefinition =
      body?.quint.file === quint.file &&
      tla.column === 1 &&
      contains(tla, body.tla) &&
      (body.quint.line - quint.endLine || body.quint.column - quint.endColumn) > 0;
    return isDefinition
      ? { tla, quint: { ...quint, endLine: body.quint.endLine, endColumn: body.quint.endColumn } }
      : range;
  });

const contains = (outer: TextRange, inner: TextRange): boolean =>
  (inner.line - outer.line || inner.column - outer.column) >= 0 &&
  (outer.endLine - inner.endLine || outer.endColumn - inner.endColumn) >= 0;

/** Returns a function that finds the innermost range that contains a range of the generated module. */
const createRangeIndex = (
  ranges: readonly MappedRange[],
): ((range: TextRange) => MappedRange | undefined) => {
  const rangesByLine = new Map<number, readonly MappedRange[]>();
  return (range) => {
    const { line } = range;
    const candidates =
      rangesByLine.get(line) ?? ranges.filter(({ tla }) => tla.line <= line && line <= tla.endLine);
    rangesByLine.set(line, candidates);
    return candidates.findLast(({ tla }) => contains(tla, range));
  };
};

/** Returns the text of a range on one line. Line comments are removed, because they would seem to include the rest. */
const joinRange = (lines: readonly string[], { line, column, endLine, endColumn }: TextRange): string =>
  lines
    .slice(line - 1, endLine)
    .map((text, index) =>
      // Quint's columns count code points.
      Array.from(text)
        .slice(index === 0 ? column - 1 : 0, index === endLine - line ? endColumn : undefined)
        .join("")
        .replace(/("[^"]*")|\/\/.*/g, "$1")
        .trim(),
    )
    .filter((text) => text !== "")
    .join(" ");

const SCALARS: ReadonlySet<string> = new Set(["bool", "int", "str", "unknown"]);

const createVocabulary = (
  sourceMaps: readonly QuintSourceMap[],
  textOf: (range: QuintRange) => string,
  source: string,
): Vocabulary => {
  const typedTexts = sourceMaps.flatMap(
    ({ types: { variables, actions, picks }, ranges }): readonly (readonly [string, QuintType])[] => [
      ...Object.entries(variables),
      ...Object.values(actions).flatMap((parameters) =>
        parameters.map(({ name, type }) => [name, type] as const),
      ),
      ...Object.values(picks).flatMap((types) => Object.entries(types)),
      ...ranges.flatMap(({ quint, type }) => (type === undefined ? [] : [[textOf(quint), type] as const])),
    ],
  );
  const numbering = createNumbering();
  const typesByText = new Map<string, Set<number>>();
  for (const [text, type] of typedTexts.filter(([, { kind }]) => !SCALARS.has(kind))) {
    const known = numbering.items.length;
    const index = numbering.number(JSON.stringify(type)) - 1;
    typesByText.set(text, (typesByText.get(text) ?? new Set<number>()).add(index));
    if (index === known)
      for (const part of partsOfType(type))
        if (!SCALARS.has(part.kind)) numbering.number(JSON.stringify(part));
  }
  return {
    names: joinTables(sourceMaps.map(({ names }) => names)),
    actions: joinTables(sourceMaps.map(({ types }) => types.actions)),
    types: numbering.items.map((text) => JSON.parse(text) as QuintType),
    typesByText: [...typesByText].map(([text, indexes]) => [text, [...indexes]]),
    source,
  };
};
