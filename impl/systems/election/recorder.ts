import type { RecordRequest } from "tla-conformance";
import { step as correctStep } from "../../elector/step.ts";
import { catchingErrors, firstViolation, RequestError, withCommand, writeRun } from "../runs.ts";
import { orWrongTimeouts } from "../timeouts/findWrongTimeouts.ts";
import { monitoredStep } from "./monitoredStep.ts";
import { electionRun, runSimulation, recordMutant, selectElectorStep, unwrapParsed } from "./record.ts";
import {
  formatSimulationRequest,
  parseSimulationRequest,
  scenarioRequests,
  scheduleRequests,
  type SimulationRequest,
} from "./requests.ts";

/**
 * Records the run given on the command line, or a default set for `tla-conformance run`: random schedules
 * and scenarios.
 */
export const recordRuns = ({ args, mutant, folder: directory, seed, all }: RecordRequest) => {
  const hasArgs = args.length > 0;
  if (!hasArgs && mutant !== undefined) {
    recordMutant(mutant, directory);
    return {};
  }
  const record = (request: SimulationRequest): readonly string[] => {
    if (request.bridge !== undefined) throw new RequestError("--bridge requires --project published");
    const violations: string[] = [];
    // The traces of a mutant must fail by themselves.
    const step =
      mutant === undefined
        ? monitoredStep(correctStep, (text) => violations.push(text))
        : selectElectorStep(mutant);
    const simulation = unwrapParsed(runSimulation(request, step));
    writeRun(directory, electionRun(simulation));
    return [...firstViolation(simulation.name, violations), ...simulation.unmetExpectations];
  };
  const tryRecord = (request: SimulationRequest): readonly string[] =>
    catchingErrors(request.kind === "random" ? `seed ${request.seed}` : request.file, () => record(request));
  if (hasArgs) return { failures: tryRecord(parseSimulationRequest(args, seed)) };
  const failures = [...scheduleRequests(all, seed), ...scenarioRequests()].flatMap((request) =>
    withCommand(tryRecord(request), `record --project election ${formatSimulationRequest(request)}`),
  );
  return { failures: orWrongTimeouts("election", failures) };
};
