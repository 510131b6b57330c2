import { PassThrough, Readable } from "node:stream";
import { expect, onTestFinished, test, vi } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import type { TlcJob } from "./job.ts";
import { CODE } from "./messages.ts";
import { readOutput } from "./output.ts";

test("shows progress only until TLC has parsed the spec", async () => {
  vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
  onTestFinished(() => void vi.useRealTimers());
  const stdout = new PassThrough();
  const child = {
    stdout,
    stderr: Readable.from([]),
    stop: () => undefined,
    finishEarly: () => undefined,
    ended: Promise.resolve({ status: 0 }),
  };
  const progress = vi.fn<(text: string) => void>();
  const onMessage = (): void => void vi.advanceTimersToNextTimer();
  const job: Partial<TlcJob> = { runDir: directoryForTest(), progress, onMessage };
  const output = readOutput(child, job as TlcJob);
  vi.advanceTimersToNextTimer();
  stdout.end(`@!@!@STARTMSG ${CODE.sanyEnd}:0 @!@!@\nSANY finished.\n@!@!@ENDMSG ${CODE.sanyEnd} @!@!@\n`);
  expect((await output).messages).toHaveLength(1);
  expect(progress.mock.calls).toEqual([["TLC is parsing the spec"]]);
});
