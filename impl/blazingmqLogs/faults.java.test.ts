// @module-tag nightly
import { expect, test } from "vitest";
import { type Cases, checkScripts } from "./fixtures/checkScripts.ts";
import {
  ack,
  applies,
  broadcasts,
  callback,
  commit,
  commitsUpdates,
  connection,
  dropped,
  election,
  follows,
  fsm,
  HEALED,
  heardStatus,
  IS_REGISTERED,
  ledgerAt,
  losesUpdates,
  newPrimary,
  notApplied,
  on,
  queue,
  REGISTERS,
  registration,
  resets,
  restarts,
  restartsHealing,
  type Script,
  sendsAck,
  setsQuorum,
  snapshot,
  STARTED,
  stateChange,
  update,
} from "./fixtures/scriptedLogs.ts";

const TIMES_OUT = on(
  1,
  stateChange(["FOLLOWER", 0, 1], ["FOLLOWER", -1, 1], "LEADER_NO_HEARTBEAT"),
  resets("FOL_HEALED"),
);
const STEPS_DOWN = on(
  0,
  "Elector:LEADER lost quorum due to node [1]",
  stateChange(["LEADER", 0, 1], ["FOLLOWER", -1, 1], "QUORUM_NOT_ACHIEVED"),
  resets("LDR_HEALED"),
);
const DISCONNECTS = on(0, connection(1, "unavailable"));
const LOSES_VOTE = on(0, "Elector:LEADER received NODE_UNAVAILABLE from node [1]. Updated quorum: 1");
const THIRD_JOINS = [...on(0, connection(2)), ...on(2, connection(0))];
const THIRD_FOLLOWS = on(2, follows(0, 1, 0), REGISTERS);
const THIRD_LOSES_LEADER = on(2, stateChange(["FOLLOWER", 0, 1], ["FOLLOWER", -1, 1], "LEADER_NO_HEARTBEAT"));
const CEDES = [...THIRD_JOINS, ...THIRD_FOLLOWS, ...DISCONNECTS, ...STEPS_DOWN, ...THIRD_LOSES_LEADER];
const SCOUTS = [
  ...on(0, "Elector:FOLLOWER sending pre-election scouting request with term [2]"),
  ...on(2, "Elector received SCOUTING_REQUEST from node [0] with term [2]. Self term [1]. Supporting"),
];

const KILLED_AT_START: Cases = {
  "is killed before it reads its ledger": ["conforms", restarts(1, 2).slice(0, 1), restarts(1, 2)],
  "raises an alarm before its elector starts": [
    "conforms",
    restarts(1, 2).slice(0, 2),
    on(1, "ALARM [X] other"),
    restarts(1, 2),
  ],
  "is killed before its elector starts": ["conforms", restarts(1, 2).slice(0, 2), restarts(1, 2)],
};

const ELECTION: Cases = {
  ...KILLED_AT_START,
  "reads a heartbeat that the leader sent before it disconnected": [
    "conforms",
    DISCONNECTS,
    LOSES_VOTE,
    STEPS_DOWN,
    TIMES_OUT,
    on(1, follows(0, 1)),
  ],
  "leads without a quorum": ["diverges", DISCONNECTS, LOSES_VOTE, TIMES_OUT, on(1, follows(0, 1))],
  "is killed before it can step down": ["conforms", DISCONNECTS],
  "reads a heartbeat before the cession": ["conforms", CEDES, on(2, follows(0, 1))],
  "reads the cession": ["conforms", CEDES, SCOUTS],
  "reads a heartbeat after the cession": ["diverges", CEDES, SCOUTS, on(2, follows(0, 1))],
  "fails an assertion": ["NoFailedAssertion", on(1, "Assertion failed: a == b, stack trace:")],
};

const ASSIGNS = on(0, broadcasts(update([1, 3])));
const IDLES = on(0, "idle", "idle", "idle");
const OPENS_CHANNEL = on(0, "Connected node2 - localhost:1");

