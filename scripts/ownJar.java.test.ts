import { expect, test } from "vitest";
import { parseClassFile } from "../harness/tlc/patches/classFile.ts";
import { readZip } from "../harness/tlc/zip.ts";
import { compileOwnClasses, findCompileTarget, OWN_JAR } from "./ownJar.ts";

const tlcJar = await findCompileTarget();
const classes = await readZip(OWN_JAR, { filter: () => true, maxBytes: Infinity });

test.skipIf(tlcJar === null)("own.jar matches the Java sources; `npm run jar` rebuilds it", async () => {
  expect(classes).toEqual(await compileOwnClasses(tlcJar ?? ""));
});

/** The classes that any module override uses, and the removal of a directory. */
const STABLE_CLASSES =
  /^(?:tlc2\/value\/|tlc2\/module\/TLC$|tlc2\/util\/FP64$|util\/(?:UniqueString|FileUtil)$)/;

test("only the package conformance.internals uses TLC's evaluator and SANY's syntax tree", () => {
  const outside = [...(classes ?? [])].filter(([name]) => /^conformance\/[^/]+$/.test(name));
  expect(outside.length).toBeGreaterThan(30);
  const uses = outside.flatMap(([name, bytes]) =>
    parseClassFile(bytes)
      .references()
      .filter(({ owner }) => /^(?:tlc2|tla2sany|util)\//.test(owner) && !STABLE_CLASSES.test(owner))
      .map(({ owner }) => `${name} uses ${owner}`),
  );
  expect(uses).toEqual([]);
});
