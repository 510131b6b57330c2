import { success, type Result } from "../../../traces/problem.ts";
import { once } from "../../common/collections.ts";
import { NO_DECLARATIONS } from "../../spec/actions/actionContext.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import type { LogConverter } from "../../../traces/logs/converters/converter.ts";

/** Replaces the spec's log converter, and also the one that is only looked up when a log needs it. */
export const mapConverters = (
  spec: LoadedSpec,
  map: (converter: LogConverter | undefined) => Result<LogConverter | undefined>,
): Result<LoadedSpec> => {
  const { declarations = NO_DECLARATIONS } = spec;
  const fromLog = map(declarations.fromLog);
  if (!fromLog.ok) return fromLog;
  const { findFromLog: find } = declarations;
  const findFromLog = find && once(() => find().then((result) => (result.ok ? map(result.value) : result)));
  return success({ ...spec, declarations: { ...declarations, fromLog: fromLog.value, findFromLog } });
};
