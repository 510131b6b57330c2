import { existsSync, mkdtempSync } from "node:fs";
import { readFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { makeDirectory, packageVersion, realPath, replaceFile } from "../common/files.ts";
import { digestOf, sha256 } from "./cache/store.ts";
import {
  INTEGER_CLASSES,
  INTEGER_PATCHES,
  INTEGERS_ENTRY,
  JSON_PATCHES,
  OVERRIDES_PATCH,
  PATCHED_ONLY_CLASSES,
} from "./integers/integerPatches.ts";
import { JAR_MODULE_PATH, jarFiles, type Jar } from "./jar.ts";
import { readCachedJson, writeCachedJson } from "./java.ts";
import { findLinkageErrors, javaName, TLC_PACKAGES } from "./linkage.ts";
import { isClassFile, parseClassFile, type ClassFile } from "./patches/classFile.ts";
import { REQUIRED_PATCHES } from "./patches/evaluatorPatches.ts";
import type { Issue, Patch } from "./patches/patch.ts";
import {
  applyPatches,
  CONTROL_CHARACTERS_PATCH,
  COVERAGE_PATCHES,
  LOADING_PATCHES,
  NO_PORTS_PATCH,
  PATCHES,
  SYMMETRY_PATCHES,
  KEY_PATCH,
  UNION_PATCHES,
  WHOLE_CFG_PATCH,
} from "./patches/patches.ts";
import { bundledJarPath } from "./program.ts";
import { listStatefulClasses, STATEFUL_CLASSES_ENTRY } from "./resident/statefulClasses.ts";
import { EFFECTS, OBSERVER_PATCH } from "./sideEffects.ts";
import { readZip, writeZip, zipEntries } from "./zip.ts";
import { removeTemporarySync } from "./removeTemporary.ts";

/**
 * The jar that precedes TLC on the class path. It is built for each build of TLC, and contains this tool's
 * classes, patched copies of a few of TLC's classes, and the list of classes that a resident JVM resets.
 */
export interface SupportJar {
  readonly path: string;
  /** Identifies all Java code of a run: TLC, the CommunityModules next to it and this jar. */
  readonly digest: string;
  /** The upstream issues that the patches work around. */
  readonly patchedIssues: readonly Issue[];
  /** False if the patches for integers do not work with this build. It then refuses integers outside 32 bits. */
  readonly hasLargeIntegers: boolean;
  /** The TLA+ modules in the jars of TLC and the CommunityModules. */
  readonly modules: readonly string[];
  /** The classes and members that our classes need, but that this build of TLC lacks. */
  readonly missingMembers: readonly string[];
  /** The same for the resident JVM, which is optional. */
  readonly missingForResident: readonly string[];
}

/** Part of the cache key. Increment it if the same inputs lead to a different jar. */
const FORMAT = 6;

/** The patches that are neither for a bug of TLC nor for its own integers. */
const OTHER_PATCHES = [
  ...JSON_PATCHES,
  OVERRIDES_PATCH,
  OBSERVER_PATCH,
  NO_PORTS_PATCH,
  WHOLE_CFG_PATCH,
  CONTROL_CHARACTERS_PATCH,
  ...SYMMETRY_PATCHES,
];

/** The groups of patches that only save time. A build gets all of a group, or does without it. */
const OPTIMIZATIONS: readonly (readonly Patch[])[] = [
  LOADING_PATCHES,
  COVERAGE_PATCHES,
  UNION_PATCHES,
  [KEY_PATCH],
];

/**
 * Returns the support jar from the cache directory, building it if necessary. Rejects if TLC's classes cannot
 * be read.
 */
export const findSupportJar = async (
  jar: Jar,
  cacheDirectory: string,
  allowsLargeIntegers = true,
): Promise<SupportJar> => {
  const inputs = [...jarFiles(jar).map((file) => file.sha256), sha256(await readFile(bundledJarPath()))];
  const patches = [...PATCHES, ...(allowsLargeIntegers ? INTEGER_PATCHES : []), ...OTHER_PATCHES];
  const digest = digestOf(inputs, patches, OPTIMIZATIONS, [...EFFECTS], packageVersion(), FORMAT);
  // Caches that link to one directory also share the class archive, which is valid for one path of the jar.
  const directory = realPath(path.join(realPath(cacheDirectory), "support"));
  const file = path.join(directory, `support-${digest.slice(0, 16)}.jar`);
  const cached = await readCachedJson(`${file}.json`, {
    sha256: "",
    patchedIssues: [0],
    hasLargeIntegers: true,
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
  const { bytes, ...contents } = await buildSupportJar(jar, allowsLargeIntegers);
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

/** Reads the classes of TLC and ours, and the names of TLC's modules. */
const readClasses = async (jar: Jar) => {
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
  const ownEntries = await readZip(bundledJarPath(), { filter: () => true, maxBytes: MAX_CLASS_BYTES });
  const ownClasses = [...(ownEntries?.values() ?? [])].filter(isClassFile).map(parseClassFile);
  return { originals, ownClasses, modules, classes: withClasses(originals, ownClasses) };
};

const withClasses = (classes: ReadonlyMap<string, ClassFile>, added: readonly ClassFile[]) =>
  new Map([...classes, ...added.map((file) => [file.name, file] as const)]);

const toEntries = (files: readonly ClassFile[]) =>
  files.map(({ name, bytes }) => [`${name}.class`, bytes] as const);

const NATURALS_MODULE = "tla2sany/StandardModules/Naturals.tla";

/**
 * TLC's module Naturals has the dummy definition `a*b == TRUE`. SANY therefore takes `2 * x` for a constant, and so
 * would every analysis that relies on its levels. The other operators of that module mention both operands.
 */
const readCorrectedNaturals = async ({
  path: file,
}: Jar): Promise<readonly (readonly [string, Buffer])[]> => {
  const entries = await readZip(file, {
    filter: (name) => name === NATURALS_MODULE,
    maxBytes: MAX_CLASS_BYTES,
  });
  return [...(entries ?? [])].map(([name, bytes]) => [
    name,
    Buffer.from(bytes.toString().replace(/(?<=^a\s*\*\s*b\s*==\s*)TRUE/m, "{a, b}")),
  ]);
};

const buildSupportJar = async (jar: Jar, allowsLargeIntegers: boolean) => {
  const { originals, ownClasses, modules, classes } = await readClasses(jar);
  const hasLargeIntegers =
    allowsLargeIntegers &&
    applyPatches(INTEGER_PATCHES, classes).applied.length === INTEGER_PATCHES.length &&
    ownClasses.every((file) => !needsIntegerPatches(file) || findLinkageErrors(file, classes).length === 0);
  const bugs = applyPatches(PATCHES, classes);
  const optimizations = OPTIMIZATIONS.filter((group) => isUsable(group, classes)).flat();
  const integers = applyPatches(
    [...(hasLargeIntegers ? INTEGER_PATCHES : []), ...optimizations, ...OTHER_PATCHES],
    withClasses(classes, bugs.classes),
  );
  const included = ownClasses.filter(({ name }) => hasLargeIntegers || !PATCHED_ONLY_CLASSES.test(name));
  const entries = new Map<string, Buffer>(toEntries([...included, ...bugs.classes, ...integers.classes]));
  entries.set(STATEFUL_CLASSES_ENTRY, Buffer.from(listStatefulClasses(originals.values())));
  entries.set("effects.txt", Buffer.from([...EFFECTS].map((entry) => entry.join("=")).join("\n")));
  // Resident.java explains why this table is empty.
  entries.set("xml-encodings.properties", Buffer.alloc(0));
  for (const [name, text] of await readCorrectedNaturals(jar)) entries.set(name, text);
  if (hasLargeIntegers) entries.set(INTEGERS_ENTRY, Buffer.alloc(0));
  const issues = [...new Set(bugs.applied.flatMap(({ issue, alsoFixes = [] }) => [issue, ...alsoFixes]))];
  const unused = unusedFilters([...PATCHES, ...OPTIMIZATIONS.flat()], [...bugs.applied, ...optimizations]);
  const linkage = checkLinkage(
    included.filter((file) => !needsIntegerPatches(file) && !unused.has(outerClassOf(file.name))),
    withClasses(originals, included),
  );
  // Without the observer, nothing would refuse I/O.
  const unapplied = [OBSERVER_PATCH, ...REQUIRED_PATCHES].filter(
    (patch) => classes.has("tlc2/tool/impl/Tool") && ![...bugs.applied, ...integers.applied].includes(patch),
  );
  linkage.missingMembers = [...new Set([...linkage.missingMembers, ...unapplied.map(patchedMethod)])];
  return {
    bytes: writeZip(entries),
    patchedIssues: issues,
    hasLargeIntegers,
    modules,
    ...linkage,
  };
};

const patchedMethod = ({ className, methods: [method = ""] }: Patch): string =>
  javaName(className, method.replace(/\(.*/, ""));

const outerClassOf = (name: string): string => name.replace(/\$.*/, "");

/** Whether all patches of a group apply to a build, and their filters link with it. */
const isUsable = (group: readonly Patch[], classes: ReadonlyMap<string, ClassFile>): boolean => {
  const filters = new Set(group.map(({ filter }) => filter.className));
  return (
    applyPatches(group, classes).applied.length === group.length &&
    classes
      .values()
      .every((file) => !filters.has(outerClassOf(file.name)) || findLinkageErrors(file, classes).length === 0)
  );
};

/**
 * Returns the classes of filters that a build need not link with. The filter for a bug that a build has fixed may use
 * members that the fix removed. The evaluator calls some filters itself, and those are in its own packages.
 */
const unusedFilters = (patches: readonly Patch[], applied: readonly Patch[]): ReadonlySet<string> =>
  new Set(
    patches
      .filter((patch) => !applied.includes(patch) && TLC_PACKAGES.test(patch.filter.className))
      .map(({ filter }) => filter.className),
  ).difference(new Set(REQUIRED_PATCHES.map(({ filter }) => filter.className)));

/** Whether a class has code that runs only with the patches for integers, so that a build need not link with it. */
const needsIntegerPatches = ({ name }: ClassFile): boolean =>
  PATCHED_ONLY_CLASSES.test(name) || /Conf_(?:BigRange|IntegerProbe)/.test(name);

/**
 * Returns a jar that gives plain TLC large integers, if it precedes TLC on the class path. It has none of our
 * other classes and patches. `note` is stored at the start of the file, as plain text.
 */
export const buildIntegerJar = async (jar: Jar, note: string): Promise<Buffer> => {
  const { ownClasses, classes } = await readClasses(jar);
  const patched = applyPatches([...INTEGER_PATCHES, ...JSON_PATCHES, OVERRIDES_PATCH], classes).classes;
  const files = [...ownClasses.filter(({ name }) => INTEGER_CLASSES.test(name)), ...patched];
  return writeZip(new Map([[INTEGERS_ENTRY, Buffer.from(note)], ...toEntries(files)]));
};

const checkLinkage = (usedClasses: readonly ClassFile[], classes: ReadonlyMap<string, ClassFile>) => {
  // The probe reports a jar that does not contain a TLC at all.
  if (!classes.has("tlc2/TLC")) return { missingMembers: [], missingForResident: [] };
  const residentClasses = new Set(["conformance/resident/Resident"]);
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
    process.once("exit", () => removeTemporarySync(directory));
  }
  const file = path.join(temporaryDirectory, name);
  await makeDirectory(temporaryDirectory);
  if (!existsSync(file)) await replaceFile(file, bytes);
  return file;
};
