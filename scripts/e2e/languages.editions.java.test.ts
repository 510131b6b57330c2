// @module-tag nightly
import path from "node:path";
import { execaSync } from "execa";
import { describe, expect, test } from "vitest";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";
import { packageFile } from "../../harness/common/files.ts";
import { LANGUAGE_SETUPS, writeTestProgram } from "./fixtures/languageSetups.ts";

// A client is compiled with the user's settings, so it must work in old and new editions, without warnings.

const root = directoryForSuite();

const GRAPH = packageFile("languages", "Tanks.graph.json");
const RUST_LINTS = "-D warnings -F unsafe_code -D rust_2018_idioms -D unreachable_pub -D missing_docs";
const CPP_WARNINGS = "-Werror -Wall -Wextra -Wpedantic -Wshadow -Wconversion -Wold-style-cast";

const COMMANDS: Readonly<Record<string, readonly string[]>> = {
  rust: [2015, 2018, 2021, 2024].flatMap((edition) => [
    `rustc --edition ${edition} ${RUST_LINTS} --check-cfg "cfg()" --crate-type lib --emit metadata tla.rs`,
    `rustc --edition ${edition} main.rs && ./main ${GRAPH}`,
  ]),
  cpp: ["g++", "clang++"].flatMap((compiler) =>
    ["17", "20", "2b"].map(
      (standard) => `${compiler} -std=c++${standard} ${CPP_WARNINGS} -fsyntax-only main.cpp`,
    ),
  ),
  java: ["--release 11", ""].map(
    (release) => `javac ${release} -encoding ascii -Xlint:all -Werror tla/Tla.java`,
  ),
  python: [`python3 -X dev -W error -bb main.py ${GRAPH}`],
  go: ["linux", "darwin", "windows"].map((system) => `go mod edit -go=1.21 && GOOS=${system} go vet ./tla`),
};

describe.each(LANGUAGE_SETUPS.filter(({ name }) => name in COMMANDS))("the client for $name", (setup) => {
  test.for(COMMANDS[setup.name] ?? [])("passes %s", (command, { skip }) => {
    const cwd = path.join(root, setup.name);
    writeTestProgram(setup, cwd, { program: "walk", main: setup.main });
    const { exitCode, stderr } = execaSync("sh", ["-c", command], { cwd, reject: false });
    if (exitCode === 127) skip();
    expect({ exitCode, stderr }).toEqual({ exitCode: 0, stderr: "" });
  });
});
