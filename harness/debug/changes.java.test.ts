import { writeFileSync } from "node:fs";
import path from "node:path";
import { expect, test } from "vitest";
import type { CheckReport } from "../check/checkReport.ts";
import { withTempDir } from "../check/fixtures/validate.ts";
import type { InputOptions } from "../cli/commands/check/findInput.ts";
import { openDebugger } from "../cli/commands/debug.ts";
import { INPUT_KINDS, writeInput } from "../cli/commands/fixtures/inputKinds.ts";
import { callCommand } from "../cli/fixtures/callCommand.ts";
import { orFail } from "../cli/session/command.ts";
import { packageFile } from "../common/files.ts";
import { toTraceEdit } from "./changes.ts";
import type { EventChange } from "./protocol.ts";

const context = { env: process.env, progress: () => undefined, signal: new AbortController().signal };
const NIGHTLY = { tags: "nightly", timeout: 300_000 };

/** Validates a run without changes, and with each event replaced by its own text. Returns the verdict of all three. */
const verdictAfterRoundTrip = async (input: string, options: InputOptions): Promise<string> => {
  const { traceDebugger } = orFail(await openDebugger([input], options, context));
  try {
    const { openedTrace } = traceDebugger;
    const { verdict, matched } = openedTrace.report;
    const retyped = openedTrace.events.map(({ event }, position) => ({
      position,
      edited: JSON.stringify(event),
    }));
    for (const changes of [[], retyped]) {
      const { report } = orFail(await traceDebugger.edit(orFail(toTraceEdit(openedTrace, changes))));
      expect(report, `${changes.length} changes`).toMatchObject({ verdict, matched });
    }
    return verdict;
  } finally {
    await traceDebugger.close();
  }
};

const DOOR = String.raw`---- MODULE Door ----
VARIABLE isOpen
Init == isOpen = FALSE
Open == ~isOpen /\ isOpen' = TRUE
Close == isOpen /\ isOpen' = FALSE
Next == Open \/ Close
Closed == isOpen ~> ~isOpen
====`;

test.each([
  [
    "a line that is no event shows that a deadline has passed",
    ["10:00:00 open", "10:00:09 idle"],
    "diverges",
  ],
  [
    "whole seconds do not show that a deadline has passed",
    ["10:00:00 open", "10:00:02 close"],
    "inconclusive",
  ],
])("an edit knows that %s", (_, lines, verdict) =>
  withTempDir(async (directory) => {
    const files = {
      "Door.tla": DOOR,
      "Door.cfg": "INIT Init NEXT Next PROPERTY Closed",
      "config.json": JSON.stringify({
        spec: "Door.tla",
        cfg: "Door.cfg",
        patterns: { "{@time} open": "Open", "{@time} close": "Close", "{@time} idle": null },
        deadlines: { Closed: { ms: 1500 } },
      }),
      "door.log": lines.map((line) => `2026-05-04T${line.replace(" ", "Z ")}\n`).join(""),
    };
    for (const [name, text] of Object.entries(files)) writeFileSync(path.join(directory, name), text);
    const options = { config: path.join(directory, "config.json"), outDir: directory };
    expect(await verdictAfterRoundTrip(path.join(directory, "door.log"), options)).toBe(verdict);
  }),
);

const CELL = String.raw`---- MODULE Cell ----
EXTENDS Naturals
VARIABLE x
Init == x = 0
Write(v) == x' = v
Read(v) == v = x /\ UNCHANGED x
Next == \E v \in 0..2 : Write(v) \/ Read(v)
====`;

const HISTORY = [
  { node: "a", action: "Write", args: { v: 1 }, began: 1, id: "pending" },
  { node: "b", action: "Write", args: { v: 2 }, began: 10, ended: 20 },
  { node: "b", action: "Read", args: { v: 2 }, began: 30, ended: 40 },
  { node: "c", action: "Read", args: { v: 2 }, began: 35, ended: 60 },
];

