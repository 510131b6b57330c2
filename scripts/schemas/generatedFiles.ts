import { readFileSync } from "node:fs";
import * as Schema from "@effect/schema/Schema";
import { format, resolveConfig } from "prettier";
import { ConfigFile, Global, System } from "../../harness/cli/config/configDefinition.ts";
import { packageFile } from "../../harness/common/files.ts";
import { Line } from "../../traces/format/traceDefinition.ts";
import { toJsonSchema } from "./jsonSchema.ts";
import {
  commandSections,
  configSections,
  doubtSections,
  traceSections,
  withSections,
} from "./referenceTables.ts";
import { typeDeclaration } from "./typeDeclarations.ts";

export const GENERATE_COMMAND = "npm run schemas";

/** Returns the up-to-date content of every generated file, by its path in the repository. */
export const generatedFiles = async (): Promise<ReadonlyMap<string, string>> => {
  const sources = {
    "traces/trace.schema.json": jsonSchemaFile(Line, "traceDefinition.ts"),
    "traces/format/traceTypes.ts": traceTypes(),
    "traces/README.md": withSections(readPage("traces/README.md"), traceSections()),
    "harness/cli/config/config.schema.json": jsonSchemaFile(ConfigFile, "configDefinition.ts"),
    "harness/cli/config/configTypes.ts": configTypes(),
    "docs/reference/cli.md": withSections(readPage("docs/reference/cli.md"), commandSections()),
    "docs/reference/config.md": withSections(readPage("docs/reference/config.md"), configSections()),
    "docs/reference/doubts.md": withSections(readPage("docs/reference/doubts.md"), doubtSections()),
  };
  const files = new Map<string, string>();
  for (const [file, source] of Object.entries(sources)) {
    const filepath = packageFile(file);
    files.set(file, await format(source, { ...(await resolveConfig(filepath)), filepath }));
  }
  return files;
};

const readPage = (file: string): string => readFileSync(packageFile(file), "utf8");

const notice = (source: string): string =>
  `Generated from ${source} by \`${GENERATE_COMMAND}\`. Do not edit.`;

const jsonSchemaFile = (definition: Schema.Top, source: string): string =>
  JSON.stringify({ $comment: notice(source), ...toJsonSchema(definition) });

const traceTypes = (): string => {
  const options = { references: { PartialValue: "ItfValue" }, objectsAs: "type" } as const;
  // The recursive value types are declared in itf.ts, because a recursive schema needs an explicit type.
  const lines = Object.entries(toJsonSchema(Line).$defs).filter(([name]) => name.startsWith("Trace"));
  return [
    `// ${notice("traceDefinition.ts")}`,
    'import type { ItfValue, LoggedValue } from "./itf.ts";\n',
    ...lines.map(([name, rule]) => typeDeclaration(name, rule, options)),
  ].join("\n");
};

const configTypes = (): string => {
  const options = { references: { StepConfig: "StepConfig<Spec>" }, objectsAs: "interface" } as const;
  const { $defs } = toJsonSchema(Schema.Union([System, Global]));
  return [
    `// ${notice("configDefinition.ts")}`,
    'import type { ActionOf, SpecTypes } from "../../../traces/recorder/specTypes.ts";',
    'import type { LogFunction, RecordFunction, RecordsFunction, RunFunction, SkipFunction } from "./configFunctions.ts";\n',
    ...Object.entries($defs).map(([name, rule]) => typeDeclaration(name, rule, options)),
  ].join("\n");
};
