import { isObject } from "../../../../traces/format/jsonValue.ts";
import { joinNames, pluralize } from "../../../text.ts";
import { literal, pathText } from "./code.ts";
import { asTable } from "./conversion.ts";
import { isLoggerField, isWithin, valuesIn, type Field } from "./fields.ts";
import type { MappedState, MappedStep, Mapping } from "./mapping.ts";
import { findLoggedConstants, findSkippedKinds, findUnlogged, type LoggedConstant } from "./settings.ts";
import { SUPPORTED } from "./fieldScore.ts";
import { SAME_NAME } from "./words.ts";

// What a mapping maps, what is unsure about it, and what it leaves out. The config file has the same doubts as comments.

export interface Findings {
  readonly mapped: readonly { readonly from: string; readonly to: string }[];
  readonly unsure: readonly string[];
  /** The fields of the steps, and the kinds of records, that no event has. */
  readonly leftOut: readonly { readonly field?: string; readonly kind?: string; readonly reason: string }[];
}

export const actionText = ({ actions }: MappedStep): string => actions.map(({ name }) => name).join(" | ");

/** A doubt about an argument is stated only for the first step that has it. */
export const stepDoubts = (step: MappedStep, { steps }: Mapping): readonly string[] => {
  const earlier = steps.slice(0, steps.indexOf(step)).flatMap(argumentDoubts);
  return [
    ...(step.doubt === undefined ? [] : [step.doubt]),
    ...(step.actions.length > 1 ? ["keep only the right action"] : []),
    ...(step.tiedArgs === undefined ? [] : ["the arguments could be the other way round"]),
    ...argumentDoubts(step).filter((doubt) => !earlier.includes(doubt)),
  ];
};

const argumentDoubts = ({ args, entries }: MappedStep): readonly string[] =>
  (entries.length === 0 ? [] : args).flatMap(({ score, field, parameter, conversion }) => [
    ...(score < SUPPORTED ? [`only the type of ${pathText(field.path)} fits ${parameter}`] : []),
    ...conversion.doubts,
  ]);

export const stateDoubts = ({
  score,
  conversion,
  keyFields,
  tiedKeyFields = [],
  variable,
  part,
  isSize,
}: MappedState): readonly string[] => [
  ...(score < SAME_NAME
    ? [`the field is not named ${part ?? variable}${isSize ? ", and may be another number" : ""}`]
    : []),
  ...tiedKeyFields.map(({ field }) => `the key could also be ${pathText(field.path)}`),
  ...(keyFields.length > 1 ? ["the key is in different fields"] : []),
  ...conversion.doubts,
];

export const runDoubt = ({ runKey, tiedRunKeys }: Mapping): string | undefined => {
  if (runKey !== undefined) return `each value of ${pathText(runKey.path)} is taken to be an independent run`;
  const [other] = tiedRunKeys;
  return other && `the log is taken to be one run, but ${pathText(other.path)} may name several`;
};

export const constantDoubt = ({ name, example }: LoggedConstant): string =>
  `the cfg lacks ${literal(example)}, so ${name} has the ids that a run mentions`;

export const unloggedDoubt = (names: readonly string[]): string =>
  `the sample has no record for ${joinNames(names)}; map its records or, if the program never logs an action, list it in silent`;

export const SUSPECT_DOUBT = "these records have the fields of a step";

const stateSource = ({ field, column }: MappedState): string =>
  pathText([...field.path, ...(column === undefined ? [] : [column])]);

const stateTarget = ({ variable, keyFields, part, isSize, phase }: MappedState): string => {
  const key =
    keyFields.length === 0 ? "" : `[${keyFields.map(({ field }) => pathText(field.path)).join(" or ")}]`;
  const name = `${variable}${key}${part === undefined ? "" : `.${part}`}`;
  return `${isSize ? `the size of ${name}` : name}${phase === "before" ? " before the step" : ""}`;
};

const callText = (step: MappedStep): string => {
  const args = step.args.map(
    ({ parameter, part, field }) =>
      `${parameter}${part === undefined ? "" : `.${part}`} = ${pathText(field.path)}`,
  );
  return `${actionText(step)}${args.length === 0 ? "" : `(${args.join(", ")})`}`;
};

