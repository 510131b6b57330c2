import { existsSync, mkdtempSync, rmSync } from "node:fs";
import { readFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { makeDirectory, packageVersion, replaceFile, tryOrNull } from "../files.ts";
import { digestOf, sha256 } from "./cache/store.ts";
import { JAR_MODULE_PATH, jarFiles, type Jar } from "./jar.ts";
import { readCachedJson, writeCachedJson } from "./java.ts";
import { findLinkageErrors, TLC_PACKAGES } from "./linkage.ts";
import { isClassFile, parseClassFile, type ClassFile } from "./patches/classFile.ts";
import { applyPatches, PATCHES } from "./patches/patches.ts";
import { bundledJarPath } from "./program.ts";
import { listStatefulClasses, STATEFUL_CLASSES_ENTRY } from "./resident/statefulClasses.ts";
import { REMOVE_OPTIONS } from "./shutdown.ts";
import { readZip, writeZip, zipEntries } from "./zip.ts";

/**
 * The jar that precedes TLC on the class path. It is built for each build of TLC, and contains this tool's
 * classes, patched copies of a few of TLC's classes, and the list of classes that a resident JVM resets.
 */
export interface SupportJar {
  readonly path: string;
  /** Identifies all Java code of a run: TLC, the CommunityModules next to it and this jar. */
  readonly digest: string;
  /** The upstream issues that the patches work around. */
  readonly patchedIssues: readonly number[];
  /** The TLA+ modules in the jars of TLC and the CommunityModules. */
  readonly modules: readonly string[];
  /** The classes and members that our classes need, but that this build of TLC lacks. */
  readonly missingMembers: readonly string[];
  /** The same for the resident JVM, which is optional. */
  readonly missingForResident: readonly string[];
}

/** Part of the cache key. Increment it if the same inputs lead to a different jar. */
const FORMAT = 2;

/**
 * Returns the support jar from the cache directory, building it if necessary. Rejects if TLC's classes cannot
 * be read.
 */
export const findSupportJar = async (jar: Jar, cacheDirectory: string): Promise<SupportJar> => {
  const inputs = [...jarFiles(jar).map((file) => file.sha256), sha256(await readFile(bundledJarPath()))];
  const digest = digestOf(inputs, PATCHES, packageVersion(), FORMAT);
  const file = path.join(cacheDirectory, "support", `support-${digest.slice(0, 16)}.jar`);
  const cached = await readCachedJson(`${file}.json`, {
    sha256: "",
    patchedIssues: [0],
    modules: [""],
    missingMembers: [""],
    missingForResident: [""],
  });
  // The JVM would silently skip a damaged jar, and run TLC without the patches.
  if (cached !== undefined) {
    const { sha256: checksum, ...cachedContents } = cached;
    if (checksum === (await readFile(file).then(sha256, () => null)))
      return { path: file, digest, ...cachedContents };
  }
  const { bytes, ...contents } = await buildSupportJar(jar);
  try {
    if (file.includes(path.delimiter)) throw new Error("a class path cannot contain this file");
    await makeDirectory(path.dirname(file));
    await replaceFile(file, bytes);
    await writeCachedJson(`${file}.json`, { sha256: sha256(bytes), ...contents });
    return { path: file, digest, ...contents };
  } catch {
    return { path: await writeTemporaryJar(path.basename(file), bytes), digest, ...contents };
  }
};

const MAX_CLASS_BYTES = 16 * 1024 * 1024;

const buildSupportJar = async (jar: Jar) => {
  const originals = new Map<string, ClassFile>();
  const modules: string[] = [];
  // As on the class path, the first jar takes precedence.
  for (const { path: file } of jarFiles(jar).toReversed()) {
    for (const name of (await zipEntries(file)) ?? [])
      modules.push(...(JAR_MODULE_PATH.exec(name)?.slice(1) ?? []));
    const entries = await readZip(file, {
      filter: (name) => TLC_PACKAGES.test(name) && name.endsWith(".class"),
      maxBytes: MAX_CLASS_BYTES,
    });
    for (const parsed of [...(entries?.values() ?? [])].filter(isClassFile).map(parseClassFile))
      originals.set(parsed.name, parsed);
  }
  const { classes, issues } = applyPatches(originals);
  const entries = new Map(await readZip(bundledJarPath(), { filter: () => true, maxBytes: MAX_CLASS_BYTES }));
  const ownClasses = [...entries.values()].filter(isClassFile).map(parseClassFile);
  for (const { name, bytes } of classes) entries.set(`${name}.class`, bytes);
  entries.set(STATEFUL_CLASSES_ENTRY, Buffer.from(listStatefulClasses(originals.values())));
  return {
    bytes: writeZip(entries),
    patchedIssues: issues,
    modules,
    ...checkLinkage(ownClasses, originals, issues),
  };
};

const checkLinkage = (
  ownClasses: readonly ClassFile[],
  originals: ReadonlyMap<string, ClassFile>,
  issues: readonly number[],
) => {
  // The probe reports a jar that does not contain a TLC at all.
  if (!originals.has("tlc2/TLC")) return { missingMembers: [], missingForResident: [] };
  const classes = new Map([...originals, ...ownClasses.map((file) => [file.name, file] as const)]);
  // The filter for a bug that a build has fixed may use members that the fix removed.
  const usedClasses = ownClasses.filter(({ name }) =>
    PATCHES.every(({ issue, filter }) => filter.className !== name || issues.includes(issue)),
  );
  const residentClasses = new Set(["Resident"]);
  for (const name of residentClasses)
    for (const { owner } of classes.get(name)?.references() ?? [])
      if (classes.has(owner) && !TLC_PACKAGES.test(owner)) residentClasses.add(owner);
  const findMissing = (isResident: boolean): readonly string[] => [
    ...new Set(
      usedClasses
        .filter(({ name }) => residentClasses.has(name) === isResident)
        .flatMap((file) => findLinkageErrors(file, classes)),
    ),
  ];
  return { missingMembers: findMissing(false), missingForResident: findMissing(true) };
};

let temporaryDirectory: string | undefined;

/** Stores a jar until this process exits, for machines without a usable cache directory. */
const writeTemporaryJar = async (name: string, bytes: Buffer): Promise<string> => {
  if (temporaryDirectory === undefined) {
    const directory = (temporaryDirectory = mkdtempSync(path.join(os.tmpdir(), "tla-conformance-")));
    process.once("exit", () => tryOrNull(() => rmSync(directory, REMOVE_OPTIONS)));
  }
  const file = path.join(temporaryDirectory, name);
  await makeDirectory(temporaryDirectory);
  if (!existsSync(file)) await replaceFile(file, bytes);
  return file;
};
