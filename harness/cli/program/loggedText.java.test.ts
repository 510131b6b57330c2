import { mkdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import * as fc from "fast-check";
import { afterEach, expect, test, vi } from "vitest";
import { parseStringPromise } from "xml2js";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { callCommand } from "../fixtures/callCommand.ts";

// Puts awkward text into every position of a trace, a log and a driver's response, and reads each format as its
// consumer would. Every piece of that text ends with the same word, which shows where the piece has landed.

const root = directoryForSuite();
afterEach(() => void vi.unstubAllEnvs());

const BREAKS = ["\n", "\r", "\r\n", "\n\n", "\n  ", "\u0085", "\u2028", "\u2029", "\v", "\n::error::"];
const CONTROLS = [
  "\u001B[2J",
  "\u001B]8;;x\u0007",
  "\u009B1A",
  "\b",
  "\u202E",
  "\u2067",
  "\u200F",
  "##[error]",
];
const MARKUP = [
  ...["![a](https://example.invalid/a)", "[a](1)", "www.example.invalid", "@user", "<img src=x>", "</pre>"],
  ...["`", "``` ", "**", "|", "\\", "{0}", "{", "}", "]]>", "&amp;", "%0A", "$$", "'", '"', ";"],
];

const awkwardText = fc
  .tuple(...[BREAKS, CONTROLS, MARKUP, MARKUP].map((pieces) => fc.constantFrom(...pieces)))
  .chain((pieces) => fc.shuffledSubarray(["\n", ...pieces], { minLength: 5 }))
  .map((pieces) => `x${pieces.map((piece) => `${piece}FORGED `).join("")}x`);

const SPEC = `---- MODULE Box ----
EXTENDS Naturals
VARIABLES n, item
Init == n = 0 /\\ item = [k |-> "a"]
Put(v) == n < 2 /\\ v # "b" /\\ n' = n + 1 /\\ item' = [k |-> "a"]
Take == n > 0 /\\ n' = n - 1 /\\ UNCHANGED item
Next == (\\E v \\in {"a", "b"} : Put(v)) \\/ Take
====`;

const PUT = { action: "Put", args: { v: "a" } };
const TAKE = { action: "Take" };

/** For each position, the header and the events of a trace that does not conform. */
const tracesWith = (text: string): Readonly<Record<string, readonly object[]>> => ({
  argument: [{}, { action: "Put", args: { v: text } }],
  value: [{}, { ...PUT, state: { item: { k: text } } }],
  field: [{}, { ...PUT, state: { item: { [text]: "a" } } }],
  key: [{}, { ...PUT, state: { item: { "#map": [[text, { "#set": [text] }]] } } }],
  before: [{}, { before: { item: text } }, PUT],
  gap: [{}, { gap: text }, TAKE],
  node: [{ nodes: [text] }, { ...TAKE, node: text, nodeSeq: 1 }],
  header: [{ purpose: text, producer: { name: text, scenario: text } }, TAKE],
  timeline: [{ timeline: [{ at: 1, text }] }, { ...TAKE, began: 1, ended: 2, node: text }],
  message: [{}, { ...PUT, sent: [text], id: text }, { ...TAKE, received: text }, { ...TAKE, after: [text] }],
  mistake: [{ expect: { verdict: "diverges", line: 2, seq: 1, mistake: text } }, TAKE],
  // Windows allows few of these characters in a name.
  [process.platform === "win32" ? "name" : text.replaceAll("/", "")]: [{}, TAKE],
});

/** The same for traces that are rejected as input. */
const invalidTracesWith = (text: string): ReturnType<typeof tracesWith> => ({
  action: [{}, { action: text }],
  parameter: [{}, { action: "Put", args: { [text]: 1 } }],
  variable: [{}, { ...PUT, state: { [text]: 1 } }],
  predicate: [{}, { ...PUT, where: { [text]: {} } }],
  silent: [{}, { ...PUT, silent: [{ action: text }] }],
  unknown: [{}, { ...PUT, [text]: 1 }],
  tag: [{}, { ...PUT, state: { item: { [`#${text}`]: 1 } } }],
  spec: [{ spec: text }, PUT],
  constant: [{ constants: { [text]: 1 } }, PUT],
  received: [{}, { ...PUT, received: text }],
});

const configWith = (text: string): string => `const text = ${JSON.stringify(text)};
export default { projects: [
  { name: "logs", spec: "Box.tla", cfg: "Box.cfg", models: {}, traces: ["box.log"], merge: true,
    fromLog: (line) => (line === "take" ? { action: "Take", node: text } : null),
    fromRun: () => ({ events: [{ action: "Take", file: text, line: 1 }], story: [{ text, isWrong: true, at: [{ file: text, line: 1 }] }] }) },
  { name: "runs", spec: "Box.tla", cfg: "Box.cfg", models: {}, traces: ["box.log"],
    fromLog: (line) => (line === "take" ? { action: "Take", run: text, source: text + ":1" } : null) },
  { name: "recorder", spec: "Box.tla", cfg: "Box.cfg", models: {}, record: () => { throw new Error(text); } },
  { name: "driver", spec: "Box.tla", cfg: "Box.cfg", models: {}, driver: "driver.mjs" },
] };`;

const driverWith = (text: string): string => `const text = ${JSON.stringify(text)};
export default {
  initial: (state) => state,
  load: (state) => state,
  project: (state) => state,
  perform: (state, { action, args }) => {
    if (action === "Take") throw new Error(text);
    return args.v === "a" && state.n === 0 ? text : { world: { n: 1, item: { [text]: text } } };
  },
};`;

const writeProject = (directory: string, text: string): void => {
  const write = (file: string, content: string): void => {
    mkdirSync(path.dirname(path.join(directory, file)), { recursive: true });
    writeFileSync(path.join(directory, file), content);
  };
  write("Box.tla", SPEC);
  write("Box.cfg", "INIT Init NEXT Next");
  write("box.log", `${text}\ntake\n`);
  write("box.config.mjs", configWith(text));
  write("driver.mjs", driverWith(text));
  for (const [kind, traces] of Object.entries({ valid: tracesWith(text), invalid: invalidTracesWith(text) }))
    for (const [name, [header, ...events]] of Object.entries(traces)) {
      const lines = [
        { format: "tla-trace", version: 1, spec: "Box", ...header },
        ...events.map((event, index) => ({ seq: index + 1, ...event })),
      ];
      write(`${kind}/${name}.ndjson`, lines.map((line) => `${JSON.stringify(line)}\n`).join(""));
    }
};

const expectInertText = (text: string): void => {
  expect(text).not.toMatch(/(?![\n\t])[\p{Cc}\p{Bidi_Control}\u2028\u2029]/u);
  // The further lines of a message are indented by six spaces.
  expect(text.split("\n").filter((line) => /^ {0,5}(?:::error::)?FORGED/.test(line))).toEqual([]);
};

const expectInertOutput = (output: string): void => {
  const lines = output.split("\n");
  const isAnnotation = (line: string): boolean => /^::(?:error|warning|notice) [^:]*title=[^:]*::/.test(line);
  const text = lines.filter((line) => !isAnnotation(line)).join("\n");
  expectInertText(text);
  expect(text).not.toMatch(/^\s*::|##\[/m);
  for (const line of lines.filter(isAnnotation))
    expectInertText(line.replaceAll("%0A", "\n").replaceAll("%0D", "\r"));
};

const expectInertMarkdown = (markdown: string): void => {
  expectInertText(markdown);
  const outsideCode = markdown
    .replaceAll(/^<details><summary>[^<\n]*<\/summary>\n\n<pre>[^<]*<\/pre>\n<\/details>$/gm, "")
    .replaceAll(/(?<!`)(`+)(?!`).*?(?<!`)\1(?!`)/g, "")
    .replaceAll(/^- \*\*\w+\*\*|^\*\*Note:\*\*/gm, "");
  expect(outsideCode).not.toMatch(/[[\]<>`*_@&$\\]|www\.|:\/\//);
};

const expectInertSarif = (sarif: string): void => {
  JSON.parse(sarif, (key, value: { readonly text: string }) => {
    if (key !== "message") return value;
    expectInertText(value.text);
    expect(value.text.replaceAll(/\{\{|\}\}|^\[[^\n]*?:\d+\]\(\d+\) /gm, "")).not.toMatch(/[{}]|\]\(/);
    return value;
  });
};

const stringsOf = (part: unknown): readonly string[] =>
  typeof part === "string" ? [part] : Object.values(part as object).flatMap(stringsOf);

const SPEC_FLAGS = ["--spec", "Box.tla", "--cfg", "Box.cfg"];

const checkAllFormats = async (directory: string, args: readonly string[]): Promise<void> => {
  const read = (name: string): string => readFileSync(path.join(directory, name), "utf8");
  writeFileSync(path.join(directory, "summary.md"), "");
  vi.stubEnv("GITHUB_ACTIONS", "true");
  vi.stubEnv("GITHUB_STEP_SUMMARY", path.join(directory, "summary.md"));
  const reporters = ["sarif", "junit", "html"].flatMap((name) => ["--reporter", `${name}=report.${name}`]);
  const { status, stdout, stderr } = await callCommand([...args, ...reporters], directory);
  expect([status, stdout]).toEqual([
    expect.toSatisfy((code) => code === 1 || code === 65),
    expect.stringContaining("FORGED"),
  ]);
  expectInertOutput(stdout);
  expectInertOutput(stderr);
  expectInertMarkdown(read("summary.md"));
  expectInertSarif(read("report.sarif"));
  stringsOf(await parseStringPromise(read("report.junit"))).forEach(expectInertText);
  // The page has its data in base64, and its viewer creates only text nodes.
  expect(read("report.html").includes("FORGED")).toBe(false);
};

const checkProject = async (text: string, name: string, isThorough: boolean): Promise<void> => {
  const directory = path.join(root, name);
  writeProject(directory, text);
  for (const flags of isThorough ? [["--verbose"], []] : [["--verbose"]])
    for (const args of [
      ["check", "valid", ...SPEC_FLAGS, "--no-advice"],
      ["check", "invalid", ...SPEC_FLAGS],
      ["run", "--config", "box.config.mjs"],
    ])
      await checkAllFormats(directory, [...args, ...flags]);
  if (!isThorough) return;
  for (const file of ["value", "node", "timeline", "message"].map((position) => `valid/${position}.ndjson`))
    for (const args of [["check", "--reporter", "mermaid"], ["check", "--reporter", "shiviz"], ["shrink"]]) {
      const { stdout, stderr } = await callCommand([...args, file, ...SPEC_FLAGS], directory);
      expectInertOutput(stdout + stderr);
    }
};

const [first = "", ...others] = await fc.sample(awkwardText, { numRuns: 8 });

test("logged text stays text in every format", () => checkProject(first, "first", false));

test.each(others.map((text, index) => [index, text] as const))(
  "logged text stays text in every format and command (%i)",
  { tags: "nightly" },
  (index, text) => checkProject(text, String(index), true),
);
