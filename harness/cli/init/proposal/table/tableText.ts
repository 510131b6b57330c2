import { isObject } from "../../../../../traces/format/jsonValue.ts";
import { FIELD_NAME } from "../../../../../traces/logs/lineShape.ts";
import { isWord } from "../../../../../traces/logs/patterns/lineTokens.ts";
import { OPEN_ACTION } from "../../../../../traces/logs/patterns/patternTable.ts";
import { textsOf } from "../../../../../traces/logs/patterns/recordText.ts";
import { joinNames, pluralize } from "../../../../common/text.ts";
import { literal, objectCode, property } from "../code.ts";
import { LOGGER_FIELD } from "../fields.ts";
import type { Findings } from "../findings.ts";
import type { Action, SpecOutline } from "../specOutline.ts";
import { countLines, type Row, type Table } from "./rows.ts";

const signature = ({ name, parameters }: Action): string =>
  parameters.size === 0 ? name : `${name}(${[...parameters.keys()].join(", ")})`;

const MAX_VARIANTS = 3;
const MAX_FIELDS = 8;

/** Formats the number of lines, where to look at them, and the fields of the first. It shows none of their values. */
const describeKind = ({ count, example, place, variants }: Row): string => {
  const message = textsOf(example).at(-1);
  const fields = Object.entries(isObject(example) ? example : {}).flatMap(([name, value]) =>
    value === message || LOGGER_FIELD.test(name) || !FIELD_NAME.test(name) ? [] : name,
  );
  const places = joinNames(
    (variants ?? [place]).map((text) => literal(text).slice(1, -1)),
    MAX_VARIANTS,
  );
  return [
    pluralize(count, "line"),
    variants === undefined
      ? `${count === 1 ? " at" : ", first at"} ${places}`
      : ` with different words for {_}: compare ${places}`,
    fields.length === 0 ? "" : `; fields: ${joinNames(fields, MAX_FIELDS)}`,
  ].join("");
};

const renderRow = (row: Row): string =>
  `${(row.pattern === "__proto__" ? property : literal)(row.pattern)}: "${OPEN_ACTION}", // ${describeKind(row)}`;

const describeRest = ({ rest, omitted }: Table): readonly string[] =>
  rest.length + omitted === 0
    ? []
    : [
        `No row yet for ${pluralize(countLines(rest) + omitted, "line")} of ${omitted > 0 ? "more than " : ""}${pluralize(rest.length, "other kind")}, which may include steps.`,
        "Run init --log again to get the next rows, or with --json to see these kinds in proposal.leftOut.",
      ];

/** Returns the rows, and a comment on the kinds that have none. */
export const renderRows = (table: Table): readonly string[] => {
  const askForRow = (row: Row): string => `// Write a row or an entry of maySkip for ${describeKind(row)}`;
  if (table.rows.length === 0) return table.rest.slice(0, 20).map(askForRow);
  const wordless = table.rest.filter(({ tokens }) => !tokens.some(isWord)).slice(0, 5);
  return [
    ...table.rows.map(renderRow),
    ...describeRest(table).map((line) => `// ${line}`),
    ...wordless.map(askForRow),
  ];
};

/** Renders a config file. `settings` are its lines for the spec and the driver. */
export const renderTableConfig = (
  table: Table,
  { actions, variables, fixedSets }: SpecOutline,
  settings: readonly string[],
): string => {
  const shapes = actions.flatMap(({ parameters }) => [...parameters.values()]);
  const idSets = [...new Set(shapes.flatMap(({ sets }) => [...sets.keys()]))].filter(
    (name) => !fixedSets.has(name),
  );
  const keys = [
    '// open: replace each "?" with an action, with "A | B", or with null if the lines are not steps. The first matching row wins.',
    "// {_} is a value that is not checked. Write {x} for a parameter or variable, {v[x]} for a variable at a key,",
    "// and {x=a.b} for a field of the record (docs/reference/patterns.md).",
    "// {_} also stands for each uncommon word, which might be a secret. If it tells what happened, write the word.",
    `// Actions: ${joinNames(actions.map(signature), 50)}`,
    `// Variables: ${joinNames([...variables.keys()], 50)}`,
    "patterns: {",
    ...renderRows(table).map((line) => `  ${line}`),
    "},",
    '// A line without a row is an error, so that no step is lost. To skip all such lines, add a last row "*": null.',
    "maySkip: [],",
    ...(idSets.length === 0
      ? []
      : [
          "// If the log has other ids than the cfg, list them in the cfg, or take them from each run:",
          `// constants: ${objectCode(idSets.map((name) => [name, '"ids"']))},`,
        ]),
  ];
  return ["export default {", ...settings, ...keys.map((line) => `  ${line}`), "};", ""].join("\n");
};

export const describeTable = (table: Table): Findings => {
  const open = table.rows.map(({ pattern, count }) => `${literal(pattern)}: ${pluralize(count, "line")}`);
  return {
    mapped: [],
    open,
    unsure: [...open, ...describeRest(table)],
    leftOut: table.rest.map((row) => ({
      kind: row.pattern,
      reason: `it has no row yet (${describeKind(row)})`,
    })),
  };
};
