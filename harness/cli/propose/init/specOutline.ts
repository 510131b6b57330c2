import { groupBy } from "../../../../traces/groupBy.ts";
import { classifyValues } from "../../../check/convert/values/mappingPlan.ts";
import type { ValueClass } from "../../../check/convert/values/valueClass.ts";
import { memoize } from "../../../common/collections.ts";
import { createNameFinder, stemsOf } from "../../../common/words.ts";
import { wholeOccurrences } from "../../../spec/actions/actionContext.ts";
import { signatureOf, type Member } from "../../../spec/actions/specSignature.ts";
import type { LoadedSpec } from "../../../spec/load/loadSpec.ts";
import { orFail } from "../../session/command.ts";
import { withoutDeclarations } from "../../../spec/load/declarations.ts";

/** A parameter or a variable, with the name that an event uses. */
export interface Target {
  readonly name: string;
  /** Whether it is a set, a sequence, a function or a record. */
  readonly isComposite: boolean;
}

export interface Action {
  readonly name: string;
  readonly parameters: readonly Target[];
}

/** The names of a spec. */
export interface SpecOutline {
  readonly actions: readonly Action[];
  readonly variables: readonly Target[];
  /** The constants from which parameters take their values. */
  readonly idSets: readonly string[];
  /** Whether the spec has all parts of a word, with any ending, so that a row may show it. */
  readonly isDeclared: (word: string) => boolean;
  /** Grows with the spec's words in a message, and is 0 if it has none. It only sorts the rows. */
  readonly relevanceOf: (message: string) => number;
}

/** A sign before a name is no separator: Redis logs `+sdown` and `-sdown` for opposite steps. */
const normalize = (name: string): string => name.toLowerCase().replaceAll(/(?<=\w)[ _.-](?=\w)/g, "");

const normalizeOnce = memoize(normalize, String);

/** Returns the only member that has this name, apart from case and separators. */
export const findByName = <Named extends { readonly name: string }>(
  members: readonly Named[],
  name: string,
): Named | undefined => {
  const wanted = normalize(name);
  const [member, other] = members.filter((candidate) => normalizeOnce(candidate.name) === wanted);
  return other === undefined ? member : undefined;
};

/** Analyzes the text of a spec. Nothing is evaluated, so this also works if the model is infinite. */
export const outlineSpec = (spec: LoadedSpec): SpecOutline => {
  const next = spec.behaviour.next.kind === "apply" ? spec.behaviour.next.operator.name : undefined;
  const occurrences = groupBy(
    wholeOccurrences(spec).filter(({ name, leaf }) => leaf || name !== next),
    ({ name }) => name,
  );
  const { classOfName, classOfArgument } = orFail(
    classifyValues(withoutDeclarations(spec), [...occurrences.keys()]),
  );
  const signature = signatureOf(spec);
  const toTarget = (name: string, value: ValueClass | undefined) => {
    const facts = value?.facts;
    const isComposite = facts !== undefined && Boolean(facts.item ?? facts.key ?? facts.fields.size);
    return { name, isComposite, facts };
  };
  const actions = [...occurrences].map(([action, group]) => {
    const members = signature?.actions.find(({ name }) => name === action)?.parameters;
    const names = new Set(group.flatMap(({ args }) => args.map(({ parameter }) => parameter)));
    return {
      name: eventName(action, signature?.actions),
      parameters: [...names].map((name) => toTarget(eventName(name, members), classOfArgument(action, name))),
    };
  });
  const variables = spec.model.variables.map(({ name }) =>
    toTarget(eventName(name, signature?.variables), classOfName(name)),
  );
  const parameters = actions.flatMap((action) => action.parameters);
  const strings = [...parameters, ...variables]
    .flatMap(({ facts }) => [...((facts?.item?.facts ?? facts)?.literals ?? [])])
    .filter((literal) => typeof literal === "string");
  const names = [...actions, ...parameters, ...variables, ...spec.model.constants].map(({ name }) => name);
  return {
    actions,
    variables,
    idSets: [...new Set(parameters.flatMap(({ facts }) => [...(facts?.elementOf ?? [])]))],
    ...createVocabulary([spec.model.rootModule, ...names, ...strings], actions),
  };
};

/** Returns the author's name for a member of a Quint spec, if it is unique. Any other name is unchanged. */
const eventName = (name: string, members: readonly Pick<Member, "name" | "authorName">[] = []): string => {
  const shorten = (authorName: string): string => authorName.replace(/.*::/, "");
  const short = shorten(members.find((member) => member.name === name)?.authorName ?? name);
  return members.filter(({ authorName }) => shorten(authorName) === short).length === 1 ? short : name;
};

const MAX_CACHED_WORDS = 10_000;

const createVocabulary = (names: readonly string[], actions: readonly Action[]) => {
  const exact = new Set(names.map(normalize));
  const stems = new Set(names.flatMap(stemsOf));
  const actionsIn = createNameFinder(actions.map(({ name }) => name));
  const answers = new Map<string, boolean>();
  return {
    isDeclared: (word: string): boolean => {
      const known = answers.get(word);
      if (known !== undefined) return known;
      if (answers.size === MAX_CACHED_WORDS) answers.clear();
      const bare = word.replace(/^[-+]/, "");
      const parts = /^\p{L}{1,40}$/u.test(bare) ? stemsOf(bare) : [];
      const answer =
        exact.has(normalize(bare)) || (parts.length > 0 && parts.every((part) => stems.has(part)));
      answers.set(word, answer);
      return answer;
    },
    relevanceOf: (message: string): number => {
      const words = [...new Set(stemsOf(message))].filter((stem) => /\D\D/.test(stem));
      const share = words.filter((stem) => stems.has(stem)).length / Math.sqrt(words.length || 1);
      // The key of a value and the name of a span are not a part of the sentence.
      const namesAction = actionsIn(message.replaceAll(/\b\w+(?:=|\{\{)/g, " ")).length > 0;
      // No share is that large, so the kinds that name an action come first.
      return share + (namesAction ? 100 : 0);
    },
  };
};
