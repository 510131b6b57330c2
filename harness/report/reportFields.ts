// Which keys of a report have names and values in TLA+ syntax, and which have text that must stay as it is.

export type Fields = Readonly<Record<string, unknown>>;

export interface Field {
  readonly owner: Fields;
  readonly ownerKey: string;
  readonly key: string;
}

const keys = (text: string): ReadonlySet<string> => new Set(text.split(" "));

/** The keys of sentences, names and steps, or of lists of them. */
export const SENTENCE_KEYS: ReadonlySet<string> = keys(
  "summary message reason text typeHint excuse expectation change where notes label path shortest examples " +
    "expected performed done action name violated violates operator variable property neverTaken neverPossible " +
    "neverSampled fromState compared uncompared incompleteReason means",
);

/** The keys of the values at the `path` of a difference, and of the elements of those values. */
export const LEAF_KEYS: ReadonlySet<string> = keys(
  "expected logged others model implementation before after",
);
export const ELEMENT_KEYS: ReadonlySet<string> = keys("missing extra moved surplus added removed");

/** The keys of tables from names or expressions to values. */
export const BINDING_KEYS: ReadonlySet<string> = keys("args values state before frontier variables");

/** The keys of the lists whose items do not quote each other. */
export const FAILURE_KEYS: ReadonlySet<string> = keys("traces failures warnings errors models steps");

/** The keys of what the user's code or files have supplied. */
export const VERBATIM_KEYS: ReadonlySet<string> = keys(
  "story records recording witness deviations exempt drift spec sides patterns",
);

/** The kinds of failures whose `reason` is the output of the implementation. */
const OUTPUT_KINDS = keys("failed promise deviation refused");

/** Recognizes the source text of a branch, the implementation's output, and the argument of `--path`. */
export const isVerbatim = ({ owner, key }: Field): boolean =>
  (key === "text" && "at" in owner) ||
  (key === "label" && "module" in owner) ||
  (key === "reason" && OUTPUT_KINDS.has(String(owner["kind"])) && owner["acted"] === undefined) ||
  (key === "path" && typeof owner[key] === "string");

/** The keys of the steps whose `args` are in TLA+ syntax. */
const STEP_OWNER_KEYS = keys("counterexample performedStep substitute");

/** Returns whether the values of a table are JSON as in a trace, instead of texts. */
export const hasLoggedValues = ({ owner, ownerKey, key }: Field): boolean =>
  key === "args"
    ? !("conjunct" in owner || "goal" in owner || STEP_OWNER_KEYS.has(ownerKey))
    : key !== "values" && "conflicts" in owner;
