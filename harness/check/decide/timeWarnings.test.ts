import * as fc from "fast-check";
import { expect, test } from "vitest";
import type { LocatedEvent } from "../../../traces/format/trace.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { createStatsCollector } from "../assemble/traceStats.ts";
import { timeWarnings, type TimeSettings } from "./timeWarnings.ts";
import type { ValidatedTrace } from "./traceOutcome.ts";

type Entry = Omit<TraceEvent, "seq"> & Pick<LocatedEvent, "file" | "printed" | "isUntimed">;

const warningsFor = (entries: readonly Entry[], settings: TimeSettings, verdict = "conforms") => {
  const collector = createStatsCollector();
  for (const { file, printed, isUntimed, ...event } of entries)
    collector.addLoggedEvent(
      { file, printed, isUntimed, line: 1, event: { seq: 1, action: "A", ...event } },
      undefined,
    );
  const stored = JSON.stringify({ file: "run", outcome: { facts: collector.stats(), report: { verdict } } });
  return timeWarnings([JSON.parse(stored) as ValidatedTrace], settings);
};

const NOW = 1_790_000_000_000;
const at = (...times: readonly number[]): readonly Entry[] => times.map((time) => ({ at: time }));
const inUnit = (unit: number): readonly Entry[] => at(NOW / unit, (NOW + 90_001) / unit);
const inTwoLogs = (entries: readonly Entry[]) =>
  entries.map((entry, index) => ({ ...entry, file: `log${index % 2}` }));
const operations = (...times: readonly number[]) => times.map((time) => ({ began: time, ended: time }));
const DEADLINE = { deadline: 500 };

test.each<readonly [string, readonly Entry[], TimeSettings, string]>([
  ["seconds", inUnit(1000), DEADLINE, "like seconds"],
  ["microseconds", inUnit(1e-3), DEADLINE, "like microseconds"],
  ["nanoseconds", inUnit(1e-6), DEADLINE, "like nanoseconds"],
  ["the digits of a date", at(20260105100000, 20260105100130), DEADLINE, "too large"],
  ["seconds with a skew", inTwoLogs(inUnit(1000)), { skew: 5 }, "like seconds"],
  ["logs in different units", inTwoLogs(at(NOW, NOW / 1000)), { skew: 0 }, "like seconds"],
  ["seconds with late", inUnit(1000).map((entry) => ({ ...entry, late: { ms: 20 } })), {}, "like seconds"],
  [
    "a history with :time in milliseconds",
    operations(NOW / 1e6, (NOW + 90_000) / 1e6),
    DEADLINE,
    "a million",
  ],
  ["invocations in seconds", [{ began: NOW / 1000, ended: NOW }], {}, "different units"],
  ["responses in microseconds", [{ began: NOW, ended: NOW * 1000 }], {}, "different units"],
  ["invocations at 0", [{ began: 0, ended: NOW }], {}, "different units"],
  ["a client with seconds", operations(NOW, NOW / 1000), {}, "different units"],
  ["dates next to uptimes", inTwoLogs(at(NOW, 2000)), { skew: 5 }, "kinds of clock"],
  ["equal times", at(2026, 2026), DEADLINE, "the same time"],
  ["times that fromHistory separated", operations(7, 7.000001), DEADLINE, "almost the same time"],
  ["operations at one time", operations(7, 7), {}, "the same time"],
  ["a log without times", inTwoLogs([{ at: 1 }, {}]), { skew: 0 }, "no event of log1"],
  ["no responses", [{ began: 1 }, { began: 2 }], {}, "no operation has a response"],
  ["no invocations", [{ ended: 1 }, { ended: 2 }], {}, "no operation has began"],
  ["a time of day at midnight", at(86_399_000, 90_000), DEADLINE, "goes back"],
])("warns about %s", (_, entries, settings, text) => {
  expect(warningsFor(entries, settings)).toMatchObject([
    { code: "VAC015", message: expect.stringContaining(text) as string },
  ]);
});

test.each<readonly [string, readonly Entry[], TimeSettings]>([
  ["nanoseconds since the start", operations(0, 5e6, 2e9, 2e12), {}],
  ["whole seconds, which get a second reading instead", at(NOW, NOW + 20_000), { deadline: 9999 }],
  ["whole seconds in all logs", inTwoLogs(at(NOW, NOW + 1000, NOW + 2000)), { skew: 5 }],
  ["a run that is longer than the skew", inTwoLogs(at(1, 7)), { skew: 5 }],
  ["milliseconds", inUnit(1), DEADLINE],
  ["a unit that nothing depends on", inUnit(1000), {}],
  ["any unit with a skew of 0", inTwoLogs(inUnit(1e-6)), { skew: 0 }],
  ["a skew for a single log", inUnit(1000), { skew: 5 }],
  ["equal times that nothing depends on", at(1, 1), {}],
  ["a recorder's log without times", inTwoLogs([{ at: 1 }, { node: "a", nodeSeq: 1 }]), { skew: 0 }],
  ["threads whose times are slightly out of order", at(0, 1000, 990), DEADLINE],
])("accepts %s", (_, entries, settings) => {
  expect(warningsFor(entries, settings)).toEqual([]);
});

test("a history without a response is in doubt, whether or not it has times", async () => {
  const operation = fc.record({ hasResponse: fc.boolean(), file: fc.constantFrom("a", "b") });
  await fc.assert(
    fc.property(fc.array(operation, { minLength: 1, maxLength: 4 }), (history) => {
      const timed = history.map(({ hasResponse, file }, index) => ({
        file,
        began: 2 * index + 1,
        ...(hasResponse && { ended: 2 * index + 2 }),
      }));
      const untimed = timed.map((entry) => ({ ...entry, isUntimed: true as const }));
      const isInDoubt = history.length > 1 && !history.some(({ hasResponse }) => hasResponse);
      expect(warningsFor(timed, {})).toMatchObject(isInDoubt ? [{ code: "VAC015" }] : []);
      expect(warningsFor(untimed, {})).toMatchObject(isInDoubt ? [{ code: "VAC015" }] : []);
    }),
  );
});

test("reports a wrong unit for a divergence too, and only advises if a run is shorter than the deadline", () => {
  expect(warningsFor(inUnit(1e-3), DEADLINE, "diverges")).toHaveLength(1);
  expect(warningsFor(at(0.25, 90.5), DEADLINE)).toMatchObject([{ code: "VAC016" }]);
});

test("doubts the unit of a run within the skew, but not that of syslog's dates", () => {
  expect(warningsFor(inTwoLogs(at(1, 6)), { skew: 5 })).toMatchObject([{ code: "VAC016" }]);
  expect(warningsFor(at(Date.UTC(2000, 4), Date.UTC(2000, 4) + 1), DEADLINE)).toMatchObject([{ hint: true }]);
});

test.each<readonly [number, TimeSettings, number]>([
  [1000, { skew: 1000 }, 0],
  [1000, { deadline: 10_000 }, 0],
  [1000, { deadline: 9999 }, 0],
  [1, { skew: 1000 }, 1],
])(
  "equal times that are printed in units of %i ms have with %j %i warnings",
  (resolution, settings, count) => {
    const entry = { at: NOW, printed: { ms: NOW, resolution, kind: "zoned" } } as const;
    const warnings = warningsFor(inTwoLogs([entry, entry]), settings);
    expect(warnings.filter(({ code }) => code === "VAC015")).toHaveLength(count);
  },
);
