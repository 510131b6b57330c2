import { isDeepStrictEqual } from "node:util";
import { expect, test } from "vitest";
import { parseClassFile } from "../harness/tlc/patches/classFile.ts";
import { readZip } from "../harness/tlc/zip.ts";
import { compileOwnClasses, findCompileTarget, OWN_JAR } from "./ownJar.ts";

const classes = await readZip(OWN_JAR, { filter: () => true, maxBytes: Infinity });

test("own.jar matches the Java sources; `npm run jar` rebuilds it", async ({ skip }) => {
  const tlcJar = await findCompileTarget().catch((error: unknown) => {
    // A contributor may lack the compiler, but CI must not.
    if (process.env["CI"]) throw error;
    return skip(String(error));
  });
  const compiled = await compileOwnClasses(tlcJar);
  const names = new Set([...compiled.keys(), ...(classes?.keys() ?? [])]);
  const isStale = (name: string): boolean => !isDeepStrictEqual(compiled.get(name), classes?.get(name));
  expect([...names].filter(isStale)).toEqual([]);
});

/** The classes that any module override uses, and the removal of a directory. */
const STABLE_CLASSES =
  /^(?:tlc2\/value\/|tlc2\/module\/TLC$|tlc2\/util\/FP64$|util\/(?:UniqueString|FileUtil)$)/;

test("only the package conformance.internals uses TLC's evaluator and SANY's syntax tree", () => {
  const outside = [...(classes ?? [])].filter(([name]) =>
    /^conformance\/(?!internals|resident|distributed)/.test(name),
  );
  expect(outside.length).toBeGreaterThan(30);
  const uses = outside.flatMap(([name, bytes]) =>
    parseClassFile(bytes)
      .references()
      .filter(({ owner }) => /^(?:tlc2|tla2sany|util)\//.test(owner) && !STABLE_CLASSES.test(owner))
      .map(({ owner }) => `${name} uses ${owner}`),
  );
  expect(uses).toEqual([]);
});
