/** A spec, and the vocabulary of an application that implements it. */
export interface Subject {
  /** The path from the root of the repository. The spec must be a single file. */
  readonly file: string;
  /** The constants of a cfg with `Init` and `Next`. By default, the cfg is the one next to the spec. */
  readonly constants?: string;
  /** The message for each action, preferably a noun and a verb. Only the clock's action has none. */
  readonly messages: Readonly<Record<string, string>>;
  /** The application's word for a parameter. The default is the parameter's name. */
  readonly nouns?: Readonly<Record<string, string>>;
  readonly nodes?: {
    readonly noun: string;
    readonly ids: readonly (string | number)[];
    /** The variables that are functions of the node. */
    readonly variables?: readonly string[];
    /** Whether the ids are a constant whose elements the spec treats alike, so that a log may use others. */
    readonly isRenamable?: boolean;
  };
  /** The value for which an application may write `null`. */
  readonly none?: string;
  /** A variable that every record shows, and the unlogged action that only increments it. */
  readonly clock?: { readonly variable: string; readonly action: string };
  /** Variables that no process could log, such as the network. */
  readonly unlogged?: readonly string[];
  /** What one run is, if runs are so short that every log has several. */
  readonly run?: string;
}

type Subjects = Readonly<Record<string, Subject>>;

const OWN = "scripts/bench/proposals/specs";

/** Specs that were available while `init --log` was written. */
const DEVELOPMENT: Subjects = {
  lock: {
    file: "docs/example/Lock.tla",
    messages: { Acquire: "lock acquired", Wait: "client waiting", Release: "lock released" },
    nouns: { c: "client" },
    nodes: { noun: "client", ids: ["c1", "c2", "c3"], isRenamable: true },
    none: "Nobody",
  },
  desk: {
    file: "docs/example/desk/Desk.tla",
    messages: { Join: "customer joined", Serve: "customer served", Close: "desk closed" },
    nouns: { c: "customer" },
    nodes: { noun: "customer", ids: ["Ann", "Bob", "Cid"], isRenamable: true },
    run: "desk",
  },
  jobs: {
    file: "docs/example/jobs/Jobs.tla",
    constants: "Jobs = {1, 2, 3, 4, 5, 6} Workers = {w1, w2, w3} None = None",
    messages: {
      Submit: "job submitted",
      Take: "job taken",
      Finish: "job finished",
      Crash: "worker crashed",
      Ask: "client asked",
    },
    nouns: { j: "job", w: "worker" },
    nodes: { noun: "worker", ids: ["w1", "w2", "w3"], variables: ["running"], isRenamable: true },
    none: "None",
  },
  mail: {
    file: "docs/example/mail/Mail.tla",
    constants: "",
    messages: {
      Post: "letter posted",
      Lose: "letter lost",
      Deliver: "letter delivered",
      Read: "letter read",
    },
    nouns: { id: "letter" },
  },
  order: {
    file: "docs/example/orders/Order.tla",
    messages: {
      Create: "order created",
      Pay: "order paid",
      Ship: "order shipped",
      Cancel: "order canceled",
      Refund: "payment refunded",
    },
    run: "order",
  },
  replica: {
    file: "docs/example/replica/Replica.tla",
    constants: "Follower = {f1, f2}",
    messages: { Write: "entry written", Send: "entries sent", Store: "entries stored" },
    nouns: { f: "follower", m: "request" },
    nodes: { noun: "follower", ids: ["f1", "f2"], variables: ["stored"], isRenamable: true },
    unlogged: ["sent"],
  },
  failover: {
    file: "docs/example/valkey/Failover.tla",
    constants: "",
    messages: {
      Isolate: "node isolated",
      Write: "key written",
      Replicate: "key replicated",
      Promote: "replica promoted",
    },
    nouns: { n: "node" },
    run: "shard",
  },
  queue: {
    file: "languages/BoundedQueue.tla",
    messages: { Put: "item put", Take: "item taken" },
  },
  tanks: {
    file: "languages/Tanks.tla",
    messages: { Fill: "tank filled", Spill: "tank spilled", Leak: "tank leaking" },
    nouns: { t: "tank", by: "amount" },
    nodes: { noun: "tank", ids: ["a", "b"], variables: ["level"] },
    unlogged: ["last"],
  },
  commit: {
    file: "scripts/bench/Commit.tla",
    constants: "Participant = {p1, p2, p3}",
    messages: {
      Prepare: "participant prepared",
      Hear: "vote heard",
      Decide: "outcome decided",
      Learn: "outcome learned",
    },
    nouns: { p: "participant", how: "outcome" },
    nodes: { noun: "participant", ids: ["p1", "p2", "p3"], variables: ["phase"], isRenamable: true },
    unlogged: ["sent"],
    run: "transaction",
  },
  depot: {
    file: "scripts/bench/Depot.tla",
    messages: {
      Deliver: "parcel delivered",
      Lock: "shelf locked",
      Take: "parcel taken",
      Unlock: "shelf unlocked",
      Drop: "parcel dropped",
    },
    nouns: { c: "courier", n: "size" },
    nodes: { noun: "courier", ids: ["ann", "bob", "cyd"], variables: ["hands"], isRenamable: true },
    none: "Nobody",
  },
  relay: {
    file: "scripts/bench/Relay.tla",
    messages: {
      Work: "process working",
      Send: "letter sent",
      Receive: "letter received",
      Take: "key taken",
      Return: "key returned",
    },
    nouns: { p: "process", q: "peer" },
    nodes: { noun: "process", ids: ["p1", "p2"], variables: ["count"], isRenamable: true },
    unlogged: ["mail"],
  },
  parcels: {
    file: "harness/replay/random/fixtures/Parcels.tla",
    constants: "Depot = {D1, D2, D3} Most = 2",
    messages: { Give: "parcel given", Carry: "load carried", Seal: "depot sealed", Empty: "depot emptied" },
    nouns: { d: "depot", e: "destination" },
    nodes: { noun: "depot", ids: ["D1", "D2", "D3"], variables: ["given"], isRenamable: true },
  },
  vault: {
    file: "harness/cli/commands/replay/fixtures/Vault.tla",
    constants: "",
    messages: { Send: "deposit sent", Book: "deposit booked", Charge: "fee charged", Toggle: "lock toggled" },
    nouns: { m: "deposit" },
  },
  valve: {
    file: "harness/check/mutate/fixtures/Valve.tla",
    messages: { Turn: "valve turned", Fill: "tank filled", Note: "label noted" },
    nouns: { n: "amount", x: "label" },
  },
  election: {
    file: `${OWN}/Election.tla`,
    constants: "Server = {s1, s2, s3} Nil = Nil",
    messages: {
      StartElection: "starting a new election",
      GrantVote: "vote granted",
      BecomeLeader: "became the leader",
      StepDown: "leader stepping down",
    },
    nouns: { i: "node", j: "candidate" },
    nodes: {
      noun: "node",
      ids: ["s1", "s2", "s3"],
      variables: ["currentTerm", "role", "votedFor"],
      isRenamable: true,
    },
    none: "Nil",
  },
  lease: {
    file: `${OWN}/Lease.tla`,
    constants: "Node = {n1, n2} None = None Duration = 3",
    messages: {
      Grant: "lease granted",
      Renew: "lease renewed",
      Revoke: "lease revoked",
      Expire: "lease expired",
    },
    nouns: { n: "node" },
    nodes: { noun: "node", ids: ["n1", "n2"], isRenamable: true },
    none: "None",
    clock: { variable: "now", action: "Tick" },
  },
  breaker: {
    file: `${OWN}/Breaker.tla`,
    constants: "Threshold = 2 Pause = 5",
    messages: {
      Succeed: "call succeeded",
      Fail: "call failed",
      Trip: "breaker tripped",
      Probe: "breaker probing",
    },
    clock: { variable: "clock", action: "Tick" },
  },
  bank: {
    file: "docs/example/quint/bank.qnt",
    messages: { transfer: "funds transferred", freeze: "bank frozen" },
    nouns: { src: "source", dst: "destination" },
    nodes: { noun: "account", ids: [1, 2], variables: ["balance"] },
    run: "bank",
  },
  inventory: {
    file: `${OWN}/inventory.qnt`,
    messages: { restock: "product restocked", reserve: "goods reserved", ship: "goods shipped" },
    nouns: { p: "product" },
    nodes: { noun: "product", ids: ["bolt", "nut", "washer"], variables: ["stock", "reserved"] },
  },
};

