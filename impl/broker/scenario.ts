import {
  type CommandVerb,
  isParseError,
  usageError,
  type NodeScope,
  type Parsed,
  type ParseResult,
  parseNode,
  parseError,
  type ScenarioSource,
} from "../../traces/scenario/syntax.ts";
import { forceVerb, quorumVerb } from "../cluster/quorums.ts";
import { type Expectation, type Language, type Verb, withDisks } from "../cluster/scenario/language.ts";
import { parseScenario } from "../cluster/scenario/parse.ts";
import { executeScenario, type ScenarioRun } from "../cluster/scenario/run.ts";
import type { RequestCommand } from "../cluster/script.ts";
import { type ClusterAction, isCrashed, serverNames, stateOf } from "../cluster/world.ts";
import { waitSetting } from "../election/scenario.ts";
import { namesOf } from "../ledger/queues.ts";
import type { LedgerRequest, Lsn } from "../ledger/types.ts";
import type { Broker, BrokerDisk, BrokerWorld } from "./core.ts";
import {
  type BrokerRuntime,
  createBrokerDisk,
  createRuntime,
  requestCommand,
  quorumControl,
} from "./simulate.ts";

/**
 * Parses and runs a broker scenario. Uses the repaired ledger if the scenario requests it, and the reference
 * ledger otherwise.
 */
export const runBrokerScenario = (
  source: ScenarioSource,
  options: BrokerRuntime = {},
): Parsed<ScenarioRun<Broker>> => {
  const parsed = parseScenario(source, brokerLanguage);
  if (!parsed.ok) return parsed;
  const { startingCore, ...runtime } = createRuntime(parsed.value, options);
  return executeScenario(parsed.value, { file: source.file, core: startingCore }, runtime);
};

/** The node properties that a scenario can assert and that the event log tracks. */
const PROPERTIES = ["role", "term", "leader", "ledger", "written", "queues", "pending", "primary"] as const;

type Property = (typeof PROPERTIES)[number];

// The broker scenario language extends the common cluster language with client and operator commands for
// queues.

/** Defines a setting that takes no arguments. */
const flagSetting = (usage: string, change: (disk: BrokerDisk) => BrokerDisk): Verb<Broker> => ({
  usage,
  read: ({ words }, scenario) => (words.length > 0 ? usageError(usage) : withDisks(scenario, change)),
});

/** Defines a queue command. It is sent to every node, but only the leader acts on it. */
const queueCommand = (
  usage: string,
  read: (queue: string, apps: readonly string[]) => LedgerRequest | undefined,
): CommandVerb<RequestCommand<Broker>> => ({
  usage,
  read: ([queue, ...apps]) => {
    const request = queue === undefined ? undefined : read(queue, apps);
    return request === undefined ? usageError(usage) : requestCommand(request);
  },
});

const rollover: CommandVerb<RequestCommand<Broker>> = {
  usage: "rollover NODE",
  read: ([name, ...extra], cluster) => {
    if (name === undefined || extra.length > 0) return usageError(rollover.usage);
    const node = parseNode(name, cluster);
    return isParseError(node) ? node : requestCommand({ kind: "rollover" }, node);
  },
};

const expectUsage = `expect NODE PROPERTY VALUE ... | expect happened NODE ACTION (properties: ${PROPERTIES.join(", ")})`;

const parseExpectation = (words: readonly string[], cluster: NodeScope): ParseResult<Expectation<Broker>> => {
  const [first, ...rest] = words;
  if (first === undefined) return usageError(expectUsage);
  if (first === "happened") return parseHappened(rest, cluster);
  const node = parseNode(first, cluster);
  if (isParseError(node)) return node;
  if (rest.length === 0 || rest.length % 2 === 1) return usageError(expectUsage);
  const expectedValues: (readonly [Property, string | undefined])[] = [];
  for (let index = 0; index < rest.length; index += 2) {
    const property = PROPERTIES.find((candidate) => candidate === rest[index]);
    if (property === undefined)
      return parseError("SCN001", `"${rest[index]}" is not a property of a node`, `usage: ${expectUsage}`);
    expectedValues.push([property, rest[index + 1]]);
  }
  return ({ world }) => {
    const fields = nodeFields(world, node);
    return {
      met: expectedValues.every(([name, value]) => fields[name] === value),
      actual: formatNode(world, node),
    };
  };
};

const parseHappened = (
  [name, action, ...extra]: readonly string[],
  cluster: NodeScope,
): ParseResult<Expectation<Broker>> => {
  if (name === undefined || action === undefined || extra.length > 0) return usageError(expectUsage);
  const node = parseNode(name, cluster);
  if (isParseError(node)) return node;
  return ({ history }) => {
    const nodeHistory = history.filter((transition) => transition.node === node);
    const count = nodeHistory
      .flatMap((transition) => actionNames(transition.action))
      .filter((actionName) => actionName === action).length;
    return { met: count > 0, actual: `happened ${count} times` };
  };
};

const brokerLanguage: Language<Broker> = {
  disk: (nodeCount) => createBrokerDisk({ nodes: serverNames(nodeCount) }),
  verbs: {
    wait: waitSetting<Broker>((disk, change) => ({ ...disk, config: change(disk.config) })),
    // Makes every crash a power failure, which may lose unflushed records.
    power: flagSetting("power", (disk) => ({ ...disk, losesPower: true })),
    repaired: flagSetting("repaired", (disk) => ({ ...disk, repaired: { votedIn: 0 } })),
  },
  commands: {
    quorum: quorumVerb(quorumControl),
    force: forceVerb(quorumControl),
    assign: queueCommand("assign QUEUE [APP ...]", (queue, apps) => ({ kind: "assign", queue, apps })),
    unassign: queueCommand("unassign QUEUE", (queue, { length }) =>
      length > 0 ? undefined : { kind: "unassign", queue },
    ),
    rollover,
  },
  survivalKeyword: "records",
  expect: { usage: expectUsage, read: parseExpectation },
};

export const formatLsn = (lsn: Lsn): string => lsn.join(".");

export const formatList = (words: readonly string[]): string => words.join(",") || "none";

export const nodeFields = (world: BrokerWorld, node: string): Readonly<Record<Property, string>> => {
  const { elector, ledger } = stateOf(world, node);
  return {
    role: isCrashed(world, node) ? "Crashed" : elector.role,
    term: String(elector.term),
    leader: elector.leaderId ?? "none",
    ledger: ledger.fsm,
    written: formatLsn(ledger.log.lsn),
    queues: formatList(namesOf(ledger.memory.queues)),
    pending: formatList(ledger.uncommitted.map(({ lsn }) => formatLsn(lsn))),
    primary: formatList(ledger.memory.partitions.map(({ primary }) => primary ?? "nobody")),
  };
};

export const formatNode = (world: BrokerWorld, node: string): string => {
  const fields = Object.entries(nodeFields(world, node)).map(([name, value]) => `${name} ${value}`);
  return `${node} ${fields.join(" ")}`;
};

/** Returns the names of all election and ledger actions in one step of a node. */
export const actionNames = (action: ClusterAction<Broker>): readonly string[] => {
  if (!("ledger" in action)) return [action.name];
  const ledgerNames = action.ledger.map((result) => result.action.name);
  return [...new Set([...(action.elector === null ? [] : [action.elector.name]), ...ledgerNames])];
};
