import { groupBy } from "../../../../traces/groupBy.ts";
import { namesKind } from "../../../../traces/logs/lineShape.ts";
import { kindOf, matchesKind, messageOf } from "../../../../traces/logs/recordKinds.ts";
import { memoize } from "../../../common/collections.ts";
import { MAX_NAMES, type IdSource } from "./conversion.ts";
import { idsOf, type Mapping } from "./mapping.ts";
import { shapeFor, shownName } from "./shownNames.ts";
import type { Shape, SpecOutline } from "./specOutline.ts";

// The keys of the config file that follow from a mapping: constants and maySkip.

/** Returns the logged ids that the cfg lacks. Their sets must come from the log. */
export const findNewIds = ({ steps, state }: Mapping): readonly IdSource[] => {
  const args = steps.flatMap((step) => step.args.flat());
  // Of the candidates for an argument, only the best counts.
  const likely = args.filter(
    ({ isOpen, parameter }, index) => !isOpen || args[index - 1]?.parameter !== parameter,
  );
  // A number in the state may only be compared with the elements of a set, like a balance with amounts.
  const inState = idsOf(state).filter(({ values }) => values.every((value) => typeof value === "string"));
  // If several sets meet in one place, the log does not say to which one an id belongs.
  return [...idsOf([...likely, ...state.flatMap(({ keyFields }) => keyFields)]), ...inState]
    .map(({ shape, values }) => ({ shape, values: values.filter((value) => !isKnown(value, shape)) }))
    .filter(({ shape, values }) => shape.sets.size === 1 && values.length > 0);
};

/** Returns whether a value is an id in the cfg, or a special value of the spec, such as None or -1. */
const isKnown = (value: unknown, { sets, atoms, types, none }: Shape): boolean => {
  const special = types.includes("number") ? atoms.filter((atom) => [none, 0, -1].includes(atom)) : atoms;
  return [...sets.values(), special].flat().some((known) => known === value);
};

export interface SkippedKind {
  /** A pattern for `maySkip`. */
  readonly kind: string;
  readonly count: number;
  /** Whether the records have an open row, and are skipped only if the user deletes it. */
  readonly isOpen: boolean;
  /** Whether the pattern also matches a step, so that it would hide a renamed one. */
  readonly isBroad: boolean;
}

/** Returns the records that give no event, with their entries for `maySkip`. */
const listSkipped = ({ reading, steps, nameField, unlisted, outline }: Mapping) => {
  const mapped = new Set(steps.flatMap(({ entries, isOpen }) => (isOpen ? [] : entries)));
  const stepMessages = [...new Set([...mapped].map(({ record }) => messageOf(record)))];
  const entryOf = memoize((message: string) => skipEntryOf(message, stepMessages, outline), String);
  const skipped = reading.entries
    .filter((entry) => !mapped.has(entry) && !unlisted.some((name) => name === nameField?.values.get(entry)))
    .map((entry) => {
      const message = messageOf(entry.record);
      const kind = namesKind(entry.record, message) ? message : entryOf(message);
      return { message, kind, name: nameField?.values.get(entry) };
    });
  return { skipped, stepMessages };
};

/** Returns whether the converter must refuse a new name itself, because `maySkip` would let it pass. */
export const mayHideStep = ({ unlisted }: Mapping, skipped: readonly SkippedKind[]): boolean =>
  unlisted.length > 0 || skipped.some(({ isBroad }) => isBroad);

/** Counts the records that `check` will refuse, because the proposal could allow them only by copying their values. */
export const countWithheld = (mapping: Mapping): number => {
  const { nameField, outline } = mapping;
  const listsNames = nameField !== undefined && mayHideStep(mapping, findSkippedKinds(mapping));
  const isHidden = (name: unknown): boolean =>
    listsNames && typeof name === "string" && shownName(name, nameField, outline) !== name;
  return (
    listSkipped(mapping).skipped.filter(({ kind, name }) => kind === undefined || isHidden(name)).length +
    [...(nameField?.values.values() ?? [])].filter(
      (name) => mapping.unlisted.includes(name as string) && isHidden(name),
    ).length
  );
};

/** Lists the shapes of the records that give no event, the most frequent first. */
export const findSkippedKinds = (mapping: Mapping): readonly SkippedKind[] => {
  const { steps } = mapping;
  const { stepMessages, skipped: all } = listSkipped(mapping);
  const skipped = all.flatMap(({ kind, ...record }) => (kind === undefined ? [] : { ...record, kind }));
  const kinds = [...groupBy(skipped, ({ kind }) => kind)];
  const isCovered = (kind: string, message: string): boolean =>
    kinds.length <= MAX_NAMES &&
    kinds.some(([other]) => other.length < kind.length && matchesKind(message, other));
  return kinds
    .filter(([kind, group]) => !group.every(({ message }) => isCovered(kind, message)))
    .map(([kind, group]) => ({
      kind,
      count: group.length,
      isOpen: group.every(({ name }) => steps.some((step) => step.name === name)),
      isBroad: stepMessages.some((message) => matchesKind(message, kind)),
    }))
    .toSorted((first, second) => second.count - first.count);
};

/**
 * Returns the entry of `maySkip` for a message. The kind of a message without letters, such as a time, would match too
 * much, so its entry keeps the punctuation or a small number. It is `*` if that also matches the message of a step, as
 * a line of stars does. Returns undefined if the shape hides the words that tell the message from a step.
 */
const skipEntryOf = (
  message: string,
  stepMessages: readonly string[],
  outline: SpecOutline,
): string | undefined => {
  const matchesStep = (entry: string): boolean => stepMessages.some((step) => matchesKind(step, entry));
  const [prefix = ""] = CONTAINER_PREFIX.exec(message) ?? [];
  const text = message.slice(prefix.length);
  const frame = STACK_FRAME.exec(text)?.[0].concat("*");
  const kind = `${prefix && "* "}${frame ?? kindOf(text)}`;
  if (/\p{L}/u.test(kind)) {
    const shape = frame === undefined ? shapeFor(kind, outline) : kind;
    return /\p{L}/u.test(shape) && (!matchesStep(shape) || matchesStep(kind)) ? shape : undefined;
  }
  if (!kind.includes("*")) return kind;
  const entry = message.replaceAll(/\d+/g, "*");
  // The letters of a time are the only ones that cannot be a part of a token.
  if (/[^\P{L}TZ]/u.test(entry)) return undefined;
  if (entry.replaceAll(/[* ]/g, "").length > 1 && !matchesStep(entry)) return entry;
  if (/\d{4}/.test(message)) return undefined;
  return message.replaceAll(/[* ]/g, "").length > 1 && !matchesStep(message) ? message : "*";
};

/** Matches what kubectl and containerd put before a line. The next log has another pod and time. */
const CONTAINER_PREFIX = /^(?:\[pod\/\S+\] |\S+ std(?:out|err) F )/;

/** Matches the start of a frame in the stack traces of Java, JavaScript and Python. */
const STACK_FRAME = /^(?:at (?=\S+[.( ])|File ")/;
