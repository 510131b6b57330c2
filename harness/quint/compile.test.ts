import { once } from "node:events";
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { setTimeout } from "node:timers/promises";
import { afterAll, describe, expect, it, onTestFinished, vi } from "vitest";
import { startHost } from "../common/threads.ts";
import { createParseCache } from "../tlc/cache/parseCache.ts";
import { openStore, type Store } from "../tlc/cache/store.ts";
import type { ParseLimits } from "../tlc/parseLimits.ts";
import { compileQuint } from "./compile.ts";
import { findQuint } from "./findQuint.ts";

const directory = mkdtempSync(path.join(os.tmpdir(), "quint-"));
afterAll(() => rmSync(directory, { recursive: true, force: true }));

const write = (name: string, text: string): string => {
  const file = path.join(directory, name);
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(file, text);
  return file;
};

describe("findQuint", () => {
  it("gives the install command if the package is missing or too old", () => {
    const refusal = (text: string) => ({
      problems: [
        {
          code: "SPC092",
          message: expect.stringContaining(text) as unknown,
          repair: "Run npm install --save-dev @informalsystems/quint@0.35",
        },
      ],
    });
    expect(findQuint("a.qnt", [])).toMatchObject(refusal("not installed"));
    write("old/node_modules/@informalsystems/quint/package.json", '{"version":"0.22.4"}');
    expect(findQuint("a.qnt", [path.join(directory, "old")])).toMatchObject(refusal("0.22.4"));
  });
});

describe("compileQuint", () => {
  it("names a newer version of Quint as a possible cause of a failure", async () => {
    const manifest = write("new/node_modules/@informalsystems/quint/package.json", '{"version":"0.36.0"}');
    const cwd = vi.spyOn(process, "cwd").mockReturnValue(path.dirname(manifest));
    onTestFinished(() => cwd.mockRestore());
    expect(await compileQuint(write("new/a.qnt", "module a {}"), {})).toMatchObject({
      problems: [
        { code: "SPC094" },
        { code: "SPC092", message: expect.stringContaining("0.36.0") as unknown },
      ],
    });
  });

  it(
    "compiles again only if an imported file changes, and locates the errors that Quint reports or skips",
    { timeout: 120_000 },
    async () => {
      const library = write("limits.qnt", "module limits {\r\n  pure val MAX = = 3\r\n}");
      const spec = write(
        "counter.qnt",
        `module counter {
        import limits.* from "./limits"
        var n: int
        action init = n' = 0
        action step = n' = (n + 1) % MAX
      }`,
      );
      const limits = { maxEntries: 10, maxTotalBytes: 1e6, maxEntryBytes: 1e6, isSharded: false };
      const store = await openStore(path.join(directory, "cache"), limits);
      const put = vi.fn<Store["put"]>(store.put);
      const cache = createParseCache({ ...store, put }, "tool");
      const first = await compileQuint(spec, {}, { cache });
      expect(first).toMatchObject({
        value: { moduleName: "counter", warnings: [{ code: "SPC096", file: library, line: 2 }] },
      });
      expect(await compileQuint(spec, {}, { cache })).toEqual(first);
      expect(put).toHaveBeenCalledOnce();
      writeFileSync(library, 'module limits {\n  pure val MAX = 3 + "a"\n}');
      const changed = await compileQuint(spec, {}, { cache });
      expect(!changed.ok && changed.problems[0]).toMatchObject({ code: "SPC093", file: library, line: 2 });
    },
  );
});

describe("a long compilation", () => {
  /** Compiles with a Quint whose type checker never returns. Its version is not to be blamed for a stop. */
  const compileForever = (limits: ParseLimits) => {
    const manifest = write("slow/node_modules/@informalsystems/quint/package.json", '{"version":"0.36.0"}');
    write(
      "slow/node_modules/@informalsystems/quint/dist/src/cliCommands.js",
      "exports.load = exports.parse = () => ({ isLeft: () => false }); exports.typecheck = () => { for (;;); };",
    );
    const cwd = vi.spyOn(process, "cwd").mockReturnValue(path.dirname(manifest));
    onTestFinished(() => cwd.mockRestore());
    return compileQuint(write("slow/a.qnt", "module a {}"), {}, limits);
  };

  it("shows its stage until it is interrupted", { timeout: 120_000 }, async () => {
    vi.useFakeTimers({ toFake: ["setInterval", "clearInterval"] });
    onTestFinished(() => void vi.useRealTimers());
    const controller = new AbortController();
    const progress = (text: string): void => {
      if (text === "compiling a.qnt: checking types") controller.abort();
    };
    const result = compileForever({ signal: controller.signal, progress });
    while (!controller.signal.aborted) {
      await setTimeout(10);
      vi.advanceTimersToNextTimer();
    }
    expect(await result).toMatchObject({ problems: [{ code: "INC061" }] });
    expect(vi.getTimerCount()).toBe(0);
  });

  it.each([
    ["INC061", { signal: AbortSignal.abort() }],
    ["INC064", { parseTimeoutSeconds: 0.001 }],
  ])("is inconclusive (%s) if it is stopped", async (code, limits) => {
    expect(await compileForever(limits)).toMatchObject({ problems: [{ code }] });
  });
});

describe("the main module and the invariants", { timeout: 120_000 }, () => {
  const LOCK = `module lock {
    const N: int
    var n: int
    pure val isLarge = N > 1
    val isFree = n < N
    val successor = n + 1
    val isBounded = n <= N
    val isPositive = n >= 0
    action init = n' = 0
    action step = all { isFree, n' = successor }
  }`;
  const instance = (name: string): string => `module ${name} { import lock(N = 2).* }`;

  it("names the modules that set the constants", { tags: "slow" }, async () => {
    const spec = write(
      "two/lock.qnt",
      [LOCK, instance("small"), instance("large"), "module other {}"].join("\n"),
    );
    expect(await compileQuint(spec, {})).toMatchObject({
      problems: [
        { code: "SPC090", repair: expect.stringContaining("--main small or --main large ") as unknown },
      ],
    });
  });

  it.each([
    ["none/lock.qnt", LOCK, "module small { import lock(N = ...).* }"],
    ["misnamed.qnt", LOCK + instance("small"), "with --main small ("],
    ["types.qnt", `module types {} ${LOCK} ${instance("small")}`, "with --main small ("],
  ])("says how to choose a module of %s", { tags: "nightly" }, async (file, text, advice) => {
    expect(await compileQuint(write(file, text), {})).toMatchObject({
      problems: [{ repair: expect.stringContaining(advice) as unknown }],
    });
  });

  it(
    "lists the Boolean vals of the state that are neither guards nor invariants",
    { tags: "slow" },
    async () => {
      const spec = write("one/lock.qnt", LOCK + instance("small"));
      expect(await compileQuint(spec, { main: "small", invariants: ["isPositive"] })).toMatchObject({
        value: { uncheckedVals: ["isBounded"] },
      });
    },
  );
});

describe("quintHost", () => {
  it("attributes an exception in one of Quint's stages to Quint", { timeout: 120_000 }, async () => {
    write("crash/dist/src/cliCommands.js", 'exports.load = () => { throw new Error("cannot flatten"); };');
    const workerData = { file: "a.qnt", packageDirectory: path.join(directory, "crash"), options: {} };
    expect(await once(startHost("quintHost", import.meta.url, { workerData }), "message")).toMatchObject([
      { problems: [{ code: "SPC093", message: expect.stringContaining("cannot flatten") as unknown }] },
    ]);
  });
});
