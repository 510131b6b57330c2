// @module-tag nightly
import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { LogEvent } from "../../../traces/logs/logEvent.ts";
import { toConverter } from "../../../traces/logs/converters/converter.ts";
import { withFields } from "../../../traces/logs/partialValues.ts";
import { loadTestSpec } from "../../check/fixtures/runs.ts";
import { createTestSession, validateRunsToReport, withTempDir } from "../../check/fixtures/validate.ts";
import { createRandom, type Random } from "./fixtures/random.ts";
import { readIntegerEnv, TEST_SEED } from "./fixtures/seeds.ts";

const MODULE = String.raw`EXTENDS Naturals, Sequences
VARIABLES msgs, box, past
Message == [to : {"a", "b"}, term : 1..2]
Init == msgs = {} /\ box = [held |-> {}, size |-> 0] /\ past = <<>>
Put(ms) == msgs' = ms /\ box' = [box EXCEPT !.held = ms] /\ past' = Append(past, ms)
Drop(ms) == ms = msgs /\ UNCHANGED <<msgs, box, past>>
Next == \E ms \in SUBSET Message : Put(ms) \/ Drop(ms)`;

interface Message {
  readonly to?: string | undefined;
  readonly term?: number | undefined;
}

const MESSAGES = ["a", "b"].flatMap((to) => [1, 2].map((term): Message => ({ to, term })));

/** Returns whether each item can stand for one element, so that together they are the set. */
const describes = (
  items: readonly Message[],
  set: readonly Message[],
  used: readonly Message[] = [],
): boolean => {
  const [item, ...rest] = items;
  if (item === undefined) return set.every((element) => used.includes(element));
  const matches = ({ to, term }: Message): boolean => (item.to ?? to) === to && (item.term ?? term) === term;
  return set.some((element) => matches(element) && describes(rest, set, [...used, element]));
};

const generateCase = (random: Random) => {
  const set = MESSAGES.filter(() => random.chance(0.5));
  const items = random
    .shuffled([...set.filter(() => random.chance(0.85)), ...MESSAGES.filter(() => random.chance(0.1))])
    .map(({ to, term }): Message => random.pick([{ to }, { term }, { to, term }]));
  const list = items.map((item) => (Object.keys(item).length === 2 ? item : withFields({ ...item })));
  const put = { action: "Put", args: { ms: set } };
  const events = random.pick<readonly object[]>([
    [{ ...put, state: { msgs: list } }],
    [{ ...put, state: { msgs: { "#set": list } } }],
    [{ ...put, state: { box: withFields({ held: list }) } }],
    [{ ...put, state: { box: { "#changed": [["held", list]] } } }],
    [{ ...put, state: { past: { "#appended": [list] } } }],
    [put, { before: { past: [list] } }],
    [put, { action: "Drop", args: { ms: list } }],
  ]);
  return { events, verdict: describes(items, set) ? "conforms" : "diverges" };
};

const seed = readIntegerEnv("DIFFERENTIAL_SEED") ?? TEST_SEED;

test(`an array of partial elements matches a set (seed ${seed})`, () =>
  withTempDir(async (directory) => {
    const declarations = { fromLog: toConverter((record: unknown) => record as LogEvent) };
    const spec = await loadTestSpec(directory, { module: MODULE, declarations });
    const random = createRandom(seed);
    const cases = Array.from({ length: 200 }, () => generateCase(random));
    const files = cases.map(({ events }, index) => {
      const file = path.join(directory, `${index}.jsonl`);
      writeFileSync(file, events.map((line) => `${JSON.stringify(line)}\n`).join(""));
      return file;
    });
    const session = { ...createTestSession(path.join(directory, "run")), includeLikelyCauses: false };
    const { traces } = await validateRunsToReport(files, spec, session);
    expect(traces.map(({ verdict }) => verdict)).toEqual(cases.map(({ verdict }) => verdict));
  }));
