import type { Trace } from "../../traces/format/trace.ts";
import { withEventObjects, type ListedTrace } from "../../traces/table/eventTable.ts";
import type { DeclaredSpec } from "../spec/load/declarations.ts";
import type { SkippedStep } from "./checkReport.ts";
import {
  filesOf,
  inputNameOf,
  hasFiles,
  runName,
  inputsOf,
  type FileGroup,
  type RunInput,
  type RunNames,
} from "./read/run.ts";
import type { ConvertibleSpec } from "./convert/converters.ts";
import { SkippedRecords } from "./convert/skippedRecords.ts";
import type { ValidatedTrace } from "./decide/traceOutcome.ts";
import { type ValidatedRuns, validateTraces, type KeptInputs, type RunSession } from "./validateTraces.ts";
import { type ValidationResult } from "./decide/validationResult.ts";
import type { GrowingLogs } from "./read/logSource.ts";
import type { readRuns } from "./assemble/runReader.ts";

/** The events of a longer run would take too much memory in a report or a trial. */
const MAX_REPORTED_EVENTS = 500_000;

/**
 * The runs of one system in one command. `validate` reads and converts the inputs, and everything after it uses the runs
 * that were read then. A converter may keep state, so a second conversion of a log could give other events, and with
 * them a wrong verdict. A trace file with a cached verdict is read when its events are first needed.
 */
export class RunStore {
  readonly skipped = new SkippedRecords();
  /** The runs that were validated in an order other than their line order, by name. */
  readonly reordered = new Map<string, ListedTrace>();
  readonly #source: readonly RunInput[] | GrowingLogs;
  #kept: KeptInputs = { converters: {}, converted: new Map(), streamed: new Map(), assembled: new Map() };
  #validated: { readonly spec: DeclaredSpec; readonly traces: readonly ValidatedTrace[] } | undefined;
  #tracesByName: ReadonlyMap<string, ValidatedTrace> | undefined;
  #inputsByName: ReadonlyMap<string, string | FileGroup> | undefined;

  constructor(source: readonly RunInput[] | GrowingLogs) {
    this.#source = source;
  }

  /** Whether the logs are still growing. They keep too few events for another search. */
  get isLive(): boolean {
    return "read" in this.#source;
  }

  /** The inputs that are files. */
  get inputs(): readonly (string | FileGroup)[] {
    const source = this.#source;
    return "read" in source ? [{ files: source.logs }] : source.filter(hasFiles);
  }

  /** Reads and validates all inputs. Call it once. `keepsSkipped` prepares for `findSkippedSteps`. */
  async validate(
    { spec, converters }: ConvertibleSpec,
    session: RunSession,
    keepsSkipped = false,
  ): Promise<ValidationResult> {
    const fromLog =
      keepsSkipped && converters.fromLog ? this.skipped.watch(converters.fromLog) : converters.fromLog;
    this.#kept = { ...this.#kept, converters: { ...converters, fromLog } };
    const { reordered, ...result } = await validateTraces(this.#source, spec, session, this.#kept);
    this.#validated = { spec, traces: result.traces };
    for (const [name, trace] of reordered) this.reordered.set(name, trace);
    return result;
  }

  /** Validates the inputs that contain some runs, with another spec or other settings. */
  validateAgain(runs: readonly RunNames[], spec: DeclaredSpec, session: RunSession): Promise<ValidatedRuns> {
    return validateTraces(inputsOf(runs, this.inputs), spec, session, this.#kept);
  }

  /** Like `traceOf`, but in the order that the search has found. Reports number the events so. */
  async inSearchOrder(name: string, maxEvents?: number): Promise<Trace | null> {
    const reordered = this.reordered.get(name);
    return reordered ? withEventObjects(reordered) : this.traceOf(name, maxEvents);
  }

  /** Returns a validated run as it was logged, by its name in reports, or null if it is too long. */
  async traceOf(name: string, maxEvents = MAX_REPORTED_EVENTS): Promise<Trace | null> {
    if (this.#validated === undefined) return null;
    const { spec, traces } = this.#validated;
    const validated = (this.#tracesByName ??= new Map(traces.map((trace) => [trace.file, trace]))).get(name);
    this.#inputsByName ??= new Map(this.inputs.map((input) => [runName(input), input]));
    const input = validated && this.#inputsByName.get(inputNameOf(validated));
    if (input === undefined || (validated?.outcome.report.events ?? 0) > maxEvents) return null;
    const runs = this.#kept.streamed.get(input)?.find(name, spec) ?? [input];
    return (await this.read(runs, spec, name)).traces[0] ?? null;
  }

  /** Returns the runs of some inputs as they were logged: all of them, or only the one with a name. */
  async read(inputs: readonly RunInput[], spec: DeclaredSpec, name?: string): ReturnType<typeof readRuns> {
    return (await import("./assemble/runReader.ts")).readRuns(inputs, spec, this.#kept, name);
  }

  /** Finds the skipped records in the logs of a run whose message has the name of one of the actions. */
  findSkippedSteps(run: RunNames, actions: readonly string[]): readonly SkippedStep[] {
    return this.skipped.findSteps(actions, inputsOf([run], this.inputs).flatMap(filesOf));
  }
}
