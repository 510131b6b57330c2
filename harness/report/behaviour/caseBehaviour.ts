import path from "node:path";
import type { Trace, LocatedEvent } from "../../../traces/format/trace.ts";
import type { SpecFiles } from "../../check/checkReport.ts";
import { memoize } from "../../common/collections.ts";
import type { CaseSubject } from "../cases/case.ts";
import type { ModelValues } from "../../spec/values/value.ts";
import { toBehaviour, type DisplayedRun, mapToItf } from "./behaviour.ts";
import type { ItfValue } from "../../../traces/format/itf.ts";
import { originalOf } from "../display.ts";

/** Gives reporters access to the files and traces that the JSON report only refers to by name. */
export interface ReportSources {
  /** Returns the text of a file, or null if the file is unreadable or too large. */
  readonly textOf: (file: string) => string | null;
  /** Loads a validated trace by its name in the report. */
  readonly traceOf: (file: string, spec?: SpecFiles) => Promise<Trace | null>;
  readonly modelValuesOf: (spec: SpecFiles) => ModelValues;
  /** Rewrites the commands in a JSON text for the way in which the tool is installed. */
  readonly adaptCommands?: (json: string) => string;
}

/**
 * Creates a function that returns the lines of a file, or an empty list if the file is unreadable. Each file
 * is read only once.
 */
export const createLineReader = (textOf: ReportSources["textOf"]): ((file: string) => readonly string[]) =>
  memoize((file: string) => textOf(file)?.split(/\r?\n/) ?? [], String);

/** Loads the events of a case. Returns null for a case without events. */
export const loadCaseBehaviour = async (
  subject: CaseSubject,
  sources: ReportSources,
): Promise<DisplayedRun | null> => {
  switch (subject.kind) {
    case "trace": {
      const trace = await sources.traceOf(subject.trace.file, subject.spec);
      if (trace === null) return null;
      const modelValues = sources.modelValuesOf(subject.spec);
      return { ...trace, events: restoreFunctions(trace.events, modelValues), modelValues: [...modelValues] };
    }
    case "model": {
      const { counterexample, spec, violated, lassoTo } = originalOf(subject.model);
      const purpose = `${violated ?? "an expectation"} is violated`;
      const loop = typeof lassoTo === "number" ? lassoTo - 1 : undefined;
      return counterexample.length === 0
        ? null
        : { ...toBehaviour(counterexample, moduleName(spec), purpose), loop };
    }
    case "replay": {
      const { counterexample, why: reasons } = originalOf(subject.failure);
      const isDisabledAction = reasons.some(({ kind }) => kind === "forbidden");
      const purpose = isDisabledAction
        ? "the implementation performs an action that is disabled in the spec"
        : "a test path from the spec; the implementation diverges at the last step";
      const spec = subject.spec?.file ?? "replay";
      if (counterexample.length === 0) return null;
      const run = toBehaviour(counterexample, moduleName(spec), purpose);
      // TLC numbers the states of a counterexample from 1, whereas a test path numbers its steps.
      return {
        ...run,
        events: run.events.map(({ line, event }, seq) => ({ line, event: { ...event, seq } })),
      };
    }
  }
};

const moduleName = (specFile: string): string => path.basename(specFile, ".tla");

/**
 * Converts records whose keys are all model values to functions. Loggers write such a function as `{"S1":1}`,
 * which looks like a record.
 */
const restoreFunctions = (
  events: readonly LocatedEvent[],
  { functionKeyNames = new Set() }: Pick<ModelValues, "functionKeyNames">,
): readonly LocatedEvent[] => {
  if (functionKeyNames.size === 0) return events;
  const convert = (value: unknown): unknown => {
    if (typeof value !== "object" || value === null) return value;
    if (Array.isArray(value)) return value.map(convert);
    const entries = Object.entries(value).map(([name, part]) => [name, convert(part)] as const);
    const isFunction = entries.length > 0 && entries.every(([name]) => functionKeyNames.has(name));
    return isFunction ? { "#map": entries } : Object.fromEntries(entries);
  };
  const convertFields = (values?: Readonly<Record<string, unknown>>) =>
    values && mapToItf(values, (value) => convert(value) as ItfValue);
  return events.map(({ event, ...location }) => ({
    ...location,
    event: { ...event, args: convertFields(event.args), state: convertFields(event.state) },
  }));
};
