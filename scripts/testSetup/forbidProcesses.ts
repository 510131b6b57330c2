import { syncBuiltinESMExports } from "node:module";
import { beforeAll } from "vitest";

// Keeps the project `unit` quick. A file fails after its tests, because the code under test could catch an error.

const childProcess = process.getBuiltinModule("node:child_process");

const FUNCTIONS = ["spawn", "spawnSync", "exec", "execSync", "execFile", "execFileSync", "fork"] as const;

beforeAll(() => {
  const programs = new Set<unknown>();
  const originals = FUNCTIONS.map((name) => [name, childProcess[name]] as const);
  const apply = (start: (...args: never[]) => unknown, _: unknown, args: never[]): unknown => {
    programs.add(args[0]);
    return start(...args);
  };
  install(originals.map(([name, start]) => [name, new Proxy(start, { apply })]));
  return () => {
    install(originals);
    if (programs.size > 0)
      throw new Error(
        `This file starts ${[...programs].join(", ")}. List it in scripts/testSetup/processTests.ts.`,
      );
  };
});

const install = (functions: readonly (readonly [string, unknown])[]): void => {
  Object.assign(childProcess, Object.fromEntries(functions));
  syncBuiltinESMExports();
};
