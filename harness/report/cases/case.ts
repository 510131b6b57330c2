import type { Problem } from "../../../traces/problem.ts";
import type { SpecFiles, TraceReport } from "../../check/checkReport.ts";
import type { ModelResult } from "../../spec/model/modelReport.ts";
import type { ReplayFailure } from "../../replay/replayReport.ts";
import type { FailureSides } from "../../common/failureSides.ts";
import type { Verdict } from "../../common/verdict.ts";
import { notationOf, type Notation } from "../../common/notation.ts";

/** One result of a command, in the form that all CI reporters share. */
export interface Case {
  /** The name of the suite, such as `election: traces`. */
  readonly suite: string;
  readonly name: string;
  readonly verdict: Verdict;
  /** A one-line description of the failure. Empty if the case conforms. */
  readonly message: string;
  readonly details: readonly string[];
  readonly location?: FileLocation;
  readonly sides?: FailureSides | undefined;
  /** The name of a shorter case with the same cause, if there is one. */
  readonly duplicateOf?: string;
  /** The suite of that case, if it is not the suite of this one. */
  readonly duplicateSuite?: string | undefined;
  /** For the example of an action, its position among those of its system, with the shortest first. */
  readonly rank?: number | undefined;
  /** For the case that stands for its cause, a line about the others. */
  readonly duplicates?: string | undefined;
  /** The report that the case comes from. Absent for a case without its own events. */
  readonly subject?: CaseSubject;
}

export type FileLocation = { readonly file: string; readonly line?: number; readonly column?: number };

/** The subject of a case: a trace, a model, or a failure from model-based testing. */
export type CaseSubject =
  | {
      readonly kind: "trace";
      readonly trace: TraceReport;
      readonly spec: SpecFiles;
      /** The command that explains the trace, or null if the trace was not validated by a command. */
      readonly command: string | null;
    }
  | { readonly kind: "model"; readonly model: ModelResult }
  | { readonly kind: "replay"; readonly failure: ReplayFailure; readonly spec?: SpecFiles };

export const findSpecFiles = (subject: CaseSubject): SpecFiles | undefined =>
  subject.kind === "model" ? { file: subject.model.spec, cfg: subject.model.cfg } : subject.spec;

export const notationOfCase = (subject: CaseSubject): Notation | undefined =>
  notationOf(findSpecFiles(subject)?.file ?? "");

export interface Cases {
  readonly cases: readonly Case[];
  readonly errors: readonly Problem[];
  readonly durationMs: number;
  /** What the verdicts do not cover, such as `no code was checked`. */
  readonly caveat?: string | undefined;
}

/** Returns the failed cases, with one representative case per cause. Its details also count the others. */
export const selectDistinctFailures = (cases: readonly Case[]): readonly Case[] =>
  cases
    .filter(({ verdict, duplicateOf }) => verdict !== "conforms" && duplicateOf === undefined)
    .sort((left, right) => (left.rank ?? 0) - (right.rank ?? 0))
    .map((testCase) =>
      testCase.duplicates === undefined
        ? testCase
        : { ...testCase, details: [...testCase.details, testCase.duplicates] },
    );

/**
 * Makes names unique by numbering every duplicate after the first, because CI services show only one case per
 * name.
 */
export const makeNamesUnique = (names: readonly string[]): readonly string[] => {
  const existingNames = new Set(names);
  /** The highest number assigned to each name so far. */
  const lastNumbers = new Map<string, number>();
  return names.map((name) => {
    let number = (lastNumbers.get(name) ?? 0) + 1;
    while (number > 1 && existingNames.has(`${name} (${number})`)) number += 1;
    lastNumbers.set(name, number);
    return number === 1 ? name : `${name} (${number})`;
  });
};
