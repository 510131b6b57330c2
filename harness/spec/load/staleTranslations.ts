import type { Problem } from "../../../traces/problem.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import { fileOfModule, textOfModule, type SpecModules } from "./modules.ts";

/**
 * Converts SANY's checksum warnings into warnings about PlusCal translations that are out of date. Versions of the
 * translator compute different checksums, so a translation that equals a fresh one gets no warning.
 */
export const staleTranslationProblems = async (
  sanyWarnings: readonly string[],
  modules: SpecModules,
  toolchain: Toolchain,
): Promise<readonly Problem[]> => {
  if (sanyWarnings.length === 0) return [];
  const problems: Problem[] = [];
  for (const text of sanyWarnings) {
    const module = /\bmodule (\w+)/.exec(text)?.[1];
    if (module !== undefined && (await isUpToDate(textOfModule(modules, module), toolchain))) continue;
    problems.push({
      code: "SPC057",
      file: module === undefined ? undefined : fileOfModule(modules, module),
      // One of SANY's messages has a wrong word.
      message: `${text.replace(/\.$/, "").replace(" filename since", " have changed since")}: TLC checks the old translation`,
      repair: "Translate the algorithm again with your editor.",
    });
  }
  return problems;
};

const TRANSLATIONS = /\\\*+\s*BEGIN TRANSLATION.*([^]*?)\\\*+\s*END TRANSLATION.*/g;

const isUpToDate = async (text: string, toolchain: Toolchain): Promise<boolean> => {
  // The translator takes the first algorithm of the file, which may be an old copy.
  if (text.match(/--(?:fair|algorithm)/g)?.length !== 1) return false;
  const { runTranslator } = await import("../../tlc/plusCal.ts");
  const fresh = await runTranslator(
    toolchain,
    text.replaceAll(TRANSLATIONS, "\\* BEGIN TRANSLATION\n\\* END TRANSLATION"),
  );
  return "text" in fresh && haveSameTranslation(text, fresh.text);
};

/** Returns whether each module has exactly one translation, and both mean the same. */
export const haveSameTranslation = (left: string, right: string): boolean => {
  const translation = normalizedTranslation(left);
  return translation !== undefined && translation === normalizedTranslation(right);
};

/** Matches a string, or a list of variables, in which newer translators put `pc` first. */
const STRING_OR_VARIABLES =
  /"(?:[^"\\\n]|\\.)*"|(?<=^VARIABLES |^vars == << |\bUNCHANGED << )(\w+(?:,\s+\w+)*)/gm;

/** Indentation is kept, because it groups the items of a conjunction. */
const normalizedTranslation = (text: string): string | undefined => {
  const [first, second] = text.matchAll(TRANSLATIONS);
  if (first?.[1] === undefined || second !== undefined) return undefined;
  return first[1]
    .replaceAll(
      STRING_OR_VARIABLES,
      (match, names?: string) => names?.split(/,\s+/).toSorted().join(", ") ?? match,
    )
    .split("\n")
    .map((line) => line.trimEnd())
    .filter((line) => line !== "")
    .join("\n");
};
