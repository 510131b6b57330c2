// A spec in another language reaches TLC as a generated TLA+ module. Its notation leads back from that module to
// what the author wrote. This file has no imports, because the browser viewer uses it.

/** Rewrites texts about the generated module in the author's language. A text that is not understood stays as it is. */
export interface Printer {
  /** Returns the author's name for an identifier, or null if the translator has introduced the identifier. */
  readonly name: (identifier: string) => string | null;
  /** Rewrites a value in TLA+ syntax. */
  readonly value: (text: string, place?: Place) => string;
  /** Converts a value in the event of a trace to the form that it has in results, in which positions start at 1. */
  readonly fromTrace: (logged: unknown, place: Place) => unknown;
  /** Rewrites an element of the collection at a place, or an entry `key :> value`. */
  readonly element: (text: string, place: Place) => string;
  /** Rewrites the path of a place, such as `queue[1].to`. */
  readonly path: (place: Place) => string;
  /** Returns whether the value at a place is a record of a `tag` and a `value` that stands for a variant. */
  readonly isVariant: (place: Place) => boolean;
  /** Converts an index into the sequence at a place. */
  readonly index: (index: number, place: Place) => number;
  /** Rewrites the names, paths and values in a sentence. `known` has the replacements of some parts of it. */
  readonly sentence: (text: string, known?: ReadonlyMap<string, string>) => string;
  /** Rewrites only the names in a sentence. */
  readonly names: (text: string) => string;
  /** Rewords advice that refers to a cfg or to the conventions of TLA+. */
  readonly advice: (text: string) => string;
}

/** Where a value is found, which determines its type. */
export interface Place {
  /** A name or the source text of an expression, followed by any path segments. */
  readonly path: string;
  /** The start of `path` that has no segments. By default, this is the first identifier. */
  readonly root?: string | undefined;
  /** The action whose parameter the root may be. */
  readonly action?: string | undefined;
}

/** In a range of the author's source, `module` is the file's path relative to the spec, with its extension. */
export interface ModuleRange {
  readonly module: string;
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export interface AuthoredExpression {
  readonly at: ModuleRange;
  /** The source text, on one line. */
  readonly text: string;
  /** False if the generated range is only a part of the translation of this expression. */
  readonly isExact: boolean;
}

export interface Notation {
  readonly printer: Printer;
  /** The plain JSON from which the browser viewer creates a printer. */
  readonly vocabulary: unknown;
  /** The author's files, starting with the spec's own. `module` is the name that ranges use. */
  readonly files: readonly Readonly<Record<"module" | "file" | "text", string>>[];
  /** Returns the innermost expression whose translation contains a range. */
  readonly expressionAt: (range: ModuleRange) => AuthoredExpression | undefined;
  readonly negate: (text: string) => string;
  /** Rewords an evaluation error of TLC in terms of the author's language. Its values stay in TLA+ syntax. */
  readonly describeError: (message: string) => string;
  /** Converts a value in the author's syntax to TLA+ syntax. */
  readonly toTlaValue: (text: string) => string;
  /** Converts a variable and its value, in ITF, to the form that the tools of the author's language write. */
  readonly toItf: (variable: string, value: unknown) => readonly [name: string, value: unknown];
  /** The plain JSON from which another process can create this notation. */
  readonly saved: unknown;
}

/** Reports are plain JSON and refer to their spec by its path, so the notations of loaded specs are kept here. */
const notations = new Map<string, Notation>();

export const registerNotation = (specFile: string, notation: Notation): void => {
  notations.set(specFile, notation);
};

/** Returns undefined for a TLA+ spec, and for a spec that this process has not loaded. */
export const notationOf = (specFile: string): Notation | undefined => notations.get(specFile);

export const loadedNotations = (): readonly Notation[] => [...notations.values()];

export const hasNotations = (): boolean => notations.size > 0;

/** Returns the file name for the `module` of a location. */
export const moduleFileName = (module: string): string => (module.includes(".") ? module : `${module}.tla`);
