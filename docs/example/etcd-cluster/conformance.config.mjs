import { setTimeout as sleep } from "node:timers/promises";
import { cluster } from "tla-conformance";
import { call, etcd, put, read } from "./etcd.mjs";

const register = ({ serializable }) =>
  cluster({
    ...etcd,
    clients: 6,
    pace: 100,
    timeout: 1000,
    clientEvents: ["written"],
    schedules: { stale: "isolate leader; await elected; await written; run 1500" },
    randomRuns: 1,
    async operation({ name, node, trace, id, random, emit, signal }) {
      // A write blocks on an isolated node, so each node also has a client that only reads.
      if (["c1", "c2", "c3"].includes(name) && random() < 0.5) {
        const write = trace.begin("Write", { v: id });
        await call(node, "kv/put", put(id), signal);
        write.end();
        emit("written");
      } else {
        const operation = trace.begin("Read");
        operation.end("Read", { v: await read(node, { serializable }, signal) });
      }
    },
  });

const counter = ({ fenced }) =>
  cluster({
    ...etcd,
    timeout: 6000,
    minOperations: 5,
    clientEvents: ["locked"],
    schedules: { expired: "await locked; pause locked; run 4000; heal; run 1500" },
    randomRuns: 1,
    async operation({ node, trace, emit, signal }) {
      // Requests get lost during an election, so only the write may wait for a paused server.
      const soon = () => AbortSignal.timeout(700);
      const { leader, header } = await call(node, "maintenance/status", {}, soon());
      const { ID } = await call(node, "lease/grant", { TTL: 1 }, soon());
      const { key } = await call(node, "lock/lock", { name: btoa("lock"), lease: ID }, soon());
      const seen = await read(node, {}, soon());
      // Aim at a follower, because a deposed leader would drop the late write.
      if (leader !== header.member_id) emit("locked");
      await sleep(50);
      // A fenced write succeeds only while the key of this lock holder exists.
      const compare = fenced ? [{ key, target: "VERSION", result: "GREATER", version: 0 }] : [];
      const success = [{ requestPut: put(seen + 1) }];
      const increment = trace.begin("Increment", { seen });
      const { succeeded } = await call(node, "kv/txn", { compare, success }, signal);
      if (succeeded) increment.end();
      else increment.hadNoEffect();
      await call(node, "lease/revoke", { ID }, soon());
    },
  });

const LINES = {
  Start: /newRaft (?<s>\w+) .* term: (?<t>\d+), commit/,
  Campaign: /(?<s>\w+) became candidate at term (?<t>\d+)/,
  Vote: /(?<s>\w+) \[logterm.* cast MsgVote for (?<c>\w+) .* at term (?<t>\d+)/,
  Lead: /(?<s>\w+) became leader at term (?<t>\d+)/,
};
// etcd logs text up to version 3.4, and JSON since 3.5.
const fromLog = (record) =>
  Object.entries(LINES).flatMap(([action, pattern]) => {
    const args = pattern.exec(record.msg ?? record)?.groups;
    return args ? { action, args: { ...args, t: Number(args.t) } } : [];
  });

// These specs have infinitely many states, so they are not model-checked.
const spec = (name) => ({ spec: `${name}.tla`, cfg: `${name}.cfg`, models: {} });
const linearizable = register({ serializable: false });

export default {
  projects: [
    { name: "linearizable", ...spec("Register"), record: linearizable },
    { name: "serializable", ...spec("Register"), record: register({ serializable: true }) },
    { name: "fenced", ...spec("Counter"), record: counter({ fenced: true }) },
    { name: "unfenced", ...spec("Counter"), record: counter({ fenced: false }) },
    {
      name: "election",
      ...spec("Election"),
      record: linearizable.logs,
      merge: true,
      fromLog,
      // A line that has the key word of a step, but does not match its expression, is an error.
      maySkip: (record) => !/newRaft|became (?:candidate|leader)|cast MsgVote /.test(record.msg ?? record),
      // Only the votes of each term are checked, and not their times.
      skew: "unknown",
      mustReject: [{ file: "doctored/b.log", line: 5, reason: "an added line claims a term with one vote" }],
    },
  ],
};
