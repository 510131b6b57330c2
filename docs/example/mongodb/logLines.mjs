// Reads single lines of mongod's JSON log. A line's `id` names the statement that wrote it.

/**
 * @typedef {{ term: number, seconds: number, increment: number, wall?: number }} OpTime
 *   Identifies an oplog entry. `wall` is the time at which the primary created the entry.
 * @typedef {{ version: number, term: number, voters: number[], members: { id: number, host: string }[] }} Config
 * @typedef {{ kind: string, at: number, file: string, line: number, [field: string]: any }} Fact
 *   What one line says. `READERS` shows the fields of each kind.
 */

const required = (description, isValid) => (value) => {
  if (!isValid(value)) throw new Error(`expected ${description}, but found ${JSON.stringify(value)}`);
  return value;
};
const integer = required("an integer", Number.isInteger);
const text = required("a string", (value) => typeof value === "string");
const oneOf = (...values) => required(values.join(" or "), (value) => values.includes(value));
const boolean = oneOf(true, false);
const memberState = oneOf("STARTUP", "STARTUP2", "RECOVERING", "SECONDARY", "PRIMARY", "ROLLBACK", "REMOVED");
const time = (date) => Date.parse(required("a date", (value) => Date.parse(value) > 0)(date));
const groups = (pattern, value) => pattern.exec(required(pattern, (v) => pattern.test(v))(value)).slice(1);

/** @returns {OpTime} */
const opTime = ({ ts, t, wall }) => ({
  term: integer(t),
  seconds: integer(ts.$timestamp.t),
  increment: integer(ts.$timestamp.i),
  ...(wall && { wall: time(wall.$date) }),
});

/** The entry of replSetInitiate has no term, and grouped inserts have lists of timestamps and terms. */
const opTimesOfEntry = (entry) => {
  if (entry.o?.msg === "initiating set") return [];
  return Array.isArray(entry.ts) ? entry.ts.map((ts, k) => opTime({ ts, t: entry.t[k] })) : [opTime(entry)];
};

/** @returns {OpTime} */
const printedOpTime = (value) => {
  const [seconds, increment, term] = groups(/^\{ ts: Timestamp\((\d+), (\d+)\), t: (-?\d+) \}/, value).map(
    Number,
  );
  return { term, seconds, increment };
};

/** @returns {Config} */
const config = ({ version, term, members }) => {
  if (term === undefined) throw new Error("the config has no term; the specs have no forced reconfiguration");
  if (members.some(({ arbiterOnly }) => boolean(arbiterOnly))) throw new Error("the specs have no arbiters");
  return {
    version: integer(version),
    term: integer(term),
    members: members.map(({ _id, host }) => ({ id: integer(_id), host: text(host) })),
    voters: members
      .filter(({ votes, newlyAdded }) => oneOf(0, 1)(votes) === 1 && !newlyAdded)
      .map(({ _id }) => _id)
      .toSorted((a, b) => a - b),
  };
};

const voteReceived = ({ dryRun, vote, failReason, term, from }) => {
  if (boolean(dryRun) || failReason !== undefined || oneOf("yes", "no")(vote) === "no") return null;
  return { kind: "voteReceived", term: integer(term), host: text(from) };
};

const voteGranted = ({ request, response }) => {
  const [dryRun, term, position] = groups(
    /dryRun: (true|false), term: (\d+), candidateIndex: (\d+)/,
    request,
  );
  const [granted] = groups(/voteGranted: (true|false)/, response);
  if (dryRun === "true" || granted === "false") return null;
  const [configVersion, configTerm, lastWritten] = groups(
    /configVersion: (\d+), configTerm: (\d+), lastWrittenOpTime: (.*)/,
    request,
  );
  return {
    kind: "voteGranted",
    term: Number(term),
    candidateIndex: Number(position),
    configVersion: Number(configVersion),
    configTerm: Number(configTerm),
    lastWritten: printedOpTime(lastWritten),
  };
};

