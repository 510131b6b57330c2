import { existsSync } from "node:fs";
import fs from "node:fs/promises";
import { syncBuiltinESMExports } from "node:module";
import { expect, onTestFinished, test, vi } from "vitest";
import { withScratch } from "./shutdown.ts";

test("a directory that is in use does not cost the result, and is removed at exit", async () => {
  const rm = vi.spyOn(fs, "rm").mockRejectedValue(Object.assign(new Error("locked"), { code: "EBUSY" }));
  syncBuiltinESMExports();
  onTestFinished(() => {
    rm.mockRestore();
    syncBuiltinESMExports();
  });
  const directory = await withScratch((scratch) => Promise.resolve(scratch));
  expect(existsSync(directory)).toBe(true);
  process.listeners("exit").at(-1)?.(0);
  expect(existsSync(directory)).toBe(false);
});
