import path from "node:path";
import * as Schema from "@effect/schema/Schema";
import type { Option } from "commander";
import { Global, KEY_GROUPS, System } from "../../harness/cli/config/configDefinition.ts";
import { COMMAND_GROUPS, type CommandDefinition } from "../../harness/cli/program/commands.ts";
import { sortByGroup } from "../../harness/cli/program/optionGroups.ts";
import { groupItems } from "../../harness/common/collections.ts";
import { referenceName, type Rule } from "../../traces/format/jsonSchemaValidator.ts";
import { Line } from "../../traces/format/traceDefinition.ts";
import { doubtEntries } from "./doubtEntries.ts";
import { toJsonSchema } from "./jsonSchema.ts";

// Generates the parts of the manual that list commands, options, config keys and the fields of a trace.

/** Markdown by the name in its marker. */
type Sections = Readonly<Record<string, string>>;

/** Replaces the text between each `<!-- generated: NAME -->` and the next `<!-- end -->` of a page. */
export const withSections = (page: string, sections: Sections): string =>
  Object.entries(sections).reduce((text, [name, content]) => {
    const marker = `<!-- generated: ${name} -->`;
    const [before = "", after = "", ...others] = text.split(marker);
    const end = after.indexOf("<!-- ");
    if (others.length > 0 || end < 0 || !after.startsWith(END, end))
      throw new Error(`the page needs exactly one ${marker}, followed by ${END}`);
    return `${before}${marker}\n\n${content}\n\n${after.slice(end)}`;
  }, page);

const END = "<!-- end -->";

const code = (text: string): string => `\`${text}\``;

const table = (header: readonly string[], rows: readonly (readonly string[])[]): string =>
  [header, header.map(() => "---"), ...rows]
    .map((cells) => `| ${cells.map((cell) => cell.replaceAll("|", "\\|")).join(" | ")} |`)
    .join("\n");

/** Turns paths such as `docs/ci.md` into links from a page in `directory`. */
const withLinks = (text: string, directory = "docs/reference"): string =>
  text.replaceAll("(docs/", "(see docs/").replaceAll(/\bdocs\/[\w/-]+\.md(?:#[\w-]+)?/gu, (target) => {
    const [file = "", anchor] = target.split("#");
    const label = anchor?.replaceAll("-", " ") ?? path.posix.basename(file);
    return `[${label}](${path.posix.relative(directory, target)})`;
  });

/** Converts plain help text to a Markdown sentence. Flags, patterns and placeholders become code. */
export const helpToMarkdown = (text: string): string => {
  const markdown = withLinks(text.replaceAll(/--[a-z][\w-]*|[\w.]*[*<][\w.<>-]*/gu, code));
  return `${markdown.charAt(0).toUpperCase()}${markdown.slice(1)}.`;
};

const HIDDEN_NOTE = " Not shown in the help.";

const optionRow = ({ flags, description, argChoices, hidden }: Option): readonly string[] => [
  code(flags),
  helpToMarkdown(description) +
    (argChoices ? ` One of ${argChoices.map(code).join(", ")}.` : "") +
    (hidden ? HIDDEN_NOTE : ""),
];

const optionTable = (options: readonly Option[]): string =>
  table(["option", "meaning"], options.map(optionRow));

const withoutColon = (heading = ""): string => heading.replace(/:$/u, "");

const commandSection = (
  { name, description, argument, options }: CommandDefinition,
  sharedOptions: ReadonlySet<Option>,
): string => {
  const argumentName = `${argument?.name() ?? ""}${argument?.variadic === true ? "..." : ""}`;
  const term = code(argument?.required === true ? `<${argumentName}>` : `[${argumentName}]`);
  const own = options.filter((option) => !sharedOptions.has(option));
  const meaning = argument?.description
    ? `: ${withLinks(argument.description.replaceAll(/\*\S+/gu, code))}`
    : "";
  return [
    `### ${code(name)}`,
    helpToMarkdown(description),
    ...(argument === undefined ? [] : [`Takes ${term}${meaning}.`]),
    ...(own.length === 0 ? [] : [optionTable(own)]),
  ].join("\n\n");
};

