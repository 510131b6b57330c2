import {
  cpSync,
  existsSync,
  linkSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  symlinkSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { gunzipSync, inflateRawSync } from "node:zlib";
import { expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../common/files.ts";
import { REPORTERS } from "../../report/reporter.ts";
import { callCommand } from "../fixtures/callCommand.ts";
import { pruneRun } from "../session/pruneRun.ts";

const createProject = (config: object = {}) => {
  const directory = directoryForTest();
  const file = (name: string): string => path.join(directory, name);
  for (const name of ["Lock.tla", "Lock.cfg", "broken.ndjson", "good.ndjson"])
    cpSync(packageFile("docs", "example", name), file(name));
  writeFileSync(
    file("conformance.config.json"),
    JSON.stringify({ spec: "Lock.tla", cfg: "Lock.cfg", ...config }),
  );
  const run = async (line: string) => {
    const { status, stdout } = await callCommand(line.split(" "), directory);
    return { status, stdout, codes: stdout.match(/(?<=^error )\w+/gm) ?? [] };
  };
  return { file, run, read: (name: string): Buffer => readFileSync(file(name)) };
};

test.each([
  ["check good.ndjson --reporter junit=good.ndjson", "good.ndjson", "USE091"],
  ["check good.ndjson --reporter blob=./sub/../good.ndjson", "good.ndjson", "USE091"],
  ["check good.ndjson --reporter text=symbolic", "good.ndjson", "USE091"],
  ["check good.ndjson --lcov hard", "good.ndjson", "USE091"],
  ["check . --reporter text=broken.ndjson", "broken.ndjson", "USE091"],
  ["check missing.ndjson --reporter html=Lock.tla", "Lock.tla", "USE023"],
  ["check good.ndjson --config missing.json --reporter sarif=Lock.cfg", "Lock.cfg", "USE023"],
  ["model --reporter blob=conformance.config.json", "conformance.config.json", "USE091"],
  ["run --reporter text=good.ndjson", "good.ndjson", "USE023"],
  ["shrink broken.ndjson --out broken.ndjson --force", "broken.ndjson", "USE091"],
  ["shrink broken.ndjson --out Lock.tla --force", "Lock.tla", "USE023"],
  ["graph --out Lock.cfg", "Lock.cfg", "USE023"],
  ["types --out Lock.tla", "Lock.tla", "USE023"],
])("%s keeps %s, and does no work", async (line, name, code) => {
  const { file, run, read } = createProject();
  mkdirSync(file("sub"));
  symlinkSync("good.ndjson", file("symbolic"));
  linkSync(file("good.ndjson"), file("hard"));
  const before = read(name);
  expect(await run(line)).toMatchObject({ status: 64, codes: [code] });
  expect([read(name), existsSync(file("runs"))]).toEqual([before, false]);
});

test("a reporter of the config file is refused before the work", async () => {
  const { file, run } = createProject({ reporters: ["junit=Lock.tla"] });
  expect(await run("check good.ndjson")).toMatchObject({ status: 64, codes: ["USE023"] });
  expect(existsSync(file("runs"))).toBe(false);
});

test.each([
  ["check good.ndjson --lcov mine", "TN:\nSF:src/lock.js\nend_of_record\n"],
  ["check good.ndjson --lcov mine", "TN:\nSF:Lock.tla\nend_of_record\nTN:\nSF:src/lock.js\n"],
  ["check good.ndjson --reporter mermaid=mine", "sequenceDiagram\n    a->>b: hello\n"],
  ["graph --out mine", "strict digraph design {}\n"],
])("%s keeps the user's own file in that format", async (line, text) => {
  const { file, run } = createProject();
  writeFileSync(file("mine"), text);
  expect(await run(line)).toMatchObject({ status: 64, codes: ["USE023"] });
});

test("two outputs cannot share a path", async () => {
  const { file, run } = createProject();
  const { status, codes } = await run("check good.ndjson --reporter junit=new/r --lcov ./new/r");
  expect([status, codes[0], existsSync(file("new"))]).toEqual([64, "USE092", false]);
});

test("each output replaces its earlier version, unless that is an input", async () => {
  const { file, run } = createProject();
  const outputs = `${REPORTERS.map((name) => `--reporter ${name}=out/r.${name}`).join(" ")} --lcov r.lcov`;
  for (const [trace, status] of [
    ["broken", 1],
    ["good", 0],
    ["missing", 65],
    ["good", 0],
  ] as const)
    expect(await run(`check ${trace}.ndjson ${outputs}`)).toMatchObject({ status });
  for (const line of [
    "merge-shards out --reporter blob=out/r.blob",
    "check out/r.itf --reporter itf=out/r.itf",
  ])
    expect(await run(line)).toMatchObject({ status: 64, codes: ["USE091"] });
  for (const name of readdirSync(file("runs"))) await pruneRun(path.join(file("runs"), name));
  expect(readdirSync(file("runs"))).toEqual([]);
});

test.each([
  ["a null row", { "opened with *": null }, "opened with swordfish", 0],
  ["a star", { "*": null }, "opened with swordfish", 0],
  ["a later divergence", { "*": null }, "opened with swordfish\nc2 got it", 1],
])("no report has the secret in a line with %s", async (_, rows, lines, status) => {
  const { file, run, read } = createProject({
    patterns: { "{c} got it": "Acquire", ...rows },
  });
  writeFileSync(file("app.log"), `${lines}\nc1 got it\n`);
  const outputs = REPORTERS.map((format) => `--reporter ${format}=r.${format}`).join(" ");
  const result = await run(`check app.log --json --verbose ${outputs}`);
  const blob = read("r.blob");
  const stored = readdirSync(file("runs"), { recursive: true, withFileTypes: true });
  const texts = [
    result.stdout,
    ...REPORTERS.map((format) => read(`r.${format}`)),
    gunzipSync(blob.subarray(blob.indexOf("\n") + 1)),
    ...[
      ...read("r.html")
        .toString()
        .matchAll(/id="part\d+">([^<]*)/g),
    ].map(([, part = ""]) => inflateRawSync(Buffer.from(part, "base64"))),
    ...stored.flatMap((entry) =>
      entry.isFile() ? readFileSync(path.join(entry.parentPath, entry.name)) : [],
    ),
  ];
  expect(result.status).toBe(status);
  expect(texts.filter((text) => text.includes("swordfish")).map(String)).toEqual([]);
});
