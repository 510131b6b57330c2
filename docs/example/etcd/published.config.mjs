import etcd from "./conformance.config.mjs";
import log from "./log.config.mjs";

/** For example.ndjson, which comes with the library. zap has written it, and has put each record into one of its own. */
export default {
  ...log,
  spec: "Founded.tla",
  cfg: "Founded.cfg",
  libraries: etcd.libraries,
  compose: { Handle: [{ action: "Prepare", args: { m: "m" }, times: [0, 3] }, "Finish"] },
  fromLog: ({ event }) => log.fromLog(event),
};
