import type { CoreTypes, NodeId } from "../cluster/core.ts";
import type { NodeStatus } from "../cluster/tcp/nodeFiles.ts";

// A trace in which a node stays cut off violates no safety property, so a run of real processes must also recover.

export interface KnownWeakness {
  readonly node: NodeId;
  /** Says what the node does, and names the finding. */
  readonly description: string;
  /** Whether the node stays stuck until an operator restarts it, or at least until its watchdog fires. */
  readonly isDeadlock: boolean;
}

/** What recovery means for one core. `states` has the state of every node. */
export interface RecoveryRules<T extends CoreTypes> {
  /** Says which nodes do not agree, and on what. */
  readonly findDisagreement: (states: readonly T["state"][]) => string | undefined;
  readonly findWeaknesses: (states: readonly T["state"][]) => readonly KnownWeakness[];
  /** Returns the steps that undo an operator's requests to a node, such as a change of its quorum. */
  readonly undoRequests: (state: T["state"]) => readonly string[];
  readonly describe: (state: T["state"]) => string;
}

export interface LiveNode<T extends CoreTypes> {
  readonly node: NodeId;
  /** It is undefined if the node has no process, or the process has not taken its first step. */
  readonly status: NodeStatus<T> | undefined;
  readonly state: T["state"] | undefined;
}

/** The part of a running cluster that recovery uses. */
export interface RecoveringCluster<T extends CoreTypes> {
  readonly states: () => readonly LiveNode<T>[];
  readonly step: (text: string) => Promise<void>;
  /** Waits for `POLL_INTERVAL_MS`, and returns false if the run has been cut short. */
  readonly poll: () => Promise<boolean>;
}

export interface Recovery {
  readonly failure?: string;
  /** The known weaknesses that the nodes have met. */
  readonly notes: readonly string[];
}

export const POLL_INTERVAL_MS = 50;

export const CUT_SHORT =
  "recovery was not checked, because the run was interrupted or reached its limit on steps";

/** A working cluster needs about a second. Polls are counted, so the time in which this thread is busy does not count. */
const MAX_POLLS = 40_000 / POLL_INTERVAL_MS;

/** A node that merely seems to be in a deadlock gets this long to leave it. */
const DEADLOCK_POLLS = 3000 / POLL_INTERVAL_MS;

/**
 * Ends all faults, and waits until all nodes are connected and agree. They must then stay so until each has taken
 * another step, because the status of a process that hangs looks like that of a healthy one.
 */
export const awaitRecovery = async <T extends CoreTypes>(
  cluster: RecoveringCluster<T>,
  rules: RecoveryRules<T>,
): Promise<Recovery> => {
  await cluster.step("heal");
  const operator = new Operator(cluster, rules);
  let agreement: { readonly since: number; readonly nodes: readonly LiveNode<T>[] } | undefined;
  let failure = "";
  for (let polls = 0; polls < MAX_POLLS; polls++) {
    const nodes = cluster.states();
    const problem = findDisconnection(nodes) ?? rules.findDisagreement(statesOf(nodes));
    agreement = problem === undefined ? (agreement ?? { since: polls, nodes }) : undefined;
    const reason = problem ?? findStandstill(nodes, agreement?.nodes);
    if (reason === undefined)
      return { notes: [...operator.notes, ...rules.findWeaknesses(statesOf(nodes)).map(describeWeakness)] };
    // A cluster that goes round in circles may agree for a moment.
    if (agreement === undefined || polls - agreement.since > DEADLOCK_POLLS)
      failure = describeFailure(reason, nodes, rules);
    await operator.help(nodes);
    if (!(await cluster.poll())) return { notes: [...operator.notes, CUT_SHORT] };
  }
  return { failure, notes: operator.notes };
};

/** Does what a cluster cannot do for itself. */
class Operator<T extends CoreTypes> {
  readonly notes: string[] = [];
  readonly #cluster: RecoveringCluster<T>;
  readonly #rules: RecoveryRules<T>;
  /** The requests that have been sent, each with the id of its process. */
  readonly #requests = new Set<string>();
  /** For how many polls in a row each node has been in a deadlock. */
  #deadlockPolls = new Map<NodeId, number>();

