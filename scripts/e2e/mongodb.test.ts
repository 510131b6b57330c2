import { pathToFileURL } from "node:url";
import { execa } from "execa";
import { expect, test } from "vitest";
import { packageFile } from "../../harness/common/files.ts";
import { directoryForTest } from "../../traces/fixtures/temporaryDirectory.ts";
import * as lines from "./fixtures/mongodbLines.ts";
import type { Line, OpTime } from "./fixtures/mongodbLines.ts";

// Tests the converter of docs/example/mongodb, without servers or specs.

interface Project {
  readonly fromRun: (facts: readonly object[]) => {
    readonly events: readonly {
      readonly action?: string;
      readonly before?: { readonly BrokenRule?: string };
    }[];
  };
}
interface Exports {
  readonly fromLog: (record: unknown, place: object) => object | null;
  readonly raftMongo: Project;
  readonly mongoReplReconfig: Project;
}
/** Each element is a server and its next lines. */
type Excerpt = readonly (readonly [number, ...Line[]])[];

const exampleFile = (name: string) => packageFile("docs", "example", "mongodb", name);
const load = (name: string) => import(pathToFileURL(exampleFile(name)).href) as Promise<Exports>;
const { fromLog } = await load("logLines.mjs");
const { raftMongo } = await load("raftMongo.mjs");
const { mongoReplReconfig } = await load("mongoReplReconfig.mjs");

const SERVERS = [1, 2, 3];
const SECOND = 1_800_000_000;
const op = (term: number, increment: number): OpTime => [term, SECOND, increment];
const config = (version: number, term: number | undefined, voters: readonly number[] = SERVERS): Line => {
  const members = SERVERS.map((id) => ({
    _id: id,
    host: `h${id}`,
    arbiterOnly: false,
    votes: Number(voters.includes(id)),
  }));
  return { id: 21392, attr: { config: { version, term, members } } };
};

const JOIN: Excerpt = SERVERS.map((id) => [
  id,
  ...lines.START,
  config(1, 0),
  { id: 21393, attr: { hostAndPort: `h${id}` } },
  lines.SECONDARY,
]);
const RUN: Excerpt = [
  ...JOIN,
  [1, ...lines.candidacy(1)],
  [2, lines.termChange(0, 1), lines.vote(1, 1)],
  [1, ...lines.victory(1, "h2"), lines.PRIMARY, config(1, 1), lines.WRITABLE, lines.write(op(1, 1))],
  [2, lines.fetcher("h1", lines.INITIATION), ...lines.batch(op(1, 5)), lines.progressSent(2, op(1, 5))],
  ...SERVERS.map((id) => [id, lines.commit(op(1, 5))] as const),
];
const STEP_DOWN = lines.stateChange("PRIMARY", "SECONDARY");

/** The lines are one millisecond apart. */
const convert = (excerpt: Excerpt, project = raftMongo) => {
  const facts = excerpt
    .flatMap(([server, ...records]) => records.map((record) => ({ record, file: `${server}.log` })))
    .flatMap(({ record, file }, line) => {
      const fact = fromLog(
        { ...record, t: { $date: new Date(SECOND * 1000 + line).toISOString() } },
        { file },
      );
      return fact === null ? [] : [{ ...fact, file, line }];
    });
  return project.fromRun(facts).events;
};
const eventsAfterRun = (more: Excerpt, project = raftMongo) =>
  convert([...RUN, ...more], project).slice(convert(RUN, project).length);
const actionsAfterRun = (more: Excerpt, project = raftMongo) =>
  eventsAfterRun(more, project).map(({ action }) => action);
const without = (id: number): Excerpt =>
  RUN.map(([server, ...rest]) => [server, ...rest.filter((line) => line.id !== id)]);
const lastEntry = (server: number, term: number, index: number) => ({
  LastEntry: { "#at": [[server, { term, index }]] },
});

test("converts an election, the writes that any line names, and their replication", () => {
  expect(
    convert(RUN)
      .filter(({ action }) => action !== undefined)
      .slice(0, 6),
  ).toMatchObject([
    { action: "EnsureTerm", node: "n2" },
    { action: "BecomePrimaryByMagic", args: { i: 1, ayeVoters: new Set([1, 2]) }, late: { ms: 5 } },
    { action: "ClientWrite", state: lastEntry(1, 1, 1) },
    { action: "ClientWrite", state: lastEntry(1, 1, 2), node: "n1", file: "2.log" },
    { action: "AppendOplog", args: { i: 2, j: 1 }, state: lastEntry(2, 1, 2) },
    { action: "AdvanceCommitPoint", args: { leader: 1 } },
  ]);
  expect(convert(RUN, mongoReplReconfig).find(({ action }) => action === "GetEntry")).toMatchObject({
    silent: [{ action: "GetEntry", times: [1, 1] }],
  });
});

