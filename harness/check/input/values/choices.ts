import { isCompleteValue } from "../../../../traces/format/itf.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { isIndeterminate } from "../../../../traces/ordering/times.ts";
import { memoize, memoizeByIdentity } from "../../../collections.ts";
import { NO_DECLARATIONS, occurrencesOf, splitActionNames } from "../../../spec/actionContext.ts";
import { collectReachable, type Expression } from "../../../spec/expression.ts";
import type { LoadedSpec } from "../../../spec/loadSpec.ts";
import type { Choice, ValueFlow } from "./valueFlow.ts";

/** A choice that a run may make without logging its result. */
interface FreeChoice extends Choice {
  /** Whether the spec also tests that the choice is possible, as in `~ENABLED A`. */
  readonly isTested: boolean;
}

export type ChoiceFacts = Pick<ValueFlow, "choices" | "formulas">;

/** Returns the choices of the spec that can affect the verdict of a run. If in doubt, a choice is included. */
export const findFreeChoices = (trace: Trace, flow: ChoiceFacts, spec: LoadedSpec): readonly FreeChoice[] => {
  if (flow.choices.length === 0) return [];
  const { inInit, inNext, inTests, outsideActions, inAction } = reachOf(spec)(flow);
  const events = [...trace.events, ...(trace.afterLeadingGap?.events ?? [])].map(({ event }) => event);
  const { silent, compose } = spec.declarations ?? NO_DECLARATIONS;
  const isMadeUnlogged = ({ expression, variable }: Choice): boolean => {
    const reaches = (action: string | undefined): boolean =>
      action === undefined || inAction(action).has(expression);
    return (
      silent.some(reaches) ||
      events.some((event) => {
        const logged = variable && event.state?.[variable.name];
        const isLogged =
          logged !== undefined &&
          isCompleteValue(logged) &&
          !isIndeterminate(event) &&
          !compose.has(event.action ?? "");
        return (!isLogged && reaches(event.action)) || event.silent?.some(({ action }) => reaches(action));
      })
    );
  };
  return flow.choices.flatMap((choice) => {
    const { expression, variable } = choice;
    if (variable?.isPrimed === false) return inInit.has(expression) ? [{ ...choice, isTested: false }] : [];
    const isTested = inTests.has(expression);
    // In a property, the next state is already known.
    if (variable !== undefined && !isTested && !inNext.has(expression)) return [];
    return isTested || outsideActions.has(expression) || isMadeUnlogged(choice)
      ? [{ ...choice, isTested }]
      : [];
  });
};

/** Returns the expressions that each part of the spec can evaluate. */
const reachOf = memoizeByIdentity(({ model, behaviour, shape, declarations }: LoadedSpec) =>
  memoizeByIdentity(({ formulas }: ChoiceFacts) => {
    const reach = (roots: readonly Expression[], within = model): ReadonlySet<Expression> =>
      new Set(collectReachable(roots, within).expressions);
    const all = reach(formulas);
    const tests = [...all].flatMap((part) =>
      part.kind === "apply" && ["ENABLED", "\\cdot"].includes(part.operator.name) ? part.operands : [],
    );
    const testsParameter = tests.some((part) => part.kind === "apply" && part.operator.kind === "parameter");
    // An action that Next conjoins with another one is also taken by the events of the other one.
    const conjoinsActions = shape.occurrences.some(
      ({ before, after, conditions }) => before.length + after.length > conditions.length,
    );
    const definitions = new Map(model.definitions);
    for (const { leaf, isAnonymous, definition } of shape.occurrences)
      if (leaf && !isAnonymous && !conjoinsActions) definitions.delete(definition.uid);
    const inAction = (action: string): ReadonlySet<Expression> =>
      reach(
        splitActionNames(action)
          .flatMap((name) => declarations?.compose.get(name)?.map((step) => step.action) ?? name)
          .flatMap((name) => occurrencesOf(name, shape).map(({ definition }) => definition.body)),
      );
    return {
      inInit: reach(behaviour.initConjuncts),
      inNext: reach([behaviour.next]),
      inTests: testsParameter ? all : reach(tests),
      outsideActions: reach(formulas, { ...model, definitions }),
      inAction: memoize(inAction, String),
    };
  }),
);
