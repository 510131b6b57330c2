import { describe, expect, test } from "vitest";
import { withThresholds } from "../../../traces/fixtures/thresholds.ts";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { MODULE_NAME } from "../differential/fixtures/generateSpec.ts";
import { createRandom } from "../differential/fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "../differential/fixtures/seeds.ts";
import { openChecker, type Checker, type Outcome } from "../metamorphic/fixtures/checker.ts";
import {
  COMBINATIONS,
  generateCollectedHistory,
  generateRun,
  mayLackNodeSeq,
  SKEW,
} from "./fixtures/generateLogs.ts";
import { allowedOrders, byCausality, type OrderedRun } from "./fixtures/orderRules.ts";
import { isNightly } from "../../../traces/fixtures/nightly.ts";

// Each event logs its position in one chosen order, so a run conforms exactly if that order is allowed.
const SPEC = {
  [`${MODULE_NAME}.tla`]: `---- MODULE ${MODULE_NAME} ----
EXTENDS Naturals
VARIABLE count
Init == count = 0
Step(position) == position = count /\\ count' = count + 1
Next == \\E position \\in 0..5 : Step(position)
====
`,
  [`${MODULE_NAME}.cfg`]: "INIT Init\nNEXT Next\n",
};

const seed = readIntegerEnv("DIFFERENTIAL_SEED") ?? (isNightly ? TEST_SEED : 1);

interface Case {
  readonly logs: readonly (readonly string[])[];
  /** The verdict, and the codes with which the manual allows a refusal. */
  readonly expected: readonly string[];
}

/** A trace must list an event before those that include it. A log is sorted if all its events have a clock. */
const formatErrorsOf = ({ logs }: OrderedRun, isLog: boolean): readonly string[] =>
  logs.flatMap((log) =>
    log.some((line, index) =>
      log.slice(index + 1).some((below) => byCausality({ ...below, sent: [], id: "" }, line)),
    ) && !(isLog && log.every(({ clock }) => clock))
      ? "TRC055"
      : [],
  );

/** Returns cases for the order of the lines, for an allowed order, and for a neighbour of that. */
const casesOf = (generated: OrderedRun, isLog: boolean, stream: number): readonly Case[] => {
  const logs = generated.logs.map((log) =>
    log.map((line) => (isLog ? { ...line, nodeSeq: undefined } : line)),
  );
  const run = { ...generated, logs };
  const [random, allowed] = [createRandom(seed, stream), allowedOrders(run)];
  const lines = logs.flatMap((log) => log.map(({ number }) => number)).join("");
  const possible = allowedOrders({ clockOwner: "node", ...run });
  const verdictOf = (order: string): string => {
    if (allowed.includes(order)) return "conforms";
    return possible.includes(order) ? "inconclusive" : "diverges";
  };
  const chosen = possible.length > 0 ? random.pick(possible) : lines;
  const swapped = chosen.replace(
    new RegExp(`(.{${random.between(0, chosen.length - 2)}})(.)(.)`, "u"),
    "$1$3$2",
  );
  const refusals = [...formatErrorsOf(run, isLog), ...(mayLackNodeSeq(run) ? ["TRC063"] : [])];
  return [...new Set([lines, chosen, swapped])].map((order) => ({
    logs: logs.map((log) =>
      log.map(({ number, ...fields }) => {
        const args = { position: order.indexOf(String(number)) };
        return `${JSON.stringify({ action: "Step", args, ...fields })}\n`;
      }),
    ),
    expected: [...(allowed.length === 0 ? ["TRC053", "TRC062", "TRC066"] : [verdictOf(order)]), ...refusals],
  }));
};

const nameOf = (index: number): string => `log${"abcd".charAt(index)}.ndjson`;
const toInput = ({ logs }: Case) => ({
  files: Object.fromEntries(logs.map((lines, index) => [nameOf(index), lines.join("")])),
});

