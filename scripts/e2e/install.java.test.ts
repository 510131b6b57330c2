// @module-tag nightly
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { installedToolchain } from "../../harness/tlc/fixtures/installedToolchain.ts";
import { packageFile, packageVersion } from "../../harness/files.ts";
import { copySources } from "./fixtures/copySources.ts";

// Runs the installation commands of README.md and docs/reference/installation.md with each supported package manager.

const hasJava = installedToolchain.ok;
/** The newest package managers do not run on Node 20. */
const hasCurrentNode = Number.parseInt(process.versions.node) >= 24;
/** An executable cannot be made from a Node that is built as a shared library. */
const isSharedNode = Reflect.get(process.config.variables, "node_shared") === true;
const TIMEOUT_MS = 600_000;

const README = readFileSync(packageFile("README.md"), "utf8");
const MANUAL = readFileSync(packageFile("docs", "reference", "installation.md"), "utf8");

const commandsUnder = (page: string, heading: string): string =>
  new RegExp(`## ${heading}\n.*?\`\`\`sh\n(.*?)\`\`\``, "s").exec(page)?.[1] ?? "false";

const NPM = {
  git: commandsUnder(README, "Install and run"),
  file: commandsUnder(MANUAL, "From a packed file"),
  reinstall: "npm ci",
};
const PNPM = {
  git: commandsUnder(MANUAL, "From Git, with pnpm"),
  file: /With pnpm.*?`(.*?)` and `(.*?)`/.exec(README)?.slice(1).join("\n") ?? "false",
  // An empty store makes pnpm build the package again, as on another machine.
  reinstall: "pnpm install --frozen-lockfile --store-dir .store",
};

describe.skipIf(!hasJava || !hasCurrentNode)("installation", { timeout: TIMEOUT_MS }, () => {
  let root = "";
  let repository = "";
  let commit = "";

  const shell = async (script: string, cwd: string, manager = ""): Promise<string> => {
    const PATH = [path.join(root, manager, "node_modules", ".bin"), process.env["PATH"]].join(path.delimiter);
    const env = { PATH, VITEST: undefined, npm_config_audit: "false", npm_config_prefer_offline: "true" };
    return (await execa("sh", ["-ec", script], { cwd, env, stdin: "ignore" })).stdout;
  };

  beforeAll(async () => {
    root = mkdtempSync(path.join(os.tmpdir(), "install-"));
    repository = path.join(root, "repository");
    copySources(repository);
    const git = "git -c user.name=test -c user.email=test@example.com -c commit.gpgsign=false";
    commit = await shell(
      `git init -q; git add -Af; ${git} commit -qm sources; git rev-parse HEAD`,
      repository,
    );
  });
  afterAll(() => rmSync(root, { recursive: true, force: true }));

  describe.each([
    ["npm", 10, NPM],
    ["npm", 11, NPM],
    ["npm", 12, NPM],
    ["pnpm", 10, PNPM],
    ["pnpm", 12, PNPM],
  ])("with %s %i", (name, major, commands) => {
    const manager = `${name}${major}`;
    beforeAll(async () => {
      await shell(`npm install --prefix ${manager} ${name}@${major}`, root);
    });

    test.each(["git", "file"] as const)("from %s, and again from the lock file", async (source) => {
      const project = path.join(root, `${manager} from ${source}`);
      const run = (script: string) => shell(script, project, manager);
      mkdirSync(project);
      writeFileSync(path.join(project, "package.json"), '{ "name": "lock", "type": "module" }\n');
      // An existing file need not end with a line break.
      writeFileSync(path.join(project, ".npmrc"), "fund=false");
      for (const file of ["Lock.tla", "Lock.cfg"])
        cpSync(packageFile("docs", "example", file), path.join(project, file));
      expect(Number.parseInt(await run(`${name} --version`))).toBe(major);

      await run(
        commands[source]
          .replaceAll("COMMIT", commit)
          .replaceAll("+URL", `+${pathToFileURL(repository).href}`),
      );
      await run(`rm -r node_modules; ${commands.reinstall}`);
      expect(await run("npx --no -- tla-conformance --version")).toContain(packageVersion());
      expect(await run("ls node_modules/tla-conformance/dist")).toMatch(/^tla.*\.jar$/m);
      await run("npx tla-conformance init; npx tla-conformance run");
    });

    if (manager === "npm12" && !isSharedNode)
      test("builds a standalone executable that provides the package to a config file", async () => {
        await shell("node scripts/executable.js", repository, manager);
        cpSync(packageFile("docs", "example", "register"), path.join(root, "register"), { recursive: true });
        const check = shell(
          "../repository/dist/tla-conformance check wrong.edn",
          path.join(root, "register"),
        );
        await expect(check).rejects.toThrow(/exit code 1\b.*diverges/s);
      });
  });
});
