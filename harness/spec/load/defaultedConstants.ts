import type { Expression, SpecModel } from "../syntax/expression.ts";
import type { CfgConstant } from "./cfg.ts";

// TLA+ has no default for a constant. A spec that wants one defines it, and states the alternatives:
//
//     Protocol == "main"
//     ASSUME Protocol \in {"main", "0.95"}
//
// A cfg may replace such a definition, and so may the header of a trace. No analysis may therefore rely on its body.

const operandsOf = (expression: Expression | undefined, builtin: string): readonly Expression[] =>
  expression?.kind === "apply" && expression.operator.name === builtin ? expression.operands : [];

/** Returns the definitions that are constants with a default, as the entries of a cfg that set their defaults. */
export const findDefaultedConstants = ({ assumptions = [], exported }: SpecModel): readonly CfgConstant[] =>
  assumptions.flatMap((assumption) => {
    const [subject, set] = operandsOf(assumption, "\\in");
    const alternatives = operandsOf(set, "$SetEnumerate");
    if (subject?.kind !== "apply" || alternatives.length < 2) return [];
    const { name, uid } = subject.operator;
    const definition = exported.get(name);
    if (definition?.uid !== uid || definition.parameters.length > 0) return [];
    const { body, at } = definition;
    if (body.kind !== "string" || alternatives.some(({ kind }) => kind !== "string")) return [];
    return { name, kind: "value", text: JSON.stringify(body.text), module: null, line: at.line } as const;
  });

/** Returns the names that the header of a trace may set. */
export const settableConstants = ({ constants, defaultedConstants = [] }: SpecModel): readonly string[] => [
  ...constants.map(({ name }) => name),
  ...defaultedConstants,
];
