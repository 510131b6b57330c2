import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { FILE_ENCODINGS } from "../../../traces/fixtures/fileEncodings.ts";
import { decodeConfig, readConfig } from "./readConfig.ts";

const directory = directoryForSuite();

const write = (name: string, text: string | Buffer): string => {
  const file = path.join(directory, name);
  writeFileSync(file, text);
  return file;
};

const CONTENT = {
  spec: "Net.tla",
  cfg: "sub/Net.cfg",
  silent: ["Lose", "Timeout"],
  maxSilent: 3,
  compose: { HandleVote: ["ReceiveVote", { action: "Reply", args: { i: "j" } }], __proto__: ["Lose"] },
};

const PROJECT = {
  ...CONTENT,
  models: {
    "sub/Net.cfg": "holds",
    "Lost.cfg": { violates: "Safe", through: ["Lose"], spec: "Lossy.tla", slow: true },
  },
  traces: ["traces/**"],
  record: "node record.js",
  driver: "driver.ts",
  mutants: { deaf: "ignores all messages" },
};

const declarationsOf = (config: ReturnType<typeof decodeConfig>) =>
  config.ok ? config.value.projectFor("Spec.tla")?.declarations : config;

describe("decodeConfig", () => {
  it("accepts reporters for one or several systems, and resolves their files", () => {
    const reporters = ["text", "html=out/report.html"];
    const files = [
      { spec: "Net.tla", cfg: "Net.cfg" },
      { projects: [{ name: "a", spec: "Net.tla", cfg: "Net.cfg" }] },
    ];
    for (const content of files)
      expect(decodeConfig("/somewhere/conformance.config.json", { ...content, reporters })).toMatchObject({
        value: {
          reporters: [{ name: "text" }, { name: "html", file: path.resolve("/somewhere/out/report.html") }],
        },
      });
    for (const invalid of ["xml", "blob=a.blob"])
      expect(decodeConfig("/c.json", { ...files[0], reporters: [invalid] }).ok).toBe(false);
  });

  it("decodes all settings, and resolves paths relative to the config file", () => {
    const decoded = decodeConfig("/somewhere/conformance.config.json", PROJECT);
    const at = (name: string): string => path.resolve("/somewhere", name);
    expect(decoded).toMatchObject({
      ok: true,
      value: { projects: [{ name: "Net", specFile: at("Net.tla") }] },
    });
    const [project] = decoded.ok ? decoded.value.projects : [];
    expect(project).toMatchObject({
      cfgFile: at("sub/Net.cfg"),
      driver: at("driver.ts"),
      record: "node record.js",
      traces: [at("traces/**")],
      mutants: PROJECT.mutants,
      models: [
        { name: "Net", cfgFile: at("sub/Net.cfg"), specFile: at("Net.tla"), replay: false, slow: false },
        { name: "Lost", cfgFile: at("Lost.cfg"), specFile: at("Lossy.tla"), violates: "Safe", slow: true },
      ],
      declarations: { silent: ["Lose", "Timeout"], maxSilent: 3 },
    });
    expect(project?.declarations.compose.get("HandleVote")).toEqual([
      { action: "ReceiveVote" },
      { action: "Reply", args: { i: "j" } },
    ]);
  });

  it("requires only spec and cfg, and uses cfg as the default model", () => {
    const decoded = decodeConfig("/x/c.json", { spec: "Net.tla", cfg: "Net.cfg" });
    expect(decoded).toMatchObject({
      value: {
        projects: [{ record: null, driver: null, traces: [], models: [{ name: "Net", slow: false }] }],
      },
    });
  });

  it("accepts a config without spec and cfg, for use with --spec and --cfg", () => {
    const config = decodeConfig("x.json", { silent: ["Lose"] });
    expect(config).toMatchObject({ value: { projects: [] } });
    expect(declarationsOf(config)).toMatchObject({ silent: ["Lose"] });
  });

  it("gives a spec on the command line the only system that has it", () => {
    const projects = ["A", "B", "B"].map((spec, index) => ({
      name: `${index}`,
      spec: `${spec}.tla`,
      cfg: "x.cfg",
    }));
    const config = decodeConfig("x.json", { projects });
    const names = ["A.tla", "B.tla", "C.tla"].map((spec) => config.ok && config.value.projectFor(spec)?.name);
    expect(names).toEqual(["0", undefined, undefined]);
  });

  it("accepts the version of its format", () => {
    expect([2027, 2026].map((edition) => decodeConfig("x.json", { edition }).ok)).toEqual([true, false]);
  });

  it("accepts several projects if their names are unique", () => {
    const [first, second] = [
      { name: "one", spec: "A.tla", cfg: "A.cfg" },
      { name: "two", spec: "B.tla", cfg: "B.cfg" },
    ];
    const both = decodeConfig("x.json", { projects: [first, second] });
    expect(both).toMatchObject({ ok: true, value: { projects: [{ name: "one" }, { name: "two" }] } });
    for (const projects of [[first, first], [first, { ...second, name: undefined }], [{ name: "three" }], []])
      expect(decodeConfig("x.json", JSON.parse(JSON.stringify({ projects })))).toMatchObject({
        problems: [{ code: "CFG060" }],
      });
  });

  it.each([
    ["an unknown key", { ...CONTENT, silnet: ["Lose"] }, /silnet/],
    ["a misspelled key", { drivr: "d.ts" }, /unknown key "drivr"/],
    ["an unknown key of a step", { compose: { A: [{ action: "B", arg: {} }] } }, /compose.*A.*arg/],
    ["a step without an action", { compose: { A: [{ args: {} }] } }, /compose.*A/],
    ["too many repetitions", { compose: { A: [{ action: "B", times: [1, 101] }] } }, /times\[1\].*<= 100/],
    [
      "a maximum of zero repetitions",
      { compose: { A: [{ action: "B", times: [0, 0] }] } },
      /times\[1\].*>= 1/,
    ],
    ["a minimum above the maximum", { compose: { A: [{ action: "B", times: [3, 1] }] } }, /min <= max/],
    ["an empty composition", { compose: { A: [] } }, /compose.*A/],
    ["a name that is not a string", { silent: [1] }, /silent/],
    ["a string instead of an array", { silent: "Lose" }, /silent/],
    ["a maxSilent of 0", { maxSilent: 0 }, /maxSilent/],
    ["a maxSilent above the limit", { maxSilent: 1001 }, /maxSilent/],
    ["a fractional maxSilent", { maxSilent: 1.5 }, /maxSilent/],
    ["a spec without a cfg", { spec: "Net.tla" }, /cfg is missing/],
    ["an invalid expectation", { ...PROJECT, models: { "a.cfg": "hold" } }, /models/],
    ["a record setting of the invalid type", { ...PROJECT, record: 3 }, /a function or a command/],
    ["a config that is not an object", 3, /object/],
  ])("rejects %s", (_name, content, message) => {
    const decoded = decodeConfig("conf.json", content);
    expect(decoded).toMatchObject({ ok: false, problems: [{ code: "CFG060", file: "conf.json" }] });
    expect(decoded.ok ? "" : decoded.problems[0]?.message).toMatch(message);
    expect(decoded.ok ? "" : decoded.problems[0]?.message).not.toMatch(/\n/);
  });
});

