import { QUOTED } from "../../../traces/format/jsonValue.ts";
import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { textOfModule } from "../../spec/load/modules.ts";
import { moduleCode, withoutComments } from "../../tlc/comments.ts";

/**
 * Whether a witness leaves 32 bits, as far as its text shows. `possibly` means that only evaluating it can
 * tell, because an intermediate result may be large.
 */
export type LargeIntegerUse = "certainly" | "possibly" | "no";

/** Matches what can make small numbers large: products, powers, recursion, other bases, and numbers from outside. */
const GROWTH = /[*^]|\bRECURSIVE\b|\]\s*(?:==|≜)|\\[bBoOhH][\da-fA-F]{2}|Deserialize|JavaTime/u;

/** Without recursion, a sum of numbers below this bound would need thousands of terms to leave 32 bits. */
const SUMMABLE = 2 ** 20;

/** Classifies a witness by the modules of its spec and by its own data module and cfg. */
export const largeIntegerUse = (
  { model, modules }: LoadedSpec,
  witnessTexts: readonly string[],
): LargeIntegerUse => {
  const specCode = model.modules
    .filter((name) => !STANDARD_MODULES.has(name))
    .map((name) => moduleCode(textOfModule(modules, name)));
  const code = [...specCode, ...witnessTexts.map(withoutComments)]
    .join("\n")
    .replaceAll(new RegExp(QUOTED, "g"), "");
  // Rounding does not affect these comparisons.
  const numerals = (code.match(/\b\d{7,}\b/g) ?? []).map(Number);
  if (numerals.some((numeral) => numeral >= 2 ** 31)) return "certainly";
  return GROWTH.test(code) || numerals.some((numeral) => numeral >= SUMMABLE) ? "possibly" : "no";
};

/** TLC does not evaluate the arithmetic in the text of these modules. */
const STANDARD_MODULES = new Set(["Naturals", "Integers", "Sequences", "FiniteSets", "TLC"]);
