import { groupBy } from "../../../../traces/groupBy.ts";
import { joinNames } from "../../../text.ts";
import {
  HELPERS,
  IMPORTS,
  literal,
  member,
  objectCode,
  pathText,
  property,
  type Helper,
  type Use,
} from "./code.ts";
import {
  actionText,
  constantDoubt,
  runDoubt,
  stateDoubts,
  stepDoubts,
  SUSPECT_DOUBT,
  unloggedDoubt,
} from "./findings.ts";
import type { MappedState, Mapping } from "./mapping.ts";
import { findLoggedConstants, findSkippedKinds, findUnlogged } from "./settings.ts";
import { argumentsCode } from "./stepArguments.ts";

/** Renders a config file. `settings` are its lines for the spec and the driver. */
export const renderConfig = (mapping: Mapping, settings: readonly string[]): string => {
  const used = new Set<Helper>();
  const use: Use = (helper) => {
    used.add(helper);
    if (helper === "someFields") used.add("withFields");
    return helper;
  };
  const sections = [
    mapping.reading.declarations?.(use) ?? [],
    renderTable(mapping, use),
    renderEvent(mapping, use),
  ];
  const keys = [
    renderFromLog(mapping),
    ...renderConstants(mapping, use),
    ...renderSilent(mapping),
    ...renderMaySkip(mapping),
  ];
  const imports = ["defineConfig", ...IMPORTS.filter((name) => used.has(name))].toSorted();
  return [
    [`import { ${imports.join(", ")} } from "tla-conformance";`],
    Object.entries(HELPERS).flatMap(([name, code]) => (used.has(name as Helper) ? [code] : [])),
    ...sections,
    ["export default defineConfig({", ...settings, ...indent(keys), "});"],
  ]
    .filter((lines) => lines.length > 0)
    .map((lines) => `${lines.join("\n")}\n`)
    .join("\n");
};

const indent = (lines: readonly string[]): readonly string[] => lines.map((line) => `  ${line}`);

const withDoubts = (line: string, doubts: readonly string[]): string =>
  doubts.length === 0 ? line : `${line} // unsure: ${[...new Set(doubts)].join("; ")}`;

/** If all steps have the same arguments, the table needs only the names of the actions. */
const commonArguments = ({ steps, blanks }: Mapping, use: Use): string | undefined => {
  const [code, ...others] = new Set(steps.map(({ args }) => argumentsCode(args, use)));
  return others.length === 0 && blanks.length === 0 ? code : undefined;
};

const renderTable = (mapping: Mapping, use: Use): readonly string[] => {
  const { nameField, steps, blanks, outline } = mapping;
  if (nameField === undefined) return [];
  const hasOnlyNames = commonArguments(mapping, use) !== undefined;
  const row = ({ name, args }: Mapping["blanks"][number], action: string): string => {
    const event =
      args.length === 0 && steps.length > 0
        ? `() => ({ action: ${literal(action)} })`
        : `(fields) => ({ action: ${literal(action)}, args: ${argumentsCode(args, use)} })`;
    return `${property(name)}: ${hasOnlyNames ? literal(action) : event},`;
  };
  const signatures = outline.actions.map(({ name, parameters }) =>
    parameters.size === 0 ? name : `${name}(${[...parameters.keys()].join(", ")})`,
  );
  return [
    `// The action for each value of ${pathText(nameField.path)}. Any other record is skipped.`,
    "const ACTIONS = {",
    ...indent([
      ...steps.map((step) => withDoubts(row(step, actionText(step)), stepDoubts(step, mapping))),
      ...(blanks.length === 0
        ? []
        : [`// Complete those that are steps. The spec has ${joinNames(signatures, 30)}.`]),
      ...blanks.map((blank) => `// ${row(blank, "?")}`),
    ]),
    "};",
  ];
};

/** Without a field that names the step, any mapped field marks a step. A line of text has a `length` too. */
const stepTest = ({ nameField, state, steps }: Mapping): string => {
  if (nameField !== undefined) return `Object.hasOwn(ACTIONS, ${member("fields", nameField.path)})`;
  const names = new Set(
    [...state, ...steps.flatMap(({ args }) => args)].map(({ field }) => literal(field.path[0])),
  );
  return `typeof fields === "object" && [${[...names].join(", ")}].some((name) => name in fields)`;
};

const renderEvent = (mapping: Mapping, use: Use): readonly string[] => {
  const { nameField, runKey, reading, state } = mapping;
  const name = nameField && member("fields", nameField.path);
  const args = commonArguments(mapping, use);
  const [first] = mapping.steps;
  const action = name === undefined ? first?.actions[0] && literal(actionText(first)) : `ACTIONS[${name}]`;
  const step =
    args === undefined
      ? [`...${action ?? ""}(fields),`]
      : [
          `action: ${action ?? ""},`,
          ...(args === "{}"
            ? []
            : [withDoubts(`args: ${args},`, name === undefined && first ? stepDoubts(first, mapping) : [])]),
        ];
  const unlogged = [...mapping.outline.variables.keys()].filter(
    (variable) => !state.some((other) => other.variable === variable),
  );
  const doubt = runDoubt(mapping);
  const run = runKey ?? mapping.tiedRunKeys[0];
  const lines = [
    ...(run === undefined || doubt === undefined
      ? []
      : [withDoubts(`${runKey ? "" : "// "}run: ${member("fields", run.path)},`, [doubt])]),
    ...(reading.order === undefined ? [] : [`order: BigInt(${member("fields", [reading.order])}),`]),
    ...(action === undefined ? [] : step),
    ...(["before", "state"] as const).flatMap((phase) => {
      const variables = renderVariables(
        state.filter((variable) => variable.phase === phase),
        use,
      );
      return variables.length === 0 ? [] : [`${phase}: {`, ...indent(variables), "},"];
    }),
    ...(unlogged.length === 0
      ? []
      : [
          `// No field was found for ${joinNames(unlogged)}.`,
          ...(state.length > 0
            ? []
            : [
                `// To check one: state: { v: fields.v }, { v: { "#size": fields.n } } or atKey(fields.node, { v: fields.v })`,
              ]),
        ]),
  ];
  return [
    `const isStep = (fields) => ${stepTest(mapping)};`,
    "",
    "// An argument or variable that is undefined is not checked.",
    "const toEvent = (fields) => ({",
    ...indent(lines),
    "});",
  ];
};

