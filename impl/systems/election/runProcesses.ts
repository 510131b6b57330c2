import { readFileSync } from "node:fs";
import path from "node:path";
import type { TraceOptions } from "tla-conformance/record";
import { isParseError, readStatements } from "../../../traces/scenario/syntax.ts";
import type { NodeId } from "../../cluster/core.ts";
import type { Instruction, Scenario } from "../../cluster/scenario/language.ts";
import { parseScenario } from "../../cluster/scenario/parse.ts";
import type { ScriptCommand } from "../../cluster/script.ts";
import { diskOf, serverNames } from "../../cluster/world.ts";
import type { Election, TermPersistence } from "../../election/core.ts";
import { electionLanguage, settingsOf } from "../../election/scenario.ts";
import { configFor, type ElectorConfig } from "../../elector/create.ts";
import { majorityOf } from "../../elector/state.ts";
import {
  CAN_CUT_LINKS,
  type CoreCluster,
  type CoreRun,
  nodeProgram,
  type RunContext,
  runCoreCluster,
  type Steps,
} from "../coreCluster.ts";
import { randomSteps } from "../randomSteps.ts";
import { memoryConstant, unwrapParsed } from "./record.ts";
import { electorRecovery } from "./recoveryRules.ts";
import type { ElectorProcessConfig } from "./tcpNode.ts";

/**
 * A run in real time, with a random schedule, a scenario of the simulated cluster, or a schedule of `cluster()`.
 * Runs are not reproducible, because the seed determines only the faults.
 */
export type ProcessesRequest =
  | {
      readonly kind: "random";
      readonly nodes: number;
      readonly seed: number;
      /** The duration in real milliseconds. */
      readonly ms: number;
      /** The run ends early once all processes together have taken this many steps. */
      readonly steps: number;
      /** Whether to kill, pause and stop nodes, to cut and delay links, and to change quorums at random. */
      readonly faults: boolean;
      readonly memory: "durable" | "volatile";
    }
  | {
      readonly kind: "scenario";
      readonly file: string;
      readonly text: string;
      readonly seed?: number;
      readonly steps: number;
    }
  | {
      readonly kind: "schedule";
      readonly nodes: number;
      readonly seed: number;
      /** The steps, the path of a file, or a function. */
      readonly schedule: string | CoreCluster<Election>["schedule"];
      readonly memory: "durable" | "volatile";
    };

/** Runs one process for each node over TCP on 127.0.0.1, which must recover in the end. Resolves when all have exited. */
export const runProcesses = async (
  request: ProcessesRequest,
  context: Omit<RunContext, "seed">,
): Promise<CoreRun> => {
  const plan = request.kind === "scenario" ? scenarioPlan(request) : plainPlan(request);
  const run = await runCoreCluster<Election>(
    {
      ...plan,
      program: nodeProgram(import.meta.url, "tcpNode"),
      configOf: (node): ElectorProcessConfig => ({
        elector: plan.timersOf(node),
        memory: plan.memory,
        header: headerOf(plan),
      }),
      requests: { quorum: quorumRequest },
      recovery: electorRecovery,
    },
    { ...context, seed: plan.seed },
  );
  return { ...run, notes: [...run.notes, ...plan.notes] };
};

/** Converts the arguments of the step `quorum NODE N`. */
export const quorumRequest = (args: readonly string[]): Election["request"] => {
  const quorum = args.join(" ");
  if (!/^\d{1,3}$/u.test(quorum)) throw new Error("usage: quorum NODE N");
  return { kind: "setQuorum", quorum: Number(quorum) };
};

const headerOf = ({ nodes, memory, quorum, purpose }: Plan): TraceOptions => ({
  spec: "BlazingMQLeaderElection",
  constants: {
    Server: { "#set": nodes },
    ...memoryConstant(memory),
    ...(quorum !== 0 && { ConfiguredQuorum: quorum }),
  },
  purpose,
});

interface Plan extends Pick<
  CoreCluster<Election>,
  "nodes" | "schedule" | "runs" | "usesProxies" | "maxEvents"
> {
  readonly purpose: string;
  readonly seed: number;
  readonly memory: TermPersistence;
  readonly quorum: number;
  readonly timersOf: (node: NodeId) => ElectorConfig;
  readonly notes: readonly string[];
}

/** The factor by which the elector's timers and the scenarios run faster than real time. */
const SPEEDUP = 40;

const FIRST_ELECTION_MS = 20_000;

type Request<Kind> = Extract<ProcessesRequest, { readonly kind: Kind }>;

const plainPlan = (request: Request<"random" | "schedule">): Plan => {
  const { seed, memory, nodes: count } = request;
  const nodes = serverNames(count);
  const hasFaults = request.kind === "schedule" || request.faults;
  const plan = {
    purpose: `${count} processes over TCP${hasFaults ? ", with faults" : ""}, seed ${seed}`,
    nodes,
    seed,
    memory,
    quorum: 0,
    timersOf: () => scaleTimers(configFor(count)),
    notes: [],
    usesProxies: hasFaults && CAN_CUT_LINKS,
  };
  if (request.kind === "schedule") return { ...plan, ...readSchedule(request.schedule) };
  const { ms, steps: maxEvents } = request;
  if (!hasFaults) return { ...plan, maxEvents, schedule: (live) => live.wait(ms) };
  // No quorum is below a majority, because two leaders of one term would answer each other forever.
  const requests = [0, majorityOf(count), count].map(
    (quorum) => (node: NodeId) => `quorum ${node} ${quorum}`,
  );
  return {
    ...plan,
    maxEvents,
    schedule: async (live) => {
      await live.wait(FIRST_ELECTION_MS, () => live.states().some(({ state }) => state?.role === "Leader"));
      await live.play(randomSteps(nodes, { seed, ms, requests, cutsLinks: CAN_CUT_LINKS }));
    },
  };
};

