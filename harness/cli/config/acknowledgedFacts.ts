import type { Acknowledgement } from "../../common/warnings.ts";
import type { Declarations } from "../../spec/actions/actionContext.ts";

/** Returns the declarations that follow from acknowledgements, because some of them state a fact about the system. */
export const acknowledgedFacts = (
  acknowledge: readonly Acknowledgement[],
  isComplete: boolean | undefined,
): Pick<Declarations, "acknowledge" | "clockOwner" | "uncheckedFairness"> => ({
  acknowledge,
  clockOwner: clockOwnerOf(acknowledge),
  uncheckedFairness: isComplete === true ? uncheckedFormulas(acknowledge) : undefined,
});

const uncheckedFormulas = (acknowledge: readonly Acknowledgement[]): Declarations["uncheckedFairness"] => {
  const entries = acknowledge.filter(({ code }) => code === "CFG041");
  if (entries.length === 0) return undefined;
  return entries.some(({ about }) => about === undefined)
    ? "all"
    : entries.flatMap(({ about = [] }) => about);
};

/** Two entries that contradict each other declare nothing. */
const clockOwnerOf = (acknowledge: readonly Acknowledgement[]): Declarations["clockOwner"] => {
  const [byNode, byFile] = ["TRC080", "TRC081"].map((name) =>
    acknowledge.some(({ code, about }) => code === name && about === undefined),
  );
  if (byNode === byFile) return undefined;
  return byNode === true ? "node" : "file";
};
