import * as fc from "fast-check";
import { describe, expect, test } from "vitest";
import { escapePattern } from "./parsePattern.ts";
import { parsePatternTable } from "./patternTable.ts";
import { ANYWHERE } from "./matchPattern.ts";

const tableOf = (...patterns: readonly string[]) => {
  const table = parsePatternTable(Object.fromEntries(patterns.map((pattern) => [pattern, "A"])));
  if (typeof table === "string") throw new Error(table);
  return table;
};

/** Returns the values of the first place where a pattern matches. wholeMessage.test.ts has the text around it. */
const match = (pattern: string, record: unknown) => {
  const table = tableOf(pattern);
  const { match: whole, error } = table.find(record) ?? {};
  try {
    return (
      error ??
      (whole ?? (typeof record === "string" ? table.rows[0]?.match(record, ANYWHERE) : undefined))?.values
    );
  } catch (thrown) {
    return thrown;
  }
};

test.each<readonly [string, string, readonly string[] | undefined]>([
  ["{s} leads term {t}", "10:00 INFO n1 leads  term 5.", ["n1", "5"]],
  ["{s} leads", "(10.0.0.1:80 leads)", ["10.0.0.1:80"]],
  ["to {a}", "to [::1]:80, again", ["[::1]:80"]],
  ["term {t}", "(term 5)", ["5"]],
  ["term {t}", "term 1,500", ["1,500"]],
  ["for {c} *", "for n1, at once", ["n1"]],
  ["for {c} *", "for n1", ["n1"]],
  ["+down * * {i}", "+down a   b c d", ["c"]],
  ["DELE * * *", "DELE a 250", undefined],
  ["locked {l}", "unlocked 1", undefined],
  ["*locked {l}", "unlocked 1", ["1"]],
  ["{j} fail", "j1 failover", undefined],
  ["用户{u}登录", "新用户ann登录了", ["ann"]],
  ["job {j}: failed", "job a:b: failed", ["a:b"]],
  ["task {t}.", "task a.b.c.", ["a.b.c"]],
  ["Worker-{w}:*: {t} done", "INFO:Worker-2:app.mail: e3-4 done", ["2", "e3-4"]],
  ["a={a},b={b}", "a=[1,b=2],b=3", ["[1,b=2]", "3"]],
  ["took {n}ms", "took 12ms", ["12"]],
  ["at {c}> closed", "<Conn at 0x7f> closed", ["0x7f"]],
  ["closed {c}", "closed <Conn at 0x7f>", ["<Conn at 0x7f>"]],
  ["user {u}", "user O'Brien left", ["O'Brien"]],
  ["user {u} left", String.raw`user "a \" left" left`, [String.raw`"a \" left"`]],
  ["user '{u}' left", "user 'a b' left", ["'a b'"]],
  ["[{n}] up", "[10:00] [node 1] up", ["[node 1]"]],
  ["q={q}", "q=['a]', 'b'] n=2", ["['a]', 'b']"]],
  ["r={r}", 'r=Some("a b") n=2', ['Some("a b")']],
  ["got {m}", "got Vote { term: 2 } now", ["Vote { term: 2 }"]],
  ["span{{u={u}}}: 2**{n}", 'span{u="a"}: 2*3', ['"a"', "3"]],
  ["{@time} * up", "12 [x] 2026-01-02 10:00:00,5 +0100 a up", ["2026-01-02 10:00:00,5 +0100"]],
  ...["[pool]-1", "Worker<2>:a", '"a".b', "fe80::", "1\u202f500"].map(
    (word) => ["is {x}", `is ${word} now`, [word]] as const,
  ),
  ["user '{u}'", "user 'O'Brien' left", ["'O'Brien'"]],
  ["client {c} * took it", "client bob took it", ["bob"]],
  ["term={t}", "prev.term=1 log-term=1 term=2", ["2"]],
  ["{c} got it", "INFO:root:ann got it", ["ann"]],
  ["taken {c=client}", "taken", []],
  ["*vote", "pre-vote", []],
  ...["|", ",", ";", ":", "/", "\t", " | ", ", "].flatMap((mark) =>
    ["in||5|1|ok", "in||5|"].map(
      (line) => ["in|{_}|{n}|*".replaceAll("|", mark), line.replaceAll("|", mark), ["", "5"]] as const,
    ),
  ),
  ["{_}|{n}|", "|5|", ["", "5"]],
  ["in|{n}|{_}", "in|5|", ["5", ""]],
  ["in\t{n}", "in\t\t5", ["5"]],
  ["from {a}-{b}", "from -5-3", ["-5", "3"]],
  ["in {d}/{f}", "in /tmp/a", ["/tmp", "a"]],
  ...[",", ";", "|", "&"].flatMap((mark) =>
    ["id={o}", "id={o} *", "id={o} done"].map(
      (pattern) => [pattern, `id=17${mark}try=1 done`, ["17"]] as const,
    ),
  ),
  ["order {o}", "order 17,try=1", ["17"]],
  ["by {c}", "by ann,pid=1", ["ann,pid=1"]],
  ["v={v} ok", "v=ann,ou=sales ok", ["ann,ou=sales"]],
  ["user={u}", "user=ann,try=1", ["ann"]],
  ["set|{v}", "set|a|b", ["a|b"]],
  ["id:{o}", "id:17,try:1", ["17"]],
  ["in|{o}", "in|17|1", ["17"]],
  ["in|{o}|", "in|17|1|", ["17"]],
  ["in;{o};", "in;17;1;", ["17"]],
  ...["cn=a,ou=b", "text/html;charset=utf8", "/a?b=1&c=2", "a:1,b:2", "P(1,y=2)", '"a,b=1"'].map(
    (word) => ["is: {x}", `is: ${word}`, [word]] as const,
  ),
  ["{@time} * up", "1234567890 20260101-10:00:00 2026-01-02 10:00:00 up", ["2026-01-02 10:00:00"]],
])("%s in %s", (pattern, line, values) => {
  expect(match(pattern, line)).toEqual(values);
});

