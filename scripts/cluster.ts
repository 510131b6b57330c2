import path from "node:path";
import { createInterface } from "node:readline";
import type { CheckReport } from "../harness/check/checkReport.ts";
import { check } from "../harness/cli/commands/check/check.ts";
import { interruptSignal } from "../harness/cli/program/interrupt.ts";
import { EXIT_CODES } from "../harness/common/verdict.ts";
import { helpText, type NodeView, parseCommand } from "../impl/systems/ledger/prompt.ts";
import { runProcesses } from "../impl/systems/ledger/runProcesses.ts";
import { formatExit, StatusPrinter } from "../impl/systems/ledger/statusPrinter.ts";
import type { Broker } from "../impl/broker/core.ts";
import { CAN_CUT_LINKS, type LiveCluster } from "../impl/systems/coreCluster.ts";
import { serverNames } from "../impl/cluster/world.ts";

// `npm run cluster` starts three nodes on this machine with an interactive prompt. On exit, they must recover,
// and their traces are validated against both specs.

/** Fast enough not to keep the user waiting, and slow enough to watch. */
const SPEEDUP = 4;

/** How long to wait for a command to take effect. */
const SETTLE_MS = 700;

const READY_WITHIN_MS = 30_000;

const HELP = `${helpText()}\n  quit, exit and the end of input (Ctrl-D) do the same as leave`;

const printLine = (text: string): void => void process.stdout.write(`${text}\n`);

/** Returns whether there is a leader that serves clients. */
const isReady = (nodes: readonly NodeView[]): boolean =>
  nodes.some(({ state }) => state?.ledger.fsm === "LDR_HEALED");

const execute = async (cluster: LiveCluster<Broker>, steps: readonly string[]): Promise<void> => {
  if (!CAN_CUT_LINKS && steps.some((step) => /^(?:cut|heal) /u.test(step))) {
    printLine("this command changes links, which needs Linux");
    return;
  }
  await cluster.play(steps);
  await cluster.wait(SETTLE_MS);
};

/** Handles the commands at the prompt until the user leaves. */
const operate = async (cluster: LiveCluster<Broker>): Promise<void> => {
  const printer = new StatusPrinter();
  cluster.onExit = (node, state) => printLine(formatExit(node, state));
  printLine("starting three nodes and waiting for a leader ...");
  await cluster.wait(READY_WITHIN_MS, () => isReady(cluster.states()));
  if (!isReady(cluster.states()))
    printLine(`no leader is serving clients after ${READY_WITHIN_MS / 1000} seconds`);
  printLine(`${printer.format(cluster.states())}\n\n${HELP}`);
  const lines = createInterface({
    input: process.stdin,
    output: process.stdout,
    prompt: "> ",
    signal: interruptSignal,
  });
  // The input may end while a command runs. A prompt would then throw.
  let isOpen = true;
  lines.once("close", () => (isOpen = false));
  const prompt = (): void => {
    if (isOpen) lines.prompt();
  };
  prompt();
  for await (const line of lines) {
    const command = parseCommand(line.replace(/^\s*(?:quit|exit)(?!\S)/u, "leave"), cluster.states());
    if (command.kind === "leave") break;
    if (command.kind === "help") printLine(HELP);
    else if (command.kind === "error") printLine(command.message);
    else {
      if (command.kind === "steps") {
        printer.noteSteps(command.steps, cluster.states());
        await execute(cluster, command.steps);
      }
      printLine(printer.format(cluster.states()));
    }
    prompt();
  }
  lines.close();
  printLine("\nending all faults, and waiting until the nodes are connected and agree ...");
};

/** Nodes that do nothing violate no safety property. A new leader's first commit is that of its snapshot. */
const requireProgress = ({ actions }: CheckReport): void => {
  const evidence = { Lead: "no leader was ever elected", ApplyCommit: "no follower ever received a commit" };
  const [, reason] = Object.entries(evidence).find(([action]) => (actions[action]?.matched ?? 0) === 0) ?? [];
  if (reason === undefined) return;
  printLine(`inconclusive: ${reason}, so the traces do not show that the cluster works`);
  process.exitCode ||= EXIT_CODES.inconclusive;
};

const directory = path.resolve("runs", `cluster-${new Date().toISOString().replace(/[-:]|\..*/gu, "")}`);
try {
  const {
    directory: processes,
    failures,
    inconclusive,
    notes,
  } = await runProcesses({
    nodes: serverNames(3),
    seed: Date.now() % 100_000,
    folder: directory,
    schedule: operate,
    usesProxies: CAN_CUT_LINKS,
    speedup: SPEEDUP,
    signal: interruptSignal,
    progress: () => undefined,
  });
  if (inconclusive.length > 0) throw new Error(inconclusive.join("\n"));
  for (const line of [...notes, ...failures]) printLine(line);
  if (failures.length > 0) process.exitCode = EXIT_CODES.diverges;
  else printLine("all nodes are connected and agree");
  printLine("validating the session against both specs ...");
  const context = { env: process.env, signal: interruptSignal, progress: () => undefined };
  for (const project of ["election", "ledger"]) {
    const traces = path.join(processes, project);
    // Only the traces of the ledger record the end of each process.
    const options = { project, merge: true, ...(project === "election" && { silent: "Crash" }) };
    const result = await check([traces], options, context);
    const { matched = 0 } = (result.json as CheckReport).traces[0] ?? {};
    printLine(result.exitCode === 0 ? `${project}: all ${matched} events conform (${traces})` : result.text);
    process.exitCode = Math.max(Number(process.exitCode ?? 0), result.exitCode);
    if (project === "ledger" && result.exitCode === 0) requireProgress(result.json as CheckReport);
  }
} catch (error) {
  // Ctrl-C at the prompt only leaves the prompt. A signal from elsewhere aborts everything.
  if (interruptSignal.aborted)
    printLine(`\ninterrupted before validation; the nodes' traces are in ${directory}`);
  else printLine(error instanceof Error ? error.message : String(error));
  process.exitCode = 70;
}
