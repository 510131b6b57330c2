import { existsSync, rmSync } from "node:fs";
import { readdir, readFile, utimes, writeFile } from "node:fs/promises";
import path from "node:path";
import { beforeEach, describe, expect, it } from "vitest";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import { archiveDirectory, archiveOptions, createClassArchive, type Installation } from "./classArchive.ts";
import { FAKE_SUPPORT_JAR, writeScript } from "./fixtures/fakes.ts";
import { awaitBackgroundTasks } from "./shutdown.ts";

let root = "";
beforeEach(() => {
  root = directoryForTest();
});

/**
 * Creates an installation with a fake `java` that logs each start and then runs `lines`. In those lines,
 * `$archive` is the file to write.
 */
const fakeInstallation = async (lines: readonly string[], overrides: Partial<Installation["java"]> = {}) => {
  const java = await writeScript(root, "java", [
    `echo start >>'${root}/starts'`,
    `for word; do case "$word" in -XX:ArchiveClassesAtExit=*) archive="\${word#*=}";; esac; done`,
    ...lines,
  ]);
  return {
    java: { path: java, version: "25.0.1", major: 25, identity: "a", ...overrides },
    jar: {
      path: path.join(root, "tlc.jar"),
      sha256: "b",
      source: "option" as const,
      support: FAKE_SUPPORT_JAR,
    },
    env: process.env,
    directory: path.join(root, "cache"),
  };
};

const countStarts = async (): Promise<number> =>
  existsSync(path.join(root, "starts"))
    ? (await readFile(path.join(root, "starts"), "utf8")).trim().split("\n").length
    : 0;

describe("the class archive", () => {
  it("is built once and reused by later commands", async () => {
    const installation = await fakeInstallation([`printf 'all classes' >"$archive"`]);
    const first = createClassArchive(installation);
    expect(await first.getIfBuilt()).toBeUndefined();
    const file = await first.ensureBuilt();
    expect(await readFile(file ?? "", "utf8")).toBe("all classes");
    const later = createClassArchive(installation);
    expect([await later.getIfBuilt(), await later.ensureBuilt()]).toEqual([file, file]);
    expect(await countStarts()).toBe(1);
    expect(archiveOptions(file)).toContain(`-XX:SharedArchiveFile=${file ?? ""}`);
  });

  it("is used by the command that has built it, and is not built again by the next", async () => {
    const installation = await fakeInstallation([`printf 'all classes' >"$archive"`]);
    const first = createClassArchive(installation);
    const file = await first.ensureBuilt();
    expect(file).toMatch(/\.jsa$/u);
    expect(await first.getIfBuilt()).toBe(file);
    expect(await createClassArchive(installation).getIfBuilt()).toBe(file);
    await awaitBackgroundTasks();
    expect(await countStarts()).toBe(1);
  });

  it("is built in the background by the second command that finds it missing, before that command exits", async () => {
    const installation = await fakeInstallation(["sleep 0.2", `printf 'all classes' >"$archive"`]);
    const runCommand = async () => [
      await createClassArchive(installation).getIfBuilt(),
      await awaitBackgroundTasks().then(countStarts),
    ];
    expect(await runCommand()).toEqual([undefined, 0]);
    expect(await runCommand()).toEqual([undefined, 1]);
    expect(await runCommand()).toEqual([expect.stringMatching(/\.jsa$/u), 1]);
  });

  it("is separate for each JVM and each jar", async () => {
    const installation = await fakeInstallation([`printf 'all classes' >"$archive"`]);
    const variants = [
      installation,
      { ...installation, java: { ...installation.java, identity: "c" } },
      { ...installation, jar: { ...installation.jar, sha256: "c" } },
      { ...installation, jar: { ...installation.jar, path: path.join(root, "moved.jar") } },
    ];
    const files = await Promise.all(variants.map((variant) => createClassArchive(variant).ensureBuilt()));
    expect(new Set(files).size).toBe(4);
  });

  it("is rebuilt if the file is corrupt or missing", async () => {
    const installation = await fakeInstallation([`printf 'all classes' >"$archive"`]);
    const file = (await createClassArchive(installation).ensureBuilt()) ?? "";
    for (const content of ["all cla", "ALL classes", "", null]) {
      if (content === null) rmSync(file);
      else await writeFile(file, content);
      const archive = createClassArchive(installation);
      expect(await archive.getIfBuilt()).toBeUndefined();
      expect(await archive.ensureBuilt()).toBe(file);
      expect(await readFile(file, "utf8")).toBe("all classes");
    }
  });

  it("is complete for every command when several commands build different archives concurrently", async () => {
    const installation = await fakeInstallation([`printf "classes $$" >"$archive"`]);
    const files = await Promise.all(
      Array.from({ length: 4 }, () => createClassArchive(installation).ensureBuilt()),
    );
    for (const file of files) expect(await readFile(file ?? "", "utf8")).toMatch(/^classes \d+$/u);
    expect(files).toContain(await createClassArchive(installation).getIfBuilt());
    expect(
      (await readdir(archiveDirectory(installation.directory))).filter((name) => name.endsWith(".part")),
    ).toEqual([]);
  });

  it("is not built with a JVM that has no known identity", async () => {
    const installation = await fakeInstallation(["exit 1"]);
    const { path: java, version } = installation.java;
    const archive = createClassArchive({ ...installation, java: { path: java, version, major: 25 } });
    expect([await archive.getIfBuilt(), await archive.ensureBuilt()]).toEqual([undefined, undefined]);
    expect(await countStarts()).toBe(0);
  });

  it("is not attempted again with a JVM that failed to build it", async () => {
    for (const [index, lines] of [["exit 0"], ["echo 'Unrecognized option' >&2", "exit 1"]].entries()) {
      const installation = await fakeInstallation(lines, { identity: String(index) });
      expect(await createClassArchive(installation).ensureBuilt()).toBeUndefined();
      expect(await createClassArchive(installation).ensureBuilt()).toBeUndefined();
      expect(await countStarts()).toBe(index + 1);
    }
  });

  it("is skipped without an error if the cache is not writable or its path contains the path delimiter", async () => {
    const installation = await fakeInstallation([`printf 'all classes' >"$archive"`]);
    await writeFile(path.join(root, "file"), "");
    for (const directory of [path.join(root, "file", "cache"), path.join(root, `a${path.delimiter}b`)])
      expect(await createClassArchive({ ...installation, directory }).ensureBuilt()).toBeUndefined();
    expect(await countStarts()).toBe(0);
  });

  it("is deleted when another archive is built, if it has been unused for a month", async () => {
    const installation = await fakeInstallation([`printf 'all classes' >"$archive"`]);
    const oldArchive = (await createClassArchive(installation).ensureBuilt()) ?? "";
    await utimes(oldArchive, new Date(0), new Date(0));
    await createClassArchive({
      ...installation,
      java: { ...installation.java, identity: "updated" },
    }).ensureBuilt();
    expect(existsSync(oldArchive)).toBe(false);
  });
});
