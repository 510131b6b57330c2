import { expect, test } from "vitest";
import { DriverError } from "../../../replay/driverFile/driverContext.ts";
import type { LoadedDriver } from "../../../replay/driverFile/loadDriver.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import type { CommandResult } from "../../session/options.ts";
import { testDriver } from "../../session/testDriver.ts";
import { toCommandResult } from "./replay.ts";

const withDriver = async (driver: LoadedDriver, use: (driver: LoadedDriver) => Promise<CommandResult>) =>
  toCommandResult(
    await testDriver({} as LoadedSpec, { ok: true, value: driver }, (subject) => use(subject.driver)),
    [{ code: "DRV002", reason: "It serves two specs." }],
  );

const driverError = (message: string): DriverError =>
  new DriverError({ code: "DRV003", file: "d.mjs", message, repair: "fix it" });

const createDriver = (stop: () => Promise<void>): LoadedDriver => ({
  hasTimeout: () => false,
  moveToThreadIfAsync: () => Promise.resolve(false),
  stop,
  use: () => {
    throw driverError("perform threw");
  },
});

const json = { command: "replay", verdict: null, errors: [], warnings: [] };
const successResult: CommandResult = { json, text: "conforms", exitCode: 0 };

test("an error in stop keeps the result, but changes the exit code", async () => {
  const stopCalls: string[] = [];
  const driver = createDriver(() => {
    stopCalls.push("stop");
    return Promise.reject(driverError("stop threw"));
  });
  expect(await withDriver(driver, () => Promise.resolve(successResult))).toEqual({
    json: { ...json, errors: [driverError("stop threw").problem] },
    text: "conforms\nerror DRV003 d.mjs: stop threw\n    try: fix it",
    shardResult: null,
    exitCode: 65,
  });
  expect(stopCalls).toEqual(["stop"]);
});

test("the driver's warnings are added to the result, and can be acknowledged", async () => {
  const unknownAction = { code: "DRV002", message: "unknown action" };
  const slowStop = { code: "DRV010", message: "slow stop" };
  const driver = { ...createDriver(() => Promise.resolve()), warnings: [unknownAction, slowStop] };
  expect(await withDriver(driver, () => Promise.resolve(successResult))).toEqual({
    json: { ...json, warnings: [{ ...unknownAction, acknowledged: "It serves two specs." }, slowStop] },
    text: "conforms\nwarning DRV010: slow stop\n1 warning acknowledged: DRV002",
    exitCode: 0,
  });
});

test("a driver error becomes the result, and the driver is still stopped", async () => {
  const stopCalls: string[] = [];
  const driver = createDriver(() => {
    stopCalls.push("stop");
    return Promise.resolve();
  });
  const request = { actions: new Set<string>() };
  const result = await withDriver(driver, (activeDriver) =>
    Promise.resolve(activeDriver.use(request, () => successResult)),
  );
  expect(result).toMatchObject({ exitCode: 65, json: { verdict: null, errors: [{ code: "DRV003" }] } });
  expect(stopCalls).toEqual(["stop"]);
});

test("an internal error is not reported as a driver error", async () => {
  const driver = createDriver(() => Promise.resolve());
  await expect(withDriver(driver, () => Promise.reject(new TypeError("bug")))).rejects.toThrow("bug");
});