test.each([
  [{ silent: ["A", 1, ""] }, "silent[1]: expected string; silent[2]: expected a non-empty string"],
  [{ compose: { A: [{ arg: {} }] } }, "compose.A[0].arg: unknown key; compose.A[0].action: missing"],
  [{ compose: { A: [3] } }, "compose.A[0]: expected string | object"],
  [{ compose: { A: [] } }, "compose.A[0]: missing"],
  [
    { models: { "a.cfg": { lasso: false, figures: { generated: 0.5, distinct: 1 } } } },
    'models["a.cfg"].lasso: expected true; models["a.cfg"].figures.generated: expected an integer',
  ],
  [
    { fromLog: "x", record: "" },
    'record: expected a non-empty string; fromLog: expected a function or { "command": ["python3", "events.py"] }',
  ],
  [
    { projects: [{ name: "a b" }] },
    "projects[0].name: expected letters, digits, - and _, as in shop or shop/orders",
  ],
])("decodeConfig reports every error in %j with its path", (content, reasons) => {
  const message = `invalid config: ${reasons}`;
  expect(decodeConfig("x.json", content)).toMatchObject({ problems: [{ message }] });
});

describe("readConfig", () => {
  it.each([
    ["a.json", JSON.stringify(CONTENT)],
    ["a.mjs", `export default ${JSON.stringify(CONTENT)};`],
    ["a.js", `export default ${JSON.stringify(CONTENT)};`],
    ["a.ts", `const silent: readonly string[] = ["Lose", "Timeout"];\nexport default { silent };`],
  ])("reads %s", async (name, text) => {
    const read = await readConfig(write(name, text));
    expect(declarationsOf(read)).toMatchObject({ silent: ["Lose", "Timeout"] });
  });

  it.each([
    ["b.json", "{", /not valid JSON/],
    ["b.mjs", "export const silent = [];", /default export/],
    ["c.mjs", "throw new Error('no way\\nthere');", /: no way$/],
    ["d.mjs", "export default 3;", /invalid config/],
    ["e.yaml", "silent: []", /must end in \.json, \.js, \.mjs, \.cjs or \.ts/],
  ])("rejects %s", async (name, text, message) => {
    const read = await readConfig(write(name, text));
    expect(read).toMatchObject({ ok: false, problems: [{ code: "CFG060" }] });
    expect(read.ok ? "" : read.problems[0]?.message).toMatch(message);
  });

  it.each(["mjs", "ts"])("suggests installing a package that a .%s config imports", async (extension) => {
    const read = await readConfig(
      write(`missing.${extension}`, 'import "no-such-package";\nexport default {};'),
    );
    expect(read).toMatchObject({
      problems: [{ repair: expect.stringMatching(/install/i) as unknown }],
    });
  });

  it.each(FILE_ENCODINGS)(
    "reads a file saved with %s, or reports the unsupported encoding",
    async (form, save) => {
      const name = form.replace(/\W/g, "");
      const json = write(`${name}.json`, save(`${JSON.stringify(CONTENT, null, 2)}\n`));
      expect(declarationsOf(await readConfig(json))).toMatchObject({ maxSilent: 3 });
      const module = await readConfig(
        write(`${name}.mjs`, save("// A comment\nexport default { maxSilent: 3 };\n")),
      );
      expect(declarationsOf(module)).toMatchObject(
        /16|same/.test(form)
          ? { problems: [{ code: "CFG060", message: expect.stringContaining("UTF-16") as unknown }] }
          : { maxSilent: 3 },
      );
    },
  );

  it("reports the line and column of a JSON syntax error", async () => {
    const read = await readConfig(write("comma.json", '{ "spec": "a.tla",\n  "cfg": "a.cfg",\n}\n'));
    expect(read).toMatchObject({ problems: [{ code: "CFG060", line: 2, column: 17 }] });
  });

  it("rejects a missing file", async () => {
    for (const name of ["nowhere.json", "nowhere.mjs"])
      expect(await readConfig(path.join(directory, name))).toMatchObject({ ok: false });
  });
});

test("refuses a row of patterns that a JSON file has twice", async () => {
  const file = write("twice.json", '{ "patterns": { "got": "Acquire", "got": null } }');
  expect(await readConfig(file)).toMatchObject({
    problems: [{ message: 'patterns has the row "got" twice' }],
  });
});
