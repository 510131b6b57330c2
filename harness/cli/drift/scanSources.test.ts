import { writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { expect, it } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { scanSources, type ScanOptions } from "./scanSources.ts";

const TEXTS = [
  "import tla\ndef log(action):\n    trace.step(action)\n",
  "def f():\n    log('Flip')\n",
  "# tla: Flip\ndef acquire():\n    pass\n",
  "def flip():\n    pass\n",
  "import tla\ntla.drive(flip)\ndef acquire():\n    pass\n",
];

it("finds the same links and mentions with and without the scans of earlier runs", async () => {
  const directory = directoryForTest();
  const names = ["a.py", "b.py", "c.py"];
  const run = fc.record({
    texts: fc.array(fc.constantFrom(...TEXTS), { minLength: 1, maxLength: 3 }),
    actionNames: fc.subarray(["Flip", "Acquire"]),
    drivers: fc.subarray([path.join(directory, "b.py")]),
  });
  let reuses = 0;
  await fc.assert(
    fc.property(fc.array(run, { minLength: 4, maxLength: 4 }), (runs) => {
      let previous: NonNullable<ScanOptions["cache"]>["previous"];
      const save = (scans: unknown) => (previous = JSON.parse(JSON.stringify(scans)) as typeof previous);
      for (const { texts, ...settings } of runs) {
        const files = names.slice(0, texts.length);
        files.forEach((name, index) => writeFileSync(path.join(directory, name), texts[index] ?? ""));
        const options = { ...settings, isGenerated: () => false };
        const fresh = scanSources(directory, files, options);
        expect(scanSources(directory, files, { ...options, cache: { previous, save } })).toEqual(fresh);
        const kept = previous;
        expect(scanSources(directory, files, { ...options, cache: { previous, save } })).toEqual(fresh);
        if (kept === previous) reuses += 1;
      }
    }),
    { numRuns: 25 },
  );
  expect(reuses).toBe(100);
});
