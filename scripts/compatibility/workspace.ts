import { cpSync, mkdirSync, mkdtempSync, readFileSync, readdirSync, rmSync, symlinkSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { execa } from "execa";
import { extract } from "tar";
import { packageFile, packageRoot } from "../../harness/common/files.ts";
import { LINKED_PACKAGES } from "./case.ts";

/** A temporary directory with a copy of the sample project, in which the packed package is installed. */
export interface Workspace {
  readonly directory: string;
  /** Runs a bash script, in which `tla` and `$CLI` start the installed command. Does not throw if the script fails. */
  readonly run: (script: string, cwd?: string, env?: NodeJS.ProcessEnv) => Promise<ScriptResult>;
}

interface ScriptResult {
  readonly exitCode: number | undefined;
  readonly stdout: string;
  readonly stderr: string;
}

const TIMEOUT_MS = 400_000;

/** The variables that change the tool's output, and those with which `npm run` describes this repository. */
const IGNORED_VARIABLE =
  /^(GITHUB_ACTIONS|GITHUB_STEP_SUMMARY|FORCE_COLOR|NODE_TEST_CONTEXT|INIT_CWD|npm_.*)$/;

/** Packs the checkout and creates a workspace, which is deleted when this process exits. */
export const createWorkspace = async (): Promise<Workspace> => {
  const directory = mkdtempSync(path.join(os.tmpdir(), "compatibility-"));
  process.on("exit", () => rmSync(directory, { recursive: true, force: true, maxRetries: 3 }));
  for (const signal of ["SIGINT", "SIGTERM"]) process.on(signal, () => process.exit(2));
  cpSync(path.join(import.meta.dirname, "project"), path.join(directory, "project"), { recursive: true });
  const env = await createEnvironment(directory, await installPackage(directory));
  const run: Workspace["run"] = async (script, cwd = ".", overrides = {}) => {
    const { exitCode, stdout, stderr } = await execa("bash", ["-c", `tla() { $CLI "$@"; }\n${script}`], {
      cwd: path.join(directory, cwd),
      env: { ...env, ...overrides },
      extendEnv: false,
      input: "",
      timeout: TIMEOUT_MS,
      stripFinalNewline: false,
      reject: false,
    });
    return { exitCode, stdout, stderr };
  };
  return { directory, run };
};

/** Installs the package as npm would, but without a registry. Returns its directory. */
const installPackage = async (directory: string): Promise<string> => {
  const modules = path.join(directory, "node_modules");
  const installed = path.join(modules, "tla-conformance");
  mkdirSync(installed, { recursive: true });
  await execa("npm", ["pack", "--silent", "--pack-destination", directory], { cwd: packageRoot() });
  const tarball = readdirSync(directory).find((name) => name.endsWith(".tgz")) ?? "";
  await extract({ file: path.join(directory, tarball), cwd: installed, strip: 1 });
  const { dependencies } = JSON.parse(readFileSync(path.join(installed, "package.json"), "utf8")) as {
    readonly dependencies: object;
  };
  for (const name of [...Object.keys(dependencies), ...LINKED_PACKAGES]) {
    mkdirSync(path.dirname(path.join(modules, name)), { recursive: true });
    symlinkSync(packageFile("node_modules", name), path.join(modules, name));
  }
  return installed;
};

const createEnvironment = async (directory: string, installed: string): Promise<NodeJS.ProcessEnv> => {
  const goCache = await execa("go", ["env", "GOCACHE"], { reject: false });
  return {
    ...Object.fromEntries(Object.entries(process.env).filter(([name]) => !IGNORED_VARIABLE.test(name))),
    CLI: `node ${path.join(installed, "dist", "cli.js")}`,
    WORK: directory,
    PACKAGE: installed,
    ACTION: packageFile("action.yml"),
    CI: "1",
    NO_COLOR: "1",
    XDG_CACHE_HOME: path.join(directory, "cache"),
    // Go's default cache is below XDG_CACHE_HOME, so every run would compile the standard library again.
    ...(!goCache.failed && { GOCACHE: goCache.stdout }),
    // Nothing may be downloaded, and Node would parse these certificates whenever it starts.
    NODE_EXTRA_CA_CERTS: undefined,
    GOTOOLCHAIN: "local",
    CARGO_NET_OFFLINE: "true",
  };
};
