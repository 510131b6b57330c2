import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { FAKE_SUPPORT_JAR } from "../../tlc/fixtures/fakes.ts";
import os from "node:os";
import path from "node:path";
import { expect, test } from "vitest";
import { type Declarations, type DeclaredSpec, NO_DECLARATIONS } from "./declarations.ts";
import { parseCfg } from "./cfg.ts";
import { contextKey, specDigests, toolKey, type VerdictOptions, type SpecVersion } from "./modelCache.ts";
import { toolDigest } from "../../tlc/cache/toolDigest.ts";

const java = { path: "/bin/java", version: "17.0.1", major: 17, identity: "id" };
const jar = { path: "/t.jar", sha256: "aa", source: "option" as const, support: FAKE_SUPPORT_JAR };

test("toolKey depends on the tool's code, the jar's contents, and the JVM with its options", () => {
  const key = (digest: string, overrides: object = {}, env: Record<string, string> = {}): string =>
    toolKey(digest, { java, jar, ...overrides }, env);
  const unidentifiedJava = { path: "/bin/java", version: "17.0.1", major: 17 };
  const keys = [
    key("program"),
    key("other"),
    key("program", { jar: { ...jar, support: { ...FAKE_SUPPORT_JAR, digest: "bb" } } }),
    key("program", { java: { ...java, identity: "other" } }),
    key("program", { java: unidentifiedJava }),
    key("program", { java: { ...unidentifiedJava, path: "/other" } }),
    key("program", { java: { ...unidentifiedJava, version: "21" } }),
    key("program", { java: unidentifiedJava }, { JAVA_TOOL_OPTIONS: "-Dx=1" }),
  ];
  expect(new Set(keys).size).toBe(keys.length);
  expect(key("program", { jar: { ...jar, path: "/elsewhere.jar" } })).toBe(keys[0]);
});

const cfg = (text: string, file = "a.cfg") => {
  const parsed = parseCfg(file, text);
  if (!parsed.ok) throw new Error(text);
  return parsed.value;
};
const version: SpecVersion = { root: "M", files: [{ module: "M", digest: "1" }] };
const declarations = (overrides: Partial<Declarations>): Declarations => ({
  silent: [],
  compose: new Map(),
  ...overrides,
});

interface Overrides {
  readonly tool?: string;
  readonly spec?: Partial<DeclaredSpec>;
  readonly version?: Partial<SpecVersion>;
  readonly options?: Partial<VerdictOptions>;
}

const context = (overrides: Overrides = {}): string =>
  contextKey(
    overrides.tool ?? "tool",
    {
      spec: { cfg: cfg("INIT I\nNEXT N"), ...overrides.spec } as DeclaredSpec,
      declarations: overrides.spec?.declarations ?? NO_DECLARATIONS,
      version: { ...version, ...overrides.version },
    },
    { coverage: false, ...overrides.options },
  );

test("contextKey depends on every input to a verdict except the trace", () => {
  const step = { action: "A" };
  const keys = [
    context(),
    context({ tool: "other" }),
    context({ spec: { cfg: cfg("INIT I\nNEXT N\nINVARIANT Inv") } }),
    context({ spec: { cfg: cfg("INIT I\nNEXT N\nCONSTANT C = 1") } }),
    context({ spec: { cfg: cfg("INIT I\nNEXT N\nCONSTANT C = 2") } }),
    context({ spec: { declarations: declarations({ silent: ["A"] }) } }),
    context({ spec: { declarations: declarations({ silent: ["A"], maxSilent: 3 }) } }),
    context({ spec: { declarations: declarations({ compose: new Map([["E", [step, step]]]) }) } }),
    context({ spec: { declarations: declarations({ compose: new Map([["E", [step]]]) }) } }),
    context({ version: { root: "N" } }),
    context({ version: { files: [{ module: "M", digest: "2" }] } }),
    context({ version: { files: [{ module: "M", digest: null }] } }),
    context({ version: { files: [...version.files, { module: "Naturals", digest: null }] } }),
    context({ options: { coverage: true } }),
    context({ options: { includeLikelyCauses: false } }),
    context({ options: { reasons: "eventOnly" } }),
  ];
  expect(new Set(keys).size).toBe(keys.length);
});

test("contextKey does not depend on file locations or on empty declarations", () => {
  const keys = [
    context({ spec: { cfg: cfg("INIT I\nNEXT N", "elsewhere/b.cfg") } }),
    context({ spec: { declarations: declarations({}) } }),
  ];
  expect(new Set([...keys, context()]).size).toBe(1);
});

test("toolDigest covers the tool's code, but not its tests, fixtures or documentation", () => {
  const root = mkdtempSync(path.join(os.tmpdir(), "tool-"));
  try {
    for (const directory of ["harness/check/fixtures", "traces"])
      mkdirSync(path.join(root, directory), { recursive: true });
    const digestWith = (file: string, text: string): string => {
      writeFileSync(path.join(root, file), text);
      return toolDigest(root);
    };
    const first = digestWith("harness/check/a.js", "1");
    const digests = [
      first,
      digestWith("harness/check/a.js", "2"),
      digestWith("harness/b.ts", "1"),
      digestWith("traces/c.js", "1"),
      digestWith("traces/d.js", "1"),
    ];
    expect(new Set(digests).size).toBe(digests.length);
    const last = digests.at(-1);
    expect(digestWith("harness/check/a.test.js", "1")).toBe(last);
    expect(digestWith("harness/check/fixtures/a.js", "1")).toBe(last);
    expect(digestWith("harness/check/notes.md", "1")).toBe(last);
  } finally {
    rmSync(root, { recursive: true, force: true });
  }
  expect(toolDigest()).toMatch(/^[0-9a-f]{64}$/);
});

test("the digest that shards compare ignores the picks that a composed event omits", () => {
  const digestsOf = (step: object) =>
    specDigests({
      modules: { root: "M", byName: new Map() },
      declarations: declarations({ compose: new Map([["Both", [{ action: "Take", args: {}, ...step }]]]) }),
    } as unknown as DeclaredSpec);
  expect(digestsOf({ omittedPicks: ["m"] })).toEqual(digestsOf({}));
  expect(digestsOf({ args: { m: "m" } })).not.toEqual(digestsOf({}));
});
