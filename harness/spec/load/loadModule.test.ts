import { mkdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { loadModule } from "./loadModule.ts";

const root = directoryForSuite();

const load = (name: string, text: string, limitMs?: number) => {
  const file = path.join(root, name);
  writeFileSync(file, text);
  return loadModule(file, { code: "CFG060", repair: "Fix it." }, limitMs);
};

describe("loadModule", () => {
  it.each(["a.mjs", "a.ts"])("loads the default export of %s", async (name) => {
    expect(await load(name, "export default { spec: 'S.tla' };")).toEqual({
      ok: true,
      value: { spec: "S.tla" },
    });
  });

  it.each([
    ["throws", "throw new Error('no database');", "no database"],
    ["has no default export", "export const spec = 'S.tla';", "no default export"],
    [
      "takes too long to load",
      "await new Promise((resolve) => setTimeout(resolve, 60_000)); export default 1;",
      "did not finish loading within 2 s",
    ],
  ])("reports a module that %s", async (_, text, message) => {
    // Only this test uses a short time limit, because loading TypeScript can take seconds on a busy machine.
    const result = await load(`${message.replaceAll(/\W/g, "")}.mjs`, text, 2000);
    expect(result).toMatchObject({ ok: false, problems: [{ code: "CFG060" }] });
    expect(result.ok ? "" : result.problems[0]?.message).toContain(message);
  });
});

describe("TypeScript written for a compiler or bundler", () => {
  const project = {
    "util.ts": "export const where: string = 'here';",
    "src/lock.ts": `import { where } from "../util";
      export interface Options { readonly name: string }
      export enum Mode { Free = "free" }
      export namespace Names { export const nobody = "Nobody"; }
      export class Lock { constructor(readonly holder = Names.nobody, readonly at = where, readonly mode = Mode.Free) {} }`,
    "driver.ts": `import { Lock, Options } from "./src/lock.js";
      import { Lock as Same } from "~/lock";
      const options: Options = await Promise.resolve({ name: "a" });
      export default { ...new Lock(), isSame: Lock === Same, ...options };`,
    "driver.mjs": `import { Lock } from "./src/lock.ts";
      export default { ...new Lock(), isSame: true, name: "a" };`,
    "tsconfig.json": '{ "compilerOptions": { "paths": { "~/*": ["./src/*"] } } }',
  };
  const expected = { holder: "Nobody", at: "here", mode: "free", isSame: true, name: "a" };

  it.each(["module", "commonjs"])("is loaded in a package of type %s", async (type) => {
    const directory = path.join(root, type);
    mkdirSync(path.join(directory, "src"), { recursive: true });
    for (const [name, text] of Object.entries({ ...project, "package.json": JSON.stringify({ type }) }))
      writeFileSync(path.join(directory, name), text);
    for (const name of ["driver.ts", "driver.mjs"])
      expect(await load(path.join(type, name), project[name as keyof typeof project])).toEqual({
        ok: true,
        value: expected,
      });
  });

  it("does not require a package that only tsconfig.json refers to", async () => {
    mkdirSync(path.join(root, "extends"));
    writeFileSync(
      path.join(root, "extends", "tsconfig.json"),
      '{ "extends": "@tsconfig/none/tsconfig.json" }',
    );
    expect(await load("extends/a.ts", "export default 1 as number;")).toEqual({ ok: true, value: 1 });
  });
});
