import { expect, test } from "vitest";
import { broker, type Broker, type BrokerState } from "../broker/core.ts";
import { createBrokerDisk } from "../broker/simulate.ts";
import type { NodeStatus } from "../cluster/tcp/nodeFiles.ts";
import type { ElectorState } from "../elector/types.ts";
import type { LedgerState } from "../ledger/types.ts";
import { brokerRecovery } from "./ledger/recoveryRules.ts";
import { awaitRecovery, CUT_SHORT } from "./recovery.ts";

const NODES = ["S1", "S2", "S3"];

/** How S3 differs from a healthy follower of S1. */
interface Fault {
  readonly status?: Partial<NodeStatus<Broker>> | null;
  readonly elector?: Partial<ElectorState>;
  readonly ledger?: Partial<LedgerState>;
}

const stateOf = (self: string, fault: Fault): BrokerState => {
  const { elector, ledger } = broker.create(
    { self, nodes: NODES, peers: [] },
    createBrokerDisk({ nodes: NODES }),
  );
  const [role, fsm] =
    self === "S1" ? (["Leader", "LDR_HEALED"] as const) : (["Follower", "FOL_HEALED"] as const);
  return {
    elector: { ...elector, role, leaderId: "S1", term: 2, ...fault.elector },
    ledger: { ...ledger, fsm, status: "ACTIVE", leader: "S1", lsn: [2, 4], ...fault.ledger },
  };
};

const recover = async (
  faultOf: (polls: number, steps: readonly string[]) => Fault,
  { repaired = false, maxPolls = Infinity } = {},
) => {
  const steps: string[] = [];
  let polls = 0;
  const states = () =>
    NODES.map((node, pid) => {
      const fault = node === "S3" ? faultOf(polls, steps) : {};
      const status = {
        ...{ pid, incarnation: 1, events: polls, rejections: {}, hasEnded: false },
        ...{ waitingRequests: 0, refusals: { count: 0 }, state: stateOf(node, fault) },
        connected: NODES.filter((peer) => peer !== node),
        ...fault.status,
      };
      return fault.status === null
        ? { node, status: undefined, state: undefined }
        : { node, status, state: status.state };
    });
  const step = (text: string) => Promise.resolve(void steps.push(text));
  const poll = () => Promise.resolve(++polls < maxPolls);
  return { ...(await awaitRecovery<Broker>({ states, step, poll }, brokerRecovery(repaired))), steps };
};

const OTHER_QUEUES: Fault = {
  ledger: { memory: { ...stateOf("S3", {}).ledger.memory, queues: [["a", []]] } },
};

test("a healthy cluster has recovered", async () => {
  expect(await recover(() => ({}))).toEqual({ notes: [], steps: ["heal"] });
});

test.each<[string, Fault]>([
  ["no process is serving as S3", { status: null }],
  ["no process is serving as S3", { status: { hasEnded: true } }],
  ["there is no connection between S2 and S3", { status: { connected: ["S1"] } }],
  ["there is no leader at S3", { elector: { leaderId: null } }],
  ["the nodes disagree on the leader: S1 of term 2 at S1, S2; S1 of term 1 at S3", { elector: { term: 1 } }],
  ["the ledger has not healed at S3", { ledger: { fsm: "FOL_HEALING", status: "PASSIVE" } }],
  ["the nodes disagree on the last LSN: 2.4 at S1, S2; 2.2 at S3", { ledger: { lsn: [2, 2] } }],
  ['the nodes disagree on the committed queues: [] at S1, S2; [["a",[]]] at S3', OTHER_QUEUES],
  ["the nodes agree, but no more steps are taken by S3", { status: { events: 7 } }],
])("a run fails if %s", async (reason, fault) => {
  const { failure } = await recover(() => fault, { repaired: true });
  expect(failure?.split("\n")[0]).toBe(
    `the cluster has not recovered 40 s after its faults ended: ${reason}`,
  );
});

test("a connection that keeps breaking is no recovery, and the failure shows each node", async () => {
  const cutOff = { status: { connected: [], rejections: { welcomeTimeout: 9 } } };
  const { failure } = await recover((polls) => (polls % 2 === 0 ? cutOff : {}));
  expect(failure).toContain("between S1 and S3, or between S2 and S3\n");
  expect(failure).toContain(
    "S3: incarnation 1, Follower of S1 in term 2, FOL_HEALED, ACTIVE, LSN 2.4, connected to no node; rejected connections: 9 (welcomeTimeout)",
  );
});

test("an operator's requests are undone once", async () => {
  const stopped: Fault = { elector: { role: "Dormant", leaderId: null, quorum: 99 } };
  const result = await recover((polls) => (polls < 5 ? stopped : {}));
  expect(result).toEqual({ notes: [], steps: ["heal", "start S3", "quorum S3 0"] });
});

test("a known weakness is reported, and only a lasting deadlock leads to a restart", async () => {
  const passive: Fault = { ledger: { status: "PASSIVE" } };
  expect(await recover((polls) => (polls < 20 ? passive : {}))).toEqual({ notes: [], steps: ["heal"] });
  expect(await recover((_, steps) => (steps.includes("restart S3") ? {} : passive))).toEqual({
    notes: [expect.stringMatching(/^S3 .*\(S1\).*; it was restarted$/u)],
    steps: ["heal", "restart S3"],
  });
  expect(await recover(() => OTHER_QUEUES)).toEqual({
    notes: [expect.stringMatching(/^S3 .* other queues/u)],
    steps: ["heal"],
  });
});

test("a run that is cut short neither fails nor claims to have recovered", async () => {
  expect(await recover(() => ({ status: null }), { maxPolls: 3 })).toEqual({
    notes: [CUT_SHORT],
    steps: ["heal"],
  });
});
