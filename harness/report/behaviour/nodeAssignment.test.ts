import { describe, expect, it } from "vitest";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { toBehaviour, extractMessages } from "./behaviour.ts";
import { nameLogs } from "./logNames.ts";
import { assignNodes } from "./nodeAssignment.ts";

const assign = (events: readonly TraceEvent[], declaredNodes?: readonly string[]) =>
  assignNodes(
    events.map((event) => ({ event })),
    declaredNodes,
  );

describe("assignNodes", () => {
  it.each([
    [
      ["run/web.log", "run/worker-10.log", "run/worker-9.log"],
      ["web", "worker-9", "worker-10"],
    ],
    [
      ["run/a/server.log", "run/b/server.log"],
      ["a", "b"],
    ],
    [
      ["../run/a.log.1", "../run/a.log", "../run/b.log"],
      ["a", "b"],
    ],
    [
      ["app.out", "app.err"],
      ["err", "out"],
    ],
    [
      ["a.log", "old/a.log"],
      ["a", "old/a"],
    ],
    [
      ["a.log.1", "a.log"],
      ["j0", "j1"],
    ],
  ])("prefers several logs to an argument: %j", (files, nodes) => {
    const events = files.map((file, index) => ({
      file,
      line: 1,
      event: { seq: index + 1, action: "Take", args: { job: `j${index}` } },
    }));
    expect(assignNodes(events, [], nameLogs(events)).nodes).toEqual(nodes);
  });

  it("uses the logged node, and orders nodes as in the header", () => {
    const events = [{ seq: 1, node: "b" }, { seq: 2, node: "a" }, { seq: 3 }];
    expect(assign(events, ["b", "a", "c"])).toEqual({ nodes: ["b", "a"], nodeIndexes: [0, 1, -1] });
    expect(
      assign([
        { seq: 1, node: "n10" },
        { seq: 2, node: "n9" },
      ]).nodes,
    ).toEqual(["n9", "n10"]);
  });

  it("falls back to the first argument that all steps have", () => {
    const events: readonly TraceEvent[] = [
      { seq: 1, state: { x: 1 } },
      { seq: 2, action: "Ask", args: { i: "S1", j: "S2" } },
      { seq: 3, action: "Wait", args: { i: "S2" } },
    ];
    expect(assign(events)).toEqual({ nodes: ["S1", "S2"], nodeIndexes: [-1, 0, 1] });
  });

  it("falls back to the only node whose state changed, as in a TLC counterexample", () => {
    const steps = ["(a :> 0 @@ b :> 0)", "(a :> 0 @@ b :> 1)", "(a :> 2 @@ b :> 1)", "(a :> 3 @@ b :> 3)"];
    const { events } = toBehaviour(
      steps.map((term) => ({ action: "Step", state: { term, other: "{a}" } })),
      "Spec",
      "",
    );
    expect(assignNodes(events)).toEqual({
      nodes: ["a", "b"],
      nodeIndexes: [-1, 1, 0, -1],
    });
  });

  it("assigns no nodes if there is no way to infer them", () => {
    expect(
      assign([
        { seq: 1, action: "Tick" },
        { seq: 2, action: "Tick", args: { by: 1 } },
      ]).nodes,
    ).toEqual([]);
  });
});

describe("extractMessages", () => {
  it("links a message to each receiver, or to none if it was not received", () => {
    const events = [
      { seq: 1, sent: ["a", "b"] },
      { seq: 2, received: "a" },
      { seq: 3, received: "a" },
    ];
    expect(extractMessages(events)).toEqual([
      { id: "a", from: 0, to: 1 },
      { id: "a", from: 0, to: 2 },
      { id: "b", from: 0, to: null },
    ]);
  });
});
