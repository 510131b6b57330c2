import type { ActionNames } from "../../spec/actions/actionNames.ts";
import { findLinks } from "../drift/links.ts";
import { findMentions, findRecorderWrappers, maskCommentsAndStrings } from "../drift/mentions.ts";
import type { DriverSources, SourceFile } from "./driverSources.ts";

/** What distinguishes the two namings of a spec. */
export interface NamingDifference {
  readonly inner: readonly string[];
  readonly outer: readonly string[];
  /** The parameters that steps have only under the inner naming. */
  readonly innerParameters: readonly string[];
  /** The outer names that are also string values in the spec, as in `Open == Move("Open")`. */
  readonly values: readonly string[];
}

/**
 * Returns the naming that the source code of a driver uses, or null if it shows neither. The strongest kind of
 * evidence decides. The inner naming is the default, so it wins a tie. Comments and the recorder's calls do not
 * count: a trace may have other names than the driver.
 */
export const detectActionNames = (sources: DriverSources, names: NamingDifference): ActionNames | null => {
  const scan = (files: readonly SourceFile[]): readonly Evidence[] =>
    files.flatMap((file) => findEvidence(file, names));
  const [main, imported] = [scan(sources.main), scan(sources.imported)];
  const namingOf = (evidence: readonly Evidence[]): ActionNames | null => {
    if (evidence.length === 0) return null;
    return evidence.every(({ name }) => names.outer.includes(name)) ? "outer" : "inner";
  };
  for (const evidence of [main, imported])
    for (const kind of ["compared", "declared"]) {
      const naming = namingOf(evidence.filter((item) => item.kind === kind));
      if (naming !== null) return naming;
    }
  // Words such as `close` and `set` are common, so they must be all of the outer names and nothing else.
  const all = [...main, ...imported];
  const isOuter =
    namingOf(all) === "outer" && names.outer.every((name) => all.some((item) => item.name === name));
  return isOuter ? "outer" : null;
};

interface Evidence {
  /** An action or a parameter. */
  readonly name: string;
  /**
   * - `compared`: a string that is compared or is a key, a constant from `types`, or a parameter that is read.
   * - `declared`: a function or key with exactly the action's name.
   * - `similar`: any other string, or a declaration in another spelling, such as `def close`.
   */
  readonly kind: "compared" | "declared" | "similar";
}

const findEvidence = ({ file, text }: SourceFile, names: NamingDifference): readonly Evidence[] => {
  const actions = [...names.inner, ...names.outer];
  const { code, strings } = maskCommentsAndStrings(file, text);
  const [codeLines, textLines] = [code.split("\n"), text.split("\n")];
  const recorderWrappers = findRecorderWrappers(file, text);
  const mentions = findMentions(file, text, { actions, recorderWrappers });
  const links = findLinks(text);
  const evidence = mentions.flatMap(({ action: name, line, usage }): readonly Evidence[] => {
    const words: readonly string[] = codeLines[line - 1]?.match(/(?<!new )\b\w+/g) ?? [];
    const isLink = links.some((link) => link.line === line && link.actions.includes(name));
    if (isLink || usage === "recorded" || words.includes(`_${name.toLowerCase()}`)) return [];
    // Go and C++ capitalize ordinary functions, so there a function `Set` may be a mere helper.
    const isHandler = names.inner.includes(name) && /^[A-Z]/.test(name) && /\.(?:[cm]?[jt]s|py)$/.test(file);
    if (usage === "declared" && words.includes(name))
      return [{ name, kind: isHandler ? "compared" : "declared" }];
    const isString = new RegExp(`["'\`]${name}["'\`]`).test(textLines[line - 1] ?? "");
    const isCompared =
      isString && !names.values.includes(name) && (usage === "declared" || names.inner.includes(name));
    return [{ name, kind: isCompared ? "compared" : "similar" }];
  });
  const normalize = (word: string): string => word.replace(/[\W_]/g, "").toLowerCase();
  const constants = new Set(code.match(/\b(?:Action(?:\.|::)?|ACTION_)[A-Z]\w*/g)?.map(normalize));
  const readParameters = new Set([
    ...(code.match(/(?<=\bargs\.)\w+/g) ?? []),
    ...strings.flatMap(({ index, value }) =>
      /\b[aA]rgs?(?:\(\))?(?:\.\w+)?[[(]$/.test(code.slice(Math.max(0, index - 30), index)) ? [value] : [],
    ),
  ]);
  const isRecorded = (name: string): boolean =>
    mentions.some(({ action, usage }) => action === name && usage === "recorded");
  const compared = [
    ...actions.filter((name) => constants.has(normalize(`action${name}`)) && !isRecorded(name)),
    ...names.innerParameters.filter((name) => readParameters.has(name)),
  ];
  return [...evidence, ...compared.map((name): Evidence => ({ name, kind: "compared" }))];
};
