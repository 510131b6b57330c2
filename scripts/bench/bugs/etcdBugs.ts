/** A bug to seed into etcd's Raft library, at the version in docs/example/etcd/go.mod. */
export interface EtcdBug {
  readonly id: number;
  readonly description: string;
  readonly file: string;
  /** Must occur exactly once in the file. */
  readonly search: string;
  /** `$&` stands for the matched text. */
  readonly replacement: string;
  /** The model to simulate, or "log" if only the library's own messages expose the bug. */
  readonly test: "Large" | "Five" | "log";
  /** The number of steps of the shortest known path that exposes the bug. */
  readonly shortest?: number;
}

export const ETCD_BUGS: readonly EtcdBug[] = [
  {
    id: 1,
    description: "the vote is not reset in a new term",
    file: "raft.go",
    search: "r.Vote = None",
    replacement: "",
    test: "Large",
    shortest: 24,
  },
  {
    id: 2,
    description: "the vote is lost in a restart",
    file: "raft.go",
    search: "r.Vote = state.GetVote()",
    replacement: "",
    test: "Large",
    shortest: 8,
  },
  {
    id: 3,
    description: "a voter compares only the last term of the logs",
    file: "log.go",
    search: " && their.index >= our.index",
    replacement: "",
    test: "Large",
    shortest: 43,
  },
  {
    id: 4,
    description: "a stale append truncates the entries after it",
    file: "log.go",
    search: "case ci == 0:",
    replacement: "$&\nl.append(a.entries...)",
    test: "Large",
    shortest: 43,
  },
  {
    id: 5,
    description: "a leader commits an entry of an older term by counting replicas",
    file: "log.go",
    search: " && l.matchTerm(at)",
    replacement: "",
    test: "Large",
    shortest: 65,
  },
  {
    id: 6,
    description: "match indexes survive a change of term",
    file: "raft.go",
    search: "Match:     0,",
    replacement: "Match: pr.Match,",
    test: "Large",
    shortest: 67,
  },
  {
    id: 7,
    description: "a leader counts an append response of an older term",
    file: "raft.go",
    search: "case m.GetTerm() < r.Term:",
    replacement: "case m.GetTerm() < r.Term && m.GetType() != pb.MsgAppResp:",
    test: "Large",
    shortest: 77,
  },
  {
    id: 8,
    description: "a voter compares only the last index of the logs",
    file: "log.go",
    search: "their.term > our.term || their.term == our.term && ",
    replacement: "",
    test: "Large",
    shortest: 63,
  },
  {
    id: 9,
    description: "a follower does not check the term of the previous entry",
    file: "log.go",
    search: "!l.matchTerm(a.prev)",
    replacement: "a.prev.index > l.lastIndex()",
    test: "Large",
    shortest: 56,
  },
  {
    id: 10,
    description: "a vote without a change of term is not persisted",
    file: "node.go",
    search: " && a.GetVote() == b.GetVote()",
    replacement: "",
    test: "Large",
    shortest: 28,
  },
  {
    id: 11,
    description: "a follower commits up to its last entry, not the last new entry",
    file: "log.go",
    search: "min(committed, lastnewi)",
    replacement: "min(committed, l.lastIndex())",
    test: "log",
  },
  {
    id: 12,
    description: "the commit quorum of four or more servers is one too small",
    file: "quorum/majority.go",
    search: "pos := n - (n/2 + 1)",
    replacement: "$&\nif n >= 4 { pos++ }",
    test: "Five",
    shortest: 53,
  },
];
