import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { NEWER_TLC_FIX } from "../../tlc/advice.ts";
import { readJarEntry } from "../../tlc/jar.ts";
import type { Toolchain } from "../../tlc/toolchain.ts";
import { withoutSections, type Cfg, type CfgKeyword } from "../load/cfg.ts";

/** The class file of TLC's cfg parser. Its constant pool contains all the keywords that TLC supports. */
const CFG_PARSER_CLASS = "tlc2/tool/impl/ModelConfig.class";

/** The keywords of newer TLC versions that cannot change a verdict, each with what it does. */
const OPTIONAL_KEYWORDS: ReadonlyMap<string, string> = new Map([
  ["ALIAS", "it only changes how a counterexample is printed"],
  ["_RL_REWARD", "it only guides TLC's simulation"],
]);

/**
 * Returns the cfg without the optional sections that this TLC version does not support (CFG053), and rejects its other
 * unsupported keywords (CFG032). TLC would parse them as names and report an error on a neighboring line.
 */
export const supportedCfg = async (
  cfg: Cfg,
  { jar }: Toolchain,
): Promise<Result<{ readonly cfg: Cfg; readonly warnings: readonly Problem[] }>> => {
  const { file, newerKeywords } = cfg;
  if (newerKeywords.length === 0) return success({ cfg, warnings: [] });
  const parserClass = await readJarEntry(jar.path, CFG_PARSER_CLASS).catch(() => undefined);
  // If the class cannot be read, TLC itself accepts or rejects the keywords.
  const unsupported = newerKeywords.filter(
    ({ keyword }) => parserClass !== undefined && !hasConstant(parserClass, keyword),
  );
  const refusal = ({ keyword, line }: CfgKeyword): Problem => ({
    code: "CFG032",
    file,
    line,
    message: `${keyword} requires a newer version of TLC; this version is ${jar.version ?? "older"}`,
    repair: `${NEWER_TLC_FIX} Or remove the keyword.`,
  });
  const note = ({ keyword, line }: CfgKeyword): Problem => ({
    code: "CFG053",
    file,
    line,
    message: `${keyword} is ignored, because it requires a newer version of TLC; ${OPTIONAL_KEYWORDS.get(keyword)}`,
    repair: NEWER_TLC_FIX,
    advisory: true,
  });
  const required = unsupported.filter(({ keyword }) => !OPTIONAL_KEYWORDS.has(keyword));
  if (required.length > 0) return failure(...required.map(refusal));
  const ignored = unsupported.map(({ keyword }) => keyword);
  return success({ cfg: withoutSections(cfg, ignored), warnings: unsupported.map(note) });
};

/**
 * Returns whether the constant pool of a class file contains a string, which is encoded as the tag 1, a
 * two-byte length and the text.
 */
const hasConstant = (classFile: Buffer, text: string): boolean =>
  classFile.includes(Buffer.from([1, text.length >> 8, text.length & 0xff, ...Buffer.from(text)]));
