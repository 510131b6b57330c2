import { expect, test } from "vitest";
import { checkRuns } from "../fixtures/runs.ts";
import { describeCorpus } from "../fixtures/verdicts.ts";

const big = (value: bigint) => ({ "#bigint": String(value) });
const LARGEST = 2n ** 64n - 1n;
const pay = (n: bigint, state = {}) => ({ action: "Pay", args: { n: big(n) }, state });
const mint = (n: bigint) => ({
  action: "Mint",
  args: { n: big(n) },
  state: { coins: { "#added": ["gold"] } },
});

describeCorpus("Amounts", [
  {
    name: "amounts up to the constant of the cfg, a range, and a copy added to 2^40 copies",
    events: [
      pay(LARGEST),
      pay(1n, { total: big(LARGEST + 1n), window: { "#set": [big(LARGEST + 1n), big(LARGEST)] } }),
      mint(1n),
    ],
  },
  {
    name: "a total that is wrong by 1",
    events: [pay(LARGEST, { total: big(LARGEST - 1n) })],
    diverges: {
      at: 1,
      why: { kind: "state", path: "total", expected: `${LARGEST}`, logged: `${LARGEST - 1n}` },
    },
  },
  {
    name: "a total that is truncated to 32 bits",
    events: [pay(2n ** 32n + 1n, { total: 1 })],
    diverges: { at: 1, why: { kind: "state", path: "total", logged: "1" } },
  },
  {
    name: "2^32 + 1 added copies are not one",
    events: [mint(2n ** 32n + 1n)],
    diverges: { at: 1, why: { kind: "state" } },
  },
  {
    name: "a negative constant in the header",
    constants: { Cap: big(-LARGEST) },
    events: [pay(1n)],
    diverges: { at: 1, why: { kind: "guard", conjunct: "total + n <= Cap" } },
  },
]);

test("the relaxation has budgets for large amounts", { tags: "nightly" }, async () => {
  const module = String.raw`EXTENDS Integers
    VARIABLE x
    Init == x = 0
    Add(v) == x' = x + v
    Read(v) == x = v /\ UNCHANGED x
    Next == \E v \in Int : Add(v) \/ Read(v)`;
  const amount = (units: number) => ({ v: big(BigInt(units) * 10n ** 30n) });
  const adds = Array.from({ length: 10 }, (_, began) => ({ action: "Add", args: amount(began + 1), began }));
  const history = (units: number) => [
    [...adds, { action: "Read", args: amount(units), began: 50, ended: 51 }],
  ];
  const { all, more } = await checkRuns(
    { all: history(55), more: history(56) },
    { module, firstPassBudget: 1 },
  );
  expect([all?.verdict, more?.verdict]).toEqual(["conforms", "diverges"]);
  expect(more?.search?.reductions).toContain("relaxation");
});
