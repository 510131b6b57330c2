import type { ActionOccurrence } from "../../spec/actions/actionContext.ts";
import type { DeclaredSpec } from "../../spec/load/declarations.ts";
import { printExpression } from "../../spec/syntax/printExpression.ts";
import { quote } from "../../spec/values/value.ts";
import { groupItems } from "../../common/collections.ts";
import { occurrencesWith } from "../convert/loggedPicks.ts";
import type { WitnessEntry } from "./entries.ts";
import type { WitnessNames } from "./names.ts";
import type { SetSizes } from "./setSizes.ts";

interface Context {
  readonly spec: DeclaredSpec;
  readonly names: WitnessNames;
  readonly sizes: SetSizes;
}

/** The check for one occurrence of an action in Next, shared by all steps that log the same parameters. */
export interface ActionCheck {
  /** The lines of a conjunction. */
  readonly lines: readonly string[];
  /**
   * The infinite domains from which Next chooses a value that the action does not use. TLC cannot show that
   * they are nonempty.
   */
  readonly unusedDomains: readonly string[];
}

/** Returns one check for each way in which a named step of a witness can be a step of Next. */
export const buildActionChecks = (
  entries: readonly WitnessEntry[],
  context: Context,
): readonly ActionCheck[] => {
  const parametersOf = ({ args }: WitnessEntry): readonly string[] => args.map(([name]) => name).toSorted();
  return groupItems(entries, (entry) => JSON.stringify([entry.action, parametersOf(entry)])).flatMap(
    ([entry]) =>
      occurrencesWith(entry.action, parametersOf(entry), context.spec).map((occurrence) =>
        buildActionCheck(
          occurrence,
          { action: entry.action, loggedParameters: parametersOf(entry) },
          context,
        ),
      ),
  );
};

/**
 * Builds the part of Next that encloses one action. If the log contains `v`, then `\E v \in S : Put(v)`
 * becomes `args.v \in S /\ Put(args.v)`.
 */
const buildActionCheck = (
  { binders, before, call, after, args }: ActionOccurrence,
  { action, loggedParameters }: { readonly action: string; readonly loggedParameters: readonly string[] },
  { names, sizes }: Context,
): ActionCheck => {
  const argument = (parameter: string): string => `${names.nameFor("args")}.${parameter}`;
  const loggedArgs = args.filter(({ parameter }) => loggedParameters.includes(parameter));
  const sets = binders.map(({ group, scope }) => (group.domain ? printExpression(group.domain, scope) : ""));
  const usedWords = new Set([...before, call, ...after, ...sets].flatMap((text) => text.match(/\w+/g) ?? []));
  const substitutions = new Map<string, string>();
  const unusedDomains: string[] = [];
  const lines: string[] = [];
  let indent = "";
  const add = (...conjuncts: readonly string[]): void =>
    void lines.push(...conjuncts.map((conjunct) => `${indent}/\\ ${conjunct}`));
  add(
    `${names.nameFor("action")} = ${quote(action)}`,
    `DOMAIN ${names.nameFor("args")} = {${loggedParameters.map(quote).join(", ")}}`,
  );
  for (const [index, binder] of binders.entries()) {
    add(...before.slice(binders[index - 1]?.guardCount ?? 0, binder.guardCount).map(stripParentheses));
    const set = sets[index] ?? "";
    for (const symbols of binder.group.tuple ? [binder.names] : binder.names.map((name) => [name])) {
      const pattern = binder.group.tuple ? `<<${symbols.join(", ")}>>` : symbols.join();
      const parameters = symbols.flatMap(
        (name) => loggedArgs.find(({ text }) => stripParentheses(text) === name)?.parameter ?? [],
      );
      if (parameters.length === symbols.length) {
        for (const [position, name] of symbols.entries())
          substitutions.set(name, argument(parameters[position] ?? ""));
        // An earlier line, such as the condition of an IF, may have its own copy of the quantifier.
        const copies = new RegExp(`\\b(?:${symbols.join("|")})\\b`, "gu");
        for (const [number, line] of lines.entries()) lines[number] = line.replaceAll(copies, "$&_0");
        add(`${pattern} \\in ${set}`);
      } else if (sizes.estimateBinder(binder) === Infinity && !symbols.some((name) => usedWords.has(name))) {
        unusedDomains.push(set);
      } else {
        add(`\\E ${pattern} \\in ${set} :`);
        indent += "   ";
      }
    }
  }
  // An argument such as `m.term` may only be defined where the action's guards hold, so it is compared last.
  const comparisons = loggedArgs
    .filter(({ text, parameter }) => substitutions.get(stripParentheses(text)) !== argument(parameter))
    .map(({ text, parameter }) => `${text} = ${argument(parameter)}`);
  add(
    ...[...before.slice(binders.at(-1)?.guardCount ?? 0), call, ...after].map(stripParentheses),
    ...comparisons,
  );
  return {
    lines: names.makeReadable(lines.join("\n"), substitutions).split("\n"),
    unusedDomains: unusedDomains.map((set) => names.makeReadable(set, substitutions)),
  };
};

/** Removes the parentheses around a name. */
export const stripParentheses = (text: string): string => /^\(+([\w!]+)\)+$/.exec(text)?.[1] ?? text;
