// Checks that the logs of a run are complete, and converts their lines to events.
import { atKey } from "tla-conformance";
import { inconsistenciesOf } from "./consistency.mjs";
import { contextOf, is, refuse } from "./context.mjs";
import * as election from "./election.mjs";
import * as replication from "./replication.mjs";

/** @typedef {import("./lines.mjs").Line} Line */

const RULES = { ...election.rules, ...replication.rules };
export const compose = { ...election.compose, ...replication.compose };

/** @param {Line[]} log */
function serverOf(log) {
  const first = log.find(({ kind }) => kind !== "other") ?? log[0];
  if (first.kind !== "start") refuse(first, "the log must begin with the first start of its server");
  const foreign = log.find(({ self }) => self && self !== first.self);
  if (foreign) refuse(foreign, `a line of ${foreign.self} in the log of ${first.self}`);
  return first.self;
}

/**
 * @param {Line[]} log The lines of one server.
 * @param {ReturnType<typeof inconsistenciesOf>} inconsistencies
 * @returns {import("tla-conformance").RunEvent[]}
 */
export function eventsOf(log, inconsistencies = new Map()) {
  const node = serverOf(log);
  // A thread reads the clock before it waits for the log, but writes no earlier than the lines above.
  let time = 0;
  const lines = log.map((line, index) => ({ ...line, index, at: (time = Math.max(time, line.at)) }));
  return lines
    .flatMap((line, index) =>
      [
        RULES[line.kind]?.(line, contextOf(node, lines, index)) ?? [],
        (inconsistencies.get(log[index]) ?? []).map((text) => ({ before: atKey(text, { IsMet: false }) })),
      ]
        .flat()
        .map((step) => ({ ...step, source: line, until: step.until ?? line })),
    )
    .toSorted((a, b) => a.until.index - b.until.index)
    .map(({ source, since, until, uses = [], ...event }) => ({
      ...event,
      node,
      file: source.file,
      line: source.line,
      also: uses.map(({ line }) => line),
      at: until.at,
      ...(since && { late: { ms: until.at - since.at + 1 } }),
    }));
}

/** @param {Line[]} lines The lines of all servers. */
export function fromRun(lines) {
  const files = new Set(lines.map(({ file }) => file));
  const logs = [...files].map((file) => lines.filter((line) => line.file === file));
  const servers = logs.map(serverOf).toSorted().join(", ");
  if (servers !== "s1, s2, s3")
    throw new Error(`a run needs one log each of s1, s2 and s3, but has: ${servers || "none"}`);
  for (const log of logs)
    if (!log.some(is("vote")) || !log.some(is("read")))
      refuse(
        log[0],
        "no votes or no packets: the server must join, and log org.apache.zookeeper.server.quorum at TRACE",
      );
  if (!lines.some(({ kind, packet }) => kind === "read" && packet === "COMMIT"))
    throw new Error("no transaction was committed in this run");
  const inconsistencies = inconsistenciesOf(logs);
  return logs.flatMap((log) => eventsOf(log, inconsistencies));
}
