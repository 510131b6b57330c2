import { authored, authoredLocation } from "../../spec/load/authoredSource.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { originalChoice } from "../../spec/generate/originalChoice.ts";
import { truncateText } from "../../text.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import type { TraceSession } from "./traceEvaluator.ts";

/** The existential quantifier on which a search has spent most of its time, as Watchdog.java reports it. */
export interface SlowChoice {
  readonly symbol: string;
  /** The location of its set. */
  readonly at: SourceRange;
  /** The estimated size of the set. */
  readonly size: number;
  readonly isInitial: boolean;
}

/** Names the choice that made a search reach its limit, and says what to log. */
export const slowChoiceAdvice = (
  choice: SlowChoice,
  spec: LoadedSpec,
  { search }: Pick<TraceSession, "search">,
): string | undefined => {
  const at = choice.at.module.startsWith("Conf_") ? originalChoice(choice.symbol, spec)?.at : choice.at;
  if (at === undefined) return undefined;
  const { file, line } = authoredLocation(spec.modules, at);
  const set = truncateText(authored(spec, at).text.replaceAll(/\s+/gu, " "));
  const kind = spec.modules.quint === undefined ? "\\E" : "nondet";
  const whatToLog = choice.isInitial
    ? "Begin the trace with an Init event that logs the variables that depend on it"
    : "Log the variables that depend on it, or pass it to the action and log the argument";
  const advice = search === "exhaustive" ? "Omit --search exhaustive, which tries every value" : whatToLog;
  return `it was trying the values of the ${kind} at ${file}:${line}, which chooses from ${set} (${sizeText(choice)}). ${advice}, or make the set smaller`;
};

const sizeText = ({ size: count }: SlowChoice): string => {
  if (count >= Number.MAX_VALUE) return "too many values to count";
  return count < 1e6
    ? `${count.toLocaleString("en-US")} values`
    : `about 10^${Math.round(Math.log10(count))} values`;
};
