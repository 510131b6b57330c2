import { groupBy } from "../../traces/groupBy.ts";
import type { Problem } from "../../traces/problem.ts";
import { pluralize } from "../common/text.ts";

// What the network delivered in a run, and what each fault did. A run can only test what its faults touched.

export interface Traffic {
  readonly connections: number;
  /** The bytes of the connections. */
  readonly bytes: number;
  readonly datagrams: number;
}

/** What was delivered in one direction between two nodes. */
export interface LinkTraffic extends Traffic {
  /** Null if the proxies could not tell the node. */
  readonly from: string | null;
  readonly to: string | null;
  /** The datagrams that no fault dropped, but whose port was closed or for which there was no room. */
  readonly lostDatagrams: number;
}

/** A fault, with the traffic that it held back, dropped, delayed or closed, and the programs that it signalled. */
export interface FaultEvidence extends Traffic {
  /** The step as the schedule has it. */
  readonly step: string;
  readonly kind: "cut" | "delay" | "disconnect" | "pause" | "kill" | "custom";
  /** The time of the step, on the clock of the timeline. */
  readonly at: number;
  readonly programs: number;
  /** Null for one of the user's `steps`, whose effect cannot be observed. */
  readonly hadEffect: boolean | null;
}

export interface RunEvidence {
  readonly directory: string;
  /** Whether the faults were drawn at random. */
  readonly isRandom: boolean;
  readonly faults: readonly FaultEvidence[];
  readonly links: readonly LinkTraffic[];
}

export const NO_TRAFFIC: Traffic = { connections: 0, bytes: 0, datagrams: 0 };

const describeConnections = ({ connections, bytes }: Traffic): string =>
  `${pluralize(connections, "connection")} (${pluralize(bytes, "byte")})`;

export const describeEffect = (fault: FaultEvidence): string => {
  const { kind, connections, datagrams, programs, hadEffect } = fault;
  if (hadEffect !== true) return hadEffect === null ? "effect unknown" : "no effect";
  if (kind === "pause" || kind === "kill")
    return `${kind === "pause" ? "paused" : "ended"} ${pluralize(programs, "program")}`;
  if (kind === "disconnect") return `closed ${pluralize(connections, "connection")}`;
  const [streamVerb, datagramVerb] = kind === "cut" ? ["held back", "dropped"] : ["delayed", "delayed"];
  return [
    ...(connections > 0 ? [`${streamVerb} ${describeConnections(fault)}`] : []),
    ...(datagrams > 0 ? [`${datagramVerb} ${pluralize(datagrams, "datagram")}`] : []),
  ].join(", ");
};

export const linkName = ({ from, to }: LinkTraffic): string => `${from ?? "?"}>${to ?? "?"}`;

/** A connection counts in the direction in which it was opened, and its bytes in the direction in which they flow. */
export const describeTraffic = ({ connections, bytes, datagrams, lostDatagrams }: LinkTraffic): string =>
  `delivered ${pluralize(connections, "connection")}, ${pluralize(bytes, "byte")}` +
  (datagrams + lostDatagrams > 0 ? `, ${pluralize(datagrams, "datagram")}` : "") +
  (lostDatagrams > 0 ? `; ${lostDatagrams} lost without a fault` : "");

export const hadNoEffect = ({ hadEffect }: FaultEvidence): boolean => hadEffect === false;

/** Warns about each step that had no effect in some run, unless it was drawn at random. Problems: VAC018. */
export const idleFaultWarnings = (runs: readonly RunEvidence[]): readonly Problem[] => {
  const idle = runs.flatMap(({ directory, isRandom, faults }) =>
    isRandom ? [] : faults.filter(hadNoEffect).map(({ step }) => ({ step, directory })),
  );
  return [...groupBy(idle, ({ step }) => step)].map(([step, occurrences]) => {
    const [first = "", ...others] = new Set(occurrences.map(({ directory }) => directory));
    const rest = others.length === 0 ? "" : ` and ${pluralize(others.length, "other run")}`;
    return {
      code: "VAC018",
      message: `the fault "${step}" had no effect in ${first}${rest}`,
      about: [step],
      repair:
        "Aim it at a node or link that is in use, or let it last longer. timeline.txt lists the traffic.",
    };
  });
};
