import { jsonText } from "../../../../traces/format/jsonValue.ts";
import { FIELD_NAME } from "../../../../traces/logs/lineShape.ts";
import { OPEN_ACTION } from "../../../../traces/logs/patterns/patternTable.ts";
import { joinNames, pluralize } from "../../../common/text.ts";
import type { Draft } from "./draft.ts";
import { countLines, placesToCompare, type LineKind } from "./lineKinds.ts";
import { toOpenRow, type Row } from "./rows.ts";
import type { Action, SpecOutline } from "./specOutline.ts";

// Text from a log reaches the config file only through `jsonText` or as a FIELD_NAME, so it stays data, also in a comment.

const MAX_PLACES = 3;
const MAX_FIELDS = 8;
const MAX_NAMES = 50;
const MAX_WORDLESS_KINDS = 5;

/** Renders a config file. `settings` are its first keys. */
export const renderConfig = (draft: Draft, outline: SpecOutline, settings: readonly string[]): string => {
  const { nameField } = draft;
  const { actions, variables, idSets } = outline;
  const names = [
    `// Actions: ${joinNames(actions.map(formatAction), MAX_NAMES)}`,
    `// Variables: ${joinNames(
      variables.map(({ name }) => name),
      MAX_NAMES,
    )}`,
  ];
  const [declarations, keys] =
    nameField === undefined ? [[], renderPatterns(draft, names)] : renderConverter(draft, nameField, names);
  const ids = [
    "// If the log has other ids than the cfg, list them in the cfg, or take them from each run:",
    `// constants: { ${idSets.map((name) => `${name}: "ids"`).join(", ")} },`,
  ];
  const body = indent([...keys, ...(idSets.length === 0 ? [] : ids)]);
  return [...declarations, "export default {", ...settings, ...body, "};", ""].join("\n");
};

const renderPatterns = (draft: Draft, names: readonly string[]): readonly string[] => [
  '// Replace each "?" with an action, with "A | B", or with null if the lines are not steps. A row must match the whole message.',
  "// {_} is a value that is not checked. Write {x} for a parameter or variable, {v[x]} for a variable at a key,",
  "// and {x=a.b} for a field of the record (docs/reference/patterns.md).",
  "// {_} also stands for each uncommon word, which might be a secret. If it tells what happened, write the word.",
  ...names,
  "patterns: {",
  ...indent(renderRows(draft)),
  "},",
];

/** Returns the rows of `patterns`, and comments on the kinds that have none. */
export const renderRows = (draft: Draft): readonly string[] => [
  ...draft.rows.map((row) => {
    const key = jsonText(patternOf(row));
    // Without the brackets, this key would set the prototype.
    const property = key === '"__proto__"' ? `[${key}]` : key;
    return `${property}: ${jsonText(row.action ?? OPEN_ACTION)}, // ${describeRow(row)}`;
  }),
  ...describeRest(draft).map((line) => `// ${line}`),
  ...draft.rest
    .filter(({ hasWord }) => !hasWord || draft.rows.length === 0)
    .slice(0, MAX_WORDLESS_KINDS)
    .map((kind) => `// Write a row or an entry of maySkip for ${describeKind(kind)}`),
];

export const patternOf = ({ kind, mapped }: Row): string =>
  [
    kind.pattern,
    ...mapped.flatMap(({ name, target, isInMessage }) => (isInMessage ? [] : `{${target.name}=${name}}`)),
  ].join(" ");

/** Returns the declarations and the keys for a `fromLog` that looks up the value of a field. */
const renderConverter = (draft: Draft, nameField: string, names: readonly string[]) => {
  const lookUp = `EVENTS.get(${readField(nameField)})`;
  const rows = draft.rows.map((row) => {
    const section = (isArgs: boolean): string => {
      const values = row.mapped
        .filter(({ target }) => (row.kind.action?.parameters.includes(target) ?? false) === isArgs)
        .map(({ name, target }) => `${jsonText(target.name)}: ${readField(name)}`);
      return values.length === 0 ? "{}" : `{ ${values.join(", ")} }`;
    };
    const event = `{ action: "${OPEN_ACTION}", args: ${section(true)}, state: ${section(false)} }`;
    return `[${jsonText(row.kind.pattern)}, (record) => (${event})], // ${describeRow(row)}`;
  });
  const declarations = [
    `// The event for each value of ${nameField}. Replace each "?" with an action, or the function with null if the records are not steps.`,
    "// Only what you put into args and state is checked, as in args: { c: record.client } (docs/existing-logs.md).",
    ...names,
    "const EVENTS = new Map([",
    ...indent([...rows, ...describeRest(draft).map((line) => `// ${line}`)]),
    "]);",
    "",
  ];
  const keys = [
    `fromLog: (record) => ${lookUp}?.(record),`,
    "// A record without a row is an error, so that no step is lost.",
    `maySkip: (record) => ${lookUp} === null,`,
  ];
  return [declarations, keys] as const;
};

const readField = (name: string): string =>
  /^[a-z_]\w*$/i.test(name) ? `record.${name}` : `record[${jsonText(name)}]`;

const indent = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);

const formatAction = ({ name, parameters }: Action): string =>
  parameters.length === 0 ? name : `${name}(${parameters.map((parameter) => parameter.name).join(", ")})`;

/** Formats the number of lines, where to look at them, and their unread fields. It shows none of their values. */
const describeRow = ({ kind, unread, action }: Row): string => {
  const escape = (place: string): string => jsonText(place).slice(1, -1);
  const places = placesToCompare(kind).map(escape);
  const fields = unread.flatMap(({ name, isInMessage }) =>
    isInMessage || !FIELD_NAME.test(name) ? [] : name,
  );
  return [
    pluralize(kind.count, "line"),
    places.length === 0
      ? `${kind.count === 1 ? " at" : ", first at"} ${escape(kind.place)}`
      : ` with different words for {_}: compare ${joinNames(places, MAX_PLACES)}`,
    kind.action === undefined || action !== undefined ? "" : `; has the name of ${formatAction(kind.action)}`,
    fields.length === 0 ? "" : `; fields: ${joinNames(fields, MAX_FIELDS)}`,
  ].join("");
};

export const describeKind = (kind: LineKind): string => describeRow(toOpenRow(kind));

/** Says how many lines have no row, and how to see them. */
export const describeRest = ({ rest, omitted, nameField }: Draft): readonly string[] => {
  if (rest.length + omitted === 0) return [];
  const kinds = `${omitted > 0 ? "more than " : ""}${pluralize(rest.length, "other kind")}`;
  const hasNextRows = nameField === undefined && rest.some(({ hasWord }) => hasWord);
  return [
    `No row yet for ${pluralize(countLines(rest) + omitted, "line")} of ${kinds}, which may include steps.`,
    ...(hasNextRows
      ? ["Run init --log again to get the next rows, or with --json to see these kinds in proposal.leftOut."]
      : []),
  ];
};
