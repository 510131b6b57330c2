// @module-tag nightly
import { copyFileSync, cpSync, mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execaSync } from "execa";
import { beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";

// Follows the Rust client's README in a member of a new workspace, and then runs the tests that need other
// crates there. Cargo downloads those crates.

const root = directoryForSuite();
const workspace = path.join(root, "workspace");
const member = path.join(workspace, "the cache");

const README = readFileSync(packageFile("languages", "rust", "README.md"), "utf8");

const codeBlock = (language: string, index = 0): string =>
  README.split(`\`\`\`${language}\n`)[index + 1]?.split("```")[0] ?? "";

const shell = (command: string, status = 0, cwd = member): string => {
  const env = {
    TLA_CONFORMANCE: "",
    TMPDIR: root,
    PROPTEST_RNG_SEED: "1",
    PROPTEST_CASES: "30",
    RUST_BACKTRACE: "0",
  };
  const { exitCode, all } = execaSync("sh", ["-ec", command], { cwd, env, all: true, reject: false });
  expect(exitCode, all).toBe(status);
  return all;
};

const TESTS = codeBlock("rust", 0) + codeBlock("rust", 1);

const FEATURES = {
  "proptest@1.7": "std",
  "serde@1.0.200": "derive",
  "serde_json@1.0.100": "std,arbitrary_precision",
  "tokio@1.40": "macros,rt-multi-thread",
};

const hasCargo = execaSync("cargo", ["--version"], { reject: false }).exitCode === 0;

describe.skipIf(!hasCargo)("the Rust crate, installed from Git", { timeout: 600_000 }, () => {
  beforeAll(() => {
    const repository = path.join(root, "repository");
    cpSync(packageFile("languages", "rust"), path.join(repository, "languages", "rust"), {
      recursive: true,
      filter: (file) => path.basename(file) !== "target",
    });
    shell(
      "git init; git add .; git -c user.name=test -c user.email=test@example.com commit -m Add",
      0,
      repository,
    );

    const bin = path.join(workspace, "node_modules", ".bin");
    for (const directory of [bin, path.join(member, "tests")]) mkdirSync(directory, { recursive: true });
    symlinkSync(packageFile("dist", "cli.js"), path.join(bin, "tla-conformance"));
    const files = {
      "Cargo.toml": '[workspace]\nmembers = ["the cache"]\nresolver = "2"\n[profile.dev]\ndebug = false\n',
      "Lru.tla": codeBlock("tla"),
      "Lru.cfg": codeBlock("text"),
      "conformance.config.json": codeBlock("json"),
    };
    for (const [file, text] of Object.entries(files)) writeFileSync(path.join(workspace, file), text);
    shell(codeBlock("sh", 1).replace("URL", `${pathToFileURL(repository).href} --features serde`));
    for (const [crate, features] of Object.entries(FEATURES))
      shell(`cargo add --dev ${crate} --no-default-features --features ${features}`);
    writeFileSync(path.join(member, "tests", "lru.rs"), TESTS);
    writeFileSync(path.join(member, "tests", "seeded.rs"), TESTS.replace("cache.get", "cache.peek"));
    for (const file of ["validate.rs", "serializer.rs"])
      copyFileSync(packageFile("languages", "rust", "__tests__", file), path.join(member, "tests", file));
  });

  test("passes the tests of the README", () => {
    expect(shell("cargo test --test lru")).toContain("2 passed");
  });

  test("reports the seeded bug at the line of the test", () => {
    expect(shell("cargo test --test seeded evicts", 101)).toMatch(
      /Get[^]* debug [^]*panicked at .*seeded\.rs/,
    );
  });

  test.runIf(process.platform === "linux")("adds no doubt to an ordinary failure", () => {
    expect(shell("cargo test --test seeded evicts", 101)).not.toContain("TRC077");
  });

  test("lets proptest shrink the seeded bug to its shortest sequence", () => {
    const [, input] = shell("cargo test --test seeded every", 101).split("minimal failing input");
    expect(input?.split("]")[0]?.match(/Put|Get/g)).toEqual(["Put", "Put", "Get"]);
  });

  test("validates with threads, panics and tokio, and warns although output is captured", () => {
    // The tests expect failed validations and late steps, which are doubts.
    const output = shell("cargo test --test validate", 101);
    expect(output).toMatch(/test result: ok[^]*TRC077/);
    for (const text of [
      "warning: a_late_step_panics recorded the step Put",
      "started a trace after",
      "still recording",
      "cannot record a trace",
      "await validate_async",
      "every example",
    ])
      expect(output).toContain(text);
  });

  test("fails the run for a late step in a copy of the client, unless it is acknowledged", () => {
    mkdirSync(path.join(member, "tests", "copy"));
    copyFileSync(
      packageFile("languages", "rust", "src", "tla.rs"),
      path.join(member, "tests", "copy", "tla.rs"),
    );
    const source = readFileSync(packageFile("languages", "rust", "__tests__", "copy.rs"), "utf8");
    writeFileSync(path.join(member, "tests", "copy", "main.rs"), `${source}pub mod tla;\n`);
    expect(shell("cargo test --test copy in_doubt", 101)).toContain("TRC078");
    expect(shell("cargo test --test copy acknowledged")).toContain("1 passed");
  });

  test("fails the run if a test expects a failure, but the tool is missing", () => {
    expect(shell("TLA_CONFORMANCE=./missing cargo test --test validate a_late_step_panics", 101)).toMatch(
      /test result: ok[^]*hides that its traces were not validated/,
    );
  });

  test("names the recording file in the workspace, although the package has a file of that name", () => {
    const decoy = path.join(member, "the cache", "tests");
    mkdirSync(decoy, { recursive: true });
    writeFileSync(path.join(decoy, "seeded.rs"), "");
    expect(shell("cargo test --test seeded evicts", 101)).toMatch(
      /code: .*workspace\/the cache\/tests\/seeded\.rs:/,
    );
  });

  test("leaves gaps for invalid values in a program that aborts on panics", () => {
    mkdirSync(path.join(member, "examples"));
    copyFileSync(
      packageFile("languages", "rust", "__tests__", "abort.rs"),
      path.join(member, "examples", "abort.rs"),
    );
    shell("cargo run --example abort");
    expect(readFileSync(path.join(member, "run.ndjson"), "utf8").match(/"gap"/g)).toHaveLength(6);
  });

  test("fails with advice if the tool is missing", () => {
    expect(shell("TLA_CONFORMANCE=./missing cargo test --test lru evicts", 101)).toMatch(
      /cannot start \.\/missing.*\n.*npm install/,
    );
  });

  test("fails only one test if the tool dies, and shows its output", () => {
    const tool = `#!/bin/sh
      if mkdir started; then echo "out of memory" >&2; exit 1; fi
      exec ../node_modules/.bin/tla-conformance "$@"`;
    writeFileSync(path.join(member, "tool"), tool, { mode: 0o755 });
    expect(shell("TLA_CONFORMANCE=./tool cargo test --test lru", 101)).toMatch(
      /out of memory[^]*1 passed; 1 failed/,
    );
  });

  test("records serde values", () => {
    expect(shell("cargo test --test serializer")).toMatch(/ok\. [1-9]\d* passed/);
  });
});
