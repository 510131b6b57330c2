import { describe, expect, test } from "vitest";
import { parsePatternTable } from "./patternTable.ts";

const tableOf = (pattern: string) => {
  const table = parsePatternTable({ [pattern]: "Vote" });
  if (typeof table === "string") throw new Error(table);
  return table;
};

const codesOf = (pattern: string, record: unknown): readonly string[] => {
  const table = tableOf(pattern);
  if (table.find(record) === undefined) return [table.findHiddenStep(record)?.code ?? "CFG095"];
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
  test("a whole message matches", () => {
    expect(codesOf("vote node={n}", `${header}vote node=a.`)).toEqual([]);
  });

  test("any other word is refused", () => {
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
  ...["pre-vote", "raft-vote", "vote-request", "vote't"].map((line) => ["vote", line] as const),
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

const tableWith = (rows: Readonly<Record<string, string | null>>, header?: string | readonly string[]) => {
  const table = parsePatternTable(rows, header);
  if (typeof table === "string") throw new Error(table);
  return table;
};

test.each<readonly [string, string, boolean]>([
  ["crane *", "10:00:00 INFO crane serviced", true],
  ["crane *", "10:00:00 INFO red leaves crane 1", false],
  ["health", "health check", false],
  ["DEBUG", "10:00:00 DEBUG vote", false],
  ["{_} {_}", "10:00:00 INFO foo bar", true],
  ["* done", "done and done", true],
  ["heartbeat", 'msg="heartbeat" msg="vote"', false],
])("whether the null row %s matches %s is %s", (pattern, line, matches) => {
  expect(tableWith({ [pattern]: null }).find(line) !== undefined).toBe(matches);
});

test("a star does not grow to reach the end, because another value would be read", () => {
  const table = tableWith({ "+down * {i}": "Down" });
  expect(table.find("+down a 1")?.match?.values).toEqual(["1"]);
  expect(table.find("+down a 1 @ b 2")).toBeUndefined();
});

test.each<readonly [Readonly<Record<string, string | null>>, string, string | undefined]>([
  [{ "vote {n}": "A", "*": null }, "vote a twice", "CFG122"],
  [{ "vote {n}": "A", "*": null }, "Vote", "CFG122"],
  [{ "vote {n}": "A", "{_} {_} twice": null }, "vote a twice", "CFG122"],
  [{ "* INFO *": null, "vote {n}": "A" }, "10:00:00 INFO vote a", "CFG122"],
  [{ "vote {n}": "A", "*": null }, "tick", undefined],
  [{ "vote {n}": "A", "vote {_} twice": null }, "vote a twice", undefined],
  [{ "rejected *": null, "vote {n}": "A" }, "rejected vote a", undefined],
])("with %j, skipping %s gives %s", (rows, line, code) => {
  const table = tableWith(rows);
  const skippedBy = table.rows[table.find(line)?.index ?? -1]?.pattern;
  expect(skippedBy).toBeDefined();
  expect(table.findHiddenStep(line, skippedBy)?.code).toBe(code);
});

describe("a declared header", () => {
  const table = tableWith({ "vote {n}": "Vote" }, ["<{@node}> ~{_}~", "{_}|{@run}|"]);

  test.each<readonly [unknown, readonly string[]]>([
    ["<n1> ~INFO~ vote a", ["<n1>", "INFO"]],
    ["17|r2|vote a", ["17", "r2"]],
    [{ log: "17|r2|vote a\n" }, ["17", "r2"]],
    ['17|r2|{"msg":"vote a"}', ["17", "r2"]],
  ])("is removed from %j", (record, values) => {
    const found = table.find(record);
    expect([found?.match?.values, found?.message.headerMatch?.values]).toEqual([["a"], values]);
  });

  test.each(["17|r2|rejected vote a", "17|r2|INFO vote a", "10:00:00 INFO vote a", "x 17|r2|vote a"])(
    "replaces the usual layouts, so that %s has no row",
    (line) => expect(table.find(line)).toBeUndefined(),
  );

  test("that reads only fields leaves the usual layouts", () => {
    expect(
      tableWith({ vote: "Vote" }, "{@time=ts}").find({ ts: 1, log: "10:00:00 INFO vote" }),
    ).toBeDefined();
  });

  test.each(["", "{@time} *", "{a", "{a}{b}"])("is refused if it is %j", (header) => {
    expect(parsePatternTable({ vote: "Vote" }, header)).toContain("is invalid");
  });
});
