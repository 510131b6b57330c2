// @module-tag nightly
import { cpSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { beforeAll, describe, expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { installedToolchain as toolchain } from "../../harness/tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";

// Runs the Stryker recipe of docs/reference/stryker.md on the desk example, in a project outside this repository.

const TIMEOUT_MS = 600_000;

const project = directoryForSuite();
const recipe = readFileSync(packageFile("docs", "reference", "stryker.md"), "utf8");

const codeBlock = (language: string): string =>
  new RegExp(`^\`\`\`${language}\n(.*?)^\`\`\`$`, "msu").exec(recipe)?.[1] ?? "";

const [installCommand = "", strykerCommand = ""] = codeBlock("sh").match(/^[^#\n].*/gmu) ?? [];

const shell = async (command: string): Promise<void> => {
  await execa("sh", ["-c", command], {
    cwd: project,
    timeout: TIMEOUT_MS,
    env: {
      VITEST: undefined,
      npm_config_audit: "false",
      npm_config_ignore_scripts: "true",
      npm_config_prefer_offline: "true",
      ...(toolchain.ok && { TLA2TOOLS_JAR: toolchain.value.jar.path }),
    },
  });
};

const write = (file: string, text: string): void => writeFileSync(path.join(project, file), text);

const configure = (keys: Readonly<Record<string, string>>): void =>
  write("conformance.config.json", JSON.stringify({ spec: "src/Desk.tla", cfg: "src/Desk.cfg", ...keys }));

/** Installs a copy of the build, because npm would rebuild a directory while other tests are using it. */
const installBuild = async (): Promise<void> => {
  const manifest = JSON.parse(readFileSync(packageFile("package.json"), "utf8")) as object;
  cpSync(packageFile("dist"), path.join(project, "package", "dist"), { recursive: true });
  write("package/package.json", JSON.stringify({ ...manifest, scripts: {} }));
  await shell("tar -czf build.tgz package && rm -r package && npm install --save-dev ./build.tgz");
};

interface Mutant {
  readonly status: string;
  readonly statusReason?: string;
  readonly replacement: string;
}

interface StrykerReport {
  readonly files: Readonly<Record<string, { readonly mutants: readonly Mutant[] }>>;
}

interface Outcome {
  /** The output of the failed check, for each killed mutant. */
  readonly kills: readonly string[];
  /** The replacement code of each surviving mutant. */
  readonly survivors: readonly string[];
}

const runStryker = async (options = ""): Promise<Outcome> => {
  await shell(`${strykerCommand} --reporters json ${options}`);
  const report = readFileSync(path.join(project, "reports", "mutation", "mutation.json"), "utf8");
  const mutants = Object.values((JSON.parse(report) as StrykerReport).files).flatMap((file) => file.mutants);
  return {
    kills: mutants.filter(({ status }) => status === "Killed").map(({ statusReason = "" }) => statusReason),
    survivors: mutants.filter(({ status }) => status === "Survived").map(({ replacement }) => replacement),
  };
};

const expectDocumentedOutcome = ({ kills, survivors }: Outcome): void => {
  expect(survivors).toEqual(['""', '""', '""', '""']);
  expect(recipe).toContain(` ${kills.length} of ${kills.length + survivors.length} mutants are killed`);
};

const WORKLOAD = `import { recordTrace } from "tla-conformance/record";
import { Desk } from "./src/desk.mjs";
const trace = recordTrace({ spec: "Desk", file: process.env.CONFORMANCE_FOLDER + "/run.ndjson" });
const desk = new Desk();
desk.close();
trace.step("Close", {}, { open: desk.open });
`;

describe("Stryker", { timeout: TIMEOUT_MS }, () => {
  beforeAll(async () => {
    cpSync(packageFile("docs", "example", "desk"), path.join(project, "src"), { recursive: true });
    write("package.json", JSON.stringify({ type: "module" }));
    write("stryker.config.json", codeBlock("json"));
    await installBuild();
    await shell(installCommand);
  }, TIMEOUT_MS);

  test("kills every mutant but those of error messages, and leaves no runs in the project", async () => {
    configure({ driver: "src/driver.mjs", types: "src/types.ts" });
    await shell("npx tla-conformance types && rm -rf runs");
    const outcome = await runStryker();
    expectDocumentedOutcome(outcome);
    // A desk that serves an empty queue has a state that is not a TLA+ value.
    for (const output of outcome.kills) expect(output).toMatch(/diverges|served\[0\] is undefined/u);
    expect(existsSync(path.join(project, "runs"))).toBe(false);
  });

  test("kills a mutant by its trace, although the initial run has cached a pass for that file", async () => {
    write("workload.mjs", WORKLOAD);
    configure({ record: "node workload.mjs" });
    const lines = readFileSync(path.join(project, "src", "desk.mjs"), "utf8").split("\n");
    const line = lines.findIndex((text) => text.includes("this.open = false")) + 1;
    const { kills } = await runStryker(`--mutate src/desk.mjs:${line}-${line}`);
    expect(kills).toEqual([expect.stringContaining("open: the spec expects FALSE")]);
  });

  test("kills the same mutants with its vitest runner and a generated suite", async () => {
    configure({ driver: "src/driver.mjs" });
    await shell(`${installCommand.replace("/core", "/vitest-runner")} vitest@4`);
    await shell("npx tla-conformance replay --emit vitest --out tests/model");
    expectDocumentedOutcome(await runStryker("--testRunner vitest"));
  });
});
