import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { scanSources } from "../drift/scanSources.ts";
import { rankCodeLines, withoutSetupFiles } from "./codeLines.ts";

const root = directoryForSuite();

const linesOf = (files: Record<string, string>) => {
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(root, name), text);
  const options = { actionNames: ["TakeJob"], drivers: [], isGenerated: () => false };
  const scan = withoutSetupFiles(scanSources(root, Object.keys(files), options), path.join(root, "used.mjs"));
  return rankCodeLines("TakeJob", scan).map(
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

  it.each([
    ["used.mjs", ""],
    ["raft.config.ts", ""],
    ["second.mjs", 'export default defineConfig({\n  spec: "specs/Jobs.tla" });'],
    ["conformanceDriver.mjs", ""],
    ["renamed.mjs", readFileSync(packageFile("languages/javascript/_init/conformanceDriver.mjs"), "utf8")],
  ])("is in the config file or driver stub %s only if a comment says so", (file, rest) => {
    const text = `function takeJob() {\n  tla.step("TakeJob");\n}\n${rest}`;
    expect(linesOf({ [file]: text, "a.js": "function takeJob() {}" })).toEqual([
      "a.js:1 is named after TakeJob",
    ]);
    expect(linesOf({ [file]: `// tla: TakeJob\n${text}` })).toEqual([`${file}:2 implements TakeJob`]);
  });

  it("is never a message, a call or the config file", () => {
    expect(linesOf({ "conformance.config.mjs": 'export default { silent: ["TakeJob"] };' })).toEqual([]);
    expect(linesOf({ "a.js": 'console.log("TakeJob");\nqueue.takeJob();' })).toEqual([]);
  });
});
