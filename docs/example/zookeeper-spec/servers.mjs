// The servers and clients of ../zookeeper, with verbose logs and fewer writes.
import { appendFileSync, existsSync } from "node:fs";
import { cluster } from "tla-conformance";
import registers from "../zookeeper/conformance.config.mjs";

const base = registers.projects[0].record.options;

const LOGGING = [
  "showDateTime=true",
  "dateTimeFormat=yyyy-MM-dd HH:mm:ss,SSS",
  "showShortLogName=true",
  "log.org.apache.zookeeper.server.quorum=trace",
].map((setting) => `-Dorg.slf4j.simpleLogger.${setting}`);
const QUICK_START = ["-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC", "-Dzookeeper.admin.enableServer=false"];

export const servers = cluster({
  ...base,
  command() {
    const [java, ...args] = base.command();
    const missing = args[args.indexOf("-cp") + 1].split(":").find((jar) => !existsSync(jar));
    if (missing) throw new Error(`${missing} is missing. Install Debian's package zookeeper.`);
    return [java, "-Duser.timezone=UTC", ...LOGGING, ...QUICK_START, ...args];
  },
  setup(node, nodes) {
    base.setup(node, nodes);
    // A timeout of one second, so that most partitions and pauses end a connection.
    appendFileSync(`${node.dir}/zoo.cfg`, "\nsyncLimit=2\n");
  },
  // Every state of the spec contains all transactions, so a run should have only a few dozen.
  clients: 3,
  pace: 700,
  minOperations: 0,
  // The run ends when every server answers a read again.
  async finish(context) {
    for (const node of context.nodes) await base.operation({ ...context, node, name: `reader${node.name}` });
  },
  schedules: { failover: "await written; crash leader; await elected; await written" },
  randomRuns: 1,
});
