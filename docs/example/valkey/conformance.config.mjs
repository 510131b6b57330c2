import { cluster } from "tla-conformance";
import { primaryOf, send, settledPrimary, valkey } from "./valkey.mjs";

// Clients add numbers to a set, which is read at the end. A write counts once `replicas` replicas have it.
const members = ({ replicas }) =>
  cluster({
    ...valkey,
    timeout: 1000,
    pace: 100,
    // `model --project design --cfg Failover.cfg` wrote this counterexample.
    schedules: { failover: "lost-write.path.json" },
    randomRuns: 1,
    fromAction: {
      Isolate: ({ n }) => `run 1000; isolate ${n}`,
      Write: () => "run 500",
      Promote: () => "await promoted",
    },
    async operation({ node, nodes, trace, id, signal }) {
      const primary = await primaryOf(node, nodes, signal);
      const add = trace.begin("Add", { v: id });
      await send(primary.listen.data, [`SADD members ${id}`, `WAIT ${replicas} 0`], signal);
      add.end();
    },
    async finish({ nodes, trace, signal }) {
      const primary = await settledPrimary(nodes, signal);
      if (primary === null) return false;
      const read = trace.begin("Read");
      const found = await send(primary.listen.data, ["SMEMBERS members"], signal);
      read.end("Read", { found: new Set(found.map(Number)) });
    },
  });

const spec = { spec: "Members.tla", cfg: "Members.cfg", models: {} };

export default {
  projects: [
    { name: "wait", ...spec, record: members({ replicas: 2 }) },
    { name: "async", ...spec, record: members({ replicas: 0 }) },
    {
      name: "design",
      spec: "Failover.tla",
      cfg: "Failover.cfg",
      models: { "Failover.cfg": { violates: "Durable" } },
    },
  ],
};
