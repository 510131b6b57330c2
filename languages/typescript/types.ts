import { isIdentifier } from "../../harness/spec/values/value.ts";
import type { SpecNames } from "../../harness/spec/types/specNames.ts";
import type { ValueType } from "../../harness/spec/types/valueType.ts";

/** Generates a module that exports one type, used by the recorder, the driver and the config file. */
export const generateTypes = ({
  module,
  from: sourceFiles,
  actions,
  variables,
  definitions,
}: SpecNames): string =>
  [
    `// Written by \`npx tla-conformance types\` from ${sourceFiles}, not by hand.`,
    "",
    "// prettier-ignore",
    `export type ${module} = {`,
    "  readonly actions: {",
    ...[...actions].map(
      ([name, parameters]) => `    readonly ${formatKey(name)}: ${formatArgs(parameters)};`,
    ),
    "  };",
    "  readonly variables: {",
    ...[...variables].map(([name, type]) => `    readonly ${name}: ${formatType(type)};`),
    "  };",
    "  /** Definitions with a value in each state, which a trace may log like variables. */",
    `  readonly definitions: ${definitions.length === 0 ? "never" : definitions.map((name) => JSON.stringify(name)).join(" | ")};`,
    "};",
    "",
  ].join("\n");

/** Quotes names that are not valid identifiers, such as `Next@12`. */
const formatKey = (name: string): string => (isIdentifier(name) ? name : JSON.stringify(name));

const formatArgs = (parameters: ReadonlyMap<string, ValueType>): string =>
  parameters.size === 0 ? "object" : formatFields([...parameters]);

const formatFields = (fields: readonly (readonly [string, ValueType])[]): string =>
  `{ ${fields.map(([name, type]) => `readonly ${name}: ${formatType(type)}`).join("; ")} }`;

/** Returns the TypeScript type of a value in the trace encoding. */
const formatType = (type: ValueType): string => {
  switch (type.kind) {
    case "unknown":
    case "number":
    case "boolean":
    case "string":
      return type.kind;
    case "bigint":
      return "number | bigint";
    case "literal":
      return type.isExample ? "string" : JSON.stringify(type.text);
    case "set":
      return `{ readonly "#set": ${formatList(type.element)} }`;
    case "list":
      return formatList(type.element);
    case "tuple":
      return `readonly [${type.members.map(formatType).join(", ")}]`;
    case "union":
      return type.members.map(formatType).join(" | ");
    case "record":
      return formatFields(type.fields);
    case "function": {
      const [key, value] = [formatType(type.key), formatType(type.image)];
      if (!type.isObject) return `{ readonly "#map": readonly (readonly [${key}, ${value}])[] }`;
      return `{ readonly [${type.key.kind === "string" ? "key: string" : `Key in ${key}`}]: ${value} }`;
    }
  }
};

const formatList = (element: ValueType): string => {
  const text = formatType(element);
  return `readonly ${/[|&]|^readonly /.test(text) ? `(${text})` : text}[]`;
};
