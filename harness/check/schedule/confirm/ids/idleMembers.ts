import path from "node:path";
import escapeStringRegexp from "escape-string-regexp";
import { groupRotatedFiles } from "../../../../../traces/files/rotatedLogs.ts";
import type { ItfValue } from "../../../../../traces/format/itf.ts";
import type { IdSet } from "../../../../../traces/format/trace.ts";
import { int, toItf, type TlaValue } from "../../../../spec/values/value.ts";
import { atomText, isAtom, type Atom } from "../../../convert/values/loggedAtoms.ts";
import { memberText } from "../../../convert/idConstants.ts";

/**
 * Returns the members that fill a set of ids up to its size in the cfg. They are the cfg's own if possible, because
 * other constants may name those. Without a size, they outnumber the ids, so that these are no majority.
 * `reserved` has the values that already mean something else. If the ids name `nodes` of the run, the others count too.
 * `size` is that of the set in another run.
 */
export const idleMembers = (
  ids: readonly Atom[],
  inCfg: readonly TlaValue[] | undefined,
  reserved: readonly string[],
  { nodes = [], size = 0 }: { readonly nodes?: readonly string[]; readonly size?: number | undefined } = {},
): readonly ItfValue[] => {
  const logged = new Set(ids.map(atomText));
  const idleNodes = nodes.some((node) => logged.has(node)) ? nodes.filter((node) => !logged.has(node)) : [];
  const count = Math.max(
    idleNodes.length,
    size - ids.length,
    inCfg === undefined ? ids.length + 1 : inCfg.length - ids.length,
  );
  const isNumeric = ids.some((id) => typeof id !== "string");
  const members = (inCfg ?? [])
    .map(toItf)
    .filter(isAtom)
    .filter(
      (id) => !logged.has(atomText(id)) && (ids.length === 0 || isNumeric === (typeof id !== "string")),
    );
  const taken = new Set([...logged, ...reserved, ...members.map(atomText)]);
  for (let number = 1; members.length < count; number += 1) {
    const id = isNumeric ? number : `idle-${number}`;
    if (!taken.has(String(id))) members.push(id);
  }
  return members.slice(0, count);
};

/** Returns members above all ids, or undefined unless these are numbers, and not all from the cfg. */
export const higherMembers = (
  ids: readonly Atom[],
  inCfg: readonly TlaValue[],
  count: number,
): readonly ItfValue[] | undefined => {
  const [logged, known] = [ids.map(atomText), inCfg.flatMap(memberText)];
  if (
    ids.some((id) => typeof id === "string" || !/^-?\d+$/.test(atomText(id))) ||
    logged.every((id) => known.includes(id))
  )
    return undefined;
  const highest = logged.map(BigInt).reduce((left, right) => (left > right ? left : right));
  return Array.from({ length: count }, (_, index) => toItf(int(highest + BigInt(index + 1))));
};

/** Returns a name for the node of each log: the id by which its path differs from the others, or else the path. */
export const nodesOfLogs = (files: readonly string[], ids: readonly Atom[]): readonly string[] => {
  const logs = groupRotatedFiles(files).logs.map((log) => path.resolve(log.at(-1) ?? ""));
  // A directory that has all logs, such as `run1`, names no node.
  const shared = (logs[0] ?? "")
    .split(path.sep)
    .findIndex((name, depth) => logs.some((log) => log.split(path.sep)[depth] !== name));
  const ownPaths = new Map(logs.map((log) => [log, log.split(path.sep).slice(shared).join(path.sep)]));
  const isIn = (file: string, id: string): boolean => {
    const log = ownPaths.get(file) ?? file;
    if (!log.toLowerCase().includes(id.toLowerCase())) return false;
    const escaped = escapeStringRegexp(id);
    return new RegExp(`(?<!${/^\d/.test(id) ? "\\d" : "[a-z]"})${escaped}(?![a-z\\d])`, "i").test(log);
  };
  const distinctive = ids.map(atomText).filter((id) => logs.filter((log) => isIn(log, id)).length === 1);
  return [...new Set(logs.map((log) => distinctive.find((id) => isIn(log, id)) ?? log))];
};

export type SetSizes = ReadonlyMap<string, number>;

/** A larger set is one of requests or clients, whose size in one run says nothing about another. */
const MAX_CLUSTER_SIZE = 15;

/** Returns the largest size that each set has in some runs: for a large log or a shard, those searched together. */
export const largestSizes = (sets: readonly Pick<IdSet, "name" | "ids">[]): SetSizes => {
  const sizes = new Map<string, number>();
  for (const { name, ids } of sets) sizes.set(name, Math.max(ids.length, sizes.get(name) ?? 0));
  return new Map([...sizes].filter(([, size]) => size <= MAX_CLUSTER_SIZE));
};
