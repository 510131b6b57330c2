import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import { replaceFile } from "../../harness/files.ts";
import type { PackageJson } from "../language.ts";

/** Returns the package.json of a folder, or null if it is missing or cannot be read. */
export const readPackage = (folder = "."): PackageJson | null => {
  try {
    return JSON.parse(readFileSync(path.join(folder, "package.json"), "utf8")) as PackageJson;
  } catch {
    return null;
  }
};

/** Adds a script that checks everything, and keeps the form of the file; false where there is nothing to add. */
export const addScript = async (): Promise<boolean> => {
  const content = readPackage();
  if (content === null || content.scripts?.["conformance"] !== undefined) return false;
  const indent = /^[ \t]+/m.exec(readFileSync("package.json", "utf8"))?.[0] ?? "  ";
  const scripts = { ...content.scripts, conformance: "tla-conformance" };
  await replaceFile("package.json", `${JSON.stringify({ ...content, scripts }, null, indent)}\n`);
  return true;
};

/** How a project gets its packages, and runs a command of one. */
interface PackageManager {
  readonly name: string;
  readonly lockFiles: readonly string[];
  readonly install: string;
  readonly run: string;
}

/** Without `--no`, CI would fetch whatever has that name in the registry, and run it. */
const NPX = "npx --no --";

const MANAGERS: readonly PackageManager[] = [
  { name: "npm", lockFiles: ["package-lock.json", "npm-shrinkwrap.json"], install: "npm ci", run: NPX },
  {
    name: "pnpm",
    lockFiles: ["pnpm-lock.yaml"],
    install: "corepack enable && pnpm install",
    run: "pnpm exec",
  },
  // Not npx: there may be no node_modules.
  { name: "yarn", lockFiles: ["yarn.lock"], install: "corepack enable && yarn install", run: "yarn" },
  { name: "bun", lockFiles: ["bun.lock", "bun.lockb"], install: "npx --yes bun install", run: NPX },
];

const WITHOUT_LOCK = { install: "npm install", run: NPX };

/** `folders`: that of a package, and those above it in its repository, whose lock file may be that of all packages. */
export const packageManager = (folders: readonly string[]): Pick<PackageManager, "install" | "run"> => {
  for (const [index, folder] of folders.entries()) {
    // `npm ci` wants a lock file of this very package, and `npm install` works with any.
    const locked = MANAGERS.filter(({ name }) => index === 0 || name !== "npm").filter(({ lockFiles }) =>
      lockFiles.some((file) => existsSync(path.join(folder, file))),
    );
    const chosen = readPackage(folder)?.packageManager ?? "";
    const manager = locked.find(({ name }) => chosen.startsWith(`${name}@`)) ?? locked[0];
    if (manager !== undefined) return manager;
  }
  return WITHOUT_LOCK;
};

/** Whether the package.json of a folder depends on this tool. */
export const hasTool = (folder: string): boolean => {
  const { dependencies, devDependencies, optionalDependencies } = readPackage(folder) ?? {};
  return "tla-conformance" in { ...dependencies, ...devDependencies, ...optionalDependencies };
};
