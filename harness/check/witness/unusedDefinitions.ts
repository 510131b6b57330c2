import type { LoadedSpec } from "../../spec/load/loadSpec.ts";
import { locationKey, makeCall, unwrapSubstitutions, type Definition } from "../../spec/syntax/expression.ts";
import { unqualifiedName } from "../../spec/syntax/scope.ts";
import { dependenciesOf } from "../../spec/syntax/variablesRead.ts";
import { moduleCode } from "../../tlc/comments.ts";

/** A definition, with the module whose text contains it. */
export interface UnusedDefinition {
  readonly module: string;
  readonly name: string;
}

const WORD = /^\w+$/;

/** The copies that INSTANCE makes of a definition share this expression with it. */
const sourceBodyOf = ({ body }: Definition) => unwrapSubstitutions(body).inner;

/**
 * Returns the constant definitions that plain TLC would evaluate although neither an assumption, nor the cfg's
 * constants, nor a name in `texts` leads to them. Literals cost nothing, so they are omitted.
 */
export const findUnusedDefinitions = (
  texts: readonly string[],
  spec: LoadedSpec,
): readonly UnusedDefinition[] => {
  const { model, modules, cfg } = spec;
  const code = [...texts.map(moduleCode), ...cfg.constants.flatMap(({ name, text }) => [name, text])];
  const words = new Set(code.join(" ").match(/\w+/g));
  const isNamed = ({ name }: Definition): boolean =>
    words.has(unqualifiedName(name)) || !WORD.test(unqualifiedName(name));
  const roots = [...model.exported.values(), ...model.local.values()].filter(isNamed);
  const { symbols, isOpaque } = dependenciesOf(
    [...roots.map((root) => makeCall(root)), ...(model.assumptions ?? [])],
    spec,
  );
  if (isOpaque) return [];
  const definitionsOf = (uids: Iterable<string>): readonly Definition[] =>
    [...uids].flatMap((uid) => model.definitions.get(uid) ?? []);
  const used = definitionsOf(symbols);
  // This operator of TLCExt takes the name of any definition as a string.
  if (used.some(({ name }) => unqualifiedName(name) === "TLCEvalDefinition")) return [];
  const usedBodies = new Set(used.map((definition) => locationKey(sourceBodyOf(definition).at)));
  const isCandidate = (definition: Definition, module: string): boolean => {
    const { kind, at } = definition.body;
    const isComputed = (kind === "apply" || kind === "let") && at.module === module;
    const isConstant = definition.level === 0 && definition.parameters.length === 0;
    return isComputed && isConstant && !isNamed(definition) && !usedBodies.has(locationKey(at));
  };
  return [...model.visibleByModule]
    .filter(([module]) => modules.byName.get(module)?.file.includes(".jar") === false)
    .flatMap(([module, uids]) =>
      definitionsOf(uids)
        .filter((definition) => isCandidate(definition, module))
        .map(({ name }) => ({ module, name })),
    );
};
