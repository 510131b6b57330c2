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
