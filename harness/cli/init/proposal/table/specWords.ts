import type { Vocabulary } from "../lineClusters.ts";
import { createNameFinder, stemsOf } from "../../../../common/words.ts";
import type { SpecOutline } from "../specOutline.ts";

/** The words of a spec. They group and sort the kinds of line, and never choose an action. */
export interface SpecWords extends Vocabulary {
  /** Whether the spec has all parts of a word, so that a shape may show it. */
  readonly isDeclared: (word: string) => boolean;
  /** Returns the actions whose words are all in a message. */
  readonly actionsIn: (message: string) => readonly string[];
  /** Returns a number that grows with the share of the spec's words in a message, and is 0 if it has none. */
  readonly relevanceOf: (message: string) => number;
}

const normalize = (name: string): string => name.toLowerCase().replaceAll(/[\W_]|s$/g, "");

export const specWordsOf = ({ name: moduleName, actions, variables }: SpecOutline): SpecWords => {
  const places = [...actions.flatMap(({ parameters }) => [...parameters]), ...variables];
  const idKeys = places.flatMap(([name, shape]) => {
    const { sets } = shape.item ?? shape;
    return sets.size === 0 ? [] : [name, ...sets.keys()];
  });
  const names = actions.map(({ name }) => name);
  const values = places.flatMap(([, shape]) => (shape.item ?? shape).atoms.map(String));
  const stemsIn = (text: string): readonly string[] => stemsOf(text).filter((stem) => /\D\D/.test(stem));
  const stems = new Set([...names, ...variables.keys(), ...idKeys, ...values].flatMap(stemsIn));
  const declared = new Set([...stems, ...[moduleName, ...places.map(([name]) => name)].flatMap(stemsOf)]);
  const [nameSet, keySet] = [new Set(names.map(normalize)), new Set(idKeys.map(normalize))];
  return {
    isActionName: (word) => nameSet.has(normalize(word)),
    isSpecWord: (word) => stemsIn(word).some((stem) => stems.has(stem)),
    isIdKey: (word) => word !== "" && keySet.has(normalize(word)),
    isDeclared: (word) =>
      /^[\p{L}\d]+$/u.test(word) &&
      (nameSet.has(normalize(word)) ||
        (!/\d/.test(word) && stemsOf(word).every((stem) => declared.has(stem)) && stemsOf(word).length > 0)),
    actionsIn: createNameFinder(names),
    relevanceOf: (message) => {
      const words = [...new Set(stemsIn(message))];
      return words.filter((stem) => stems.has(stem)).length / Math.sqrt(words.length || 1);
    },
  };
};