export const describeMapping = (mapping: Mapping): Findings => {
  const { steps, state, runKey, nameField } = mapping;
  const { ticks, others } = findUnlogged(mapping);
  const kinds = findSkippedKinds(mapping);
  const namedSteps = steps.filter(({ actions }) => actions.length > 0);
  return {
    mapped: [
      ...namedSteps.map((step) => ({
        from: nameField === undefined ? "each record" : `${pathText(nameField.path)} ${literal(step.name)}`,
        to: `${callText(step)}${step.entries.length === 0 ? ", not in the sample" : ""}`,
      })),
      ...state.map((variable) => ({ from: stateSource(variable), to: stateTarget(variable) })),
      ...(runKey === undefined ? [] : [{ from: pathText(runKey.path), to: "the name of the run" }]),
    ],
    unsure: [
      ...(namedSteps.length > 0
        ? []
        : [
            nameField === undefined
              ? "no field names an action, so each event may be any step"
              : "no kind of record resembles an action: fill in ACTIONS",
          ]),
      ...steps
        .filter(({ entries }) => entries.length > 0)
        .map((step) => [step, stepDoubts(step, mapping).join("; ")] as const)
        .flatMap(([step, doubts]) =>
          doubts === "" ? [] : `${literal(step.name)} as ${actionText(step)}: ${doubts}`,
        ),
      ...state.flatMap((variable) =>
        stateDoubts(variable).map(
          (doubt) => `${stateSource(variable)} as ${stateTarget(variable)}: ${doubt}`,
        ),
      ),
      ...[runDoubt(mapping) ?? []].flat(),
      ...findLoggedConstants(mapping).map(constantDoubt),
      ...ticks.map(
        ({ name }) => `${name} is silent, because it advances a clock and the sample has no record for it`,
      ),
      ...(others.length === 0 || namedSteps.length === 0
        ? []
        : [unloggedDoubt(others.map(({ name }) => name))]),
      ...kinds
        .filter(({ isSuspect }) => isSuspect)
        .map(({ kind }) => `${literal(kind)} is skipped, but ${SUSPECT_DOUBT}`),
    ],
    leftOut: [
      ...findUnusedFields(mapping),
      ...kinds.map(({ kind, count }) => ({
        kind,
        reason: `no action has such a name (${pluralize(count, "record")})`,
      })),
    ],
  };
};

/** Lists each part of a step that reaches no event, with the steps concerned if other steps do use it. */
const findUnusedFields = ({
  fields,
  steps,
  state,
  nameField,
  runKey,
  reading,
}: Mapping): Findings["leftOut"] => {
  const fieldsUsedBy = ({ args, entries }: MappedStep): readonly (Field | undefined)[] => [
    nameField,
    runKey,
    ...[...args, ...state].map(({ field }) => field),
    ...state
      .filter(({ field }) => valuesIn(field, entries).length > 0)
      .flatMap(({ keyFields }) => keyFields.map(({ field }) => field)),
  ];
  const used = new Map(steps.map((step) => [step, fieldsUsedBy(step)]));
  const unused = fields.flatMap((field) => {
    const having = steps.filter(({ entries }) =>
      valuesIn(field, entries).some((value) => !field.isGroup || !isObject(value)),
    );
    const lacking = having.filter(
      (step) => !used.get(step)?.some((user) => user !== undefined && isWithin(field, user)),
    );
    if (lacking.length === 0 || field.path.join() === reading.order) return [];
    if (lacking.length < having.length)
      return {
        field: field.path.join("."),
        reason: `not an argument of ${joinNames(lacking.map(actionText))}`,
      };
    return {
      field: field.path.join("."),
      reason: isLoggerField(field) ? "added by the logger" : "nothing in the spec has its name and type",
    };
  });
  const parts = [...state, ...steps.flatMap(({ args }) => args)].flatMap(({ field, conversion }) =>
    conversion.omitted.map((path) => [...field.path, ...path].join(".")),
  );
  const columns = state.flatMap(({ field, column, shape }) => {
    const table = column === undefined ? undefined : asTable([...field.values.values()], shape.key);
    return (table?.contents ?? [])
      .filter(isObject)
      .flatMap(Object.keys)
      .filter(
        (name) =>
          name !== table?.keyColumn && !state.some((other) => other.field === field && other.column === name),
      )
      .map((name) => [...field.path, name].join("."));
  });
  return [
    ...unused,
    ...[...new Set([...parts, ...columns])].map((field) => ({
      field,
      reason: "nothing in the spec has its name and type",
    })),
  ];
};
