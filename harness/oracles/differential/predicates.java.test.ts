import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { NO_DECLARATIONS, type Declarations } from "../../spec/load/declarations.ts";
import { loadSpec } from "../../spec/load/loadSpec.ts";
import { linearizations, randomHistories, type Operation } from "../../check/fixtures/linearizations.ts";
import {
  createTestSession,
  fixtureFile,
  SPEC_CACHE,
  validateWithSpec,
  withTempDir,
} from "../../check/fixtures/validate.ts";

const DEFINITIONS = String.raw`
  EXTENDS TLC
  YWas(n) == y = n
  XIs(n) == x' = n
  Grew(n) == x' = x + n
  Sum(a, b) == a * x + b * y
  Sent(to, key) == \E m \in sent' \ sent : m.to = to /\ m.id = key
  Always == [](x = 0)
  Lucky == RandomElement(BOOLEAN)
`;

const load = async (text: string, directory: string): ReturnType<typeof loadSpec> => {
  const file = path.join(directory, "conformance.config.js");
  await writeFile(file, `export default {\n  definitions: String.raw\`${text}\`,\n};\n`);
  const files = { specFile: fixtureFile("Relay.tla"), cfgFile: fixtureFile("Relay.cfg") };
  return loadSpec({ ...files, ...createTestSession(directory), ...SPEC_CACHE, definitions: { text, file } });
};

const validate = (runs: readonly (readonly object[])[], declarations: Partial<Declarations> = {}) =>
  withTempDir(async (directory) => {
    const spec = await load(DEFINITIONS, directory);
    if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
    return validateWithSpec(
      runs.map((events, index) => ({ name: String(index), events })),
      { ...spec.value, declarations: { ...NO_DECLARATIONS, ...declarations } },
      { directory, session: createTestSession(path.join(directory, "run")) },
    );
  });

type State = readonly [x: number, y: number];
const incX = ([x, y]: State): State[] => [
  [x + 1, y],
  [x + 2, y],
];
const incY = ([x, y]: State): State[] => [[x, y + 1]];

/** Events and their meaning. The actions commute, so only the operators make the order matter. */
const STEPS: Readonly<Record<string, readonly [event: object, next: (state: State) => State[]]>> = {
  x: [{ action: "IncX" }, incX],
  y: [{ action: "IncY" }, incY],
  grew: [{ action: "IncX", where: { Grew: { n: 1 } } }, ([x, y]) => [[x + 1, y]]],
  first: [{ action: "IncX", where: { YWas: { n: 0 } } }, (state) => (state[1] === 0 ? incX(state) : [])],
  both: [
    { action: "IncX", where: { YWas: { n: 1 }, Grew: { n: 2 } } },
    ([x, y]) => (y === 1 ? [[x + 2, y]] : []),
  ],
  sees: [{ action: "IncY", where: { XIs: { n: 2 } } }, (state) => incY(state).filter(([x]) => x === 2)],
  sum: [
    { action: "IncY", state: { Sum: { "#at": [[[1, 2], 4]] } } },
    (state) => incY(state).filter(([x, y]) => x + 2 * y === 4),
  ],
};

const isPossible = (order: readonly Operation[]): boolean =>
  order.reduce<State[]>(
    (states, { text }) => states.flatMap((state) => STEPS[text]?.[1](state) ?? []),
    [[0, 0]],
  ).length > 0;

const send = (id: unknown, key: unknown): object => ({
  action: "Send",
  args: { id },
  where: { Sent: { to: "right", key } },
});

