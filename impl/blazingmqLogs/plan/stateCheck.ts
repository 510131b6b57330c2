import { findEndings, type Ending } from "../endings/ledgerEndings.ts";
import type { RuleViolation } from "../steps/transitions.ts";
import { findRuleViolations } from "./lineRules.ts";
import {
  initialTerm,
  isLegacy,
  linesOf,
  unloggedNodeIds,
  type Cluster,
  type Termination,
} from "../processes/cluster.ts";
import type { LogEntry } from "../lines/logEntry.ts";
import { findProtocols, isCommonToProtocols, type Protocol } from "../processes/protocolVersion.ts";

/** What the events and the timeline of a run both need. It has no findings if the state is not validated. */
export interface StateCheck extends ProtocolChoice {
  readonly violations: readonly RuleViolation[];
  readonly endings: ReadonlyMap<Termination, Ending>;
}

/** Whether the replicated state of a run is validated. */
interface ProtocolChoice {
  /** Undefined if it is not. */
  readonly protocol: Protocol | undefined;
  /** The choice or its obstacles, for the timeline. */
  readonly description: string;
}

const PROTOCOL_NAMES: Readonly<Record<Protocol, string>> = {
  main: "the protocol of the main branch",
  "0.95": "the older protocol of v0.95",
};

export const formatList = (names: readonly string[]): string =>
  names.length < 2 ? names.join("") : `${names.slice(0, -1).join(", ")} and ${names.at(-1) ?? ""}`;

export const planStateCheck = (
  cluster: Cluster,
  choice: ProtocolChoice = chooseProtocol(cluster),
): StateCheck =>
  choice.protocol === undefined
    ? { ...choice, violations: [], endings: new Map() }
    : { ...choice, violations: findRuleViolations(cluster), endings: findEndings(cluster, choice.protocol) };

const LEGACY_OBSTACLE =
  "the cluster runs in legacy mode (set isFSMWorkflow and isCSLModeEnabled to true in clusters.json)";

const describeObstacles = (obstacles: readonly string[]): string =>
  `only elections are checked, because ${formatList(obstacles)}`;

/** A cluster in legacy mode has no state machine, so no step of it goes unchecked, whatever else its logs lack. */
export const LEGACY_MODE = describeObstacles([LEGACY_OBSTACLE]);

const chooseProtocol = (cluster: Cluster): ProtocolChoice => {
  const protocols = [...findProtocols(cluster).keys()];
  const obstacles = listObstacles(cluster, protocols);
  if (obstacles.length > 0) return { protocol: undefined, description: describeObstacles(obstacles) };
  const [protocol] = protocols;
  return protocol === undefined
    ? {
        protocol: "main",
        description: `${NO_VERSION}, and the state has only steps that both versions share`,
      }
    : { protocol, description: `the state is checked against ${PROTOCOL_NAMES[protocol]}` };
};

const NO_VERSION = "no transition in the logs shows the version of the protocol";

const listObstacles = (cluster: Cluster, protocols: readonly Protocol[]): readonly string[] => {
  const entries = cluster.brokers.flatMap(linesOf).map(({ entry }) => entry);
  const truncated = cluster.truncated.map(({ name }) => name);
  const missing = [...unloggedNodeIds(cluster)]
    .flatMap((id) => cluster.nodes.get(id) ?? [])
    .filter((name) => !truncated.includes(name));
  const older = cluster.brokers.filter((broker) => initialTerm(broker) > 0).map(({ name }) => name);
  return [
    ...(isLegacy(cluster)
      ? [LEGACY_OBSTACLE]
      : [
          protocols.length === 0 && !entries.every(isCommonToProtocols) && NO_VERSION,
          protocols.length > 1 && `the logs mix ${formatList(protocols.map((name) => PROTOCOL_NAMES[name]))}`,
          older.length > 0 && `the ledger of ${formatList(older)} is older than the logs`,
          entries.some(changesSeveralQueues) && "one advisory assigns or updates several queues",
        ]),
    // Every log is needed, because no broker logs what another has written.
    missing.length > 0 && `the log of ${formatList(missing)} is missing`,
    truncated.length > 0 && `the log of ${formatList(truncated)} begins late or ends early`,
  ].filter((obstacle) => obstacle !== false);
};

/** The format of these advisories allows that, but the spec has no step for it. */
const changesSeveralQueues = (entry: LogEntry): boolean =>
  entry.kind === "advisoryBroadcast" &&
  ["queueAssignmentAdvisory", "queueUpdateAdvisory"].includes(entry.advisory.type) &&
  entry.advisory.queues.length > 1;
