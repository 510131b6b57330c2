import { useState } from "preact/hooks";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { errorToString, pluralize } from "../../common/text.ts";
import type { PageRun } from "../../report/html/pageData.ts";
import type { TraceSummary } from "../protocol.ts";
import { ActionForm, sendRequest } from "./requests.tsx";
import { linkTo } from "./route.ts";
import {
  changeAt,
  changesOf,
  currentWork,
  setChanges,
  updateChange,
  updateWork,
  useWork,
  whileBusy,
  type PendingChange,
} from "./work.ts";

export interface PositionProps {
  readonly run: PageRun;
  readonly trace: number;
  /** The number of events before the selected one. At the end of the trace, it is the number of all events. */
  readonly position: number;
}

/** Returns the number by which a link selects a position. */
export const seqAt = ({ events }: PageRun, position: number): number =>
  events[position]?.event.seq ?? (events.at(-1)?.event.seq ?? 0) + 1;

/** Makes a new trace of a trace and its pending changes. */
const validateChanges = async (trace: number): Promise<TraceSummary> => {
  const changes = changesOf(currentWork(), trace).map((change) => ({
    ...change,
    steps: change.steps?.map(({ action, args, after }) => ({ action, args, after })),
  }));
  const validated = await sendRequest({ kind: "validate", trace, changes });
  setChanges(trace, []);
  return validated;
};

/** Goes to the failure of a new trace. As in the terminal, a trace that conforms keeps the position. */
const openTrace = ({ number, verdict }: TraceSummary, { run, position }: PositionProps): void => {
  location.hash =
    verdict === "conforms" ? linkTo("run", number, seqAt(run, position)) : linkTo("run", number);
};

export const validateAndOpen = (props: PositionProps): Promise<void> =>
  whileBusy(async () => openTrace(await validateChanges(props.trace), props));

/** Lets the user change the trace at a position, validate all changes, and save the result. */
export const Editing = (props: PositionProps) => {
  const { run, trace, position } = props;
  const work = useWork();
  const changes = changesOf(work, trace);
  const editorProps = { trace, change: changeAt(work, trace, position), event: run.events[position]?.event };
  return (
    <fieldset class="editing" disabled={work.isBusy}>
      <div key={position}>
        <EventEditor {...editorProps} />
        <InsertOrSkip {...editorProps} />
      </div>
      {changes.length > 0 && <ChangeList {...props} changes={changes} />}
      <ActionForm
        label="Validate the edited trace"
        pendingText="Validating the trace"
        action={() => validateAndOpen(props)}
      />
      <SaveTrace {...props} />
    </fieldset>
  );
};

interface EditorProps {
  readonly trace: number;
  readonly change: PendingChange;
  /** Undefined at the end of the trace. */
  readonly event: TraceEvent | undefined;
}

const EventEditor = ({ trace, change: { position, edited }, event }: EditorProps) => {
  const [startsOpen] = useState(edited !== undefined);
  if (event === undefined) return null;
  // Omit `seq`, because the debugger renumbers the events.
  const original = JSON.stringify({ ...event, seq: undefined }, null, 1);
  return (
    <details open={startsOpen}>
      <summary>Edit this event</summary>
      <textarea
        rows={10}
        aria-label="Event as JSON"
        value={edited ?? original}
        onInput={({ currentTarget: { value } }) =>
          updateChange(trace, { position, edited: value === original ? undefined : value })
        }
      />
    </details>
  );
};

const InsertOrSkip = ({ trace, change, event }: EditorProps) => {
  const { position, inserted, isSkipped, dropsRest } = change;
  const [startsOpen] = useState((inserted ?? isSkipped ?? dropsRest) !== undefined);
  const checkbox = (field: "isSkipped" | "dropsRest", label: string) => (
    <label>
      <input
        type="checkbox"
        checked={change[field] === true}
        onInput={({ currentTarget }) =>
          updateChange(trace, { position, [field]: currentTarget.checked || undefined })
        }
      />{" "}
      {label}
    </label>
  );
  return (
    <details open={startsOpen}>
      <summary>{event === undefined ? "Insert an event" : "Insert or skip an event"}</summary>
      <textarea
        rows={2}
        aria-label="Event to insert"
        placeholder={`${event === undefined ? "A last event" : "An event before this one"}: {"action": …, "args": {…}}`}
        value={inserted ?? ""}
        onInput={({ currentTarget: { value } }) =>
          updateChange(trace, { position, inserted: value === "" ? undefined : value })
        }
      />
      {event && checkbox("isSkipped", "Skip this event")}
      {event && checkbox("dropsRest", "End the trace before this event")}
    </details>
  );
};

const ChangeList = ({
  run,
  trace,
  changes,
}: PositionProps & { readonly changes: readonly PendingChange[] }) => (
  <section aria-label="Changes">
    <h3>Changes that are not validated yet</h3>
    <ul class="steps">
      {changes.map((change) => (
        <li key={change.position}>
          <a href={linkTo("run", trace, seqAt(run, change.position))}>
            {change.position < run.events.length ? `event ${seqAt(run, change.position)}` : "the end"}
          </a>
          : {describeChange(change)}{" "}
          <button
            type="button"
            onClick={() =>
              setChanges(
                trace,
                changes.filter((other) => other !== change),
              )
            }
          >
            Discard
          </button>
        </li>
      ))}
    </ul>
  </section>
);

const describeChange = ({ steps = [], inserted, dropsRest, isSkipped, edited }: PendingChange): string => {
  const insertedCount = steps.length + (inserted === undefined ? 0 : 1);
  const insertion = insertedCount === 0 ? [] : [`${pluralize(insertedCount, "event")} inserted before it`];
  if (dropsRest === true) return [...insertion, "dropped with all later events"].join(", ");
  if (isSkipped === true) return [...insertion, "skipped"].join(", ");
  return [...insertion, ...(edited === undefined ? [] : ["edited"])].join(", ");
};

/** Saves the trace with its pending changes, which are validated first. */
const SaveTrace = (props: PositionProps) => {
  const { trace } = props;
  const { fileName, saved: lastSaved } = useWork();
  const saved = lastSaved?.trace === trace ? lastSaved : undefined;
  const [startsOpen] = useState(saved !== undefined);
  const save = async (file: string): Promise<void> => {
    updateWork({ saved: undefined });
    const validated = changesOf(currentWork(), trace).length > 0 ? await validateChanges(trace) : undefined;
    const number = validated?.number ?? trace;
    const source = number === 0 ? "the trace as it was opened" : `edit ${number}`;
    // The form cannot show the outcome, because opening the new trace replaces it.
    const outcome = await sendRequest({ kind: "save", trace: number, file }).then(
      (files) => ({ text: `Wrote ${files.join(" and ")}, from ${source}.`, isError: false }),
      (error: unknown) => ({ text: errorToString(error), isError: true }),
    );
    updateWork({ saved: { trace: number, ...outcome } });
    if (validated !== undefined) openTrace(validated, props);
  };
  return (
    <details open={startsOpen}>
      <summary>Save this trace</summary>
      <ActionForm label="Save" pendingText="Saving" action={(file) => whileBusy(() => save(file))}>
        <input
          name="text"
          aria-label="File name"
          placeholder="traces/mine.ndjson, or tests/mine.test.ts"
          value={fileName}
          onInput={({ currentTarget }) => updateWork({ fileName: currentTarget.value })}
        />
      </ActionForm>
      {saved && (
        <p class={saved.isError ? "wrong" : undefined} role={saved.isError ? "alert" : "status"}>
          {saved.text}
        </p>
      )}
    </details>
  );
};
