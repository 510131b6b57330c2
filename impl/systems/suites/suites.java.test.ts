// @module-tag slow
import { readFileSync } from "node:fs";
import path from "node:path";
import { expect, it } from "vitest";
import { runConformance } from "../fixtures/conformance.ts";

const FILES = ["published-two-servers.suite.txt", "published-two-servers.test.ts"];

// One small suite is enough to test both generated files.
it("regenerating a suite produces identical bytes", () => {
  const readFiles = (): readonly string[] =>
    FILES.map((name) => readFileSync(path.join(import.meta.dirname, name), "utf8"));
  const before = readFiles();
  const driver = path.join(import.meta.dirname, "..", "published", "replayDriver.ts");
  const result = runConformance(
    ...["replay", "--project", "published", "--cfg", "spec/published/two-servers.cfg"],
    ...["--driver", driver, "--emit", "vitest", "--out", import.meta.dirname],
  );
  expect([result.code, result.err]).toEqual([0, expect.any(String)]);
  expect(readFiles()).toEqual(before);
});
