import type { Problem } from "../../traces/problem.ts";

/** The warning that replaces a divergence for the properties that its acknowledgement names. */
export const ACCEPTED_VIOLATION = "CFG110";

/** An entry of `acknowledge` in the config file: a warning that the project has reviewed and accepts. */
export interface Acknowledgement {
  readonly code: string;
  /** The variables, actions or arguments that the warning may name. If absent, it may name any. */
  readonly about?: readonly string[];
  readonly reason: string;
}

/** Returns the entries for the codes of `--acknowledge`. */
export const acknowledgeCodes = (codes: readonly string[] = []): readonly Acknowledgement[] =>
  codes.map((code) => ({ code, reason: `Accepted with --acknowledge ${code}.` }));

/**
 * Marks the warnings that a project acknowledges. Entries with `about` cover a warning only if together they
 * list every name in it, so that a newly unlogged variable, for example, is reported again.
 */
export const applyAcknowledgements = (
  warnings: readonly Problem[],
  acknowledgements: readonly Acknowledgement[] = [],
): readonly Problem[] =>
  warnings.map((warning) => {
    const entries = acknowledgements.filter(({ code }) => code === warning.code);
    const coveringEntries = (warning.about ?? [undefined]).map((name) =>
      entries.find(({ about }) => about === undefined || (name !== undefined && about.includes(name))),
    );
    const reasons = coveringEntries.flatMap((entry) => entry?.reason ?? []);
    const isCovered = reasons.length > 0 && reasons.length === coveringEntries.length;
    if (!isCovered) return warning;
    // The line may be no step, and a check that passes does not quote those.
    const { source: _source, ...unquoted } = warning;
    return { ...unquoted, acknowledged: [...new Set(reasons)].join(" ") };
  });

export const isAcknowledged = ({ acknowledged }: Problem): boolean => acknowledged !== undefined;

/** Returns the warnings that are not acknowledged. */
export const openWarnings = <Warning extends Problem>(
  warnings: readonly Warning[],
  acknowledge: readonly Acknowledgement[] | undefined,
): readonly Warning[] =>
  warnings.filter((warning) => !applyAcknowledgements([warning], acknowledge).some(isAcknowledged));

/** Returns the entry of `acknowledge` that covers several warnings with one code. */
export const acknowledgementOf = (warnings: readonly [Problem, ...Problem[]]): string => {
  const names = [...new Set(warnings.flatMap(({ about = [] }) => about))];
  const isListed = warnings.every(({ about }) => about !== undefined);
  return `{ "code": "${warnings[0].code}",${isListed ? ` "about": ${JSON.stringify(names)},` : ""} "reason": "..." }`;
};

/** Makes a check inconclusive (INC065) for each warning about something that it has left out, unless that is acknowledged. */
export const uncheckedPartProblems = (
  warnings: readonly Problem[],
  acknowledge: readonly Acknowledgement[] | undefined,
): readonly Problem[] =>
  openWarnings(warnings, acknowledge).map(({ code, file, line, message, repair }) => ({
    code: "INC065",
    ...(file !== undefined && { file, line }),
    message: `the check is incomplete: ${message} (${code})`,
    repair,
  }));

export const isAcceptedViolation = ({ code }: Problem): boolean => code === ACCEPTED_VIOLATION;

/** Returns whether a warning is printed only with `--verbose`. An accepted violation is a result, so it is always printed. */
export const isOnlyCounted = (warning: Problem): boolean =>
  isAcknowledged(warning) && !isAcceptedViolation(warning);
