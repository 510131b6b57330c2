import { groupBy } from "../../../../traces/groupBy.ts";
import { MAX_NAMES } from "./conversion.ts";
import { listFields, MAX_FIELDS, nameOf, type Field } from "./fields.ts";
import type { Entry, Reading } from "./readings.ts";
import type { Action, SpecOutline } from "./specOutline.ts";
import { findStateCandidates } from "./state.ts";
import { bestMatches, findSpelling, hasWordOf, SAME_NAME, similarity, stemsOf } from "./words.ts";

/** The records with one name, which are steps of one of the actions. */
export interface Step {
  readonly name: string;
  readonly actions: readonly Action[];
  /** Empty if the sample lacks this step, and its name follows from the spelling of the others. */
  readonly entries: readonly Entry[];
  readonly doubt?: string | undefined;
}

/** Which records of a log are steps. */
export interface Steps {
  readonly reading: Reading;
  readonly fields: readonly Field[];
  /** The field that names the step. Without one, every record with a variable is a step, of any action if there are several. */
  readonly nameField: Field | undefined;
  readonly steps: readonly Step[];
  /** The names that give no event although their records look like steps. */
  readonly suspects: readonly string[];
}

const MIN_SCORE = 0.45;

/** Chooses the reading and the field whose values are most like the names of the actions. */
export const findSteps = (readings: readonly Reading[], outline: SpecOutline): Steps | undefined => {
  const candidates = readings.flatMap((reading) => {
    const fields = listFields(reading.entries, outline);
    if (fields.length > MAX_FIELDS) return [];
    const stateFields = findStateCandidates(fields, reading.entries, outline)
      .filter(({ score }) => score >= SAME_NAME)
      .map(({ field }) => field);
    const context = { reading, fields, stateFields, outline };
    // Of two readings with the same names, the better one also finds the state.
    const bonus = (new Set(stateFields).size + Math.min(fields.length, 20) / 100) / 10;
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
    .filter(({ steps }) => steps.steps.length > 0)
    .toSorted((first, second) => second.quality - first.quality)[0]?.steps;
};

interface Context {
  readonly reading: Reading;
  readonly fields: readonly Field[];
  /** The fields that have the name and the type of a variable. */
  readonly stateFields: readonly Field[];
  readonly outline: SpecOutline;
}

const withoutNames = ({ reading, fields, stateFields, outline }: Context) => {
  const base = { reading, fields, nameField: undefined, suspects: [] };
  if (reading.patterns !== undefined) {
    // If nothing else fits a text log, it gets its patterns as a skeleton.
    const nameField = fields.find(({ path }) => path.join() === "kind");
    const steps = nameField === undefined ? [] : [{ name: "", actions: [], entries: [] }];
    return { steps: { ...base, nameField, steps }, quality: -1 };
  }
  const [only, ...others] = unloggedActions([], outline).filter((action) => !isClockTick(action, outline));
  const actions = only !== undefined && others.length === 0 ? [only] : [];
  const evidence = [
    ...stateFields,
    ...fields.filter((field) => actions.some(({ parameters }) => parameters.has(nameOf(field)))),
  ];
  const entries = reading.entries.filter((entry) => evidence.some(({ values }) => values.has(entry)));
  return {
    steps: { ...base, steps: entries.length === 0 ? [] : [{ name: "", actions, entries }] },
    quality: 0.3,
  };
};

const isUsualNameField = hasWordOf(
  "event action op operation msg message type kind name step transition what did mt",
);

const isNoise =
  hasWordOf(`heartbeat statistics stats metrics health healthcheck status gc snapshot listening startup
  shutdown config configuration version memory ping debug summary report http`);

const withNames = (nameField: Field, context: Context) => {
  const { reading, fields, stateFields, outline } = context;
  const named = [...nameField.values].filter(([, value]) => typeof value === "string");
  const kinds = [...groupBy(named, ([, value]) => String(value))]
    .map(([name, pairs]): Kind => ({ name, entries: pairs.map(([entry]) => entry) }))
    .toSorted((first, second) => second.entries.length - first.entries.length)
    .slice(0, MAX_NAMES);
  const looksLikeStep = createStepTest(context);
  const { steps, best } = matchKinds(kinds, looksLikeStep, outline);
  const others = kinds.filter((kind) => !steps.some(({ name }) => name === kind.name) && looksLikeStep(kind));
  const remaining = unloggedActions(steps, outline).filter((action) => !isClockTick(action, outline));
  const isUsual = isUsualNameField(nameOf(nameField));
  const mayEliminate = others.length <= 2 * remaining.length && (best.length > 0 || isUsual);
  const doubt = "the name fits no action, but the fields are those of a step";
  const byElimination = others
    .filter(({ name }) => mayEliminate && !isNoise(name))
    .map((kind) => ({ ...kind, actions: remaining, doubt }));
  const all = [...steps, ...byElimination];
  const suspects = others.map(({ name }) => name).filter((name) => !all.some((step) => step.name === name));
  const share = ({ entries }: Kind): number => entries.length / reading.entries.length;
  const quality = best.reduce(
    (sum, { left, nameScore }) => sum + nameScore * (1 + share(left)),
    0.2 * byElimination.length,
  );
  return {
    steps: { reading, fields, nameField, steps: withAbsentSteps(all, outline), suspects },
    quality: quality * (stateFields.includes(nameField) ? 0.3 : isUsual ? 1.2 : 1),
  };
};

/** Matches kinds of records with actions by name. `best` has at most one kind for each action. */
const matchKinds = (kinds: readonly Kind[], looksLikeStep: (kind: Kind) => boolean, outline: SpecOutline) => {
  const scoreName = createNameScorer(outline);
  const matches = kinds
    .flatMap((left) => {
      const isStep = looksLikeStep(left);
      const minScore = isStep ? MIN_SCORE : isNoise(left.name) ? SAME_NAME : 0.75;
      return outline.actions
        .map((right) => ({ left, right, isStep, nameScore: scoreName(left.name, right) }))
        .filter(({ nameScore }) => nameScore >= minScore)
        .map((match) => ({ ...match, score: match.nameScore + (isStep ? 0.3 : 0) }));
    })
    .toSorted((first, second) => second.score - first.score);
  const best = bestMatches(matches);
  const steps = kinds.flatMap((kind): readonly Step[] => {
    const own = matches.filter(({ left }) => left === kind);
    const hasAllWords = ({ name }: Action): boolean =>
      stemsOf(name).every((word) => stemsOf(kind.name).includes(word));
    // Several kinds of record may stand for one action.
    const match =
      best.find(({ left }) => left === kind) ?? own.find(({ right, isStep }) => isStep && hasAllWords(right));
    if (match === undefined) return [];
    const isBest = best.includes(match);
    const equals = own.filter(
      (other) => other !== match && match.nameScore < SAME_NAME && other.score >= match.score - 0.01,
    );
    const tied = equals
      .map(({ right }) => right)
      .filter((action) => !isBest || !best.some(({ right }) => right === action));
    const isClear =
      (hasAllWords(match.right) || match.nameScore >= SAME_NAME) && isBest && equals.length === 0;
    const doubt =
      tied.length > 0
        ? "the name fits each of these actions"
        : isClear
          ? undefined
          : "the names are only similar";
    return [{ ...kind, actions: [match.right, ...tied], doubt }];
  });
  return { steps, best };
};

type Kind = Pick<Step, "name" | "entries">;

/** A record looks like a step if it has a variable or, in a log without any, a field that is named like a parameter. */
const createStepTest = ({ fields, stateFields, outline }: Context): ((kind: Kind) => boolean) => {
  const names = outline.actions.flatMap(({ parameters }) =>
    [...parameters].flatMap(([name, { sets }]) => [name, ...sets.keys()]),
  );
  const evidence =
    stateFields.length > 0
      ? stateFields
      : fields.filter((field) =>
          names.some((name) => similarity(stemsOf(nameOf(field)), stemsOf(name)) > 0.8),
        );
  return ({ entries }) => evidence.some(({ values }) => entries.some((entry) => values.has(entry)));
};

/** A word counts less the more actions have it, and the words of the spec's own name do not count against a message. */
const createNameScorer = ({
  name: specName,
  actions,
}: SpecOutline): ((name: string, action: Action) => number) => {
  const words = groupBy(
    actions.flatMap(({ name }) => stemsOf(name)),
    (word) => word,
  );
  const subjects = stemsOf(specName);
  const weightOf = (word: string): number => {
    const count = words.get(word)?.length;
    return count === undefined
      ? subjects.includes(word)
        ? 0.3
        : 1
      : (word.length < 3 ? 0.5 : 1) / Math.sqrt(count);
  };
  return (name, action) => similarity(stemsOf(name), stemsOf(action.name), weightOf);
};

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
