import { failure, nearestName, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { QuintSources, TranslateOptions, Translation } from "../translation.ts";
import { hasEffects } from "./expressions.ts";
import { chainsOf, withoutChains } from "./initChains.ts";
import { Printer } from "./layout.ts";
import { ModuleBuilder } from "./moduleBuilder.ts";
import { moduleNameOf } from "./names.ts";
import { Refusal } from "./refusal.ts";
import { Resolver, type Binding, type Expression } from "./resolve.ts";
import type { CompiledQuint } from "./tree.ts";
import { TypeInference } from "./typeInference.ts";
import { convertType } from "./types.ts";

const definitionOf = (expression: Expression): Binding | undefined =>
  expression.kind === "call" && expression.target.kind === "definition" && expression.args.length === 0
    ? expression.target
    : undefined;

/**
 * Quint wraps the options `--init`, `--step` and `--invariant` in definitions such as `q::init`. Returns the
 * author's definitions if the wrapper only names them.
 */
const unwrap = (root: Binding, isInvariant: boolean): readonly Binding[] => {
  const { name, body } = root;
  if (!name.startsWith("q::") || body === undefined) return [root];
  const isConjunction = isInvariant && body.kind === "builtin" && body.name === "and";
  const parts = (isConjunction ? body.args : [body]).filter(
    (part) => !(isInvariant && part.kind === "literal" && part.value === true),
  );
  const definitions = parts.flatMap((part) => definitionOf(part) ?? []);
  return definitions.length === parts.length ? definitions : [root];
};

const missingDefinitions = (
  resolver: Resolver,
  main: string,
  options: TranslateOptions,
): readonly Problem[] => {
  const candidates = resolver.declarations.flatMap(({ name, expr }) =>
    expr === undefined || (expr.kind === "lambda" && expr.params.length > 0) ? [] : [name],
  );
  return [options.init, options.step, ...options.invariants]
    .filter((name) => !candidates.includes(name))
    .map((name) => {
      const nearest = nearestName(name, candidates);
      return {
        code: "SPC091",
        message: `the module ${main} has no definition ${name} without parameters`,
        repair: nearest === undefined ? "Choose another main module." : `Did you mean ${nearest}?`,
      };
    });
};

const build = (
  resolver: Resolver,
  { main, types }: CompiledQuint,
  sources: QuintSources,
  options: TranslateOptions,
): Translation => {
  const rootsOf = (name: string, isInvariant = false): readonly Binding[] => {
    const root = resolver.topLevel(name);
    return root === undefined ? [] : unwrap(root, isInvariant);
  };
  const [init] = rootsOf(options.init);
  const [step] = rootsOf(options.step);
  if (init === undefined || step === undefined) throw new Error("init and step were checked before");
  const invariants = [...new Set(options.invariants.flatMap((name) => rootsOf(name, true)))];
  const action = invariants.find(hasEffects);
  if (action !== undefined)
    throw new Refusal(
      action.id,
      `the invariant ${action.name} is an action`,
      "Name a `val` as the invariant.",
    );

  const initialStates = withoutChains(init);
  const builder = new ModuleBuilder(initialStates, [step, ...invariants], resolver);
  const cfg = [
    `INIT ${builder.include(initialStates, "init")}`,
    `NEXT ${builder.include(step, "step")}`,
    ...invariants.map((invariant) => `INVARIANT ${builder.include(invariant, "step")}`),
  ];
  const chains = chainsOf(init, (variable) => builder.include(variable, "step"));
  if (chains !== undefined) builder.includeInternal(chains);
  builder.requireAssignments("init", init);
  builder.requireAssignments("step", step);
  const inference = new TypeInference(types, [init, step, ...invariants], builder.includeUnused());

  const moduleName = moduleNameOf(main);
  const printer = new Printer();
  printer.print(builder.module(moduleName));
  const ranges = printer.ranges.flatMap(({ id, range }) => {
    const quint = sources.locations[id];
    if (quint === undefined) return [];
    const type = convertType(types[id]?.type);
    return [
      { tla: range, quint, ...(["bool", "int", "str", "unknown"].includes(type.kind) ? {} : { type }) },
    ];
  });
  return {
    moduleName,
    module: printer.text,
    cfg: `${cfg.join("\n")}\n`,
    sourceMap: { ranges, ...builder.tables(inference) },
  };
};

/** Translates a compiled Quint spec to one TLA+ module. Only what init, step and the invariants reach can be refused. */
export const translate = (
  compiled: CompiledQuint,
  sources: QuintSources,
  options: TranslateOptions,
): Result<Translation> => {
  const resolver = new Resolver(compiled);
  const missing = missingDefinitions(resolver, compiled.main, options);
  if (missing.length > 0) return failure(...missing);
  try {
    return success(build(resolver, compiled, sources, options));
  } catch (error) {
    if (!(error instanceof Refusal)) throw error;
    const at = sources.locations[error.id];
    const location = at === undefined ? {} : { file: at.file, line: at.line, column: at.column };
    return failure({ code: "SPC090", message: error.message, repair: error.repair, ...location });
  }
};
