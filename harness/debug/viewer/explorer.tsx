import { useMemo, useState } from "preact/hooks";
import type { DebuggedTrace, EnabledStep, EnabledSteps, State, MatchingStates } from "../protocol.ts";
import type { PageRun } from "../../report/html/pageData.ts";
import { truncateText } from "../../common/text.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { Text, VariableValue } from "./value.tsx";
import { parseExactJson, toItfNumber } from "../../../traces/format/exactJson.ts";
import type { Printer } from "../../common/notation.ts";
import { displayWith, originalOf } from "../../report/display.ts";
import { NextEventList } from "./nextEvents.tsx";
import { ActionForm, sendRequest, useResponse } from "./requests.tsx";
import { printerOf } from "./runModel.ts";

interface ExplorerProps {
  readonly run: PageRun;
  readonly trace: number;
  /** The index of the selected event. The explorer starts in the state before it. */
  readonly index: number;
  readonly onSelect: (index: number) => void;
  readonly textOf: (index: number) => string;
  /** Opens a new trace, at an event or else at its failure. */
  readonly onValidated: (trace: DebuggedTrace, event?: number) => void;
}

/** The debugger's controls: steps through the events, and explores the spec's state before the selected one. */
export const Explorer = (props: ExplorerProps) => {
  const { run, index, onSelect } = props;
  // The expression outlives the selection, so that the user can evaluate it at one event after another.
  const [expression, setExpression] = useState("");
  return (
    <section class="explorer" aria-label="Explore">
      <p class="tools stepper">
        <button type="button" disabled={index === 0} onClick={() => onSelect(index - 1)}>
          Previous
        </button>
        <button type="button" disabled={index >= run.events.length - 1} onClick={() => onSelect(index + 1)}>
          Next
        </button>
        <span class="note">
          event {(run.events[index] ?? run.events.at(-1))?.event.seq ?? 0} of{" "}
          {run.events.at(-1)?.event.seq ?? 0}
        </span>
      </p>
      <StateExplorer key={index} {...props} expression={expression} onExpressionInput={setExpression} />
    </section>
  );
};

interface ExpressionProps {
  readonly expression: string;
  readonly onExpressionInput: (expression: string) => void;
}

/** Lets the user choose a state before the event, take steps of the spec from there, and try edits to the event. */
const StateExplorer = (props: ExplorerProps & ExpressionProps) => {
  const { run, trace, index } = props;
  const matching = useMatchingStates(trace, index);
  const [stateIndex, setStateIndex] = useState(0);
  const [path, setPath] = useState<readonly EnabledStep[]>([]);
  const states = matching?.states ?? [];
  const state = path.at(-1)?.after ?? states[stateIndex];
  const printer = printerOf(run);
  const selectState = (newIndex: number): void => {
    setStateIndex(newIndex);
    setPath([]);
  };
  return (
    <>
      <ExpressionEvaluator {...props} state={state} printer={printer} />
      <section class="spec-state" aria-label="Spec state" tabIndex={0}>
        <h3>
          Spec state {path.length === 0 ? "before this event" : "after your steps"}{" "}
          {states.length > 1 && (
            <select
              aria-label="Matching state"
              value={stateIndex}
              onChange={({ currentTarget }) => selectState(Number(currentTarget.value))}
            >
              {states.map((_, index) => (
                <option key={index} value={index}>
                  {index + 1} of {states.length}
                </option>
              ))}
            </select>
          )}
        </h3>
        {state && <Variables state={state} printer={printer} />}
        <p class="note">{describeMissingStates(matching)}</p>
      </section>
      <div class="path">
        {state && <PathExplorer {...props} state={state} path={path} onPathChange={setPath} />}
        {state && path.length === 0 && run.events.some(({ file }) => file !== undefined) && (
          <NextEventList key={stateIndex} {...props} state={state} at={{ trace, position: index }} />
        )}
      </div>
      <div class="editing">
        <EventEditor {...props} />
        <SaveTrace trace={trace} />
      </div>
    </>
  );
};

/** Loads the states that match the events before a position, and returns null until then. */
const useMatchingStates = (trace: number, position: number): MatchingStates | null => {
  const response = useResponse({ kind: "states", at: { trace, position } }, [trace, position]);
  return typeof response === "string" ? { states: [], incompleteReason: response } : response;
};

const describeMissingStates = (matching: MatchingStates | null): string => {
  if (matching === null) return "Computing the matching states…";
  const { states, incompleteReason } = matching;
  if (incompleteReason !== undefined) return `Could not determine all matching states: ${incompleteReason}`;
  return states.length === 0 ? "No state of the spec matches the events before this one." : "";
};