/** Specs that were chosen after `init --log` was finished. */
const HELD_OUT: Subjects = {
  rollout: {
    file: `${OWN}/Rollout.tla`,
    constants: "Machine = {m1, m2, m3}",
    messages: {
      Publish: "release published",
      Drain: "instance drained",
      Install: "package installed",
      PassProbe: "instance back in rotation",
      FailProbe: "readiness check failed",
    },
    nouns: { m: "instance" },
    nodes: { noun: "instance", ids: ["m1", "m2", "m3"], variables: ["fleet"], isRenamable: true },
  },
  stealing: {
    file: `${OWN}/WorkStealing.tla`,
    constants: "Executor = {e1, e2, e3} Capacity = 3",
    messages: { Push: "task queued", Pop: "task started", Steal: "task stolen" },
    nouns: { e: "executor", v: "victim" },
    nodes: { noun: "executor", ids: ["e1", "e2", "e3"], variables: ["deque"], isRenamable: true },
  },
  gossip: {
    file: `${OWN}/Gossip.tla`,
    constants: "Agent = {a1, a2, a3}",
    messages: {
      Edit: "config edited",
      Announce: "update sent",
      Adopt: "update applied",
      Discard: "ignoring stale update",
    },
    nouns: { a: "agent", b: "peer", m: "update" },
    nodes: { noun: "agent", ids: ["a1", "a2", "a3"], variables: ["revision"], isRenamable: true },
    unlogged: ["network"],
  },
  buffers: {
    file: `${OWN}/BufferPool.tla`,
    constants: "Page = {10, 11, 12, 13} Frames = 2",
    messages: {
      Fetch: "page pinned",
      Unpin: "page unpinned",
      WriteBack: "page flushed",
      Evict: "page evicted",
    },
    nouns: { p: "page", wrote: "modified" },
    nodes: { noun: "page", ids: [10, 11, 12, 13], variables: ["pinCount", "dirty"] },
  },
  optimistic: {
    file: `${OWN}/Optimistic.tla`,
    constants: "Session = {s1, s2, s3}",
    messages: {
      load: "row loaded",
      cas: "update attempted",
      backoff: "retrying after conflict",
      reply: "response sent",
    },
    nouns: { self: "session" },
    nodes: { noun: "session", ids: ["s1", "s2", "s3"], variables: ["pc", "snapshot"], isRenamable: true },
  },
};

/** Each group has its own figures. */
export const GROUPS: Readonly<Record<string, Subjects>> = { development: DEVELOPMENT, "held-out": HELD_OUT };
