import { groupBy } from "../../../../traces/groupBy.ts";
import { MAX_NAMES } from "./conversion.ts";
import { listFields, MAX_FIELDS, nameOf, type Field } from "./fields.ts";
import type { Reading } from "./readings.ts";
import type { Action, SpecOutline } from "./specOutline.ts";
import { findStateCandidates } from "./state.ts";
import { createEvidence, eliminate, isNoise, matchKinds, type Kind, type Step } from "./stepNames.ts";
import { findSpelling, hasWordOf, SAME_NAME } from "./words.ts";

/** Which records of a log are steps. */
export interface Steps {
  readonly reading: Reading;
  readonly fields: readonly Field[];
  /** The field that names the step. Without one, every record with a variable is a step, of any action if there are several. */
  readonly nameField: Field | undefined;
  readonly steps: readonly Step[];
  /** The names that give no event although their records look like steps. */
  readonly suspects: readonly string[];
  /** Lists other kinds of record that the user may want to map, each with the actions whose parameters it fits. */
  readonly blanks: () => readonly Step[];
}

/** Chooses the reading and the field whose values are most like the names of the actions. */
export const findSteps = (readings: readonly Reading[], outline: SpecOutline): Steps | undefined => {
  const candidates = readings.flatMap((reading) => {
    const fields = listFields(reading.entries, outline);
    if (fields.length > MAX_FIELDS) return [];
    const state = findStateCandidates(fields, reading.entries, outline);
    const namedFields = [
      ...new Set(state.filter(({ score }) => score >= SAME_NAME).map(({ field }) => field)),
    ];
    const stateFields = namedFields.length > 0 ? namedFields : state.map(({ field }) => field);
    const context = { reading, fields, namedFields, stateFields, outline };
    // Of two readings with the same names, the better one also finds the state.
    const bonus = (namedFields.length + Math.min(fields.length, 20) / 100) / 10;
    const nameFields = fields.filter(({ path, values }) =>
      reading.patterns
        ? path.join() === "kind"
        : new Set(values.values()).size <= Math.max(MAX_NAMES, values.size / 2),
    );
    return [undefined, ...nameFields].map((field) => {
      const candidate = field === undefined ? withoutNames(context) : withNames(field, context);
      return { steps: candidate.steps, quality: candidate.quality + bonus - (reading.patterns ? 0.05 : 0) };
    });
  });
  return candidates
    .filter(({ steps }) => steps !== undefined)
    .toSorted((first, second) => second.quality - first.quality)[0]?.steps;
};

interface Context {
  readonly reading: Reading;
  readonly fields: readonly Field[];
  /** The fields that have the name and the type of a variable. */
  readonly namedFields: readonly Field[];
  /** These fields or, if there are none, those that resemble a variable. */
  readonly stateFields: readonly Field[];
  readonly outline: SpecOutline;
}

const withoutNames = ({ reading, fields, namedFields, outline }: Context) => {
  const [only, ...others] = unloggedActions([], outline).filter((action) => !isClockTick(action, outline));
  const actions = only !== undefined && others.length === 0 ? [only] : [];
  const evidence = [
    ...namedFields,
    ...fields.filter((field) => actions.some(({ parameters }) => parameters.has(nameOf(field)))),
  ];
  const entries = reading.entries.filter((entry) => evidence.some(({ values }) => values.has(entry)));
  const steps = {
    reading,
    fields,
    nameField: undefined,
    steps: [{ name: "", actions, entries }],
    suspects: [],
    blanks: () => [],
  };
  return { steps: entries.length === 0 || reading.patterns ? undefined : steps, quality: 0.3 };
};

const isUsualNameField = hasWordOf(
  "event action op operation msg message type kind name step transition what did mt",
);

const kindsOf = (nameField: Field): readonly Kind[] =>
  [
    ...groupBy(
      [...nameField.values].filter(([, value]) => typeof value === "string"),
      ([, value]) => String(value),
    ),
  ]
    .map(([name, pairs]): Kind => ({ name, entries: pairs.map(([entry]) => entry) }))
    .toSorted((first, second) => second.entries.length - first.entries.length)
    .slice(0, MAX_NAMES);

