import { stringifyExactJson } from "../../../../../traces/format/exactJson.ts";
import { isObject } from "../../../../../traces/format/jsonValue.ts";
import { withoutHeader } from "../../../../../traces/logs/patterns/lineHeader.ts";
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

const MAX_EXAMPLE_LENGTH = 100;

/** Formats the number of lines, and an example: its message if that has values, and its other fields. */
const describeKind = ({ count, example, pattern }: Row): string => {
  const line = textsOf(example).at(-1) ?? "";
  const entries = Object.entries(isObject(example) ? example : {});
  // The fields of the logger come last, because a long example is cut off.
  const fields = entries
    .filter(([, value]) => value !== line)
    .toSorted(([left], [right]) => Number(LOGGER_FIELD.test(left)) - Number(LOGGER_FIELD.test(right)));
  const text = [
    withoutHeader(line).trim() || line,
    ...fields.map(([name, value]) => `${name}=${stringifyExactJson(value).replaceAll('"', "")}`),
  ]
    .filter((part) => part !== pattern)
    .join(" ");
  const short = text.length > MAX_EXAMPLE_LENGTH ? `${text.slice(0, MAX_EXAMPLE_LENGTH)}...` : text;
  return `${pluralize(count, "line")}${short && `: ${literal(short)}`}`;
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
export const renderRows = (table: Table): readonly string[] =>
  table.rows.length === 0
    ? table.rest.slice(0, 20).map((row) => `// Write a row or an entry of maySkip for ${describeKind(row)}`)
    : [...table.rows.map(renderRow), ...describeRest(table).map((line) => `// ${line}`)];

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
    "// and {x=a.b} for a field of the record. An id that is a plain word needs {x} too (docs/reference/patterns.md).",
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
