import { pluralize } from "../common/text.ts";
import { hadNoEffect, type FaultEvidence } from "./evidence.ts";
import type { NetworkReport } from "./links.ts";
import type { Settings } from "./settings.ts";

/** A longer stall of the network is reported, because it delays all traffic. */
const NOTABLE_LAG_MS = 250;

export const USE_PRIVATE = 'set network: "private"';

/** Returns why the network cannot have applied the faults of a run, or undefined if it has. */
export const findNetworkDoubt = (
  { network, hasLinkFaults }: Settings,
  { links, bypass, udp }: NetworkReport,
  faults: readonly FaultEvidence[],
): string | undefined => {
  if (!hasLinkFaults) return undefined;
  if (bypass !== undefined)
    return `node ${bypass.from} bypassed the proxy of the port ${bypass.port} of node ${bypass.to}; ${USE_PRIVATE}, which works with any address that a server announces`;
  const hasTraffic =
    links.some(({ connections, datagrams }) => connections + datagrams > 0) ||
    faults.some(({ datagrams }) => datagrams > 0);
  if (udp !== undefined && (!hasTraffic || faults.some(({ kind }) => kind === "cut" || kind === "delay")))
    return `node ${udp.node} uses UDP on its port ${udp.port}, which the proxies can neither cut nor delay; ${USE_PRIVATE}`;
  if (hasTraffic) return undefined;
  const [addresses, route] =
    network === "private"
      ? ["listen ports", "the private network"]
      : [`advertise ports, or ${USE_PRIVATE}`, "the proxies"];
  return `no traffic between the nodes went through ${route}; give the nodes each other's ${addresses}, or set faults: ["pause", "crash"]`;
};

/** Returns what the summary of a run says about its network and its faults. */
export const describeNetwork = (
  { network, hasLinkFaults }: Settings,
  { udp, lagMs }: NetworkReport,
  faults: readonly FaultEvidence[],
): readonly string[] => {
  const name = network === "private" ? "private network" : "proxies";
  const idle = faults.filter(hadNoEffect).length;
  return [
    faults.length > 0 && `${pluralize(faults.length, "fault")}${idle > 0 ? ` (${idle} with no effect)` : ""}`,
    (hasLinkFaults || network === "private") && name,
    hasLinkFaults && udp !== undefined && "UDP is not forwarded",
    hasLinkFaults && lagMs > NOTABLE_LAG_MS && `the ${name} stalled for up to ${Math.round(lagMs)} ms`,
  ].filter((fact) => fact !== false);
};
