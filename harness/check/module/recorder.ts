import type { ActionOccurrence, Constraints } from "../../spec/actionContext.ts";

/** Something that a follower records about the steps it takes, as text for the generated module. */
export interface Recorder {
  /** Variables with their initial values. */
  readonly variables?: Readonly<Record<string, string>>;
  /** The initial values of variables that a fixed module declares, as a conjunct. */
  readonly initially?: string;
  /** Variables that distinguish states; the others are only recorded. */
  readonly identity?: readonly string[];
  readonly definitions?: readonly string[];
  /** Conjuncts of every step, and of each event. */
  readonly everyStep?: string;
  readonly eventStep?: string;
  readonly steps?: RecordedSteps;
}

/** Steps with what they record. Without such a recorder they are those of the spec. */
export interface RecordedSteps {
  /** A step of an occurrence of an action, with its constraints. */
  readonly of: (occurrence: ActionOccurrence, given?: Constraints) => string;
  /** A step of an event that names no action. */
  readonly any: string;
  /** Conjunct of a stuttering step. */
  readonly stutter: string;
}

/** What all of them record, in their order. */
export const recorded = (recorders: readonly Recorder[]) => {
  const all = (key: Exclude<keyof Recorder, "variables" | "steps">): readonly string[] =>
    recorders.flatMap((recorder) => recorder[key] ?? []);
  const variables = recorders.flatMap((recorder) => Object.entries(recorder.variables ?? {}));
  return {
    all,
    variables: variables.map(([name]) => name),
    initially: [...variables.map(([name, value]) => `${name} = ${value}`), ...all("initially")],
    steps: recorders.findLast(({ steps }) => steps !== undefined)?.steps,
  };
};