test.each([
  ["in a dry run", lines.vote(2, 2, { dryRun: true })],
  ["for another candidate", lines.vote(2, 1)],
  ["in another term", lines.vote(3, 2)],
])("does not count a vote %s", (_, vote) => {
  const events = eventsAfterRun([
    [2, ...lines.candidacy(2)],
    [3, vote],
    [2, ...lines.victory(2, "h3")],
  ]);
  expect(events.at(-1)).toHaveProperty("args.ayeVoters", new Set([2]));
});

test("a candidate that never wins only raises its term", () => {
  expect(actionsAfterRun([[2, ...lines.candidacy(2)]])).toEqual(["LoseElection"]);
});

test("dates a write before the step-down, unless its timestamp is later", () => {
  expect(actionsAfterRun([[1, STEP_DOWN, lines.write(op(1, 6))]])).toEqual(["ClientWrite", "EnsureFollower"]);
  expect(actionsAfterRun([[1, STEP_DOWN, lines.write([1, SECOND + 1, 1])]])).toEqual([
    "EnsureFollower",
    "ClientWrite",
  ]);
});

test("a new primary reuses the index of an entry that is rolled back", () => {
  const events = eventsAfterRun([
    [1, lines.write(op(1, 6)), STEP_DOWN],
    [
      2,
      ...lines.candidacy(2),
      { id: 21450, attr: { term: 2 } },
      lines.PRIMARY,
      lines.WRITABLE,
      lines.write(op(2, 7)),
    ],
    [
      1,
      lines.fetcher("h2", op(1, 6)),
      ...lines.rollback(op(1, 6), op(1, 5)),
      lines.progressSent(1, op(1, 6)),
    ],
  ]);
  expect(events.slice(4)).toMatchObject([
    { action: "ClientWrite", state: lastEntry(2, 2, 3) },
    { before: lastEntry(1, 1, 3) },
    { action: "RollbackOplog", args: { i: 1, j: 2 }, before: lastEntry(1, 1, 3) },
    { before: lastEntry(1, 1, 2) },
    { before: lastEntry(1, 1, 2) },
  ]);
});

test("a restart must keep the durable entries and the term of a vote", () => {
  expect(eventsAfterRun([[2, ...lines.restart(1, op(1, 1))]])).toMatchObject([
    { action: "Restart", state: lastEntry(2, 1, 1), where: { KeepsPromises: { durable: 2, votedIn: 1 } } },
  ]);
});

const brokenRules = (more: Excerpt) =>
  convert([...RUN, ...more]).flatMap(({ before }) => before?.BrokenRule ?? []);
const LAST = op(1, 5);
const voteFor = (candidate: number) => lines.vote(2, candidate, { last: LAST });
/** Servers 1 and 2 run for term 2, and server 3 has yet to vote. */
const CONTEST: Excerpt = [
  [1, STEP_DOWN, ...lines.candidacy(2)],
  [2, ...lines.candidacy(2)],
  [3, lines.termChange(0, 2), config(1, 1), lines.fetcher("h1", lines.INITIATION)],
];
const RECEIPT = lines.victory(2, "h3").slice(0, 1);

test.each<readonly [string, Excerpt]>([
  ["one vote in a term", [[3, voteFor(1), voteFor(2)]]],
  ["one vote in a term", [[2, voteFor(1)]]],
  [
    "one vote in a term",
    [
      [3, voteFor(1)],
      [1, ...RECEIPT],
      [3, ...lines.restart(2, LAST), voteFor(2)],
    ],
  ],
  ["a vote is for the current term", [[3, ...lines.candidacy(3), voteFor(2)]]],
  [
    "a vote is for the current term",
    [
      [2, ...lines.candidacy(3)],
      [3, lines.vote(3, 2)],
    ],
  ],
  ["a vote is for a candidate", [[3, lines.vote(2, 3)]]],
  ["no vote for an older oplog", [[3, lines.progressSent(3, op(1, 6)), voteFor(2)]]],
  ["no vote for an older oplog", [[3, lines.applied(op(1, 6)), voteFor(2)]]],
  ["no vote for an older config", [[3, lines.vote(2, 2, { configTerm: 0 })]]],
  ["a candidate has the entry that it claims", [[3, lines.vote(2, 2, { last: op(1, 6) })]]],
  ["a received vote was granted", [[2, ...RECEIPT]]],
  [
    "a victory is in the current term",
    [
      [3, voteFor(2)],
      [2, lines.termChange(2, 3), ...lines.victory(2, "h3")],
    ],
  ],
  ["the old term is the last logged one", [[3, lines.termChange(1, 3)]]],
  ["a term only rises", [[3, lines.termChange(2, 1)]]],
  [
    "a restart keeps the term of a vote",
    [
      [3, voteFor(2)],
      [2, ...lines.restart(1, LAST)],
    ],
  ],
  ["the old state is the last logged one", [[3, STEP_DOWN]]],
  ["only a primary accepts writes", [[3, lines.WRITABLE]]],
  [
    "a secondary learns a term before its entries",
    [
      [2, ...lines.candidacy(3), lines.PRIMARY, lines.WRITABLE],
      [3, ...lines.batch(op(3, 6))],
    ],
  ],
  ["recovery applies only recovered entries", [[2, ...lines.restart(2, LAST), lines.applied(op(1, 6))]]],
  ["a commit point never moves back", [[2, lines.commit(op(1, 1))]]],
])("reports the broken rule: %s (%#)", (rule, more) => {
  expect(brokenRules([...CONTEST, ...more])).toEqual([rule]);
});

