import { existsSync } from "node:fs";
import path from "node:path";
import { groupBy } from "../../../traces/groupBy.ts";
import { memoize } from "../../common/collections.ts";
import { embeddedParts } from "../../spec/load/embedded.ts";
import { ownModuleFile } from "../../spec/load/toolbox.ts";
import { moduleCode } from "../../tlc/comments.ts";
import { findImports, type Import } from "../../tlc/imports.ts";
import { readReportText } from "../session/userFiles.ts";

// Scans modules as text, because SANY would take minutes for a repository. SANY later parses the chosen one.

/** What a module declares, together with the modules that it imports. Paths are absolute. */
export interface ModuleOutline {
  readonly file: string;
  readonly definitions: ReadonlySet<string>;
  /** The constants that a cfg has to assign. */
  readonly constants: readonly string[];
  /** The modules that declare its variables. Empty for a helper module. */
  readonly stateModules: readonly string[];
  readonly imports: readonly string[];
  /** The other directories in which its imports are. */
  readonly libraries: readonly string[];
  /** Whether it is a hand-written trace spec: it reads files, and its name says so. */
  readonly isTraceSpec: boolean;
  readonly hasEmbeddedCfg: boolean;
}

/** Outlines modules. An import that is not next to its root module is resolved if only one file has that name. */
export const outlineModules = (files: readonly string[]): readonly ModuleOutline[] => {
  const scan = memoize(scanModule, String);
  const byName = groupBy(files, (file) => path.parse(file).name);
  return files.map((file) => {
    const libraries = new Set<string>();
    const resolve = (name: string): readonly string[] => {
      const sibling = ownModuleFile(file, name);
      if (existsSync(sibling)) return [sibling];
      const namesakes = byName.get(name);
      if (namesakes?.length !== 1) return [];
      libraries.add(path.dirname(namesakes[0]));
      return namesakes;
    };
    const reach = (...kinds: readonly Import["kind"][]) => {
      const reached = new Set([file]);
      // The set grows during iteration.
      for (const module of reached)
        for (const { module: name, kind } of scan(module).imports)
          for (const imported of kinds.includes(kind) ? resolve(name) : []) reached.add(imported);
      return [...reached].map(scan);
    };
    const extended = reach("extends");
    const imports = reach("extends", "instance", "named").slice(1);
    return {
      file,
      definitions: new Set(reach("extends", "instance").flatMap(({ definitions }) => definitions)),
      constants: extended.flatMap(({ constants }) => constants),
      stateModules: extended.flatMap((module) => (module.hasVariables ? [module.file] : [])).toSorted(),
      imports: imports.map((module) => module.file),
      libraries: [...libraries],
      isTraceSpec: /trace/i.test(path.basename(file)) && extended.some(({ readsFiles }) => readsFiles),
      hasEmbeddedCfg: scan(file).hasEmbeddedCfg,
    };
  });
};

const DEFINITION = /\b(\w+)\s*(?:\((?:[^()=]|\([_, ]+\))*\)\s*|\[[^\]=≜]{0,200}\]\s*)?(?:==(?!=)|≜)/g;
const PLUSCAL = /--(?:fair\s+)?algorithm\b/;
const TRANSLATED_NAMES = ["Init", "Next", "Spec", "Termination"];

const scanModule = (file: string) => {
  const text = readReportText(file) ?? "";
  const { name } = path.parse(file);
  // Notes may follow the end of the module.
  const code = moduleCode(embeddedParts(text, "MODULE").get(name) ?? text)
    .replaceAll(/"[^"\n]*"/g, '""')
    .replaceAll(/\s+/g, " ");
  // The algorithm is in a comment, and its translation may be missing.
  const isPlusCal = PLUSCAL.test(text);
  return {
    file,
    imports: findImports(code),
    constants: listedNames(
      code.replaceAll(/\([_, ]+\)/g, " "),
      /(?<!(?:NEW|ASSUME|,) )\bCONSTANTS? (\w+(?: *, ?\w+)*)/g,
    ),
    definitions: [
      ...listedNames(isPlusCal ? `${code} ${text}` : code, DEFINITION),
      ...(isPlusCal ? TRANSLATED_NAMES : []),
    ],
    hasVariables: isPlusCal || /\bVARIABLES?\b/.test(code),
    // A copy of the module Json defines these operators.
    readsFiles: /Deserialize ?\((?![\w, ]*\) ?==)/.test(code),
    hasEmbeddedCfg: embeddedParts(text, "CONFIG").has(name),
  };
};

const listedNames = (code: string, pattern: RegExp): readonly string[] =>
  [...code.matchAll(pattern)].flatMap(([, names = ""]) => names.split(/ *, */));
