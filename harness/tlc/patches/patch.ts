import type { Filter } from "./classFile.ts";

/** A filter for a method of TLC. */
export interface Patch {
  readonly className: string;
  /** The start of the method's name and descriptor, in each form that builds of TLC have. */
  readonly methods: readonly string[];
  readonly filter: Filter;
  /** A class and the start of a member's signature that only builds with the upstream fix have. */
  readonly fixedWith?: readonly [className: string, member: string] | undefined;
  /** Like `fixedWith`, for a fix that the newest tested build does not have yet. */
  readonly proposedFix?: readonly [className: string, member: string];
  /** A class that only the builds with the bug have. */
  readonly requires?: string;
}

/** The number of an issue in tlaplus/tlaplus, or the commit that fixed a bug without one. */
export type Issue = number | string;

/** A workaround for a bug in TLC. README.md argues why each is correct. */
export interface BugPatch extends Patch {
  readonly issue: Issue;
  readonly alsoFixes?: readonly Issue[];
}
