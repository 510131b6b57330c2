import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { findSources, freeName, isFile, isGenerated, MENTIONS_TOOL, USES_CLIENT } from "../freeName.ts";
import type { Language, StringRecord } from "../language.ts";
import { findClientCopy, findClientDependency } from "./existingClient.ts";
import { generateTypes } from "./types.ts";

export const go: Language = {
  name: "go",
  markerFiles: ["go.mod", "go.work"],
  types: { extensions: ["go"], generate: generateTypes },
  formatVariant: (tag, payload) => `tla.Values{"tag": "${tag}", "value": ${payload ?? "[]any{}"}}`,
  noTestsReason: (directory) =>
    existsSync(path.join(directory, "go.mod"))
      ? null
      : "go.work defines a workspace with no root module, and tests must be in a module",
  findSetupError: () => {
    if (!existsSync("go.mod"))
      return { message: "go.mod not found", repair: "Run go mod init NAME, then run init again." };
    const copy = findClientCopy();
    if (copy?.isImportable === false)
      return {
        message: `${copy.file} is a copy of the client that a driver cannot import`,
        repair: "Move it to a package of its own, such as tla/tla.go, then run init again.",
      };
    const version = goVersion();
    return version >= MIN_MODULE_VERSION
      ? null
      : {
          message: `go.mod targets Go 1.${version}, but tla.go requires 1.${MIN_MODULE_VERSION}`,
          repair: `Run go mod edit -go=1.${MIN_MODULE_VERSION}, then run init again.`,
        };
  },
  scaffold: () => {
    const { files, importSpec, scope = "" } = planClient();
    const driver = freeName(`${scope}conformance`, `${scope}tlaconformance`, (name) =>
      isOtherPackage(name, "main.go", USES_CLIENT),
    );
    return {
      files: {
        ...files,
        [`${driver}/main.go`]: "_init/main.go",
        [`${driver}/main_test.go`]: "_init/main_test.go",
      },
      values: { client: importSpec },
      program: {
        driverFile: `${driver}/main.go`,
        graphDirectory: driver,
        command: ["go", "run", `./${driver}`],
        // The project's own copy of the client may not make the test cache track a spec outside the module.
        testCommand: "go test -count=1 ./...",
        workflowStep: `uses: actions/setup-go@v6\n        with: { ${goVersion() < MIN_TOOLCHAIN_VERSION ? "go-version: stable" : 'go-version-file: "{{pathInRepository}}go.mod"'} }`,
      },
    };
  },
};

interface ClientPlan {
  readonly files?: StringRecord;
  /** The line that imports the client as `tla`. */
  readonly importSpec: string;
  /** The parent of the client's `internal` directory, with a final slash. Only packages below it can import the client. */
  readonly scope?: string;
}

/** Reuses the client that the module already has, because the types of a second copy would be incompatible. */
const planClient = (): ClientPlan => {
  const copy = findClientCopy();
  const dependency = copy === undefined ? findClientDependency(moduleName()) : undefined;
  if (dependency !== undefined) return { importSpec: `tla "${dependency}"` };
  const defaultFile = `${freeName("tla", "tlaclient", (name) => isOtherPackage(name, "tla.go", MENTIONS_TOOL))}/tla.go`;
  const { file = defaultFile, packageName = "tla" } = copy ?? {};
  const importPath = path.posix.join(moduleName(), path.posix.dirname(file));
  return {
    files: file === defaultFile ? { [file]: "tla/tla.go" } : {},
    importSpec: `${packageName === "tla" && importPath.endsWith("/tla") ? "" : "tla "}"${importPath}"`,
    scope: /^(.*\/)internal\//.exec(file)?.[1] ?? "",
  };
};

/** Returns whether a name is in use for something other than the package with the generated `file`. */
const isOtherPackage = (name: string, file: string, marker: RegExp): boolean =>
  !isGenerated(`${name}/${file}`, marker) &&
  (isFile(name) || findSources([`${name}/{*.go,go.mod}`]).length > 0);

/** The oldest module version in which a build constraint can raise a file's language version. */
const MIN_MODULE_VERSION = 21;

/** The Go version that tla.go requires. */
const MIN_TOOLCHAIN_VERSION = 23;

const readGoMod = (): string => readFileSync("go.mod", "utf8");

const moduleName = (): string => /^module\s+"?([^\s"]+)/m.exec(readGoMod())?.[1] ?? "example.com/module";

/** Returns the minor version in go.mod, such as 20 for `go 1.20`. Without that line, Go assumes 1.16. */
const goVersion = (): number => Number(/^go\s+1\.(\d+)/m.exec(readGoMod())?.[1] ?? 16);
