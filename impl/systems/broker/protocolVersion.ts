// A broker's banner has no version, so the version of the protocol follows from what its state machine does.
import type { Cluster, TimedLine } from "./cluster.ts";
import type { LogEntry } from "./logEntry.ts";

/** The values of the constant `Protocol` in `spec/ledger`. */
export type Protocol = "main" | "0.95";

export const PROTOCOL_NAMES: Readonly<Record<Protocol, string>> = {
  main: "the protocol of the main branch",
  "0.95": "the older protocol of v0.95",
};

/** Returns each version that the logs show, with a line that only this version can write. */
export const findProtocols = ({ brokers }: Cluster): ReadonlyMap<Protocol, TimedLine> => {
  const evidence = new Map<Protocol, TimedLine>();
  for (const { lines } of brokers.flatMap(({ incarnations }) => incarnations))
    for (const line of lines) {
      const protocol = protocolOf(line.entry);
      if (protocol !== undefined && !evidence.has(protocol)) evidence.set(protocol, line);
    }
  return evidence;
};

/** Returns undefined if the logs show neither version, or both. */
export const chooseProtocol = (cluster: Cluster): Protocol | undefined => {
  const [protocol, other] = findProtocols(cluster).keys();
  return other === undefined ? protocol : undefined;
};

const STATES_OF_MAIN: ReadonlySet<string> = new Set(["FOL_WAITING", "LDR_HEALING_STG3"]);

/** Accepting an early update is no evidence of the older protocol, because that is also what a bug in main would do. */
const protocolOf = (entry: LogEntry): Protocol | undefined => {
  // Builds between the two versions have the older states, but no longer hold LSN responses.
  if (entry.kind === "message") return entry.hasRequestId === true ? "main" : undefined;
  if (entry.kind !== "fsm") return undefined;
  const { event, from, to } = entry;
  if (STATES_OF_MAIN.has(from) || STATES_OF_MAIN.has(to)) return "main";
  const skipsState =
    (event === "SLCT_FOL" && to === "FOL_HEALING") ||
    (event === "SELF_HIGHEST_LSN" && to === "LDR_HEALING_STG2");
  return skipsState ? "0.95" : undefined;
};