  constructor(cluster: RecoveringCluster<T>, rules: RecoveryRules<T>) {
    this.#cluster = cluster;
    this.#rules = rules;
  }

  async help(nodes: readonly LiveNode<T>[]): Promise<void> {
    for (const { pid, state } of nodes.flatMap(({ status }) => status ?? []))
      for (const step of this.#rules.undoRequests(state)) {
        if (!this.#requests.has(`${pid} ${step}`)) await this.#cluster.step(step);
        this.#requests.add(`${pid} ${step}`);
      }
    const deadlocks = this.#rules.findWeaknesses(statesOf(nodes)).filter(({ isDeadlock }) => isDeadlock);
    this.#deadlockPolls = new Map(
      deadlocks.map(({ node }) => [node, (this.#deadlockPolls.get(node) ?? 0) + 1]),
    );
    const deadlock = deadlocks.find(({ node }) => (this.#deadlockPolls.get(node) ?? 0) >= DEADLOCK_POLLS);
    if (deadlock === undefined) return;
    this.notes.push(`${describeWeakness(deadlock)}; it was restarted`);
    this.#deadlockPolls.clear();
    await this.#cluster.step(`restart ${deadlock.node}`);
  }
}

const statesOf = <T extends CoreTypes>(nodes: readonly LiveNode<T>[]): readonly T["state"][] =>
  nodes.flatMap(({ status }) => (status === undefined ? [] : [status.state]));

const namesOf = (nodes: readonly { readonly node: NodeId }[]): string =>
  nodes.map(({ node }) => node).join(", ");

const findDisconnection = <T extends CoreTypes>(nodes: readonly LiveNode<T>[]): string | undefined => {
  const absent = nodes.filter(({ status }) => status === undefined || status.hasEnded);
  if (absent.length > 0) return `no process is serving as ${namesOf(absent)}`;
  const sees = ({ status }: LiveNode<T>, { node }: LiveNode<T>): boolean =>
    status?.connected.includes(node) === true;
  const pairs = nodes.flatMap((left, index) =>
    nodes
      .slice(index + 1)
      .filter((right) => !sees(left, right) || !sees(right, left))
      .map((right) => `${left.node} and ${right.node}`),
  );
  return pairs.length > 0 ? `there is no connection between ${pairs.join(", or between ")}` : undefined;
};

const findStandstill = <T extends CoreTypes>(
  nodes: readonly LiveNode<T>[],
  earlier: readonly LiveNode<T>[] = [],
): string | undefined => {
  const idle = nodes.filter(({ status }, index) => status?.events === earlier[index]?.status?.events);
  return idle.length > 0 ? `the nodes agree, but no more steps are taken by ${namesOf(idle)}` : undefined;
};

/** Groups the nodes by a value, unless all have the same. */
export const findDifference = (
  subject: string,
  values: readonly { readonly node: NodeId; readonly value: string }[],
): string | undefined => {
  const groups = [...Map.groupBy(values, ({ value }) => value)];
  const parts = groups.map(([value, nodes]) => `${value} at ${namesOf(nodes)}`);
  return groups.length > 1 ? `the nodes disagree on ${subject}: ${parts.join("; ")}` : undefined;
};

const describeWeakness = ({ node, description }: KnownWeakness): string =>
  `${node} ${description}, a known weakness of the protocol (docs/blazingmq/findings.md)`;

const describeFailure = <T extends CoreTypes>(
  reason: string,
  nodes: readonly LiveNode<T>[],
  { describe }: RecoveryRules<T>,
): string =>
  [
    `the cluster has not recovered ${(MAX_POLLS * POLL_INTERVAL_MS) / 1000} s after its faults ended: ${reason}`,
    ...nodes.map(({ node, status }) => {
      if (status === undefined) return `${node}: no process`;
      const { incarnation, state, connected, rejections } = status;
      const rejected = Object.entries(rejections).map(([kind, count]) => `${count} (${kind})`);
      return [
        `${node}: incarnation ${incarnation}, ${describe(state)}, connected to ${connected.join(", ") || "no node"}`,
        ...(rejected.length > 0 ? [`rejected connections: ${rejected.join(", ")}`] : []),
      ].join("; ");
    }),
    "If the simulated servers recover, see impl/cluster/tcp/platform.ts and nodeProcess.ts, which they replace.",
  ].join("\n  ");
