import { expect, test } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { withStepRange } from "../../../traces/ordering/times.ts";
import type { DivergenceReason } from "../checkReport.ts";
import { rankBlockedEvents, type RankedEvent } from "./blockedEventRank.ts";

const REASONS = {
  disabled: { kind: "disabled", action: "Act", message: "" },
  state: { kind: "state", path: "x", expected: "1", logged: "2" },
  law: { kind: "law", name: "Safe" },
} as const satisfies Record<string, DivergenceReason>;

type Blocked = readonly [kind: keyof typeof REASONS, times: Partial<TraceEvent>];

const LATE = withStepRange({ seq: 1, at: 3 }, { earliest: 1, latest: 3 });

test.for<readonly [string, Blocked, Blocked]>([
  ["the earlier event", ["disabled", { at: 1 }], ["state", { at: 2 }]],
  ["a late event that may have happened earlier", ["disabled", LATE], ["state", { at: 2 }]],
  ["a violated property", ["law", { at: 2 }], ["state", { at: 1 }]],
  ["the closer event at the same time", ["state", { at: 1 }], ["disabled", { at: 1 }]],
  ["the closer event if a time is missing", ["state", { at: 2 }], ["disabled", {}]],
  ["the closer operation", ["state", { began: 2, ended: 4 }], ["disabled", { began: 1, ended: 3 }]],
])("puts first %s", ([, first, second]) => {
  const events = [second, first].map(
    ([kind, times]) =>
      ({
        result: { trace: { events: [{ line: 1, event: { seq: 1, ...times } }] }, matched: 0 },
        reasons: [REASONS[kind]],
      }) as unknown as RankedEvent,
  );
  expect(rankBlockedEvents(events)).toEqual(events.toReversed());
});
