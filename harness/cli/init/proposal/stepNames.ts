import { hasWordOf, isPartOfName, scoreWords, splitWords, stemsOf } from "../../../common/words.ts";
import type { Entry } from "./readings.ts";
import type { Action, SpecOutline } from "./specOutline.ts";

// Decides by the names which action a kind of record stands for.

/** The records with one name. */
export interface Kind {
  readonly name: string;
  readonly entries: readonly Entry[];
}

export interface Step extends Kind {
  /** Its action or, if the step is open, the candidates. Empty for any action. */
  readonly actions: readonly Action[];
  /** Set if the user must decide. Then `doubt` is the reason. */
  readonly isOpen?: true;
  readonly doubt?: string | undefined;
}

export const isNoise =
  hasWordOf(`heartbeat statistics stats metrics health healthcheck status gc snapshot listening startup
  shutdown config configuration version memory ping debug summary report http`);

/** Returns whether a text announces or denies something. Contractions such as "can't" end with the word t. */
export const isAttempt =
  hasWordOf(`try attempt about will would going want wait pending request schedule prepare before
  begin start retry not no never t cannot unable fail error deny refuse reject skip ignore abort cancel timeout already`);

/** How well a name fits an action: with synonyms or a part of its words, with all words, or with no other words. */
const [SIMILAR, CONTAINS, SAME] = [1, 2, 3];

const rateName = (name: string, action: Action, nouns: readonly string[]): number => {
  const [words, actionWords] = [stemsOf(name), stemsOf(action.name)];
  const weakest = Math.min(...scoreWords(actionWords, words));
  const verbs = words.filter((word) => !nouns.includes(word));
  const hasOtherWords = scoreWords(verbs, actionWords).some((score) => score < 1);
  if (weakest === 1) return hasOtherWords ? CONTAINS : SAME;
  return weakest > 0 || (verbs.length > 0 && !hasOtherWords) ? SIMILAR : 0;
};

/** Returns the kinds that name an action. Unless the names are the same, `fits` must confirm a match by the fields. */
export const matchKinds = (
  kinds: readonly Kind[],
  fits: (kind: Kind, action: Action) => boolean,
  outline: SpecOutline,
): readonly Step[] => {
  const parameters = outline.actions.flatMap((action) => [...action.parameters]);
  const nouns = [outline.name, ...parameters.flatMap(([name, { sets }]) => [name, ...sets.keys()])].flatMap(
    stemsOf,
  );
  const matches = kinds.flatMap((kind) => {
    const ratings = outline.actions.map((action) => rateName(kind.name, action, nouns));
    const rating = Math.max(SIMILAR, ...ratings);
    const actions = outline.actions
      .filter((action, index) => ratings[index] === rating && (rating === SAME || fits(kind, action)))
      .filter(
        (action, _, best) =>
          rating === SIMILAR || !best.some((other) => isPartOfName(action.name, other.name)),
      );
    return actions.length === 0 ? [] : [{ kind, actions, rating }];
  });
  return matches.map(({ kind, actions, rating }): Step => {
    const open = (doubt: string): Step => ({ ...kind, actions, doubt, isOpen: true });
    if (actions.length > 1) return open("the name fits several actions");
    if (rating === SIMILAR) return open("the names are only similar");
    if (rating === CONTAINS) return open("its other words may announce or deny the step");
    // Next to "failed to send", "sending" is an attempt too.
    const mayBeAttempt = splitWords(kind.name).some((word) => word.endsWith("ing"));
    const hasRival = matches.some(
      (other) =>
        other.kind !== kind && other.actions[0] === actions[0] && (mayBeAttempt || other.rating === SAME),
    );
    return hasRival ? open("several kinds of record have the name of this action") : { ...kind, actions };
  });
};
