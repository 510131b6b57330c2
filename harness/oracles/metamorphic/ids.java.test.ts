import { expect, test } from "vitest";
import { directoryForSuite } from "../../../traces/fixtures/temporaryDirectory.ts";
import { checkFiles } from "../../cli/commands/check/fixtures/checkFiles.ts";
import { createRandom, itemAt } from "../differential/fixtures/random.ts";
import { TEST_SEED } from "../differential/fixtures/seeds.ts";

// With "ids", a run must get the verdict that it has if the cfg lists the real members, or else none.

const root = directoryForSuite();

const GUARDS = {
  Majority: "2 * Cardinality(votes) > Cardinality(Node)",
  Unanimous: "votes = Node",
  Remind: String.raw`\E other \in Node : other \notin votes`,
  Listed: String.raw`\E q \in Quorum : q \subseteq votes`,
  Seconded: "Cardinality(votes) > 1",
};

const specWith = (definitions: string): string => String.raw`---- MODULE Poll ----
EXTENDS Naturals, FiniteSets
CONSTANTS Node, Quorum
VARIABLE votes
${definitions}
Init == votes = {}
Vote(n) == n \notin votes /\ votes' = votes \cup {n}
Withdraw == \E n \in Node : votes' = votes \ {n}
${Object.entries(GUARDS)
  .map(([name, guard]) => String.raw`${name} == (${guard}) /\ UNCHANGED votes`)
  .join("\n")}
Next == Withdraw \/ ${Object.keys(GUARDS).join(String.raw` \/ `)} \/ \E n \in Node : Vote(n)
====`;

const PATTERNS = {
  "{@run} Vote {n}": "Vote",
  "{@run} Withdraw {n}": "Withdraw",
  ...Object.fromEntries(Object.keys(GUARDS).map((name) => [`{@run} ${name}`, name])),
};

/** The members in the cfg, those in the log, and whether the cfg replaces the constants with definitions. */
const NAMINGS = [
  ["a1 a2 a3", "east west north", false],
  ["1 2 3", "7 8 9", true],
  ['"a" "b" "c"', "east west north", true],
  ["a1 a2 a3", "a1 a2 a3", false],
  ["1 2 3", "0 1 2", false],
  ["a1 a2 a3", "a1 west north", false],
] as const;

const modelWith = (members: readonly string[], isReplaced: boolean) => {
  const quorums = members.map((absent) => `{${members.filter((member) => member !== absent).join()}}`);
  const [node, quorum] = [`{${members.join()}}`, `{${quorums.join()}}`];
  return {
    "Poll.tla": specWith(isReplaced ? `MCNode == ${node}\nMCQuorum == ${quorum}` : ""),
    "Poll.cfg": `INIT Init NEXT Next CONSTANTS ${isReplaced ? "Node <- MCNode Quorum <- MCQuorum" : `Node = ${node} Quorum = ${quorum}`}`,
  };
};

const compare = async (naming: number, seed: number): Promise<void> => {
  const random = createRandom(seed, naming);
  const [inCfg, inLog, isReplaced] = itemAt(NAMINGS, naming);
  const members = random.shuffled(inLog.split(" "));
  const runs = Array.from({ length: 60 }, () => {
    const active = members.slice(0, random.between(1, members.length));
    const nodes = [...random.shuffled(active), ...(random.chance(0.3) ? [random.pick(active)] : [])];
    const steps = nodes.map((node) => `${random.chance(0.7) ? "Vote" : "Withdraw"} ${node}`);
    const decision = random.pick(Object.keys(GUARDS));
    const needsNoGuess =
      decision === "Seconded" || (decision !== "Listed" && active.length === members.length);
    return { lines: [...steps, decision], needsNoGuess };
  });
  const log = runs.flatMap(({ lines }, index) => lines.map((line) => `r${index} ${line}\n`)).join("");
  const verdictsWith = async (model: object, keys: object) => {
    const config = JSON.stringify({ spec: "Poll.tla", cfg: "Poll.cfg", patterns: PATTERNS, ...keys });
    const files = { ...model, "poll.log": log, "conformance.config.mjs": `export default ${config};` };
    return (await checkFiles(root, files, ["poll.log"])).traces.map(({ verdict }) => verdict);
  };
  const expected = await verdictsWith(modelWith(members, false), {});
  const actual = await verdictsWith(modelWith(inCfg.split(" "), isReplaced), {
    constants: { Node: "ids" },
  });
  const wrong = runs.flatMap(({ lines, needsNoGuess }, index) =>
    actual[index] === expected[index] || (actual[index] === "inconclusive" && !needsNoGuess)
      ? []
      : `${lines.join(", ")}: ${actual[index] ?? "no verdict"}`,
  );
  expect(wrong).toEqual([]);
  expect(new Set(actual).size).toBe(3);
};

test("idle members never give a wrong verdict", () => compare(0, 1));

test.for([...NAMINGS.keys()])("nor do they with the naming %i", { tags: "nightly" }, (naming) =>
  compare(naming, TEST_SEED),
);
