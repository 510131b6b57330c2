import { useState } from "preact/hooks";
import type { ComponentChildren } from "preact";
import type {
  DebuggedTrace,
  EnabledStep,
  EnabledSteps,
  State,
  MatchingStates,
  DebugRequest,
} from "../protocol.ts";
import type { PageRun } from "../../report/html/pageData.ts";
import { truncateText, errorToString } from "../../text.ts";
import { Text } from "./value.tsx";
import type { Result } from "../../../traces/problem.ts";
import { parseExactJson, toItfNumber } from "../../../traces/format/exactJson.ts";
import type { Printer } from "../../notation.ts";
import { displayWith, originalOf } from "../../report/display.ts";
import { printerOf } from "./runModel.ts";

interface ExplorerProps {
  readonly run: PageRun;
  readonly trace: number;
  /** The index of the selected event. The explorer starts in the state before it. */
  readonly index: number;
  readonly onValidated: (trace: DebuggedTrace) => void;
}

/** Lets the user explore the steps that are enabled before an event, and try edits to the event. */
export const Explorer = (props: ExplorerProps) => {
  const [states, setStates] = useState<readonly State[] | null>(null);
  const [stateIndex, setStateIndex] = useState(0);
  const { trace, index } = props;
  const loadStates = async (): Promise<void> => {
    const response = await sendRequest({ kind: "states", at: { trace, position: index } });
    setStates(response.states);
  };
  const state = states?.[stateIndex];
  return (
    <section class="explorer" aria-label="Explore">
      {states === null ? (
        <ActionForm
          label="Explore the state before this event"
          pendingText="Computing the matching states"
          action={loadStates}
        />
      ) : state === undefined ? (
        <p>No state of the spec matches the events before this one.</p>
      ) : (
        <>
          {states.length > 1 && (
            <label>
              State{" "}
              <select
                value={stateIndex}
                onChange={({ currentTarget }) => setStateIndex(Number(currentTarget.value))}
              >
                {states.map((_, index) => (
                  <option key={index} value={index}>
                    {index + 1} of {states.length}
                  </option>
                ))}
              </select>
            </label>
          )}
          <PathExplorer key={stateIndex} {...props} start={state} />
        </>
      )}
      <EventEditor {...props} />
      <SaveTrace trace={trace} />
    </section>
  );
};

/** Lets the user take steps of the spec, one after another. */
const PathExplorer = ({ start, run, index, onValidated }: ExplorerProps & { readonly start: State }) => {
  const [path, setPath] = useState<readonly EnabledStep[]>([]);
  const [enabledSteps, setEnabledSteps] = useState<EnabledSteps | null>(null);
  const state = path.at(-1)?.after ?? start;
  const printer = printerOf(run);
  const updatePath = (newPath: readonly EnabledStep[]): void => {
    setPath(newPath);
    setEnabledSteps(null);
  };
  const validate = async (): Promise<void> => {
    const earlierEvents = run.events.slice(0, index).map(({ event }) => event);
    const takenSteps = path.map(({ action, args, after }) => ({ action, args, after }));
    onValidated(await sendRequest({ kind: "validate", events: [...earlierEvents, ...takenSteps] }));
  };
  return (
    <>
      {path.length > 0 && (
        <>
          <ol class="way">
            {displayWith(path, printer).map(({ text }, index) => (
              <li key={index}>
                <code>{text}</code>
              </li>
            ))}
          </ol>
          <ActionForm
            label="Create a trace from these steps"
            pendingText="Validating the trace"
            action={validate}
          >
            <button type="button" onClick={() => updatePath(path.slice(0, -1))}>
              Back
            </button>
          </ActionForm>
        </>
      )}
      <ActionForm
        label="Show enabled steps"
        pendingText="Computing the enabled steps"
        action={async () => setEnabledSteps(await sendRequest({ kind: "steps", state }))}
      />
      {enabledSteps === null ? null : (
        <StepList
          enabledSteps={displayWith(enabledSteps, printer)}
          onTake={(step) => updatePath([...path, originalOf(step)])}
        />
      )}
      <ExpressionEvaluator state={state} printer={printer} />
    </>
  );
};

interface StepListProps {
  readonly enabledSteps: EnabledSteps;
  readonly onTake: (step: EnabledStep) => void;
}

const StepList = ({ enabledSteps: { steps, incompleteReason }, onTake }: StepListProps) => (
  <ul class="steps">
    {steps.map((step, index) => (
      <li key={index}>
        <button type="button" disabled={step.violates.length > 0} onClick={() => onTake(step)}>
          {step.text}
        </button>{" "}
        <small>
          {step.violates.length > 0
            ? `would violate ${step.violates.join(" and ")}`
            : truncateText(step.changes.map(({ path, after }) => `${path} = ${after}`).join(", "))}
        </small>
      </li>
    ))}
    {incompleteReason === undefined ? null : <li class="note">{incompleteReason}</li>}
  </ul>
);

