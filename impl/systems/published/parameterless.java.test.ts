// @module-tag nightly
import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { afterAll, afterEach, expect, test, vi } from "vitest";
import { runConformance } from "../fixtures/conformance.ts";
import { repositoryFile } from "../repository.ts";

const checkout = mkdtempSync(path.join(os.tmpdir(), "checkout-"));
afterAll(() => rmSync(checkout, { recursive: true, force: true }));
afterEach(() => vi.unstubAllEnvs());

/** Rewrites our restatement in the style of Bloomberg's file, whose handlers choose among all messages. */
const withoutParameters = (text: string): string =>
  text
    .replaceAll(
      /^(Apply\w+)\(i, j\) ==\s+\\E m \\in Pending\((\w+), i, j\) :/gmu,
      "$1 == \\E m \\in DOMAIN messages : LET i == m.mdest j == m.msource IN\n        /\\ m \\in Pending($2, i, j)",
    )
    .replaceAll(/\\E i, j \\in Server : (Apply\w+)\(i, j\)/gu, "$1");

test("published passes with a spec whose handlers have no parameters", () => {
  const text = withoutParameters(
    readFileSync(repositoryFile("spec", "published", "BlazingMQLeaderElection.tla"), "utf8"),
  );
  expect(text).not.toMatch(/Apply\w+\(/u);
  const directory = path.join(checkout, "etc", "tlaplus");
  mkdirSync(directory, { recursive: true });
  writeFileSync(path.join(directory, "BlazingMQElection.tla"), text);
  vi.stubEnv("BLAZINGMQ_DIR", checkout);
  const { code, out } = runConformance("run", "--verbose", "--project", "published", "--out-dir", checkout);
  expect(out).toMatch(
    /against Bloomberg's spec.*570 of 570 transitions.*4 known deviations.*accepted 1 of 1/su,
  );
  expect(code).toBe(0);
});

test("our restatement still accepts the receiver and the sender as arguments", () => {
  const file = path.join(checkout, "stored.ndjson");
  const events = [
    { action: "StartScouting", args: { i: "S1" } },
    { action: "ApplyScoutingRequestEvent", args: { i: "S2", j: "S1" } },
  ];
  writeFileSync(file, events.map((event) => `${JSON.stringify(event)}\n`).join(""));
  expect(runConformance("check", file, "--project", "published", "--out-dir", checkout).code).toBe(0);
});
