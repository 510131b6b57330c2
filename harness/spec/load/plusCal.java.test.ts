import { mkdtempSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { createTestSession } from "../../check/fixtures/validate.ts";
import { parseCfg } from "./cfg.ts";
import { loadSpec } from "./loadSpec.ts";
import { readModules } from "./modules.ts";
import { findMissingTranslations } from "./plusCal.ts";
import { runTranslator } from "../../tlc/plusCal.ts";

const root = directoryForSuite();

const CFG = "SPECIFICATION Spec";

const algorithm = (step = "n := n + 1", rest = ""): string => `EXTENDS Naturals
(* --algorithm Tally
variables n = 0, last;
begin
  Add: ${step};
end algorithm; *)
${rest}`;

/** Writes modules to a new directory. The first one is the spec. */
const writeSpec = (bodies: Readonly<Record<string, string>>) => {
  const directory = mkdtempSync(path.join(root, "spec-"));
  const files = Object.entries(bodies).map(([name, body]) => {
    writeFileSync(path.join(directory, `${name}.tla`), `---- MODULE ${name} ----\n${body}\n====\n`);
    return path.join(directory, `${name}.tla`);
  });
  writeFileSync(path.join(directory, "Tally.cfg"), CFG);
  return { directory, specFile: files[0] ?? "", cfgFile: path.join(directory, "Tally.cfg") };
};

const BY_HAND = "VARIABLE x\nInit == x = 0\nNext == x' = x\nSpec == Init /\\ [][Next]_x";

test.each<[string, Record<string, string>, boolean]>([
  ["in the spec", {}, true],
  ["with empty markers", { Tally: algorithm(undefined, "\\* BEGIN TRANSLATION\n\\* END TRANSLATION") }, true],
  ["in an extended module", { Top: "EXTENDS Middle", Middle: "EXTENDS Naturals, Tally" }, true],
  ["in a refined module", { Top: `${BY_HAND}\nT == INSTANCE Tally\nRefines == T!Spec` }, true],
  ["next to a spec by hand", { Tally: algorithm(undefined, BY_HAND) }, false],
  ["below a spec by hand", { Top: `EXTENDS Tally\n${BY_HAND}` }, false],
  ["in an instance for other operators", { Top: `${BY_HAND}\nT == INSTANCE Tally` }, false],
  ["in a module that is only mentioned", { Top: "\\* EXTENDS Tally" }, false],
])("an algorithm %s", async (_, bodies, isTranslated) => {
  const modules = await readModules(writeSpec({ ...bodies, Tally: bodies["Tally"] ?? algorithm() }).specFile);
  const cfg = parseCfg("Tally.cfg", CFG);
  const missing = cfg.ok && modules.ok && findMissingTranslations({ cfg: cfg.value, modules: modules.value });
  expect(missing).toMatchObject(isTranslated ? [{ name: "Tally" }] : []);
});

describe("an algorithm without a translation", () => {
  const load = (files: ReturnType<typeof writeSpec>) =>
    loadSpec({ ...files, ...createTestSession(mkdtempSync(path.join(root, "run-"))) });

  test("is translated without a change to the user's files", async () => {
    const files = writeSpec({ Tally: algorithm() });
    const read = () =>
      readdirSync(files.directory).map((name) => readFileSync(path.join(files.directory, name)));
    const before = read();
    const spec = await load(files);
    expect(spec).toMatchObject({ value: { warnings: [{ code: "SPC057", line: 3, advisory: true }] } });
    expect(spec.ok && [...spec.value.modelValues]).toEqual(["defaultInitValue"]);
    expect(read()).toEqual(before);
  });

  test.each([
    ["the algorithm", algorithm("n := 1; else"), "SPC057", 6],
    ["the translation", algorithm("n := m"), "SPC034", 3],
    ["a later definition", algorithm(undefined, "Small == m < 2"), "SPC034", 8],
  ])("has an error in %s at the user's line", { tags: "nightly" }, async (_, body, code, line) => {
    const files = writeSpec({ Tally: body });
    expect(await load(files)).toMatchObject({ problems: [{ code, file: files.specFile, line }] });
  });
});

test.each([
  ["n + 1", false, []],
  ["n + 2", false, ["SPC057"]],
  ["n + 2", true, ["SPC057"]],
])(
  "a translation of n + 1 with foreign checksums, below the algorithm %s, with an old copy: %s",
  { tags: "nightly" },
  async (value, hasCopy, codes) => {
    const files = writeSpec({ Tally: algorithm().replace(", last", "") });
    const session = createTestSession(mkdtempSync(path.join(root, "run-")));
    const translated = await runTranslator(session.toolchain, readFileSync(files.specFile, "utf8"));
    if ("error" in translated) throw new Error(translated.error);
    const marker = 'BEGIN TRANSLATION (chksum(pcal) = "1c0ffee5" /\\ chksum(tla) = "1c0ffee5")';
    writeFileSync(
      files.specFile,
      (hasCopy ? `${algorithm().replace(", last", "")}\n` : "") +
        translated.text.replace(/BEGIN TRANSLATION.*/, marker).replace("n + 1", value),
    );
    const spec = await loadSpec({ ...files, ...session });
    expect(spec.ok && spec.value.warnings.map(({ code }) => code)).toEqual(codes);
  },
);
