// Parses the lines of a server's log. It knows nothing about the spec.

/**
 * A log line, with the fields that its shape in KINDS names.
 * @typedef {{ kind: string, at: number, thread: string, file: string, line: number } & Record<string, any>} Line
 */

const TIME = String.raw`^(?<time>\d{4}-\d\d-\d\d \d\d:\d\d:\d\d,\d{3})`;
const LAYOUTS = [
  // slf4j-simple, as servers.mjs configures it
  String.raw`${TIME} \[(?<thread>.*?)\] [A-Z]+ \S+ - (?<message>.*)`,
  // ZooKeeper's conf/logback.xml
  String.raw`${TIME} \[myid:\d*\] - [A-Z]+ +\[(?<thread>.*?):[\w.$]+@\d+\] - (?<message>.*)`,
].map((layout) => new RegExp(layout));

const hex = (text) => Number.parseInt(text, 16);
const SERVER = ["\\d+", (id) => `s${id}`];
const STATE = ["LOOKING|FOLLOWING|LEADING|looking|following|leading", (text) => text.toUpperCase()];

/** The pattern and the conversion of each field. A zxid becomes [epoch, counter]. */
const FIELDS = {
  self: SERVER,
  peer: SERVER,
  leader: SERVER,
  round: ["[0-9a-f]{1,8}|f{16}", (text) => Number(BigInt.asIntN(64, BigInt(`0x${text}`)))],
  epoch: ["[0-9a-f]{1,8}", hex],
  state: STATE,
  peerState: STATE,
  zxid: ["[0-9a-f]{1,16}", (text) => [hex(text.slice(0, -8) || "0"), hex(text.slice(-8))]],
  phase: ["discovery|synchronization(?: - (?:diff|trunc|snap))?|broadcast", String],
  supporters: [String.raw`[\[\]\d, ]+`, (text) => [...new Set(text.match(/\d+/g))].map(SERVER[1])],
  session: ["[0-9a-f]+", String],
  cxid: ["[0-9a-f]+", String],
  type: [String.raw`-?\d+|unknown`, String],
  packet: [
    "UNKNOWN17|DIFF|TRUNC|SNAP|NEWLEADER|UPTODATE|PROPOSAL|ACK|COMMIT|PING|REQUEST|REVALIDATE|SYNC",
    (name) => (name === "UNKNOWN17" ? "LEADERINFO" : name),
  ],
};

const compile = (shape) => {
  const pattern = shape
    .replaceAll(/[.()]/g, "\\$&")
    .replaceAll("*", ".*")
    .replaceAll(/\{(\w+)\}/g, (_, name) => `(?<${name}>${FIELDS[name][0]})`);
  return new RegExp(`^${pattern}$`);
};

const REQUEST = ":: sessionid:0x{session} type:* cxid:0x{cxid} zxid:0x{zxid} txntype:{type} *";

/** For each kind of line, how its message starts, and the shapes that the rest may have. */
const KINDS = Object.entries({
  start: ["Starting quorum peer,", " myid={self}"],
  state: ["Peer state changed", ": {state}", ": {state} - {phase}"],
  election: ["New election", ". My id = {self}, proposed zxid=0x{zxid}"],
  vote: [
    "Sending Notification",
    ": {leader} (n.leader), 0x{zxid} (n.zxid), 0x{round} (n.round), {peer} (recipient), {self} (myid), 0x{epoch} (n.peerEpoch)",
    ": {leader} (n.leader), 0x{epoch} (n.peerEpoch), 0x{zxid} (n.zxid), 0x{round} (n.round), {peer} (recipient), {self} (myid)",
  ],
  notification: [
    "Notification:",
    " my state:{state}; n.sid:{peer}, n.state:{peerState}, n.leader:{leader}, n.round:0x{round}, n.peerEpoch:0x{epoch}, n.zxid:0x{zxid}, message format *",
  ],
  reply: [
    "Sending new notification",
    ". My id ={self} recipient={peer} zxid=0x{zxid} leader={leader} config *",
  ],
  compare: ["id:", " {leader}, proposed id: *, zxid: 0x{zxid}, proposed zxid: *"],
  count: [
    "Adding vote",
    ": from={peer}, proposed leader={leader}, proposed zxid=0x{zxid}, proposed election epoch=0x{round}",
  ],
  oldRound: ["Notification election epoch", " is smaller than logicalclock. n.electionEpoch = 0x{round}, *"],
  notFollowing: ["Oracle indicates", " not to follow"],
  elected: [
    "About to leave FLE",
    " instance: leader={leader}, zxid=0x{zxid}, my id={self}, my state={state}",
  ],
  connected: ["Successfully connected to leader", ", using address: *"],
  followerInfo: ["Follower sid", ": {peer} : info : *"],
  sync: ["Synchronizing with Learner", " sid: {peer} maxCommittedLog=* peerLastZxid=0x{zxid}"],
  synced: ["Sending NEWLEADER", " message to {peer}"],
  syncAck: ["Received NEWLEADER-ACK", " message from {peer}"],
  quorum: ["Have quorum of supporters", ", sids: {supporters}; starting up * zxid: 0x{zxid}"],
  sendDIFF: ["Sending DIFF", " zxid=0x{zxid} *"],
  sendTRUNC: ["Sending TRUNC", " zxid=0x{zxid} *", " to follower zxidToSend=0x{zxid} *"],
  applyDIFF: ["Getting a diff", " from the leader 0x{zxid}"],
  applyTRUNC: ["Truncating log", " to get in sync with the leader 0x{zxid}"],
  applySNAP: ["Getting a snapshot", " from leader 0x{zxid}"],
  loaded: ["Snapshot loaded", " in * highest zxid is 0x{zxid}, *"],
  propose: ["Proposing", REQUEST],
  commit: ["Committing request", REQUEST],
  countAck: ["Ack zxid", ": 0x{zxid}"],
  read: ["i ", "{packet} {zxid} *"],
  write: ["o ", "{packet} {zxid} *"],
}).map(([kind, [start, ...rests]]) => ({ kind, start, shapes: rests.map((rest) => compile(start + rest)) }));

/**
 * Returns null for text without a header, such as a stack trace. A message that is not in KINDS has the
 * kind "other": it only shows how far its thread has come.
 * @param {unknown} record
 */
export function parseLine(record) {
  const text = String(record);
  const header = LAYOUTS.map((layout) => layout.exec(text)).find(Boolean)?.groups;
  if (!header) {
    if (KINDS.some(({ start }) => text.includes(` - ${start}`))) throw new Error(`unknown layout: ${text}`);
    return null;
  }
  const { time, thread, message } = header;
  const at = Date.parse(`${time.replace(" ", "T").replace(",", ".")}Z`);
  if (Number.isNaN(at)) throw new Error(`invalid time: ${time}`);
  const known = KINDS.find(({ start }) => message.startsWith(start));
  if (!known) return { kind: "other", at, thread };
  const match = known.shapes.map((shape) => shape.exec(message.trimEnd())).find(Boolean);
  if (!match) throw new Error(`unknown shape of a line that starts with "${known.start}": ${message}`);
  const fields = Object.entries(match.groups ?? {}).map(([name, value]) => [name, FIELDS[name][1](value)]);
  return { kind: known.kind, at, thread, ...Object.fromEntries(fields) };
}
