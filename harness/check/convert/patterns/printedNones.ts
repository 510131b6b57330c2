import type { DeclaredSpec } from "../../../spec/load/declarations.ts";
import { isNoneName } from "../values/valueClass.ts";

// An event has the same text for the string "None" and for the model value None, and where the spec chooses from STRING,
// it matches both. `patterns` know more: a word without quotes, such as `null`, is the model value. That is lost only
// if some line has the name in quotes, which may mean either.

/** A spec whose logs `patterns` read. */
export interface SpecWithNones extends DeclaredSpec {
  /** What the lines so far have shown. */
  readonly nones?: { hasQuoted: boolean };
}

/** Returns a function that must see the text of each value, before the event with that value is validated. */
export const createNoneWatch = ({ modelValues, nones }: SpecWithNones): ((text: string) => void) => {
  const names = [...modelValues].filter(isNoneName);
  if (nones === undefined || names.length === 0) return () => undefined;
  const quoted = new RegExp(`["'](?:${names.join("|")})\\\\?["']`);
  return (text) => {
    if (quoted.test(text)) nones.hasQuoted = true;
  };
};

/** Returns whether a logged name such as `None` can only have been read from a word that means none. */
export const isPrintedNone = (name: string, { nones }: SpecWithNones): boolean =>
  nones?.hasQuoted === false && isNoneName(name);
