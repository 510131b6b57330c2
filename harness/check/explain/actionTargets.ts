import { isCompleteValue } from "../../../traces/format/itf.ts";
import type { TraceEvent } from "../../../traces/format/traceTypes.ts";
import { encodeFields } from "../../evaluator/fields.ts";
import { isUsed, type ActionOccurrence } from "../../spec/actions/actionContext.ts";
import { innerExpression, type Expression } from "../../spec/syntax/expression.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { symbolicSetOf } from "../../spec/syntax/symbolicSet.ts";
import { fromItf, interpretationsOf, seq } from "../../spec/values/value.ts";
import { modelValuesAt } from "../matcher/modelValuesAt.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { patternsOf } from "../matcher/binders.ts";
import type { Vocabulary } from "../matcher/vocabulary.ts";
import { encodeTuple } from "../search/steps.ts";
import { occurrencesWith } from "../convert/loggedPicks.ts";

// Tells DisabledAction.java where the action of an event occurs in Next. A target consists of the locations that lead
// to the occurrence, the location of its body and of those in earlier conjuncts, the positions of the logged
// parameters in the event, and the bindings.

/** A symbol, or a tuple of symbols, that a quantifier around an action binds. */
export interface Binding {
  readonly symbol: string;
  /** The action's parameter for which the symbol is passed, or else the symbol. */
  readonly parameter: string;
  /** The expression that defines the domain, if the domain may be too large to enumerate. */
  readonly definition: Expression | undefined;
}

export interface ActionTargets {
  readonly encoded: readonly string[];
  /** The answer refers to these by index. */
  readonly bindings: readonly Binding[];
}

const encodeLocation = ({ module, line, column, endLine, endColumn }: SourceRange): string =>
  [module, line, column, endLine, endColumn].join("-");

export const decodeLocation = (word: string): SourceRange => {
  const [module = "", ...numbers] = word.split("-");
  const [line = 0, column = 0, endLine = 0, endColumn = 0] = numbers.map(Number);
  return { module, line, column, endLine, endColumn };
};

export const actionTargets = (
  event: TraceEvent,
  vocabulary: Vocabulary,
  spec: DeclaredSpec,
): ActionTargets => {
  const parameters = vocabulary.parameters[vocabulary.actions.indexOf(event.action ?? "")] ?? [];
  const positionOf = (parameter: string | null): number =>
    parameter === null || event.args?.[parameter] === undefined ? 0 : parameters.indexOf(parameter) + 1;
  const bindings: Binding[] = [];
  const encodeBindings = (occurrence: ActionOccurrence): readonly string[] =>
    occurrence.binders.flatMap((binder) => {
      const { tuple: isTuple, domain: set } = binder.group;
      const domain = set && symbolicSetOf(set, binder.scope, vocabulary.constants);
      return patternsOf(binder, occurrence.args, parameters).map(({ text, symbols: pattern }) => {
        const names = pattern.map(({ uid }) => spec.model.parameters.get(uid)?.name ?? uid).join(", ");
        const parameter = isTuple ? null : (pattern[0]?.parameter ?? null);
        const symbol = isTuple ? `<<${names}>>` : names;
        const logged = pattern.flatMap((argument) => {
          const place = { action: event.action, name: argument.parameter ?? "" };
          const value = event.args?.[place.name];
          return value !== undefined && isCompleteValue(value)
            ? [fromItf(value, modelValuesAt(place, value, spec))]
            : [];
        });
        const values = logged.length < pattern.length ? [] : isTuple ? [seq(logged)] : logged;
        return encodeFields({
          number:
            bindings.push({ symbol, parameter: parameter ?? symbol, definition: domain?.expression }) - 1,
          position: positionOf(parameter),
          mayBeLarge: domain !== null,
          isUsed: domain === null || isUsed(text, occurrence),
          loggedValues: encodeTuple(values.flatMap(interpretationsOf)),
        });
      });
    });
  const targets = occurrencesWith(event.action, Object.keys(event.args ?? {}), spec).map((occurrence) =>
    encodeFields({
      route: occurrence.route.map(encodeLocation),
      body: encodeLocation(innerExpression(occurrence.definition.body).at),
      earlierEnds: (occurrence.earlierEnds ?? []).map((end) => encodeLocation(innerExpression(end).at)),
      positions: occurrence.args.flatMap(({ parameter }) =>
        positionOf(parameter) === 0 ? [] : `${parameter} ${positionOf(parameter)}`,
      ),
      bindings: encodeBindings(occurrence),
    }),
  );
  return { encoded: targets, bindings };
};
