import { isCompleteValue } from "../../../../traces/format/itf.ts";
import type { Trace } from "../../../../traces/format/trace.ts";
import { isIndeterminate } from "../../../../traces/ordering/times.ts";
import { memoize, memoizeByIdentity } from "../../../common/collections.ts";
import { occurrencesOf, splitActionNames } from "../../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { collectReachable, type Expression } from "../../../spec/syntax/expression.ts";
import type { SourceRange } from "../../../tlc/messages.ts";
import type { Choice, ValueFlow } from "./valueFlow.ts";

/** An expression, and the variable that it chooses, if any. */
type Located = Pick<Choice, "at" | "variable">;

type Formulas = Pick<ValueFlow, "formulas">;

/**
 * Returns the expressions that a run may evaluate, except choices whose result it logs. If in doubt, an expression is
 * included. `isTested` is whether the spec also tests that the choice is possible, as in `~ENABLED A`.
 */
export const findEvaluated = <Item extends Located>(
  items: readonly Item[],
  trace: Trace,
  flow: Formulas,
  spec: DeclaredSpec,
): readonly (Item & { readonly isTested: boolean })[] => {
  if (items.length === 0) return [];
  const { inInit, inNext, inTests, outsideActions, inAction } = reachOf(spec)(flow);
  const events = [...trace.events, ...(trace.afterLeadingGap?.events ?? [])].map(({ event }) => event);
  const { silent, compose } = spec.declarations;
  const isMadeUnlogged = ({ at, variable }: Located): boolean => {
    const reaches = (action: string | undefined): boolean => action === undefined || inAction(action).has(at);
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
  return items.flatMap((choice) => {
    const { at, variable } = choice;
    if (variable?.isPrimed === false) return inInit.has(at) ? [{ ...choice, isTested: false }] : [];
    const isTested = inTests.has(at);
    // In a property, the next state is already known.
    if (variable !== undefined && !isTested && !inNext.has(at)) return [];
    return isTested || outsideActions.has(at) || isMadeUnlogged(choice) ? [{ ...choice, isTested }] : [];
  });
};

/** Returns the expressions that each part of the spec can evaluate. */
const reachOf = memoizeByIdentity(({ model, behaviour, shape, declarations }: DeclaredSpec) =>
  memoizeByIdentity(({ formulas }: Formulas) => {
    const reach = (roots: readonly Expression[], within = model): ReadonlySet<SourceRange> =>
      new Set(collectReachable(roots, within).expressions.map(({ at }) => at));
    const tests = collectReachable(formulas, model).expressions.flatMap((part) =>
      part.kind === "apply" && ["ENABLED", "\\cdot"].includes(part.operator.name) ? part.operands : [],
    );
    const testsParameter = tests.some((part) => part.kind === "apply" && part.operator.kind === "parameter");
    // An action that Next conjoins with another one is also taken by the events of the other one.
    const conjoinsActions = shape.occurrences.some(
      ({ isAlias, before, after, conditions }) =>
        isAlias !== true && before.length + after.length > conditions.length,
    );
    const definitions = new Map(model.definitions);
    for (const { leaf, isAnonymous, definition } of shape.occurrences)
      if (leaf && !isAnonymous && !conjoinsActions) definitions.delete(definition.uid);
    const inAction = (action: string): ReadonlySet<SourceRange> =>
      reach(
        splitActionNames(action)
          .flatMap((name) => declarations.compose.get(name)?.map((step) => step.action) ?? name)
          .flatMap((name) => occurrencesOf(name, shape))
          // If an action's choices are arguments, the body of its occurrence lacks their sets and the guards around them.
          // The step of an alias includes other parts of the actions that call it.
          .map(({ definition, isAlias, isWrapped }) =>
            (isAlias ?? isWrapped)
              ? behaviour.next
              : (model.definitions.get(definition.uid) ?? definition).body,
          ),
      );
    return {
      inInit: reach(behaviour.initConjuncts),
      inNext: reach([behaviour.next]),
      inTests: reach(testsParameter ? formulas : tests),
      outsideActions: reach(formulas, { ...model, definitions }),
      inAction: memoize(inAction, String),
    };
  }),
);