const withNames = (nameField: Field, context: Context) => {
  const { reading, fields, stateFields, outline } = context;
  const kinds = kindsOf(nameField);
  const evidence = createEvidence(
    fields.filter((field) => field !== nameField),
    stateFields,
    outline,
  );
  const { steps, best } = matchKinds(kinds, evidence, outline);
  const isUsual = isUsualNameField(nameOf(nameField));
  const unnamed =
    best.length > 0 || isUsual ? kinds.filter((kind) => !steps.some(({ name }) => name === kind.name)) : [];
  const remaining = unloggedActions(steps, outline).filter((action) => !isClockTick(action, outline));
  // Without any name in common, a pass would say nothing.
  const byElimination = best.length === 0 ? [] : eliminate(unnamed, remaining, evidence);
  const all = [...steps, ...byElimination];
  const others = unnamed.filter((kind) => !all.some(({ name }) => name === kind.name));
  const share = ({ entries }: Kind): number => entries.length / reading.entries.length;
  const quality = best.reduce(
    (sum, { left, nameScore }) => sum + nameScore * (1 + share(left)),
    0.2 * byElimination.length,
  );
  // Without any step, the field is still good for a skeleton, unless its values have ids in them.
  const hasSkeleton =
    isUsual &&
    kinds.length > 1 &&
    (reading.patterns !== undefined || !kinds.some(({ name }) => /\s\S*\d/.test(name)));
  const blanks = (): readonly Step[] =>
    others
      .filter(({ name }) => !isNoise(name))
      .slice(0, MAX_BLANKS)
      .flatMap((kind) => {
        const actions = remaining.filter((action) => evidence.fills(kind, action));
        return remaining.length > 0 || evidence.looksLikeStep(kind) ? [{ ...kind, actions }] : [];
      });
  const suspects = others.filter(evidence.looksLikeStep).map(({ name }) => name);
  return {
    steps:
      all.length > 0 || hasSkeleton
        ? { reading, fields, nameField, steps: withAbsentSteps(all, outline), suspects, blanks }
        : undefined,
    quality: all.length === 0 ? -1 : quality * (stateFields.includes(nameField) ? 0.3 : isUsual ? 1.2 : 1),
  };
};

const MAX_BLANKS = 30;

/** Returns the innermost actions that no step names. */
export const unloggedActions = (steps: readonly Step[], { actions }: SpecOutline): readonly Action[] => {
  const logged = steps
    .filter(({ entries }) => entries.length > 0)
    .flatMap((step) => step.actions.flatMap(({ leaves }) => leaves));
  return actions.filter(({ name, leaves }) => leaves.includes(name) && !logged.includes(name));
};

const isTimeWord = hasWordOf("tick time clock now second minute hour day elapse");

/** Returns whether only this action changes some number, and the name of either says that it is the time. */
export const isClockTick = (action: Action, { actions, variables }: SpecOutline): boolean =>
  [...action.writes.keys()].some((variable) => {
    const shape = variables.get(variable);
    const isNumber = (shape?.item ?? shape)?.types.includes("number") === true;
    const isOwn = actions.every(
      ({ writes, leaves }) => !writes.has(variable) || leaves.includes(action.name),
    );
    const isNamed =
      isTimeWord(variable) || (isTimeWord(action.name) && !hasWordOf("out timeout")(action.name));
    return isNumber && isOwn && isNamed && (action.writes.size === 1 || isTimeWord(action.name));
  });

/** If the log spells all names by one rule, it is taken to do so for the actions that the sample lacks. */
const withAbsentSteps = (steps: readonly Step[], outline: SpecOutline): readonly Step[] => {
  const spell = findSpelling(steps.map(({ name, actions }) => [name, actions[0]?.name ?? ""]));
  const absent = spell === undefined || steps.length < 2 ? [] : unloggedActions(steps, outline);
  return [
    ...steps,
    ...absent
      .filter((action) => !action.name.includes("@") && !isClockTick(action, outline))
      .map((action) => ({
        name: spell?.(action.name) ?? "",
        actions: [action],
        entries: [],
        doubt: "not in the sample",
      })),
  ];
};
