import { success, type Result } from "../../traces/problem.ts";
import { moduleCode } from "../tlc/comments.ts";
import { reachedModules } from "../tlc/imports.ts";
import { parseCfg, type Cfg } from "../spec/load/cfg.ts";
import { textOfModule, type SpecModules } from "../spec/load/modules.ts";

const LEDGER = "BlazingMQLedger";

/**
 * The package's ledger spec has had the constant `Protocol` only since 1.3.0, so an older cfg gets the value that it has
 * always meant. A definition could hold that default too, but an `INSTANCE` would then silently ignore another value.
 */
export const migrateCfg = (cfg: Cfg, modules: SpecModules): Result<Cfg> => {
  if (!modules.byName.has(LEDGER) || cfg.names.includes("Protocol")) return success(cfg);
  const codeOf = (module: string): string => moduleCode(textOfModule(modules, module));
  const extended = reachedModules(modules.root, ["extends"], codeOf);
  // The user may have a copy of the older module.
  return extended.includes(LEDGER) && /\bProtocol\b/.test(codeOf(LEDGER))
    ? parseCfg(cfg.file, `CONSTANT Protocol = "main" ${cfg.text}`)
    : success(cfg);
};