test.for<readonly [string, ...Line[]]>([
  ["a crash that loses a vote before it is sent", voteFor(1), ...lines.restart(2, LAST), voteFor(2)],
  ["a vote before a fetched entry is written", ...lines.batch(op(1, 6)), voteFor(2)],
  ["a vote after a rollback", lines.applied(op(1, 6)), ...lines.rollback(op(1, 6), LAST), voteFor(2)],
  ["an older commit point after a restart", ...lines.restart(2, LAST), lines.commit(op(1, 1))],
])("the rules allow %s", ([, ...more]) => {
  expect(brokenRules([...CONTEST, [3, ...more]])).toEqual([]);
});

test("refuses a fatal error", () => {
  expect(() => fromLog({ id: 23079, s: "F", msg: "Invariant failure" }, { file: "n1.log" })).toThrow(
    'fatal error: "Invariant failure"',
  );
});

test("tells who has created a config, and who has received it", () => {
  const configs = [config(2, 1), config(3, 1, [1, 2])];
  expect(
    actionsAfterRun(
      [
        [1, ...configs],
        [2, ...configs],
      ],
      mongoReplReconfig,
    ),
  ).toEqual(["ChangeSettings", "Reconfig", "ReceiveDelayedConfig", "SendConfig"]);
});

test.each<readonly [string, Excerpt, string]>([
  ["empty logs", [], "shows too little"],
  ["a run without a commit", JOIN, "shows too little"],
  ["a missing log", RUN.filter(([server]) => server !== 3), "Expected one log of member 3"],
  ["a log without its beginning", without(4615611), "must begin with"],
  ["a log without its end", [...RUN, [1, lines.progressReceived(2, op(1, 6))]], "Is 2.log incomplete?"],
  ["a log that is not verbose", without(21282), "verbosity 3"],
  ["a restart that is not verbose", [...RUN, [2, { id: 4615611 }, config(1, 0)]], "verbosity 3"],
  ["a batch without a source", without(21092), "fetcherStarted"],
  ["an entry without a primary", [...RUN, [2, lines.write(op(2, 9))]], "No log has a primary"],
  ["an unknown host", [...RUN, [2, lines.fetcher("h4", op(1, 5))]], "No config has the member h4"],
  ["a late initial sync", [...RUN, [3, { id: 21163 }]], "no initial sync"],
  ["a forced reconfiguration", [[1, config(9, undefined)]], "no forced reconfiguration"],
  ["a non-voter in RaftMongo", [...RUN, [1, config(2, 1, [1, 2])]], "--project reconfig"],
  ["a renamed field", [[1, { id: 21450, attr: { newTerm: 2 } }]], "(id 21450): expected an integer"],
  [
    "an unknown kind of vote",
    [[1, { id: 51799, attr: { dryRun: false, vote: "aye" } }]],
    "expected yes or no",
  ],
])("refuses %s", (_, excerpt, message) => {
  expect(() => convert(excerpt)).toThrow(message);
});

test("refuses a line of text in a server's log", () => {
  expect(() => fromLog("heal", { file: "n1.log" })).toThrow("not a line of mongod's JSON log");
  expect(fromLog("heal", { file: "schedule.scenario" })).toBeNull();
});

test.each([
  ["", "Set MONGODB_DIR"],
  ["nowhere", "RaftMongo.tla is missing"],
])("explains MONGODB_DIR=%s", async (checkout, message) => {
  const args = [packageFile("dist", "cli.js"), "run", "--config", exampleFile("conformance.config.mjs")];
  const options = { cwd: directoryForTest(), env: { MONGODB_DIR: checkout }, reject: false, all: true };
  expect((await execa(process.execPath, args, options)).all).toContain(message);
});
