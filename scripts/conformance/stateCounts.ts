import path from "node:path";
import type { ModelResult } from "../../harness/spec/model/modelReport.ts";

/** Returns the file that states the expected result of a cfg. */
export const modelsFileOf = (cfg: string): string => path.join(path.dirname(cfg), "models.js");

/** Replaces the arguments of a model's `holds` in the text of its models.js. A depth that is omitted stays omitted. */
export const withStateCounts = (
  text: string,
  { cfg, generated, distinct, depth }: Pick<ModelResult, "cfg" | "generated" | "distinct" | "depth">,
): string => {
  const { name } = path.parse(cfg);
  const entry = new RegExp(String.raw`(\s"?${name}"?:\s*(?:\{[^{}]*?\.\.\.)?holds\()\d+, \d+(, \d+)?\)`, "u");
  if (!entry.test(text)) throw new Error(`${modelsFileOf(cfg)} has no holds(...) for ${name}`);
  return text.replace(
    entry,
    (_, start: string, oldDepth: string | undefined) =>
      `${start}${generated}, ${distinct}${oldDepth === undefined ? "" : `, ${depth}`})`,
  );
};