interface VariablesProps {
  readonly state: State;
  readonly printer: Printer | undefined;
}

const Variables = ({ state, printer }: VariablesProps) => {
  // A state can be megabytes long, and every keystroke in the expression field renders this component.
  const rows = useMemo(
    () =>
      Object.entries(state.variables).map(([name, text]) => {
        const value = tryParseTlaValue(text);
        const label = printer === undefined ? name : printer.name(name);
        return label === null ? null : (
          <div key={name}>
            <dt>{label}</dt>
            <dd>
              {value === null ? (
                <Text text={text} />
              ) : (
                <VariableValue name={name} value={value} printer={printer} />
              )}
            </dd>
          </div>
        );
      }),
    [state],
  );
  return <dl class="state">{rows}</dl>;
};

interface PathExplorerProps extends ExplorerProps {
  /** The state at the end of the path. */
  readonly state: State;
  readonly path: readonly EnabledStep[];
  readonly onPathChange: (path: readonly EnabledStep[]) => void;
}

/** Lets the user take steps of the spec, one after another. */
const PathExplorer = ({ state, path, run, trace, index, onPathChange, onValidated }: PathExplorerProps) => {
  const [loaded, setLoaded] = useState<{ readonly state: State; readonly steps: EnabledSteps } | null>(null);
  const printer = printerOf(run);
  const validate = async (): Promise<void> => {
    const earlierEvents = run.events.slice(0, index).map(({ event }) => event);
    const takenSteps = path.map(({ action, args, after }) => ({ action, args, after }));
    const events = [...earlierEvents, ...takenSteps];
    onValidated(
      await sendRequest({
        kind: "validate",
        events,
        at: { trace, position: events.length },
        endsEarly: events.length < run.events.length,
      }),
    );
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
            <button type="button" onClick={() => onPathChange(path.slice(0, -1))}>
              Back
            </button>
          </ActionForm>
        </>
      )}
      <ActionForm
        label="Show enabled steps"
        pendingText="Computing the enabled steps"
        action={async () => setLoaded({ state, steps: await sendRequest({ kind: "steps", state }) })}
      />
      {loaded?.state === state && (
        <StepList
          enabledSteps={displayWith(loaded.steps, printer)}
          onTake={(step) => onPathChange([...path, originalOf(step)])}
        />
      )}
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

interface Evaluation {
  readonly state: State;
  readonly expression: string;
  readonly value: string;
}

interface ExpressionEvaluatorProps extends ExpressionProps {
  /** Undefined while the state is being computed, or if there is none. */
  readonly state: State | undefined;
  readonly printer: Printer | undefined;
}

/** Evaluates expressions, and lists the values that they have in the current state. */
const ExpressionEvaluator = ({ state, printer, expression, onExpressionInput }: ExpressionEvaluatorProps) => {
  const [evaluations, setEvaluations] = useState<readonly Evaluation[]>([]);
  const label = printer === undefined ? "TLA+ expression" : "Quint expression";
  const evaluate = async (text: string): Promise<void> => {
    if (state === undefined) return;
    const value = await sendRequest({ kind: "evaluate", state, expression: text });
    setEvaluations((earlier) => [{ state, expression: text, value }, ...earlier]);
  };
  return (
    <div class="evaluator">
      <ActionForm label="Evaluate" pendingText="Evaluating" action={evaluate} disabled={state === undefined}>
        <input
          name="text"
          aria-label={label}
          placeholder={label}
          value={expression}
          onInput={({ currentTarget }) => onExpressionInput(currentTarget.value)}
        />
      </ActionForm>
      {evaluations
        .filter((evaluation) => evaluation.state === state)
        .map((evaluation, index) => (
          <p key={index}>
            <code>{evaluation.expression}</code> = <Text text={evaluation.value} />
          </p>
        ))}
    </div>
  );
};

/** Lets the user edit the event as JSON and validate the result. */
const EventEditor = ({ run, trace, index, onValidated }: ExplorerProps) => {
  const events: readonly Readonly<Record<string, unknown>>[] = run.events.map(({ event }) => event);
  // Omit `seq`, because the debugger renumbers the events.
  const eventJson = JSON.stringify({ ...events[index], seq: undefined }, null, 1);
  const validate = async (text: string): Promise<void> => {
    const editedEvent = parseExactJson(text, toItfNumber) as (typeof events)[number];
    const edited = events.with(index, { ...editedEvent, seq: run.events[index]?.event.seq });
    onValidated(await sendRequest({ kind: "validate", events: edited, at: { trace, position: index + 1 } }));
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
