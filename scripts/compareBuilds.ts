// Compares the reports and exit codes of this checkout's build with those of another, which it records once.
//
//   BASELINE_CHECKOUT=DIR npx tsx scripts/compareBuilds.ts [REGEXP]
//
// It runs every `check` of the manual whose input is in the repository, and the commands in the file that
// COMPARE_COMMANDS names: one on each line, as a directory followed by the arguments. REGEXP selects among them.
import { createHash } from "node:crypto";
import { existsSync, globSync, mkdirSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import path from "node:path";
import { createTwoFilesPatch } from "diff";
import { execa } from "execa";

const { BASELINE_CHECKOUT: baseline, COMPARE_COMMANDS: commandFile } = process.env;
if (baseline === undefined) throw new Error("set BASELINE_CHECKOUT to a built checkout");
const recordings = path.join(baseline, "runs", "recorded");
const outDir = path.resolve("runs", "compared");

const manualCommands = globSync(["README.md", "docs/**/*.md"])
  .flatMap((page) => readFileSync(page, "utf8").match(/(?<=^npx tla-conformance )check .*/gm) ?? [])
  .filter(
    (command) =>
      / (docs|traces)\//.test(command) && !/[#"*\\]| runs\/|=runs\/|--follow|--watch/.test(command),
  )
  .map((command) => `${baseline} ${command}`);
const otherCommands = commandFile === undefined ? [] : readFileSync(commandFile, "utf8").trim().split("\n");
const selection = new RegExp(process.argv[2] ?? "");

/** These describe the work of a check, and not its result. */
const COSTS: ReadonlySet<string> = new Set([
  "durationMs",
  "runDir",
  "tlc",
  "moves",
  "nodes",
  "peakMemoryMiB",
]);

const run = async (checkout: string, command: string): Promise<string> => {
  const [cwd, ...words] = command.split(" ");
  const cli = path.resolve(checkout, "dist", "cli.js");
  const flags = ["--json", "--no-cache", "--out-dir", outDir];
  const { stdout, exitCode } = await execa("node", [cli, ...words, ...flags], { cwd, reject: false });
  rmSync(outDir, { recursive: true, force: true });
  const report: unknown = JSON.parse(stdout.replaceAll(path.resolve(checkout, "dist"), "dist") || "null");
  return `exit code ${exitCode}\n${JSON.stringify(report, (key, value: unknown) => (COSTS.has(key) ? undefined : value), 1)}\n`;
};

const recorded = async (command: string): Promise<string> => {
  const file = path.join(recordings, createHash("sha256").update(command).digest("hex"));
  mkdirSync(recordings, { recursive: true });
  if (!existsSync(file)) writeFileSync(file, await run(baseline, command));
  return readFileSync(file, "utf8");
};

const commands = [...new Set([...manualCommands, ...otherCommands])].filter((line) => selection.test(line));
let differences = 0;
for (const command of commands) {
  const [before, after] = [await recorded(command), await run(".", command)];
  if (before === after) continue;
  differences += 1;
  console.log(`${command}\n${createTwoFilesPatch("before", "after", before, after).slice(0, 2000)}\n`);
}
console.log(`${commands.length - differences} of ${commands.length} commands have the same report`);
process.exitCode = Number(differences > 0 || commands.length === 0);
