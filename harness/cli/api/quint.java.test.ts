import { readFileSync, writeFileSync } from "node:fs";
import path from "node:path";
import { describe, expect, it } from "vitest";
import { withTempDir } from "../../check/fixtures/validate.ts";
import { packageFile } from "../../common/files.ts";
import { check, model, replay } from "./index.ts";

const EXAMPLE = packageFile("docs", "example", "quint");
const spec = path.join(EXAMPLE, "bank.qnt");

const toTrace = (name: string, events: readonly object[]): string =>
  [
    { format: "tla-trace", version: 1, spec: name },
    ...events.map((event, index) => ({ seq: index + 1, ...event })),
  ]
    .map((line) => `${JSON.stringify(line)}\n`)
    .join("");

/** Writes the files and validates them. Returns the verdict or the error code of each, by name. */
const validate = async (directory: string, files: Readonly<Record<string, string>>, options: object) => {
  for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
  const paths = Object.keys(files).map((name) => path.join(directory, name));
  const { traces, errors } = await check(paths, { ...options, outDir: directory });
  return Object.fromEntries([
    ...traces.map(({ file, verdict }) => [path.basename(file), verdict] as const),
    ...errors.map(({ file = "", code }) => [path.basename(file), code] as const),
  ]);
};

const TRANSFER = { action: "transfer", args: { src: 1, dst: 2, amount: 1 } };

const itfState = (action: string, tag: string) => ({
  balance: { "#map": [1, 2].map((account) => [{ "#bigint": String(account) }, { "#bigint": "2" }]) },
  status: { tag, value: { "#tup": [] } },
  "mbt::actionTaken": action,
  "mbt::nondetPicks": {},
});
const toItf = (action: string): string =>
  JSON.stringify({ states: [itfState("init", "Open"), itfState(action, "Frozen")] });