const readSchedule = (source: Request<"schedule">["schedule"]): Pick<Plan, "schedule" | "runs"> => {
  if (typeof source === "function") return { schedule: source };
  const text = source.endsWith(".scenario") ? readFileSync(source, "utf8") : source;
  const statements = readStatements(text);
  // `cluster()` reports an invalid schedule, but repeats only the schedules that it runs by itself.
  const repeat = isParseError(statements)
    ? undefined
    : statements.findLast(({ words }) => words[0] === "repeat");
  return { schedule: (live) => live.step(text), runs: Number(repeat?.words[1] ?? 1) };
};

const scenarioPlan = ({ file, text, steps: maxEvents, seed }: Request<"scenario">): Plan => {
  const scenario = unwrapParsed(parseScenario({ file, text }, electionLanguage));
  const steps = scenarioSteps(file, scenario);
  return {
    purpose: path.basename(file, ".scenario"),
    nodes: scenario.nodes,
    seed: seed ?? scenario.seed,
    ...settingsOf(scenario),
    maxEvents,
    usesProxies: steps.some((step) => /^(?:cut|heal|delay|disconnect) /u.test(String(step))),
    schedule: (live) => live.play(steps),
    timersOf: (node) => scaleTimers(diskOf(scenario, node).config),
    notes: uncheckedExpectationNotes(file, scenario),
  };
};

/** Converts a scenario of the simulated cluster to steps in real time. Throws if a command has no equivalent. */
export const scenarioSteps = (file: string, { instructions, nodes, elapsed }: Scenario<Election>): Steps => {
  const commands = instructions
    .filter((instruction) => instruction.kind === "command")
    .toSorted((left, right) => left.at - right.at);
  const unsupported = commands.filter(({ command }) => toSteps(command, nodes) === null);
  if (unsupported.length > 0)
    throw new Error(unsupported.map((instruction) => formatUnsupported(file, instruction)).join("; "));
  const due = commands.filter(({ at }) => at <= elapsed);
  return [
    ...due.flatMap(({ at, command }, index) => [
      (at - (due[index - 1]?.at ?? 0)) / SPEEDUP,
      ...(toSteps(command, nodes) ?? []),
    ]),
    (elapsed - (due.at(-1)?.at ?? 0)) / SPEEDUP,
  ].filter((step) => step !== 0);
};

const realMs = (virtualMs: number): number => Math.ceil(virtualMs / SPEEDUP);

const toSteps = (command: ScriptCommand<Election>, nodes: readonly NodeId[]): readonly string[] | null => {
  switch (command.kind) {
    case "pause":
      return [`pause ${command.node}${command.forMs === undefined ? "" : ` for ${realMs(command.forMs)}`}`];
    case "resume":
    case "crash":
    case "restart":
    case "stop":
    case "start":
      return [`${command.kind} ${command.node}`];
    case "request":
      return (command.node === undefined ? nodes : [command.node]).map(
        (node) => `quorum ${node} ${command.request.quorum}`,
      );
    case "cut":
    case "heal":
      return command.links.map(({ from, to }) => `${command.kind} ${from}>${to}`);
    case "disconnect":
      return [`disconnect ${command.link.from} ${command.link.to}`];
    case "delay": {
      const { link, range } = command;
      return [`delay ${link ? `${link.from}>${link.to} ` : ""}${realMs(range.min)}..${realMs(range.max)}`];
    }
    case "skew":
    case "macro":
      return null;
  }
};

const formatUnsupported = (
  file: string,
  { command, line }: Extract<Instruction<Election>, { kind: "command" }>,
): string => {
  const name = command.kind === "macro" ? command.name : command.kind;
  return `${file}:${line}: ${name} is not supported for processes that use real sockets`;
};

const uncheckedExpectationNotes = (file: string, { instructions }: Scenario<Election>): readonly string[] => {
  const [first, ...rest] = instructions.filter((instruction) => instruction.kind === "expect");
  const count = rest.length + 1;
  return first === undefined
    ? []
    : [
        `${file}:${first.line}: ${count} expectations were not checked, because runs in real time are not deterministic`,
      ];
};

/** Returns the config with all timers sped up. */
export const scaleTimers = (config: ElectorConfig, speedup = SPEEDUP): ElectorConfig => ({
  ...config,
  initialWaitTimeoutMs: config.initialWaitTimeoutMs / speedup,
  maxRandomWaitTimeoutMs: config.maxRandomWaitTimeoutMs / speedup,
  scoutingResultTimeoutMs: config.scoutingResultTimeoutMs / speedup,
  electionResultTimeoutMs: config.electionResultTimeoutMs / speedup,
  heartbeatBroadcastPeriodMs: config.heartbeatBroadcastPeriodMs / speedup,
  heartbeatCheckPeriodMs: config.heartbeatCheckPeriodMs / speedup,
});
