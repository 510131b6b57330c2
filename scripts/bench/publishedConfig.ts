import { readFileSync } from "node:fs";

// The config file of `npm run bench:published`, which names the files of each trace in the environment.

/** The authors log one operation for each variable, either on the whole variable or on one of its entries. */
interface Operation {
  readonly op: string;
  readonly path: readonly unknown[];
  readonly args: readonly unknown[];
}

type Line = Readonly<Record<string, readonly [Operation]>> &
  Readonly<{ event?: string; event_args?: readonly unknown[] }>;

const { BENCH_SPEC, BENCH_CFG, BENCH_CONSTANTS = "", BENCH_PARAMETERS = "" } = process.env;

const [constantsLine = ""] = readFileSync(BENCH_CONSTANTS, "utf8").split("\n");
const constants = JSON.parse(constantsLine) as Readonly<Record<string, readonly unknown[]>>;

const CHANGES: Readonly<Record<string, (args: readonly unknown[]) => object>> = {
  AddElement: (elements) => ({ "#added": elements }),
  RemoveElement: (elements) => ({ "#removed": elements }),
  SetKey: (entry) => ({ "#changed": entry.length === 0 ? [] : [entry] }),
};

const toLoggedValue = ([{ op, path, args }]: readonly [Operation]): unknown => {
  const [key] = path;
  const change = CHANGES[op];
  if (change === undefined) {
    if (op !== "Update" && op !== "Clear") throw new Error(`unknown operation ${op}`);
    const value = op === "Update" ? args[0] : new Set();
    return key === undefined ? value : { "#changed": [[key, value]] };
  }
  if (key === undefined) return change(args);
  // Only the entries of transactions are changed in this way.
  return { "#at": constants["TxId"]?.map((id) => [id, change(id === key ? args : [])]) };
};

const mapValues = <Value>(
  object: Readonly<Record<string, Value>>,
  convert: (value: Value) => unknown,
): object => Object.fromEntries(Object.entries(object).map(([name, value]) => [name, convert(value)]));

const toArguments = (values: readonly unknown[]): object =>
  Object.fromEntries(
    BENCH_PARAMETERS.split(",")
      .slice(0, values.length)
      .map((name, index) => [name, values[index]]),
  );

export default {
  spec: BENCH_SPEC,
  cfg: BENCH_CFG,
  maySkip: [],
  fromLog: (
    { event, event_args: values, ...operations }: Line,
    { line }: { readonly line: number },
  ): object => ({
    ...(event !== undefined && { action: event }),
    ...(values && { args: toArguments(values) }),
    state: mapValues(operations, toLoggedValue),
    ...(line === 1 && { constants: mapValues(constants, (members) => new Set(members)) }),
  }),
};
