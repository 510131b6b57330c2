import { chmodSync, lchownSync, mkdirSync, mkdtempSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { findAggregators } from "../../languages/java/maven.ts";
import { repositoryRoot } from "../../languages/repository.ts";
import { ignoredFileMessages, trustedFiles } from "./searchUpwards.ts";
import { loadModule } from "../spec/load/loadModule.ts";

const root = directoryForSuite();

const NAMES = ["settings.txt"];
const OTHER_USER = 54321;

/** Creates `parent/work` with files in `parent`. */
const createTree = (mode: number, files: Readonly<Record<string, string>> = { "settings.txt": "" }) => {
  const parent = path.join(mkdtempSync(path.join(root, "tree-")), "parent");
  const work = path.join(parent, "work");
  mkdirSync(work, { recursive: true });
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(path.dirname(path.join(parent, name)), { recursive: true });
    writeFileSync(path.join(parent, name), text);
  }
  chmodSync(parent, mode);
  return { parent, work, file: path.join(parent, "settings.txt") };
};

describe.skipIf(process.platform === "win32")("a shared parent", () => {
  test("is skipped, and its file is named", () => {
    const { parent, work, file } = createTree(0o1777, { "settings.txt": "", "../settings.txt": "" });
    expect(trustedFiles(work, NAMES)).toEqual([path.join(parent, "../settings.txt")]);
    expect(ignoredFileMessages(work, NAMES)).toEqual([expect.stringContaining(`${file} is ignored`)]);
    expect(trustedFiles(parent, NAMES)[0]).toBe(file);
    writeFileSync(path.join(work, "settings.txt"), "");
    expect(ignoredFileMessages(work, NAMES)).toEqual([]);
  });

  test("supplies no repository and no Maven build", () => {
    const files = { ".git": "", "pom.xml": "<module>work</module>" };
    const [own, shared] = [createTree(0o777, files), createTree(0o1777, files)];
    expect([repositoryRoot(own.work), findAggregators(own.work)]).toEqual([own.parent, [".."]]);
    expect([repositoryRoot(shared.work), findAggregators(shared.work)]).toEqual([shared.work, []]);
  });

  test.each<Record<string, string>>([
    { "tsconfig.json": '{ "compilerOptions": { "paths": { "tla-conformance/x": ["./other.js"] } } }' },
    {
      "node_modules/tla-conformance/package.json": "{}",
      "node_modules/tla-conformance/x.js": "exports.a = 1;",
    },
  ])("supplies no code for a module: %j", async (files) => {
    const module = { "work/a.ts": 'import { a } from "tla-conformance/x"; export default a;' };
    for (const mode of [0o755, 0o1777]) {
      const { work } = createTree(mode, { ...files, ...module, "other.js": "exports.a = 1;" });
      const loaded = await loadModule(path.join(work, "a.ts"), { code: "CFG060", repair: "" });
      expect(loaded.ok).toBe(mode === 0o755);
    }
  });
});

describe.skipIf(process.geteuid?.() !== 0)("another user's file", () => {
  test.each([
    [0o755, true],
    [0o777, false],
    [0o1777, false],
  ])("in a directory with the mode %d is trusted from inside: %s", (mode, isTrusted) => {
    const { parent, work, file } = createTree(mode);
    lchownSync(file, OTHER_USER, OTHER_USER);
    expect(trustedFiles(work, NAMES)).toEqual([]);
    expect(trustedFiles(parent, NAMES)).toEqual(isTrusted ? [file] : []);
  });

  test("is trusted in that user's checkout", () => {
    const { work, file } = createTree(0o755);
    for (const name of [work, file]) lchownSync(name, OTHER_USER, OTHER_USER);
    expect(trustedFiles(work, NAMES)).toEqual([file]);
  });

  test.each(["settings.txt", "target"])("is ignored as either end of a symbolic link: %s", (name) => {
    const { parent, work, file } = createTree(0o755, { target: "" });
    symlinkSync("target", file);
    lchownSync(path.join(parent, name), OTHER_USER, OTHER_USER);
    expect(trustedFiles(work, NAMES)).toEqual([]);
  });
});
