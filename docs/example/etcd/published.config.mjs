import log, { handling } from "./log.config.mjs";

/** For the library's example.ndjson. It was written by the zap logger, which wraps each event in a log record. */
export default {
  ...log,
  spec: "Founded.tla",
  cfg: "Founded.cfg",
  compose: { ...log.compose, HandleOverlap: handling(3) },
  maySkip: ({ event }) => log.maySkip(event),
  fromLog: ({ event }) => log.fromLog(event),
};