describe("predicates", () => {
  test("histories get the verdict of trying every order", { tags: "nightly" }, async () => {
    const histories = await randomHistories(Object.keys(STEPS), 200);
    const { reportFor } = await validate(
      histories.map((history) =>
        history.map(({ text, ...times }, id) => ({ ...STEPS[text]?.[0], ...times, id: `op${id}` })),
      ),
    );
    const expected = histories.map((history) =>
      linearizations(history).some(isPossible) ? "conforms" : "diverges",
    );
    expect(new Set(expected).size).toBe(2);
    expect(histories.map((_, index) => reportFor(String(index)).verdict)).toEqual(expected);
  });

  test("a divergence shows the nearest element, or the operator's value", async () => {
    const { reportFor } = await validate([
      [send(1, 2)],
      [{ action: "IncY" }, { action: "IncY", before: { Sum: { "#at": [[[1, 2], 3]] } } }],
    ]);
    expect(reportFor("0").divergence).toMatchObject({
      summary: "Send does not satisfy Sent: m.id = key is false",
      why: [{ at: { line: 8 }, args: { key: "2", m: '[id |-> 1, to |-> "right"]' } }, { kind: "disabled" }],
    });
    expect(reportFor("1").divergence?.why).toMatchObject([
      { path: "Sum[<<1, 2>>]", expected: "2", logged: "3" },
    ]);
  });

  test.each(["Send.id", "Sent.key"])(
    "a mapping of %s reaches both arguments",
    { tags: "nightly" },
    async (place) => {
      const [id, other] = [2 ** 40, 2 ** 41].map((number) => ({ "#bigint": String(number) }));
      const { report } = await validate(
        [[send(id, id)], [send(id, other)], [{ action: "Send", args: { id } }]],
        { values: { [place]: "id" } },
      );
      expect(report.traces.map(({ verdict }) => verdict)).toEqual(["conforms", "diverges", "conforms"]);
    },
  );

  test.each([
    [{ where: { "TRUE \\/ XIs": {} } }, "is not an operator"],
    [{ where: { XIs: {} } }, "lacks a value for n"],
    [{ where: { XIs: { n: 1, m: 1 } } }, "has no parameter m"],
    [{ where: { XIs: { n: { "#set": [1, "a"] } } } }, "cannot represent"],
    [{ where: { Always: {} } }, "temporal"],
    [{ where: { Sum: { a: 1, b: 1 } } }, "not TRUE or FALSE"],
    [{ where: { Lucky: {} } }, "uses RandomElement"],
    [{ action: "Init", where: { XIs: { n: 1 } } }, "must name an action"],
    [{ action: "Both", where: { XIs: { n: 1 } } }, "several steps"],
    [{ state: { Sum: { "#at": [[1, 1]] } } }, "each parameter"],
    [{ silent: [{ action: "Init", times: [0, 1] }] }, "in silent, Init is not an action"],
    [{ silent: [{ action: "Both", times: [0, 1] }] }, "composed event"],
    [{ silent: [{ action: "IncY", times: [2, 1] }] }, "times [2, 1]"],
    [{ silent: [{ action: "IncY", times: [0, 1001] }] }, "times [0, 1001]"],
    [{ silent: [{ action: "IncY", where: { XIs: {} }, times: [0, 1] }] }, "lacks a value"],
  ])("rejects %j", async (fields, message) => {
    const compose = new Map([["Both", [{ action: "IncX" }, { action: "IncY" }]]]);
    const { report } = await validate([[{ action: "IncX", ...fields }]], { compose });
    expect(report.errors[0]?.message).toContain(message);
  });

  test("definitions may declare a constant", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const result = await load("CONSTANT Leaders", directory);
      expect(result.ok && result.value.model.constants.map(({ name }) => name)).toContain("Leaders");
    }),
  );

  test.each([
    ["\nA == 1\nB == z\n", { line: 4 }],
    ["\nA == 1\nB == )\n", { line: 4 }],
    ["VARIABLE z", { code: "CFG067" }],
  ])("an error in %j points to the config file", { tags: "nightly" }, (text, problem) =>
    withTempDir(async (directory) => {
      expect(await load(text, directory)).toMatchObject({
        problems: [{ file: path.join(directory, "conformance.config.js"), ...problem }],
      });
    }),
  );
});
