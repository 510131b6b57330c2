import { useMemo, useState } from "preact/hooks";
import type { EnabledStep, EnabledSteps, State, MatchingStates } from "../protocol.ts";
import { pluralize, truncateText } from "../../common/text.ts";
import { tryParseTlaValue } from "../../spec/values/valueParser.ts";
import { Text, VariableValue } from "./value.tsx";
import type { Printer } from "../../common/notation.ts";
import { displayWith, originalOf } from "../../report/display.ts";
import { Editing, seqAt, validateAndOpen, type PositionProps } from "./editing.tsx";
import { NextEventList } from "./nextEvents.tsx";
import { ActionForm, sendRequest, useResponse } from "./requests.tsx";
import { linkTo, replaceRoute } from "./route.ts";
import { printerOf } from "./runModel.ts";
import { changeAt, changesOf, updateChange, updateWork, useWork, type ShownStep } from "./work.ts";

interface ExplorerProps extends PositionProps {
  readonly textOf: (index: number) => string;
}

/** The debugger's controls: steps through the events, and explores the spec's state before the selected one. */
export const Explorer = (props: ExplorerProps) => {
  const { run, trace, position } = props;
  const { length } = run.events;
  const moveTo = (target: number): void => replaceRoute(linkTo("run", trace, seqAt(run, target)));
  const lastSeq = seqAt(run, length) - 1;
  return (
    <section class="explorer" aria-label="Explore" onClickCapture={ignoreSecondClick}>
      <p class="tools stepper">
        <button type="button" disabled={position === 0} onClick={() => moveTo(position - 1)}>
          Previous
        </button>
        <button type="button" disabled={position === length} onClick={() => moveTo(position + 1)}>
          Next
        </button>
        <span class="note">
          {position < length
            ? `event ${seqAt(run, position)} of ${lastSeq}`
            : `end, after ${pluralize(lastSeq, "event")}`}
        </span>
      </p>
      <StateExplorer key={position} {...props} />
      <Editing {...props} />
    </section>
  );
};

let clickedButton: HTMLButtonElement | undefined;

/** The first click of a double click may have finished its request, or put another button under the pointer. */
const ignoreSecondClick = (event: MouseEvent): void => {
  const { target, detail } = event;
  if (!(target instanceof HTMLButtonElement)) return;
  if (detail < 2) clickedButton = target;
  else if (target.type === "submit" || target !== clickedButton) {
    event.preventDefault();
    event.stopPropagation();
  }
};

/** Lets the user choose a state at the position, and take steps of the spec from there. */
const StateExplorer = (props: ExplorerProps) => {
  const { run, trace, position } = props;
  const matching = useMatchingStates(trace, position);
  const [stateIndex, setStateIndex] = useState(0);
  const work = useWork();
  const path = changeAt(work, trace, position).steps ?? [];
  const states = matching?.states ?? [];
  const state = path.at(-1)?.after ?? states[stateIndex];
  const printer = printerOf(run);
  const place = position < run.events.length ? "before this event" : "after the last event";
  return (
    <>
      <ExpressionEvaluator state={state} printer={printer} />
      <section class="spec-state" aria-label="Spec state" tabIndex={0}>
        <h3>
          Spec state {path.length === 0 ? place : "after your steps"}{" "}
          {states.length > 1 && path.length === 0 && (
            <select
              aria-label="Matching state"
              value={stateIndex}
              onChange={({ currentTarget }) => setStateIndex(Number(currentTarget.value))}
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
        {changesOf(work, trace).some((change) => change.position < position) && (
          <p class="note">Your changes to earlier events take effect here once you validate them.</p>
        )}
      </section>
      <fieldset class="path" disabled={work.isBusy}>
        {state && <PathExplorer {...props} state={state} path={path} />}
        {state && path.length === 0 && run.events.some(({ file }) => file !== undefined) && (
          <NextEventList key={stateIndex} {...props} state={state} at={{ trace, position }} />
        )}
      </fieldset>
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

interface PathExplorerProps extends PositionProps {
  /** The state at the end of the path. */
  readonly state: State;
  readonly path: readonly ShownStep[];
}

/** Lets the user take steps of the spec, one after another. They are inserted before the event. */
const PathExplorer = (props: PathExplorerProps) => {
  const { state, path, run, trace, position } = props;
  const [loaded, setLoaded] = useState<{ readonly state: State; readonly steps: EnabledSteps } | null>(null);
  const setPath = (steps: readonly ShownStep[]): void =>
    updateChange(trace, { position, steps: steps.length === 0 ? undefined : steps });
  const take = (displayed: EnabledStep): void => {
    const { action, args, after } = originalOf(displayed);
    setPath([...path, { action, args, after, text: displayed.text }]);
  };
  return (
    <>
      {path.length > 0 && (
        <>
          <ol class="way">
            {path.map(({ text }, index) => (
              <li key={index}>
                <code>{text}</code>
              </li>
            ))}
          </ol>
          <ActionForm
            label="Create a trace from these steps"
            pendingText="Validating the trace"
            action={() => validateAndOpen(props)}
          >
            <button type="button" onClick={() => setPath(path.slice(0, -1))}>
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
        <StepList enabledSteps={displayWith(loaded.steps, printerOf(run))} onTake={take} />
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
    {(steps.length === 0 || incompleteReason !== undefined) && (
      <li class="note">{incompleteReason ?? "No step is enabled in this state."}</li>
    )}
  </ul>
);

interface Evaluation {
  readonly state: State;
  readonly expression: string;
  readonly value: string;
}

interface ExpressionEvaluatorProps {
  /** Undefined while the state is being computed, or if there is none. */
  readonly state: State | undefined;
  readonly printer: Printer | undefined;
}

/** Evaluates expressions, and lists the values that they have in the current state. */
const ExpressionEvaluator = ({ state, printer }: ExpressionEvaluatorProps) => {
  // The expression outlives the selection, so that the user can evaluate it at one event after another.
  const { expression } = useWork();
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
          onInput={({ currentTarget }) => updateWork({ expression: currentTarget.value })}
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
