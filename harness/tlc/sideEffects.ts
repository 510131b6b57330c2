import type { Patch } from "./patches/patch.ts";

/**
 * What an operator that TLC may evaluate in Java depends on or changes, apart from its operands. `unverified` means
 * that it does no I/O, but is not known to be deterministic. README.md describes how the table is used.
 */
export type Effect = keyof typeof NAMES_BY_EFFECT;

/** An entry for an operator takes precedence over that for its module. */
const NAMES_BY_EFFECT = {
  none:
    "Naturals Integers Reals Sequences FiniteSets Bags TLC RealTime Toolbox BagsExt Bitwise Combinatorics " +
    "DyadicRationals FiniteSetsExt Folds Functions Graphs Relation SequencesExt UndirectedGraphs " +
    "Json!ToJson Json!ToJsonArray Json!ToJsonObject IOUtils!atoi TLCExt!AssertEq",
  unverified: "GraphViz Statistics SVG TransitiveClosure VectorClocks",
  randomness: "Randomization TLC!RandomElement",
  time: "TLC!JavaTime",
  registers: "TLC!TLCGet TLC!TLCSet",
  checker: "TLCExt",
  // TLCEvalDefinition evaluates any definition whose name it is given, such as IOEnv.
  io: "IOUtils Json CSV TLCExt!TLCEvalDefinition",
  process: "IOUtils!IOExec IOUtils!IOEnvExec IOUtils!IOExecTemplate IOUtils!IOEnvExecTemplate",
} as const;

export const EFFECTS: ReadonlyMap<string, Effect> = new Map(
  Object.entries(NAMES_BY_EFFECT).flatMap(([effect, names]) =>
    names.split(" ").map((name) => [name, effect as Effect]),
  ),
);

/** TLC finds Java code by name, so this also applies to a copy of a module. Returns undefined for other modules. */
export const effectOf = (module: string, operator = ""): Effect | undefined =>
  EFFECTS.get(`${module}!${operator}`) ?? EFFECTS.get(module);

/** Lets Conf_SideEffects.java observe the operators, before TLC evaluates the constants. */
export const OBSERVER_PATCH: Patch = {
  className: "tlc2/tool/impl/SpecProcessor",
  methods: ["processConstantDefns()V"],
  filter: { className: "tlc2/value/impl/Conf_SideEffects", name: "install", replaces: "last argument" },
};
