// @module-tag nightly
import { spawnSync } from "node:child_process";
import { writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { loadSpec, type LoadedSpec } from "../../harness/spec/load/loadSpec.ts";
import { fixtureFile, withTempDir, SPEC_CACHE, toolchain } from "../../harness/check/fixtures/validate.ts";
import { generateSpecTypes } from "../../harness/cli/commands/types.ts";
import { LANGUAGE_SETUPS, writeTestProgram } from "./fixtures/languageSetups.ts";

const load = async (specFile: string, runDir: string): Promise<LoadedSpec> => {
  if (!toolchain.ok) throw new Error("Java is not available");
  const files = { specFile, cfgFile: specFile.replace(/\.tla$/, ".cfg") };
  const spec = await loadSpec({ ...files, ...SPEC_CACHE, toolchain: toolchain.value, runDir });
  if (!spec.ok) throw new Error(JSON.stringify(spec.problems));
  return spec.value;
};

const VARIANTS_SPEC = `module jobs {
  type Option[a] = Some(a) | None
  type Job = Idle | Busy(Set[int]) | Failed({ code: int, retry: Option[int] })
  var jobs: str -> Job
  var seen: Set[Job]
  var owner: Option[str]
  action init = all { jobs' = Map("a" -> Idle), seen' = Set(), owner' = None }
  action report(job: Job): bool = all { jobs' = jobs.set("a", job), seen' = Set(job), owner' = Some("a") }
  action step = { nondet job = Set(Idle, Busy(Set(LIMIT))).oneOf()  report(job) }
}`;

/** The declarations of an integer field in a spec with small integers, and in a spec with large ones. */
const CODE_FIELD: Readonly<Record<string, readonly [string, string]>> = {
  cpp: ["std::int64_t code", "tla::Value code"],
  go: ["Code  int", "Code  *big.Int"],
  java: ["int code", "BigInteger code"],
  python: ["code: int", "code: int"],
  rust: ["code: i64", "code: Value"],
};

const succeeds = (command: string): boolean => spawnSync("sh", ["-c", command]).status === 0;

const TYPED_LANGUAGES = LANGUAGE_SETUPS.flatMap((language) =>
  language.types === undefined ? [] : [{ language, ...language.types }],
);

describe.each(TYPED_LANGUAGES)("the generated types for $language.name", (setup) => {
  const { language, file: typesFile, program, files = {}, needs, commands } = setup;
  const isAvailable = succeeds(needs);

  const compile = (directory: string): string =>
    commands
      .filter((command) => succeeds(`command -v ${command.split(" ")[0] ?? ""}`))
      .map((command) => {
        const { status, stdout, stderr } = spawnSync("sh", ["-c", command], {
          cwd: directory,
          encoding: "utf8",
        });
        return status === 0 ? stdout : `${command}\n${stdout}${stderr}`;
      })
      .join("");

  /** Writes the test program last, because it may replace one of the other files. */
  const writeSources = (directory: string, main: string | null): void => {
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
    writeTestProgram(language, directory, main === null ? null : { program: "types", main });
  };

  it.skipIf(!isAvailable)("compile, but not after an action or a variable is renamed", () =>
    withTempDir(async (directory) => {
      writeSources(directory, program);
      const file = path.join(directory, typesFile);
      const text = generateSpecTypes(
        await load(packageFile("languages", "BoundedQueue.tla"), directory),
        file,
      );
      writeFileSync(file, text);
      expect(compile(directory)).toBe("");
      writeFileSync(file, text.replaceAll(/put|items/gi, "Other"));
      const compilerErrors = compile(directory);
      expect(compilerErrors).toMatch(/action_?put/i);
      expect(compilerErrors).toMatch(/items/i);
    }),
  );

  it.skipIf(!isAvailable)("compile for sets, functions, and names that are keywords", () =>
    withTempDir(async (directory) => {
      writeSources(directory, null);
      const file = path.join(directory, typesFile);
      writeFileSync(file, generateSpecTypes(await load(fixtureFile("Messages.tla"), directory), file));
      expect(compile(directory)).toBe("");
    }),
  );

  it.skipIf(!isAvailable).each(["2^31 - 1", "2^256"])(
    "compile for the variants of a Quint spec that has %s",
    (limit) =>
      withTempDir(async (directory) => {
        writeSources(directory, null);
        const [specFile, file] = [path.join(directory, "jobs.qnt"), path.join(directory, typesFile)];
        writeFileSync(specFile, VARIANTS_SPEC.replace("LIMIT", limit));
        const text = generateSpecTypes(await load(specFile, directory), file);
        writeFileSync(file, text);
        expect(compile(directory)).toBe("");
        expect(text).toMatch(CODE_FIELD[language.name]?.[limit === "2^256" ? 1 : 0] ?? "");
        for (const tag of ["Idle", "Busy", "Failed", "Some", "None"])
          expect(text).toMatch(new RegExp(`variant_?${tag}\\(`, "i"));
      }),
  );
});
