import { readdirSync } from "node:fs";
import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { quickSample } from "../../traces/fixtures/nightly.ts";
import { installedToolchain as toolchain } from "./fixtures/installedToolchain.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { EXIT_CODES, exitCode } from "../common/verdict.ts";
import { exportXml } from "./sany.ts";
import { doctor } from "./doctor.ts";

const SPECS = path.join(import.meta.dirname, "fixtures", "specs");

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

const request = (module: string) => {
  if (!toolchain.ok) throw new Error("no toolchain");
  return { toolchain: toolchain.value, module, runDir: path.join(root, "run") };
};

describe("the real toolchain", () => {
  it("is found and reports its versions", () => {
    if (!toolchain.ok) throw new Error("no toolchain");
    expect(toolchain.value.java.major).toBeGreaterThanOrEqual(25);
    expect(toolchain.value.jar.sha256).toMatch(/^[0-9a-f]{64}$/);
    expect(toolchain.value.jar.version).toMatch(/^(?:\d+\.\d+ of |\d{4}\.\d\d\.\d\d\.)/);
  });

  it("passes the doctor's checks", async () => {
    const { checks } = await doctor({ env: process.env });
    expect(checks.filter(({ state }) => state === "failure")).toEqual([]);
    expect(checks.map(({ name }) => name)).toEqual([
      "java",
      "jar",
      "tlc",
      "features",
      "classes",
      "cache",
      "memory",
      "cores",
      "bugs",
      "integers",
      "resident",
    ]);
    expect(checks.at(-1)).toMatchObject({ name: "resident", state: "ok" });
  });
});

describe("exportXml", () => {
  it("returns the XML of a module and its imports, including non-ASCII text", async () => {
    const xml = await exportXml(request(path.join(SPECS, "Prints.tla")));
    expect(xml.ok && xml.value.xml).toMatch(/^<\?xml .*<RootModule>Prints<\/RootModule>/);
    expect(xml.ok && xml.value.xml).toContain("héllo → ü");
    expect(readdirSync(path.join(root, "run")).sort()).toEqual(["sany.out", "sany.xml"]);
  });

  it("finds modules next to the root module, even in a path with special characters", async () => {
    const directory = path.join(root, `it's a "dir" -x`);
    await mkdir(directory);
    await writeFile(
      path.join(directory, "Main.tla"),
      "---- MODULE Main ----\nEXTENDS Helper\nVARIABLE x\nInit == x = One\n====\n",
    );
    const main = path.join(directory, "Main.tla");
    expect(await exportXml(request(main))).toMatchObject({
      ok: false,
      problems: [{ code: "SPC035", file: main }],
    });
    await writeFile(path.join(directory, "Helper.tla"), "---- MODULE Helper ----\nOne == 1\n====\n");
    expect(await exportXml(request(main))).toMatchObject({ ok: true });
  });

  it.each(
    quickSample(
      [
        ["BadSyntax", "SPC032", 6, 1],
        ["BadPrecedence", "SPC032", 5, 16],
        ["BadString", "SPC033", 4, 17],
        ["BadMeaning", "SPC034", 5, 13],
        ["BadLevel", "SPC034", 5, 9],
        ["BadName", "SPC036", undefined, undefined],
        // TLC 1.8 reports a file without a module as a syntax error.
        ["BadText", expect.stringMatching(/^SPC03[27]$/) as string, undefined, undefined],
      ] as const,
      3,
    ),
  )("rejects %s and reports the location", async (...[module, code, line, column]) => {
    const file = path.join(SPECS, `${module}.tla`);
    const result = await exportXml(request(file));
    const problems = result.ok ? [] : result.problems;
    expect(problems[0]).toMatchObject({ code, file, ...(line === undefined ? {} : { line, column }) });
    expect(exitCode([], problems)).toBe(65);
    expect(await readFile(path.join(root, "run", "sany.out"), "utf8")).toContain(module);
  });

  it("rejects a file that is missing or not a module", async () => {
    expect(await exportXml(request(path.join(root, "Absent.tla")))).toMatchObject({
      problems: [{ code: "SPC001" }],
    });
    expect(await exportXml(request(path.join(root, "x.cfg")))).toMatchObject({
      problems: [{ code: "SPC036" }],
    });
  });

  it("reports a SANY timeout as inconclusive", async () => {
    const result = await exportXml({
      ...request(path.join(SPECS, "Counter.tla")),
      parseTimeoutSeconds: 0.05,
    });
    expect(result).toMatchObject({ ok: false, problems: [{ code: "INC064" }] });
    expect(exitCode([], result.ok ? [] : result.problems)).toBe(EXIT_CODES.inconclusive);
  });
});
