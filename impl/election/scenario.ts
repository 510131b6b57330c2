import {
  isParseError,
  usageError,
  type NodeScope,
  type Parsed,
  type ParseResult,
  parseMs,
  parseNode,
  parseNumber,
  parseError,
  type ScenarioSource,
} from "../../traces/scenario/syntax.ts";
import type { CoreTypes, NodeId } from "../cluster/core.ts";
import { forceVerb, MAX_QUORUM, quorumVerb, type QuorumControl } from "../cluster/quorums.ts";
import { type ExpectationResult, type Language, type Verb, withDisks } from "../cluster/scenario/language.ts";
import { immediateVerb, parseScenario } from "../cluster/scenario/parse.ts";
import { executeScenario, type ScenarioRun as ClusterRun } from "../cluster/scenario/run.ts";
import type { RequestCommand } from "../cluster/script.ts";
import { type ClusterNodes, isCrashed, noSink, stateOf } from "../cluster/world.ts";
import { actions } from "../elector/actions.ts";
import { configFor, type ElectorConfig } from "../elector/create.ts";
import { step as referenceStep } from "../elector/step.ts";
import type { ElectorState, Reason, Role, StepFunction } from "../elector/types.ts";
import {
  type ClusterActionName,
  election,
  type Election,
  createElectionCore,
  type TermPersistence,
  type Transition,
  type TransitionSink,
  type World,
} from "./core.ts";

export type ScenarioRun = ClusterRun<Election>;

export interface ScenarioOptions {
  readonly sink?: TransitionSink;
  /** Defaults to the reference step function, which is always used to start the electors. */
  readonly step?: StepFunction;
  /** Overrides the seed in the scenario file. */
  readonly seed?: number;
}

/** Parses and runs an election scenario. */
export const runScenario = (
  source: ScenarioSource,
  { sink = noSink, step = referenceStep, seed }: ScenarioOptions = {},
): Parsed<ScenarioRun> => {
  const parsed = parseScenario(source, electionLanguage);
  if (!parsed.ok) return parsed;
  const scenario = seed === undefined ? parsed.value : { ...parsed.value, seed };
  return executeScenario(
    scenario,
    { file: source.file, core: election },
    { core: createElectionCore(step), sink },
  );
};

const persistenceModes: readonly TermPersistence[] = ["durable", "ledger", "volatile"];

/**
 * Defines `wait S2 9000`, which sets the INITIAL_WAIT of one node. `updateConfig` changes the configuration
 * on a disk.
 */
export const waitSetting = <T extends CoreTypes>(
  updateConfig: (disk: T["disk"], change: (config: ElectorConfig) => ElectorConfig) => T["disk"],
): Verb<T> => {
  const usage = "wait NODE MS";
  return {
    usage,
    read: ({ words: [name, time, ...extra] }, scenario) => {
      if (name === undefined || time === undefined || extra.length > 0) return usageError(usage);
      const [node, initialWaitTimeoutMs] = [parseNode(name, scenario), parseMs(time)];
      if (isParseError(node)) return node;
      if (isParseError(initialWaitTimeoutMs)) return initialWaitTimeoutMs;
      return withDisks(scenario, (disk, self) =>
        self === node
          ? updateConfig(disk, (config) =>
              configFor(scenario.nodes.length, { ...config, initialWaitTimeoutMs }),
            )
          : disk,
      );
    },
  };
};

const wait = waitSetting<Election>((disk, change) => ({ ...disk, config: change(disk.config) }));

/** `memory volatile` sets how the term survives a crash. */
const memory: Verb<Election> = {
  usage: `memory ${persistenceModes.join(" | ")}`,
  read: ({ words: [word, ...extra] }, scenario) => {
    const mode = persistenceModes.find((name) => name === word);
    if (mode === undefined || extra.length > 0) return usageError(memory.usage);
    return withDisks(scenario, (disk) => ({ ...disk, memory: mode }));
  },
};

