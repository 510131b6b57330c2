import path from "node:path";
import { locationKey, unwrapSubstitutions, type SpecModel } from "../../spec/syntax/expression.ts";
import { isStandardModule } from "../../spec/syntax/specModel.ts";
import { findUnboundedChoices, type UnboundedChoice } from "../../spec/syntax/unboundedChoices.ts";
import { joinNames } from "../../common/text.ts";
import { replaceFile } from "../../common/files.ts";

// Writes a cfg for a spec that has none. Only the user knows the values of the constants, so they stay open.

/** Writes a cfg that has only the behaviour, with which the spec can be parsed. Returns its path. */
export const writeDraftCfg = async (behaviour: string, runDir: string): Promise<string> => {
  const file = path.join(runDir, "draft.cfg");
  await replaceFile(file, `${behaviour}\n`);
  return file;
};

export const renderCfg = (behaviour: string, model: SpecModel): string => {
  const open = openChoices(model).map(({ assignment }) => assignment);
  const section = (comments: readonly string[], lines: readonly string[]): readonly string[] =>
    lines.length === 0 ? [] : ["", ...comments.map((comment) => `\\* ${comment}`), ...lines];
  return [
    behaviour,
    ...section(
      [
        "open: give each constant a value, such as 3 or {s1, s2}, and remove the \\* before it.",
        "Name = Name makes it a model value. A constant that `constants` in the config file gives can stay open.",
      ],
      declaredConstants(model).map(({ name, arity }) => `\\* CONSTANT ${name} ${arity === 0 ? "=" : "<-"} ?`),
    ),
    ...section(
      [
        "TLC cannot evaluate a CHOOSE without a set, so the cfg must give its value.",
        ...(open.length === 0
          ? []
          : [
              "open: Name = Name is a value outside every set. Definitions that are equal need the same value.",
            ]),
      ],
      ownChoices(model).map(({ name, assignment }) =>
        open.includes(assignment)
          ? `\\* CONSTANT ${assignment.slice(0, -name.length)}?`
          : `CONSTANT ${assignment}`,
      ),
    ),
    ...section(
      ["No invariant is checked until you list it."],
      (model.theoremInvariants.length > 0 ? model.theoremInvariants : ["?"]).map(
        (name) => `\\* INVARIANT ${name}`,
      ),
    ),
    ...section(
      ["A state without a step fails model checking. If the spec may end, remove the \\* below."],
      ["\\* CHECK_DEADLOCK FALSE"],
    ),
    "",
  ].join("\n");
};

const ownChoices = (model: SpecModel): readonly UnboundedChoice[] =>
  findUnboundedChoices(model).filter(({ at }) => !isStandardModule(at.module));

/**
 * Returns the choices for which a model value would be a guess. Two choices are equal if their sets are, which may
 * depend on the constants. The instances of one choice may differ, but the cfg gives them all one value.
 */
const openChoices = (model: SpecModel): readonly UnboundedChoice[] => {
  const choices = ownChoices(model);
  const hasSeveral = choices.filter(({ isFreshValue }) => isFreshValue).length > 1;
  const instantiated = new Set(
    [...model.definitions.values()].flatMap(({ body }) =>
      body.kind === "substitution" ? locationKey(unwrapSubstitutions(body).inner.at) : [],
    ),
  );
  return choices.filter(
    ({ isFreshValue, isInRoot, at }) =>
      hasSeveral || !isFreshValue || !isInRoot || instantiated.has(locationKey(at)),
  );
};

/** SANY lists the constants in no particular order. */
const declaredConstants = ({ constants }: SpecModel): SpecModel["constants"] =>
  constants.toSorted(
    ({ at: left }, { at: right }) =>
      left.module.localeCompare(right.module, "en") || left.line - right.line || left.column - right.column,
  );

export const describeNewCfg = (cfgFile: string, model: SpecModel): string => {
  const names = [...declaredConstants(model), ...openChoices(model)].map(({ name }) => name);
  const values = names.length === 0 ? "" : `give values to ${joinNames(names)}, and `;
  return `  Complete ${cfgFile}: ${values}list the invariants.`;
};
