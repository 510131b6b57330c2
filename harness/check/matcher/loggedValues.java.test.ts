import { describe, expect, test } from "vitest";
import type { Trace } from "../../../traces/format/trace.ts";
import { mergeTraces } from "../../../traces/ordering/merge.ts";
import {
  loadFixtureSpec,
  withTempDir,
  validateFixture,
  createTestSession,
  type Event,
  type TestTrace,
  validateRunsToReport,
} from "../fixtures/validate.ts";

const initEvent: Event = { action: "Init", state: { now: 2, log: [] } };
const tick = (t: number | string): Event => ({ action: "Tick", args: { t } });
const txn = (...ops: (number | string)[]): Event => ({ action: "Txn", args: { ops } });
const both = (a: number, b: number): Event => ({ action: "Both", args: { a, b } });
const send = (from: string, n: number): Event => ({ action: "Send", args: { m: { from, n } } });

const trace = (name: string, ...events: Event[]): TestTrace => ({ name, events });

const TRACES = [
  trace("valid", initEvent, tick(3), txn(1, 2), both(1, 2), { action: "Clear" }, send("n1", 4)),
  trace("too early", initEvent, tick(1)),
  trace("not in the set", initEvent, tick(-3)),
  trace("a string", initEvent, tick("3")),
  trace("an empty transaction", initEvent, txn()),
  trace("nothing to clear", initEvent, { action: "Clear" }),
  trace("a sequence of strings", initEvent, txn("1")),
  trace("a pair outside its set", initEvent, both(-1, 2)),
  trace("a message from an unknown node", initEvent, send("n3", 4)),
  trace("a false condition in Next", initEvent, send("n1", 1)),
  trace("an initial value outside its set", { action: "Init", state: { now: -1 } }),
  trace("a wrong initial value", { action: "Init", state: { now: 2, log: [1] } }),
];

describe("logged values", () => {
  test("get the same verdicts whether or not TLC can enumerate their sets", async () => {
    const session = { includeLikelyCauses: false };
    const withInfiniteSets = await validateFixture(TRACES, "Given", session);
    const withFiniteSets = await validateFixture(TRACES, "Given", { ...session, cfg: "Given.small.cfg" });
    const summarize = ({ reportFor }: typeof withInfiniteSets, name: string) => {
      const { verdict, matched, divergence } = reportFor(name);
      return { name, verdict, matched, why: divergence?.why[0]?.kind };
    };
    const results = TRACES.map(({ name }) => summarize(withInfiniteSets, name));
    expect(results).toEqual(TRACES.map(({ name }) => summarize(withFiniteSets, name)));
    expect(results.map((result) => result.verdict)).toEqual([
      "conforms",
      ...TRACES.slice(1).map(() => "diverges"),
    ]);
    expect(withInfiniteSets.reportFor("a string").divergence?.summary).toContain('"3" is not in Times = Nat');
  });

  test("are also used when each process logs only its own part of the initial state", () =>
    withTempDir(async (directory) => {
      const header = { format: "tla-trace", version: 1, spec: "Given" } as const;
      const log = (file: string, ...events: readonly Event[]) => ({
        file,
        header,
        events: events.map((event, index) => ({
          line: index + 2,
          event: { seq: index + 1, ...event },
        })) as Trace["events"],
      });
      const clock = (now: number) =>
        log(`clock ${now}.ndjson`, { action: "Init", state: { now } }, tick(7), both(1, 2));
      const listLog = log("list.ndjson", { action: "Init", state: { log: [] } }, txn(1, 2), txn(3));
      const runs = [clock(2), clock(7)].flatMap((clockLog) => {
        const mergeResult = mergeTraces([clockLog, listLog]);
        return mergeResult.ok ? [mergeResult.value] : [];
      });
      const session = { ...createTestSession(directory), includeLikelyCauses: false };
      const { traces } = await validateRunsToReport(runs, await loadFixtureSpec("Given", directory), session);
      expect(traces.map(({ verdict, matched }) => [verdict, matched])).toEqual([
        ["conforms", 6],
        ["diverges", 4],
      ]);
    }));
});
