import { writeFile } from "node:fs/promises";
import path from "node:path";
import { encodeTrace } from "../../../../traces/format/encode.ts";
import { isCompleteValue } from "../../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../../traces/format/traceTypes.ts";
import { initialEventName } from "../../../check/assemble/runSetup.ts";
import { withOnlyProperties } from "../../../check/decide/acceptedProperties.ts";
import { DISABLED_MARK, type PathReport } from "../../../replay/pathText.ts";
import { toBehaviour } from "../../../report/behaviour/behaviour.ts";
import { formatPathOutcome } from "../../../report/text/pathText.ts";
import { ACCEPTABLE_ERRORS } from "../../../common/acceptableErrors.ts";
import { acknowledgeCodes } from "../../../common/warnings.ts";
import { NO_DECLARATIONS } from "../../../spec/load/declarations.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { operatorParameters } from "../../../spec/syntax/loggableOperators.ts";
import { entriesOf, fromItf, toItf } from "../../../spec/values/value.ts";
import { orFail } from "../../session/command.ts";
import { openModel } from "../../session/openProject.ts";
import { openSpecForTraces } from "../../session/openSpec.ts";
import type { CommandContext } from "../../session/options.ts";
import type { ReplayCommandOptions } from "./replayJob.ts";
import { replay } from "./replay.ts";
import { openSavedPath } from "./savedPath.ts";

/**
 * Runs the path of `debug --path`. If a step differs, the path up to there is written as a trace of the same model.
 * The events have the spec's states, except that the last one has what the implementation did, if it took a step.
 */
export const traceFailingPath = async (givenOptions: ReplayCommandOptions, context: CommandContext) => {
  const result = await replay(givenOptions, context);
  const { failures: [failure] = [], performedStep } = result.json as Partial<PathReport>;
  if (failure === undefined) return { result };
  const steps = failure.counterexample
    .filter((_, index) => failure.path[index - 1]?.endsWith(DISABLED_MARK) !== true)
    .map((step, index, { length }) => (index === length - 1 ? (performedStep ?? step) : step));
  const { saved, options } = await openSavedPath(givenOptions);
  const quietContext = { ...context, progress: () => undefined };
  const { project, session } = await openModel("debug", options, quietContext, {
    purpose: "graph",
    model: saved,
  });
  // The other keys describe the project's logs and their cfg. A silent step could even hide the difference.
  // The test has accepted the spec already, and only one property matters here.
  const acknowledge = acknowledgeCodes(Object.keys(ACCEPTABLE_ERRORS));
  const declarations = { ...NO_DECLARATIONS, definitions: project.declarations.definitions };
  const model = {
    ...project,
    declarations,
    converters: {},
    acknowledge,
    findings: undefined,
    file: null,
    driver: null,
  };
  const { spec: loaded } = orFail(await openSpecForTraces(model, session));
  // A test path may pass through states that violate an accepted property.
  const violated = failure.why.flatMap((reason) => (reason.kind === "property" ? reason.name : []));
  const spec = withOnlyProperties(
    loaded,
    (name) => violated.includes(name) || name === loaded.cfg.specification,
  );
  const file = path.join(session.runDir, "path.ndjson");
  const { header, events } = toBehaviour(steps, spec.model.rootModule, "a failing test path");
  // Without an action, the first event could also be a step.
  const named = events.map(({ line, event }) => ({
    line,
    event: { action: initialEventName(spec.shape), ...event, state: withApplications(event.state, spec) },
  }));
  await writeFile(file, encodeTrace({ header, events: named }));
  // The debugger shows the states on request.
  const text = formatPathOutcome(result.json as PathReport);
  // A verdict without the properties must not be cached for the cfg.
  return {
    result: { ...result, text },
    trace: { file, project: model, session: { ...session, cache: undefined }, spec },
  };
};

/** A trace gives the values of a state function with parameters as a partial function. */
const withApplications = (
  state: TraceEvent["state"] = {},
  { model, modelValues }: LoadedSpec,
): TraceEvent["state"] =>
  Object.fromEntries(
    Object.entries(state).map(([name, value]) => {
      if (operatorParameters(name, model).length === 0 || !isCompleteValue(value)) return [name, value];
      const entries = entriesOf(fromItf(value, modelValues));
      return [name, { "#at": entries.map(([key, image]) => [toItf(key), toItf(image)] as const) }];
    }),
  );
