// What a rule of the mapping can ask about the lines around its own.

/** @typedef {import("./lines.mjs").Line} Line */
/** @typedef {(line: Line) => boolean} Test */
/** @typedef {ReturnType<typeof contextOf>} Context */
/**
 * An event that happened between the lines `since` and `until` of its log. `until` defaults to the rule's
 * line, and `since` to `until`. `uses` lists further lines whose values the event checks.
 * @typedef {import("tla-conformance").LogEvent & { since?: Line, until?: Line, uses?: Line[] }} Step
 */
/** @typedef {(line: Line, context: Context) => Step | Step[] | null} Rule */

/** @type {(...kinds: string[]) => Test} */
export const is =
  (...kinds) =>
  (line) =>
    kinds.includes(line.kind);

/** @type {Test} */
export const isRoleChange = ({ kind, phase }) => kind === "start" || (kind === "state" && !phase);

/**
 * A follower also "commits" a client's sync request, which is no transaction.
 * @type {Test}
 */
export const isCommit = ({ kind, type }) => kind === "commit" && type !== "unknown";

/** @type {(a: Line, b: Line) => boolean} */
export const sameZxid = (a, b) => String(a.zxid) === String(b.zxid);

/** @type {(line: Line, message: string) => never} */
export const refuse = ({ file, line }, message) => {
  throw new Error(`${file}:${line}: ${message}`);
};

/**
 * @param {string} i The server.
 * @param {Line[]} lines Its log. Searches end at a restart.
 * @param {number} index The rule's line.
 */
export function contextOf(i, lines, index) {
  /** @type {(direction: number) => (test: Test) => Line | undefined} */
  const search = (direction) => (test) => {
    for (let n = index + direction; lines[n]; n += direction) {
      const isStart = lines[n].kind === "start";
      if (!(isStart && direction > 0) && test(lines[n])) return lines[n];
      if (isStart) break;
    }
    return undefined;
  };
  const [previous, next] = [search(-1), search(1)];
  /** @type {Test} */
  const inThread = ({ thread }) => thread === lines[index].thread;
  /** @type {Test} */
  const endsRole = (line) => !lines[line.index + 1] || isRoleChange(lines[line.index + 1]);
  return {
    i,
    previous,
    next,
    inThread,
    /**
     * The interval of a step, if a line in it passes the test for a step that it races with. Otherwise the
     * step stays at its own line, which saves the search from trying equivalent orders.
     * @type {(since: Line, until: Line, test: Test) => { since?: Line, until?: Line }}
     */
    race: (since, until, test) =>
      lines.slice(since.index, until.index + 1).some(test) ? { since, until } : {},
    /** The next line of a known kind that this thread writes. */
    nextInThread: () => next((line) => inThread(line) && line.kind !== "other"),
    /** The next line that passes the test, or else the last line of the server's current role. */
    nextInRole: (/** @type {Test} */ test) =>
      endsRole(lines[index]) ? lines[index] : next((line) => test(line) || endsRole(line)),
  };
}
