// @module-tag nightly
import { existsSync, readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { execa } from "execa";
import { describe, expect, test } from "vitest";
import {
  ENDINGS,
  SCENARIOS,
  writeEndingConfigs,
  writeScenarioProject,
  type Scenario,
} from "../../harness/cli/commands/check/fixtures/testScenarios.ts";
import { packageFile } from "../../harness/common/files.ts";
import { quoteCommand } from "../../harness/common/text.ts";
import { installedToolchain as toolchain } from "../../harness/tlc/fixtures/installedToolchain.ts";
import { directoryForSuite } from "../../traces/fixtures/temporaryDirectory.ts";

// Each language's scenarios.sh runs one test per scenario in its own test runner, prints the runner's output, and
// lists the tests that failed in failed.txt. Its `endings.sh ENDING...` starts the runner for each ending and each of
// the scenarios `conforming` and `diverging`, and writes ENDING.SCENARIO.output and ENDING.SCENARIO.status.

const root = directoryForSuite();

/** The exit code of a script whose language is not installed. */
const NOT_INSTALLED = 77;

const runScript = (language: string, cwd: string, name: string, args: string[] = []) => {
  writeScenarioProject(cwd);
  const tool = path.join(root, `tool-${language}`);
  const command = quoteCommand([process.execPath, packageFile("dist", "cli.js")], "posix");
  writeFileSync(tool, `#!/bin/sh\nexec ${command} "$@"\n`, { mode: 0o755 });
  const env = { TLA_CONFORMANCE: tool, ...(toolchain.ok && { TLA2TOOLS_JAR: toolchain.value.jar.path }) };
  const script = packageFile("languages", language, "__tests__", name);
  return execa("bash", [script, ...args], { cwd, env, all: true, reject: false, stdin: "ignore" });
};

describe.skipIf(process.platform === "win32")("the table of scenarios", () => {
  for (const [language] of ENDINGS)
    test(`has the expected results in ${language} tests`, { timeout: 600_000 }, async ({ skip }) => {
      const directory = path.join(root, language);
      const { all: output, exitCode } = await runScript(language, directory, "scenarios.sh");
      skip(exitCode === NOT_INSTALLED, output);
      const list = path.join(directory, "failed.txt");
      expect(existsSync(list), output).toBe(true);

      // The vitest plugin applies to all tests, so a test need not record anything.
      const isVitest = language === "javascript";
      const scenarios = SCENARIOS.filter(([name]) => !isVitest || name !== "no_step");
      const namesWhere = (holds: (scenario: Scenario, name: string) => boolean) =>
        new Set(scenarios.flatMap(([name, scenario]) => (holds(scenario, name) ? [name] : [])));
      expect(new Set(readFileSync(list, "utf8").match(/\S+/g)), output).toEqual(
        namesWhere(({ passes, passesInSharedTrace = passes }) => !(isVitest ? passesInSharedTrace : passes)),
      );
      for (const text of scenarios.flatMap(([, { says }]) => says ?? [])) expect(output).toContain(text);

      const sites = [...output.matchAll(/(\S+):(\d+) +recorded the event/g)];
      expect(sites, output).not.toEqual([]);
      for (const [, file = "", line] of sites)
        expect(readFileSync(path.resolve(directory, file), "utf8").split("\n")[Number(line) - 1]).toMatch(
          /\.step\(/i,
        );

      const warnings = (code: string) => output.split("\n").filter((line) => line.includes(code));
      expect(
        namesWhere((_, name) => new RegExp(`${name}\\S* conform as`).test(warnings("TRC075").join())),
        output,
      ).toEqual(namesWhere(({ doubt }) => doubt === "TRC075" && !isVitest));
      expect(warnings("VAC006"), output).toHaveLength(1);
    });

  for (const [language, endings] of ENDINGS)
    test(
      `has the expected result for each way to end a test in ${language}`,
      { timeout: 1_200_000 },
      async ({ skip }) => {
        const directory = path.join(root, `${language}-endings`);
        writeEndingConfigs(directory, Object.keys(endings));
        const { all, exitCode } = await runScript(language, directory, "endings.sh", Object.keys(endings));
        skip(exitCode === NOT_INSTALLED, all);
        expect(exitCode, all).toBe(0);

        for (const [name, ending] of Object.entries(endings))
          for (const scenario of ["conforming", "diverging"] as const) {
            const read = (suffix: string) =>
              readFileSync(path.join(directory, `${name}.${scenario}.${suffix}`), "utf8");
            const { passes, says = "", omits } = ending[scenario];
            const output = read("output");
            const context = `${name}, ${scenario}:\n${output}`;
            expect.soft(read("status").trim() === "0", context).toBe(passes);
            expect.soft(output, context).toContain(says);
            if (omits !== undefined) expect.soft(output, context).not.toContain(omits);
            if (scenario === "conforming") expect.soft(output, context).not.toContain("the trace diverges");
          }
      },
    );
});
