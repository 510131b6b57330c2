import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { scanSources } from "../drift/scanSources.ts";
import { rankCodeLines } from "./codeLines.ts";

const root = directoryForSuite();

const linesOf = (files: Record<string, string>) => {
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), text);
  const options = { actionNames: ["TakeJob"], drivers: [], isGenerated: () => false };
  return rankCodeLines("TakeJob", scanSources(root, Object.keys(files), options)).map(
    ({ file, line, note }) => `${path.basename(file)}:${line} ${note}`,
  );
};

describe("the code of an action", () => {
  it.each([
    ["a.ts", 'type Name = "TakeJob";\nexport const TakeJob: Action = (state) => state;'],
    ["a.js", 'const names = ["TakeJob"];\nasync function handleTakeJob(job) {}'],
    ["a.go", 'const ActionTakeJob = "TakeJob"\nfunc (q *Queue) takeJob() {}'],
    ["a.rs", "enum Step { TakeJob(u32) }\nfn take_job<T>(job: T) {}"],
    ["a.py", 'TAKE_JOB = "TakeJob"\ndef take_job(self):\n  pass'],
    ["b.py", "class TakeJob(Event): pass\ndef on_take_job(self):\n  pass"],
    ["A.java", "enum Step { TAKE_JOB }\npublic void takeJob(Job job) {}"],
    ["B.java", "record TakeJob(int id) {}\npublic void takeJob(Job job) {}"],
    ["a.cpp", "enum Step { kTakeJob };\nvoid Queue::takeJob(Job job) {}"],
  ])("is the function in %s, and not the other declaration", (file, text) => {
    expect(linesOf({ [file]: text })).toEqual([`${file}:2 is named after TakeJob`]);
  });

  it("starts with the linked definition, and omits a namesake in another file", () => {
    expect(
      linesOf({
        "other.js": "function takeJob() {}",
        "queue.js": 'import "tla";\nfunction takeJob() {\n  trace.step("TakeJob");\n}',
        "worker.js": "// tla: TakeJob\n// A comment.\nfunction pull() {\n  pop(); // tla: TakeJob\n}",
      }),
    ).toEqual([
      "worker.js:3 implements TakeJob",
      "worker.js:4 implements TakeJob",
      "queue.js:2 is named after TakeJob",
      "queue.js:3 records TakeJob",
    ]);
  });

  it("is never a message, a call or the config file", () => {
    expect(linesOf({ "conformance.config.mjs": 'export default { silent: ["TakeJob"] };' })).toEqual([]);
    expect(linesOf({ "a.js": 'console.log("TakeJob");\nqueue.takeJob();' })).toEqual([]);
  });
});
