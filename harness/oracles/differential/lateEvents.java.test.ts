import { expect, test } from "vitest";
import { checkRuns, event, SEARCHES, wrongVerdicts } from "../../check/fixtures/runs.ts";
import { createRandom } from "./fixtures/random.ts";

const module = String.raw`EXTENDS Naturals
VARIABLE x
Init == x = 0
Swap(k, v) == x = k /\ x' = v
Next == \E k, v \in 0..2 : Swap(k, v)`;

type Line = Readonly<{
  action: string;
  args: { k: number; v: number };
  at: number;
  late?: number | { ms: number };
}>;
type Logs = readonly (readonly Line[])[];

const generateLogs = (seed: number): Logs => {
  const random = createRandom(seed);
  const logs = Array.from({ length: random.between(1, 2) }, (): Line[] => []);
  for (let [index, k] = [0, 0]; index < 8; index += 1) {
    const v = random.between(0, 2);
    const late = random.pick([0, random.between(0, 3), { ms: random.between(0, 4) }]);
    (logs[index] ?? random.pick(logs)).push({
      action: "Swap",
      args: { k, v },
      at: index + random.between(0, 4),
      late,
    });
    k = v;
  }
  return logs.map((log) => log.toSorted((left, right) => left.at - right.at));
};

/** Tries every order. All logs share one clock. */
const conforms = (logs: Logs): boolean => {
  const lines = logs.flatMap((log) => log.map((line, index) => ({ ...line, log, index })));
  type Located = (typeof lines)[number];
  const precedes = (first: Located, { at, late = 0, log, index }: Located): boolean => {
    if (typeof late === "object") return first.at < at - late.ms;
    if (first.log === log) return first.index < index - late;
    return first.at < (late === 0 ? at : (log[index - late - 1]?.at ?? -1));
  };
  const search = (x: number, rest: readonly Located[]): boolean =>
    rest.length === 0 ||
    rest.some(
      (next) =>
        next.args.k === x &&
        !rest.some((other) => precedes(other, next)) &&
        search(
          next.args.v,
          rest.filter((other) => other !== next),
        ),
    );
  return search(0, lines);
};

test.for(SEARCHES)(
  "late events agree with an enumeration of all orders: %s",
  { tags: "nightly" },
  async ([, search]) => {
    const runs = Array.from({ length: 200 }, (_, seed) => generateLogs(seed));
    expect(Math.abs(runs.filter(conforms).length - 100)).toBeLessThan(70);
    const named = Object.fromEntries(
      runs.map((logs, seed) => [`${conforms(logs) ? "conforms" : "diverges"}: ${seed}`, logs]),
    );
    expect(wrongVerdicts(await checkRuns(named, { ...search, module, declarations: { skew: 0 } }))).toEqual(
      [],
    );
  },
);

test("messages, after, Init and gaps apply to late events", { tags: "nightly" }, async () => {
  const late = (fields = {}) => event("Swap 0 1", { late: 5, ...fields });
  const runs = {
    "diverges: message": [[event("Swap 1 2", { sent: ["m"] }), late({ received: "m" })]],
    "conforms: late send": [[event("Swap 1 2", { received: "m" }), late({ sent: ["m"] })]],
    "diverges: after": [[event("Swap 1 2", { id: "a" }), late({ after: ["a"] })]],
    "diverges: Init": [[event("Init", { state: { x: 1 } }), late()]],
    "conforms: one node": [[event("Swap 1 2", { node: "a" }), late({ node: "a" })]],
    "gap: the lost line may be late": [[late(), event("Swap 2 0"), { gap: "lost" }]],
  };
  expect(wrongVerdicts(await checkRuns(runs, { module }))).toEqual([]);
});
