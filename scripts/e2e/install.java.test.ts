// @module-tag nightly
import { spawnSync } from "node:child_process";
import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { afterAll, beforeAll, describe, expect, test } from "vitest";
import { packageFile, packageVersion } from "../../harness/common/files.ts";
import { copySources } from "./fixtures/copySources.ts";
import { followTutorial } from "./fixtures/followTutorial.ts";

// Runs the installation commands of README.md and docs/reference/installation.md with each supported package manager,
// and then the tutorial.

/** An executable cannot be made from a Node that is built as a shared library. */
const isSharedNode = Reflect.get(process.config.variables, "node_shared") === true;
const TIMEOUT_MS = 600_000;

const README = readFileSync(packageFile("README.md"), "utf8");
const MANUAL = readFileSync(packageFile("docs", "reference", "installation.md"), "utf8");

const commandsUnder = (page: string, heading: string): string =>
  new RegExp(`## ${heading}\n.*?\`\`\`sh\n(.*?)\`\`\``, "s").exec(page)?.[1] ?? "false";

const NPM = {
  // The tutorial runs the commands that follow the installation.
  git: commandsUnder(README, "Install and run").replaceAll(/^npx .*/gmu, ""),
  file: commandsUnder(MANUAL, "From a packed file"),
  reinstall: "npm ci",
  addVitest: "npm install --save-dev vitest@5",
};
const PNPM = {
  git: commandsUnder(MANUAL, "From Git, with pnpm"),
  file: /With pnpm.*?`(.*?)` and `(.*?)`/.exec(MANUAL)?.slice(1).join("\n") ?? "false",
  // An empty store makes pnpm build the package again, as on another machine. The store is outside the project,
  // because pnpm 10 leaves a clone in it, whose tests vitest would run.
  reinstall: 'pnpm install --frozen-lockfile --store-dir "$PWD.store"',
  addVitest: 'pnpm add --save-dev --store-dir "$PWD.store" vitest@5',
};

/** `.ci/run external` tests all of them. */
const MANAGERS = (
  [
    ["npm", 12, NPM],
    ["npm", 11, NPM],
    ["npm", 10, NPM],
    ["pnpm", 12, PNPM],
    ["pnpm", 10, PNPM],
  ] as const
).slice(0, process.env["PACKAGE_MANAGERS"] === "all" ? undefined : 1);

describe("installation", { timeout: TIMEOUT_MS }, () => {
  let root = "";
  let repository = "";
  let commit = "";

  const environment = (manager: string): NodeJS.ProcessEnv => ({
    ...process.env,
    PATH: [path.join(root, manager, "node_modules", ".bin"), process.env["PATH"]].join(path.delimiter),
    VITEST: undefined,
    NO_COLOR: "1",
    FORCE_COLOR: undefined,
    npm_config_audit: "false",
    npm_config_prefer_offline: "true",
  });

  const shell = async (script: string, cwd: string, manager = ""): Promise<string> =>
    (await execa("sh", ["-ec", script], { cwd, env: environment(manager), stdin: "ignore" })).stdout;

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

  describe.each(MANAGERS)("with %s %i", (name, major, commands) => {
    const manager = `${name}${major}`;
    beforeAll(async () => {
      await shell(`npm install --prefix ${manager} ${name}@${major}`, root);
    });

    test.each(["git", "file"] as const)(
      "from %s, again from the lock file, and runs the tutorial",
      async (source) => {
        const project = path.join(root, `${manager} from ${source}`);
        const run = (script: string) => shell(script, project, manager);
        mkdirSync(project);
        writeFileSync(path.join(project, "package.json"), '{ "name": "lock", "type": "module" }\n');
        // An existing file need not end with a line break.
        writeFileSync(path.join(project, ".npmrc"), "fund=false");
        expect(Number.parseInt(await run(`${name} --version`))).toBe(major);

        await run(
          commands[source]
            .replaceAll("COMMIT", commit)
            .replaceAll("+URL", `+${pathToFileURL(repository).href}`),
        );
        await run(`rm -r node_modules; ${commands.reinstall}`);
        expect(await run("npx --no -- tla-conformance --version")).toContain(packageVersion());
        expect(await run("ls node_modules/tla-conformance/dist")).toMatch(/^tla.*\.jar$/m);

        await run(commands.addVitest);
        followTutorial(project, (command) =>
          spawnSync("sh", ["-c", command], {
            cwd: project,
            env: environment(manager),
            encoding: "utf8",
            timeout: TIMEOUT_MS,
          }),
        );
      },
    );

    if (manager === "npm12" && !isSharedNode)
      test("builds a standalone executable that provides the package to a config file", async () => {
        await shell("node scripts/executable.js", repository, manager);
        cpSync(packageFile("docs", "example", "register"), path.join(root, "register"), {
          recursive: true,
        });
        const check = shell(
          "../repository/dist/tla-conformance check wrong.edn",
          path.join(root, "register"),
        );
        await expect(check).rejects.toThrow(/exit code 1\b.*diverges/s);
      });
  });
});