/** Creates the operator's SET command, or SET_ALL if no node is given. */
export const setQuorum = (value: number, node?: NodeId): RequestCommand<Election> => ({
  kind: "request",
  request: { kind: "setQuorum", quorum: value },
  ...(node === undefined ? {} : { node }),
});

export const quorumControl: QuorumControl<Election> = {
  set: setQuorum,
  isLeader: ({ role }) => role === "Leader",
};

const commands = { quorum: quorumVerb(quorumControl), force: forceVerb(quorumControl) };

const expectUsage =
  "expect leader NODE [term N] | expect leader none | expect happened NODE ACTION-OR-REASON | " +
  "expect NODE [role R] [term N] [leader NODE] [tentative NODE] [reason R] [supporters S1,S2]";

/**
 * `quorum 2` sets the quorum that processes start with. `quorum S1 2` changes the quorum of a running
 * process.
 */
const quorum: Verb<Election> = {
  usage: `quorum N | ${commands.quorum.usage}`,
  read: (statement, scenario) => {
    const [word, ...extra] = statement.words;
    if (word === undefined) return usageError(quorum.usage);
    if (extra.length > 0) return immediateVerb<Election>(commands.quorum).read(statement, scenario);
    const value = parseNumber(word, MAX_QUORUM);
    return isParseError(value)
      ? value
      : withDisks(scenario, (disk) => ({ ...disk, config: { ...disk.config, quorum: value } }));
  },
};

/** The statements that election scenarios add to the faults common to all cores. */
export const electionLanguage: Language<Election> = {
  disk: (nodeCount) => ({ config: configFor(nodeCount), term: 0, memory: "durable" }),
  verbs: { wait, memory, quorum },
  commands,
  survivalKeyword: "term",
  expect: {
    usage: expectUsage,
    read: (words, cluster) => {
      const expectation = parseExpectation(words, cluster);
      return isParseError(expectation) ? expectation : (run) => checkExpectation(expectation, run);
    },
  },
};

/** Returns the settings that apply to all nodes. */
export const settingsOf = ({
  disks,
}: ClusterNodes<Election>): { memory: TermPersistence; quorum: number } => {
  const [disk] = Object.values(disks);
  if (disk === undefined) throw new Error("a scenario must have at least one node");
  return { memory: disk.memory, quorum: disk.config.quorum };
};

/** An assertion that a scenario makes between `run` statements. */
type Expectation =
  /** `node` is the leader, in `term` if one is given. */
  | { readonly kind: "leader"; readonly node: NodeId; readonly term?: number }
  | { readonly kind: "noLeader" }
  | { readonly kind: "node"; readonly node: NodeId; readonly expected: NodeProperties }
  /** The action or reason has occurred at least once since the start. */
  | { readonly kind: "action"; readonly node: NodeId; readonly action: ClusterActionName }
  | { readonly kind: "reason"; readonly node: NodeId; readonly reason: Reason };

/** The expected properties of one elector. Omitted properties are not checked. */
interface NodeProperties {
  readonly role?: NodeRole;
  readonly reason?: Reason;
  readonly term?: number;
  readonly leader?: NodeId | null;
  readonly tentative?: NodeId | null;
  /** A sorted list such as "S1,S2", or the empty string if there are no supporters. */
  readonly supporters?: string;
}

/** The role of a node's elector, or "Crashed" if the node has no process. */
type NodeRole = Role | "Crashed";

/** Parses the arguments of `expect`. */
export const parseExpectation = (words: readonly string[], cluster: NodeScope): ParseResult<Expectation> => {
  const [first, ...rest] = words;
  if (first === undefined) return usageError(expectUsage);
  if (first === "leader") return parseLeader(rest, cluster);
  if (first === "happened") return parseHappened(rest, cluster);
  const node = parseNode(first, cluster);
  if (isParseError(node)) return node;
  const expected = parseProperties(rest, cluster);
  return isParseError(expected) ? expected : { kind: "node", node, expected };
};

