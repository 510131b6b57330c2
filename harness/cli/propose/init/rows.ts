import { parsePatternTable } from "../../../../traces/logs/patterns/patternTable.ts";
import { LineError } from "../../../../traces/logs/patterns/printedValues.ts";
import type { LineKind } from "./lineKinds.ts";
import type { Field } from "./readLine.ts";
import type { Target } from "./specOutline.ts";

export interface Row {
  readonly kind: LineKind;
  /** The fields that give the same parameter or variable in every line. */
  readonly mapped: readonly (Field & { readonly target: Target })[];
  readonly unread: readonly Field[];
  /** Undefined if the row is open. */
  readonly action: string | undefined;
}

export const MAX_ROWS = 80;

/** Returns a row that leaves the action to the user. */
export const toOpenRow = (kind: LineKind): Row => {
  const fields = [...kind.fields.values()];
  const mapped = fields.flatMap(({ target, ...field }) =>
    target !== undefined && field.count === kind.count ? { ...field, target } : [],
  );
  const unread = fields.filter(({ name }) => !mapped.some((field) => field.name === name));
  return { kind, mapped, unread, action: undefined };
};

/**
 * Fills in the action only if nothing is left to decide: no other kind has its name, each of its parameters has a field,
 * and each field is checked. An unread field might deny the step, name a run, or show the bug.
 */
export const toRow = (kind: LineKind, kinds: readonly LineKind[]): Row => {
  const row = toOpenRow(kind);
  const { action, isDoubtful } = kind;
  const isCertain =
    action !== undefined &&
    !isDoubtful &&
    kinds.every((other) => other === kind || other.action !== action) &&
    action.parameters.every((parameter) => row.mapped.some(({ target }) => target === parameter)) &&
    row.unread.length === 0;
  return isCertain ? { ...row, action: action.name } : row;
};

/**
 * Selects the kinds that get a row of `patterns`. The pattern `vote {_}` also matches `vote rejected`, so it is listed
 * only after the row for that kind. Otherwise the user's answer would apply to lines that the user has not seen.
 */
export const selectKinds = async (
  kinds: readonly LineKind[],
  checkInterrupt: () => Promise<void>,
): Promise<readonly LineKind[]> => {
  const [listed, visited] = [new Set<LineKind>(), new Set<LineKind>()];
  const add = async (kind: LineKind): Promise<void> => {
    if (listed.size === MAX_ROWS || visited.size === 5 * MAX_ROWS || visited.has(kind)) return;
    visited.add(kind);
    await checkInterrupt();
    const table = parsePatternTable({ [kind.pattern]: null });
    if (typeof table === "string" || !kind.hasWord) return;
    const match = table.find(kind.example)?.match;
    if (match === undefined || match instanceof LineError) return;
    const covered = kinds.filter(
      (other) => other !== kind && !listed.has(other) && table.find(other.example),
    );
    if (listed.size + covered.length >= MAX_ROWS) return;
    for (const other of covered) await add(other);
    if (listed.size < MAX_ROWS && covered.every((other) => listed.has(other))) listed.add(kind);
  };
  for (const kind of kinds) await add(kind);
  return [...listed];
};
