import { expect, test } from "vitest";
import { RestartMonitor } from "./restartMonitor.ts";

const violationsOf = (predecessor: number | undefined, incarnation: number, ageMs: number): string => {
  const monitor = new RestartMonitor();
  monitor.noteStart("S1", predecessor === undefined ? undefined : { incarnation: predecessor }, 5000);
  for (const laterMs of [0, 50]) monitor.noteStatus("S1", { incarnation }, 5000 + ageMs + laterMs);
  return monitor.violations.join("\n");
};

test("a restarted process has a new incarnation, and waits until the old welcomes have expired", () => {
  expect([violationsOf(undefined, 1, 10), violationsOf(1, 2, 900)]).toEqual(["", ""]);
  expect(violationsOf(1, 1, 900)).toBe(
    "S1 restarts as incarnation 1 after 1 (see impl/cluster/tcp/nodeProcess.ts)",
  );
  expect(violationsOf(1, 2, 120)).toMatch(
    /^S1 takes its first step within 120 ms .* at least 800 ms \(see .*\)$/u,
  );
});
