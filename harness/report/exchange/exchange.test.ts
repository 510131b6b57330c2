import { describe, expect, it } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { convertItf } from "../../../traces/logs/itf/fromItf.ts";
import { toBehaviour, type DisplayedRun } from "../behaviour/behaviour.ts";
import { formatItf } from "./itf.ts";
import { formatMermaid } from "./mermaid.ts";
import { formatShiViz } from "./shiViz.ts";

const withLines = (events: readonly TraceEvent[]) =>
  events.map((event, index) => ({ line: index + 2, event }));
const run: DisplayedRun = {
  header: { format: "tla-trace", version: 1, spec: "Vote", nodes: ["S1", "S 2"], purpose: "a vote" },
  modelValues: ["S1"],
  events: withLines([
    {
      seq: 1,
      node: "S1",
      action: "Ask",
      args: { i: "S1" },
      state: { term: { S1: 1 }, log: [] },
      sent: ["m1", "m2"],
    },
    { seq: 2, node: "S 2", action: "Say; #1", state: { log: { "#appended": [7] } }, received: "m1" },
    { seq: 3, node: "S1", state: { log: { "#appended": ["x"] } } },
  ]),
};

describe("exporting a run to other tools", () => {
  it("ITF has the state after each event, and can be read back", () => {
    const document: unknown = JSON.parse(formatItf(run));
    expect(document).toMatchObject({
      vars: ["term", "log"],
      states: [
        { "#meta": { index: 0, action: "Ask(i = S1)" }, log: [] },
        { log: [{ "#bigint": "7" }] },
        { log: [{ "#bigint": "7" }, "x"] },
      ],
    });
    const spec = {
      name: "Vote",
      variables: new Set(["term", "log"]),
      constants: new Set(""),
      actions: new Map(),
    };
    expect(convertItf(document, spec).events).toHaveLength(3);
  });

  it("ShiViz has a vector clock for each event", () => {
    expect(formatShiViz(run).split("\n")).toEqual([
      "Ask(i = S1)",
      'S1 {"S1":1}',
      "Say; #1",
      'S_2 {"S1":1,"S_2":1}',
      "state",
      'S1 {"S1":2}',
      "",
    ]);
  });

  it("a behaviour of the spec starts with its initial state", () => {
    const steps = ["Up", "Reset"].map((action, x) => ({ action, state: { x: String(x) } }));
    const behaviour = toBehaviour(steps, "Light", "");
    expect(formatShiViz(behaviour)).toMatch(/^initial state\nLight .*\nReset\n/);
    expect(formatMermaid(behaviour, null)).toContain("initial state\n    Note over n0: Reset\n");
    expect(formatItf(behaviour)).not.toContain("Up");
  });

  it("ShiViz output matches the default regular expression of ShiViz", () => {
    // This is the default regular expression of the ShiViz page. The loop below checks its requirements on
    // clocks.
    const matches = [...formatShiViz(run).matchAll(/(?<event>.*)\n(?<host>\S*) (?<clock>\{.*\})/g)];
    const entries = matches.map(({ groups = {} }) => ({
      event: groups["event"],
      host: groups["host"] ?? "",
      clock: JSON.parse(groups["clock"] ?? "") as Readonly<Record<string, number>>,
    }));
    expect(entries.map(({ event, host }) => `${host}: ${event}`)).toEqual([
      "S1: Ask(i = S1)",
      "S_2: Say; #1",
      "S1: state",
    ]);
    const hosts = new Map<string, number>();
    for (const { host, clock } of entries) {
      hosts.set(host, (hosts.get(host) ?? 0) + 1);
      expect(clock[host]).toBe(hosts.get(host));
      for (const [other, count] of Object.entries(clock))
        expect(count).toBeLessThanOrEqual(hosts.get(other) ?? 0);
    }
  });

  it("Mermaid marks the diverging step and escapes special characters", () => {
    expect(formatMermaid(run, 2).split("\n")).toEqual([
      "sequenceDiagram",
      "    %% tla-conformance",
      "    participant n1 as S1",
      "    participant n2 as S 2",
      "    Note over n1: Ask(i = S1)",
      "    Note over n1: a message sent in this step is never received",
      "    n1->>n2: Say#59; #35;1",
      "    Note over n2: the spec does not allow this step",
      "",
    ]);
  });

  it("Mermaid does not note unreceived messages in traces from the recorder, whose ids only identify steps", () => {
    const producer = { name: "tla-conformance/record" };
    const text = formatMermaid({ ...run, header: { ...run.header, producer } }, null);
    expect(text).toContain("n1->>n2");
    expect(text).not.toContain("never received");
  });

  it("Mermaid output stays within the size limit and notes the omitted events", () => {
    const events = Array.from({ length: 400 }, (_, index) => ({
      line: index + 2,
      event: { seq: index + 1, node: "S1", action: "Say", args: { text: `${index};${"{".repeat(150)}` } },
    }));
    const text = formatMermaid({ ...run, events }, 390);
    expect(text.length).toBeLessThan(50_000);
    const shownCount = text.match(/: Say/g)?.length ?? 0;
    expect(shownCount).toBeGreaterThan(20);
    expect(text).toContain(`Note over n1: ${390 - shownCount} earlier events omitted`);
    expect(text).toContain("the spec does not allow this step");
  });
});