describe("a Quint spec", () => {
  it("validates traces in plain JSON and in ITF", () =>
    withTempDir(async (directory) => {
      const files = {
        "plain.ndjson": toTrace("bank", [
          { ...TRANSFER, state: { balance: { 1: 1, 2: 3 } } },
          { action: "freeze", state: { status: "Frozen" } },
        ]),
        "wrong.ndjson": toTrace("bank", [{ ...TRANSFER, state: { balance: { 1: 3, 2: 1 } } }]),
        "ambiguous.ndjson": toTrace("bank", [
          {
            ...TRANSFER,
            state: {
              balance: {
                "#at": [
                  [1, 1],
                  ["1", 1],
                ],
              },
            },
          },
        ]),
        "named.itf.json": toItf("freeze"),
        "unnamed.itf.json": toItf(""),
        "misnamed.itf.json": toItf("transfer"),
      };
      expect(await validate(directory, files, { spec })).toEqual({
        "plain.ndjson": "conforms",
        "wrong.ndjson": "diverges",
        "ambiguous.ndjson": "TRC074",
        "named.itf.json": "conforms",
        "unnamed.itf.json": "conforms",
        "misnamed.itf.json": "diverges",
      });
    }));

  it("ignores a label of Quint's simulator that describes only a part of a step", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const nested = path.join(directory, "nested.qnt");
      writeFileSync(nested, NESTED_SPEC);
      const step = (action: string, k: number, x: number, y: number): string => {
        const labels = { "mbt::actionTaken": action, "mbt::nondetPicks": { k: { tag: "Some", value: k } } };
        return JSON.stringify({
          states: [
            { x: 0, y: 0 },
            { x, y, ...labels },
          ],
        });
      };
      const files = {
        "part.itf.json": step("reset", 1, 0, 1),
        "overwritten.itf.json": step("store", 5, 1, 5),
        "stutter.itf.json": step("", 1, 0, 0),
      };
      expect(await validate(directory, files, { spec: nested })).toEqual({
        "part.itf.json": "conforms",
        "overwritten.itf.json": "conforms",
        "stutter.itf.json": "diverges",
      });
    }),
  );

  it("takes the picks inside an action as its arguments", { tags: "slow" }, () =>
    withTempDir(async (directory) => {
      const picks = path.join(directory, "picks.qnt");
      writeFileSync(picks, PICKS_SPEC);
      const deposit = { action: "deposit", args: { who: "a", amount: 1 } };
      const withdraw = (amount: number) => ({ action: "withdraw", args: { who: "a", amount } });
      const choose = { action: "choose", args: { k: 2, k_1: [1] } };
      const files = {
        "right.ndjson": toTrace("picks", [
          { ...deposit, state: { balance: { a: 1, b: 0 } } },
          withdraw(1),
          { ...choose, state: { slot: 2, marks: [1] } },
          { action: "step@32" },
          { action: "allocate", args: { free: 2 }, state: { slot: 2 } },
        ]),
        "other.ndjson": toTrace("picks", [{ ...deposit, state: { balance: { a: 0, b: 1 } } }]),
        "overdraft.ndjson": toTrace("picks", [deposit, withdraw(2)]),
        "second.ndjson": toTrace("picks", [{ ...choose, state: { marks: [] } }]),
        "wrapper.ndjson": toTrace("picks", [{ action: "allocate", args: { free: 2 }, state: { slot: 1 } }]),
        "unpassed.ndjson": toTrace("picks", [{ action: "choose", args: { who: "a" } }]),
      };
      expect(await validate(directory, files, { spec: picks })).toEqual({
        "right.ndjson": "conforms",
        "other.ndjson": "diverges",
        "overdraft.ndjson": "diverges",
        "second.ndjson": "diverges",
        "wrapper.ndjson": "diverges",
        "unpassed.ndjson": "TRC041",
      });
    }),
  );

  it.each([{}, { simulate: 20, seed: 1 }])("passes picks to a driver, with %j", { tags: "nightly" }, (mode) =>
    withTempDir(async (outDir) => {
      const picks = path.join(outDir, "picks.qnt");
      writeFileSync(picks, PICKS_SPEC);
      const config = path.join(outDir, "conformance.config.json");
      writeFileSync(config, JSON.stringify({ spec: "picks.qnt", actionNames: "inner" }));
      const verdictOf = async (name: string, source: string) => {
        const driver = path.join(outDir, `${name}.mjs`);
        writeFileSync(driver, source);
        return (await replay({ config, driver, outDir, ...mode })).verdict;
      };
      const choosing = PICKS_DRIVER.replace("slot: k,", "slot: 1,");
      expect({
        right: await verdictOf("right", PICKS_DRIVER),
        overdraft: await verdictOf(
          "overdraft",
          PICKS_DRIVER.replace("balance[who] >= amount", "balance[who] > 0"),
        ),
        undeclared: await verdictOf("undeclared", choosing),
        declared: await verdictOf("declared", choosing.replace("chooses: []", 'chooses: ["choose"]')),
      }).toEqual({ right: "conforms", overdraft: "diverges", undeclared: "diverges", declared: "conforms" });
    }),
  );

  it.each([{}, { simulate: 20, seed: 1 }])(
    "passes the picks of a branch, with %j",
    { tags: "nightly" },
    (mode) =>
      withTempDir(async (outDir) => {
        const [branches, driver] = [path.join(outDir, "branches.qnt"), path.join(outDir, "driver.mjs")];
        writeFileSync(branches, BRANCHES_SPEC);
        writeFileSync(driver, BRANCHES_DRIVER);
        expect(await replay({ spec: branches, driver, outDir, ...mode })).toMatchObject({
          verdict: "conforms",
        });
      }),
  );

  it("matches an event that logs a pick with the branches that make it", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const branches = path.join(directory, "branches.qnt");
      writeFileSync(branches, BRANCHES_SPEC.replace("1.to(2)", "Nat"));
      const change = (args: object, state = {}) => ({ action: "change", args, state });
      const start = change({ start: 2 });
      const toFile = (...events: readonly object[]): string => toTrace("branches", events);
      const files = {
        "right.ndjson": toFile(start, change({ table: { 1: 1 } }, { n: 3 }), {
          action: "work",
          args: { job: 7 },
        }),
        "unlogged.ndjson": toFile(change({}, { n: 3 })),
        "outside.ndjson": toFile(change({ start: 3 })),
        "other.ndjson": toFile(change({ start: 2 }, { n: 3 })),
        "untaken.ndjson": toFile(start, start),
        "both.ndjson": toFile(change({ start: 2, table: { 1: 1 } })),
        "foreign.ndjson": toFile(change({ job: 1 })),
      };
      expect(await validate(directory, files, { spec: branches })).toEqual({
        "right.ndjson": "conforms",
        "unlogged.ndjson": "conforms",
        "outside.ndjson": "diverges",
        "other.ndjson": "diverges",
        "untaken.ndjson": "diverges",
        "both.ndjson": "diverges",
        "foreign.ndjson": "TRC041",
      });
      const { coverage } = await check(path.join(directory, "right.ndjson"), {
        spec: branches,
        outDir: directory,
        coverage: true,
      });
      expect(coverage?.actions.map(({ branches: all }) => all.map(({ taken }) => taken))).toEqual([
        [1, 0, 1],
        [1, 0],
      ]);
    }),
  );

  it("has no equal edges for a pick that an action does not use", { tags: "nightly" }, () =>
    withTempDir(async (outDir) => {
      const unused = path.join(outDir, "unused.qnt");
      writeFileSync(unused, UNUSED_SPEC);
      const driver = path.join(outDir, "driver.mjs");
      const perform = "(n, { args: { m = 0 } }) => (n < 2 ? { world: m } : 'full')";
      writeFileSync(
        driver,
        `export default { initial: () => 0, project: (n) => ({ n }), perform: ${perform} };`,
      );
      expect(await replay({ spec: unused, driver, outDir })).toMatchObject({
        verdict: "conforms",
        edges: 6,
      });
    }),
  );

  it("accepts any value of a large pick that the action ignores", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      const ignoring = path.join(directory, "ignoring.qnt");
      const step = "action step = { nondet id = 1.to(1000000000).oneOf()\n n' = n + 1 }";
      writeFileSync(ignoring, `module ignoring { var n: int\n action init = n' = 0\n ${step} }`);
      const withId = (id: number): string => toTrace("ignoring", [{ action: "step", args: { id } }]);
      const files = { "inside.ndjson": withId(123_456), "outside.ndjson": withId(0) };
      expect(await validate(directory, files, { spec: ignoring })).toEqual({
        "inside.ndjson": "conforms",
        "outside.ndjson": "diverges",
      });
    }),
  );

  it(
    "lets the config file and events name any instance's definitions, but not its unused actions",
    { tags: "nightly" },
    () =>
      withTempDir(async (directory) => {
        writeFileSync(path.join(directory, "link.qnt"), LINK_SPEC);
        const run = (name: string, settings: object, ...events: readonly object[]) => {
          const config = path.join(directory, `${name}.json`);
          writeFileSync(config, JSON.stringify({ spec: "link.qnt", ...settings }));
          writeFileSync(path.join(directory, `${name}.ndjson`), toTrace("link", events));
          return check(path.join(directory, `${name}.ndjson`), { config, outDir: directory }).then(
            ({ verdict, errors }) => errors[0]?.code ?? verdict,
          );
        };
        const send = { action: "A::send", args: { id: 1 } };
        const compose = (action: string) => ({ compose: { both: [{ action: "A::send" }, { action }] } });
        const withA = { definitions: "Both == isFull /\\ B_load = 0" };
        expect({
          reached: await run("reached", { mustReach: ["isFull", "link::A::send", "B::isEmpty"] }, send),
          unreached: await run("unreached", { mustReach: ["B::isBusy"] }, send),
          otherAction: await run("otherAction", { mustReach: ["B::lose"] }, send),
          silent: await run("silent", { silent: ["B::lose"] }, send),
          composed: await run("composed", compose("A::lose"), { action: "both", args: { id: 1 } }),
          otherComposed: await run("otherComposed", compose("B::lose"), send),
          mapped: await run("mapped", { values: { "A::send.id": "id" } }, { ...send, args: { id: "x-1" } }),
          otherMapped: await run("otherMapped", { values: { "B::lose.id": "id" } }, send),
          shadowed: await run("shadowed", {}, { ...send, state: { load: 11, "A::load": 1 } }),
          where: await run("where", {}, { ...send, where: { "A::send": { id: 1 }, "B::isEmpty": {} } }),
          otherWhere: await run("otherWhere", {}, { ...send, where: { "B::isBusy": {} } }),
          hidden: await run(
            "hidden",
            { definitions: "isFull == FALSE" },
            { ...send, state: { isFull: false } },
          ),
          called: await run("called", withA, { ...send, state: { Both: true } }),
        }).toEqual({
          reached: "conforms",
          unreached: "INC062",
          otherAction: "CFG061",
          silent: "CFG061",
          composed: "conforms",
          otherComposed: "CFG061",
          mapped: "conforms",
          otherMapped: "CFG064",
          shadowed: "conforms",
          where: "conforms",
          otherWhere: "diverges",
          hidden: "conforms",
          called: "conforms",
        });
        const itf = (label: string, instance = "link::A"): string =>
          JSON.stringify({
            states: [[], [1]].map((ids) => ({
              [`${instance}::msgs`]: { "#set": ids },
              "link::B::msgs": { "#set": [] },
              "mbt::actionTaken": label,
            })),
          });
        const files = {
          "right.itf.json": itf("A::send"),
          "test.itf.json": itf("A::send", "linkTest::L::link::A"),
          "label.itf.json": itf("B::lose"),
          "variable.itf.json": itf("A::send", "link::C"),
        };
        expect(await validate(directory, files, { spec: path.join(directory, "link.qnt") })).toEqual({
          "right.itf.json": "conforms",
          "test.itf.json": "conforms",
          "label.itf.json": "TRC040",
          "variable.itf.json": "TRC042",
        });
      }),
  );

  it(
    "gives a driver the inferred types, and only the variables of the instance that it names",
    { tags: "nightly" },
    () =>
      withTempDir(async (outDir) => {
        const inferred = path.join(outDir, "inferred.qnt");
        writeFileSync(inferred, INFERRED_SPEC);
        const resultOf = async (name: string, projection: string) => {
          const driver = path.join(outDir, `${name}.mjs`);
          const perform = `(_, { args }) => ({ world: [args.m["#map"][0][1].tag] })`;
          writeFileSync(
            driver,
            `export default { initial: () => [], project: (kinds) => (${projection}), perform: ${perform} };`,
          );
          const { verdict, errors } = await replay({ spec: inferred, driver, outDir });
          return errors?.[0]?.code ?? verdict;
        };
        expect({
          qualified: await resultOf("qualified", '{ "A::kinds": kinds }'),
          bare: await resultOf("bare", "{ kinds }"),
          other: await resultOf("other", '{ "B::kinds": kinds }'),
          twice: await resultOf("twice", '{ kinds: [], "A::kinds": kinds }'),
        }).toEqual({ qualified: "conforms", bare: "conforms", other: "DRV004", twice: "DRV004" });
      }),
  );

  it("is model-checked up to maxSteps", { tags: "nightly" }, () =>
    withTempDir(async (outDir) => {
      const counter = "module counter { var n: int\n action init = n' = 0\n action step = n' = n + 1 }";
      writeFileSync(path.join(outDir, "counter.qnt"), counter);
      const config = path.join(outDir, "conformance.config.json");
      const models = { holds: { maxSteps: 2 }, fails: { maxSteps: 4, violates: "inv" } };
      writeFileSync(
        config,
        JSON.stringify({ spec: "counter.qnt", quint: { invariants: ["n < 4"] }, models }),
      );
      expect((await model({ config, outDir })).models).toMatchObject([
        { verdict: "conforms", violated: null },
        { verdict: "conforms", violated: "inv" },
      ]);
    }),
  );

  it("refuses a cfg, and its options are refused for a TLA+ spec", () =>
    withTempDir(async (outDir) => {
      const codesOf = async (options: object) =>
        (await check(path.join(EXAMPLE, "overdraft.ndjson"), { ...options, outDir })).errors.map(
          ({ code }) => code,
        );
      expect(await codesOf({ spec, cfg: "bank.cfg" })).toEqual(["SPC095"]);
      expect(await codesOf({ spec: "Lock.tla", cfg: "Lock.cfg", main: "small" })).toEqual(["USE025"]);
    }));

  it("is replayed against a driver, and finds a seeded bug", { tags: "nightly" }, () =>
    withTempDir(async (outDir) => {
      const driver = path.join(EXAMPLE, "driver.mjs");
      const buggyDriver = path.join(outDir, "driver.mjs");
      writeFileSync(buggyDriver, readFileSync(driver, "utf8").replace("< amount", "< 1"));
      expect(await replay({ spec, driver, outDir })).toMatchObject({ verdict: "conforms" });
      expect(await replay({ spec, driver: buggyDriver, outDir })).toMatchObject({ verdict: "diverges" });
    }),
  );

  it("takes its options from the config file, and the author's names from events", { tags: "nightly" }, () =>
    withTempDir(async (directory) => {
      writeFileSync(path.join(directory, "log.qnt"), LOG_SPEC);
      const config = path.join(directory, "conformance.config.json");
      const quint = { main: "pair", step: "advance", invariants: ["isShort"] };
      writeFileSync(config, JSON.stringify({ spec: "log.qnt", quint }));
      const add = { action: "A::add", args: { Len: 1 } };
      const files = {
        "right.ndjson": toTrace("log", [{ ...add, state: { "A::items": [1], "pair::B::items": [] } }]),
        "wrong.ndjson": toTrace("log", [{ ...add, state: { "B::items": [1] } }]),
        "long.ndjson": toTrace("log", [add, add]),
        "index.ndjson": toTrace("log", [{ ...add, state: { "A::items": { "#at": [[0, 1]] } } }]),
        "beyond.ndjson": toTrace("log", [{ ...add, state: { "A::items": { "#at": [[1, 1]] } } }]),
        "negative.ndjson": toTrace("log", [{ ...add, state: { "A::items": { "#at": [[-1, 1]] } } }]),
        "defined.ndjson": toTrace("log", [
          { ...add, state: { lengths: [0, 1] }, where: { isIn: { among: [1] } } },
        ]),
      };
      expect(await validate(directory, files, { config })).toEqual({
        "right.ndjson": "conforms",
        "wrong.ndjson": "diverges",
        "long.ndjson": "diverges",
        "index.ndjson": "conforms",
        "beyond.ndjson": "diverges",
        "negative.ndjson": "diverges",
        "defined.ndjson": "conforms",
      });
    }),
  );
});

