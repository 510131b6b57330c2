import { describe, expect, it } from "vitest";
import { int, string } from "../../spec/values/value.ts";
import { counterGraph, project, START } from "../fixtures/counter.ts";
import { graphFrom } from "../graph/fixtures/smallGraphs.ts";
import { createLabel } from "../graph/stateGraph.ts";
import {
  createLinearizabilityChecker,
  sortByDistance,
  permutations,
  allLinearizations,
  type Exemptions,
} from "./linearizations.ts";
import type { SystemResponse } from "../driver.ts";

const [ONE, TWO, RESET] = [0, 1, 2];
const rejection: SystemResponse = { kind: "refused", reason: "no" };

/**
 * Checks concurrent steps of a counter that starts at 0 and is bounded by `most`. A step whose `isTaken`
 * entry is false was rejected.
 */
const explainCounter = (
  steps: readonly number[],
  isTaken: readonly boolean[],
  [n, last]: readonly [number, string],
  { most = 4, rules = {} }: { readonly most?: number; readonly rules?: Exemptions } = {},
): string => {
  const graph = counterGraph([START], most);
  const responses = steps.map((step, index): SystemResponse => {
    const { action, args } = graph.labels[step] ?? createLabel("", {});
    return isTaken[index] === true ? { kind: "taken", action, args } : rejection;
  });
  return createLinearizabilityChecker(graph, rules).checkLinearizable([0], steps, {
    responses,
    observed: project({ n, last }),
  });
};

describe("concurrent steps", () => {
  it("are explained by a linearization that leads to the observed state", () => {
    expect(explainCounter([ONE, TWO], [true, true], [3, "inc"])).toBe("linearizable");
    // The only linearization has Inc first and Reset last.
    expect(explainCounter([RESET, ONE], [true, true], [0, "reset"])).toBe("linearizable");
    expect(explainCounter([RESET, ONE], [false, true], [1, "inc"])).toBe("linearizable");
    expect(explainCounter([TWO, TWO, ONE], [true, true, false], [4, "inc"])).toBe("linearizable");
  });

  it("are unexplained if an update is lost or a response matches no linearization", () => {
    expect(explainCounter([ONE, ONE], [true, true], [1, "inc"])).toBe("notLinearizable");
    expect(explainCounter([ONE, TWO], [true, true], [2, "inc"])).toBe("notLinearizable");
    expect(explainCounter([RESET, ONE], [true, true], [1, "inc"])).toBe("notLinearizable");
    // Both steps are enabled in either order, so neither may be rejected.
    expect(explainCounter([ONE, TWO], [true, false], [1, "inc"])).toBe("notLinearizable");
  });

  it("are undecided if a linearization leaves the bounds of the model", () => {
    expect(explainCounter([TWO, TWO], [true, true], [2, "inc"], { most: 3 })).toBe("inconclusive");
    expect(explainCounter([TWO, ONE], [true, true], [2, "inc"], { most: 3 })).toBe("notLinearizable");
  });

  it("respect the driver's ignored actions and exemptions", () => {
    const overflowingSteps = [TWO, TWO, ONE];
    const allTaken = [true, true, true];
    expect(explainCounter(overflowingSteps, allTaken, [4, "inc"])).toBe("notLinearizable");
    const ignores = (action: string) => action === "Inc";
    expect(explainCounter(overflowingSteps, allTaken, [4, "inc"], { rules: { ignores } })).toBe(
      "linearizable",
    );
    const exempt = () => "only the model ends at 4";
    expect(explainCounter(overflowingSteps, allTaken, [5, "inc"], { rules: { exempt } })).toBe(
      "inconclusive",
    );
  });

  it("may take any edge of a nondeterministic action", () => {
    const graph = graphFrom({
      states: 4,
      initial: [0],
      edges: [
        [0, 1],
        [0, 2],
        [2, 3],
      ],
      label: [0, 0, 1],
    });
    const { checkLinearizable } = createLinearizabilityChecker(graph, {});
    const taken = ["Step", "Other"].map((action): SystemResponse => ({ kind: "taken", action, args: {} }));
    const stateAt = (n: number) => new Map([["n", int(n)]]);
    expect(checkLinearizable([0], [0, 1], { responses: taken, observed: stateAt(3) })).toBe("linearizable");
    expect(checkLinearizable([0], [0, 1], { responses: taken, observed: stateAt(1) })).toBe(
      "notLinearizable",
    );
    expect(
      checkLinearizable([0], [0, 1], { responses: [taken[0] ?? rejection, rejection], observed: stateAt(1) }),
    ).toBe("linearizable");
    // The driver reports that it performed the other action.
    expect(checkLinearizable([0], [0, 0], { responses: taken, observed: stateAt(3) })).toBe("linearizable");
  });

  it("may be rejected if another step has made the requested choice impossible", () => {
    const take = (count: number) => createLabel("Step", { count: int(count) }, [], ["count"]);
    const edges = [
      [3, 1],
      [3, 2],
      [1, 0],
      [2, 0],
      [2, 1],
    ] as const;
    const graph = {
      ...graphFrom({ states: 4, initial: [3], edges }),
      askedSteps: {
        steps: [take(1), take(2)],
        byEdge: Int32Array.from(edges, ([from, to]) => from - to - 1),
      },
    };
    const responses = [{ kind: "taken", action: "Step", args: {} } as const, rejection];
    const explain = (count: number, rules: Exemptions = {}): string =>
      createLinearizabilityChecker(graph, rules, new Map([[0, take(count).args]])).checkLinearizable(
        [3],
        [0, 0],
        { responses, observed: new Map([["n", int(3 - count)]]) },
      );
    expect(explain(2)).toBe("linearizable");
    expect(explain(1)).toBe("notLinearizable");
    expect(explain(2, { chooses: new Set(["Step"]) })).toBe("notLinearizable");
  });

  it("are reported with the closest linearization first", () => {
    const graph = counterGraph();
    const group = { state: 0, steps: [RESET, ONE] };
    const linearizations = allLinearizations(graph, group);
    expect(linearizations).toHaveLength(2);
    const taken = { kind: "taken", action: "", args: {} } as const;
    const observed = new Map([
      ["n", int(1)],
      ["last", string("reset")],
    ]);
    const [first] = sortByDistance(graph, linearizations, { responses: [taken, taken], observed });
    expect(first).toMatchObject({ order: [1, 0], refused: [] });
    const [firstWithRejection] = sortByDistance(graph, linearizations, {
      responses: [rejection, taken],
      observed,
    });
    expect(firstWithRejection).toMatchObject({ order: [0, 1], refused: [0] });
  });

  it("are tried in every permutation", () => {
    expect(
      permutations(3)
        .map((order) => order.join(""))
        .toSorted(),
    ).toEqual(["012", "021", "102", "120", "201", "210"]);
  });
});
