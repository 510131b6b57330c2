import type { Problem } from "../../../traces/problem.ts";
import type { SpecFiles, TraceReport } from "../../check/checkReport.ts";
import type { ModelFigures } from "../../spec/model/modelReport.ts";
import type { ReplayFailure } from "../../replay/replayReport.ts";
import type { Verdict } from "../../verdict.ts";

/** One thing that a command has judged, in the form that all reporters for CI share. */
export interface Case {
  /** `election: traces`. */
  readonly suite: string;
  readonly name: string;
  readonly verdict: Verdict;
  /** What is wrong, in one line; empty for what conforms. */
  readonly message: string;
  readonly details: readonly string[];
  readonly place?: Place;
  /** The case that shows the same cause in fewer events, if there is one. */
  readonly explainedBy?: string;
  /** The report that it comes from; absent for a case without events of its own. */
  readonly subject?: Subject;
}

export type Place = { readonly file: string; readonly line?: number };

/** What a case has judged: a trace, a model or a step of a replay. */
export type Subject =
  | {
      readonly kind: "trace";
      readonly trace: TraceReport;
      readonly spec: SpecFiles;
      /** The command that explains it; null where no command did this. */
      readonly command: string | null;
    }
  | { readonly kind: "model"; readonly model: ModelFigures }
  | { readonly kind: "replay"; readonly failure: ReplayFailure; readonly spec?: SpecFiles };

export interface Cases {
  readonly cases: readonly Case[];
  readonly errors: readonly Problem[];
  readonly durationMs: number;
}

/** What went wrong; several traces with one cause are there once, by the one that is explained. */
export const causes = (cases: readonly Case[]): readonly Case[] =>
  cases.filter(({ verdict, explainedBy }) => verdict !== "conforms" && explainedBy === undefined);

/** Makes names unique: of equal ones, all but the first get a number. CI services show one case of each name. */
export const numbered = (names: readonly string[]): readonly string[] => {
  const taken = new Set(names);
  /** The highest number so far, for each name that has come. */
  const last = new Map<string, number>();
  return names.map((name) => {
    let number = (last.get(name) ?? 0) + 1;
    while (number > 1 && taken.has(`${name} (${number})`)) number += 1;
    last.set(name, number);
    return number === 1 ? name : `${name} (${number})`;
  });
};
