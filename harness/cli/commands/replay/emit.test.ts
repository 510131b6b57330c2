import { expect, it } from "vitest";
import { validateEmitOptions } from "./emit.ts";

it("requires --emit and --out together, and a JavaScript driver for a vitest suite", () => {
  const driver = "d.mjs";
  expect(validateEmitOptions(driver, {})).toBeNull();
  expect(validateEmitOptions(driver, { emit: "vitest", out: "suites" })).toBeNull();
  for (const incompleteOptions of [{ emit: "vitest" }, { out: "suites" }])
    expect(validateEmitOptions(driver, incompleteOptions)).toMatchObject({ code: "USE025" });
  const commandDriver = { command: ["./model"], directory: "." };
  expect(validateEmitOptions(commandDriver, { emit: "vitest", out: "suites" })).toMatchObject({
    code: "USE025",
  });
  expect(validateEmitOptions(commandDriver, { emit: "json", out: "suites" })).toBeNull();
});