const parseLeader = (
  [name, key, value, ...extra]: readonly string[],
  cluster: NodeScope,
): ParseResult<Expectation> => {
  if (name === undefined || extra.length > 0) return usageError(expectUsage);
  if (name === "none") return key === undefined ? { kind: "noLeader" } : usageError(expectUsage);
  const node = parseNode(name, cluster);
  if (isParseError(node)) return node;
  if (key === undefined) return { kind: "leader", node };
  if (key !== "term" || value === undefined) return usageError(expectUsage);
  const term = parseTerm(value);
  return isParseError(term) ? term : { kind: "leader", node, term };
};

const parseHappened = (
  [name, actionOrReason, ...extra]: readonly string[],
  cluster: NodeScope,
): ParseResult<Expectation> => {
  if (name === undefined || actionOrReason === undefined || extra.length > 0) return usageError(expectUsage);
  const node = parseNode(name, cluster);
  if (isParseError(node)) return node;
  const action = actionNames.find((candidate) => candidate === actionOrReason);
  if (action !== undefined) return { kind: "action", node, action };
  const reason = parseOneOf(actionOrReason, reasons);
  return isParseError(reason) ? reason : { kind: "reason", node, reason };
};

const parseProperties = (words: readonly string[], cluster: NodeScope): ParseResult<NodeProperties> => {
  if (words.length === 0 || words.length % 2 === 1) return usageError(expectUsage);
  const [key, value, ...rest] = words;
  if (key === undefined || value === undefined) return usageError(expectUsage);
  const property = parseProperty(key, value, cluster);
  if (isParseError(property) || rest.length === 0) return property;
  const remainingProperties = parseProperties(rest, cluster);
  if (isParseError(remainingProperties)) return remainingProperties;
  return key in remainingProperties ? usageError(expectUsage) : { ...property, ...remainingProperties };
};

const parseProperty = (key: string, value: string, cluster: NodeScope): ParseResult<NodeProperties> => {
  switch (key) {
    case "role":
      return toProperty("role", parseOneOf(value, roles));
    case "reason":
      return toProperty("reason", parseOneOf(value, reasons));
    case "term":
      return toProperty("term", parseTerm(value));
    case "leader":
    case "tentative":
      return toProperty(key, value === "none" ? null : parseNode(value, cluster));
    case "supporters":
      return toProperty("supporters", value === "none" ? "" : parseSupporters(value, cluster));
    default:
      return parseError("SCN001", `"${key}" is not a property of a node`, `usage: ${expectUsage}`);
  }
};

const toProperty = <Key extends keyof NodeProperties>(
  key: Key,
  result: ParseResult<NodeProperties[Key]>,
): ParseResult<NodeProperties> => (isParseError(result) ? result : { [key]: result });

const parseSupporters = (word: string, cluster: NodeScope): ParseResult<string> => {
  const names = word.split(",");
  return names.map((name) => parseNode(name, cluster)).find(isParseError) ?? names.toSorted().join(",");
};

const parseTerm = (word: string): ParseResult<number> => parseNumber(word, Number.MAX_SAFE_INTEGER);

const parseOneOf = <T extends string>(word: string, choices: readonly T[]): ParseResult<T> =>
  choices.find((name) => name === word) ??
  parseError(
    "SCN001",
    `"${word}" is not a valid value for this expectation`,
    `use one of ${choices.join(", ")}`,
  );

const ALL_ROLES: Readonly<Record<NodeRole, true>> = {
  Dormant: true,
  Follower: true,
  Candidate: true,
  Leader: true,
  Crashed: true,
};

const ALL_REASONS: Readonly<Record<Reason, true>> = {
  NONE: true,
  STARTED: true,
  LEADER_NO_HEARTBEAT: true,
  LEADER_UNAVAILABLE: true,
  LEADER_PREEMPTED: true,
  ELECTION_PREEMPTED: true,
  QUORUM_NOT_ACHIEVED: true,
};

