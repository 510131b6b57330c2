import * as fc from "fast-check";
import { expect, test } from "vitest";
import { createClock } from "./historyClock.ts";

const ENTRY = { process: "0", type: "invoke", f: "read" } as never;

test("the positions by printed times are in the order of those times", async () => {
  await fc.assert(
    fc.property(fc.array(fc.nat(20), { maxLength: 12 }), (times) => {
      const timeOf = createClock([]);
      const entries = times.map((ms) => ({ ms, ...timeOf(ENTRY, { ms, resolution: 1, kind: "local" }) }));
      for (const [index, { ms, time, earlierTime = time }] of entries.entries()) {
        expect([time, earlierTime < time]).toEqual([index + 1, ms < Math.max(...times.slice(0, index))]);
        for (const later of entries.filter((other) => other.ms > ms))
          expect(earlierTime).toBeLessThan(later.earlierTime ?? later.time);
      }
    }),
  );
});
