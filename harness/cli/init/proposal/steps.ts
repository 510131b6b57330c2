import { groupBy } from "../../../../traces/groupBy.ts";
import { memoize, memoizeByIdentity } from "../../../common/collections.ts";
import { hasWordOf, SAME_NAME, similarity, stemsOf } from "../../../common/words.ts";
import { MAX_NAMES } from "./conversion.ts";
import { listFields, MAX_FIELDS, nameOf, valuesIn, type Field } from "./fields.ts";
import { scoreField, SUPPORTED } from "./fieldScore.ts";
import type { Pause } from "./pause.ts";
import type { Reading } from "./readings.ts";
import { shownName } from "./shownNames.ts";
import type { Action, Shape, SpecOutline } from "./specOutline.ts";
import { findStateCandidates } from "./state.ts";
import { isNoise, matchKinds, type Kind, type Step } from "./stepNames.ts";

/** Which records of a log are steps. */
export interface Steps {
  readonly reading: Reading;
  readonly fields: readonly Field[];
  /** The field that names the step. Without one, every record with a variable is a step, of any action if there are several. */
  readonly nameField: Field | undefined;
  readonly steps: readonly Step[];
  /** The names that may be steps, but are too many to ask about, or may have values. `check` refuses their records. */
  readonly unlisted: readonly string[];
}

/** With more open kinds of record, a log whose records have messages gets a table instead of a converter. */
const MAX_OPEN_STEPS = 8;

/** Chooses the reading and the field whose values are most like the names of the actions. */
export const findSteps = async (
  readings: readonly Reading[],
  outline: SpecOutline,
  pause: Pause,
): Promise<Steps | undefined> => {
  const candidates: (Steps & { readonly quality: number })[] = [];
  for (const reading of readings) {
    await pause();
    const fields = listFields(reading.entries, outline);
    if (fields.length > MAX_FIELDS) continue;
    const state = findStateCandidates(fields, reading.entries, outline);
    const namedFields = [
      ...new Set(state.filter(({ score }) => score >= SAME_NAME).map(({ field }) => field)),
    ];
    const stateFields = state.filter(({ isSure }) => isSure).map(({ field }) => field);
    const context = { reading, fields, namedFields, stateFields, outline };
    // Of two readings with the same names, the better one also finds the state.
    const bonus = (namedFields.length + Math.min(fields.length, 20) / 100) / 10;
    const nameFields = fields.filter(
      ({ values }) => new Set(values.values()).size <= Math.max(MAX_NAMES, values.size / 2),
    );
    for (const field of [undefined, ...nameFields]) {
      await pause();
      for (const naming of field ? withNames(field, context) : withoutNames(context))
        candidates.push({ ...naming, reading, fields, quality: naming.quality + bonus });
    }
  }
  return candidates.toSorted((first, second) => second.quality - first.quality)[0];
};

interface Context extends Pick<Steps, "reading" | "fields"> {
  /** The fields that have the name and the type of a variable. */
  readonly namedFields: readonly Field[];
  /** The fields that give a variable, also under another name. */
  readonly stateFields: readonly Field[];
  readonly outline: SpecOutline;
}

const withoutNames = ({ reading, fields, namedFields, outline }: Context) => {
  const [only, ...others] = findUnlogged([], outline).missing;
  const actions = only !== undefined && others.length === 0 ? [only] : [];
  const args = fields.filter((field) => actions.some(({ parameters }) => parameters.has(nameOf(field))));
  const evidence = [...namedFields, ...args];
  const entries = reading.entries.filter((entry) => evidence.some(({ values }) => values.has(entry)));
  const steps = [{ name: "", actions, entries }];
  return entries.length === 0 ? [] : [{ nameField: undefined, steps, unlisted: [], quality: 0.3 }];
};

const isUsualNameField = hasWordOf(
  "event action op operation msg message type kind name step transition what did mt",
);

const kindsOf = ({ values }: Field): readonly Kind[] =>
  [...groupBy([...values.keys()], (entry) => values.get(entry))]
    .flatMap(([name, entries]) => (typeof name === "string" ? [{ name, entries }] : []))
    .toSorted((first, second) => second.entries.length - first.entries.length)
    .slice(0, MAX_NAMES);

