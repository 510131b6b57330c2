import * as Schema from "@effect/schema/Schema";

const text = (description: string) => Schema.String.annotate({ description });
const count = (description: string) =>
  Schema.Int.check(Schema.isGreaterThanOrEqualTo(1)).annotate({ description });

/** The arguments of all tools. */
const INPUTS = {
  paths: Schema.optionalKey(
    Schema.Array(Schema.String).annotate({
      description:
        "Trace or log files, directories or glob patterns. Default: the traces in the config file.",
    }),
  ),
  merge: Schema.optionalKey(
    Schema.Boolean.annotate({
      description: "Merge the files into one run, for example if each process wrote its own log.",
    }),
  ),
  trace: text(
    'A trace, a log, or a directory or glob pattern with the logs of a run. One run of a log with many is named as in reports: "orders.log (order-17)".',
  ),
  event: Schema.optionalKey(
    count(
      "The number of an event, starting at 1. The tool uses the state just before this event. Default: the first event that does not match the spec.",
    ),
  ),
  expression: text("The expression to evaluate, in the language of the spec: TLA+ or Quint."),
  cfg: Schema.optionalKey(text("A TLC cfg file in the project to use instead of the default.")),
  path: Schema.optionalKey(
    text("Run only this test path, written as in reports, such as: Join(c = Ann) > Serve"),
  ),
  behaviours: Schema.optionalKey(count("Test this many random behaviours instead of every transition.")),
  steps: Schema.optionalKey(count("The number of steps in each random behaviour. Default: 100.")),
  number: Schema.Int.annotate({ description: "The number given at the end of the truncated response." }),
};

export type InputName = keyof typeof INPUTS;

/** The union of all tool arguments. Each tool declares which of them it accepts. */
export type ToolArguments = Partial<Schema.Struct<typeof INPUTS>["Type"]>;

/**
 * Builds the Standard Schema of a tool. It rejects unknown arguments, because a misspelled argument would otherwise be
 * ignored, and the response would answer a different request.
 */
export const inputSchema = (names: readonly InputName[]) => {
  const fields = Object.fromEntries(names.map((name) => [name, INPUTS[name]])) as typeof INPUTS;
  const struct = Schema.Struct(fields).annotate({
    messageUnexpectedKey: `unknown argument; ${names.length === 1 ? "the only argument is" : "the arguments are"} ${names.join(", ")}`,
  });
  // `toStandardJSONSchemaV1` takes no options, so its JSON Schema would allow unknown arguments.
  const toJsonSchema = () => Schema.toJsonSchemaDocument(struct, STRICT).schema;
  const standard = Schema.toStandardSchemaV1(struct, { parseOptions: STRICT })["~standard"];
  return { "~standard": { ...standard, jsonSchema: { input: toJsonSchema, output: toJsonSchema } } };
};

const STRICT = { onExcessProperty: "error" } as const;
