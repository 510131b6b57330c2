import etcd from "./conformance.config.mjs";

/** Maps the events that the library logs when it is built with the with_tla tag to actions of its spec. */
const STEPS = {
  BecomeCandidate: ({ i }) => ({ action: "Timeout", args: { i } }),
  BecomeLeader: ({ i }) => ({ action: "BecomeLeader", args: { i } }),
  Replicate: ({ i }) => ({ action: "ClientRequest", args: { i } }),
  Commit: ({ i }) => ({ action: "AdvanceCommitIndex", args: { i } }),
  ChangeConf: ({ i, prop }) => {
    const [{ action, nid: j }] = prop.cc.changes;
    return { action: action === "RemoveServer" ? "DeleteServer" : action, args: { i, j } };
  },
  // Up to term 1, a server is only bootstrapping the cluster, which the spec does not describe.
  ApplyConfChange: ({ i, term }) => term > 1 && { action: "ApplySimpleConfChange", args: { i } },
  Ready: ({ i }) => ({ action: "Ready", args: { i } }),
  SendRequestVoteRequest: ({ i, j }) => ({ action: "RequestVote", args: { i, j } }),
  // A response to another server is part of the step that receives the request.
  SendRequestVoteResponse: ({ i, j }) => i === j && { action: "RequestVote", args: { i, j } },
  SendAppendEntriesResponse: ({ i, j }) => i === j && { action: "AppendEntriesToSelf", args: { i } },
  SendAppendEntriesRequest: ({ i, j, msg: { type, index, entries } }) =>
    type === "MsgHeartbeat"
      ? { action: "Heartbeat", args: { i, j } }
      : { action: "AppendEntries", args: { i, j, range: [index + 1, index + 1 + entries] } },
};

/** Converts a logged message to the fields that it determines in the spec's message. */
const partsOf = (name, { type, from, to, term, index, logTerm, entries, commit, reject }) => {
  const parts = { mtype: name.replace("Receive", ""), msource: from, mdest: to, mterm: term };
  const isHeartbeat = type.startsWith("MsgHeartbeat");
  if (type === "MsgVote") Object.assign(parts, { mlastLogIndex: index, mlastLogTerm: logTerm });
  if (type === "MsgVoteResp") parts.mvoteGranted = !reject;
  if (type.startsWith("MsgApp") || isHeartbeat) parts.msubtype = isHeartbeat ? "heartbeat" : "app";
  if (type === "MsgApp")
    Object.assign(parts, {
      mprevLogIndex: index,
      mprevLogTerm: logTerm,
      mentries: { "#size": entries },
      mcommitIndex: Math.min(commit, index + entries),
    });
  if (type === "MsgHeartbeat") parts.mcommitIndex = commit;
  if (type === "MsgAppResp")
    Object.assign(parts, { msuccess: !reject, ...(!reject && { mmatchIndex: index }) });
  return { "#at": Object.entries(parts) };
};

export const handling = (maxPreparations) => [
  { action: "Prepare", args: { m: "m" }, times: [0, maxPreparations] },
  "Finish",
];

export default {
  spec: "Log.tla",
  cfg: "Log.cfg",
  libraries: etcd.libraries,
  // Each log has a whole cluster.
  merge: false,
  // Before it responds to a message, the spec may take one step to become a follower, and one to append
  // entries. If the entries overlap the log, it also takes a step for each entry that it removes.
  // A step can repeat at most 100 times, so a run that removes more entries at once diverges.
  compose: {
    Handle: handling(2),
    HandleOverlap: handling(100),
    // The step that handles a message may already have made the server a follower.
    Follow: [{ action: "StepDownToFollower", args: { i: "i" }, times: [0, 1] }],
  },
  maySkip: ({ name }) => name === "InitState" || name in STEPS,
  fromLog: ({ name, nid: i, state, role, log, msg, prop }) => {
    // The library does not log restarts, so log/main.go adds this event.
    if (name === "Restart") return { action: name, args: { i } };
    const of = (value) => ({ "#at": [[i, value]] });
    if (name === "BecomeFollower") return { action: "Follow", args: { i }, state: { state: of(role) } };
    const shown = { currentTerm: of(state.term), commitIndex: of(state.commit), state: of(role) };
    if (name.startsWith("Receive"))
      return {
        action: msg.entries > 0 && msg.index < log ? "HandleOverlap" : "Handle",
        args: { m: partsOf(name, msg) },
        before: { ...shown, votedFor: of(state.vote), log: of({ "#size": log }) },
      };
    const step = STEPS[name]?.({ i, j: msg?.to, term: state.term, msg, prop });
    return step && { ...step, state: shown };
  },
};
