import { readFileSync } from "node:fs";
import path from "node:path";
import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { installedToolchain } from "../harness/tlc/fixtures/installedToolchain.ts";
import { MAVEN_RELEASE } from "../harness/tlc/install/releases.ts";
import { TLC_PACKAGES } from "../harness/tlc/linkage.ts";
import { parseClassFile } from "../harness/tlc/patches/classFile.ts";
import { readZip } from "../harness/tlc/zip.ts";
import { compileOwnClasses, findCompileTarget, OWN_JAR } from "./ownJar.ts";

const classes = await readZip(OWN_JAR, { filter: () => true, maxBytes: Infinity });

test("own.jar matches the Java sources; `npm run jar` rebuilds it", { tags: "slow" }, async ({ skip }) => {
  const tlcJar = await findCompileTarget(
    installedToolchain.ok ? installedToolchain.value.jar : undefined,
  ).catch((error: unknown) => {
    // A contributor may lack the compiler, but CI must not.
    if (process.env["CI"]) throw error;
    return skip(String(error));
  });
  const compiled = await compileOwnClasses(tlcJar);
  const names = new Set([...compiled.keys(), ...(classes?.keys() ?? [])]);
  const isStale = (name: string): boolean => !isDeepStrictEqual(compiled.get(name), classes?.get(name));
  expect([...names].filter(isStale)).toEqual([]);
});

const classFiles = [...(classes?.values() ?? [])].map(parseClassFile);

/** Returns the uses of other classes by the classes in `conformance`. */
const listUses = () =>
  classFiles
    .filter(({ name }) => packageOf(name) !== undefined)
    .flatMap((file) => file.references().map(({ owner }) => ({ user: file.name, owner })));

const packageOf = (className: string): string | undefined => /^conformance\/(\w+)\//.exec(className)?.[1];

test("the packages depend on each other in one direction, as harness/java/README.md lists them", () => {
  const dependencies: Record<string, Set<string>> = {};
  for (const { user, owner } of listUses()) {
    const [from = "", to] = [packageOf(user), packageOf(owner)];
    dependencies[from] ??= new Set();
    if (to !== undefined && to !== from) dependencies[from].add(to);
  }
  expect(dependencies).toEqual({
    service: new Set(["search", "graph", "simulation", "protocol", "internals"]),
    search: new Set(["protocol", "internals"]),
    graph: new Set(["simulation", "protocol", "internals"]),
    simulation: new Set(["protocol", "internals"]),
    protocol: new Set(["internals"]),
    internals: new Set(),
    resident: new Set(),
    distributed: new Set(),
  });
});

/** The classes that any module override uses, and the removal of a directory. */
const STABLE_CLASSES =
  /^(?:tlc2\/value\/|tlc2\/module\/TLC$|tlc2\/util\/FP64$|util\/(?:UniqueString|FileUtil)$)/;

test("within the service, only conformance.internals uses TLC's evaluator and SANY's syntax tree", () => {
  const uses = listUses().filter(({ owner }) => TLC_PACKAGES.test(owner) && !STABLE_CLASSES.test(owner));
  const isAllowed = (user: string): boolean =>
    /^conformance\/(?:internals|resident|distributed)\//.test(user);
  expect(uses.length).toBeGreaterThan(100);
  expect(uses.filter(({ user }) => !isAllowed(user))).toEqual([]);
});

test("pom.xml gives editors the TLC against which own.jar is compiled", () => {
  const pom = readFileSync(path.join(OWN_JAR, "..", "pom.xml"), "utf8");
  const dependency = /<dependency>(.*?)<scope>/s.exec(pom)?.[1] ?? "";
  const coordinates = [...dependency.matchAll(/>([\w.]+)</g)].map(([, text]) => text).join(":");
  expect(coordinates).toBe(MAVEN_RELEASE.origin);
});
