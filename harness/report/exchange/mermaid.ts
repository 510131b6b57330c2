import { escapeLine, pluralize, truncateText } from "../../common/text.ts";
import { type DisplayedRun, createEventFormatter, extractMessages } from "../behaviour/behaviour.ts";
import { nameLogs } from "../behaviour/logNames.ts";
import { assignNodes } from "../behaviour/nodeAssignment.ts";
import type { ReportInput } from "../reportInput.ts";
import { formatSingleTrace } from "./singleTrace.ts";

export const write = (input: ReportInput): Promise<string> => formatSingleTrace(input, formatMermaid);

/** The maximum number of events in a readable diagram. */
const MAX_EVENTS = 150;
/** Mermaid renders an error instead of a diagram whose source is longer than this. */
const MAX_CHARACTERS = 50_000;

/**
 * Formats a behaviour as a Mermaid sequence diagram. The diagram ends at the event whose `seq` is
 * `failedSeq`, and a long run is truncated at the start.
 */
export const formatMermaid = (behaviour: DisplayedRun, failedSeq: number | null): string => {
  const failedIndex = behaviour.events.findIndex(({ event }) => event.seq === failedSeq);
  const end = failedIndex < 0 ? behaviour.events.length : failedIndex + 1;
  const render = createRenderer(behaviour, failedSeq, end);
  let start = Math.max(0, end - MAX_EVENTS);
  let text = render(start);
  while (text.length >= MAX_CHARACTERS && start < end - 1) {
    start += Math.ceil((end - start) / 10);
    text = render(start);
  }
  return text;
};

/** Returns a function that draws the events from a start index up to `end`. */
const createRenderer = (behaviour: DisplayedRun, failedSeq: number | null, end: number) => {
  const { header, events } = behaviour;
  const formatEventAt = createEventFormatter(behaviour);
  const traceEvents = events.map(({ event }) => event);
  const { nodes, nodeIndexes } = assignNodes(events, header.nodes, nameLogs(events));
  const participantOf = (index: number): string => `n${1 + (nodeIndexes[index] ?? -1)}`;
  const messages = extractMessages(traceEvents, header.producer);
  const senders = new Map(messages.flatMap(({ to, from }) => (to === null ? [] : [[to, from]])));
  const lostSenders = new Set(messages.flatMap(({ from, to }) => (to === null ? [from] : [])));
  const participantsOf = (index: number): readonly string[] => {
    const sender = senders.get(index);
    return sender === undefined ? [participantOf(index)] : [participantOf(sender), participantOf(index)];
  };
  const renderStep = (index: number): readonly string[] => {
    const text = escapeText(truncateText(formatEventAt(index)));
    const [from = "", to] = participantsOf(index);
    return [
      to === undefined ? `Note over ${from}: ${text}` : `${from}->>${to}: ${text}`,
      ...(lostSenders.has(index)
        ? [`Note over ${participantOf(index)}: a message sent in this step is never received`]
        : []),
      ...(traceEvents[index]?.seq === failedSeq
        ? [`Note over ${participantOf(index)}: the spec does not allow this step`]
        : []),
    ];
  };
  return (start: number): string => {
    const indexes = traceEvents.slice(start, end).map((_, index) => start + index);
    const usedParticipants = new Set(indexes.flatMap(participantsOf));
    const participants = [header.spec, ...nodes].flatMap((node, index) =>
      usedParticipants.has(`n${index}`) ? [`participant n${index} as ${escapeText(truncateText(node))}`] : [],
    );
    const firstParticipant = participants[0]?.split(" ")[1] ?? "n0";
    const omissionNote =
      start > 0 ? [`Note over ${firstParticipant}: ${pluralize(start, "earlier event")} omitted`] : [];
    const lines = [...participants, ...omissionNote, ...indexes.flatMap(renderStep)].map(
      (line) => `    ${line}`,
    );
    return ["sequenceDiagram", "    %% tla-conformance", ...lines, ""].join("\n");
  };
};

/**
 * Escapes text with Mermaid's entity codes. A number sign would start a code, a semicolon would end the
 * line, and `$$` would start a formula.
 */
const escapeText = (text: string): string =>
  escapeLine(text).replaceAll(/[#;<>{}%$`&]/g, (character) => `#${character.codePointAt(0) ?? 32};`);