const SaveTrace = ({ trace }: { readonly trace: number }) => {
  const [savedFiles, setSavedFiles] = useState<readonly string[]>([]);
  return (
    <details>
      <summary>Save this trace</summary>
      <ActionForm
        label="Save"
        pendingText="Saving"
        action={async (file) => setSavedFiles(await sendRequest({ kind: "save", trace, file }))}
      >
        <input name="text" aria-label="File name" placeholder="traces/mine.ndjson, or tests/mine.test.ts" />
      </ActionForm>
      {savedFiles.length > 0 && <p>Wrote {savedFiles.join(" and ")}.</p>}
    </details>
  );
};

const ExpressionEvaluator = ({
  state,
  printer,
}: {
  readonly state: State;
  readonly printer: Printer | undefined;
}) => {
  const [results, setResults] = useState<readonly (readonly [string, string])[]>([]);
  const label = printer === undefined ? "TLA+ expression" : "Quint expression";
  const evaluate = async (expression: string): Promise<void> => {
    const value = await sendRequest({ kind: "evaluate", state, expression });
    setResults([[expression, value], ...results]);
  };
  return (
    <>
      <ActionForm label="Evaluate" pendingText="Evaluating" action={evaluate}>
        <input name="text" aria-label={label} placeholder={label} />
      </ActionForm>
      {results.map(([expression, value], index) => (
        <p key={index}>
          <code>{expression}</code> = <Text text={value} />
        </p>
      ))}
    </>
  );
};

/** Lets the user edit the event as JSON and validate the result. */
const EventEditor = ({ run, index, onValidated }: ExplorerProps) => {
  const events: readonly Readonly<Record<string, unknown>>[] = run.events.map(({ event }) => event);
  // Omit `seq`, because the debugger renumbers the events.
  const eventJson = JSON.stringify({ ...events[index], seq: undefined }, null, 1);
  const validate = async (text: string): Promise<void> => {
    const editedEvent = parseExactJson(text, toItfNumber) as (typeof events)[number];
    onValidated(await sendRequest({ kind: "validate", events: events.with(index, editedEvent) }));
  };
  return (
    <details>
      <summary>Edit this event</summary>
      <ActionForm label="Validate the edited trace" pendingText="Validating the trace" action={validate}>
        <textarea name="text" rows={10} aria-label="Event as JSON" defaultValue={eventJson} />
      </ActionForm>
    </details>
  );
};

interface ActionFormProps {
  readonly label: string;
  /** The status text shown while the action runs. */
  readonly pendingText: string;
  /** The action, which receives the content of the form field named `text`. */
  readonly action: (text: string) => Promise<void>;
  /** The content shown next to the button. */
  readonly children?: ComponentChildren;
}

/** A form with a button for an action that takes a second or more and may fail. */
const ActionForm = ({ label, pendingText, action, children }: ActionFormProps) => {
  const [note, setNote] = useState<ComponentChildren>(null);
  const start = (form: HTMLFormElement): void => {
    setNote(<p class="note">{pendingText}…</p>);
    const text = new FormData(form).get("text");
    action(typeof text === "string" ? text : "").then(
      () => setNote(null),
      (error: unknown) =>
        setNote(
          <p class="wrong" role="alert">
            {errorToString(error)}
          </p>,
        ),
    );
  };
  return (
    <form
      onSubmit={(event) => {
        event.preventDefault();
        start(event.currentTarget);
      }}
    >
      <p class="tools">
        {children}
        <button type="submit">{label}</button>
      </p>
      {note}
    </form>
  );
};

interface Responses {
  readonly states: MatchingStates;
  readonly steps: EnabledSteps;
  readonly evaluate: string;
  readonly validate: DebuggedTrace;
  readonly save: readonly string[];
}

type RequestOf<K extends keyof Responses> = Extract<DebugRequest, { readonly kind: K }>;

/** Sends a request to the debugger that serves this page. Rejects with a readable error message. */
const sendRequest = async <K extends keyof Responses>(request: RequestOf<K>): Promise<Responses[K]> => {
  const response = await fetch(location.pathname, { method: "POST", body: JSON.stringify(request) }).catch(
    () => null,
  );
  if (response === null) throw new Error("The debugger is no longer running. Start it again.");
  if (!response.ok) throw new Error(await response.text());
  const result = (await response.json()) as Result<Responses[K]>;
  if (result.ok) return result.value;
  throw new Error(
    result.problems
      .map(({ message, repair: suggestedFix = "" }) => `${message}. ${suggestedFix}`.trim())
      .join(" "),
  );
};
