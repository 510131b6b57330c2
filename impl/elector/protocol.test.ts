import { readFileSync } from "node:fs";
import { describe, expect, test } from "vitest";
import { noOutput } from "./effect.ts";
import * as e from "./fixtures/examples.ts";
import { step } from "./step.ts";
import { TIMER_KINDS, type ElectorEvent, type ElectorState, type MessageKind } from "./types.ts";

// Compares the transition tables in docs/blazingmq/protocol.md, section 1.5, with the elector: which events
// have an effect in each role, and which timers they start.

const page = readFileSync(new URL("../../docs/blazingmq/protocol.md", import.meta.url), "utf8");

/**
 * Maps each event to the timers that it can start, such as ELECTION_RESULT to HEARTBEAT_BROADCAST and
 * RANDOM_WAIT.
 */
type Effects = Readonly<Record<string, readonly string[]>>;

const effectsOf = (pairs: readonly (readonly [event: string, timer: string | null])[]): Effects => {
  const events = [...new Set(pairs.map(([event]) => event))].sort();
  const timersOf = (event: string) =>
    pairs.flatMap(([name, timer]) => (name === event && timer ? [timer] : []));
  return Object.fromEntries(events.map((event) => [event, [...new Set(timersOf(event))].sort()]));
};

const documentedEffects = (role: string): Effects => {
  const [, table = ""] = page.split(`**${role}**\n\n`);
  const rows = [...(table.split("\n\n")[0] ?? "").matchAll(/^\|(.*)\|$/gmu)].slice(2);
  let events: readonly string[] = [];
  return effectsOf(
    rows.flatMap(([, row = ""]) => {
      const cells = row.split("|").map((cell) => cell.trim());
      const eventNames = cells[0]?.match(/[A-Z]+_[A-Z_]+/gu) ?? [];
      if (eventNames.length > 0) events = eventNames;
      return events.map((event) => [event, cells.at(-1) ?? null] as const);
    }),
  );
};

const MESSAGES: Readonly<Record<Exclude<MessageKind, "NodeStatus">, string>> = {
  ElectionProposal: "ELECTION_PROPOSAL",
  ElectionResponse: "ELECTION_RESPONSE",
  LeaderHeartbeat: "LEADER_HEARTBEAT",
  HeartbeatResponse: "HEARTBEAT_RESPONSE",
  ScoutingRequest: "SCOUTING_REQUEST",
  ScoutingResponse: "SCOUTING_RESPONSE",
  LeadershipCession: "LEADERSHIP_CESSION",
};

const EVENTS: readonly (readonly [name: string, event: ElectorEvent])[] = [
  ...TIMER_KINDS.map((kind) => [kind, e.timer(kind)] as const),
  ...["S2", "S3"].flatMap((node) => [
    ["NODE_AVAILABLE", { kind: "nodeAvailable", node }] as const,
    ["NODE_UNAVAILABLE", { kind: "nodeUnavailable", node }] as const,
    ...Object.entries(MESSAGES).flatMap(([kind, name]) =>
      [4, 5, 6].flatMap((term) =>
        [true, false].map((willVote) => {
          // The cast is safe because `kind` is a key of MESSAGES.
          const message = { kind: kind as MessageKind, term, willVote };
          return [name, { kind: "message", from: node, message }] as const;
        }),
      ),
    ),
  ]),
];

const actualEffects = (states: readonly ElectorState[]): Effects =>
  effectsOf(
    states.flatMap((state) =>
      EVENTS.flatMap(([name, event]) => {
        const { state: after, output } = step(state, { event, now: 1_000_000 });
        const hasNoEffect = after === state && JSON.stringify(output) === JSON.stringify(noOutput);
        return hasNoEffect ? [] : [[name, output.timer] as const];
      }),
    ),
  );

describe("docs/blazingmq/protocol.md matches the elector in the role", () => {
  const followers = [
    e.follower(),
    { ...e.follower(), quorum: 1 },
    e.following("S2"),
    e.voted("S2"),
    e.scouting(),
    e.scouting({ S1: true, S4: true }),
    e.scouting({ S1: true, S2: false, S4: false }),
  ];
  const candidates = [e.candidate(), e.candidate(["S1", "S2"]), e.candidate(["S1", "S2", "S4"])];

  test.each([
    ["FOLLOWER", followers],
    ["CANDIDATE", candidates],
    ["LEADER", [e.leader(), e.leader(["S1", "S2", "S3", "S4"])]],
  ])("%s", (role, states) => {
    expect(Object.keys(documentedEffects(role)).length).toBeGreaterThan(5);
    expect(actualEffects(states)).toEqual(documentedEffects(role));
  });
});
