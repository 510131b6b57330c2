import type { Edit } from "./edits.ts";
import type { Source } from "./source.ts";

/**
 * A negative trace, which must be rejected because of one error. The error's location is determined without
 * the tool, and confirmed by TLC. All examples have three nodes, because each other cluster size
 * would add a TLC run to every check of the directory.
 */
export interface InvalidExample {
  readonly name: string;
  readonly source: Source;
  readonly edit: Edit;
  /** A description of the edit, for the header. Absent if a mutant produced the error. */
  readonly editDescription?: string;
  readonly rejectedAt: { readonly line: number; readonly action: string };
  /** The error on that line, in terms of the protocol. */
  readonly mistake: string;
}
