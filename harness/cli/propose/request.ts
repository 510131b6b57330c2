import type { CommandContext, CommonOptions } from "../session/options.ts";

/** The command whose logs lack a declaration. */
export interface ProposalRequest {
  /** The paths on the command line. */
  readonly paths: readonly string[];
  readonly options: CommonOptions & { readonly merge?: boolean; readonly everyOrder?: boolean };
  readonly context: CommandContext;
}