const PICKS_SPEC = `module picks {
  var balance: str -> int
  var slot: int
  var marks: Set[int]
  action init = all { balance' = Map("a" -> 0, "b" -> 0), slot' = 0, marks' = Set() }
  action deposit = {
    nondet who = Set("a", "b").oneOf()
    val old = balance.get(who)
    nondet amount = 1.to(2).oneOf()
    all { old + amount <= 2, balance' = balance.set(who, old + amount), slot' = slot, marks' = marks }
  }
  action withdraw(who) = all {
    slot == 0,
    nondet amount = 1.to(2).oneOf()
    all { balance.get(who) >= amount, balance' = balance.setBy(who, b => b - amount) },
    slot' = slot,
    marks' = marks,
  }
  action choose = all {
    slot == 0,
    { nondet k = Set(1, 2).oneOf()  slot' = k },
    { nondet k = Set(Set(), Set(1)).oneOf()  marks' = k },
    balance' = balance,
  }
  action take(n) = all { slot == 0, slot' = n, marks' = marks, balance' = balance }
  action allocate = { nondet free = Set(1, 2).oneOf()  take(free) }
  action step = {
    nondet who = Set("a", "b").oneOf()
    any {
      deposit, withdraw(who), choose,
      allocate,
      all { slot > 0, slot' = 0, marks' = marks, balance' = balance },
    }
  }
}
`;

