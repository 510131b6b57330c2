import { describe, expect, test } from "vitest";
import type { LoggedValue } from "../../../traces/format/itf.ts";
import { validateFixture, type Event, type TestTrace } from "../fixtures/validate.ts";

const [ONE, TWO] = [
  { term: 1, from: "n1" },
  { term: 2, from: "n2" },
];
const firstEvent: Event = { action: "Receive", args: { n: "n1", m: ONE } };

/** Builds the last event of a trace. Node n1 has already received ONE, and now receives TWO or drops ONE. */
const receiveEvent = (state: Readonly<Record<string, LoggedValue>>, m: LoggedValue = TWO): Event => ({
  action: "Receive",
  args: { n: "n1", m },
  state,
});
const dropEvent = (state: Readonly<Record<string, LoggedValue>>): Event => ({
  action: "Drop",
  args: { m: ONE },
  state,
});

const CONFORMING_EVENTS: readonly Event[] = [
  receiveEvent({}, { "#at": [["term", 2]] }),
  receiveEvent({}, { term: 2, from: "n2" }),
  receiveEvent({ last: [2, { "#at": [["vote", "n1"]] }] }),
  receiveEvent({ last: { "#at": [[2, { "#at": [["term", 2]] }]] } }),
  receiveEvent({ log: { "#at": [["n1", { "#at": [[2, TWO]] }]] } }),
  receiveEvent({ log: { "#at": [["n1", { "#appended": [TWO] }]] } }),
  receiveEvent({ log: { "#changed": [["n1", [ONE, TWO]]] } }),
  // A definition of the spec, logged like a variable.
  receiveEvent({ LogLength: { n1: 2, n2: 0 } }),
  receiveEvent({ LogLength: { "#changed": [["n1", 2]] } }),
  // Most loggers write a function over nodes as an object. The spec has no record with these fields.
  receiveEvent({ log: { n1: [ONE, TWO], n2: [] } }),
  receiveEvent({ seen: { "#added": [TWO] }, net: { "#added": [TWO] } }),
  {
    action: "Receive",
    args: { n: "n1", m: ONE },
    state: { seen: { "#added": [ONE] }, net: { "#added": [ONE] } },
  },
  dropEvent({ seen: { "#removed": [ONE] }, net: { "#removed": [ONE] } }),
  receiveEvent({ log: { "#at": [["n1", { "#size": 2 }]] }, seen: { "#size": 2 } }),
  { ...receiveEvent({}), before: { log: { n1: [ONE], n2: [] }, seen: { "#size": 1 } } },
  // An event with only a pre-state is not a step.
  { before: { log: { n1: [ONE], n2: [] } } },
  { action: "Drop | Receive", args: { m: TWO }, state: { log: { "#at": [["n1", [ONE, TWO]]] } } },
];

/** Diverging events, each with the path at which the explanation reports the difference. */
const DIVERGING_EVENTS: readonly (readonly [Event, string | null])[] = [
  [receiveEvent({}, { "#at": [["term", 3]] }), null],
  [receiveEvent({ last: [2, { "#at": [["vote", "n2"]] }] }), "last[2].vote"],
  [receiveEvent({ last: [{ "#at": [[1, 1]] }, 2] }), "last[1]"],
  [receiveEvent({ log: { "#at": [["n1", { "#at": [[2, ONE]] }]] } }), "log[n1][2].from"],
  [receiveEvent({ log: { "#at": [["n2", { "#appended": [TWO] }]] } }), "log[n2][1]"],
  [receiveEvent({ log: { "#changed": [["n2", [TWO]]] } }), "log[n1][2]"],
  [receiveEvent({ seen: { "#added": [ONE] } }), "seen"],
  [receiveEvent({ log: { n1: [ONE, TWO], n2: [ONE] } }), "log[n2][1]"],
  [receiveEvent({ LogLength: { n1: 1, n2: 0 } }), "LogLength[n1]"],
  [receiveEvent({ net: { "#added": [TWO, TWO] } }), null],
  [dropEvent({ seen: { "#removed": [TWO] } }), "seen"],
  [dropEvent({ net: { "#removed": [ONE], "#added": [TWO] } }), null],
  [receiveEvent({ last: { "#appended": [1] } }), null],
  [receiveEvent({ seen: { "#appended": [TWO] } }), null],
  [receiveEvent({ log: { "#at": [["n1", { "#size": 1 }]] } }), "log[n1]"],
  [{ ...receiveEvent({}), before: { log: { "#at": [["n1", [ONE, TWO]]] } } }, "log[n1][2]"],
  [{ before: { seen: { "#size": 2 } } }, "seen"],
  [
    { action: "Drop | Receive", args: { n: "n1", m: ONE }, state: { log: { "#at": [["n2", [ONE]]] } } },
    "log[n2][1]",
  ],
];

const traceOf = (event: Event, name: string): TestTrace => ({ name, events: [firstEvent, event] });

describe("partially logged values and logged changes", () => {
  test("are matched against variables and arguments", async () => {
    const conformingTraces = CONFORMING_EVENTS.map((event, index) => traceOf(event, `good ${index}`));
    const divergingTraces = DIVERGING_EVENTS.map(([event], index) => traceOf(event, `bad ${index}`));
    const { report, reportFor } = await validateFixture([...conformingTraces, ...divergingTraces], "Partly", {
      includeLikelyCauses: false,
    });
    expect(report.errors).toEqual([]);
    expect(conformingTraces.filter(({ name }) => reportFor(name).verdict !== "conforms")).toEqual([]);
    expect(divergingTraces.filter(({ name }) => reportFor(name).verdict !== "diverges")).toEqual([]);
    const paths = DIVERGING_EVENTS.map(([, path], index) => {
      const [reason] = reportFor(`bad ${index}`).divergence?.why ?? [];
      return path === null ? null : reason?.kind === "state" ? reason.path : reason?.kind;
    });
    expect(paths).toEqual(DIVERGING_EVENTS.map(([, path]) => path));
  });

  test("do not confuse a string with a sequence when TypeOK uses STRING", { tags: "nightly" }, async () => {
    const put = (s: string, state: Event["state"]): Event => ({
      action: "Put",
      args: { s },
      state: state ?? {},
    });
    const conformingTraces: readonly TestTrace[] = [
      { name: "a name", events: [put("a", { box: ["a"] }), { action: "Name", state: { who: "ann" } }] },
      { name: "a letter", events: [{ action: "Name", state: { who: "a" } }, put("b", { who: "a" })] },
    ];
    const divergingTraces: readonly TestTrace[] = [
      { name: "one letter", events: [put("a", { box: "a" })] },
      { name: "two letters", events: [put("a", {}), put("b", { box: "ab" })] },
      { name: "no letter", events: [{ action: "Name", state: { who: "a", box: "" } }] },
    ];
    const { reportFor } = await validateFixture([...conformingTraces, ...divergingTraces], "Mail", {
      includeLikelyCauses: false,
    });
    expect(conformingTraces.map(({ name }) => reportFor(name).verdict)).toEqual(
      conformingTraces.map(() => "conforms"),
    );
    expect(divergingTraces.map(({ name }) => reportFor(name).verdict)).toEqual(
      divergingTraces.map(() => "diverges"),
    );
  });
});
