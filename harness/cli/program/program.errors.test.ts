import { readFileSync } from "node:fs";
import { expect, test } from "vitest";
import { PREMATURE_EXIT, uncaughtError, abnormalEndProblem, errorToProblem } from "./program.ts";
import { userCode } from "../../spec/load/userCode.ts";

test("attributes a premature exit or an uncaught error to the user's driver or config file", () => {
  expect(abnormalEndProblem(PREMATURE_EXIT, { driver: "d.mjs", config: "c.js" })).toMatchObject({
    code: "DRV006",
    file: "d.mjs",
  });
  expect(abnormalEndProblem(uncaughtError(new Error("late")), { driver: "d.mjs" })).toMatchObject({
    code: "DRV003",
    message: "uncaught exception or unhandled rejection: late",
  });
  expect(abnormalEndProblem(PREMATURE_EXIT, { config: "c.ts" })).toMatchObject({
    code: "CFG060",
    file: "c.ts",
  });
  const { hasRun } = userCode;
  const codes = [false, true].map((isLoaded) => {
    userCode.hasRun = isLoaded;
    return abnormalEndProblem(PREMATURE_EXIT, { config: "c.json" }).code;
  });
  userCode.hasRun = hasRun;
  expect(codes).toEqual(["BUG001", "DRV006"]);
  expect(abnormalEndProblem(uncaughtError(3), {}).message).toContain("3");
});

test("does not report a system error as an internal bug", () => {
  const diskFullError = Object.assign(new Error("ENOSPC: no space left on device, write"), {
    code: "ENOSPC",
    syscall: "write",
    path: "runs/x",
  });
  expect(errorToProblem(diskFullError)).toMatchObject({ code: "TLC003", file: "runs" });
  const failedCopy = errorToProblem(
    Object.assign(diskFullError, { syscall: "copyfile", path: "dist/Lib.tla", dest: "out/1/Lib.tla" }),
  );
  expect(failedCopy).toMatchObject({
    file: "out/1",
    message: "a file cannot be written: the disk is full (ENOSPC)",
  });
  expect(errorToProblem(new TypeError("x is not a function")).code).toBe("BUG001");
  try {
    readFileSync("no such file");
  } catch (error) {
    // A missing file is an internal bug, because the tool should have checked for it first.
    expect(errorToProblem(error).code).toBe("BUG001");
  }
});
