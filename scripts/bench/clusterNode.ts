import { type Broker, createBrokerCore } from "../../impl/broker/core.ts";
import { openBroker } from "../../impl/broker/openBroker.ts";
import { serveNode } from "../../impl/cluster/tcp/nodeProcess.ts";
import { step } from "../../impl/ledger/step.ts";
import type { LedgerStepFunction } from "../../impl/ledger/types.ts";

// The entry point of one process in cluster.ts: a broker with a ledger file and no trace. As leader, it acts
// as its own client.

/** The number of updates that are always pending, and whether each write waits for the disk. */
export interface Load {
  readonly inFlight: number;
  readonly flushes: boolean;
}

let inFlight = 0;
let issuedCount = 0;

/** A step function that issues the next update as soon as one is committed. */
const stepWithLoad: LedgerStepFunction = (state, event) => {
  const result = step(state, event);
  let current = result.state;
  let messages = result.messages;
  while (current.fsm === "LDR_HEALED" && current.uncommitted.length < inFlight) {
    const order = { kind: "assign", queue: "busy", apps: [`app${++issuedCount}`] } as const;
    const next = step(current, order);
    if (next.action === null) break;
    [current, messages] = [next.state, [...messages, ...next.messages]];
  }
  return { ...result, state: current, messages };
};

await serveNode<Broker>(({ config, token }) => {
  // The cast is safe because cluster.ts wrote the config.
  const { disk, ...load } = config as Load & { readonly disk: Broker["disk"] };
  ({ inFlight } = load);
  const program = openBroker(disk, { cluster: token, flushes: load.flushes });
  return { ...program, core: createBrokerCore(stepWithLoad), sink: () => "" };
});
