import { writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, test } from "vitest";
import { NEWEST_TESTED_TLC } from "./advice.ts";
import { installedToolchain as toolchain } from "./fixtures/installedToolchain.ts";
import { openJarAt } from "./jar.ts";
import { withScratch } from "./shutdown.ts";
import { findSupportJar } from "./supportJar.ts";
import { findToolchain } from "./toolchain.ts";
import { readZip, writeZip, zipEntries } from "./zip.ts";

/** Uses a copy of TLC in which the last letter of each name is changed. */
const withRenamed = <T>(names: RegExp, use: (jar: string, cache: string) => Promise<T>): Promise<T> =>
  withScratch(async (directory) => {
    const filter = (name: string): boolean => /^(?:tlc2|tla2sany|pcal|util)\/.*\.class$/.test(name);
    const classes = await readZip(toolchain.ok ? toolchain.value.jar.path : "", {
      filter,
      maxBytes: Infinity,
    });
    const rename = (bytes: Buffer): Buffer =>
      Buffer.from(
        bytes.toString("latin1").replace(names, (name) => `${name.slice(0, -1)}_`),
        "latin1",
      );
    const jar = path.join(directory, "other.jar");
    await writeFile(
      jar,
      writeZip(new Map([...(classes ?? [])].map(([name, bytes]) => [name, rename(bytes)]))),
    );
    return use(jar, directory);
  });

describe("a build of TLC with other internals", () => {
  test("is refused, if a method or a class has another name", () =>
    withRenamed(/getInitStates|SetEnumValue/g, async (tla2tools, cache) => {
      const result = await findToolchain({ env: { ...process.env, XDG_CACHE_HOME: cache }, tla2tools });
      expect(result).toMatchObject({
        ok: false,
        problems: [{ code: "JAR009", repair: expect.stringContaining(NEWEST_TESTED_TLC) as string }],
      });
      const jar = await openJarAt(tla2tools, "option");
      const support = jar.ok ? await findSupportJar(jar.value, path.join(cache, "tla-conformance")) : null;
      for (const name of [/getInitStates$/, /SetEnumValue$/])
        expect(support?.missingMembers).toContainEqual(expect.stringMatching(name));
    }));

  test("does without an optimization whose class is missing", { tags: "slow" }, () =>
    withRenamed(/ObjLongTable/g, async (file, cache) => {
      const jar = await openJarAt(file, "option");
      const support = jar.ok ? await findSupportJar(jar.value, cache) : undefined;
      expect(support?.missingMembers).toEqual([]);
      const patched = await zipEntries(support?.path ?? "");
      expect(patched?.has("tlc2/tool/coverage/CostModelCreator.class")).toBe(false);
      expect(patched?.has("tlc2/value/impl/UnionValue.class")).toBe(true);
    }),
  );

  test("is refused, if a patch that every build needs has no method", { tags: "slow" }, () =>
    withRenamed(/branch/g, async (file, cache) => {
      const jar = await openJarAt(file, "option");
      expect(jar.ok && (await findSupportJar(jar.value, cache)).missingMembers).toEqual([
        "tlc2.util.Context.branch",
      ]);
    }),
  );

  test("only loses the resident JVM if nothing else needs the member", { tags: "nightly" }, () =>
    withRenamed(/handleParameters/g, async (file, cache) => {
      const jar = await openJarAt(file, "option");
      expect(jar.ok && (await findSupportJar(jar.value, cache))).toMatchObject({
        missingMembers: [],
        missingForResident: ["tlc2.TLC.handleParameters"],
      });
    }),
  );
});
