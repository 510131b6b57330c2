import {
  chmodSync,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  statSync,
  writeFileSync,
} from "node:fs";
import { createRequire } from "node:module";
import path from "node:path";
import { Script } from "node:vm";
import { afterEach, expect, test, vi } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { setV8Flag } from "../../common/heapGrowth.ts";
import { requireWithCodeCache } from "./codeCache.ts";

const root = directoryForSuite();

afterEach(() => vi.restoreAllMocks());

/** Returns a module with a cache of its own. `load` returns its answer, and whether V8 has accepted cached code. */
const createModule = (name: string) => {
  const file = path.join(root, `${name}.cjs`);
  const directory = path.join(root, name);
  const write = (answer: number): void => writeFileSync(file, `exports.answer = () => ${answer}; // ${name}`);
  const run = vi.spyOn(Script.prototype, "runInThisContext");
  const load = (occasion = "start", use = "check") => {
    const { exports, save } = requireWithCodeCache(file, use, directory);
    const answer = (exports as { readonly answer: () => number }).answer();
    save(occasion);
    return { answer, isCached: (run.mock.contexts.at(-1) as Script).cachedDataRejected === false };
  };
  write(1);
  return {
    file,
    directory,
    write,
    load,
    cacheFile: () => path.join(directory, readdirSync(directory)[0] ?? ""),
  };
};

test("a module is compiled once, and require returns the same exports", () => {
  const { file, directory, load } = createModule("once");
  expect([load(), load()]).toEqual([false, true].map((isCached) => ({ answer: 1, isCached })));
  const { exports } = requireWithCodeCache(file, "check", directory);
  expect(createRequire(file)(file)).toBe(exports);
});

test("the code is saved once for each occasion", () => {
  const { load } = createModule("occasions");
  const serialize = vi.spyOn(Script.prototype, "createCachedData");
  for (const occasion of ["exit 0", "exit 1", "exit 0", "exit 1"]) load(occasion);
  expect(serialize).toHaveBeenCalledTimes(2);
});

test("no code is saved under other flags of V8, because the next start would reject it", () => {
  const { file, directory } = createModule("flags");
  const { save } = requireWithCodeCache(file, "check", directory);
  setV8Flag("--heap-growing-percent=41");
  save("exit 0");
  expect(existsSync(directory)).toBe(false);
});

test("an edit that keeps the length of the source is not missed", () => {
  const { load, write } = createModule("edited");
  load();
  write(2);
  expect(load()).toEqual({ answer: 2, isCached: false });
});

test.for([0, 2, 40, -1])("a file that is cut at byte %i is replaced", (length) => {
  const { load, cacheFile } = createModule(`cut${length}`);
  load();
  writeFileSync(cacheFile(), readFileSync(cacheFile()).subarray(0, length));
  expect([load().isCached, load().isCached]).toEqual([false, true]);
});

test.skipIf(process.platform === "win32")("code that another user may have written is not used", () => {
  const { directory, load, cacheFile } = createModule("shared");
  load();
  expect([directory, cacheFile()].map((file) => statSync(file).mode & 0o777)).toEqual([0o700, 0o600]);
  chmodSync(cacheFile(), 0o620);
  expect([load().isCached, load().isCached]).toEqual([false, true]);
  chmodSync(directory, 0o703);
  expect([load().isCached, load().isCached]).toEqual([false, false]);
  chmodSync(directory, 0o700);
  vi.spyOn(process as Required<typeof process>, "geteuid").mockReturnValue(statSync(directory).uid + 1);
  expect(load().isCached).toBe(false);
});

test("the number of files is limited", () => {
  const { directory, load } = createModule("many");
  mkdirSync(directory, 0o700);
  for (let use = 0; use < 40; use += 1) load("start", `use${use}`);
  expect(readdirSync(directory)).toHaveLength(32);
});

test("a module loads without a cache directory", () => {
  const { file } = createModule("uncached");
  const directory = path.join(root, "missing", "code");
  requireWithCodeCache(file, "check", directory).save("start");
  expect(existsSync(path.dirname(directory))).toBe(false);
});