const withNames = (nameField: Field, { reading, fields, stateFields, outline }: Context) => {
  const kinds = kindsOf(nameField);
  // Many actions have the same parameter.
  const scoresOf = memoizeByIdentity(({ entries }: Kind) => {
    const logged = fields
      .map((field) => [field, valuesIn(field, entries)] as const)
      .filter(([field, values]) => field !== nameField && values.length > 0);
    return memoizeByIdentity((shape: Shape) =>
      memoize((name: string) =>
        logged.flatMap(([field, values]) => scoreField(field, values, [name, shape], [])?.score ?? []),
      ),
    );
  });
  const scoreParameters = (kind: Kind, { parameters }: Action): readonly number[] =>
    [...parameters].flatMap(([name, shape]) => scoresOf(kind)(shape)(name));
  const hasState = ({ entries }: Kind): boolean =>
    stateFields.some(({ values }) => entries.some((entry) => values.has(entry)));
  const looksLikeStep = memoizeByIdentity(
    (kind: Kind): boolean =>
      hasState(kind) ||
      outline.actions.some((action) => scoreParameters(kind, action).some((score) => score >= SUPPORTED)),
  );
  // A record without fields may be a step if the log has no reason to give it any.
  const fits = (kind: Kind, action: Action): boolean =>
    looksLikeStep(kind) ||
    (!isNoise(kind.name) &&
      (action.parameters.size === 0
        ? stateFields.length === 0
        : scoreParameters(kind, action).length > 0 || !kinds.some(looksLikeStep)));
  const named = matchKinds(kinds, fits, outline);
  const isUsual = isUsualNameField(nameOf(nameField));
  if (named.length === 0 && (!isUsual || kinds.length < 2)) return [];
  // An action with only a similar name may still belong to another kind.
  const taken = named.flatMap(({ doubt, actions }) => (doubt === undefined ? actions : []));
  const { missing } = findUnlogged(taken, outline);
  const states = [...outline.variables.values()].flatMap((shape) => (shape.item ?? shape).atoms);
  const mayBeStep = named.length > 0 && named.every(hasState) ? looksLikeStep : fits;
  const others = kinds
    .filter((kind) => !named.some(({ name }) => name === kind.name))
    .map((kind) => {
      const score = ({ name }: Action): number => similarity(stemsOf(kind.name), stemsOf(name));
      // An action that already has a kind may have a second wording.
      const mayRepeat = states.includes(kind.name) || (missing.length === 0 && looksLikeStep(kind));
      const actions = (mayRepeat ? outline.actions : missing)
        .filter((action) => score(action) > 0.45 || mayBeStep(kind, action))
        .toSorted((first, second) => score(second) - score(first));
      return { ...kind, actions, isOpen: true, doubt: "the names do not decide" } as const;
    });
  const open = others.filter(({ actions }) => actions.length > 0);
  // Each action counts once, because a text with ids in it has many kinds for each.
  const quality = [...groupBy(named, ({ actions }) => actions[0]).values()].reduce(
    (sum, [{ doubt, entries }]) => sum + (doubt ? 0.6 : 1) * (1 + entries.length / reading.entries.length),
    named.length > 0 ? 0 : open.length > 1 ? 0.3 : -1,
  );
  const all: readonly Step[] = [...named, ...open];
  const openNames = all.flatMap(({ name, isOpen }) => (isOpen ? name : []));
  const listed = openNames
    .filter((name) => shownName(name, nameField, outline) === name)
    .slice(0, MAX_OPEN_STEPS);
  const unlisted = openNames.filter((name) => !listed.includes(name));
  const steps = all.filter(({ name }) => !unlisted.includes(name));
  const weight = stateFields.includes(nameField) ? 0.3 : isUsual ? 1.2 : 1;
  return steps.length === 0 ? [] : [{ nameField, steps, unlisted, quality: quality * weight }];
};

/** The innermost actions that a log lacks: clock ticks, which become silent, and the others. */
export type Unlogged = Readonly<Record<"ticks" | "missing", readonly Action[]>>;

export const findUnlogged = (logged: readonly Action[], outline: SpecOutline): Unlogged => {
  const covered = new Set(logged.flatMap(({ leaves }) => leaves));
  const innermost = outline.actions.filter(({ name, leaves }) => leaves.includes(name));
  // If Start and Stop both only call Move, a line for Start says nothing about Stop.
  const actions = innermost.flatMap((leaf) => {
    const callers = outline.actions.filter((other) => other !== leaf && other.leaves.join() === leaf.name);
    if (callers.length < 2 || logged.includes(leaf)) return covered.has(leaf.name) ? [] : leaf;
    return callers.filter((caller) => !logged.includes(caller));
  });
  const ticks = actions.filter((action) => isClockTick(action, outline));
  return { ticks, missing: actions.filter((action) => !ticks.includes(action)) };
};

const isTimeWord = hasWordOf("tick time clock now second minute hour day elapse");

/** Returns whether only this action changes some number, and the name of either says that it is the time. */
const isClockTick = (action: Action, { actions, variables }: SpecOutline): boolean =>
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
