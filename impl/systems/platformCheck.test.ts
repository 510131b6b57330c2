import fs from "node:fs";
import { syncBuiltinESMExports } from "node:module";
import type { Socket } from "node:net";
import { tmpdir } from "node:os";
import { expect, onTestFinished, test, vi } from "vitest";
import { type Platform, realPlatform } from "../cluster/tcp/platform.ts";
import { findPlatformViolations } from "./platformCheck.ts";

const { files, setTimer, connect, listen } = realPlatform;
const doNothing = (): void => undefined;

test("the real platform keeps its promises", async () => {
  expect(await findPlatformViolations(realPlatform)).toEqual([]);
});

const expectViolation = async (text: string, bug: Partial<Platform>): Promise<void> => {
  expect(await findPlatformViolations({ ...realPlatform, ...bug })).toContainEqual(
    expect.stringMatching(new RegExp(`^impl/cluster/tcp/platform\\.ts:\\d+: ${text}`, "u")),
  );
};

test.each<[string, Partial<Platform>]>([
  ["machineTime returns", { machineTime: realPlatform.now }],
  ["now returns", { now: Date.now }],
  ["now returns", { now: () => Math.trunc(performance.now() / 1000) }],
  [
    "setTimer fires a timer that was cancelled",
    { setTimer: (callback, ms) => (setTimer(callback, ms), doNothing) },
  ],
  ["files reports no error from fdatasyncSync", { files: { ...files, fdatasyncSync: doNothing } }],
  ["files leaves", { files: { ...files, truncateSync: doNothing } }],
  [
    "connect .* does not deliver the bytes",
    { connect: (port) => (connect(port) as Socket).setEncoding("utf8") },
  ],
])("a seeded bug is named: %s", expectViolation);

test("a socket that stays half open is named", { tags: "nightly" }, () =>
  expectViolation("listen .* does not close", {
    listen: (port, onSocket) =>
      listen(port, (socket) => onSocket(Object.assign(socket, { allowHalfOpen: true }))),
  }),
);

test("a timer that fires at once is named", () =>
  expectViolation("setTimer fires after \\d+ ms, expected 40 ms", {
    setTimer: (callback) => (callback(), doNothing),
  }));

test("a long timer fires once, exactly when it is due", () => {
  vi.useFakeTimers();
  onTestFinished(() => void vi.useRealTimers());
  const callback = vi.fn();
  setTimer(callback, 300_000);
  const counts = [299_999, 1, 900_000].map((ms) => (vi.advanceTimersByTime(ms), callback.mock.calls.length));
  expect(counts).toEqual([0, 1, 1]);
});

test.skipIf(process.platform === "win32")("syncDirectory syncs the directory, and closes it", () => {
  const spies = [vi.spyOn(fs, "openSync"), vi.spyOn(fs, "fsyncSync"), vi.spyOn(fs, "closeSync")] as const;
  syncBuiltinESMExports();
  onTestFinished(() => {
    for (const spy of spies) spy.mockRestore();
    syncBuiltinESMExports();
  });
  files.syncDirectory(tmpdir());
  const [open, ...others] = spies;
  for (const spy of others) expect(spy).toHaveBeenCalledExactlyOnceWith(open.mock.results[0]?.value);
});
