import type { LoadedSpec } from "../load/loadSpec.ts";
import { collectReachable, type Definition, type Expression } from "./expression.ts";
import { unqualifiedName } from "./scope.ts";
import { definingModule } from "./specModel.ts";
import { dependenciesOf, isImpureOperator } from "./variablesRead.ts";

/** The modules whose Java code reads and writes files, starts processes or reads the environment. */
const EXTERNAL_MODULES: ReadonlySet<string> = new Set(["IOUtils", "Json", "CSV"]);

/** TLCEvalDefinition is included, because it evaluates any definition whose name it is given. */
const isExternal = (definition: Definition, spec: LoadedSpec): boolean =>
  (EXTERNAL_MODULES.has(definingModule(definition)) ||
    unqualifiedName(definition.name) === "TLCEvalDefinition") &&
  isImpureOperator(definition, spec);

/**
 * Returns the name of an operator with which a trace could access files, processes or the environment by naming this
 * definition. That is the definition itself, or an operator to which it passes its parameters or the state. A call with
 * constant operands does not count, because the spec has chosen them.
 */
export const findExternalAccess = (definition: Definition, spec: LoadedSpec): string | undefined => {
  if (isExternal(definition, spec)) return unqualifiedName(definition.name);
  const { model } = spec;
  const isConstantCall = (call: Expression): boolean => {
    if (call.kind !== "apply") return false;
    const { symbols, freeSymbols } = dependenciesOf(call.operands, spec);
    return freeSymbols.length === 0 && model.variables.every(({ uid }) => !symbols.has(uid));
  };
  const externalOf = (expression: Expression): Definition | undefined => {
    const used = "operator" in expression ? model.definitions.get(expression.operator.uid) : undefined;
    return used && isExternal(used, spec) ? used : undefined;
  };
  const isHarmless = (part: Expression): boolean => externalOf(part) !== undefined && isConstantCall(part);
  const [external] = collectReachable([definition.body], model, isHarmless).expressions.flatMap(
    (expression) => externalOf(expression) ?? [],
  );
  return external && unqualifiedName(external.name);
};
