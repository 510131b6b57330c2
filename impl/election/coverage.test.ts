import { readdirSync, readFileSync } from "node:fs";
import { describe, expect, test, vi } from "vitest";
import { serverNames } from "../cluster/world.ts";
import { randomScenario, simulate } from "./simulate.ts";
import { runScenario, type ScenarioRun } from "./scenario.ts";
import { type RowName, rowNames, coveredRows } from "./fixtures/tableRows.ts";

// The random schedules can be slow on a busy machine.
vi.setConfig({ testTimeout: 60_000 });

// Maps each of BlazingMQ's 20 unit tests, and each behaviour that they do not cover
// (docs/blazingmq/protocol.md, section 2), to a scenario and to the rows of the transition tables that the
// scenario must cover.

const directory = new URL("scenarios/", import.meta.url);

const play = (name: string): ScenarioRun => {
  const file = `${name}.scenario`;
  const run = runScenario({ file, text: readFileSync(new URL(file, directory), "utf8") });
  if (!run.ok) throw new Error(JSON.stringify(run.problems));
  return run.value;
};

interface CoverageCase {
  readonly description: string;
  readonly scenario: string;
  readonly rows: readonly RowName[];
}

const covers = (description: string, scenario: string, ...rows: readonly RowName[]): CoverageCase => ({
  description,
  scenario,
  rows,
});

const upstreamTests: readonly CoverageCase[] = [
  covers("1 enable and disable", "stop-and-start", "DORMANT start()", "LEADER stop()"),
  covers(
    "2 INITIAL_WAIT to leader, NODE_AVAILABLE",
    "node-comes-back",
    "FOLLOWER wait",
    "FOLLOWER scouting response, quorum reached",
    "CANDIDATE vote, quorum reached",
    "LEADER available",
  ),
  covers(
    "3 RANDOM_WAIT to leader",
    "leader-crashes",
    "FOLLOWER wait",
    "FOLLOWER scouting response, quorum reached",
  ),
  covers("4 equal-term heartbeat at a candidate", "contested", "CANDIDATE heartbeat, equal term"),
  covers("4 higher proposal at a candidate", "preempted-candidate", "CANDIDATE proposal, higher term"),
  covers("4 tentative leader times out", "tentative-timeout", "FOLLOWER HEARTBEAT_CHECK, tentative"),
  covers("4 no votes", "split-vote", "CANDIDATE ELECTION_RESULT, too few"),
  covers(
    "5 leader receives a higher-term heartbeat",
    "rival-with-quorum-one",
    "LEADER heartbeat, higher term",
  ),
  covers("6 leader ignores a proposal", "rival-with-quorum-one", "LEADER proposal, higher term"),
  covers("7 leader falls below quorum", "leader-below-quorum", "LEADER unavailable, below quorum"),
  covers("8 higher heartbeat response", "stale-leader", "LEADER heartbeat response, higher term"),
  covers("9 quorum 1", "quorum-one", "FOLLOWER wait, quorum 1", "CANDIDATE ELECTION_RESULT, enough"),
  covers("10 quorum 1, votes first", "quorum-one", "CANDIDATE vote, beyond a lowered quorum (E2)"),
  covers(
    "11 tentative leader, then leader, then timeout",
    "stale-leader",
    "FOLLOWER heartbeat of the tentative",
    "FOLLOWER heartbeat of the leader",
    "FOLLOWER HEARTBEAT_CHECK, leader",
  ),
  covers("12 fresh follower, higher heartbeat", "leader-crashes", "FOLLOWER heartbeat, higher term"),
  covers("13 lower heartbeat", "stale-leader", "FOLLOWER heartbeat, lower term"),
  covers(
    "14 follower ignores a proposal",
    "rival-with-quorum-one",
    "FOLLOWER proposal, leader set, higher term",
  ),
  covers("15 one yes, SCOUTING_RESULT", "scout-loses-an-answer", "FOLLOWER SCOUTING_RESULT"),
  covers(
    "16 round abandoned",
    "round-abandoned-for-a-vote",
    "FOLLOWER proposal, round abandoned",
    "FOLLOWER yes, leader or tentative set",
  ),
  covers(
    "17 all peers responded",
    "refused-round-ends-early",
    "FOLLOWER scouting response, all received without quorum",
  ),
  covers(
    "18 leader lost and reconnected",
    "connection-blip",
    "FOLLOWER unavailable, leader",
    "FOLLOWER heartbeat, equal term, none set",
  ),
  covers("19 cession of the leader", "leader-below-quorum", "FOLLOWER cession of the leader"),
  covers("20 equal heartbeat at a leader", "two-leaders-of-one-term", "LEADER heartbeat, equal term (E1)"),
];

