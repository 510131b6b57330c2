import { mkdir, readFile, writeFile } from "node:fs/promises";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { installedToolchain as toolchain } from "./fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { archiveOptions, createClassArchive } from "./classArchive.ts";
import { classPathOf, commonJavaArguments, runProgram } from "./program.ts";

const SPECS = path.join(import.meta.dirname, "fixtures", "specs");
const root = directoryForSuite();

const canArchive = toolchain.ok && toolchain.value.java.identity !== undefined;
const archive = toolchain.ok
  ? createClassArchive({ ...toolchain.value, env: process.env, directory: root })
  : undefined;

interface SanyOptions {
  readonly file?: string | undefined;
  readonly options?: readonly string[];
  readonly classPath?: readonly string[];
}

/** Runs SANY, and returns its output and the number of classes that the JVM loaded from the archive. */
const runSany = async ({ file, options = ["-XX:+UseParallelGC"], classPath = [] }: SanyOptions) => {
  if (!toolchain.ok) throw new Error("no toolchain");
  const { java, jar } = toolchain.value;
  const log = path.join(root, "classes.log");
  const { status, stdout, stderr } = await runProgram({
    file: java.path,
    args: [
      ...[
        ...options,
        ...archiveOptions(file),
        `-Xlog:class+load=info:file=${log}`,
        ...commonJavaArguments(java, root),
      ],
      ...["-cp", classPathOf(jar, classPath)],
      ...["tla2sany.xml.XMLExporter", "-I", SPECS, "-o", path.join(SPECS, "Counter.tla")],
    ],
    cwd: root,
  });
  const sharedLines = (await readFile(log, "utf8")).split("\n").filter((line) => line.includes("file (top)"));
  return { output: { status, stdout, stderr }, shared: sharedLines.length };
};

describe.skipIf(!canArchive)("a JVM with an archive of TLC's classes", () => {
  it(
    "loads classes from the archive, and produces the same output as without it",
    { tags: "slow" },
    async () => {
      const file = await archive?.ensureBuilt();
      const [withoutArchive, withArchive] = [await runSany({}), await runSany({ file })];
      expect(withArchive.output).toEqual(withoutArchive.output);
      expect(withoutArchive.shared).toBe(0);
      expect(withArchive.shared).toBeGreaterThan(100);
    },
  );

  it(
    "uses the archive with user classes on the class path, and with a different garbage collector",
    { tags: "nightly" },
    async () => {
      const file = await archive?.ensureBuilt();
      await mkdir(path.join(root, "user"));
      await writeFile(path.join(root, "user", "Mine.class"), "");
      const [withUserClasses, withSerialGc] = [
        await runSany({ file, classPath: [path.join(root, "user")] }),
        await runSany({ file, options: ["-XX:+UseSerialGC"] }),
      ];
      expect(withUserClasses.output).toEqual(withSerialGc.output);
      expect(Math.min(withUserClasses.shared, withSerialGc.shared)).toBeGreaterThan(100);
    },
  );

  it(
    "silently ignores an archive that is incompatible, corrupt or missing",
    { tags: "nightly" },
    async () => {
      const file = await archive?.ensureBuilt();
      const garbage = path.join(root, "garbage.jsa");
      await writeFile(garbage, "no archive at all ".repeat(1000));
      const baseline = await runSany({});
      const incompatibleOptions = ["-XX:+UseParallelGC", "-XX:-UseCompressedOops"];
      expect(await runSany({ file, options: incompatibleOptions })).toEqual(baseline);
      expect(await runSany({ file: garbage })).toEqual(baseline);
      expect(await runSany({ file: path.join(root, "gone.jsa") })).toEqual(baseline);
    },
  );
});