const renderVariables = (state: readonly MappedState[], use: Use): readonly string[] => {
  const keyCode = ({ keyFields }: MappedState): string =>
    keyFields.map(({ field, conversion }) => conversion.code(member("fields", field.path), use)).join(" ?? ");
  const valueCode = ({ field, conversion }: MappedState): string =>
    conversion.code(member("fields", field.path), use);
  return [...groupBy(state, keyCode)].flatMap(([key, group]) => {
    const lines = [...groupBy(group, ({ variable }) => variable)].map(([variable, parts]) => {
      const [first] = parts;
      const code =
        first.part === undefined
          ? valueCode(first)
          : `${use("someFields")}(${objectCode(parts.map((part) => [part.part ?? "", valueCode(part)]))})`;
      return withDoubts(`${property(variable)}: ${withoutParentheses(code)},`, parts.flatMap(stateDoubts));
    });
    return key === "" ? lines : [`...${use("atKey")}(${key}, {`, ...indent(lines), "}),"];
  });
};

/** Code that begins with a parenthesis and a field is a single parenthesized expression. */
const withoutParentheses = (code: string): string =>
  /^\(fields\b.*\)$/.test(code) ? code.slice(1, -1) : code;

/** Returns the code for the fields of all steps among some records. */
const stepsCode = ({ reading }: Mapping, records: string): string => {
  const fields = reading.isBatch ? ".flatMap(itemsOf)" : reading.declarations ? ".map(fieldsOf)" : "";
  return `${records}${fields}.filter(isStep)`;
};

const renderFromLog = ({ reading }: Mapping): string => {
  const convert = "(fields) => (isStep(fields) ? toEvent(fields) : null)";
  if (reading.isBatch) return `fromLog: (record) => itemsOf(record).map(${convert}),`;
  return reading.declarations
    ? "fromLog: (record) => {\n    const fields = fieldsOf(record);\n    return isStep(fields) ? toEvent(fields) : null;\n  },"
    : `fromLog: ${convert},`;
};

const renderConstants = (mapping: Mapping, use: Use): readonly string[] => {
  const constants = findLoggedConstants(mapping);
  if (constants.length === 0) return [];
  const numbered = constants.filter(({ needsNumbers }) => needsNumbers);
  const lines = constants.map((constant) => {
    const { name, kept, excluded, sources } = constant;
    const list = `[${[...kept.map(literal), ...sources(use).map(withoutParentheses)].join(", ")}]`;
    const others = excluded.length === 0 ? "" : `, [${excluded.map(literal).join(", ")}]`;
    return withDoubts(`${property(name)}: ids((fields) => ${list}${others}),`, [constantDoubt(constant)]);
  });
  return [
    "constants: (records) => {",
    "  const ids = (idsOf, excluded = []) =>",
    `    new Set(${stepsCode(mapping, "records")}.map(idsOf).flat(Infinity).filter((id) => id != null && !excluded.includes(id)));`,
    "  return {",
    ...indent(indent(lines)),
    "  };",
    "},",
    ...(numbered.length === 0
      ? []
      : [`values: ${objectCode(numbered.map(({ name }) => [`${name}[]`, '"id"']))},`]),
  ];
};

const renderSilent = (mapping: Mapping): readonly string[] => {
  const { ticks, others } = findUnlogged(mapping);
  const list = (actions: typeof ticks): string =>
    `silent: [${actions.map(({ name }) => literal(name)).join(", ")}],`;
  return [
    ...(others.length === 0 ? [] : [`// unsure: ${unloggedDoubt(others.map(({ name }) => name))}`]),
    ...(ticks.length > 0
      ? [withDoubts(list(ticks), ["this advances a clock, and the sample has no record for it"])]
      : []),
    ...(ticks.length === 0 && others.length > 0 ? ["// silent: [],"] : []),
  ];
};

/** With more kinds than this, the next log probably has yet others. */
const MAX_SKIPPED_KINDS = 30;

const renderMaySkip = (mapping: Mapping): readonly string[] => {
  const kinds = findSkippedKinds(mapping);
  if (kinds.length > MAX_SKIPPED_KINDS || mapping.steps.every(({ entries }) => entries.length === 0))
    return ["// Review the skipped records that check names, and list them in maySkip."];
  const lines = kinds.map(({ kind, isSuspect }) =>
    withDoubts(`${literal(kind)},`, isSuspect ? [SUSPECT_DOUBT] : []),
  );
  return [
    "// Any other record without an event is an error, so that a renamed message is noticed.",
    ...(lines.length === 0 ? ["maySkip: [],"] : ["maySkip: [", ...indent(lines), "],"]),
  ];
};