const PICKS_DRIVER = `export default {
  chooses: [],
  initial: () => ({ balance: { a: 0, b: 0 }, slot: 0, marks: [] }),
  project: (world) => world,
  perform(world, { action, args: { who, amount, k, k_1, n } }) {
    const { balance, slot } = world;
    const add = (change) => ({ ...world, balance: { ...balance, [who]: balance[who] + change } });
    const next = {
      deposit: () => balance[who] + amount <= 2 && add(amount),
      withdraw: () => slot === 0 && balance[who] >= amount && add(-amount),
      choose: () => slot === 0 && { ...world, slot: k, marks: k_1 },
      take: () => slot === 0 && { ...world, slot: n },
      "step@32": () => slot > 0 && { ...world, slot: 0 },
    }[action]();
    return next ? { world: next } : "not possible";
  },
};
`;

const BRANCHES_SPEC = `module branches {
  type Mode = Idle | Busy(int)
  var n: int
  var mode: Mode
  action init = all { n' = 0, mode' = Idle }
  action load(base) = { nondet table = Set(Map(1 -> 1), Map(1 -> 2)).oneOf()  n' = base + table.get(1) }
  action change = all {
    n < 3,
    if (n == 0) any { { nondet start = Set(1, 2).oneOf()  n' = start }, n' = 3 } else load(n),
    mode' = mode,
  }
  action work = match mode {
    | Idle => { nondet job = 1.to(2).oneOf()  all { n > 0, mode' = Busy(job), n' = n } }
    | Busy(job) => all { mode' = Idle, n' = job }
  }
  action step = any { change, work }
}
`;

