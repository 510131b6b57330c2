// @module-tag nightly
import { expect, test } from "vitest";
import { checkRuns, loadTestSpec, SEARCHES, wrongVerdicts, type Log } from "../fixtures/runs.ts";
import { withTempDir } from "../fixtures/validate.ts";
import { directStepLines } from "./directSteps.ts";
import { completeVocabulary } from "./vocabulary.ts";

const isIn = (value: number, from: number, to: number): boolean => from <= value && value <= to;

type Form = readonly [
  text: string,
  boundSymbols: number,
  allows: (a: number, b: number, n: number) => boolean,
];

/** The ways in which Next calls the action `@(a, b)`. The variable `n` counts the steps. */
const FORMS: readonly Form[] = [
  [String.raw`\E p \in 1..2, q \in 2..3 : @(p, q)`, 2, (a, b) => isIn(a, 1, 2) && isIn(b, 2, 3)],
  [String.raw`\E p \in 1..2, q \in 2..3 : @(q, p)`, 2, (a, b) => isIn(b, 1, 2) && isIn(a, 2, 3)],
  [String.raw`\E p, q \in (0..3) \ {1} : @(p, q)`, 2, (a, b) => a !== 1 && b !== 1],
  [String.raw`\E p \in 1..2 : @(p, p)`, 1, (a, b) => isIn(a, 1, 2) && a === b],
  [String.raw`\E p \in 1..2 : @(p + 1, p)`, 1, (a, b) => isIn(b, 1, 2) && a === b + 1],
  [String.raw`\E p \in 1..3 : \E q \in p..3 : @(p, q)`, 1, (a, b) => a >= 1 && b >= a],
  [String.raw`\E p \in 1..2 : \E q \in {n} : @(p, q)`, 1, (a, b, n) => isIn(a, 1, 2) && b === n],
  [String.raw`\E p \in 1..2 : p > n /\ \E q \in 2..3 : @(p, q)`, 1, (a, b, n) => isIn(a, n + 1, 2) && b >= 2],
  [String.raw`\E r \in 1..2 : \E p, q \in 0..3 : p = r /\ @(p, q)`, 2, (a) => isIn(a, 1, 2)],
  [String.raw`\E r \in 1..n : \E p, q \in 0..3 : @(p, q)`, 2, (_a, _b, n) => n > 0],
  [String.raw`\E p \in 0..1 : \E q \in {6 \div (p + 2)} : @(p, q)`, 1, (a, b) => a <= 1 && b === 3 - a],
  [
    String.raw`LET S == {n, 3} IN \E p \in S, q \in 0..1 : @(p, q)`,
    1,
    (a, b, n) => [n, 3].includes(a) && b <= 1,
  ],
  [String.raw`\E <<p, q>> \in {<<1, 2>>, <<2, 3>>} : @(p, q)`, 0, (a, b) => isIn(a, 1, 2) && b === a + 1],
  [String.raw`n > 0 /\ \E p, q \in {2 \div n} : @(p, q)`, 0, (a, b, n) => n > 0 && a === 2 && b === 2],
  [String.raw`\E p \in 1..2 : @(p, 0) \/ @(0, p)`, 0, (a, b) => a * b === 0 && isIn(a + b, 1, 2)],
];

const module = [
  String.raw`EXTENDS Integers
VARIABLES n, sum
Init == n = 0 /\ sum = 0
Tick == n' = n + 1 /\ sum' = 0`,
  ...FORMS.map((_, index) => String.raw`Act${index}(a, b) == n' = n + 1 /\ sum' = a + 4 * b`),
  String.raw`Next ==
  \/ Tick`,
  ...FORMS.map(([text], index) => String.raw`  \/ (${text.replaceAll("@", `Act${index}`)})`),
].join("\n");

test("binds the symbols that have a fixed range, and are passed to the only call of an action", () =>
  withTempDir(async (root) => {
    const spec = await loadTestSpec(root, { module });
    const vocabulary = completeVocabulary([], spec);
    const lines = directStepLines(spec, vocabulary);
    const counts = FORMS.map((_, index) => {
      const head = `Conf_Direct${vocabulary.actions.indexOf(`Act${index}`) + 1}(`;
      const [parameters = ","] = lines.find((line) => line.startsWith(head))?.split("==") ?? [];
      return parameters.split(",").length - 2;
    });
    expect(counts).toEqual(FORMS.map(([, count]) => count));
  }));

const VALUES = [0, 1, 2, 3];

const runs = FORMS.flatMap(([text, , allows], index) =>
  [0, 1].flatMap((n) =>
    [...VALUES, undefined].flatMap((a) =>
      [...VALUES, undefined].flatMap((b) =>
        [undefined, 9, 14].map((sum): [string, Log[]] => {
          const conforms = (a === undefined ? VALUES : [a]).some((p) =>
            (b === undefined ? VALUES : [b]).some((q) => allows(p, q, n) && (sum ?? p + 4 * q) === p + 4 * q),
          );
          const event = {
            action: `Act${index}`,
            args: { a, b },
            ...(sum !== undefined && { state: { sum } }),
          };
          return [
            `${conforms ? "conforms" : "diverges"}: ${JSON.stringify(event)} in ${text} with n = ${n}`,
            [n === 0 ? [event] : [{ action: "Tick" }, event]],
          ];
        }),
      ),
    ),
  ),
);

test.each(SEARCHES)("the %s takes exactly the steps that Next allows", async (_, options) => {
  expect(wrongVerdicts(await checkRuns(Object.fromEntries(runs), { module, ...options }))).toEqual([]);
});
