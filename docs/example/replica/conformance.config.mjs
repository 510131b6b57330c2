export default {
  spec: "Replica.tla",
  cfg: "Replica.cfg",
  constants: (records) => ({ Follower: records.flatMap(({ peer }) => peer ?? []) }),
  start: (records) => ({ length: records[0].index }),
  definitions: String.raw`
    Sent(to, index) == \E m \in sent' \ sent : m.to = to /\ m.index = index
  `,
  lateEvents: true,
  maySkip: ["recovered"],
  fromLog: ({ msg, peer, index }) => {
    if (msg === "stored") return { action: "Store", args: { m: { to: peer, index } } };
    if (msg !== "sent") return null;
    return {
      action: "Send",
      where: { Sent: { to: peer, index } },
      args: { f: peer },
      silent: [{ action: "Write", times: [0, 3] }],
      late: 1,
    };
  },
};