/** Broker 1 becomes leader after it has logged `lines`, and names a primary. */
const failover = (primary: number, ...lines: readonly string[]): Script => [
  ...on(1, ...lines),
  ...STEPS_DOWN,
  ...TIMES_OUT,
  ...election(1, 0, 2),
  ...on(1, broadcasts(snapshot([2, 1], primary, primary + 1))),
];
const [STARTING, AVAILABLE] = [heardStatus(0, "E_STARTING"), heardStatus(0, "E_AVAILABLE")];
const RECONNECTS = [
  ...on(1, connection(0, "unavailable")),
  ...DISCONNECTS,
  ...on(0, connection(1)),
  ...on(1, connection(0)),
];
const IS_REPLACED = [...failover(1, STARTING), ...on(0, applies(1, snapshot([2, 1], 1, 2)))];
const primaryWith = (nodeStatus: string, primaryStatus: string): Script =>
  on(
    0,
    `Cluster (c) onSelfNodeStatus: self node status: ${nodeStatus}`,
    `Cluster [c]: Setting status of primary [[node0, 0]] of Partition [0] to [${primaryStatus}]`,
  );
const EXITS = on(0, "ALARM [CLUSTER] This downgrade from primary to replica is currently not supported");

const CANNOT_ACKNOWLEDGE = [
  ...IDLES,
  ...THIRD_JOINS,
  ...THIRD_FOLLOWS,
  ...on(0, ...registration(2, "LDR_HEALED"), broadcasts(snapshot([1, 3], 0, 1)), broadcasts(update([1, 4]))),
  ...on(
    2,
    IS_REGISTERED,
    applies(0, snapshot([1, 3], 0, 1)),
    "#CLUSTER_SEND_FAILURE Failed to send ack",
    notApplied(0),
  ),
];

const PRIMARY_STOPS = [
  ...failover(0, AVAILABLE),
  ...on(0, applies(1, snapshot([2, 1], 0, 1))),
  ...on(1, applies(0, ack([2, 1])), broadcasts(commit([2, 2], [2, 1]))),
  ...on(1, ...callback(snapshot([2, 1], 0, 1), "LDR_HEALING_STG3", "LDR_HEALED")),
  ...on(
    1,
    heardStatus(0, "E_UNAVAILABLE"),
    broadcasts(newPrimary([2, 3], 1, 2)),
    connection(0, "unavailable"),
  ),
];

const keepsLostPrimary = (status: string): Script => [
  ...PRIMARY_STOPS.slice(0, -3),
  ...on(
    1,
    `Cluster (c) onSelfNodeStatus: self node status: ${status}`,
    connection(0, "unavailable"),
    connection(2),
  ),
];
const IS_ACKNOWLEDGED = [...ASSIGNS, ...on(1, applies(0, update([1, 3]))), ...on(0, applies(1, ack([1, 3])))];
const COMMITS = on(0, broadcasts(commit([1, 4], [1, 3])), ...callback(update([1, 3]), "LDR_HEALED"));
const CONFIRMS_WRITES = [...IS_ACKNOWLEDGED.toSpliced(2, 0, ...on(1, sendsAck([1, 3], 0))), ...COMMITS];
const LEARNS_COMMIT = on(1, applies(0, commit([1, 4], [1, 3])));
const THIRD_REGISTERS = [
  ...IDLES,
  ...THIRD_JOINS,
  ...THIRD_FOLLOWS,
  ...on(0, ...registration(2, "LDR_HEALED")),
];

const STOPS = on(0, fsm("STOP_NODE", "LDR_HEALED", "STOPPED"));
const watchdog = (edit: (lines: readonly string[]) => readonly string[]): Script => [
  ...THIRD_JOINS,
  ...THIRD_FOLLOWS,
  ...on(
    2,
    fsm("FAIL_REGISTRATION_RSPN", "FOL_WAITING", "FOL_HEALING"),
    ...edit(restartsHealing("FOL_HEALING")),
  ),
];

/** Broker 2 heals and is killed, but none of its records reach its log. It restarts with the given LSN. */
const losesItsLines = (sequence: number): Script => [
  ...THIRD_REGISTERS,
  ...on(0, broadcasts(snapshot([1, 3], 0, 1)), applies(2, ack([1, 3])), broadcasts(commit([1, 4], [1, 3]))),
  ...on(0, ...callback(snapshot([1, 3], 0, 1), "LDR_HEALED"), connection(2, "unavailable")),
  ...restarts(2, sequence),
];