test.each([
  ["took {n}.", "took 1.5 s"],
  ["sent {n},", "sent 1,500 bytes"],
  ["host {h}.*", "host db.local is up"],
])("%s does not cut the value in %s", (pattern, line) => {
  expect(String(match(pattern, line))).toContain("only a part");
});

test.each([
  ["in|{a}|{n}|*", "in||5|1|"],
  ["in|{a}*", "in||5"],
])("%s refuses the empty column in %s", (pattern, line) => {
  expect(String(match(pattern, line))).toContain("{a} is empty");
});

test.each<readonly [Record<string, string | null>, string, number]>([
  [{ "in|{_}|{n}": "A", "in||{n}": "B" }, "in||5", 1],
  [{ "in|{_}|{n}": "A", "*": null }, "in||5", 0],
  [{ vote: null, "pre-vote": "A" }, "pre-vote", 1],
])("of %j, %s matches row %i", (rows, line, index) => {
  const table = parsePatternTable(rows);
  expect(typeof table === "string" ? table : table.find(line)?.index).toBe(index);
});

test.each<readonly [unknown]>([
  [{ level: "info", event: "raft", msg: "n1 [x] votes" }],
  [{ fields: { message: "n1 [x] votes" } }],
  [{ "@mt": "{Node} [x] votes", "@m": "n1 [x] votes" }],
  [{ log: '{"ts":"a b","msg":"n1 [x] votes"}\n' }],
  [{ MESSAGE: [...Buffer.from("\x1b[1mn1\x1b[0m [x] votes")] }],
  ['ts=1 msg="n1 [x] votes" a=2'],
  ['[pod/a] {"message":"n1 [x] votes"}'],
])("matches the message of %j", (record) => {
  expect(match("{s} * votes", record)).toEqual(["n1"]);
});

test("the first row wins, and only a star matches a record without a message", () => {
  const table = tableOf("not done", "done", "*");
  const records = ["not done", "done", { error: "done" }, { MESSAGE: [{ toString: 1 }] }, 5];
  expect(records.map((record) => table.find(record)?.index)).toEqual([0, 1, 2, 2, 2]);
});

test.each([
  ["[INF] ", 0],
  [{ log: "[INF] \n" }, 0],
  ["[INF] tick", 1],
  ['[INF] msg="" op=lead', 1],
  ['level=info msg="" op=lead', 1],
  [{ op: "lead" }, 1],
  [{ msg: "", op: "lead" }, 1],
])("the empty row skips only a header: %j takes row %i", (record, index) => {
  const table = parsePatternTable({ "": null, "*": null }, "[INF]");
  expect(typeof table === "string" ? table : table.find(record)?.index).toBe(index);
});

test.each(["", " ", "a {b", "a } b", "{a}{b}", "404", "{a=b}", "a {b=@file:c}", "a".repeat(2001)])(
  "refuses pattern %#",
  (pattern) => {
    expect(parsePatternTable({ [pattern]: pattern === "" ? "A" : null })).toContain("is invalid");
  },
);

describe("for generated input", () => {
  test("an escaped text matches itself", async () => {
    const texts = fc
      .string({ unit: fc.constantFrom(...String.raw`a {}*\.$(["'é`.split("")) })
      .map((text) => `x${text}`);
    await fc.assert(
      fc.property(texts, (text) => match(escapePattern(text), `1 ${text} 2`) !== undefined),
      { seed: 1, numRuns: 500 },
    );
  });

  test("a match equals that of a regular expression that backtracks", async () => {
    const words = (...choices: readonly string[]) => fc.array(fc.constantFrom(...choices), { minLength: 1 });
    const sources: Record<string, string> = { "*": ".+?", "{x}": String.raw`(\S+)` };
    let matches = 0;
    await fc.assert(
      fc.property(words("a", "ab", "*", "{x}"), words("a", "ab", "b"), (parts, line) => {
        const pattern = [...parts.slice(0, 5), "b"];
        const source = pattern
          .map((part) => sources[part] ?? part)
          .join(" ")
          .replaceAll(/\.\+\? (?=[ab])/g, "(?:.+? )??");
        const expected = new RegExp(String.raw`\b${source}\b`).exec(line.join(" "))?.slice(1);
        matches += Number(expected !== undefined);
        expect(match(pattern.join(" "), line.join(" "))).toEqual(expected);
      }),
      { seed: 1, numRuns: 1000 },
    );
    expect(matches).toBeGreaterThan(100);
  });
});

// With quadratic work, each of these would take minutes.
describe("a long line", () => {
  test.each(["a", "a ", " ", "[", '"', "( ' ", "1", "A { a: "])("of %j does not match many stars", (unit) => {
    const line = `${unit.repeat(100_000 / unit.length)} end, now`;
    const table = tableOf(
      `${"a*".repeat(50)}end now`,
      `${"{x} * ".repeat(20)}end now`,
      "{x} end now",
      "{@time} end now",
    );
    expect(table.find(line)).toBeUndefined();
  });

  test("is refused if it would be read too often", () => {
    expect(String(match("a={x} end", `${"a=".repeat(5000)} no end`))).toContain("too many places");
  });
});
