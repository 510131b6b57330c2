import { expect, test } from "vitest";
import { directoryForSuite } from "../../../../traces/fixtures/temporaryDirectory.ts";
import { checkFiles } from "./fixtures/checkFiles.ts";

const root = directoryForSuite();

const ASSUMPTION = String.raw`ASSUME Mode \in {"fast", "safe"}`;

const traceWith = (constants: object): string =>
  [
    { format: "tla-trace", version: 1, spec: "Disk", constants },
    { seq: 1, action: "Sync" },
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("");

const check = (assumption: string, constants: string) =>
  checkFiles(
    root,
    {
      "Disk.tla": `---- MODULE Disk ----
VARIABLE synced
Mode == "fast"
${assumption}
Init == synced = FALSE
Sync == Mode = "safe" /\\ synced' = TRUE
Write == synced' = FALSE
Next == Sync \\/ Write
====`,
      "Disk.cfg": `INIT Init NEXT Next ${constants}`,
      "conformance.config.mjs": 'export default { spec: "Disk.tla", cfg: "Disk.cfg" };',
      "traces/a.ndjson": traceWith({}),
      "traces/b.ndjson": traceWith({ Mode: "fast" }),
      "traces/c.ndjson": traceWith({ Mode: "safe" }),
    },
    ["traces"],
  );

test.each([
  ["", "diverges"],
  ['CONSTANT Mode = "safe"', "conforms"],
])(
  "a trace's constant replaces the default and the cfg %j",
  { tags: "nightly" },
  async (constants, verdict) => {
    expect((await check(ASSUMPTION, constants)).results).toEqual([verdict, "diverges", "conforms"]);
  },
);

test("a trace cannot set any other definition", { tags: "nightly" }, () =>
  expect(check("", "")).rejects.toThrow(/TRC043/),
);
