/** The input and the output of `translate` (translate/translate.ts). Everything here is plain JSON. */

/** Lines and columns start at 1 and the end is inclusive, as in SANY's ranges. */
export interface TextRange {
  readonly line: number;
  readonly column: number;
  readonly endLine: number;
  readonly endColumn: number;
}

export interface QuintRange extends TextRange {
  readonly file: string;
}

export interface QuintSources {
  /** The location of each node of the tree, by its id. Quint's own lines and columns start at 0. */
  readonly locations: Readonly<Record<string, QuintRange>>;
}

/** The names of definitions of the main module, as the author writes them. */
export interface TranslateOptions {
  readonly init: string;
  readonly step: string;
  readonly invariants: readonly string[];
}

/** Unit is the tuple without elements. `unknown` is a type variable or an uninterpreted type. */
export type QuintType =
  | { readonly kind: "bool" | "int" | "str" }
  /** A name that is bound several times has one of the `alternatives`. */
  | { readonly kind: "unknown"; readonly alternatives?: readonly QuintType[] }
  | { readonly kind: "set" | "list"; readonly element: QuintType }
  | { readonly kind: "map"; readonly key: QuintType; readonly value: QuintType }
  | { readonly kind: "tuple"; readonly elements: readonly QuintType[] }
  | { readonly kind: "record"; readonly fields: Readonly<Record<string, QuintType>> }
  | { readonly kind: "sum"; readonly variants: Readonly<Record<string, QuintType>> };

export interface MappedRange {
  readonly tla: TextRange;
  readonly quint: QuintRange;
  /** The type of the expression, if it is a set, list, map, tuple, record or sum. */
  readonly type?: QuintType;
}

export interface QuintParameter {
  readonly name: string;
  readonly type: QuintType;
}

/** The keys of all tables are TLA+ identifiers. Record fields and tags always keep the author's names. */
export interface QuintSourceMap {
  /** One entry for each expression and definition. The ranges nest, and an outer range precedes its inner ones. */
  readonly ranges: readonly MappedRange[];
  /** The author's name of each identifier that differs from it. Several identifiers may have the same one. */
  readonly names: Readonly<Record<string, string>>;
  /** All names that denote each variable and top-level definition, such as `count`, `L::count` and `main::L::count`. */
  readonly spellings: Readonly<Record<string, readonly string[]>>;
  /** The name of each variable in Quint's ITF files, such as `main::L::count`. */
  readonly qualifiedNames: Readonly<Record<string, string>>;
  readonly types: {
    readonly variables: Readonly<Record<string, QuintType>>;
    /** The parameters of each action, in order. Local actions with the same name share one list. */
    readonly actions: Readonly<Record<string, readonly QuintParameter[]>>;
    /** The names that `nondet` binds, by the top-level definition that contains them. */
    readonly picks: Readonly<Record<string, Readonly<Record<string, QuintType>>>>;
    /** The definitions that are not actions. */
    readonly definitions: Readonly<
      Record<string, { readonly parameters: readonly QuintParameter[]; readonly result: QuintType }>
    >;
  };
}

/** The line that precedes the last part of a module. Only trace validation needs that part. */
export const UNUSED_HEADING = "\\* The definitions that init, step and the invariants do not use.";

export interface Translation {
  readonly moduleName: string;
  readonly module: string;
  readonly cfg: string;
  readonly sourceMap: QuintSourceMap;
}

/** The message of Quint's `assert` as a TLA+ string, by which it differs from the other uses of `Assert`. */
export const FAILED_ASSERT = '"assert: the condition is false"';

/** The operator that lists the states of the chains in an initializer, if it has any. See translate/initChains.ts. */
export const INIT_CHAINS = "Quint_InitChains";
