// The logs name oplog entries by optime, and the specs by index. No line reports every write, so the oplog of the
// specs has only the entries that some line names.
import { refuse } from "./logLines.mjs";

/**
 * @typedef {import("./logLines.mjs").Fact} Fact
 * @typedef {import("./logLines.mjs").OpTime} OpTime
 * @typedef {{ term: number, index: number }} Entry
 * @typedef {{ op: OpTime, fact: Fact, earliest: number }} Mention
 *   The first line that names an entry, and the earliest time at which the entry can have been written.
 */

/** @type {(a: OpTime, b: OpTime) => number} */
export const compareOpTimes = (a, b) => a.term - b.term || a.seconds - b.seconds || a.increment - b.increment;

/** @type {(op: OpTime) => string} */
const keyOf = ({ term, seconds, increment }) => `Timestamp(${seconds}, ${increment}) of term ${term}`;

/** The entry of replSetInitiate, which all servers have, stands for the empty log. */
export const NO_ENTRY = { term: 0, index: 0 };

/** @type {(facts: Fact[]) => Mention[]} */
const firstMentions = (facts) => {
  const mentions = new Map();
  for (const fact of facts) {
    for (const op of fact.ops ?? fact.durable?.map(({ op }) => op) ?? (fact.op ? [fact.op] : [])) {
      if (op.term === -1) continue;
      const mention = mentions.get(keyOf(op)) ?? { op, fact, earliest: op.seconds * 1000 };
      mentions.set(keyOf(op), { ...mention, earliest: Math.max(mention.earliest, op.wall ?? 0) });
    }
  }
  return [...mentions.values()].toSorted((a, b) => compareOpTimes(a.op, b.op));
};

/**
 * Dates each write of a primary as late as possible: when a line names it or a later entry, or when the primary's
 * term of office ends. A write is never dated before its own timestamp, so one after a step-down is a mismatch.
 * @type {(writable: Fact, mentions: Mention[], facts: Fact[]) => Fact[]}
 */
const dateWrites = ({ server, at: start }, mentions, facts) => {
  const endsOffice = (fact) => fact.kind === "started" || fact.from === "PRIMARY";
  let latest =
    facts.find((fact) => fact.server === server && fact.at >= start && endsOffice(fact))?.at ?? Infinity;
  const writes = mentions.toReversed().map(({ op, fact: { file, line, at }, earliest }) => {
    latest = Math.min(latest, at);
    return { kind: "written", server, op, file, line, at: Math.max(latest, earliest) };
  });
  // Concurrent writes may finish in another order than that of the oplog.
  writes.reverse();
  for (const [k, write] of writes.entries()) write.at = Math.max(write.at, writes[k - 1]?.at ?? start);
  return writes;
};

/**
 * Numbers the entries. Those of a term follow the last entry that its primary had when it began to write.
 * @param {Fact[]} facts
 * @returns {{ writes: Fact[], entryOf: (op: OpTime) => Entry }}
 */
export const reconstructOplog = (facts) => {
  const mentions = firstMentions(facts);
  const indexes = new Map();
  const entryOf = (op) => {
    if (op.term === -1) return NO_ENTRY;
    if (indexes.has(keyOf(op))) return { term: op.term, index: indexes.get(keyOf(op)) };
    const { fact } = mentions.find((mention) => compareOpTimes(mention.op, op) === 0);
    return refuse(fact, `No log has a primary that could have written ${keyOf(op)}.`);
  };

  const [terms, lastOps, writes] = [new Map(), new Map(), []];
  for (const fact of facts) {
    const { kind, server } = fact;
    if (kind === "termChanged") terms.set(server, fact.term);
    // A rollback also recovers the oplog.
    if (kind === "fetched" || kind === "oplogRecovered") lastOps.set(server, fact.op);
    if (kind !== "writable") continue;
    const written = mentions.filter(({ op }) => op.term === terms.get(server));
    let { index } = lastOps.has(server) ? entryOf(lastOps.get(server)) : NO_ENTRY;
    for (const { op } of written) {
      indexes.set(keyOf(op), ++index);
      lastOps.set(server, op);
    }
    writes.push(...dateWrites(fact, written, facts));
  }
  // Refuses an entry without a primary, even if no step needs its index.
  for (const { op } of mentions) entryOf(op);
  return { writes, entryOf };
};
