// Starts BlazingMQ's brokers under faults, and validates their logs.
import { cpSync, mkdirSync, readFileSync, writeFileSync } from "node:fs";
import { cluster } from "tla-conformance";
import { brokerProjects } from "tla-conformance/blazingmq";

const { BMQBRKR = "bmqbrkr", BMQ_ETC = "etc" } = process.env;
const read = (name) => JSON.parse(readFileSync(`${BMQ_ETC}/${name}`, "utf8"));
const failover = (fault) =>
  `await opened within 60000; run 2000; ${fault}; await elected within 60000; heal; run 5000`;

const brokers = cluster({
  network: "private",
  nodes: read("clusters.json").myClusters[0].nodes.map(({ name }) => name),
  ports: ["tcp"],
  setup({ name, dir, listen }, nodes) {
    const [config, clusters] = [read("bmqbrkrcfg.json"), read("clusters.json")];
    const [{ appConfig: app, taskConfig: task }, [own]] = [config, clusters.myClusters];
    // A broker recognizes its own entry only by localhost, or by the address of the machine's name.
    own.nodes.forEach((node, i) => (node.transport.tcp.endpoint = `tcp://localhost:${nodes[i].listen.tcp}`));
    Object.assign(own.partitionConfig, { location: `${dir}/data`, archiveLocation: `${dir}/data/archive` });
    Object.assign(app, { hostName: name, hostDataCenter: own.nodes.find((n) => n.name === name).dataCenter });
    Object.assign(app.networkInterfaces.tcpInterface, { port: listen.tcp, listeners: [] });
    Object.assign(app.stats.printer, { file: `${dir}/stat.%T.%p` });
    Object.assign(task.logController, { fileName: `${dir}/log.%T.%p`, loggingVerbosity: "INFO" });
    task.logController.consoleSeverityThreshold = "INFO";
    task.logController.consoleFormat = "%O %p (%t) %s %c %F:%l %m\n";
    mkdirSync(`${dir}/data/archive`, { recursive: true });
    cpSync(BMQ_ETC, `${dir}/etc`, { recursive: true });
    writeFileSync(`${dir}/etc/bmqbrkrcfg.json`, JSON.stringify(config));
    writeFileSync(`${dir}/etc/clusters.json`, JSON.stringify(clusters));
  },
  command: ({ dir }) => [BMQBRKR, `${dir}/etc`],
  // A replaced primary exits on purpose. A failed assertion still ends the run.
  restartOn: [0, 11],
  // The clients only make load.
  client: ({ node }) => ["python3", "client.py", node.name, node.listen.tcp],
  minOperations: 0,
  events: { elected: /ElectorStateChangeCb new state: LEADER/, opened: /^opened bmq:/ },
  schedules: { crash: failover("crash leader"), partition: failover("isolate leader") },
});

const known = [
  { code: "CFG110", about: ["StateFitsLeader"], reason: "The known weakness s1-switch-unnoticed." },
  { code: "CFG110", about: ["NobodyDeposed"], reason: "A replaced primary exits on purpose." },
];
const [election, state] = brokerProjects.map((project) => ({ ...project, record: brokers.logs }));
const knownState = { ...state, acknowledge: [...state.acknowledge, ...known] };

export default {
  // Legacy mode has no state machine.
  projects: read("clusters.json").myClusters[0].clusterAttributes?.isFSMWorkflow
    ? [election, knownState]
    : [election],
};
