import { joinNames, pluralize } from "../../../common/text.ts";
import { literal, pathText } from "./code.ts";
import { renderConfig, stateSource, stateTarget } from "./configText.ts";
import { ConfigWriter } from "./configWriter.ts";
import { isLoggerField, isWithin, valuesIn, type Field } from "./fields.ts";
import { sureArguments, type MappedStep, type Mapping } from "./mapping.ts";
import { findSkippedKinds } from "./settings.ts";

// What a mapping maps, what is unsure about it, and what it leaves out. The config file has the same doubts as comments.

export interface Findings {
  readonly mapped: readonly { readonly from: string; readonly to: string }[];
  /** The questions that the user must answer before `check` gives a verdict. */
  readonly open: readonly string[];
  /** The open questions, and what is filled in but deserves a review. */
  readonly unsure: readonly string[];
  /** The fields of the steps, and the kinds of records, that no event has. */
  readonly leftOut: readonly { readonly field?: string; readonly kind?: string; readonly reason: string }[];
}

export const NOT_IN_SPEC = "nothing in the spec has its name and type";

const actionText = ({ actions }: MappedStep): string => actions.map(({ name }) => name).join(" | ");

const callText = (step: MappedStep): string => {
  const args = sureArguments(step).map(
    ({ parameter, part, field }) =>
      `${parameter}${part === undefined ? "" : `.${part}`} = ${pathText(field.path)}`,
  );
  return `${actionText(step)}${args.length === 0 ? "" : `(${args.join(", ")})`}`;
};

export const describeMapping = (mapping: Mapping): Findings => {
  const { steps, state, runKey, nameField } = mapping;
  const writer = new ConfigWriter();
  renderConfig(mapping, [], writer);
  const kinds = findSkippedKinds(mapping)
    .filter(({ isOpen }) => !isOpen)
    .map(({ kind, count }) => ({
      kind,
      reason: `no action has such a name (${pluralize(count, "record")})`,
    }));
  const namedSteps = steps.filter(({ actions, isOpen }) => actions.length > 0 && !isOpen);
  return {
    mapped: [
      ...namedSteps.map((step) => ({
        from: nameField === undefined ? "each record" : `${pathText(nameField.path)} ${literal(step.name)}`,
        to: callText(step),
      })),
      ...state
        .filter(({ isSure, isKeyOpen }) => isSure && !isKeyOpen)
        .map((variable) => ({ from: stateSource(variable), to: stateTarget(variable) })),
      ...(runKey === undefined ? [] : [{ from: pathText(runKey.path), to: "the name of the run" }]),
    ],
    open: [...writer.questions],
    unsure: [...writer.questions, ...writer.doubts],
    leftOut: [...findUnusedFields(mapping), ...kinds],
  };
};

/** Lists each part of a step that reaches no event, with the steps concerned if other steps do use it. */
const findUnusedFields = (mapping: Mapping): Findings["leftOut"] => {
  const { fields, steps, state, nameField, runKey, reading } = mapping;
  const fieldsUsedBy = ({ args, entries }: MappedStep): readonly (Field | undefined)[] => [
    nameField,
    runKey,
    ...[...args.flat(), ...state].map(({ field }) => field),
    ...state
      .filter(({ field }) => valuesIn(field, entries).length > 0)
      .flatMap(({ keyFields }) => keyFields.map(({ field }) => field)),
  ];
  const used = new Map(steps.map((step) => [step, fieldsUsedBy(step)]));
  const unused = fields.flatMap((field) => {
    const having = steps.filter(({ entries }) =>
      valuesIn(field, entries).some((value) => !field.isGroup || typeof value !== "object" || value === null),
    );
    const lacking = having.filter(
      (step) => !used.get(step)?.some((user) => user !== undefined && isWithin(field, user)),
    );
    if (lacking.length === 0 || field.path.join() === reading.order) return [];
    const name = field.path.join(".");
    if (lacking.length < having.length)
      return { field: name, reason: `not an argument of ${joinNames(lacking.map(actionText))}` };
    return { field: name, reason: isLoggerField(field) ? "added by the logger" : NOT_IN_SPEC };
  });
  const parts = [...state, ...steps.flatMap(sureArguments)].flatMap(({ field, conversion }) =>
    conversion.omitted.map((path) => [...field.path, ...path].join(".")),
  );
  const unusedColumns = state.flatMap(({ field, columns = [] }) =>
    columns
      .filter((name) => !state.some((other) => other.field === field && other.column === name))
      .map((name) => [...field.path, name].join(".")),
  );
  const omitted = [...new Set([...parts, ...unusedColumns])];
  return [...unused, ...omitted.map((field) => ({ field, reason: NOT_IN_SPEC }))];
};
