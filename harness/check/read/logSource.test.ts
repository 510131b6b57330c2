import { execFileSync } from "node:child_process";
import { createWriteStream } from "node:fs";
import path from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { expect, test } from "vitest";
import { withTempDir } from "../fixtures/validate.ts";
import { GrowingLogs } from "./logSource.ts";

test.skipIf(process.platform === "win32")(
  "a busy consumer blocks the producer of a pipe, and misses nothing",
  () =>
    withTempDir(async (directory) => {
      const pipe = path.join(directory, "pipe");
      execFileSync("mkfifo", [pipe]);
      const chunk = `${"x".repeat(1023)}\n`.repeat(64);
      const writer = createWriteStream(pipe);
      for (let count = 0; count < 128; count++) writer.write(chunk);
      writer.end();
      let received = 0;
      let writtenWhileBusy: number | undefined;
      const end = await new GrowingLogs({ pipes: [pipe] }).read(async ({ texts }) => {
        for (const { text } of texts) received += text.length;
        if (received > 0 && writtenWhileBusy === undefined) {
          await delay(200);
          writtenWhileBusy = writer.bytesWritten;
        }
        return true;
      });
      expect(writtenWhileBusy).toBeLessThan(64 * chunk.length);
      expect({ end, received }).toEqual({
        end: { isEnded: true, problems: [] },
        received: 128 * chunk.length,
      });
    }),
);
