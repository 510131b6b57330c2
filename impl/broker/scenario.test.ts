import { expect, test } from "vitest";
import { testScenarios } from "../cluster/fixtures/golden.ts";
import { describeBrokerRun } from "./fixtures/eventLog.ts";
import { runBrokerScenario } from "./scenario.ts";

const play = (text: string) => {
  const run = runBrokerScenario({ text, file: "test.scenario" });
  if (!run.ok) throw new Error(JSON.stringify(run.problems));
  return run.value;
};

testScenarios(new URL("scenarios/", import.meta.url), { execute: play, describeRun: describeBrokerRun });

test("reports each unmet expectation with the actual value", () => {
  const { expectations } = play("nodes 1\nrun 1\nexpect S1 queues orders\nexpect happened S1 Rollover\n");
  expect(expectations.map(({ met, actual }) => [met, actual])).toEqual([
    [false, expect.stringContaining("queues none")],
    [false, "happened 0 times"],
  ]);
});

test.each([
  ["assign", "SCN006"],
  ["unassign orders billing", "SCN006"],
  ["rollover", "SCN006"],
  ["rollover S4", "SCN001"],
  ["power off", "SCN006"],
  ["expect S1 colour red", "SCN001"],
  ["expect S1 queues", "SCN006"],
  ["expect happened S1", "SCN006"],
  ["crash S1 term 1", "SCN006"],
])("rejects the statement %j", (line, code) => {
  const text = `nodes 3\n${line}\nrun 1\nexpect S1 queues none\n`;
  expect(runBrokerScenario({ text, file: "a.scenario" })).toMatchObject({
    ok: false,
    problems: [{ code, file: "a.scenario", line: 2 }],
  });
});
