import { createNumbering } from "../../../distinct.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import type { TlcSession } from "../../../tlc/job.ts";
import { runOnTraces } from "../../follow/runFollow.ts";
import type { ComposedEvent, Segment } from "../../input/composition.ts";
import { startBatch } from "../../module/batchFiles.ts";
import { writeFollower } from "../../module/followModule.ts";
import { printText, type Printed } from "../../module/printed.ts";
import type { Recorder } from "../../module/recorder.ts";
import { ALL_CLASH } from "../../module/typeClashes.ts";

/** Where each of some steps leads, in each state that they can reach. States are numbers from 0. */
export interface StepTable {
  /** Each state as TLC has printed it. */
  readonly states: readonly string[];
  readonly initial: readonly number[];
  /** For each state, and each step by its index, the next states. */
  readonly next: readonly (readonly (readonly number[])[])[];
  /** Whether a property forbids some steps, or the states after them. The table leaves these steps out. */
  readonly isForbidding: boolean;
}

export interface TableQuestion {
  /** A run whose constants and initial states count. */
  readonly run: Segment;
  readonly steps: readonly ComposedEvent[];
}

/** Steps that no run takes together may lead to a state in which TLC never finishes. */
const MOST_SECONDS = 10;

/** TLC prints the state after every step, and keeps these texts in memory. */
const MOST_CHARACTERS = 1000;

/**
 * Has TLC take the steps of each question in all orders, as often as they are possible. A question gets no table if TLC
 * fails, or if it finds more than `mostStates` states for all questions together.
 */
export const askForTables = async (
  questions: readonly TableQuestion[],
  mostStates: number,
  spec: LoadedSpec,
  session: TlcSession,
): Promise<readonly (StepTable | undefined)[]> => {
  const traces = questions.map(({ run, steps }) => ({
    ...run,
    events: steps.map(({ line, event, optional }) => ({ line, event, optional })),
  }));
  const whole = questions.map(({ run }) => run);
  const files = await writeFollower(spec, {
    ...startBatch(traces, spec, ALL_CLASH, whole),
    ...{ runDir: session.runDir, name: "Conf_Steps", lines: [], recorders: [tableRecorder(mostStates)] },
  });
  const readers = questions.map(({ steps }) => createTableReader(steps.length));
  const timeoutSeconds = Math.min(MOST_SECONDS, session.timeoutSeconds ?? Infinity);
  const { outcome } = await runOnTraces(files, spec, { ...session, timeoutSeconds }, (printed) =>
    readers[printed.trace - 1]?.note(printed),
  );
  return readers.map(({ table }) => (outcome.kind === "finished" ? table() : undefined));
};

/** A state's name is its text. Equal states may have different texts, so the name is part of what TLC compares. */
const tableRecorder = (mostStates: number): Recorder => ({
  variables: { Conf_name: "Conf_Here" },
  initially: printText("start", 0, "Conf_name"),
  identity: ["Conf_name"],
  working:
    `(IF Conf_Less(Conf_Register("distinct"), ${mostStates}) /\\ Conf_Less(Conf_Len(Conf_name), ${MOST_CHARACTERS})` +
    ` THEN ${printText("from", 0, "Conf_name")} ELSE ${printText("narrowed", 1)} /\\ FALSE)`,
  event: [
    "Conf_l' = Conf_l",
    "\\E Conf_k \\in DOMAIN Conf_T[Conf_tid] : (\\E Conf_e \\in {Conf_E[Conf_T[Conf_tid][Conf_k]]} : Conf_Take(Conf_e))",
    "Conf_name' = Conf_There",
    printText("to", "Conf_k", "Conf_name'"),
  ].join(" /\\ "),
});

const createTableReader = (steps: number) => {
  const names = createNumbering();
  const initial = new Set<number>();
  /** TLC explores no state that breaks an invariant, so such a state has no row. */
  const rows = new Map<number, Set<number>[]>();
  let [from, isWhole, isForbidding] = [-1, true, false];
  const note = (printed: Printed): void => {
    if (printed.kind === "narrowed") isWhole = false;
    if (printed.kind === "law") isForbidding = true;
    if (printed.kind === "start") initial.add(names.number(printed.state) - 1);
    if (printed.kind === "to") rows.get(from)?.[printed.position - 1]?.add(names.number(printed.state) - 1);
    if (printed.kind !== "from") return;
    from = names.number(printed.state) - 1;
    // If two states have the same name, the table would mix them up.
    if (rows.has(from)) isWhole = false;
    rows.set(
      from,
      Array.from({ length: steps }, () => new Set()),
    );
  };
  const lawful = (states: ReadonlySet<number>): readonly number[] =>
    [...states].filter((one) => rows.has(one));
  const table = (): StepTable | undefined => {
    if (!isWhole || rows.size === 0) return undefined;
    const next = names.items.map((_, state) => rows.get(state)?.map(lawful) ?? []);
    return { states: names.items, initial: lawful(initial), next, isForbidding };
  };
  return { note, table };
};
