import { mkdir, readFile } from "node:fs/promises";
import path from "node:path";
import type { Trace } from "../../../traces/format/trace.ts";
import { packageFile } from "../../common/files.ts";
import { PRINT_MARK } from "../../tlc/outputCache.ts";
import { FIRST_REGISTER } from "../actions/actionContext.ts";
import { assignmentText } from "../load/cfg.ts";
import type { LoadedSpec } from "../load/loadSpec.ts";
import {
  declarationLines,
  moduleText,
  type ModelValueNames,
  RESERVED_PREFIX,
  standardInstances,
  valueText,
} from "./moduleText.ts";
import { fromItf } from "../values/value.ts";
import { writeGenerated } from "../../common/generatedFile.ts";

/** A root module that extends the spec, and the settings of its cfg. */
export interface GeneratedModule {
  readonly runDir: string;
  readonly name: string;
  readonly lines: readonly string[];
  /** The model values and long strings that the module's text uses. */
  readonly names: ModelValueNames;
  readonly registers?: Registers;
  /** The constants that a trace sets, which override those of the cfg. */
  readonly constants?: readonly ConstantDefinition[];
  /**
   * Value definitions that go into a separate module. In the root module, such literals are slow in newer TLC
   * versions.
   */
  readonly data?: readonly string[];
  /**
   * The names of the bundled modules to extend, which may in turn extend the data module. The build copies
   * them to dist/tla.
   */
  readonly bundled?: readonly string[];
  /** The initial predicate and next-state relation. The defaults are `Conf_Init` and `Conf_Next`. */
  readonly behaviour?: { readonly init: string; readonly next: string };
  readonly constraint?: string;
  /** The checks that TLC performs in every state. By default there are none. */
  readonly checks?: { readonly invariants: readonly string[]; readonly checkDeadlock: boolean };
}

/** An override such as `Server <- Conf_c1`, with the text of the definition of `Conf_c1`. */
export interface ConstantDefinition {
  readonly name: string;
  readonly operator: string;
  readonly text: string;
}

/**
 * Returns the constants set in the trace headers as definitions that override the cfg's values. All traces in
 * a batch have the same constants.
 */
export const constantDefinitions = (
  traces: readonly Pick<Trace, "header">[],
  spec: LoadedSpec,
  names: ModelValueNames,
): readonly ConstantDefinition[] =>
  Object.entries(traces[0]?.header.constants ?? {}).map(([name, value], index) => ({
    name,
    operator: `Conf_c${index + 1}`,
    text: valueText(fromItf(value, spec.modelValues), names),
  }));

/** The paths of a generated root module and its cfg. */
export interface GeneratedFiles {
  readonly module: string;
  readonly config: string;
}

const DATA_MODULE = `${RESERVED_PREFIX}Data`;

const LIBRARY_MODULE = `${RESERVED_PREFIX}Lib`;

/** Returns the texts of a generated module, its data module and its cfg, keyed by file name. */
export const moduleFiles = (
  spec: LoadedSpec,
  module: Omit<GeneratedModule, "runDir">,
): ReadonlyMap<string, string> => {
  const { name, lines, names, registers, constants = [], data, bundled = [] } = module;
  const definitions = [
    ...declarationLines(names),
    // TLC evaluates a definition that the cfg names wherever it is used, but any other constant only once.
    ...constants.flatMap(({ operator, text }) => [
      `${operator}Value == ${text}`,
      `${operator} == ${operator}Value`,
    ]),
    ...(data ?? []),
    ...(registers?.lines() ?? []),
  ];
  const extendedModules = bundled.length > 0 ? bundled : [data === undefined ? LIBRARY_MODULE : DATA_MODULE];
  const root = moduleText(name, [
    `EXTENDS ${[spec.modules.extension ?? spec.model.rootModule, ...extendedModules].join(", ")}`,
    ...standardInstances(spec.model.modules),
    ...(data === undefined ? definitions : []),
    ...lines,
  ]);
  const files = new Map([
    [`${name}.tla`, root],
    [`${name}.cfg`, configText(spec, module)],
  ]);
  if (data !== undefined)
    files.set(`${DATA_MODULE}.tla`, moduleText(DATA_MODULE, [`EXTENDS ${LIBRARY_MODULE}`, ...definitions]));
  return files;
};

