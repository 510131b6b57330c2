import { readFileSync } from "node:fs";
import { packageFile } from "../../harness/common/files.ts";
import {
  electionRun,
  runSimulation,
  type Simulation,
  selectElectorStep,
  unwrapParsed,
} from "../../impl/systems/election/record.ts";
import { translatedRun } from "../../impl/systems/published/recorder.ts";
import {
  type Rejection,
  type DifferenceRow,
  DIFFERENCE_ROWS,
} from "../../impl/systems/published/differences.ts";
import { translate, type TranslatedStep } from "../../impl/systems/published/translate.ts";
import type { Transition } from "../../impl/election/core.ts";
import { encodeTrace } from "../../traces/format/encode.ts";
import type { Trace } from "../../traces/format/trace.ts";
import { renumber } from "./edits.ts";
import type { ExampleFile } from "./exampleFiles.ts";
import { toTrace } from "./toTrace.ts";

/**
 * Generates the traces in traces/deviations. Each run is translated for both specs, up to the event that one
 * of them rejects.
 */
export const deviationFiles = (): readonly ExampleFile[] => DIFFERENCE_ROWS.flatMap(tracePair);

const tracePair = (row: DifferenceRow): readonly ExampleFile[] => {
  const name = `traces/deviations/scenarios/${row.scenario}.scenario`;
  const text = readFileSync(packageFile(...name.split("/")), "utf8");
  const simulation = unwrapParsed(
    runSimulation({ kind: "scenario", file: name, text }, selectElectorStep(undefined)),
  );
  const [unmet] = simulation.unmetExpectations;
  if (unmet !== undefined) throw new Error(unmet);
  const translated = translateRow(row, simulation);
  const lastStep = lastStepOf(row, translated);
  const keptEvents = translated.filter(({ transitionIndex }) => transitionIndex <= lastStep);
  const producer = { scenario: row.scenario };
  const details = row.bridges.length === 0 ? undefined : { bridged: row.bridges.join(", ") };
  const published = toTrace(translatedRun(simulation, keptEvents, row.bridges), simulation, {
    ...producer,
    details,
  });
  const election = toTrace(electionRun(simulation), simulation, producer);
  return [
    traceFile(row, "published", published),
    traceFile(row, "election", electionTrace(row, election, lastStep)),
  ];
};

const translateRow = (row: DifferenceRow, { transitions }: Simulation): readonly TranslatedStep[] => {
  const steps = transitions.flatMap((transition: Transition, step) =>
    isOvertaken(row, step) ? [] : [{ transition, step }],
  );
  const translated = translate(
    steps.map(({ transition }) => transition),
    new Set(row.bridges),
  );
  return translated.map(({ event, transitionIndex }) => ({
    event,
    transitionIndex: steps[transitionIndex]?.step ?? 0,
  }));
};

const isOvertaken = ({ overtakenLines = [] }: DifferenceRow, step: number): boolean =>
  overtakenLines.includes(step + FIRST_LINE);

/** Returns the index of the transition with which both traces end. */
const lastStepOf = (row: DifferenceRow, translated: readonly TranslatedStep[]): number => {
  const { rejection, lastLine, overtakenLines = [] } = row;
  if (rejection?.by === "published") return stepAt(translated, rejection);
  const line = (rejection?.line ?? lastLine ?? 0) + overtakenLines.length;
  return line - FIRST_LINE;
};

const stepAt = (translated: readonly TranslatedStep[], { line }: Rejection): number => {
  const translatedStep = translated[line - FIRST_LINE];
  if (translatedStep === undefined) throw new Error(`the translated run has no line ${line}`);
  return translatedStep.transitionIndex;
};

const electionTrace = (row: DifferenceRow, trace: Trace, lastStep: number): Trace => {
  const keptEvents = trace.events.filter((_, step) => step <= lastStep && !isOvertaken(row, step));
  const events = renumber(keptEvents.map(({ event }) => event));
  return { ...trace, events: events.map((event, index) => ({ line: index + FIRST_LINE, event })) };
};

const traceFile = (row: DifferenceRow, spec: "published" | "election", trace: Trace): ExampleFile => ({
  path: `traces/deviations/${spec}/${row.id}.ndjson`,
  text: encodeTrace({ ...trace, header: headerOf(row, spec, trace) }),
});

const headerOf = (
  row: DifferenceRow,
  spec: "published" | "election",
  { header, events }: Trace,
): Trace["header"] => {
  const { rejection, overtakenLines, description } = row;
  const producerField =
    spec === "election" && overtakenLines !== undefined ? { producer: withEdit(header, overtakenLines) } : {};
  if (rejection?.by !== spec) return { ...header, ...producerField, purpose: description };
  const { line, action } = rejection;
  const event = events.find((located) => located.line === line)?.event;
  if (event?.action !== action) throw new Error(`${row.id}: line ${line} is ${String(event?.action)}`);
  const expect = { verdict: "diverges", line, seq: line - 1, mistake: description } as const;
  return { ...header, ...producerField, purpose: `must be rejected by the ${spec} spec`, expect };
};

const withEdit = ({ producer }: Trace["header"], overtakenLines: readonly number[]) => ({
  name: "tla-conformance",
  ...producer,
  details: { edited: `lines ${overtakenLines.join(" and ")} of the run removed` },
});

const FIRST_LINE = 2;