const keysOf = <Name extends string>(table: Readonly<Record<Name, unknown>>): readonly Name[] =>
  // The cast is safe because the tables are object literals with exactly these keys.
  Object.keys(table) as Name[];

/** The names that a scenario may use. They come from tables that the compiler checks for completeness. */
const roles: readonly NodeRole[] = keysOf(ALL_ROLES);

const reasons: readonly Reason[] = keysOf(ALL_REASONS);

const actionNames: readonly ClusterActionName[] = [...keysOf(actions), "Crash", "LinkDown"];

/** Checks one expectation against the current world and its history. */
const checkExpectation = (
  expectation: Expectation,
  { world, history }: { readonly world: World; readonly history: readonly Transition[] },
): ExpectationResult => {
  const electors = Object.values(world.states);
  switch (expectation.kind) {
    case "leader": {
      const { role, term } = stateOf(world, expectation.node);
      const met = role === "Leader" && (expectation.term ?? term) === term;
      return { met, actual: describeLeaders(electors, "leader none") };
    }
    case "noLeader":
      return { met: leadersOf(electors).length === 0, actual: describeLeaders(electors, "leader none") };
    case "node": {
      const actual = nodeProperties(world, expectation.node);
      return {
        met: matchesExpected(actual, expectation.expected),
        actual: describeNode(world, expectation.node),
      };
    }
    case "action": {
      const nodeHistory = history.filter(({ node }) => node === expectation.node);
      return occurrenceResult(nodeHistory.filter(({ action }) => action.name === expectation.action).length);
    }
    case "reason":
      return occurrenceResult(
        history.filter((transition) => changedReasonTo(transition, expectation)).length,
      );
  }
};

/** Describes a node using the property names of `expect`. */
export const describeNode = (world: World, node: NodeId): string => {
  const { role, term, leader, tentative, reason, supporters } = nodeProperties(world, node);
  const names = `leader ${leader ?? "none"} tentative ${tentative ?? "none"}`;
  const supportersText = supporters === "" ? "" : ` supporters ${supporters.replaceAll(",", " ")}`;
  return `${node} role ${role} term ${term} ${names} reason ${reason}${supportersText}`;
};

/** Returns the current properties of a node, as `expect` names them. */
const nodeProperties = (world: World, node: NodeId): Required<NodeProperties> => {
  const elector = stateOf(world, node);
  return {
    role: roleOf(world, node),
    reason: elector.reason,
    term: elector.term,
    leader: elector.leaderId,
    tentative: elector.tentativeLeaderId,
    supporters: elector.supporters.join(","),
  };
};

/** Returns the elector's role, or "Crashed" if the node has no process. */
export const roleOf = (world: World, node: NodeId): NodeRole =>
  isCrashed(world, node) ? "Crashed" : stateOf(world, node).role;

const matchesExpected = (actual: Required<NodeProperties>, expected: NodeProperties): boolean => {
  const merged: Required<NodeProperties> = { ...actual, ...expected };
  return JSON.stringify(merged) === JSON.stringify(actual);
};

const leadersOf = (electors: readonly ElectorState[]): readonly ElectorState[] =>
  electors.filter(({ role }) => role === "Leader");

/** Lists the current leaders and their terms. */
export const describeLeaders = (electors: readonly ElectorState[], fallback = "no leader"): string =>
  leadersOf(electors)
    .map(({ self, term }) => `leader ${self} term ${term}`)
    .join(", ") || fallback;

const occurrenceResult = (count: number): ExpectationResult => ({
  met: count > 0,
  actual: `happened ${count} times`,
});

const changedReasonTo = (
  { node, before, after }: Transition,
  expected: Extract<Expectation, { kind: "reason" }>,
): boolean =>
  node === expected.node &&
  stateOf(after, node).reason === expected.reason &&
  stateOf(before, node).reason !== expected.reason;
