import path from "node:path";
import { expect, test } from "vitest";
import { catchProblems } from "../session/command.ts";
import { chooseSpec } from "./chooseSpec.ts";
import { enterProject, type Files } from "./fixtures/enterProject.ts";
import type { InitOptions } from "./initCommand.ts";

const SPEC = "VARIABLE x\nInit == x = 0\nNext == x' = x";
const CFG = "INIT Init\nNEXT Next\n";
const TANK = { "Tank.tla": SPEC };
const PAIR = { ...TANK, "Tank.cfg": CFG };
const MC = "EXTENDS Tank\nLimit == x < 3";
const MC_CFG = `${CFG}CONSTRAINT Limit`;

const choose = (files: Files, options: InitOptions = {}) => {
  const complete = (file: string, text: string): string =>
    file.endsWith(".tla") ? `---- MODULE ${path.parse(file).name} ----\n${text}\n====\n` : text;
  enterProject(Object.fromEntries(Object.entries(files).map(([file, text]) => [file, complete(file, text)])));
  return catchProblems(() => chooseSpec(options));
};

test.each<[string, Files, InitOptions?]>([
  [
    "Tank.tla models/Tank.cfg",
    { ...TANK, "Basics.tla": "\\* VARIABLE", "models/Tank.cfg": CFG, "a.cfg": CFG },
  ],
  ["Tank.tla safety.cfg", { ...TANK, "safety.cfg": CFG, "setup.cfg": "[metadata]", "Tank.cfg.bak": CFG }],
  ["Tank.tla MCTank.cfg", { ...TANK, "MCTank.cfg": CFG, "Tank_bug.cfg": CFG }],
  ["Tank.tla Tank_small.cfg", { ...TANK, "Pump.tla": SPEC, "Tank_small.cfg": CFG }],
  ["Tank.tla models/tank/a.cfg", { ...TANK, "Pump.tla": SPEC, "models/tank/a.cfg": CFG }],
  ["b/Tank.tla b/m/Tank.cfg", { "a/Tank.tla": SPEC, "b/Tank.tla": SPEC, "b/m/Tank.cfg": CFG }],
  ["MC.tla Tank_small.cfg", { ...TANK, "MC.tla": MC, "Tank_small.cfg": MC_CFG }],
  ["Tank.tla a.cfg", { ...TANK, "Proofs.tla": "EXTENDS Tank", "a.cfg": CFG }],
  ["Tank.tla n.cfg", { ...TANK, "P.tla": `CONSTANTS F(_), N\n${SPEC}`, "n.cfg": `${CFG}CONSTANT F <- Init` }],
  ["MC.tla a.cfg", { ...TANK, "MC.tla": `${MC}\nCONSTANT On`, "a.cfg": `${MC_CFG} CONSTANT On <- TRUE` }],
  ["Tank.tla current.cfg", { ...TANK, "current.cfg": CFG, "stale.cfg": MC_CFG }],
  ["Tank.tla broken.cfg", { ...TANK, "broken.cfg": `${CFG}CONSTANT N = -1` }],
  ["P.tla a.cfg", { ...TANK, "P.tla": "(* --fair algorithm p *)", "a.cfg": "SPECIFICATION Spec" }],
  ["Tank.tla Tank.tla", { "Tank.tla": `${SPEC}\n====\n---- CONFIG Tank ----\n${CFG}` }],
  ["a/b/c/d/e/f/T.tla a/b/c/d/e/f/T.cfg", { ...TANK, "a/b/c/d/e/f/T.tla": SPEC, "a/b/c/d/e/f/T.cfg": CFG }],
  ["Tank.tla Tank.cfg", { ...PAIR, "Pump.tla": SPEC, "models/Pump.cfg": CFG, "a.qnt": "" }],
  ["Tank.tla Tank.cfg", { ...PAIR, "Tests.tla": "ASSUME TRUE", "Tests.cfg": "" }],
  ["Tank.tla Tank.cfg", { ...PAIR, "target/Tank.tla": SPEC, "target/Tank.cfg": CFG }],
  ["Tank.tla Tank.cfg", { ...PAIR, "Trace.tla": `${MC}\nLog == ndJsonDeserialize("a")`, "Trace.cfg": CFG }],
  ["T.toolbox/M/MC.tla T.toolbox/M/MC.cfg", { ...TANK, "T.toolbox/M/MC.tla": MC, "T.toolbox/M/MC.cfg": CFG }],
  ["a.qnt a.qnt", { ...TANK, "small.cfg": CFG, "a.qnt": 'import b.* from "./b"', "b.qnt": "" }],
  ["Tank.tla Strict.cfg", { ...PAIR, "Strict.cfg": CFG }, { cfg: "Strict.cfg" }],
  ["MC.tla a.txt", { ...PAIR, "MC.tla": MC, "a.txt": MC_CFG }, { cfg: "a.txt" }],
  ["../s/T.tla ../s/m/a.cfg", { "../s/T.tla": SPEC, "../s/m/a.cfg": CFG }, { spec: "../s/T.tla" }],
])("init chooses %s (%#)", async (expected, files, options) => {
  const [specFile, cfgFile] = expected.split(" ");
  expect(await choose(files, options)).toMatchObject({ value: { specFile, cfgFile } });
});

