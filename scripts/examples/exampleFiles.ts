import { encodeTrace } from "../../traces/format/encode.ts";
import type { TraceEvent, TraceHeader } from "../../traces/format/traceTypes.ts";
import { editedExamples } from "./editedExamples.ts";
import { eventAt, renumber, type Edit } from "./edits.ts";
import type { InvalidExample } from "./invalidExample.ts";
import { mutantExamples } from "./mutantExamples.ts";
import { recordSource } from "./source.ts";
import { VALID_EXAMPLES, type ValidExample } from "./validExamples.ts";

/** A file in the repository and its expected content. */
export interface ExampleFile {
  /** The path from the repository root, with forward slashes. */
  readonly path: string;
  readonly text: string;
}

/**
 * Records all examples. The result is the same on every machine, because time and randomness are derived from
 * seeds.
 */
export const exampleFiles = (): readonly ExampleFile[] => [
  ...VALID_EXAMPLES.map(validFile),
  ...[...mutantExamples(), ...editedExamples].map(invalidFile),
];

const validFile = ({ name, purpose, source, edit }: ValidExample): ExampleFile => {
  const { header, events } = recordSource(source);
  return traceFile(`traces/valid/${name}.ndjson`, { ...header, purpose }, applyEdit(events, edit));
};

const invalidFile = (example: InvalidExample): ExampleFile => {
  const { name, source, edit, rejectedAt, mistake } = example;
  const { header, events } = recordSource(source);
  const mutatedEvents = applyEdit(events, edit);
  const { seq, action } = eventAt(mutatedEvents, rejectedAt.line);
  if (action !== rejectedAt.action)
    throw new Error(`${name}: line ${rejectedAt.line} is ${String(action)}, not ${rejectedAt.action}`);
  const expect = { verdict: "diverges", line: rejectedAt.line, seq, mistake } as const;
  return traceFile(
    `traces/invalid/${name}.ndjson`,
    { ...header, ...producerOf(header, example), purpose: "must be rejected", expect },
    mutatedEvents,
  );
};

const producerOf = (
  { producer }: TraceHeader,
  { editDescription: edit }: InvalidExample,
): Pick<TraceHeader, "producer"> =>
  producer === undefined || edit === undefined
    ? {}
    : { producer: { ...producer, details: { edited: edit } } };

const applyEdit = (
  locatedEvents: readonly { readonly event: TraceEvent }[],
  edit: Edit = (events) => events,
): readonly TraceEvent[] => renumber(edit(locatedEvents.map(({ event }) => event)));

const traceFile = (path: string, header: TraceHeader, events: readonly TraceEvent[]): ExampleFile => ({
  path,
  text: encodeTrace({ header, events: events.map((event, index) => ({ line: index + 2, event })) }),
});
