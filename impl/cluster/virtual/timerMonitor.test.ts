import { expect, test } from "vitest";
import { TimerMonitor } from "./timerMonitor.ts";

const armed = (isRecurring = false) => {
  const monitor = new TimerMonitor(() => ({ delay: { min: 1000, max: 2000 }, isRecurring }));
  const step = (now: number, fired?: string, tasks = {}) =>
    [...monitor.violations(now, fired, { cancelledTimers: [], timers: [], messages: [], ...tasks })].join();
  step(0, undefined, { timers: ["T"] });
  return { monitor, step };
};

test("a timer must fire within its range, or later after a pause", () => {
  expect([900, 1000, 2000, 2100].map((now) => armed().step(now, "T"))).toEqual([
    "its T timer fires too early: 900 ms have passed, expected 1000 to 2000 ms",
    "",
    "",
    "its T timer did not fire in time: 2100 ms have passed, expected 1000 to 2000 ms",
  ]);
  const { monitor, step } = armed();
  monitor.notePause();
  expect(step(9000, "T")).toBe("");
});

test("only a recurring timer fires again, and a cancelled one never does", () => {
  const [once, recurring] = [armed(), armed(true)];
  for (const { step } of [once, recurring]) step(1000, "T");
  expect(once.step(2000, "T")).toContain("not armed");
  expect(recurring.step(2000, "T", { cancelledTimers: ["T"] })).toBe("");
  expect(recurring.step(3000, "T")).toContain("not armed");
});
