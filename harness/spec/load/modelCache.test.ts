import { readdirSync, truncateSync, writeFileSync } from "node:fs";
import { appendFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { beforeEach, describe, expect, it, onTestFinished, vi } from "vitest";
import { directoryForTest } from "../../../traces/fixtures/temporaryDirectory.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { readModules } from "./modules.ts";
import type { ModelSource } from "./loadModel.ts";
import type { Definition, SpecModel } from "../syntax/expression.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import { createModelCache } from "./modelCache.ts";
import { openStore } from "../../tlc/cache/store.ts";

let root = "";
let parseCount = 0;
let onParse = (): void => undefined;
beforeEach(() => {
  root = directoryForTest();
  parseCount = 0;
  onParse = () => undefined;
  writeFileSync(tempPath("Root.tla"), "---- MODULE Root ----\nEXTENDS Naturals, Other\n====");
  writeFileSync(tempPath("Other.tla"), "---- MODULE Other ----\n====");
});

const tempPath = (name: string): string => path.join(root, name);
const definition = { uid: "7", name: "Next" } as Definition;
const model: SpecModel = {
  rootModule: "Root",
  modules: ["Conf_View", "Naturals", "Other", "Root"],
  theoremInvariants: ["Inv"],
  visibleByModule: new Map(),
  constants: [],
  variables: [],
  local: new Map(),
  parameters: new Map(),
  definitions: new Map([["7", definition]]),
  exported: new Map([["Next", definition]]),
};
let parseResult: Result<SpecModel> = success(model);

/** Opens a new cache instance on the same directory, as a new process would. */
const openCache = async (tool = "tool") => {
  const limits = { maxEntries: 100, maxTotalBytes: 1e6, maxEntryBytes: 1e6, isSharded: false };
  const store = await openStore(tempPath("cache"), limits);
  const parse = (): Promise<Result<SpecModel>> => {
    parseCount += 1;
    onParse();
    return Promise.resolve(parseResult);
  };
  return { ...createModelCache(store, tool, parse), problems: store.problems };
};
const source = async (): Promise<ModelSource> => {
  const modules = await readModules(tempPath("Root.tla"));
  if (!modules.ok) throw new Error("cannot read the modules");
  const files = { specFile: tempPath("Root.tla"), cfgFile: tempPath("Root.cfg"), modules: modules.value };
  return { ...files, runDir: tempPath("run"), toolchain: {} as Toolchain };
};
const load = async (tool?: string) => {
  const cache = await openCache(tool);
  const modelSource = await source();
  return {
    loaded: await cache.load(modelSource),
    version: cache.versionOf(modelSource.modules),
    problems: cache.problems(),
  };
};

beforeEach(() => {
  parseResult = success(model);
});

describe("the model of a spec", () => {
  it("is parsed once and restored from the cache unchanged, with shared references intact", async () => {
    const first = await load();
    const second = await load();
    expect(parseCount).toBe(1);
    expect(second.loaded).toEqual(first.loaded);
    if (!second.loaded.ok) throw new Error("cannot load the model");
    const { definitions, exported } = second.loaded.value;
    expect(exported.get("Next")).toBe(definitions.get("7"));
    expect(second.version?.files).toEqual(first.version?.files);
    expect(second.version?.files.map(({ module, digest }) => [module, digest === null])).toEqual([
      ["Naturals", true],
      ["Other", false],
      ["Root", false],
    ]);
    await load("another tool");
    expect(parseCount).toBe(2);
  });

  it.each<[string, () => Promise<void>]>([
    ["the root module", () => appendFile(tempPath("Root.tla"), "\n")],
    ["a module that it extends", () => appendFile(tempPath("Other.tla"), "\n")],
    ["a new module that shadows a standard module", () => writeFile(tempPath("Naturals.tla"), "")],
  ])("is parsed again after a change to %s", async (_name, change) => {
    const before = await load();
    await change();
    const after = await load();
    await load();
    expect(parseCount).toBe(2);
    expect(after.version?.files).not.toEqual(before.version?.files);
  });

  it("is not parsed again after a change to a module that it does not use", async () => {
    await load();
    await writeFile(tempPath("Third.tla"), "");
    await load();
    expect(parseCount).toBe(1);
  });

  it.each(["Json", "IOUtils", "Randomization", "Nobody"])(
    "is cached without its results if it uses %s, which may read files or the clock",
    async (name) => {
      parseResult = success({ ...model, modules: [...model.modules, name] });
      expect([(await load()).version, (await load()).version]).toEqual([undefined, undefined]);
      expect(parseCount).toBe(1);
    },
  );

  it("is parsed every time if a JVM property adds a directory of modules", async () => {
    await load();
    vi.stubEnv("JAVA_TOOL_OPTIONS", "-DTLA-Library=modules");
    onTestFinished(() => void vi.unstubAllEnvs());
    await load();
    await load();
    expect(parseCount).toBe(3);
  });

  it("is parsed once for concurrent loads, which each get their own problems", async () => {
    const modelSource = await source();
    const loadTwice = async (tool: string) => {
      const cache = await openCache(tool);
      return Promise.all([cache.load(modelSource), cache.load(modelSource)]);
    };
    expect([await loadTwice("tool"), parseCount]).toEqual([[parseResult, parseResult], 1]);
    parseResult = failure({ code: "SPC030", message: "" });
    expect([await loadTwice("another tool"), parseCount]).toEqual([[parseResult, parseResult], 3]);
  });

  it("is not parsed again by a command that has reached the time limit, but by the next command", async () => {
    parseResult = failure({ code: "INC064", message: "" });
    const cache = await openCache();
    await cache.load(await source());
    expect([await cache.load(await source()), parseCount]).toEqual([parseResult, 1]);
    await load();
    expect(parseCount).toBe(2);
  });

  it("is loaded although it is too deep to be stored", async () => {
    let body = {};
    for (let depth = 0; depth < 100_000; depth += 1) body = { body };
    parseResult = success({ ...model, local: new Map([["Deep", body as Definition]]) });
    expect((await load()).loaded.ok).toBe(true);
  });

  it("is cached if only its compressed form fits into an entry", async () => {
    const theoremInvariants = Array.from({ length: 200_000 }, (_, index) => `Invariant${index % 100}`);
    parseResult = success({ ...model, theoremInvariants });
    await load();
    await load();
    expect(parseCount).toBe(1);
  });

  it.each([
    ["JavaTime", false],
    ['TLCGet("duration")', false],
    ["TLCGet(Key)", false],
    ['TLCGet( "level") + TLCGet( 1)', true],
  ])("with %s, results may be cached: %s", async (text, isCached) => {
    writeFileSync(tempPath("Other.tla"), text);
    expect((await load()).version !== undefined).toBe(isCached);
  });

  it("is cached under the old version if a module changes during parsing", async () => {
    const before = await load();
    parseResult = success({ ...model, theoremInvariants: [] });
    onParse = () => writeFileSync(tempPath("Other.tla"), "changed");
    await load("another tool");
    onParse = () => undefined;
    expect((await load("another tool")).version).not.toEqual(before.version);
    expect(parseCount).toBe(3);
  });

  it("is parsed every time if it has problems", async () => {
    parseResult = failure({ code: "SPC030", message: "" });
    expect([await load(), await load()].map(({ loaded }) => loaded)).toEqual([parseResult, parseResult]);
    expect(parseCount).toBe(2);
  });

  it("is parsed again, with a warning, if its cache entry is corrupt", async () => {
    await load();
    const [name = ""] = readdirSync(tempPath("cache"));
    truncateSync(tempPath(`cache/${name}`), 250);
    const { loaded, problems } = await load();
    expect([loaded, parseCount, problems.map(({ code }) => code)]).toEqual([parseResult, 2, ["CAC001"]]);
  });
});
