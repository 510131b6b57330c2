// @module-tag slow
import { expect, test } from "vitest";
import { runConformance } from "../../systems/fixtures/conformance.ts";
import { writeScript } from "../fixtures/checkScripts.ts";
import { HEALED, losesUpdates, restarts } from "../fixtures/scriptedLogs.ts";
import { GAP_REASONS } from "./ledgerGaps.ts";

test("the report gives the reason for a gap", () => {
  const directory = writeScript("killed", [...HEALED, ...losesUpdates(1, 1), ...restarts(1, 2)]);
  const { out } = runConformance("check", "--project", "broker", "--memory", "2048", directory);
  expect(out).toContain(
    `! the log of node1 has a gap for the state check: ${GAP_REASONS.lostMessage}\n    node1.log:13\n`,
  );
  expect(out).toMatch(/^conforms +broker\/election/m);
  expect(out).toMatch(/^inconclusive +broker\/state/m);
});
