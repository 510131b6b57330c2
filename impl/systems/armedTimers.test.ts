import type { PlainDriver, PlainState } from "tla-conformance";
import { expect, test } from "vitest";
import { step } from "../ledger/step.ts";
import { electionDriver } from "./election/driver.ts";
import { ledgerDriver } from "./ledger/driver.ts";

/** Takes enabled steps, and throws the reason for a rejection. */
const take = <World>(
  driver: PlainDriver<World>,
  start: World,
  args: PlainState,
  ...actions: readonly string[]
): World =>
  actions.reduce((world, action) => {
    const result = driver.perform?.(world, { action, args, before: {}, after: {} }) ?? "no perform";
    if (typeof result === "string") throw new Error(result);
    return result.world;
  }, start);

test.each([
  ["RequestTimeout", "REQUEST"],
  ["WatchdogTimeout", "WATCHDOG"],
])("the ledger's driver takes %s only if the timer is armed", (action, timer) => {
  const [driver, args] = [ledgerDriver(step), { i: 1, j: 2, term: 1 }];
  const waiting = take(driver, driver.initial({ node: [{}, {}] }), args, "Follow");
  expect(take(driver, waiting, args, action).states).not.toEqual(waiting.states);
  expect(() => take(driver, { ...waiting, timers: {} }, args, action)).toThrow(`has not armed its ${timer}`);
});

test("the election's driver takes a timeout only if the timer is armed", () => {
  const [driver, args] = [electionDriver(), { i: "S1" }];
  const scouting = take(driver, driver.initial({ currentTerm: { S1: 0, S2: 0 } }), args, "StartScouting");
  for (const actions of [["StartScouting"], ["Stop", "Start", "ScoutingTimeout", "StartScouting"]])
    expect(take(driver, scouting, args, ...actions).monitor["S1"]?.runningTimers).toEqual([
      "SCOUTING_RESULT",
    ]);
  const monitor = Object.fromEntries(
    Object.entries(scouting.monitor).map(([node, state]) => [node, { ...state, runningTimers: [] }]),
  );
  for (const action of ["StartScouting", "ScoutingTimeout"])
    expect(() => take(driver, { ...scouting, monitor }, args, action)).toThrow("has not armed");
});