test("an edit of a history has the verdict of its file, or is refused if it changes the order", () =>
  withTempDir(async (outDir) => {
    const write = (name: string, events: readonly object[]): string => {
      writeFileSync(path.join(outDir, name), events.map((event) => `${JSON.stringify(event)}\n`).join(""));
      return path.join(outDir, name);
    };
    const spec = path.join(outDir, "Cell.tla");
    writeFileSync(spec, CELL);
    writeFileSync(path.join(outDir, "Cell.cfg"), "INIT Init NEXT Next");
    const options = { spec, cfg: path.join(outDir, "Cell.cfg"), outDir };
    const { traceDebugger } = orFail(await openDebugger([write("h.ndjson", HISTORY)], options, context));
    const { openedTrace } = traceDebugger;
    const apply = (change: EventChange) => traceDebugger.edit(orFail(toTraceEdit(openedTrace, [change])));
    try {
      const verdicts = new Map<string, string>();
      for (const [position, { event }] of openedTrace.events.entries()) {
        const changed = [0, 1, 2].map((v) => ({ ...event, args: { v } }));
        for (const [index, edited] of [...changed, undefined].entries()) {
          const events = openedTrace.events.flatMap((other) =>
            other.event === event ? (edited ?? []) : other.event,
          );
          const lines = events
            .map(({ seq: _seq, ...line }) => line)
            .toSorted((a, b) => Number(a.began) - Number(b.began));
          const change = edited ? { edited: JSON.stringify(edited) } : { isSkipped: true };
          verdicts.set(
            write(`${position}-${index}.ndjson`, lines),
            orFail(await apply({ position, ...change })).report.verdict,
          );
        }
      }
      const args = [
        "check",
        ...verdicts.keys(),
        "--spec",
        spec,
        "--cfg",
        options.cfg,
        "--json",
        "--no-advice",
      ];
      const { traces } = JSON.parse((await callCommand(args, outDir)).stdout) as CheckReport;
      expect(traces.map(({ verdict }) => verdict)).toEqual([...verdicts.values()]);
      expect(new Set(verdicts.values())).toEqual(new Set(["conforms", "diverges"]));
      const first = openedTrace.events[0]?.event;
      for (const fields of [{ began: 0 }, { node: "z" }, { after: ["pending"] }])
        expect(await apply({ position: 0, edited: JSON.stringify({ ...first, ...fields }) })).toMatchObject({
          problems: [
            { message: expect.stringContaining(`cannot set ${Object.keys(fields).join()},`) as string },
          ],
        });
      expect(await apply({ position: 1, inserted: JSON.stringify(HISTORY[1]) })).toMatchObject({ ok: false });
    } finally {
      await traceDebugger.close();
    }
  }));

const stepsEndingWith = (n: number) => [
  { node: "b", action: "Add", args: { n: 1 } },
  { node: "a", action: "Add", args: { n: 2 } },
  { node: "b", action: "Add", args: { n: 3 } },
  { node: "a", action: "See", args: { n } },
];

test.for(Object.entries(INPUT_KINDS))("%s keeps its verdict", NIGHTLY, async ([, toInput]) => {
  const verdictOf = (n: number) =>
    withTempDir((directory) => {
      const { input, options } = writeInput(directory, toInput(stepsEndingWith(n)));
      return verdictAfterRoundTrip(input, options);
    });
  expect(await verdictOf(3)).not.toBe("diverges");
  expect(await verdictOf(9)).toBe("diverges");
});

test.for([
  ["bank/read-skew.edn", "conformance.config.mjs"],
  ["etcd-cluster/stale.ndjson", "conformance.config.mjs"],
  ["ids/ids.jsonl", "conformance.config.mjs"],
  ["ids/stale.jsonl", "conformance.config.mjs"],
  ["jobs/good", "final.config.mjs"],
  ["jobs/wrong", "conformance.config.mjs"],
  ["kv/cas.edn", "independent.config.mjs"],
  ["kv/stale.ndjson", "conformance.config.json"],
  ["lock.itf.json", "conformance.config.json"],
  ["mail/wrong.ndjson", "conformance.config.json"],
  ["orders/orders.log", "conformance.config.mjs"],
  ["otel/dropped.jsonl", "conformance.config.mjs"],
  ["otel/spans.jsonl", "conformance.config.mjs"],
  ["patterns/app.log", "conformance.config.json"],
  ["pino/gap.jsonl", "gaps.config.mjs"],
  ["pino/wrong.jsonl", "conformance.config.mjs"],
  ["queue/good.ndjson", "conformance.config.json"],
  ["quint/overdraft.ndjson", "bank.qnt"],
  ["register/wrong.edn", "conformance.config.mjs"],
  ["replica/wrong.jsonl", "conformance.config.mjs"],
  ["requests/run.ndjson", "deadline.config.json"],
  ["txn/lost-update.edn", "jepsen.config.mjs"],
  ["upstream/wrong", "conformance.config.mjs"],
] as const)("the example %s keeps its verdict", NIGHTLY, ([name, settings]) =>
  withTempDir(async (outDir) => {
    const input = packageFile("docs", "example", name);
    const file = path.join(path.dirname(input), settings);
    await verdictAfterRoundTrip(input, { [file.endsWith(".qnt") ? "spec" : "config"]: file, outDir });
  }),
);
