import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { memoize } from "../../common/collections.ts";
import { moduleCode } from "../../tlc/comments.ts";
import { reachedModules, type Import } from "../../tlc/imports.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import { parseCfg, type Cfg } from "./cfg.ts";
import { embeddedParts } from "./embedded.ts";
import { textOfModule, type SpecModule, type SpecModules } from "./modules.ts";

interface Snapshot {
  readonly cfg: Cfg;
  readonly modules: SpecModules;
}

/** Adds the missing translations of PlusCal algorithms to the copies of a spec's modules. */
export const translateAlgorithms = async (
  snapshot: Snapshot,
  toolchain: Toolchain,
): Promise<Result<Snapshot>> => {
  let { cfg, modules } = snapshot;
  for (const { name, module, isInRoot } of findMissingTranslations(snapshot)) {
    const translated = await translateModule(module, toolchain);
    if (!translated.ok) return translated;
    const { value } = translated;
    const warnings = [...modules.warnings, translatedNote(value)];
    modules = { ...modules, byName: new Map(modules.byName).set(name, value), warnings };
    // The translator would add this to the cfg, for variables without an initial value.
    if (isInRoot && DEFAULT_VALUE.test(String(value.bytes)) && !cfg.names.includes("defaultInitValue")) {
      const extended = parseCfg(cfg.file, `CONSTANT defaultInitValue = defaultInitValue ${cfg.text}`);
      if (!extended.ok) return extended;
      cfg = extended.value;
    }
  }
  return success({ cfg, modules });
};

const DEFAULT_VALUE = /^CONSTANT defaultInitValue$/m;

const ALGORITHM = /--(?:fair\s+)?algorithm\s+\w/;

/** Matches a nonempty translation. The lines between the markers are empty until the translator has run. */
const TRANSLATION = /\\\*+\s*BEGIN TRANSLATION.*\r?\n(?!\s*\\\*+\s*END TRANSLATION)/;

export const hasUntranslatedAlgorithm = (text: string): boolean =>
  ALGORITHM.test(text) && !TRANSLATION.test(text);

/** Every translation defines these names. */
const TRANSLATED_NAMES = ["Init", "Next", "Spec"];

/**
 * Returns the modules without whose translation the spec would use an undefined name. An algorithm may also be
 * a mere comment on a spec that is written by hand.
 */
export const findMissingTranslations = ({ cfg, modules }: Snapshot) => {
  const ownText = (name: string): string => {
    const text = textOfModule(modules, name);
    const parts = embeddedParts(text, "MODULE");
    return (parts.size > 1 ? parts.get(name) : undefined) ?? text;
  };
  const untranslated = [...modules.byName].filter(
    ([name, { bytes }]) => bytes.includes("algorithm") && hasUntranslatedAlgorithm(ownText(name)),
  );
  if (untranslated.length === 0) return [];
  const codeOf = memoize((name: string) =>
    moduleCode(ownText(name)).replaceAll(/"(?:[^"\\\n]|\\.)*"/g, '""'),
  );
  const reachedFrom = (start: string, kinds: readonly Import["kind"][]): readonly string[] =>
    reachedModules(start, kinds, codeOf);
  const used = reachedFrom(modules.extension ?? modules.root, ALL_IMPORTS);
  const lacks = (module: string, name: string): boolean => {
    const isDefined = reachedFrom(module, UNNAMED_IMPORTS).some((visible) =>
      new RegExp(`\\b${name}\\s*(?:\\([^()]*\\)\\s*)?(?:==|≜)`).test(codeOf(visible)),
    );
    const instance = new RegExp(`(\\w+)\\s*(?:\\([^()]*\\)\\s*)?(?:==|≜)\\s*INSTANCE\\s+${module}\\b`, "g");
    const instances = used.flatMap((user) =>
      [...codeOf(user).matchAll(instance)].map(([, prefix]) => prefix),
    );
    const qualified = new RegExp(`\\b(?:${instances.join("|")})(?:\\([^!]*\\))?!${name}\\b`);
    const isUsed =
      new RegExp(`(?<![\\w!.])${name}\\b`).test(codeOf(module)) ||
      (module === modules.root && cfg.names.includes(name)) ||
      (instances.length > 0 && used.some((user) => qualified.test(codeOf(user))));
    return isUsed && !isDefined;
  };
  const needed = used
    .filter((module) => TRANSLATED_NAMES.some((name) => lacks(module, name)))
    .flatMap((module) => reachedFrom(module, UNNAMED_IMPORTS));
  const inRoot = reachedFrom(modules.root, ["extends"]);
  return untranslated
    .filter(([name]) => needed.includes(name))
    .map(([name, module]) => ({ name, module, isInRoot: inRoot.includes(name) }));
};

const ALL_IMPORTS = ["extends", "instance", "named"] as const;
const UNNAMED_IMPORTS = ["extends", "instance"] as const;

const lineAt = (text: string, pattern: RegExp): number =>
  text.slice(0, text.search(pattern)).split("\n").length;

const DOCTOR_FIX = "Run the doctor command to check Java and the jar.";

const translateModule = async (
  { file, bytes }: SpecModule,
  toolchain: Toolchain,
): Promise<Result<SpecModule>> => {
  const original = bytes.toString();
  const algorithmLine = lineAt(original, ALGORITHM);
  const result = await (await import("../../tlc/plusCal.ts")).runTranslator(toolchain, original);
  if ("error" in result) {
    const { error, isInput, line = algorithmLine, column } = result;
    const message = `the PlusCal algorithm cannot be translated: ${error}`;
    return failure(
      isInput
        ? { code: "SPC057", file, line, column, message, repair: "Correct the algorithm." }
        : {
            code: "TLC002",
            file,
            message: `the PlusCal translator failed: ${error}`,
            repair: DOCTOR_FIX,
          },
    );
  }
  // The checksums are certainly right, and would make SANY parse the algorithm again.
  const text = result.text.replace(/(?<=\\\*+\s*BEGIN TRANSLATION).*/, "");
  const countLines = (source: string): number => source.trimEnd().split("\n").length;
  const translation = {
    algorithmLine,
    first: lineAt(text, /\\\*+\s*BEGIN TRANSLATION/),
    last: lineAt(text, /\\\*+\s*END TRANSLATION/),
    added: countLines(text) - countLines(original),
  };
  return success({ file, bytes: Buffer.from(text), translation });
};

const translatedNote = ({ file, translation }: SpecModule): Problem => ({
  code: "SPC057",
  file,
  line: translation?.algorithmLine,
  message: `this PlusCal algorithm has no translation, so a temporary copy was translated; line numbers from ${translation?.first} on refer to that copy`,
  repair: "To see those lines in your file, translate it with your editor.",
  advisory: true,
  hint: true,
});

/** Moves a problem from a line of a translated copy to the corresponding line of the user's file. */
export const withOriginalLine = (problem: Problem, { byName }: SpecModules): Problem => {
  const { file, line = 0, message } = problem;
  const { translation } =
    [...byName.values()].find((module) => module.translation && module.file === file) ?? {};
  if (translation === undefined || line < translation.first) return problem;
  if (line > translation.last) return { ...problem, line: line - translation.added };
  const location = { line: translation.algorithmLine, column: undefined };
  return { ...problem, ...location, message: `in the translation of this PlusCal algorithm: ${message}` };
};
