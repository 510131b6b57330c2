import { mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, describe, expect, test } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { FILE_ENCODINGS, REFUSED_ENCODINGS } from "../../../traces/fixtures/fileEncodings.ts";
import { writeZip } from "../../tlc/zip.ts";
import { readCfg } from "./loadSpec.ts";
import { createModuleDirectory, readModules, writeModules, type SpecModules } from "./modules.ts";
import { mapToUserFiles } from "./loadModel.ts";

let directory = "";
beforeEach(() => {
  directory = directoryForTest();
});

const tempPath = (...names: readonly string[]): string => path.join(directory, ...names);
const read = async (file: string): Promise<SpecModules> => {
  const modules = await readModules(file);
  if (!modules.ok) throw new Error(JSON.stringify(modules.problems));
  return modules.value;
};

describe("the modules of a spec", () => {
  test("put a library on the class path only if it contains class files, at any depth", async () => {
    writeFileSync(tempPath("Root.tla"), "---- MODULE Root ----\nEXTENDS A\n====");
    for (const file of ["plain/A.tla", "mixed/A.tla", "mixed/tlc2/overrides/TLCOverrides.class"]) {
      mkdirSync(path.dirname(tempPath(file)), { recursive: true });
      writeFileSync(tempPath(file), "");
    }
    const modules = await readModules(tempPath("Root.tla"), [tempPath("plain"), tempPath("mixed")]);
    expect(modules).toMatchObject({ value: { classPath: [tempPath("mixed")] } });
  });

  test("include a module that only one of TLC's own modules needs", async () => {
    writeFileSync(tempPath("Root.tla"), "---- MODULE Root ----\nEXTENDS Theorems\n====");
    writeFileSync(tempPath("Induction.tla"), "");
    writeFileSync(
      tempPath("tlc.jar"),
      writeZip(new Map([["Theorems.tla", Buffer.from("EXTENDS Induction")]])),
    );
    const modules = await readModules(tempPath("Root.tla"), [], [tempPath("tlc.jar")]);
    expect(modules.ok && [...modules.value.byName.keys()]).toEqual(["Root", "Induction"]);
  });

  test("are the modules reachable from the root by name, even with comments between the names", async () => {
    const texts = {
      Root: '---- MODULE Root ----\nEXTENDS (* x *) A, \\* y\n  B\nI == INSTANCE C WITH x <- "D"\n====',
      A: "EXTENDS E",
      B: "",
      C: "---- MODULE Inner ---- ====",
      E: "EXTENDS Root",
      Other: "",
    };
    for (const [name, text] of Object.entries(texts)) writeFileSync(tempPath(`${name}.tla`), text);
    for (const name of ["Root.class", "A.class", "E.java"]) writeFileSync(tempPath(name), "");
    mkdirSync(tempPath("x.tla"));
    const modules = await read(tempPath("Root.tla"));
    expect(modules.root).toBe("Root");
    const copy = await writeModules(tempPath("copies"), modules);
    expect(readFileSync(copy, "utf8")).toBe(texts.Root);
    expect(readdirSync(tempPath("copies"))).toEqual(["A.tla", "B.tla", "C.tla", "E.tla", "Root.tla"]);
  });

  test("are identified by their declared names, not by their file names", async () => {
    writeFileSync(tempPath("a-b.tla"), "Some text.\n------- MODULE Root -------\n====");
    const modules = await read(tempPath("a-b.tla"));
    expect(modules).toMatchObject({
      root: "Root",
      warnings: [{ code: "SPC036", file: tempPath("a-b.tla") }],
    });
    expect(path.basename(await writeModules(tempPath("copies"), modules))).toBe("Root.tla");
  });

  test.each(FILE_ENCODINGS)("are copied for TLC as plain UTF-8 when saved with %s", async (_form, encode) => {
    const texts = {
      Root: '---- MODULE Root ----\nEXTENDS A\nx == "é"\n====\n',
      A: "---- MODULE A ----\n====\n",
    };
    for (const [name, text] of Object.entries(texts)) writeFileSync(tempPath(`${name}.tla`), encode(text));
    await writeModules(tempPath("copies"), await read(tempPath("Root.tla")));
    for (const [name, text] of Object.entries(texts))
      expect(
        readFileSync(tempPath("copies", `${name}.tla`), "utf8")
          .replaceAll("\r", "")
          .trim(),
      ).toBe(text.trim());
    writeFileSync(tempPath("Root.cfg"), encode('INIT Init\nNEXT Next\nCONSTANT Name = "é"\n'));
    expect(await readCfg(tempPath("Root.cfg"))).toMatchObject({
      value: { init: "Init", next: "Next", constants: [{ name: "Name", text: '"é"', line: 3 }] },
    });
  });

  test.each(REFUSED_ENCODINGS)("are refused with the cause: %s", async (cause, encode) => {
    writeFileSync(tempPath("Root.tla"), "---- MODULE Root ----\nEXTENDS A\n====\n");
    writeFileSync(tempPath("A.tla"), encode("---- MODULE A ----\n====\n"));
    for (const name of ["Root.tla", "A.tla"])
      expect(await readModules(tempPath(name))).toMatchObject({
        problems: [
          { code: "SPC001", file: tempPath("A.tla"), message: expect.stringContaining(cause) as unknown },
        ],
      });
  });

  test("must be valid UTF-8 or UTF-16 outside comments, including extended modules", async () => {
    writeFileSync(tempPath("Root.tla"), "---- MODULE Root ----\nEXTENDS A\n====\n");
    writeFileSync(
      tempPath("A.tla"),
      Buffer.from('---- MODULE A ----\n\\* \xe9\nx == "\xe9"\n====\n', "latin1"),
    );
    expect(await readModules(tempPath("Root.tla"))).toMatchObject({
      problems: [{ code: "SPC001", file: tempPath("A.tla"), line: 3 }],
    });
  });

  test("are written to a new directory, so that no existing file is overwritten", async () => {
    mkdirSync(tempPath("spec"));
    const [first, second] = [await createModuleDirectory(directory), await createModuleDirectory(directory)];
    expect([first, second]).toEqual([tempPath("spec-2"), tempPath("spec-3")]);
  });
});

test("mapToUserFiles maps problems to the user's files, and reports a problem in a generated module as a bug", () => {
  const module = { file: "/s/a-b.tla", bytes: Buffer.from("") };
  const modules = { root: "Root", byName: new Map([["Root", module]]), warnings: [], classPath: [] };
  const problem = (file: string) => ({ code: "SPC034", file, line: 6, message: "unknown operator" });
  const files = ["/r/Root.tla", "/r/Conf_Check.tla", "/r/Conf_Check.cfg", "/tmp/Naturals.tla"];
  const [userModule, generated, cfg, other] = mapToUserFiles(files.map(problem), {
    modules,
    cfgFile: "/s/Spec.cfg",
  });
  expect(userModule).toEqual(problem("/s/a-b.tla"));
  expect(generated).toMatchObject({ code: "BUG001", file: "/r/Conf_Check.tla", line: 6 });
  expect(generated?.repair).toContain("directory /r,");
  expect(cfg).toEqual({ code: "SPC034", file: "/s/Spec.cfg", message: "unknown operator" });
  expect(other).toEqual(problem("/tmp/Naturals.tla"));
});