/** Maps the id of a line to a function of its `attr`. */
const READERS = {
  // Startup
  4615611: () => ({ kind: "started" }),
  21282: () => ({ kind: "verbose" }), // Each start logs this line at debug level 3.
  21393: (attr) => ({ kind: "foundSelf", host: text(attr.hostAndPort) }),
  21544: (attr) => ({ kind: "oplogRecovered", op: opTime(attr.topOfOplog) }),
  21320: (attr) => ({ kind: "termRecovered", term: integer(attr.term) }),
  21163: () => ({ kind: "initialSyncDone" }),

  // Elections
  21444: (attr) => ({ kind: "candidate", term: integer(attr.newTerm) }),
  21437: (attr) => ({ kind: "candidate", term: integer(attr.newTerm) }), // without a dry run
  23980: voteGranted,
  51799: voteReceived,
  21450: (attr) => ({ kind: "elected", term: integer(attr.term) }),
  21827: (attr) => ({ kind: "termChanged", oldTerm: integer(attr.oldTerm), term: integer(attr.newTerm) }),
  21358: (attr) => ({
    kind: "stateChanged",
    from: memberState(attr.oldState),
    to: memberState(attr.newState),
  }),
  6015309: () => ({ kind: "writable" }),

  // Entries that a client waits for, or that the server applies
  22549: (attr) => ({ kind: "entries", ops: [opTime(attr.replOpTime)] }),
  21254: (attr) => ({ kind: "applied", ops: opTimesOfEntry(attr.op) }),
  7360110: ({ oplogEntry }) => ({
    kind: "applied",
    ops: opTimesOfEntry(oplogEntry.oplogEntry ?? oplogEntry),
  }),

  // Replication
  21092: (attr) => ({
    kind: "fetcherStarted",
    host: text(attr.syncSource),
    op: opTime(attr.lastOpTimeFetched),
  }),
  21270: () => ({ kind: "batchReceived" }),
  21096: (attr) => ({ kind: "fetched", op: opTime(attr.lastOpTimeFetched) }),
  21587: ({ commandRequest: { optimes } }) => ({
    kind: "progressSent",
    durable: optimes.map((member) => ({ id: integer(member.memberId), op: opTime(member.durableOpTime) })),
  }),
  21812: (attr) => ({
    kind: "progressReceived",
    member: Number(groups(/^MemberId\((\d+)\)$/, attr.memberId)[0]),
    op: opTime(attr.durableOpTime),
  }),
  21826: (attr) => ({ kind: "committed", op: printedOpTime(attr._lastCommittedOpTimeAndWallTime) }),

  // Rollback
  21656: (attr) => ({ kind: "toRollBack", op: opTime(attr.oplogEntry) }),
  21607: (attr) => ({ kind: "commonPoint", op: opTime(attr.commonPointOpTime) }),
  21554: () => ({ kind: "truncated" }),

  // Reconfiguration
  6015313: () => ({ kind: "reconfigStarted" }),
  21392: (attr) => ({ kind: "configInstalled", config: config(attr.config) }),
};

/** The command `record` saves these files next to the logs. */
const OTHER_FILES = /(schedule\.scenario|timeline\.txt|c1\.output\.log)$/;

/** Returns the fact of a line, or null for a line of another kind. */
export const fromLog = (record, { file }) => {
  if (OTHER_FILES.test(file)) return null;
  if (!Number.isInteger(record?.id)) throw new Error("This is not a line of mongod's JSON log.");
  if (record.s === "F")
    throw new Error(`The server logged a fatal error: "${record.msg}" (id ${record.id}).`);
  try {
    const fact = READERS[record.id]?.(record.attr);
    return fact ? { ...fact, at: time(record.t.$date) } : null;
  } catch (cause) {
    throw new Error(`Cannot read "${record.msg}" (id ${record.id}): ${cause.message}`, { cause });
  }
};

/** @type {(fact: Fact, message: string) => never} */
export const refuse = ({ file, line }, message) => {
  throw new Error(`${file}:${line}: ${message}`);
};