const BRANCHES_DRIVER = `export default {
  initial: () => ({ n: 0, mode: "Idle" }),
  project: (world) => world,
  perform({ n, mode }, { action, args: { start = 3, table, job } }) {
    if (action === "change")
      return n < 3 ? { world: { n: n === 0 ? start : n + table["#map"][0][1], mode } } : "full";
    if (mode !== "Idle") return { world: { n: mode.Busy, mode: "Idle" } };
    return n > 0 ? { world: { n, mode: { Busy: job } } } : "empty";
  },
};
`;

/** In the state 2, the pick from an empty set disables both actions. */
const UNUSED_SPEC = `module unused {
  var n: int
  action init = n' = 0
  action store(m) = n' = m
  action reset = n' = 0
  action step = {
    nondet m = 1.to(2).oneOf()
    nondet slack = n.to(1).oneOf()
    any { store(m), reset }
  }
}
`;

const NESTED_SPEC = `module nested {
  var x: int
  var y: int
  action init = all { x' = 0, y' = 0 }
  action reset = x' = 0
  action store(n) = { nondet k = Set(5).oneOf()
    all { x' = n, y' = k } }
  action both = all { any { reset, x' = 9 }, y' = 1 }
  action step = { nondet k = Set(1).oneOf()
    any { all { reset, y' = 2 }, both, store(k) } }
}
`;

