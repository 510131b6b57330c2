import { existsSync, readFileSync } from "node:fs";
import path from "node:path";
import type { Language } from "../../languages/language.ts";
import { LANGUAGES } from "../../languages/languages.ts";
import { typescript } from "../../languages/typescript/language.ts";
import type { LoadedSpec } from "../spec/loadSpec.ts";
import { specNames } from "../spec/types/specNames.ts";
import { command, failOn, misuse } from "./command.ts";
import { openProject } from "./openProject.ts";
import type { CommandContext, CommonOptions } from "./options.ts";
import { writeText } from "./userFiles.ts";

interface TypesOptions extends CommonOptions {
  readonly out?: string;
  readonly language?: string;
}

/** `tla-conformance types`: the names of a spec as source text, in a file or on stdout. */
export const types = command("types", async (options: TypesOptions, context: CommandContext) => {
  const language = LANGUAGES.find(({ name }) => name === options.language);
  const { spec, choice: file } = await openProject("types", options, context, {
    purpose: "names",
    choose: (project) => {
      const isOther = language !== undefined && language !== languageOf(project.types);
      const file = options.out ?? (isOther ? null : project.types);
      // Only a file that this command has written may be replaced.
      if (file === null || !existsSync(file) || isWrittenTypes(readFileSync(file, "utf8"))) return file;
      throw misuse(
        "USE023",
        `${file} exists already, and \`types\` has not written it`,
        "Choose another --out.",
      );
    },
  });
  const text = specTypes(spec, file, language);
  if (file !== null) failOn(await writeText(file, text, true));
  const shown = file === null ? null : path.relative("", file);
  return {
    json: { command: "types", file: shown, text, errors: [], warnings: [] },
    text: shown === null ? text.trimEnd() : `wrote ${shown}`,
    exitCode: 0,
  };
});

/** By the ending of its name. */
const languageOf = (file: string | null): Language =>
  LANGUAGES.find(({ types }) => types?.endings.includes(path.extname(file ?? "").slice(1))) ?? typescript;

/**
 * The names of a spec as source text: its actions with their parameters, and its variables, each with what the type
 * invariant, or the initial state, says of its values. `file`: where the text goes, which some languages name in it.
 */
export const specTypes = (
  spec: LoadedSpec,
  file: string | null = null,
  language = languageOf(file),
): string => language.types?.write(specNames(spec), file) ?? "";

/** Whether a file comes from here. */
export const isWrittenTypes = (text: string): boolean =>
  /^\uFEFF?(\/\/|#) (Written|Code generated) by `npx tla-conformance types`/.test(text);

/** Whether a file has the types of a spec, however it was saved, and in the order of any version. */
export const hasTypes = (text: string, spec: LoadedSpec, file: string | null = null): boolean =>
  inOrder(text) === inOrder(specTypes(spec, file));

const inOrder = (text: string): string =>
  text
    .replace(/^\uFEFF/, "")
    .replaceAll("\r\n", "\n")
    .replace(/(?<=^ {2}readonly definitions: ).*(?=;$)/m, (names) =>
      names.split(" | ").toSorted().join(" | "),
    );
