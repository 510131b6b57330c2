import type { Trace } from "../../traces/format/trace.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { SkippedStep } from "./checkReport.ts";
import { filesOf, inputsOf, type MergedRun, type RunNames } from "./input/run.ts";
import { SkippedRecords } from "./input/skippedRecords.ts";
import type { ValidatedTrace } from "./result/traceOutcome.ts";
import type { ValidatedRuns } from "./validate/validateRuns.ts";
import { validateTraces, type KeptInputs, type RunSession } from "./validateTraces.ts";

/** The events of a longer run would take too much memory in a report or a trial. */
const MAX_REPORTED_EVENTS = 500_000;

/**
 * The runs of one system in one command. `validate` reads and converts the inputs, and everything after it uses the runs
 * that were read then. A converter may keep state, so a second conversion of a log could give other events, and with
 * them a wrong verdict. A trace file with a cached verdict is read when its events are first needed.
 */
export class RunStore {
  readonly inputs: readonly (string | MergedRun)[];
  readonly skipped = new SkippedRecords();
  readonly #kept: KeptInputs = { assembled: new Map(), streamed: new Map() };
  #validated: { readonly spec: LoadedSpec; readonly traces: readonly ValidatedTrace[] } | undefined;
  #tracesByName: ReadonlyMap<string, ValidatedTrace> | undefined;

  constructor(inputs: readonly (string | MergedRun)[]) {
    this.inputs = inputs;
  }

  async validate(spec: LoadedSpec, session: RunSession): Promise<ValidatedRuns> {
    const result = await validateTraces(this.inputs, this.skipped.watchSpec(spec), session, this.#kept);
    this.#validated = { spec, traces: result.traces };
    return result;
  }

  /** Validates the inputs that contain some runs, with another spec or other settings. */
  validateAgain(runs: readonly RunNames[], spec: LoadedSpec, session: RunSession): Promise<ValidatedRuns> {
    return validateTraces(inputsOf(runs, this.inputs), spec, session, this.#kept);
  }

  /** Returns a validated run as it was logged, by its name in reports, or null if it is too long. */
  async traceOf(name: string, maxEvents = MAX_REPORTED_EVENTS): Promise<Trace | null> {
    if (this.#validated === undefined) return null;
    const { spec, traces } = this.#validated;
    const validated = (this.#tracesByName ??= new Map(traces.map((trace) => [trace.file, trace]))).get(name);
    const [input] = validated ? inputsOf([validated], this.inputs) : [];
    if (input === undefined || (validated?.outcome.report.events ?? 0) > maxEvents) return null;
    const { readRuns } = await import("./input/runReader.ts");
    const runs = this.#kept.streamed.get(input)?.find(name, spec) ?? [input];
    const read = await readRuns(runs, spec, this.#kept.assembled);
    return read.traces.find(({ file }) => file === name) ?? null;
  }

  /** Finds the skipped records in the logs of a run whose message has the name of one of the actions. */
  findSkippedSteps(run: RunNames, actions: readonly string[]): readonly SkippedStep[] {
    return this.skipped.findSteps(actions, inputsOf([run], this.inputs).flatMap(filesOf));
  }
}
