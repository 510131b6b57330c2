import fc from "fast-check";
import { expect, test } from "vitest";
import { quoteSource } from "../../format/sourceLine.ts";
import type { Problem } from "../../problem.ts";
import { MAX_LINES_OF_ROW, withSample, type SampledLine } from "./lineSample.ts";
import { isUnchecked } from "./parsePattern.ts";
import { parsePatternTable } from "./patternTable.ts";
import { adviseRows } from "./rowAdvice.ts";

type Rows = Readonly<Record<string, string | null>>;

/** Reads records as a check does. Each reading is an action with its values, or the code of a doubt. */
const read = (rows: Rows, records: readonly unknown[]) => {
  const parsed = parsePatternTable(rows);
  if (typeof parsed === "string") throw new Error(parsed);
  const sample: SampledLine[] = [];
  const table = withSample(parsed, sample);
  const warnings = new Map<string, Problem>();
  const readings = records.map((record) => {
    const found = table.find(record);
    const row = table.rows[found?.index ?? -1];
    const [doubt] = row ? table.findDoubts(record) : [];
    const similar = row === undefined || row.pattern === "*" ? table.findSimilar(record) : undefined;
    const warning = doubt ? { code: doubt.code, ...doubt.describe(), about: [row?.pattern ?? ""] } : similar;
    const key = warning?.about?.[0] ?? warning?.message ?? "";
    const source = quoteSource(typeof record === "string" ? record : JSON.stringify(record));
    if (warning && !warnings.has(key)) warnings.set(key, { ...warning, source });
    const values = found?.match?.values.filter(
      (_, index) => !isUnchecked(row?.placeholders[index] ?? { targets: [] }),
    );
    return warning?.code ?? (row?.action ? `${row.action}(${values?.join()})` : "skipped");
  });
  const advised = adviseRows([...warnings.values()], parsed, sample, Object.values(rows).includes(null));
  return { readings, warnings: advised, patterns: advised.find(({ patterns }) => patterns)?.patterns };
};

const rowsIn = ({ repair = "" }: Problem): readonly (readonly [string, string | null])[] =>
  [...repair.matchAll(/("(?:[^"\\]|\\.)*"): (null|"\w+") to /g)].map(([, pattern = "", action = ""]) => [
    JSON.parse(pattern) as string,
    JSON.parse(action) as string | null,
  ]);

const suggestedFor = (rows: Rows, ...records: readonly unknown[]) =>
  read(rows, records).warnings.flatMap(rowsIn);

const DOORS: Rows = { "locked {d}": "Lock", "unlocked {d}": "Unlock" };

const HEADERS: readonly ((n: number) => string)[] = [
  (n) => `[${n}] 2026/05/${10 + (n % 18)} 07:15:${10 + (n % 50)}.100200 [INF] `,
  (n) => `<${n}a> ${["Mon May", "Tue Jun", "Fri Oct"][n % 3]} ${1 + (n % 28)} 07:15:01 2026 doors `,
  (n) => `[2027-01-03 10:00:01,001] INFO:doors:Worker-${n}:`,
  (n) => `10:00:01 Porter ${(n * 2_654_435_761).toString(16)}0: `,
  (n) => `10:00:01 INFO doors {site=${n}} v1.${n} * `,
];

const TRAILERS: readonly ((n: number) => string)[] = [
  () => "",
  (n) => ` in ${n}ms`,
  (n) => ` in ${n}ms after waiting`,
  (n) => ` (request=${n}f, from 10.0.0.${n % 250}:80)`,
];

test("the suggested table settles the doubts of other logs too, and keeps a denied step in doubt", () => {
  const line = fc.record({
    verb: fc.constantFrom("locked", "unlocked"),
    door: fc.constantFrom("d1", "d2", "front"),
    trailer: fc.constantFrom(...TRAILERS),
    denial: fc.constantFrom("", "", "", "not ", "rejected "),
  });
  fc.assert(
    fc.property(
      fc.constantFrom(...HEADERS),
      fc.array(line, { minLength: 1 }),
      fc.nat(9999),
      (header, lines, n) => {
        const print = (seed: number): readonly string[] =>
          lines.map(({ verb, door, trailer, denial }, index) => {
            const number = seed + 7 * index + 1;
            return `${header(number)}${denial}${verb} ${door}${trailer(number)}`;
          });
        const { readings } = read(read(DOORS, print(n)).patterns ?? DOORS, print(n + 101));
        expect(readings).toEqual(
          lines.map(({ verb, door, denial }) =>
            denial === "" ? `${verb === "locked" ? "Lock" : "Unlock"}(${door})` : "CFG123",
          ),
        );
      },
    ),
  );
});