const losesSnapshot = (key: string): Script => [
  ...commitsUpdates(1),
  ...THIRD_REGISTERS,
  ...on(
    1,
    applies(0, snapshot([1, 5], 0, 1)).replace("primaryLeaseId = 1", `$& queues = ${queue("q0", key)}`),
    connection(0, "unavailable"),
  ),
  ...restarts(0, 5),
];

const STATE: Cases = {
  ...KILLED_AT_START,
  "recovers a commit for which its last quorum is too large": [
    "inconclusive",
    IS_ACKNOWLEDGED.slice(0, -1),
    IDLES,
    on(0, setsQuorum(3)),
    IDLES,
    restarts(0, 4),
  ],
  "recovers a record that it rejected": [
    "diverges",
    IS_ACKNOWLEDGED.slice(0, -1),
    on(1, notApplied(0)),
    restarts(1, 3),
  ],
  "recovers records of a term that it had left": [
    "inconclusive",
    TIMES_OUT,
    on(1, stateChange(["FOLLOWER", -1, 1], ["CANDIDATE", -1, 2])),
    losesUpdates(1, 1),
    restarts(1, 4),
  ],
  "loses the lines of a snapshot and its commit": ["conforms", losesItsLines(4)],
  "restarts with a record that nobody sent": ["diverges", losesItsLines(5)],
  "loses the lines of three updates": ["conforms", losesUpdates(1, 3), restarts(1, 8)],
  "restarts with more than three updates": ["diverges", losesUpdates(1, 3), restarts(1, 9)],
  "restarts without an update that it acknowledged": ["inconclusive", losesUpdates(1, 3), restarts(1, 6)],
  "loses the lines of eight records": ["conforms", losesUpdates(1, 4), restarts(1, 10)],
  "loses the lines of nine records": ["inconclusive", losesUpdates(1, 5), restarts(1, 11)],
  "loses nine records after a rollover": [
    "inconclusive",
    on(1, "Ledger: Rolling over from log with logId [AB]"),
    losesUpdates(1, 5),
    restarts(1, 11),
  ],
  "is killed before it writes a commit": ["inconclusive", IS_ACKNOWLEDGED, restarts(0, 3)],
  "is killed after it writes a commit": ["conforms", IS_ACKNOWLEDGED, restarts(0, 4)],
  "is killed before a commit is due": ["conforms", on(0, setsQuorum(3)), IS_ACKNOWLEDGED, restarts(0, 3)],
  "is killed before it writes a snapshot": ["inconclusive", THIRD_REGISTERS, restarts(0, 2)],
  "is killed before it writes a received record": [
    "inconclusive",
    CONFIRMS_WRITES,
    LEARNS_COMMIT,
    restarts(1, 3),
  ],
  "is killed after it writes a received record": ["conforms", CONFIRMS_WRITES, LEARNS_COMMIT, restarts(1, 4)],
  "is killed before it replaces a stopping primary": [
    "conforms",
    PRIMARY_STOPS.slice(0, -2),
    restarts(1, 2, 2),
  ],
  "is killed before it replaces a lost primary": [
    "inconclusive",
    PRIMARY_STOPS.slice(0, -3),
    on(1, connection(0, "unavailable"), fsm("RST_PRIMARY", "LDR_HEALED")),
    restarts(1, 2, 2),
  ],
  "loses power before it writes a commit": ["conforms", IS_ACKNOWLEDGED, restarts(0, 2)],
  "loses a record of an earlier process": ["conforms", restarts(1, 2), restarts(1, 1)],
  "loses the lines of its election": [
    "inconclusive",
    STEPS_DOWN,
    TIMES_OUT,
    election(0, 1, 2).slice(0, 5),
    restarts(0, 1, 2),
  ],
  "recovers a record of the term in which it stepped down": ["diverges", STEPS_DOWN, restarts(0, 3)],
  "loses lines after a harmless alarm": [
    "conforms",
    on(1, "ALARM [X] other"),
    IDLES,
    losesUpdates(1, 1),
    restarts(1, 4),
  ],
  "loses an update while another is uncommitted": ["inconclusive", ASSIGNS, restarts(0, 4)],
  "loses the line of a follower's connection": [
    "inconclusive",
    on(2, connection(0)),
    THIRD_FOLLOWS,
    on(2, IS_REGISTERED, applies(0, snapshot([1, 3], 0, 1))),
    restarts(0, 3),
  ],
  "recovers records of a term before its vote": [
    "inconclusive",
    TIMES_OUT,
    election(2, 1, 2).slice(0, 5),
    losesUpdates(1, 1),
    restarts(1, 4),
  ],
  "is killed with a peer that has just connected": [
    "conforms",
    on(0, connection(2)),
    restarts(2, 0, 0),
    restarts(0, 2),
  ],
  "loses the line of a snapshot with the assigned key": ["conforms", losesSnapshot("q0")],
  "loses the line of a snapshot with another key": ["diverges", losesSnapshot("other")],
  "ignores the deciding acknowledgement in its last line": [
    "diverges",
    IS_ACKNOWLEDGED.slice(0, -1),
    on(
      0,
      "Ledger: Ignoring cluster state record ack with LSN = [ electorTerm = 1 sequenceNumber = 3 ] from '[node1, 1]', as quorum of acks has already been reached.",
    ),
  ],
  "loses the lines of its registration": [
    "inconclusive",
    THIRD_JOINS,
    on(0, ...registration(2, "LDR_HEALED")),
    restarts(2, 0, 0),
  ],
  "logs further lines, but not its registration": [
    "diverges",
    THIRD_JOINS,
    on(0, ...registration(2, "LDR_HEALED")),
    on(2, connection(1)),
    restarts(2, 0, 0),
  ],
  "exits for another reason before it writes a commit": [
    "inconclusive",
    IS_ACKNOWLEDGED,
    on(0, "#EXIT Terminating with error 'STORAGE'"),
    restarts(0, 3),
  ],
  "loses the line of a connection that caused its snapshot": [
    "inconclusive",
    on(2, connection(0)),
    THIRD_FOLLOWS,
    on(1, applies(0, snapshot([1, 3], 0, 1))),
    restarts(0, 3),
  ],
  "loses 22 records": ["conforms", commitsUpdates(11), restarts(1, 2)],
  "loses lines and does not restart": ["inconclusive", losesUpdates(1, 1)],
  "loses lines and is killed again at its start": [
    "conforms",
    losesUpdates(1, 1),
    restarts(1, 4).slice(0, 2),
  ],
  "reads a record that nobody sent, and is killed": ["diverges", restarts(1, 3).slice(0, 2), restarts(1, 2)],
  "rejects a valid commit in its last lines": [
    "diverges",
    CONFIRMS_WRITES,
    LEARNS_COMMIT,
    on(1, notApplied(0)),
  ],
  "rejects its first snapshot in its last lines": [
    "diverges",
    THIRD_REGISTERS,
    on(0, broadcasts(snapshot([1, 3], 0, 1))),
    on(2, IS_REGISTERED, applies(0, snapshot([1, 3], 0, 1)), notApplied(0)),
  ],
  "ends with a snapshot that the leader did not log": [
    "inconclusive",
    CONFIRMS_WRITES,
    LEARNS_COMMIT,
    on(1, ...callback(update([1, 3]), "FOL_HEALED")),
    THIRD_REGISTERS,
    on(1, applies(0, snapshot([1, 5], 0, 7))),
    restarts(0, 5),
    restarts(1, 5),
  ],
  "exits without cause between two alarms": ["diverges", EXITS, on(0, "ALARM [X] other"), restarts(0, 2)],
  "exits without cause before another thread logs": ["diverges", EXITS, OPENS_CHANNEL],
  "has an unlogged record after its elector stopped": [
    "diverges",
    ASSIGNS,
    on(1, stateChange(["FOLLOWER", 0, 1], ["DORMANT", -1, 1], "STOPPED")),
    restarts(1, 3),
  ],
  "is killed after it loses a follower": ["conforms", DISCONNECTS, restarts(0, 2)],
  "loses lines and restarts before its peer notices": [
    "conforms",
    losesUpdates(1, 2).slice(0, -1),
    restarts(1, 6),
  ],
  "loses the line of its connection": [
    "inconclusive",
    losesItsLines(4).filter(([id]) => id === 0),
    restarts(2, 4),
  ],
  "loses the lines of a new term": [
    "inconclusive",
    STEPS_DOWN,
    election(0, 1, 2).filter(([id]) => id === 0),
    on(0, broadcasts(snapshot([2, 1], 0, 1))),
    restarts(1, 1, 2),
  ],
  "loses the line of an update that nobody received": ["inconclusive", restarts(0, 3)],
  "lacks its own update after a clean stop": [
    "diverges",
    losesUpdates(0, 1),
    STOPS,
    on(0, stateChange(["LEADER", 0, 1], ["DORMANT", -1, 1], "STOPPED")),
    restarts(0, 4),
  ],
  "loses the lines of its own update": ["inconclusive", losesUpdates(0, 1), restarts(0, 4)],
  "receives an update that is in neither the log nor the ledger of the leader": [
    "inconclusive",
    losesUpdates(0, 1),
    restarts(0, 2),
  ],
  "ends before its commit under a quorum of 2": ["conforms", on(0, setsQuorum(2)), ASSIGNS],
  "ends before its commit under a quorum of 1": [
    "inconclusive",
    on(0, setsQuorum(1)),
    ASSIGNS,
    OPENS_CHANNEL,
  ],
  "commits at once under a quorum of 1": ["conforms", on(0, setsQuorum(1)), ASSIGNS, COMMITS],
  "omits its commit under a quorum of 1": ["diverges", on(0, setsQuorum(1)), ASSIGNS, STOPS],
  "commits before it stops": ["conforms", IS_ACKNOWLEDGED, COMMITS, STOPS],
  "does not commit before it stops": ["diverges", IS_ACKNOWLEDGED, STOPS],
  "ends when its watchdog fires": ["conforms", watchdog((lines) => lines.slice(0, 1))],
  "ends while it restarts its healing": ["conforms", watchdog((lines) => lines.slice(0, 2))],
  "gets a command while it restarts": ["conforms", watchdog((lines) => lines.toSpliced(2, 0, setsQuorum(3)))],
  "ignores its watchdog": ["diverges", watchdog((lines) => [...lines.slice(0, 1), connection(1)])],
  "keeps a lost primary while it stops": ["conforms", keepsLostPrimary("E_UNAVAILABLE")],
  "keeps a lost primary while it is available": ["diverges", keepsLostPrimary("E_AVAILABLE")],
  "commits with a quorum": ["conforms", IS_ACKNOWLEDGED, COMMITS, STEPS_DOWN],
  "does not commit with a quorum": ["diverges", IS_ACKNOWLEDGED, STEPS_DOWN],
  "rejects a valid commit": [
    "diverges",
    IS_ACKNOWLEDGED,
    COMMITS,
    LEARNS_COMMIT,
    on(1, notApplied(0)),
    TIMES_OUT,
  ],
  "sends a new follower a snapshot": [
    "conforms",
    THIRD_REGISTERS,
    on(0, broadcasts(snapshot([1, 3], 0, 1))),
    STEPS_DOWN,
  ],
  "sends a new follower no snapshot": ["diverges", THIRD_REGISTERS, STEPS_DOWN],
  "does not register": ["diverges", THIRD_JOINS, on(2, follows(0, 1, 0)), THIRD_LOSES_LEADER],
  "is killed before its last lines reach the log": [
    "conforms",
    IS_ACKNOWLEDGED.slice(0, -1),
    LEARNS_COMMIT,
    on(1, ...callback(update([1, 3]), "FOL_HEALED"), "idle", "idle", "idle", connection(0, "unavailable")),
    restarts(0, 4),
  ],
  "replaces a stopping primary once": ["conforms", PRIMARY_STOPS, on(1, broadcasts(update([2, 4])))],
  "replaces a stopping primary twice": [
    "diverges",
    PRIMARY_STOPS,
    on(1, broadcasts(newPrimary([2, 4], 1, 2))),
  ],
  "drops a record while it has no leader": [
    "conforms",
    TIMES_OUT,
    ASSIGNS,
    on(0, broadcasts(update([1, 4]))),
    on(1, dropped(0), follows(0, 1), REGISTERS, applies(0, update([1, 4]))),
  ],
  "drops a record of its leader": ["diverges", ASSIGNS, on(1, dropped(0))],
  "drops a record that was never sent": ["diverges", TIMES_OUT, on(1, dropped(0))],
  "receives a record from just before the connection": [
    "conforms",
    IDLES,
    ASSIGNS,
    OPENS_CHANNEL,
    IDLES,
    THIRD_JOINS,
    on(2, dropped(0)),
  ],
  "receives that record twice": [
    "diverges",
    IDLES,
    ASSIGNS,
    OPENS_CHANNEL,
    IDLES,
    THIRD_JOINS,
    on(2, dropped(0), dropped(0)),
  ],
  "receives a record from long before the connection": [
    "diverges",
    ASSIGNS,
    IDLES,
    OPENS_CHANNEL,
    THIRD_JOINS,
    on(2, dropped(0)),
  ],
  "keeps an available primary": ["conforms", failover(0, AVAILABLE)],
  "replaces an available primary": ["diverges", failover(1, AVAILABLE)],
  "keeps a starting primary": ["diverges", failover(0, STARTING)],
  "forgets a status with its connection": ["conforms", on(1, AVAILABLE), RECONNECTS, failover(1)],
  "survives its replacement while starting": ["conforms", primaryWith("E_STARTING", "E_ACTIVE"), IS_REPLACED],
  "survives its replacement while passive": [
    "conforms",
    primaryWith("E_AVAILABLE", "E_PASSIVE"),
    IS_REPLACED,
  ],
  "survives its replacement while active": ["diverges", primaryWith("E_AVAILABLE", "E_ACTIVE"), IS_REPLACED],
  "exits at its replacement while active": [
    "NobodyDeposed",
    primaryWith("E_AVAILABLE", "E_ACTIVE"),
    IS_REPLACED,
    EXITS,
  ],
  "exits at its replacement before another thread logs": [
    "NobodyDeposed",
    primaryWith("E_AVAILABLE", "E_ACTIVE"),
    IS_REPLACED,
    EXITS,
    OPENS_CHANNEL,
  ],
  "exits at its replacement while starting": [
    "diverges",
    primaryWith("E_STARTING", "E_ACTIVE"),
    IS_REPLACED,
    EXITS,
  ],
  "ignores an update after an unacknowledged snapshot": [
    "conforms",
    CANNOT_ACKNOWLEDGE,
    on(
      2,
      "Ledger: Ignoring e_UPDATE record with LSN = [ electorTerm = 1 sequenceNumber = 4 ] from '[node0, 0]'",
    ),
  ],
  "accepts an update after an unacknowledged snapshot": [
    "diverges",
    CANNOT_ACKNOWLEDGE,
    on(2, applies(0, update([1, 4]))),
  ],
  "receives an acknowledgement that was not sent": [
    "diverges",
    CANNOT_ACKNOWLEDGE,
    on(0, applies(2, ack([1, 3]))),
  ],
};

