import { groupBy } from "../../../../traces/groupBy.ts";
import { kindOf, matchesKind, messageOf } from "../../../../traces/logs/recordKinds.ts";
import { member, type Use } from "./code.ts";
import { MAX_NAMES } from "./conversion.ts";
import type { Mapping } from "./mapping.ts";
import type { Action } from "./specOutline.ts";
import { isClockTick, unloggedActions } from "./steps.ts";

// The keys of the config file that follow from a mapping: constants, silent and maySkip.

/** A constant whose elements must come from the log, because the cfg lacks some. */
export interface LoggedConstant {
  readonly name: string;
  readonly example: unknown;
  /** The elements of the cfg, if the log uses some of them. */
  readonly kept: readonly unknown[];
  /** The spec's own values in the same places, such as its "none". */
  readonly excluded: readonly unknown[];
  /** Whether the log has strings where the spec also has numbers, which TLC cannot compare. */
  readonly needsNumbers: boolean;
  /** The expressions that give the ids of a record. */
  readonly sources: (use: Use) => readonly string[];
}

export const findLoggedConstants = ({ steps, blanks, state }: Mapping): readonly LoggedConstant[] => {
  const inputs = [
    ...(steps.length > 0 ? steps : blanks).flatMap(({ args }) => args),
    ...state.flatMap(({ keyFields }) => keyFields),
  ];
  const sources = [...inputs, ...state]
    .flatMap((use) =>
      use.conversion.ids
        // A number in the state may only be compared with the elements of a set, like a balance with amounts.
        .filter(({ values }) => inputs.includes(use) || values.every((value) => typeof value === "string"))
        .map((ids) => ({ ...ids, field: use.field })),
    )
    // If several sets meet in one place, the log does not say to which one an id belongs.
    .filter(({ shape }) => shape.sets.size === 1);
  return [...groupBy(sources, ({ shape }) => [...shape.sets.keys()].join())].flatMap(([name, group]) => {
    const members: readonly unknown[] = group[0].shape.sets.get(name) ?? [];
    const isNumeric = group.some(({ shape }) => shape.types.includes("number"));
    const isSpecial = (value: unknown): boolean =>
      !members.includes(value) &&
      group.some(
        ({ shape }) =>
          shape.atoms.includes(value as string) &&
          (!isNumeric || value === shape.none || value === 0 || value === -1),
      );
    const ids = group.flatMap(({ values }) => values).filter((value) => !isSpecial(value));
    const example = ids.find((id) => !members.includes(id));
    if (example === undefined) return [];
    return {
      name,
      example,
      needsNumbers: isNumeric && typeof example === "string",
      kept: ids.some((id) => members.includes(id)) ? members : [],
      excluded: [...new Set(group.flatMap(({ shape }) => shape.atoms).filter(isSpecial))],
      sources: (use) => [...new Set(group.map(({ field, code }) => code(member("fields", field.path), use)))],
    };
  });
};

/** Divides the actions that the sample does not name into clock ticks, which are silent, and the others. */
export const findUnlogged = ({
  steps,
  outline,
  nameField,
}: Mapping): Readonly<Record<"ticks" | "others", readonly Action[]>> => {
  const actions = unloggedActions(steps, outline);
  const ticks = actions.filter((action) => isClockTick(action, outline));
  return {
    ticks,
    others: nameField === undefined ? [] : actions.filter((action) => !ticks.includes(action)),
  };
};

export interface SkippedKind {
  /** A pattern for `maySkip`. */
  readonly kind: string;
  readonly count: number;
  /** Whether the records have the fields of a step. */
  readonly isSuspect: boolean;
}

/** Lists the kinds of the records that give no event, as `check` names them, the most frequent first. */
export const findSkippedKinds = ({
  reading,
  steps,
  nameField,
  suspects,
}: Mapping): readonly SkippedKind[] => {
  const mapped = new Set(steps.flatMap(({ entries }) => entries));
  const skipped = reading.entries
    .filter((entry) => !mapped.has(entry))
    .map((entry) => {
      const message = messageOf(entry.record);
      const [prefix = ""] = CONTAINER_PREFIX.exec(message) ?? [];
      const text = message.slice(prefix.length);
      const kind = `${prefix && "* "}${STACK_FRAME.exec(text)?.[0].concat("*") ?? kindOf(text)}`;
      return { message, kind, name: nameField?.values.get(entry) };
    });
  const kinds = [...groupBy(skipped, ({ kind }) => kind)];
  const isCovered = (kind: string, message: string): boolean =>
    kinds.length <= MAX_NAMES &&
    kinds.some(([other]) => other.length < kind.length && matchesKind(message, other));
  return kinds
    .filter(([kind, group]) => !group.every(({ message }) => isCovered(kind, message)))
    .map(([kind, group]) => ({
      kind,
      count: group.length,
      isSuspect: group.some(({ name }) => suspects.includes(String(name))),
    }))
    .toSorted((first, second) => second.count - first.count);
};

/** Matches what kubectl and containerd put before a line. The next log has another pod and time. */
const CONTAINER_PREFIX = /^(?:\[pod\/\S+\] |\S+ std(?:out|err) F )/;

/** Matches the start of a frame in the stack traces of Java, JavaScript and Python. */
const STACK_FRAME = /^(?:at (?=\S+[.( ])|File ")/;