test("the row that checks a successful step does not accept another result", () => {
  const results = [
    ["1", "0"],
    ["0", "-13"],
    ["200", "500"],
    ["OK_0", "ERR_42"],
  ] as const;
  const marks = [" ok=", ": rc=", " status=", " (result: ", " -> ", " exit code ", ", errno "];
  fc.assert(
    fc.property(
      fc.constantFrom(...HEADERS),
      fc.constantFrom(...marks),
      fc.constantFrom(...results),
      (header, mark, [good, bad]) => {
        const print = (result: string, n: number): string => `${header(n)}locked d1${mark}${result}`;
        const { warnings, patterns = DOORS } = read(DOORS, [print(good, 1)]);
        const checks = warnings.flatMap(rowsIn).filter(([, action]) => action !== null);
        const { readings } = read({ ...Object.fromEntries(checks), ...patterns }, [
          print(good, 2),
          print(bad, 3),
        ]);
        expect(readings[0]).toBe("Lock(d1)");
        expect(readings[1]).toMatch(/^CFG12[23]$/);
      },
    ),
  );
});

test.each<readonly [string, unknown]>([
  ["vote node={n}", "10:00:00 WARN rejected vote node=a"],
  ["vote node={n}", "vote node=a ok=false try=2"],
  ["vote node={n}", "vote node=a, but {too} late"],
  ["vote node={n}", "vote node=a -"],
  ["{@time} vote", "2026-01-02 10:00:00 vote: denied"],
  ["{n} voted", "INFO ann never voted"],
  ["vote {n=node}", "vote: denied node=a"],
  ["vote", { msg: "cannot vote" }],
  ["vote", { msg: "vote", "error.message": "late", status: 500 }],
  ["vote", { msg: "vote", a: { b: { c: [{ ok: false }] } } }],
  ["vote", 'level=info msg="vote" err="too late"'],
  ["vote {n}", 'level=info msg="vote a" rejected'],
  ["node {n}", "raft-node 1"],
  ["leads shard", "leads shard-a"],
  ["vote", 'INFO\tvote\t{"status":409}'],
  ["vote", 'dropped {"msg":"vote"}'],
])("each row that is suggested for %s and %j settles the doubt", (pattern, record) => {
  const rows = suggestedFor({ [pattern]: "Vote" }, record);
  expect(rows.length).toBeGreaterThan(0);
  for (const [row, action] of rows)
    expect(read({ [row]: action, [pattern]: "Vote" }, [record]).readings[0], row).toMatch(
      action === null ? /^skipped$/ : /^Vote/,
    );
});

test.each([
  ["taken by {n}", "taken by web-1 worker-4"],
  ["taken by {n}", "taken by Ann Smith"],
  ["taken by {n}", "taken by Worker 4"],
  ["{n} takes it", "web-1 worker-4 takes it"],
])("no row for %s cuts the name in %j", (pattern, line) => {
  const [warning] = read({ [pattern]: "Take" }, [line]).warnings;
  expect(warning?.repair).toContain("a name with a space");
  expect(warning && rowsIn(warning)).toEqual([]);
});

test("a name is whole if another line shows where it ends", () => {
  expect(suggestedFor({ "ran {t}": "Run", "{t} is done": "End" }, "ran a7 2 times", "a7 is done")).toEqual([
    ["ran {t} {_} times", "Run"],
  ]);
});

test("a row that would take the lines of another row is not suggested", () => {
  expect(suggestedFor(DOORS, "#a4 locked d1")).toEqual([["#{_} locked {d}", "Lock"]]);
  expect(suggestedFor({ "#test locked {_}": null, ...DOORS }, "#a4 locked d1", "#test locked d1")).toEqual(
    [],
  );
});

test("a skipped line gets a null row, and the other skipped lines stay allowed", () => {
  const log = ["lock a1 not taken", "lock a1 soon taken", "lock a1 taken", "hello"];
  const { patterns = {}, warnings } = read({ "lock {l} taken": "Take" }, log);
  expect(Object.keys(patterns).at(-1)).toBe("*");
  expect(read(patterns, log).readings).toEqual(["skipped", "skipped", "Take(a1)", "skipped"]);
  expect(warnings[0]?.repair).toContain('"*": null as the last row');
  expect(read({ "lock {l} taken": "Take", "*": null }, log).warnings[0]?.repair).not.toContain('"*"');
});

test.each(["lock  taken", "lock a1 b2 taken"])(
  "no row skips %j, which has only the words of a step",
  (line) => {
    const { readings, warnings } = read({ "lock {l} taken": "Take" }, [line]);
    expect([readings, warnings.flatMap(rowsIn)]).toEqual([["CFG122"], []]);
  },
);

test.each([
  [MAX_LINES_OF_ROW - 1, true],
  [MAX_LINES_OF_ROW, false],
])("after %i lines in doubt, a further kind gets its row: %s", (count, isSuggested) => {
  const log = [...Array<string>(count).fill("locked d1 again"), "locked d1 at last"];
  expect(read(DOORS, log).patterns?.["locked {d} at last"]).toBe(isSuggested ? "Lock" : undefined);
});