type Route = (checker: Checker, cases: readonly Case[]) => Promise<readonly Outcome[]>;

const validateWith =
  (thresholds: Parameters<Checker["validate"]>[1]): Route =>
  (checker, cases) =>
    checker.validate(cases.map(toInput), thresholds);

const followWith =
  (thresholds: Parameters<typeof withThresholds>[0]): Route =>
  async (checker, cases) => {
    const outcomes: Outcome[] = [];
    for (const { logs } of cases) {
      const deliveries = logs.flatMap((lines, index) =>
        lines.map((line) => ({ log: nameOf(index), lines: [line] })),
      );
      outcomes.push(await withThresholds(thresholds, () => checker.follow(deliveries)));
    }
    return outcomes;
  };

/** The last three load the spec for each run, so they take only one in so many cases: in the quick tests, and nightly. */
const ROUTES: readonly { name: string; route: Route; only?: "trace" | "log"; stride?: [number, number] }[] = [
  { name: "held", route: validateWith({}) },
  {
    name: "spilled",
    only: "trace",
    route: validateWith({ tableBlockBytes: 1, tableMemoryBytes: 0 }),
  },
  {
    name: "streamed",
    only: "log",
    stride: [9, 1],
    route: validateWith({ smallLogRecords: 0 }),
  },
  { name: "followed", stride: [40, 5], route: followWith({}) },
  { name: "followed in a window", stride: [Infinity, 3], route: followWith({ windowEvents: 1 }) },
];

const SETTINGS: readonly Omit<OrderedRun, "logs">[] = [
  { skew: SKEW },
  { skew: undefined },
  { skew: SKEW, clockOwner: "node" },
];

/** The clocks only matter for operations, so a declaration is tested only with histories. */
const generateRuns = (settings: Omit<OrderedRun, "logs">): readonly OrderedRun[] => [
  ...(settings.clockOwner === undefined ? COMBINATIONS : [])
    .filter(({ skew, layout }) => skew === settings.skew && (isNightly || layout === "one file"))
    .map((combination) => generateRun(combination, seed)),
  ...Array.from({ length: isNightly ? 20 : 3 }, (_, index) => ({
    ...settings,
    logs: [generateCollectedHistory(seed + index)],
  })),
];

describe.each(isNightly ? SETTINGS : SETTINGS.slice(0, 1))(`with %j (seed ${seed})`, (settings) => {
  const { skew, clockOwner } = settings;
  test.each(["trace", "log"])(
    "every route orders a %s by the rules of the manual",
    { timeout: 1_800_000 },
    (format) =>
      withTempDir(async (directory) => {
        const functions = {
          ...(format === "log" && { fromLog: "(record) => record" }),
          ...(clockOwner && { acknowledge: '[{ code: "TRC080", reason: "Nodes are hosts." }]' }),
        };
        const checker = await openChecker(
          SPEC,
          { silent: [], compose: {}, definitions: "", skew, functions },
          directory,
        );
        const cases = generateRuns(settings).flatMap((run, index) => casesOf(run, format === "log", index));
        const disagreements: string[] = [];
        for (const { name, route, only = format, stride } of ROUTES) {
          const every = stride?.[Number(isNightly)] ?? 1;
          if (only !== format || every === Infinity) continue;
          const selected = cases.filter((_, index) => index % every === seed % every);
          const outcomes = await route(checker, selected);
          for (const [index, { logs, expected }] of selected.entries()) {
            const { verdict = "none", codes = [] } = outcomes[index] ?? {};
            if (![verdict, ...codes].some((found) => expected.includes(found)))
              disagreements.push(
                `${name}: ${verdict} ${codes.join()}, not ${expected.join()}\n${logs.map((log) => log.join("")).join("--\n")}`,
              );
          }
        }
        expect(disagreements).toEqual([]);
        expect(cases.map(({ expected }) => expected[0])).toEqual(
          expect.arrayContaining(["conforms", "diverges"]),
        );
      }),
  );
});