test.each([
  ["broker/election", ELECTION],
  ["broker/state", STATE],
])(
  "%s accepts what brokers do under faults, and rejects similar wrong logs",
  { timeout: 600_000 },
  (project, cases) => {
    const { actual, expected } = checkScripts(project, HEALED, cases);
    expect(actual).toEqual(expected);
  },
);

const withQuorum = (node: number, quorum: number): Script =>
  HEALED.toSpliced(2 * node + 1, 0, ...on(node, `Elector Configuration: [ quorum = ${quorum} ]`));

const withLedgers = (term: number): Script => [
  ...STARTED.flatMap(([node, text]) =>
    text.includes("STARTED")
      ? on(node, ledgerAt([term, 4]), text.replace("new term: 0", "new term: 5"))
      : on(node, text),
  ),
  ...election(0, 1, 6),
];

test.each(["broker/election", "broker/state"])(
  "%s starts as each broker's log says",
  { timeout: 300_000 },
  (project) => {
    const ofElection = (verdict: string) => (project === "broker/state" ? "not validated" : verdict);
    const { actual, expected } = checkScripts(project, [], {
      "leads with its quorum": ["conforms", withQuorum(0, 2)],
      "leads without its quorum": ["diverges", withQuorum(0, 3)],
      "follows with a larger quorum": [
        "conforms",
        withQuorum(1, 99).toSpliced(1, 0, ...withQuorum(0, 0).slice(1, 2)),
      ],
      "starts with the term of its ledger": [ofElection("conforms"), withLedgers(5)],
      "starts with another term": [ofElection("diverges"), withLedgers(6)],
    });
    expect(actual).toEqual(expected);
  },
);