const LOG_SPEC = `module log {
  const MAX: int
  var items: List[int]
  action add(Len) = all { Len <= MAX, items' = items.append(Len) }
}
module pair {
  import log(MAX = 1) as A
  import log(MAX = 2) as B
  action init = all { A::items' = [], B::items' = [] }
  action advance = {
    nondet n = 1.to(2).oneOf()
    any { all { A::add(n), B::items' = B::items }, all { B::add(n), A::items' = A::items } }
  }
  val lengths = Set(A::items.length(), B::items.length())
  def isIn(among: Set[int]): bool = among.size() > 0
  val isShort = A::items.length() < 2 and isIn(lengths)
}
`;

const LINK_SPEC = `module channel {
  const Ids: Set[int]
  var msgs: Set[int]
  val load = msgs.size()
  val isEmpty = load == 0
  val isBusy = load > 0
  action send(id) = msgs' = msgs.union(Set(id))
  action lose(id) = all { load > 0, msgs' = msgs.exclude(Set(id)) }
}
module link {
  import channel(Ids = Nat) as A
  import channel(Ids = Nat) as B
  val load = 10 + A::load
  val isFull = [load].foldl(0, (sum, n) => sum + n / 1) > 10 and A::msgs.chooseSome() > 0
  pure val start = Set()
  action init = all { A::msgs' = start, B::msgs' = start }
  action step = {
    nondet id = A::Ids.oneOf()
    any { all { any { A::send(id), A::lose(id) }, B::msgs' = B::msgs }, all { B::send(id), A::msgs' = A::msgs } }
  }
}
`;

const INFERRED_SPEC = `module store {
  const Tables: Set[a]
  var kinds: Set[b]
}
module inferred {
  type Kind = Prepare | Commit
  import store(Tables = Set(Map(1 -> Prepare), Map(1 -> Commit))) as A
  val kinds = A::kinds.size()
  action keep(m) = A::kinds' = m.keys().map(key => m.get(key))
  action init = A::kinds' = Set()
  action step = { nondet m = A::Tables.oneOf()  keep(m) }
}
`;
