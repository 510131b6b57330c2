import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import type { Language } from "../language.ts";
import { writeTypes } from "./types.ts";

export const go: Language = {
  name: "go",
  marks: ["go.mod", "go.work"],
  types: { endings: ["go"], write: writeTypes },
  withoutTests: (folder) =>
    existsSync(path.join(folder, "go.mod"))
      ? null
      : "go.work is a workspace without a module of its own, and only modules have tests",
  obstacle: () => {
    if (!existsSync("go.mod"))
      return { message: "there is no go.mod", repair: "Run go mod init NAME, and init again." };
    const version = goVersion();
    return version >= OLDEST
      ? null
      : {
          message: `go.mod is for Go 1.${version}, and tla.go needs 1.${OLDEST}`,
          repair: `Run go mod edit -go=1.${OLDEST}, and init again.`,
        };
  },
  setUp: () => ({
    files: {
      "tla/tla.go": "tla/tla.go",
      "conformance/main.go": "_init/main.go",
      "conformance/main_test.go": "_init/main_test.go",
    },
    values: { module: moduleName() },
    program: {
      driver: "conformance/main.go",
      command: ["go", "run", "./conformance"],
      // The cache of Go does not see a spec outside the module.
      test: "go test -count=1 ./...",
      workflowStep: `uses: actions/setup-go@v6\n        with: { ${goVersion() < COMPILER ? "go-version: stable" : 'go-version-file: "{{within}}go.mod"'} }`,
    },
  }),
};

/** Go compiles a file for a newer version than its module only from this one on. */
const OLDEST = 21;

/** What tla.go is written for. */
const COMPILER = 23;

const moduleFile = (): string => readFileSync("go.mod", "utf8");

const moduleName = (): string => /^module\s+"?([^\s"]+)/m.exec(moduleFile())?.[1] ?? "example.com/module";

/** 20 for `go 1.20`. Without that line, Go takes 1.16. */
const goVersion = (): number => Number(/^go\s+1\.(\d+)/m.exec(moduleFile())?.[1] ?? 16);
