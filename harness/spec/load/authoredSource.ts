import { configLineOf } from "../../common/definitionsPlace.ts";
import type { AuthoredExpression } from "../../common/notation.ts";
import type { SourceRange } from "../../tlc/messages.ts";
import { fileOfModule, type SpecModules } from "./modules.ts";

// Analyses read the TLA+ that TLC sees. Reports use the functions in this file, which give the same result for a
// TLA+ spec, and the author's source for a translated one.

export interface SpecText {
  readonly source: (range: SourceRange) => string;
  readonly modules?: Pick<SpecModules, "notation">;
}

/** Returns the location and the text of a range. A range that stands for nothing of the author's stays in TLA+. */
export const authored = ({ modules, source }: SpecText, range: SourceRange): AuthoredExpression =>
  modules?.notation?.expressionAt(range) ?? { at: range, text: source(range), isExact: !modules?.notation };

export const authoredRange = ({ modules }: Pick<SpecText, "modules">, range: SourceRange): SourceRange =>
  modules?.notation?.expressionAt(range)?.at ?? range;

/** Returns the path of the file for the `module` of a range that one of these functions has returned. */
export const authoredFile = (modules: SpecModules, module: string): string =>
  modules.notation?.files.find((file) => file.module === module)?.file ?? fileOfModule(modules, module);

/** The line is unknown only for `definitions` that the config file has taken from elsewhere. */
type FileLocation = { readonly file: string } & (
  Pick<SourceRange, "line" | "column"> | { readonly line?: never; readonly column?: never }
);

/** Returns the place in the user's files of a range that one of these functions has returned. */
export const fileLocation = (
  modules: SpecModules,
  { module, line, column }: Pick<SourceRange, "module" | "line" | "column">,
): FileLocation => {
  const file = authoredFile(modules, module);
  const place = module === modules.extension ? modules.definitionsPlace : undefined;
  if (place === undefined) return { file, line, column };
  const configLine = configLineOf(place, line);
  if (configLine === undefined) return { file };
  return { file, line: configLine, column: place.lines[line]?.hasSameColumns === true ? column : 1 };
};

/** Returns the location of a range in the form that problems have. */
export const authoredLocation = (modules: SpecModules, range: SourceRange): FileLocation =>
  fileLocation(modules, authoredRange({ modules }, range));

/** Returns the `spec` key for a report that otherwise has none. Formatters find the notation by this key. */
export const translatedSpecKey = (spec: Record<"specFile" | "cfgFile", string> & Pick<SpecText, "modules">) =>
  spec.modules?.notation && { spec: { file: spec.specFile, cfg: spec.cfgFile } };

/** Negates an expression, as in `~Full` or `~(n > 3)`. */
export const negate = ({ modules }: Pick<SpecText, "modules">, text: string): string =>
  modules?.notation?.negate(text) ?? (/^[\w!]+$/u.test(text) ? `~${text}` : `~(${text})`);