export const commandSections = (): Sections => {
  const commands = Object.values(COMMAND_GROUPS).flat();
  const uses = commands.flatMap(({ options }) => options);
  const sharedOptions = new Set(uses.filter((option, index) => uses.lastIndexOf(option) > index));
  const overview = Object.entries(COMMAND_GROUPS).map(([heading, definitions]) => [
    withoutColon(heading),
    definitions.map(({ name }) => `[${code(name)}](#${name})`).join(", "),
  ]);
  return {
    commands: [
      table(["group", "commands"], overview),
      ...commands.map((command) => commandSection(command, sharedOptions)),
    ].join("\n\n"),
    "shared options": groupItems(sortByGroup([...sharedOptions]), ({ helpGroupHeading }) =>
      withoutColon(helpGroupHeading),
    )
      .map((options) => `### ${withoutColon(options[0].helpGroupHeading)}\n\n${optionTable(options)}`)
      .join("\n\n"),
  };
};

/** Describes the values of a key in a few words. */
const typeName = (rule: Rule, definitions: Readonly<Record<string, Rule>>): string => {
  const nested = (part: Rule): string => typeName(part, definitions);
  if (rule.$ref !== undefined) return nested(definitions[referenceName(rule.$ref)] ?? {});
  if (rule.enum !== undefined) return rule.enum.map((value) => code(JSON.stringify(value))).join(" or ");
  if (rule.anyOf !== undefined) return rule.anyOf.map(nested).join(" or ");
  if ("x-function" in rule) return "function";
  if (rule.type === "array") return "list";
  if (typeof rule.type === "string") return rule.type;
  throw new Error(`cannot name the type of ${JSON.stringify(rule)}`);
};

/** Returns a row for each field of an object, or for the given `keys`, on a page in `directory`. */
const fieldRows = (
  definition: string,
  definitions: Readonly<Record<string, Rule>>,
  { keys, directory }: { readonly keys?: readonly string[] | undefined; readonly directory?: string },
): readonly (readonly string[])[] => {
  const rule = definitions[definition] ?? {};
  const { properties, required = [] } = rule.properties
    ? rule
    : (rule.anyOf?.find((member) => member.properties) ?? rule);
  if (properties === undefined) throw new Error(`${definition} does not define an object`);
  return Object.entries(properties)
    .filter(([key]) => keys?.includes(key) ?? true)
    .map(([key, field]) => [
      code(key),
      typeName(field, definitions),
      withLinks(field.description ?? "", directory) + (required.includes(key) ? " Required." : ""),
    ]);
};

export const traceSections = (): Sections => {
  const { $defs } = toJsonSchema(Line);
  const fieldTable = (definition: string): string =>
    table(["field", "type", "meaning"], fieldRows(definition, $defs, { directory: "traces" }));
  return { "header fields": fieldTable("TraceHeader"), "event fields": fieldTable("TraceEvent") };
};

export const configSections = (): Sections => {
  const { $defs } = toJsonSchema(Schema.Union([System, Global]));
  const keyTable = (definition: string, keys?: readonly string[]): string =>
    table(["key", "type", "meaning"], fieldRows(definition, $defs, { keys }));
  return {
    keys: Object.entries(KEY_GROUPS)
      .map(([heading, fields]) => `### ${heading}\n\n${keyTable("SystemConfig", Object.keys(fields))}`)
      .join("\n\n"),
    "global keys": keyTable("GlobalConfig"),
    "model keys": keyTable("ModelConfig"),
    "step keys": keyTable("StepConfig"),
    "negative test keys": keyTable("NegativeRunConfig"),
    "acknowledgement keys": keyTable("AcknowledgedWarning"),
  };
};

export const doubtSections = (): Sections => ({ doubts: doubtEntries() });
