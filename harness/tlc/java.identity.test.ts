import { appendFileSync, mkdirSync, readdirSync, rmSync, utimesSync, writeFileSync } from "node:fs";
import path from "node:path";
import { beforeEach, expect, it } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { writeScript } from "./fixtures/fakes.ts";
import { findJava, javaIdentity } from "./java.ts";

let root = "";
const tempPath = (name: string): string => path.join(root, name);
beforeEach(() => {
  root = directoryForTest();
  for (const directory of ["jdk/bin", "jdk/lib/server"]) mkdirSync(tempPath(directory), { recursive: true });
  // This file looks like a binary rather than a script, but it cannot run and print a version.
  writeFileSync(tempPath("jdk/bin/java"), Buffer.from([0x7f, 0x45, 0x4c, 0x46]), { mode: 0o755 });
  writeFileSync(tempPath("jdk/lib/server/libjvm.so"), "jvm");
  writeFileSync(tempPath("jdk/release"), 'JAVA_VERSION="25.0.1"\n');
});

const identity = (env: Record<string, string> = {}) => javaIdentity(tempPath("jdk/bin/java"), env);

it("javaIdentity is stable while the installation is unchanged, and differs after any change", async () => {
  const identities = [await identity()];
  expect(await identity()).toBe(identities[0]);
  for (const change of [
    () => appendFileSync(tempPath("jdk/release"), "#"),
    () => appendFileSync(tempPath("jdk/lib/server/libjvm.so"), "#"),
    () => utimesSync(tempPath("jdk/bin/java"), 1, 1),
    () => writeFileSync(tempPath("jdk/lib/modules"), ""),
  ]) {
    change();
    identities.push(await identity());
  }
  identities.push(await identity({ JAVA_TOOL_OPTIONS: "-Dx=1" }), await identity({ _JAVA_OPTIONS: "-Dx=2" }));
  expect(identities).not.toContain(undefined);
  expect(new Set(identities).size).toBe(identities.length);
});

it("javaIdentity is undefined for a script, a launcher without a JDK's files, and a missing executable", async () => {
  rmSync(tempPath("jdk/release"));
  expect(await identity()).toBeDefined();
  rmSync(tempPath("jdk/lib"), { recursive: true });
  expect(await identity()).toBeUndefined();
  writeFileSync(tempPath("jdk/release"), "");
  rmSync(tempPath("jdk/bin/java"));
  expect(await identity()).toBeUndefined();
  await writeScript(tempPath("jdk/bin"), "java", ["exit 0"]);
  expect(await identity()).toBeUndefined();
});

it("findJava uses a valid cached version instead of running java, unless the cache is ignored", async () => {
  const env = { JAVA_HOME: tempPath("jdk"), PATH: "" };
  const result = await findJava(env, { directory: tempPath("cache"), ignoreCache: false });
  expect(result.ok ? "" : result.problems[0]?.message).toContain("did not print a version");
  expect(readdirSync(root)).not.toContain("cache");
  const id = (await javaIdentity(tempPath("jdk/bin/java"), env)) ?? "";
  const cacheFile = tempPath(`cache/java-${id}.json`);
  mkdirSync(tempPath("cache"));
  writeFileSync(cacheFile, '{"major":25,"version":"25.0.1"}');
  const java = { path: tempPath("jdk/bin/java"), identity: id, major: 25, version: "25.0.1" };
  expect(await findJava(env, { directory: tempPath("cache"), ignoreCache: false })).toEqual({
    ok: true,
    value: java,
  });
  expect((await findJava(env, { directory: tempPath("cache"), ignoreCache: true })).ok).toBe(false);
  for (const invalidEntry of ["{", "[]", '{"major":8,"version":"1.8"}', '{"major":25}']) {
    writeFileSync(cacheFile, invalidEntry);
    expect([
      invalidEntry,
      (await findJava(env, { directory: tempPath("cache"), ignoreCache: false })).ok,
    ]).toEqual([invalidEntry, false]);
  }
});

it("a launcher has the identity of the JVM that it starts now, with the properties that it sets", async () => {
  await writeScript(tempPath("bin"), "java", [
    `printf '    java.home = %s\\n    %s\\nopenjdk version "25.0.1"\\n' "$CHOSEN" "$PROPERTY" >&2`,
  ]);
  const identityWith = async (variables = {}) => {
    const env = { PATH: tempPath("bin"), CHOSEN: tempPath("jdk"), ...variables };
    const result = await findJava(env, { directory: tempPath("cache"), ignoreCache: false });
    expect(result).toMatchObject({ value: { path: tempPath("bin/java"), major: 25 } });
    return result.ok ? result.value.identity : undefined;
  };
  const identities = [await identityWith(), await identityWith({ PROPERTY: "x = 1" })];
  expect(await identityWith()).toBe(identities[0]);
  appendFileSync(tempPath("jdk/release"), "#");
  identities.push(await identityWith());
  expect(new Set([undefined, ...identities]).size).toBe(4);
  expect(await identityWith({ CHOSEN: tempPath("in a container") })).toBeUndefined();
  expect(await identityWith({ PROPERTY: "TLA-Library = /modules" })).toBeUndefined();
});
