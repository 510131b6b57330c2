import path from "node:path";
import { packageRoot } from "../../harness/common/files.ts";
import type { ModelResult } from "../../harness/spec/model/modelReport.ts";

/** Replaces the arguments of a model's `holds` in the text of the config file. A depth that is omitted stays omitted. */
export const withStateCounts = (
  config: string,
  { cfg, generated, distinct, depth }: Pick<ModelResult, "cfg" | "generated" | "distinct" | "depth">,
): string => {
  const { dir, name } = path.parse(path.relative(packageRoot(), cfg).replaceAll(path.sep, "/"));
  const inSameCall = String.raw`(?:(?!modelsIn\()[^])*?`;
  const entry = new RegExp(
    String.raw`(modelsIn\("${dir}"${inSameCall}\s"?${name}"?:\s*(?:\{[^{}]*?\.\.\.)?holds\()\d+, \d+(, \d+)?\)`,
    "u",
  );
  if (!entry.test(config)) throw new Error(`conformance.config.js has no holds(...) for ${dir}/${name}.cfg`);
  return config.replace(
    entry,
    (_, start: string, oldDepth: string | undefined) =>
      `${start}${generated}, ${distinct}${oldDepth === undefined ? "" : `, ${depth}`})`,
  );
};
