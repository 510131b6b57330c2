import { describe, expect, test } from "vitest";
import { parsePatternTable } from "./patternTable.ts";

const tableOf = (pattern: string) => {
  const table = parsePatternTable({ [pattern]: "Vote" });
  if (typeof table === "string") throw new Error(table);
  return table;
};

const codesOf = (pattern: string, record: unknown): readonly string[] => {
  const table = tableOf(pattern);
  expect(table.find(record)?.match, pattern).toBeDefined();
  return table.findDoubts(record).map(({ code }) => code);
};

describe.each([
  "",
  "10:00:01 INFO ",
  "2026-01-02T10:00:01.5Z INFO ",
  "2026-01-02 10:00:00,123 INFO [main] org.acme.Poll: ",
  "10:00:00.123 [pool-1-thread-2] WARN  org.acme.Poll - ",
  "2026-01-02 10:00:00 INFO  PollServer:42 - ",
  "2026-01-02 10:00:00,747 [myid:1] - INFO  [Peer[myid=1]/0:2181:Election@774] - ",
  "2026-01-02T10:00:00.123Z  INFO 41 --- [   main] o.a.Poll     : ",
  "[2026-01-02 10:00:00,123] INFO ",
  "INFO:root:",
  "2026-01-02 10:00:00,123 - poll - INFO - ",
  "2026-01-02 10:00:00.123 | INFO     | __main__:run:12 - ",
  "2026/01/02 10:00:00 ",
  "2026/01/02 10:00:00 main.go:12: ",
  "2026-01-02T10:00:00.123+0100\tinfo\tpoll\tpoll/main.go:12\t",
  "INFO[0003] ",
  "time=2026-01-02T10:00:00Z level=INFO msg=",
  "May  7 09:00:01 house desk[41]: ",
  "I0102 10:00:00.123456      41 poll.go:12] ",
  "2026-01-02T10:00:00.123456Z  INFO round{n=1}: poll::server: ",
  "[2026-01-02T10:00:00Z INFO  poll] ",
  "41:M 02 Jan 2026 10:00:00.123 * ",
  "2026-01-02 10:00:00.123 UTC [41] LOG:  ",
  "I, [2026-01-02T10:00:00.123456 #41]  INFO -- : ",
  "poll-1  | 1767348000.123 [info] ",
])("after the header %j", (header) => {
  test("a whole message gives no doubt", () => {
    expect(codesOf("vote node={n}", `${header}vote node=a.`)).toEqual([]);
  });

  test("any other word gives a doubt", () => {
    const words =
      "rejected ,rejected: ,[rejected] ,(rejected) ,FAILED ,Rejected - ,vote.rejected: ,VoteFailure - ,PreVote - ,[rejected] INFO ,[vote-denied] WARN ,raft.PreVote: ,[vote.timeout] ,error: ,409 ,db.local:80 ,0.250.1.2 ,[409] ,✗ ,!,ok=false ,[try 2 failed] ,java.io.IOException: ,pre.,拒绝";
    const unnoticed = words
      .split(",")
      .filter((word) => codesOf("vote now", `${header}${word}vote now`).length === 0);
    expect(unnoticed).toEqual([]);
  });
});

test.each<readonly [string, unknown]>([
  ["* vote {n} *", "rejected vote a twice"],
  ["vote {n}", "vote a (kafka.server.Poll)"],
  ["vote {n=node}", "level=info msg=vote node=a caller=a.go:1"],
  ["vote {n=node}", 'INFO\tvote\t{"node":"a","request":7}'],
  ["vote {n}", 'level=info msg="vote a" request=7 err=<nil>'],
  ["vote ok={ok}", { msg: "vote ok=true", request: 7, error: null }],
  ["vote", { msg: "vote", timeout: 500, term: 0, granted: 1, peers: ["a"] }],
  ["vote", { level: "error", msg: "vote" }],
  ["vote", "[2026-01-02T10:00:00Z] [error] vote"],
  ["vote", "ERROR:root:vote"],
  ["vote", "10:00:00 [main] ERROR org.acme.error.Poll - vote"],
  ["vote *", { msg: "vote", ok: false }],
])("%s reads enough of %j", (pattern, record) => {
  expect(codesOf(pattern, record)).toEqual([]);
});

test.each<readonly [string, unknown]>([
  ["vote node={n}", "10:00:00 WARN rejected vote node=a"],
  ["vote node={n}", "vote node=a ok=false try=2"],
  ["vote node={n}", "vote node=a, but {too} late"],
  ["vote node={n}", "vote node=a 409"],
  ["vote node={n}", "vote node=a -"],
  ["vote node={n}", `${"no ".repeat(99)}vote node=a${" no".repeat(99)}`],
  ["{@time} vote", "2026-01-02 10:00:00 vote: denied"],
  ["{n} voted", "INFO ann never voted"],
  ["vote {n=node}", "vote: denied node=a"],
  ["vote", { msg: "cannot vote" }],
  ["vote", { msg: "vote", "error.message": "late" }],
  ["vote", { msg: "vote", stack_trace: "at Poll" }],
  ["vote", { msg: "vote", granted: "false" }],
  ["vote", { msg: "vote", event: "vote_rejected" }],
  ["vote", { msg: "vote", attr: { granted: false } }],
  ["vote", 'level=info msg="vote" err="too late"'],
  ["vote {n}", 'level=info msg="vote a" rejected'],
  ["vote {n}", 'level=info not counted msg="vote a"'],
  ["vote {n}", 'level=info msg="vote a" level=info msg="vote b"'],
  ...["errorMessage", "thrown", "statusCode", "http.status_code"].map(
    (key) => ["vote", { msg: "vote", [key]: 500 }] as const,
  ),
  ...[
    { granted: 0 },
    { granted: "no" },
    { rejected: 1 },
    { reject_reason: "old" },
    { errno: 104 },
    { message: "too late" },
    { a: { b: { c: [{ ok: false }] } } },
  ].map((fields) => ["vote", { msg: "vote", ...fields }] as const),
  ["vote", { msg: "vote", reason: "Timeout" }],
  ["node {n}", "raft-node 1"],
  ["leads shard", "leads shard-a"],
  ["vote", 'INFO\tvote\t{"status":409}'],
  ["vote", 'dropped {"msg":"vote"}'],
])("%s leaves a part of %j unread", (pattern, record) => {
  expect(codesOf(pattern, record)).toEqual(["CFG123"]);
});

// With quadratic or exponential work, each of these would take minutes.
test.each(["[", "[] ", "1 ", "1", " ", "- ", "a.", "Aa", "a=[ ", 'a=" ', " (a.a", "10:00:00 ", "[1]:-"])(
  "reads a long line of %j",
  (unit) => {
    const text = unit.repeat(200_000 / unit.length);
    for (const header of ["", "INFO "])
      expect(codesOf("vote", `${header}${text} no vote ${text}`)).toEqual(["CFG123"]);
  },
);