// A cession from the tentative leader is not listed. See the last test.
const additionalCases: readonly CoverageCase[] = [
  covers("cession at a candidate", "candidate-preempts-by-its-term", "CANDIDATE cession"),
  covers("cession at a leader", "ex-leader-is-not-counted", "LEADER cession, no higher term"),
  covers("cession of a stale term", "cession-comes-late", "FOLLOWER cession, stale"),
  covers("tentative unavailable", "tentative-leader-unavailable", "FOLLOWER unavailable, tentative"),
  covers("scouting peer unavailable", "scout-loses-an-answer", "FOLLOWER unavailable, response dropped"),
  covers("candidate's voter unavailable", "candidate-loses-its-voter", "CANDIDATE unavailable, supporter"),
  covers("unavailable, quorum kept", "connection-blip", "LEADER unavailable, quorum kept"),
  covers("higher vote at a candidate", "votes-of-a-forgotten-term", "CANDIDATE vote, higher term"),
  covers("higher vote at a leader", "votes-of-a-forgotten-term", "LEADER vote, higher term"),
  covers("duplicate votes", "fake-vote-again", "LEADER vote, duplicate"),
  covers(
    "scouted follower",
    "leader-below-quorum",
    "FOLLOWER scouting request, leader set",
    "FOLLOWER scouting request, higher term",
  ),
  covers("scouted candidate", "candidate-preempts-by-its-term", "CANDIDATE scouting request, no higher term"),
  covers("scouted leader", "one-way-partitioned-leader", "LEADER scouting request"),
  covers(
    "lower heartbeat at a candidate",
    "candidate-preempts-by-its-term",
    "CANDIDATE heartbeat, lower term",
  ),
  covers(
    "higher heartbeat at a candidate",
    "candidate-follows-a-newer-leader",
    "CANDIDATE heartbeat, higher term",
  ),
  covers("heartbeat response at a candidate", "late-answer-at-a-candidate", "CANDIDATE heartbeat response"),
  covers("higher cession at a leader", "cession-of-a-newer-term", "LEADER cession, higher term"),
  covers("follower jumps", "follower-jumps", "FOLLOWER heartbeat, higher term, other leader"),
  covers("run-time quorum change", "quorum-raised", "any quorum", "LEADER node status"),
  covers("stop() message", "stop-and-start", "FOLLOWER node status from the leader", "DORMANT message"),
  covers("non-zero initial term", "node-comes-back", "DORMANT start()"),
  covers("tentative replaced", "tentative-replaced", "FOLLOWER proposal, tentative replaced"),
  covers("E2: quorum lowered", "quorum-lowered", "CANDIDATE vote, beyond a lowered quorum (E2)"),
  covers("E4: late yes", "late-yes-counts", "FOLLOWER scouting response, quorum reached"),
  covers("E6: old round", "stop-keeps-the-round", "DORMANT start() with an old round (E6)"),
];

describe.each([...upstreamTests, ...additionalCases])("$description: $scenario", ({ scenario, rows }) => {
  test("covers its table rows", () => {
    const covered = new Set(play(scenario).transitions.flatMap(coveredRows));
    expect(rows.filter((row) => !covered.has(row))).toEqual([]);
  });
});

test("each of the 20 unit tests has a scenario", () => {
  const numbers = new Set(upstreamTests.map(({ description }) => Number.parseInt(description, 10)));
  expect([...numbers]).toEqual(Array.from({ length: 20 }, (_, index) => index + 1));
});

describe("overall coverage", () => {
  const names = readdirSync(directory).filter((name) => name.endsWith(".scenario"));
  const runs = names.map((name) => play(name.replace(".scenario", "")));
  const covered = new Set(runs.flatMap(({ transitions }) => transitions.flatMap(coveredRows)));

  test("the scenarios cover almost every row", () => {
    expect(rowNames.filter((row) => !covered.has(row)).length).toBeLessThan(10);
  });

  test("the scenarios and random fault schedules cover every row but one", { tags: "slow" }, () => {
    const reached = new Set<RowName>(covered);
    for (const count of [3, 5])
      for (let seed = 1; seed <= 100; seed += 1)
        simulate({
          ...randomScenario({ nodes: serverNames(count), seed, steps: 150, faults: true }),
          sink: (transition) => {
            for (const row of coveredRows(transition)) reached.add(row);
          },
        });
    // This row is unreachable in a cluster, because a leader sends a heartbeat before a cession on the same
    // connection. impl/elector/step.follower.test.ts covers it.
    expect(rowNames.filter((row) => !reached.has(row))).toEqual(["FOLLOWER cession of the tentative"]);
  });
});
