import { authored, authoredLocation } from "../../spec/load/authoredSource.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { originalChoice } from "../../spec/generate/originalChoice.ts";
import { truncateText } from "../../common/text.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import type { TraceSession } from "./traceEvaluator.ts";

/** The existential quantifier, or the `x' \in S`, on which a search has spent most of its time, as Watchdog.java reports it. */
export interface SlowChoice {
  readonly symbol: string;
  /** The location of its set. */
  readonly at: SourceRange;
  /** The estimated size of the set. */
  readonly size: number;
  readonly isInitial: boolean;
  /** Whether `symbol` is a variable, whose next value is chosen. */
  readonly isVariable: boolean;
  /** The variables that the event does not log completely, or null if no event describes the state. */
  readonly openVariables: readonly string[] | null;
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
  const quantifier = spec.modules.quint === undefined ? "the \\E" : "the nondet";
  const subject = choice.isVariable ? `${choice.symbol}'` : quantifier;
  const remedy =
    search === "exhaustive" ? "Omit --search exhaustive, which tries every value" : whatToLog(choice);
  const advice = remedy === undefined ? "Make the set smaller" : `${remedy}, or make the set smaller`;
  return `it was trying the values of ${subject} at ${line === undefined ? file : `${file}:${line}`}, which chooses from ${set} (${sizeText(choice)}). ${advice}`;
};

/** Returns undefined if the log cannot say more. */
const whatToLog = ({ symbol, isInitial, isVariable, openVariables }: SlowChoice): string | undefined => {
  if (openVariables === null)
    return isInitial
      ? "Begin the trace with an Init event that logs the variables that depend on it"
      : "Log this silent step as an event";
  if (isVariable) return openVariables.includes(symbol) ? `Log all of ${symbol}` : undefined;
  if (openVariables.length === 0) return isInitial ? undefined : "Pass it to the action and log the argument";
  const advice = "Log the variables that depend on it";
  return isInitial
    ? `${advice} in the first event`
    : `${advice}, or pass it to the action and log the argument`;
};

const sizeText = ({ size: count }: SlowChoice): string => {
  if (count >= Number.MAX_VALUE) return "too many values to count";
  return count < 1e6
    ? `${count.toLocaleString("en-US")} values`
    : `about 10^${Math.round(Math.log10(count))} values`;
};
