import { truncateText } from "../../common/text.ts";
import type { DivergenceReason } from "../checkReport.ts";
import { showLoggedValue } from "./differenceText.ts";
import { explainGuards } from "./guardReasons.ts";
import type { DivergenceEvidence, FalseFormula } from "./evidence.ts";

const MAX_CONJUNCTS = 3;

/**
 * Explains the predicates that are false in the candidate steps. Of all steps and all elements of a quantifier, those
 * that satisfy the most conjuncts are shown.
 */
export const explainPredicates = (
  falsePredicates: readonly FalseFormula[],
  evidence: DivergenceEvidence,
): readonly DivergenceReason[] =>
  Object.entries(evidence.traceEvent.event.where ?? {}).flatMap(
    ([name, args]): readonly DivergenceReason[] => {
      const failures = falsePredicates.filter((predicate) => predicate.name === name);
      if (failures.length === 0) return [];
      const conjuncts = explainGuards([failures.flatMap(({ parts }) => parts)], name);
      const operands = Object.entries(args).map(
        ([parameter, value]) =>
          `${parameter} = ${truncateText(showLoggedValue(value, evidence.spec.modelValues))}`,
      );
      const { action = "" } = evidence.traceEvent.event;
      const message = `${action} is enabled, but does not satisfy ${name}${operands.length === 0 ? "" : `(${operands.join(", ")})`}`;
      return [
        ...conjuncts.filter(({ held }) => held === conjuncts[0]?.held).slice(0, MAX_CONJUNCTS),
        { kind: "disabled", action, message },
      ];
    },
  );
