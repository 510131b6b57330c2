import { groupBy } from "../../../../traces/groupBy.ts";
import { groupItems } from "../../../common/collections.ts";
import { joinNames, pluralize } from "../../../common/text.ts";
import { HELPERS, IMPORTS, literal, member, objectCode, pathText, property, type Helper } from "./code.ts";
import { ConfigWriter } from "./configWriter.ts";
import type { IdSource } from "./conversion.ts";
import { valuesIn, type Field } from "./fields.ts";
import type { Source } from "./fieldScore.ts";
import { sourceCode, sureArguments, type MappedState, type MappedStep, type Mapping } from "./mapping.ts";
import { countWithheld, findNewIds, findSkippedKinds, mayHideStep, type SkippedKind } from "./settings.ts";
import { shownName } from "./shownNames.ts";
import type { Argument } from "./stepArguments.ts";

/** Renders a config file. `settings` are its lines for the spec and the driver. */
export const renderConfig = (
  mapping: Mapping,
  settings: readonly string[],
  writer = new ConfigWriter(),
): string => {
  const skipped = findSkippedKinds(mapping);
  const sections = [
    mapping.reading.declarations?.(writer.use) ?? [],
    renderTable(mapping, writer),
    renderIsStep(mapping, skipped, writer),
    renderEvent(mapping, writer),
  ];
  const keys = [
    renderFromLog(mapping),
    ...renderConstants(mapping, writer),
    ...renderSilent(mapping, writer),
    ...renderWithheld(mapping, writer),
    ...renderMaySkip(skipped),
  ];
  const used = writer.helpers;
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

const fieldCode = ({ path }: Field): string => member("fields", path);
const fieldNames = (sources: readonly Source[]): string =>
  sources.map(({ field }) => pathText(field.path)).join(" or ");

const renderTable = (
  { nameField, steps, unlisted, outline }: Mapping,
  writer: ConfigWriter,
): readonly string[] => {
  if (nameField === undefined) return [];
  const rows = steps.flatMap((step) =>
    writer.line(`${property(step.name)}: (fields) => ${stepCode(step, writer)},`, stepDoubts(step)),
  );
  const doubt = `these names may be steps too, so check refuses them: ${joinNames(unlisted.map((name) => literal(shownName(name, nameField, outline))))}`;
  return [
    `// The action for each value of ${pathText(nameField.path)}. Any other record must be in maySkip.`,
    "const ACTIONS = {",
    ...indent(rows),
    ...writer.line("};", unlisted.length > 0 ? [doubt] : []),
  ];
};

const stepCode = (step: MappedStep, writer: ConfigWriter): string => {
  const names = step.actions.map(({ name }) => name);
  const events = step.args.map((args, index) => {
    const codes = [...groupBy(args, ({ parameter }) => parameter)].map(
      ([parameter, group]) => [parameter, argumentCode(group, step, writer)] as const,
    );
    return `({ action: ${literal(names[index])}${codes.length === 0 ? "" : `, args: ${objectCode(codes)}`} })`;
  });
  if (!step.isOpen) return events.join();
  const question = `Is ${literal(step.name)} a step of ${names.join(" or ")} (${step.doubt ?? ""})? If not, delete its row.`;
  return writer.ask(question, "delete this row if it is no step, or write", events);
};

/** `group` is the field of an argument, the candidates for it, or the fields of its parts. */
const argumentCode = (
  group: readonly [Argument, ...Argument[]],
  step: MappedStep,
  writer: ConfigWriter,
): string => {
  const [{ parameter, part }] = group;
  const parts = group.map((arg) => [arg.part ?? "", sourceCode(arg, writer.use)] as const);
  const codes = part ? [`${writer.use("withFields")}(${objectCode(parts)})`] : parts.map(([, code]) => code);
  // In a comment, "a or b" is a choice that the user cannot copy without making it.
  if (step.isOpen || !group.some(({ isOpen }) => isOpen)) return codes.join(" or ");
  const question = `In ${literal(step.name)}, is the argument ${parameter} the field ${fieldNames(group)}?`;
  return writer.ask(question, `for ${parameter}, write undefined to leave it unchecked, or`, codes);
};

const stepDoubts = (step: MappedStep): readonly string[] =>
  sureArguments(step).flatMap(({ conversion }) => conversion.doubts);

const isInEveryRecord = (field: Field, { entries }: MappedStep): boolean =>
  valuesIn(field, entries).length === entries.length;

const renderIsStep = (
  mapping: Mapping,
  skipped: readonly SkippedKind[],
  writer: ConfigWriter,
): readonly string[] => {
  const { nameField, state, steps } = mapping;
  if (nameField === undefined) {
    // Any mapped field marks a step. A line of text has a `length` too.
    const sources = [...state, ...steps.flatMap(({ args }) => args.flat())];
    const names = new Set(sources.map(({ field }) => field.path[0]));
    return [
      `const isStep = (fields) => typeof fields === "object" && ${literal([...names])}.some((name) => name in fields);`,
    ];
  }
  const name = fieldCode(nameField);
  const known = [...new Set(nameField.values.values())].filter(
    (value) =>
      typeof value === "string" &&
      !mapping.unlisted.includes(value) &&
      shownName(value, nameField, mapping.outline) === value,
  );
  const incomplete = steps.flatMap((step) =>
    sureArguments(step).filter(({ field, part }) => part === undefined && !isInEveryRecord(field, step)),
  );
  const tests = [...new Set(incomplete.map(({ field }) => field))].flatMap((field) => {
    const names = steps
      .filter((step) => sureArguments(step).some((arg) => arg.field === field))
      .map((step) => step.name);
    const question = `Is a record without the argument ${pathText(field.path)} a step (true or false)?`;
    const advice = "write true to leave the argument unchecked, or false to skip the record";
    const condition = `${fieldCode(field)} === undefined && ${literal(names)}.includes(${name})`;
    return writer.line(`if (${condition}) return ${writer.ask(question, advice, [])};`);
  });
  const unknown = [
    "// maySkip cannot tell these records from steps, so a new name is refused here.",
    `if (!Object.hasOwn(ACTIONS, ${name}) && !${literal(known)}.includes(${name}))`,
    `  throw new Error(\`add \${JSON.stringify(${name})} to ACTIONS, or to the names in isStep\`);`,
  ];
  return [
    "const isStep = (fields) => {",
    `  if (typeof ${name} !== "string") return false;`,
    ...indent([...tests, ...(mayHideStep(mapping, skipped) ? unknown : [])]),
    `  if (!Object.hasOwn(ACTIONS, ${name})) return false;`,
    ...indent(renderChangeTests(steps, name)),
    "  return true;",
    "};",
  ];
};

/** Refuses a step that lacks an argument, or that has a new field, which may deny the step or replace another field. */
const renderChangeTests = (steps: readonly MappedStep[], name: string): readonly string[] => {
  const required = steps.flatMap((step) =>
    sureArguments(step).flatMap(({ field, part }) =>
      part === undefined && isInEveryRecord(field, step) ? { field, step } : [],
    ),
  );
  const missing = [...groupBy(required, ({ field }) => field)].map(([field, uses]) => {
    const names = [...new Set(uses.map(({ step }) => step.name))];
    const condition = names.length === steps.length ? "" : ` && ${literal(names)}.includes(${name})`;
    return `if (${fieldCode(field)} === undefined${condition}) throw new Error(${literal(`it lacks ${pathText(field.path)}`)});`;
  });
  const keys = new Set(steps.flatMap(({ entries }) => entries.flatMap(({ fields }) => Object.keys(fields))));
  return [
    "// These records differ from the steps in the sample, so decide here what they mean.",
    ...missing,
    `const known = ${literal([...keys])};`,
    "const added = Object.keys(fields).filter((key) => !known.includes(key) && fields[key] != null);",
    "if (added.length > 0) throw new Error(`it has new fields (${added}); read them, or add them to known`);",
  ];
};

const renderEvent = (mapping: Mapping, writer: ConfigWriter): readonly string[] => {
  const { nameField, reading, state, steps, outline } = mapping;
  const unlogged = [...outline.variables.keys()].filter(
    (name) => !state.some(({ variable }) => variable === name),
  );
  const renderUnnamed = (step: MappedStep): readonly string[] =>
    step.actions.length === 0
      ? writer.line("", ["no field names an action, so each event may be any step"])
      : writer.line(`...${stepCode(step, writer)},`, stepDoubts(step));
  const lines = [
    ...renderSettingQuestions(mapping, writer),
    ...renderRun(mapping, writer),
    ...(reading.order === undefined ? [] : [`order: BigInt(${member("fields", [reading.order])}),`]),
    ...(nameField ? [`...ACTIONS[${fieldCode(nameField)}](fields),`] : steps.flatMap(renderUnnamed)),
    ...[...groupBy(state, ({ phase }) => phase)].flatMap(([phase, variables]) => [
      `${phase}: {`,
      ...indent(renderVariables(variables, writer)),
      "},",
    ]),
    ...(unlogged.length === 0 ? [] : [`// No field was found for ${joinNames(unlogged)}.`]),
    ...(state.length > 0 ? [] : [STATE_EXAMPLE]),
  ];
  return [
    "// An argument or variable that is undefined is not checked.",
    "const toEvent = (fields) => ({",
    ...indent(lines),
    "});",
  ];
};

/** Questions about other keys are asked in the converter, because the config file must load for the other commands. */
const renderSettingQuestions = (mapping: Mapping, writer: ConfigWriter): readonly string[] => {
  const { ticks, state, outline } = mapping;
  const ask = (question: string, advice: string): readonly string[] =>
    writer.line(`...${writer.ask(question, `${advice}, and delete the next line`, [])},`);
  return [
    ...setsOf(findNewIds(mapping))
      .filter((name) => outline.fixedSets.has(name))
      .flatMap((name) =>
        ask(
          `Which members of ${name} are the ids of the log?`,
          `write the ids of the log in the cfg, in ${name} and in the constants that mention its members`,
        ),
      ),
    // A logged clock shows how often it has advanced.
    ...ticks
      .filter(({ writes }) => !state.some(({ variable }) => writes.has(variable)))
      .flatMap(({ name }) =>
        ask(`May ${name} happen without a record?`, `keep ${name} in silent only if it may`),
      ),
  ];
};

const STATE_EXAMPLE = `// To check one: state: { v: fields.v }, { v: { "#size": fields.n } } or atKey(fields.node, { v: fields.v })`;

const renderRun = ({ runKey, openRunKeys, places }: Mapping, writer: ConfigWriter): readonly string[] => {
  if (runKey !== undefined)
    return writer.line(`run: ${fieldCode(runKey)},`, [
      `each value of ${pathText(runKey.path)} is taken to be an independent run`,
    ]);
  if (openRunKeys.length === 0)
    return places.map(
      (field) => `// The log is one run. Only if no state is shared, add run: ${fieldCode(field)}`,
    );
  const question = `Is each value of ${openRunKeys.map(({ path }) => pathText(path)).join(" or ")} an independent run, with its own state?`;
  return writer.line(
    `run: ${writer.ask(question, "write undefined if the log is one run, or", openRunKeys.map(fieldCode))},`,
  );
};

export const stateSource = ({ field, column }: MappedState): string =>
  pathText([...field.path, ...(column === undefined ? [] : [column])]);

export const stateTarget = ({ variable, keyFields, part, isSize, phase }: MappedState): string => {
  const key = keyFields.length === 0 ? "" : `[${fieldNames(keyFields)}]`;
  const name = `${variable}${key}${part === undefined ? "" : `.${part}`}`;
  return `${isSize ? `the size of ${name}` : name}${phase === "before" ? " before the step" : ""}`;
};

const stateDoubts = (state: MappedState): readonly string[] =>
  state.conversion.doubts.map((doubt) => `${stateSource(state)} as ${stateTarget(state)}: ${doubt}`);

const renderVariables = (state: readonly MappedState[], writer: ConfigWriter): readonly string[] => {
  const keyCodes = ({ keyFields }: MappedState): readonly string[] =>
    keyFields.map((key) => sourceCode(key, writer.use));
  const valueCode = (part: MappedState): string => {
    const code = withoutParentheses(sourceCode(part, writer.use));
    const question = `Does the field ${stateSource(part)} give ${stateTarget(part)}, with the same values as in the spec?`;
    return part.isSure ? code : writer.ask(question, "write undefined to leave it unchecked, or", [code]);
  };
  const groups = groupItems(state, (part) => [part.isKeyOpen, ...keyCodes(part)].join());
  return groups.flatMap((group) => {
    const lines = [...groupBy(group, ({ variable }) => variable)].flatMap(([variable, parts]) => {
      const code =
        parts[0].part === undefined
          ? valueCode(parts[0])
          : `${writer.use("someFields")}(${objectCode(parts.map((part) => [part.part ?? "", valueCode(part)]))})`;
      return writer.line(`${property(variable)}: ${code},`, parts.flatMap(stateDoubts));
    });
    const [first] = group;
    if (first.keyFields.length === 0) return lines;
    const question = `Is the key of ${first.variable} the field ${fieldNames(first.keyFields)}?`;
    const key = first.isKeyOpen
      ? writer.ask(question, "write", keyCodes(first))
      : keyCodes(first).join(" ?? ");
    return [...writer.line(`...${writer.use("atKey")}(${key}, {`), ...indent(lines), "}),"];
  });
};

/** Code that begins with a parenthesis and a field is a single parenthesized expression. */
const withoutParentheses = (code: string): string =>
  /^\(fields\b.*\)$/.test(code) ? code.slice(1, -1) : code;

const renderFromLog = ({ reading }: Mapping): string => {
  const convert = "(fields) => (isStep(fields) ? toEvent(fields) : null)";
  if (reading.isBatch) return `fromLog: (record) => itemsOf(record).map(fieldsOf).map(${convert}),`;
  return reading.declarations
    ? "fromLog: (record) => {\n    const fields = fieldsOf(record);\n    return isStep(fields) ? toEvent(fields) : null;\n  },"
    : `fromLog: ${convert},`;
};

const setsOf = (ids: readonly IdSource[]): readonly string[] => [
  ...new Set(ids.flatMap(({ shape }) => [...shape.sets.keys()])),
];

const renderConstants = (mapping: Mapping, writer: ConfigWriter): readonly string[] => {
  const ids = findNewIds(mapping);
  const names = setsOf(ids).filter((name) => !mapping.outline.fixedSets.has(name));
  if (names.length === 0) return [];
  const constants = writer.line(`constants: ${objectCode(names.map((name) => [name, '"ids"']))},`, [
    `the log has other ids than the cfg, so a run's own ids are used for ${joinNames(names)}`,
  ]);
  // TLC cannot compare the strings of the log with the numbers of the spec.
  const numbered = setsOf(
    ids.filter(({ shape, values }) => shape.types.includes("number") && typeof values[0] === "string"),
  ).filter((name) => names.includes(name));
  const values = objectCode(numbered.map((name) => [`${name}[]`, '"id"']));
  return numbered.length === 0 ? constants : [...constants, `values: ${values},`];
};

/** Returns the key `silent`, as a comment unless there are clock ticks. */
const renderSilent = (mapping: Mapping, writer: ConfigWriter): readonly string[] => {
  const ticks = mapping.ticks.map(({ name }) => name);
  const missing = mapping.nameField ? mapping.missing.map(({ name }) => name) : [];
  const doubts = ticks.map(
    (name) => `${name} is silent, because it advances a clock and is not in the sample`,
  );
  const advice = "map its records or, if the program never logs an action, list it in silent";
  if (missing.length > 0) doubts.push(`the sample has no record for ${joinNames(missing)}; ${advice}`);
  if (doubts.length === 0) return [];
  return writer.line(`${ticks.length > 0 ? "" : "// "}silent: ${literal(ticks)},`, doubts);
};

const renderWithheld = (mapping: Mapping, writer: ConfigWriter): readonly string[] => {
  const count = countWithheld(mapping);
  if (count === 0) return [];
  const question = `Which of ${pluralize(count, "further record")} are steps? Their words might be secrets, so they are not listed. check shows them.`;
  writer.questions.add(question);
  return [`// open: ${question}`];
};

const MAX_SKIPPED_KINDS = 100;

const renderMaySkip = (skipped: readonly SkippedKind[]): readonly string[] => {
  const kinds = skipped.slice(0, MAX_SKIPPED_KINDS).map(({ kind }) => `${literal(kind)},`);
  const perLine = Math.ceil(kinds.length / 20);
  const lines = kinds.flatMap((_, index) =>
    index % perLine === 0 ? kinds.slice(index, index + perLine).join(" ") : [],
  );
  return [
    "// Any other record without an event is an error, so that a renamed message is noticed.",
    ...(lines.length === 0 ? ["maySkip: [],"] : ["maySkip: [", ...indent(lines), "],"]),
  ];
};
