import type { PageRun } from "../../report/html/pageData.ts";
import { displayWith } from "../../report/display.ts";
import { formatReasons } from "../../report/text/divergenceText.ts";
import { pluralize } from "../../common/text.ts";
import type { NextEvent, NextStates, Position, State } from "../protocol.ts";
import { seqAt } from "./editing.tsx";
import { ActionForm, sendRequest, useResponse } from "./requests.tsx";
import { linkTo } from "./route.ts";
import { printerOf } from "./runModel.ts";
import { changesOf, useWork, whileBusy } from "./work.ts";

interface NextEventsProps {
  readonly run: PageRun;
  readonly at: Position;
  readonly state: State;
  readonly textOf: (index: number) => string;
}

/** Shows the next event of each log in a state, and lets the user take one of them first. */
export const NextEventList = (props: NextEventsProps) => {
  const { at, state } = props;
  const response = useResponse({ kind: "logs", at, state }, [state]);
  if (response === null) return <p class="note">Matching the next events…</p>;
  if (typeof response === "string") return <p class="wrong">{response}</p>;
  return response.events.length < 2 ? null : (
    <section aria-label="Next event of each log">
      <h3>Next event of each log</h3>
      <ul class="steps">
        {response.events.map((event) => (
          <NextEventItem key={event.index} {...props} {...event} />
        ))}
        {response.omitted > 0 && <li class="note">and {pluralize(response.omitted, "other event")}</li>}
      </ul>
    </section>
  );
};

const NextEventItem = ({ run, at, textOf, index, waitsFor, next }: NextEventsProps & NextEvent) => {
  const placeOf = (eventIndex: number): string => {
    const { file, line } = run.events[eventIndex] ?? {};
    return `event ${seqAt(run, eventIndex)}${file === undefined ? "" : `, ${file}:${line ?? ""}`}`;
  };
  const isPossible = next?.states[0] !== undefined;
  const hasChanges = changesOf(useWork(), at.trace).length > 0;
  const takeFirst = async (): Promise<void> => {
    const { number } = await sendRequest({ kind: "first", at, index });
    location.hash = linkTo("run", number, seqAt(run, at.position));
  };
  const status =
    next === undefined
      ? `must wait for ${placeOf(waitsFor ?? 0)}`
      : describe(displayWith(next, printerOf(run)));
  const logLine = run.logLines?.[index] ?? null;
  return (
    <li>
      <code>{textOf(index)}</code> <small>{placeOf(index)}</small>
      <details>
        <summary class={next === undefined || isPossible ? "note" : "wrong"}>{status}</summary>
        {logLine === null ? null : <pre class="logged">{logLine}</pre>}
      </details>
      {isPossible && index > at.position && (
        <ActionForm
          label="Take first"
          pendingText="Validating this order"
          action={() => whileBusy(takeFirst)}
          disabled={hasChanges}
        >
          {hasChanges && <small>Validate your changes first.</small>}
        </ActionForm>
      )}
    </li>
  );
};

const describe = ({ states: [first], divergence, incompleteReason = "" }: NextStates): string => {
  if (first !== undefined)
    return first.steps.length > 1
      ? `is possible: ${first.steps.map(({ text }) => text).join(", ")}`
      : "is possible";
  if (divergence === undefined) return incompleteReason;
  const lines = formatReasons(
    { ...divergence, silent: undefined, looksLike: [], sides: undefined },
    { verbose: false },
  );
  return lines.map((line) => line.trim()).join("\n");
};
