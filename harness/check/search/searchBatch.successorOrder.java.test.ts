import { describe, expect, test } from "vitest";
import { thresholds } from "../../../traces/thresholds.ts";
import { checkRuns, log, wrongVerdicts, type Log } from "../fixtures/runs.ts";

const module = String.raw`EXTENDS Naturals
CONSTANT Size
VARIABLES answered, counted, closed
Init == answered = {} /\ counted = {} /\ closed = FALSE
Answer(w) == w \notin answered /\ answered' = answered \cup {w} /\ UNCHANGED <<counted, closed>>
Count(w) == w \in answered /\ counted' = counted \cup {w} /\ UNCHANGED <<answered, closed>>
Close == counted = 1..Size /\ closed' = TRUE /\ UNCHANGED <<answered, counted>>
Next == Close \/ (\E w \in 1..Size : Answer(w)) \/ (\E w \in 1..Size : Count(w))`;

const repeat = (length: number, events: (w: number) => Log): Log =>
  Array.from({ length }, (_, index) => events(index + 1)).flat();

const answer = (w: number) => ({ action: "Answer", args: { w } });
const counting = (w: number) => ({ state: { counted: { "#added": [w] } } });

describe.each([thresholds.firstSuccessors, thresholds.firstSuccessors + 2])("with %i workers", (size) => {
  const options = { module, cfg: `CONSTANT Size = ${size}` };

  test("the likely successors lead to a witness without backtracking", async () => {
    const runs = {
      "conforms: no sender": log(
        repeat(size, (w) => log(answer(w), "Count")),
        "Close",
      ),
      "conforms: no arguments": log(
        repeat(size, () => log("Answer", "Count")),
        "Close",
      ),
      "conforms: repetitions without an action": repeat(size, (w) =>
        log(answer(w), counting(w), counting(w)),
      ),
    };
    const reports = await checkRuns(
      Object.fromEntries(Object.entries(runs).map(([name, run]) => [name, [run]])),
      options,
    );
    expect(wrongVerdicts(reports)).toEqual([]);
    for (const [name, { search, events }] of Object.entries(reports))
      expect(search?.moves, name).toBe(events);
  });

  test("the unlikely successors are tried too", async () => {
    const runs = {
      "conforms: the last choice": [log("Answer", { action: "Count", args: { w: size } })],
      "conforms: a step that stutters": [
        log(answer(1), answer(2), "Count", "Count", { before: { counted: { "#set": [1] } } }),
      ],
      "conforms: an unlogged change": [
        log({ state: { closed: false } }, { action: "Count", args: { w: size } }),
      ],
      "diverges: no choice": [
        log("Answer", { action: "Count", args: { w: 1 } }, { action: "Count", args: { w: size } }),
      ],
    };
    expect(wrongVerdicts(await checkRuns(runs, options))).toEqual([]);
  });
});

describe("if the likely successors are the wrong ones, a witness is still found soon", () => {
  const expectQuick = async (own: string, logs: readonly Log[]): Promise<void> => {
    // A second log sends the run through the phases for several orders.
    const runs = logs.flatMap((events) => [[events], [events, log("Idle")]]);
    const named = Object.fromEntries(runs.map((run, index) => [`conforms: ${index}`, run]));
    const reports = await checkRuns(named, { module: own, timeoutSeconds: 60 });
    expect(wrongVerdicts(reports)).toEqual([]);
    for (const { search } of Object.values(reports))
      expect(search?.moves).toBeLessThan(3 * thresholds.firstPassBudget);
  };

  test("for an action that mostly changes nothing, or hardly ever", { tags: "slow" }, () =>
    expectQuick(
      String.raw`EXTENDS Naturals, FiniteSets
VARIABLE seen
Init == seen = {}
Deliver(k) == seen' = seen \cup {k}
Report(v) == v = Cardinality(seen) /\ UNCHANGED seen
Idle == UNCHANGED seen
Next == Idle \/ \E k \in 1..40 : Deliver(k) \/ Report(k)`,
      [1, 2, 7, 8].map((size) =>
        log(
          repeat(8, () => log("Deliver")),
          `Report ${size}`,
        ),
      ),
    ),
  );

  test("for events without an action that change only unlogged variables", () =>
    expectQuick(
      String.raw`EXTENDS Naturals, Sequences
VARIABLES queue, done
Init == queue = <<>> /\ done = 0
Submit(j) == queue' = Append(queue, j) /\ UNCHANGED done
Finish == queue # <<>> /\ queue' = Tail(queue) /\ done' = done + 1
Idle == UNCHANGED <<queue, done>>
Next == (\E j \in 1..3 : Submit(j)) \/ Finish \/ Idle`,
      [
        log(
          repeat(14, () => [{ state: { done: 0 } }]),
          repeat(14, (done) => [{ state: { done } }]),
        ),
      ],
    ));
});
