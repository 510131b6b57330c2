import type { Problem } from "../../traces/problem.ts";
import { acknowledgementOf, openWarnings, type Acknowledgement } from "./warnings.ts";

// These faults of a spec or a setup are errors. They are found as warnings, because an entry of `acknowledge` can
// declare that the fault is intended.

interface ErrorRow {
  /** What is refused. By default, it is the runs that the problem is attached to. Only `check` is known before the search. */
  readonly scope?: "check" | "variables" | "undated";
  /** Set if a divergence is right despite the fault. */
  readonly affectsOnlyPass?: true;
  /** What an acknowledgement declares, if that is as likely as the fault. */
  readonly fact?: string;
}

const ROWS = {
  CFG041: { scope: "check", affectsOnlyPass: true },
  CFG112: { scope: "check", affectsOnlyPass: true },
  CFG131: {},
  SPC054: { scope: "variables", affectsOnlyPass: true },
  SPC057: { scope: "check" },
  SPC065: { scope: "check" },
  SPC096: { scope: "check" },
  TRC075: { affectsOnlyPass: true },
  TRC076: { affectsOnlyPass: true },
  TRC078: { affectsOnlyPass: true },
  TRC081: { affectsOnlyPass: true, fact: "the nodes of each file share a clock" },
  TRC082: { affectsOnlyPass: true, fact: "these steps are checked separately" },
  VAC016: { scope: "undated", affectsOnlyPass: true, fact: "the times are in milliseconds" },
} as const satisfies Record<string, ErrorRow>;

export type AcceptableErrorCode = keyof typeof ROWS;

export const ACCEPTABLE_ERRORS: Readonly<Record<AcceptableErrorCode, ErrorRow>> = ROWS;

export const isAcceptableError = (
  problem: Problem,
): problem is Problem & { readonly code: AcceptableErrorCode } =>
  problem.hint !== true && Object.hasOwn(ROWS, problem.code);

/** Returns those of the warnings that are errors, because they are not acknowledged. */
export const openErrors = (
  warnings: readonly Problem[],
  acknowledge: readonly Acknowledgement[] | undefined,
): readonly Problem[] =>
  openWarnings(warnings.filter(isAcceptableError), acknowledge).map((error) => {
    const { fact } = ACCEPTABLE_ERRORS[error.code];
    if (fact === undefined) return error;
    const choice = `If ${fact}, add ${acknowledgementOf([error])} to acknowledge in the config file instead.`;
    return { ...error, repair: `${error.repair ?? ""} ${choice}`.trimStart() };
  });

/** Returns the errors among the warnings about a spec that concern every use of it. */
export const specErrors = (
  warnings: readonly Problem[],
  acknowledge: readonly Acknowledgement[] | undefined,
): readonly Problem[] =>
  openErrors(
    warnings.filter(
      (warning) => isAcceptableError(warning) && ACCEPTABLE_ERRORS[warning.code].scope === "check",
    ),
    acknowledge,
  );
