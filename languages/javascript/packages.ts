import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { replaceFile } from "../../harness/common/files.ts";
import type { PackageJson } from "../language.ts";

/** Returns a directory's package.json, or null if it is missing or unreadable. */
export const readPackageJson = (directory = "."): PackageJson | null => {
  try {
    return JSON.parse(readFileSync(path.join(directory, "package.json"), "utf8")) as PackageJson;
  } catch {
    return null;
  }
};

/**
 * Adds a `conformance` script to package.json, preserving its indentation. Returns false if nothing was
 * added.
 */
export const addScript = async (): Promise<boolean> => {
  const content = readPackageJson();
  if (content === null || content.scripts?.["conformance"] !== undefined) return false;
  const indent = /^[ \t]+/m.exec(readFileSync("package.json", "utf8"))?.[0] ?? "  ";
  const scripts = { ...content.scripts, conformance: "tla-conformance" };
  await replaceFile("package.json", `${JSON.stringify({ ...content, scripts }, null, indent)}\n`);
  return true;
};

/** The commands with which a package manager installs dependencies and runs a package's binary. */
interface PackageManager {
  readonly name: string;
  readonly lockFiles: readonly string[];
  readonly install: string;
  readonly run: string;
}

/** Without `--no`, CI would download and run any registry package with that name. */
const NPX = "npx --no --";

const MANAGERS: readonly PackageManager[] = [
  { name: "npm", lockFiles: ["package-lock.json", "npm-shrinkwrap.json"], install: "npm ci", run: NPX },
  {
    name: "pnpm",
    lockFiles: ["pnpm-lock.yaml"],
    install: "corepack enable && pnpm install",
    run: "pnpm exec",
  },
  // Avoid npx, because a Yarn project may have no node_modules.
  { name: "yarn", lockFiles: ["yarn.lock"], install: "corepack enable && yarn install", run: "yarn" },
  { name: "bun", lockFiles: ["bun.lock", "bun.lockb"], install: "npx --yes bun install", run: NPX },
];

const DEFAULT_MANAGER = { install: "npm install", run: NPX };

/**
 * Detects the package manager. `directories` lists the package's directory and its ancestors in the
 * repository, which may hold a workspace lock file.
 */
export const detectPackageManager = (
  directories: readonly string[],
): Pick<PackageManager, "install" | "run"> => {
  for (const [index, directory] of directories.entries()) {
    // `npm ci` requires the package's own lock file, whereas `npm install` also works with a workspace's.
    const managersWithLockFile = MANAGERS.filter(({ name }) => index === 0 || name !== "npm").filter(
      ({ lockFiles }) => lockFiles.some((file) => existsSync(path.join(directory, file))),
    );
    const declaredManager = readPackageJson(directory)?.packageManager ?? "";
    const manager =
      managersWithLockFile.find(({ name }) => declaredManager.startsWith(`${name}@`)) ??
      managersWithLockFile[0];
    if (manager !== undefined) return manager;
  }
  return DEFAULT_MANAGER;
};

/** Returns whether a directory's package.json depends on tla-conformance. */
export const dependsOnTool = (directory: string): boolean => {
  const { dependencies, devDependencies, optionalDependencies } = readPackageJson(directory) ?? {};
  return "tla-conformance" in { ...dependencies, ...devDependencies, ...optionalDependencies };
};
