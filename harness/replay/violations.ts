import { authoredName, listProperties } from "../check/decide/acceptedProperties.ts";
import type { LoadedSpec } from "../spec/load/loadSpec.ts";
import type { StateGraph, ViolationLookup } from "./graph/stateGraph.ts";
import type { DifferenceReason } from "./replayReport.ts";

// An execution that violates a property of the cfg diverges, as it does in trace validation. TLC evaluates the
// properties along with the states, so a cached graph serves every config file, whichever violations it accepts.

export interface TestedSpec extends LoadedSpec {
  /** The properties whose violations do not fail a test. */
  readonly acceptedProperties?: readonly string[];
}

/** `names` are written as in the config file. */
export const withAcceptedProperties = (spec: LoadedSpec, names: readonly string[]): TestedSpec => ({
  ...spec,
  acceptedProperties: listProperties(spec).filter(
    (name) => names.includes(name) || names.includes(authoredName(name, spec)),
  ),
});

export const withoutAccepted = (
  violated: readonly string[],
  { acceptedProperties = [] }: TestedSpec,
): readonly string[] => violated.filter((name) => !acceptedProperties.includes(name));

export const unacceptedViolations = (violations: ViolationLookup, spec: TestedSpec): ViolationLookup => ({
  initially: (state) => withoutAccepted(violations.initially(state), spec),
  byEdge: (edge) => withoutAccepted(violations.byEdge(edge), spec),
});

export const violationReasons = (violated: readonly string[] = []): readonly DifferenceReason[] =>
  violated.map((name) => ({
    kind: "property",
    name,
    reason: `${name} is violated: the implementation follows the spec, so both have this bug`,
  }));

/** Returns why a step fails although the implementation has taken it as the spec does. */
export const edgeViolations = ({ violations }: StateGraph, edge: number): readonly DifferenceReason[] =>
  violationReasons(violations?.byEdge(edge));
