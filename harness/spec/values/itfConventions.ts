import type { ItfValue } from "../../../traces/format/itf.ts";
import type { ItfConventions } from "../../../traces/logs/itf/itfValues.ts";
import {
  collectReachable,
  fieldsOf,
  unwrapSubstitutions,
  type Expression,
  type SpecModel,
} from "../syntax/expression.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import { unqualifiedName } from "../syntax/scope.ts";

/** Determines how a spec represents the model values, variants and instances of ITF files. */
export const itfConventions = ({
  model,
  modelValues,
}: Pick<LoadedSpec, "model" | "modelValues">): ItfConventions => {
  const definitions = [...model.definitions.values()];
  const { expressions } = collectReachable(
    definitions.map(({ body }) => body),
    model,
  );
  const strings = new Set(
    expressions.flatMap((expression) => (expression.kind === "string" ? expression.text : [])),
  );
  const operandsOf = (...names: readonly string[]): readonly (readonly Expression[])[] =>
    expressions.flatMap((expression) =>
      expression.kind === "apply" && names.includes(unqualifiedName(expression.operator.name))
        ? [expression.operands]
        : [],
    );
  const variants = operandsOf("Variant").map(([tag, value]) => ({
    tag: stringOf(tag, model),
    unit: unitOf(value, model),
  }));
  const recordTags = operandsOf("$RcdConstructor", "$SetOfRcds")
    .map((operands) => new Map(fieldsOf(operands)))
    .filter((fields) => fields.size === 2 && fields.has("tag") && fields.has("value"))
    .map((fields) => stringOf(fields.get("tag"), model));
  const hasFunctionVariants = definitions.some(
    ({ name, parameters, body }) => name === "Variant" && parameters.length === 2 && isFunction(body),
  );
  return {
    instances: instancesOf(model),
    modelValues: new Map(
      [...modelValues]
        .map((name) => [`ModelValue_${name}`, name] as const)
        .filter(([text]) => !strings.has(text) && !modelValues.has(text)),
    ),
    units: new Map(
      variants.flatMap(({ tag, unit }) => (tag === undefined || unit === undefined ? [] : [[tag, unit]])),
    ),
    ...(hasFunctionVariants && {
      functionVariants: {
        mayBeVariant: mayInclude(variants.map(({ tag }) => tag)),
        mayBeRecord: mayInclude(recordTags),
      },
    }),
  };
};

const instancesOf = ({ exported }: SpecModel): ReadonlyMap<string, ReadonlySet<string>> => {
  const instances = new Map<string, ReadonlySet<string>>();
  for (const [name, { body }] of exported) {
    const given = (body.kind === "substitution" ? body.substitutions : []).flatMap(({ value }) =>
      value.kind === "apply" ? value.operator.name : [],
    );
    for (const instance of name.split("!").slice(0, -1))
      instances.set(instance, new Set([...(instances.get(instance) ?? []), ...given]));
  }
  return instances;
};

/** An undefined tag is computed, and may be any string. */
const mayInclude =
  (tags: readonly (string | undefined)[]) =>
  (tag: string): boolean =>
    tags.includes(tag) || tags.includes(undefined);

const isFunction = (body: Expression): boolean => {
  const { inner } = unwrapSubstitutions(body);
  return inner.kind === "apply" && ["$FcnConstructor", ":>"].includes(inner.operator.name);
};

/** Replaces a name by its definition. */
const unfold = (expression: Expression | undefined, { definitions }: SpecModel): Expression | undefined => {
  const body = expression?.kind === "apply" ? definitions.get(expression.operator.uid)?.body : undefined;
  return body === undefined ? expression : unwrapSubstitutions(body).inner;
};

const stringOf = (expression: Expression | undefined, model: SpecModel): string | undefined => {
  const value = unfold(expression, model);
  return value?.kind === "string" ? value.text : undefined;
};

/** Recognizes the two placeholders for a variant without a value: `"U_OF_UNIT"` and `[tag |-> "UNIT"]`. */
const unitOf = (expression: Expression | undefined, model: SpecModel): ItfValue | undefined => {
  if (stringOf(expression, model) === "U_OF_UNIT") return "U_OF_UNIT";
  const value = unfold(expression, model);
  if (value?.kind !== "apply" || value.operator.name !== "$RcdConstructor") return undefined;
  const fields = new Map(fieldsOf(value.operands));
  return fields.size === 1 && stringOf(fields.get("tag"), model) === "UNIT" ? { tag: "UNIT" } : undefined;
};
