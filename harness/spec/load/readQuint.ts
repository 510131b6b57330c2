import path from "node:path";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { compileQuint } from "../../quint/compile.ts";
import { digestOf } from "../../tlc/cache/store.ts";
import { parseCfg, type Cfg } from "./cfg.ts";
import type { ParseOptions, SpecFiles } from "./loadModel.ts";
import { createModuleDirectory, readModules, type SpecModules } from "./modules.ts";
import { readInput, type InputKind } from "./readInput.ts";
import { createNotation } from "../../quint/report/notation.ts";
import type { Translation } from "../../quint/translation.ts";
import { withAliases, withoutUnusedDefinitions } from "../../quint/unusedDefinitions.ts";
import { writeGenerated } from "../../common/generatedFile.ts";

const QUINT_FILE: InputKind = {
  code: "SPC001",
  noun: "spec",
  maxBytes: 4 * 1024 * 1024,
  repair: "Pass the path of a regular file to --spec.",
  isModule: true,
};

/** Translates a Quint spec, writes the module to the run directory, and reads it like any other module. */
export const readQuint = async (
  source: SpecFiles & ParseOptions,
): Promise<Result<{ readonly cfg: Cfg; readonly modules: SpecModules }>> => {
  const { specFile, cfgFile, quint = {}, libraries, definitions, toolchain, runDir } = source;
  if (path.resolve(cfgFile) !== path.resolve(specFile)) return failure(needlessCfgProblem(cfgFile));
  const text = await readInput(specFile, QUINT_FILE);
  if (!text.ok) return text;
  const compiled = await compileQuint(specFile, quint, { ...source, cache: toolchain.translationCache });
  if (!compiled.ok) return compiled;
  const { moduleName, files, sourceMap, uncheckedVals } = compiled.value;
  const { module, cfg: cfgText } = withStepBound(
    {
      cfg: compiled.value.cfg,
      module:
        source.needsAllDefinitions === true
          ? withAliases(compiled.value, definitions?.text ?? "")
          : withoutUnusedDefinitions(compiled.value.module),
    },
    source.maxSteps,
  );
  const cfg = parseCfg(specFile, cfgText);
  if (!cfg.ok) return cfg;
  const moduleFile = path.join(await createModuleDirectory(runDir), `${moduleName}.tla`);
  // Cached results are keyed by the module, and may contain lines and text of the Quint source.
  await writeGenerated(moduleFile, `${module}\n\\* Source digest: ${digestOf(Object.values(files))}\n`);
  const tlcJars = toolchain.jar.companions?.map((jar) => jar.path);
  const modules = await readModules(moduleFile, libraries, tlcJars, definitions);
  if (!modules.ok) return modules;
  const notation = createNotation({ specFile, moduleName, sourceMap, files });
  const origin = { file: path.resolve(specFile), files, sourceMap, uncheckedVals };
  const warnings = [...modules.value.warnings, ...compiled.value.warnings];
  return success({ cfg: cfg.value, modules: { ...modules.value, warnings, quint: origin, notation } });
};

type ModelText = Pick<Translation, "module" | "cfg">;

/** Adds a constraint at the end of the module, so that the source map stays valid. An initial state has level 1. */
const withStepBound = ({ module, cfg }: ModelText, maxSteps: number | undefined): ModelText =>
  maxSteps === undefined
    ? { module, cfg }
    : {
        module: module.replace(/^={4,}\s*$/m, `Quint_Bound == TLCGet("level") <= ${maxSteps}\n$&`),
        cfg: `${cfg}CONSTRAINT Quint_Bound\n`,
      };

const needlessCfgProblem = (file: string): Problem => ({
  code: "SPC095",
  file,
  message: "a Quint spec is checked without a cfg",
  repair:
    "Omit the cfg, and use --main, --init, --step and --invariant as for `quint run`. If the cfg was written for the output of `quint compile --target tlaplus`, pass that .tla file as the spec.",
});
