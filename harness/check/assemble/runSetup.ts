import { canonicalText } from "../../../traces/format/jsonValue.ts";
import type { RunOrder, Trace } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { describeValue, hasFields } from "../../../traces/logs/converters/eventFields.ts";
import { buildTraces } from "../../../traces/logs/grouping/logRuns.ts";
import type { RunSetup } from "../../../traces/logs/grouping/runRecords.ts";
import { allOf, distinctProblems, failure, success, type Result } from "../../../traces/problem.ts";
import { occurrencesOf } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { suggestName } from "../../common/text.ts";
import { findIdSets, toIdConstant } from "../convert/idConstants.ts";
import { withListsAsSets } from "../convert/listsAsSets.ts";

// The keys `constants` and `start` of the config file. Their results become the header and the first event of
// the trace, so that later stages, and the files that `shrink` and `mutate` write, do not depend on the records.

type ConfigKey = "constants" | "start";
type Values = NonNullable<Trace["header"]["constants"]>;

/** Adds the constants and the start that the config file computes. A trace file has no records and is unchanged. */
export const withRunSetup = (
  trace: Trace,
  setup: RunSetup | undefined,
  spec: DeclaredSpec,
): Result<Trace> => {
  if (setup === undefined) return success(trace);
  const context = { file: trace.file, spec };
  const constants = encodeParts("constants", setup.constants, context);
  if (!constants.ok) return constants;
  const parts = encodeParts("start", setup.start, context);
  if (!parts.ok) return parts;
  const started = parts.value.reduceRight((rest, state) => withInitialEvent(rest, state, spec), trace);
  const sets = findIdSets(started, spec);
  if (!sets.ok) return sets;
  const idConstants = Object.fromEntries(sets.value.map(({ name, ids }) => [name, toIdConstant(ids)]));
  const marked: Trace = sets.value.length === 0 ? started : { ...started, idSets: sets.value };
  const result = withConstants(marked, constants.value[0] ?? idConstants);
  return result.ok ? success(withListsAsSets(result.value, spec)) : result;
};

interface SetupContext {
  readonly file: string;
  readonly spec: LoadedSpec;
}

/** `start` may return an array, such as one part for each node. */
const encodeParts = (
  key: ConfigKey,
  result: RunSetup[ConfigKey],
  context: SetupContext,
): Result<readonly Values[]> => {
  if (result === undefined) return success([]);
  if (!result.ok) return setupFailure(key, context.file, result.reason);
  const parts = key === "start" ? [result.value].flat() : [result.value];
  const encoded = allOf(parts.map((part) => encodeValues(key, part, context)));
  return encoded.ok ? encoded : failure(...distinctProblems(encoded.problems));
};

const encodeValues = (
  key: ConfigKey,
  value: unknown,
  { file, spec: { model } }: SetupContext,
): Result<Values> => {
  if (!hasFields(value))
    return setupFailure(
      key,
      file,
      `it returned ${describeValue(value)}, not an object that maps names to values`,
    );
  const names = model.constants.map(({ name }) => name);
  // The names in a start are checked later, like those in any event.
  const unknownName = Object.keys(value).find((name) => key === "constants" && !names.includes(name));
  if (unknownName !== undefined)
    return setupFailure(
      key,
      file,
      `${model.rootModule} has no constant ${describeValue(unknownName)}`,
      suggestName(unknownName, names),
    );
  const event = { action: "Init", ...(key === "start" ? { state: value } : { constants: value }) };
  const encoded = buildTraces([{ location: { line: 1 }, event }], {
    file,
    spec: model.rootModule,
    ids: new Set(),
  });
  if (!encoded.ok) return setupFailure(key, file, encoded.problems.map(({ message }) => message).join("; "));
  const [trace] = encoded.value;
  return success(trace?.header.constants ?? trace?.events[0]?.event.state ?? {});
};

const setupFailure = (key: ConfigKey, file: string, reason: string, repair?: string): Result<never> =>
  failure({ code: "CFG085", file, message: `${key} in the config file failed: ${reason}`, repair });

const withConstants = (trace: Trace, constants: Values): Result<Trace> => {
  if (Object.keys(constants).length === 0) return success(trace);
  const logged = trace.header.constants ?? {};
  for (const [name, value] of Object.entries(logged))
    if (canonicalText(value) !== canonicalText(constants[name] ?? value))
      return setupFailure(
        "constants",
        trace.file,
        `an event gives ${name} a different value`,
        "Set each constant in one place.",
      );
  return success({ ...trace, header: { ...trace.header, constants: { ...logged, ...constants } } });
};

/** Inserts an Init event with the given variables before all other events. */
export const withInitialEvent = (
  trace: Trace,
  state: NonNullable<TraceEvent["state"]>,
  { shape }: LoadedSpec,
): Trace => {
  if (Object.keys(state).length === 0) return trace;
  const { events, order } = trace;
  const action = initialEventName(shape);
  return {
    ...trace,
    events: [
      { file: events[0]?.file, line: 1, event: { seq: 1, action, state } },
      ...events.map((located) => ({ ...located, event: { ...located.event, seq: located.event.seq + 1 } })),
    ],
    order: order && withFirstEvent(order),
  };
};

/** Inserts an event that happens before all others. */
const withFirstEvent = ({ processes: [first = [], ...others], predecessors }: RunOrder): RunOrder => {
  const shift = (indexes: readonly number[]): readonly number[] => indexes.map((index) => index + 1);
  const heads = new Set(others.map(([head]) => head));
  return {
    processes: [[0, ...shift(first)], ...others.map(shift)],
    predecessors: [
      [],
      ...predecessors.map((direct, index) => [...(heads.has(index) ? [0] : []), ...shift(direct)]),
    ],
  };
};

/** Returns a name for the event of the initial state that no action has. */
export const initialEventName = (shape: LoadedSpec["shape"]): string =>
  ["Init", "Initial", "init"].find((name) => occurrencesOf(name, shape).length === 0) ?? "initial";
