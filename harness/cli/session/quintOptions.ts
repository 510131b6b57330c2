import path from "node:path";
import type { Problem } from "../../../traces/problem.ts";
import { isQuintFile, type QuintOptions } from "../../quint/origin.ts";
import type { SpecFiles } from "../../spec/load/loadModel.ts";
import type { Flags } from "../../common/text.ts";
import { usageProblem, type CommonOptions } from "./options.ts";

/** Returns the options for a Quint spec that the command line sets, or undefined if it sets none. */
export const parseQuintOptions = ({
  main,
  init,
  step,
  invariant,
}: CommonOptions): QuintOptions | undefined => {
  const options = {
    ...(main !== undefined && { main }),
    ...(init !== undefined && { init }),
    ...(step !== undefined && { step }),
    ...(invariant !== undefined && { invariants: invariant === false ? [] : invariant }),
  };
  return Object.keys(options).length === 0 ? undefined : options;
};

/** Returns a problem if the command line has options for Quint, but the spec is in TLA+. */
export const requireQuintSpec = (specFile: string, options: CommonOptions): Problem | null =>
  parseQuintOptions(options) === undefined || isQuintFile(specFile)
    ? null
    : usageProblem(
        "USE025",
        `--main, --init, --step and --invariant apply only to a Quint spec, not to ${path.basename(specFile)}`,
        "Name the definitions of a TLA+ spec in its cfg.",
      );

/** The inverse of `parseQuintOptions`, for printing a command. */
export const quintFlags = ({ main, init, step, invariants }: QuintOptions = {}): Flags => ({
  "--main": main,
  "--init": init,
  "--step": step,
  "--invariant": invariants,
  "--no-invariant": invariants?.length === 0 || undefined,
});

/** Returns the flags that select a model of a spec. `formatPath` formats the path of its cfg. */
export const modelFlags = (
  { specFile, cfgFile, quint }: Pick<SpecFiles, "specFile" | "cfgFile" | "quint">,
  formatPath: (file: string) => string,
): Flags => (isQuintFile(specFile) ? quintFlags(quint) : { "--cfg": formatPath(cfgFile) });

/** Returns whether the command line selects a model, in place of those in the config file. */
export const selectsModel = (options: CommonOptions): boolean =>
  options.cfg !== undefined || parseQuintOptions(options) !== undefined;
