import { useEffect, useRef, useState } from "preact/hooks";
import type { ComponentChildren } from "preact";
import type {
  EnabledSteps,
  MatchingStates,
  NextEvents,
  DebugRequest,
  TraceList,
  TraceSummary,
} from "../protocol.ts";
import { errorToString } from "../../common/text.ts";
import type { Result } from "../../../traces/problem.ts";

interface ActionFormProps {
  readonly label: string;
  /** The status text shown while the action runs. */
  readonly pendingText: string;
  /** The action, which receives the content of the form field named `text`. */
  readonly action: (text: string) => Promise<void>;
  readonly disabled?: boolean;
  /** The content shown next to the button. */
  readonly children?: ComponentChildren;
}

/** A form with a button for an action that takes a second or more and may fail. It runs once at a time. */
export const ActionForm = ({ label, pendingText, action, disabled, children }: ActionFormProps) => {
  const [note, setNote] = useState<ComponentChildren>(null);
  const isRunning = useRef(false);
  const start = (form: HTMLFormElement): void => {
    if (isRunning.current) return;
    isRunning.current = true;
    setNote(<p class="note">{pendingText}…</p>);
    const text = new FormData(form).get("text");
    action(typeof text === "string" ? text : "")
      .finally(() => (isRunning.current = false))
      .then(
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
        <button type="submit" disabled={disabled}>
          {label}
        </button>
      </p>
      {note}
    </form>
  );
};

interface Responses {
  readonly states: MatchingStates;
  readonly steps: EnabledSteps;
  readonly evaluate: string;
  readonly traces: TraceList;
  readonly validate: TraceSummary;
  readonly logs: NextEvents;
  readonly first: TraceSummary;
  readonly save: readonly string[];
}

type RequestOf<K extends keyof Responses> = Extract<DebugRequest, { readonly kind: K }>;

/** Sends a request to the debugger that serves this page. Rejects with a readable error message. */
export const sendRequest = async <K extends keyof Responses>(
  request: RequestOf<K>,
): Promise<Responses[K]> => {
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

/** Settles when the debugger has answered all requests of `useResponse`. */
let queue = Promise.resolve();

/**
 * Sends a request whenever `inputs` change. Returns null until the response arrives, or an error message. Only one
 * request runs at a time, and outdated ones are skipped, so holding an arrow key does not pile up searches.
 */
export const useResponse = <K extends "states" | "logs">(
  request: RequestOf<K> & { readonly kind: K },
  inputs: readonly unknown[],
): Responses[K] | string | null => {
  const [response, setResponse] = useState<Responses[K] | string | null>(null);
  useEffect(() => {
    let isCurrent = true;
    queue = queue.then(async () => {
      if (isCurrent) setResponse(await sendRequest<K>(request).catch(errorToString));
    });
    return () => {
      isCurrent = false;
    };
  }, inputs);
  return response;
};