test.each<[string, Files, InitOptions?]>([
  ["init --spec Tank.tla --cfg b.cfg --log 'a b'", { ...TANK, "a.cfg": CFG, "b.cfg": CFG }, { log: "a b" }],
  ["--spec Pump.tla --cfg a.cfg\n", { ...TANK, "Pump.tla": SPEC, "a.cfg": CFG }],
  ["--spec Pump.tla --cfg a.cfg\n", { ...PAIR, "Pump.tla": SPEC, "a.cfg": CFG }, { cfg: "a.cfg" }],
  ["Choose one", { ...TANK, "m/Pump.tla": SPEC, "m/Tank_small.cfg": CFG }],
  ["--spec MC.tla --cfg MC.cfg\n", { ...PAIR, "MC.tla": MC, "MC.cfg": CFG }],
  ["--spec MC.tla --cfg MC.cfg", { ...TANK, "MC.tla": MC, "MC.cfg": CFG }, { spec: "Tank.tla" }],
  ["--spec a.qnt\n", { "a.qnt": "", "b.qnt": "" }],
  ["--spec Pump.tla\n", { ...TANK, "Pump.tla": SPEC }],
  [
    "Spec, and CONSTANTS with values for M, N",
    { "T.tla": "CONSTANTS M, \\* a\n N\nVARIABLE x\nASpec == 1\nBSpec == 2" },
  ],
  ["the line INIT ReInit NEXT SendNext", { "T.tla": "VARIABLE x\nReInit == 1\nSendNext == 2" }],
  ["Pass the module", { "a.qnt": "", "a.cfg": CFG }, { cfg: "a.cfg" }],
  ["Add a TLA+ module", { "setup.cfg": "" }],
])("init asks: %j (%#)", async (expected, files, options) => {
  const result = await choose(files, options);
  expect(result.ok ? "" : result.problems[0]?.repair).toContain(expected);
});

test("the other models are the cfgs that certainly belong to the spec", async () => {
  const cfgs = { "Tank_bug.cfg": CFG, "limit.cfg": MC_CFG, "either.cfg": CFG, "old/Tank.cfg": CFG };
  expect(await choose({ ...PAIR, ...cfgs, "MC.tla": MC, "Pump.tla": SPEC })).toMatchObject({
    value: {
      otherModels: [
        { specFile: "Tank.tla", cfgFile: "Tank_bug.cfg" },
        { specFile: "MC.tla", cfgFile: "limit.cfg" },
      ],
      unusedCfgs: ["either.cfg", "old/Tank.cfg"],
    },
  });
});

test.each<[Files, string[]]>([
  [TANK, ["."]],
  [{ "a/Tank.tla": SPEC, "b/Tank.tla": SPEC }, []],
])("a module in another directory is used only if its name is unique (%#)", async (files, directories) => {
  expect(await choose({ ...files, "models/MC.tla": MC, "models/MC.cfg": CFG })).toMatchObject({
    value: { importDirectories: directories.map((directory) => path.resolve(directory)) },
  });
});

test.each<[string, string, Files, InitOptions?]>([
  ["Tank.cfg", "INIT Init NEXT Next", { ...TANK, "A.tla": "", "B.tla": "VARIABLE y" }],
  ["s/T.cfg", "SPECIFICATION Spec", { "s/T.tla": `${SPEC}\nSpec == 1\nFairSpec == 2` }],
  ["T.cfg", "INIT Init NEXT Next", { "T.tla": `${SPEC}\nBuggySpec == 1` }],
  ["Pump.cfg", "INIT Init NEXT Next", { ...PAIR, "Pump.tla": SPEC }, { spec: "Pump.tla" }],
  ["T.cfg", "INIT Init NEXT Next", { "../other/T.tla": SPEC }, { spec: "../other/T.tla" }],
  ["T.cfg", "INIT Init NEXT Next", { "vendor/T.tla": SPEC }],
  ["T.cfg", "INIT Init NEXT Next", { "upstream/s/T.tla": SPEC, "upstream/.git": "" }],
])("init plans the new cfg %s with %s (%#)", async (cfgFile, newCfgBehaviour, files, options) => {
  expect(await choose(files, options)).toMatchObject({ value: { cfgFile, newCfgBehaviour } });
});
