import type { Acknowledgement } from "../../common/warnings.ts";
import type { Declarations } from "../../spec/load/declarations.ts";

/** Returns the declarations that follow from acknowledgements, because some of them state a fact about the system. */
export const acknowledgedFacts = (
  acknowledge: readonly Acknowledgement[],
): Pick<Declarations, "acknowledge" | "clockOwner"> => ({
  acknowledge,
  clockOwner: clockOwnerOf(acknowledge),
});

/** Two entries that contradict each other declare nothing. */
const clockOwnerOf = (acknowledge: readonly Acknowledgement[]): Declarations["clockOwner"] => {
  const [byNode, byFile] = ["TRC080", "TRC081"].map((name) =>
    acknowledge.some(({ code, about }) => code === name && about === undefined),
  );
  if (byNode === byFile) return undefined;
  return byNode === true ? "node" : "file";
};
