import { groupBy } from "../../../../traces/groupBy.ts";
import { memoizeByIdentity } from "../../../collections.ts";
import { nameOf, valuesIn, type Field } from "./fields.ts";
import type { Entry } from "./readings.ts";
import type { Action, SpecOutline } from "./specOutline.ts";
import { scoreField } from "./fieldScore.ts";
import { bestMatches, hasWordOf, SAME_NAME, similarity, stemsOf } from "./words.ts";

// Decides which action a kind of record stands for.

/** The records with one name, which are steps of one of the actions. */
export interface Step {
  readonly name: string;
  readonly actions: readonly Action[];
  /** Empty if the sample lacks this step, and its name follows from the spelling of the others. */
  readonly entries: readonly Entry[];
  readonly doubt?: string | undefined;
}

export type Kind = Pick<Step, "name" | "entries">;

/** What the fields of a kind of record say, apart from its name. */
export interface Evidence {
  /** Whether it has a variable or, in a log without any, a field that is named like a parameter. */
  readonly looksLikeStep: (kind: Kind) => boolean;
  /** Whether the action has parameters, and the record a field of the type of each. */
  readonly fills: (kind: Kind, action: Action) => boolean;
}

export const createEvidence = (
  fields: readonly Field[],
  stateFields: readonly Field[],
  { actions }: SpecOutline,
): Evidence => {
  const names = new Set(
    actions.flatMap(({ parameters }) =>
      [...parameters].flatMap(([name, { sets }]) => [name, ...sets.keys()]),
    ),
  );
  const isParameter = (field: Field): boolean =>
    [...names].some((name) => similarity(stemsOf(nameOf(field)), stemsOf(name)) > 0.8);
  const signs = stateFields.length > 0 ? stateFields : fields.filter(isParameter);
  const valuesOf = memoizeByIdentity(({ entries }: Kind) =>
    fields
      .filter((field) => !stateFields.includes(field))
      .map((field) => ({ field, values: valuesIn(field, entries) }))
      .filter(({ values }) => values.length === entries.length),
  );
  return {
    looksLikeStep: ({ entries }) => signs.some(({ values }) => entries.some((entry) => values.has(entry))),
    fills: (kind, { parameters }) => {
      const matches = [...parameters].flatMap((parameter) =>
        valuesOf(kind).flatMap(({ field, values }) => {
          const scored = scoreField(field, values, parameter, []);
          return scored === undefined ? [] : [{ left: field, right: parameter[0], score: scored.score }];
        }),
      );
      return parameters.size > 0 && bestMatches(matches).length === parameters.size;
    },
  };
};

export const isNoise =
  hasWordOf(`heartbeat statistics stats metrics health healthcheck status gc snapshot listening startup
  shutdown config configuration version memory ping debug summary report http`);

/** The similarity of names that a match needs with and without the support of the record's fields. */
const MIN_SUPPORTED_SCORE = 0.45;
const MIN_SCORE = 0.75;

/** Matches kinds of records with actions by name. `best` has at most one kind for each action. */
export const matchKinds = (
  kinds: readonly Kind[],
  { looksLikeStep, fills }: Evidence,
  outline: SpecOutline,
) => {
  const scoreName = createNameScorer(outline);
  const matches = kinds
    .flatMap((left) =>
      outline.actions.flatMap((right) => {
        const nameScore = scoreName(left.name, right);
        if (nameScore < MIN_SUPPORTED_SCORE) return [];
        const [isStep, isFilled] = [looksLikeStep(left), fills(left, right)];
        const isPlausible =
          isStep || nameScore >= SAME_NAME || (!isNoise(left.name) && (isFilled || nameScore >= MIN_SCORE));
        const score = nameScore + (isStep ? 0.3 : 0) + (isFilled && nameScore < MIN_SCORE ? 0.15 : 0);
        return isPlausible ? [{ left, right, isStep, nameScore, score }] : [];
      }),
    )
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
      (other) => other !== match && match.nameScore < SAME_NAME && other.score >= match.score - 0.05,
    );
    const tied = equals
      .map(({ right }) => right)
      .filter((action) => !isBest || !best.some(({ right }) => right === action));
    const isClear =
      (hasAllWords(match.right) || match.nameScore >= SAME_NAME) && isBest && equals.length === 0;
    const doubt =
      tied.length > 0 && !hasAllWords(match.right)
        ? "the name fits each of these actions"
        : isClear
          ? undefined
          : "the names are only similar";
    return [{ ...kind, actions: [match.right, ...(hasAllWords(match.right) ? [] : tied)], doubt }];
  });
  return { steps, best };
};

/**
 * Lets records with an unknown name be any of the actions that no record names, or those whose parameters they fill.
 * With many such kinds, most of them are no steps.
 */
export const eliminate = (
  kinds: readonly Kind[],
  actions: readonly Action[],
  { looksLikeStep, fills }: Evidence,
): readonly Step[] => {
  const steps = kinds
    .filter(({ name }) => actions.length > 0 && !isNoise(name))
    .flatMap((kind) => {
      const filled = actions.filter((action) => fills(kind, action));
      const doubt = "the name fits no action, but the fields do";
      if (looksLikeStep(kind))
        return {
          ...kind,
          actions: actions.filter(
            (action) => filled.length === 0 || filled.includes(action) || action.parameters.size === 0,
          ),
          doubt,
        };
      // Many records name a node, so one parameter says too little.
      const specific = filled.filter(({ parameters }) => parameters.size > 1);
      return specific.length === 0 ? [] : { ...kind, actions: specific, doubt };
    });
  return steps.length <= 2 * actions.length ? steps : [];
};

const GENERIC_WORDS = stemsOf("receive message handle");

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
    if (count === undefined) return subjects.includes(word) ? 0.3 : 1;
    return (word.length < 3 || GENERIC_WORDS.includes(word) ? 0.4 : 1) / Math.sqrt(count);
  };
  return (name, action) => similarity(stemsOf(name), stemsOf(action.name), weightOf);
};