/** Writes a generated module, its cfg, and all modules that it extends except those of the spec. */
export const writeModule = async (spec: LoadedSpec, module: GeneratedModule): Promise<GeneratedFiles> => {
  const { runDir, name, bundled = [] } = module;
  const file = (fileName: string): string => path.join(runDir, fileName);
  await mkdir(runDir, { recursive: true });
  for (const bundledModule of [LIBRARY_MODULE, ...bundled])
    await writeGenerated(
      file(`${bundledModule}.tla`),
      await readFile(packageFile("dist", "tla", `${bundledModule}.tla`)),
    );
  for (const [fileName, text] of moduleFiles(spec, module)) await writeGenerated(file(fileName), text);
  return { module: file(`${name}.tla`), config: file(`${name}.cfg`) };
};

/**
 * Returns the cfg for a generated module, which has the user's constants, the generated constants and the
 * generated behaviour. The rest of the user's cfg (invariants, symmetry, view, constraints) is deliberately
 * omitted unless the module asks for it. A violated invariant would end the TLC run for all traces, and the
 * other settings are unsound for matching a single behaviour.
 */
export const configText = (
  { cfg, order }: Pick<LoadedSpec, "cfg" | "order">,
  module: Omit<GeneratedModule, "runDir" | "name" | "lines">,
): string => {
  const { constants = [], names, constraint, checks } = module;
  const { init, next } = module.behaviour ?? { init: "Conf_Init", next: "Conf_Next" };
  const lines = [
    // This fixes TLC's order of names, because TLC reads the cfg before any module and this line first.
    `Conf_Order = {${order.map((name) => `"${name}"`).join(", ")}}`,
    `Conf_Mark = "${PRINT_MARK}"`,
    ...cfg.constants
      .filter(({ name }) => !constants.some((override) => override.name === name))
      .map(assignmentText),
    ...constants.map(({ name, operator }) => `${name} <- ${operator}`),
    ...[...names.constants].map(([modelValue, constant]) => `${constant} = ${modelValue}`),
  ];
  return [
    "CONSTANTS",
    ...lines.map((line) => `  ${line}`),
    `INIT ${init}`,
    `NEXT ${next}`,
    ...(constraint === undefined ? [] : [`CONSTRAINT ${constraint}`]),
    ...(checks === undefined ? [] : [`INVARIANTS ${checks.invariants.join(" ")}`]),
    `CHECK_DEADLOCK ${checks?.checkDeadlock === true ? "TRUE" : "FALSE"}`,
    "",
  ].join("\n");
};

/**
 * Allocates named TLC registers, so that no two parts of a module share one. Registers are not part of the
 * state.
 */
export interface Registers {
  readonly allocate: (name: string, initial: string) => void;
  readonly lines: () => readonly string[];
}

export const createRegisters = (): Registers => {
  let nextRegister = FIRST_REGISTER;
  const definitions: string[] = [];
  const allocate: Registers["allocate"] = (name, initial) => {
    definitions.push(`${name} == ${nextRegister}`, `ASSUME Conf_SetRegister(${name}, ${initial})`);
    nextRegister += 1;
  };
  // Setting the highest register first makes TLC allocate all of them at once.
  return { allocate, lines: () => [`ASSUME Conf_SetRegister(${nextRegister}, 0)`, ...definitions] };
};

/** Returns the conjunction of the formulas, or TRUE if there are none. */
export const conjunction = (formulas: readonly string[]): string =>
  ["TRUE", ...formulas.map((formula) => `(${formula})`)].join(" /\\ ");

/** Returns a tuple expression of all variables. */
export const stateTuple = (
  { model }: Pick<LoadedSpec, "model">,
  text: (name: string) => string = (name) => name,
): string => `<<${model.variables.map(({ name }) => text(name)).join(", ")}>>`;
