/** The suggested fix for anything that needs a newer build than the one that is included. */
export const NEWER_TLC_FIX =
  "Run `npx tla-conformance doctor --install-tlc` to get a newer TLC and its CommunityModules, and omit any --tla2tools.";

/** The newest build of TLC with which the tests have passed, and up to which its fixes have been checked. */
export const NEWEST_TESTED_TLC = "the build of 31 December 2026 (commit 769571936 of tlaplus/tlaplus)";

export const PROXY_HINT = "If this machine is behind a proxy, set HTTPS_PROXY.";

/** The well-known modules that TLC 1.7 does not include, by where they come from. */
const MODULE_SOURCES: readonly { readonly names: string; readonly fix: (name: string) => string }[] = [
  {
    names: "TLCExt Json",
    fix: (name) => `${name} is a standard module of TLC 1.8. ${NEWER_TLC_FIX}`,
  },
  {
    names:
      "BagsExt Bitwise CSV Combinatorics DifferentialEquations DyadicRationals FiniteSetsExt FiniteSetsExtTheorems " +
      "Folds FoldsTheorems FunctionTheorems Functions GraphTheorems GraphViz Graphs HTML IOUtils Quorum QuorumTheorems " +
      "Relation SVG SequencesExt SequencesExtTheorems ShiViz Statistics UndirectedGraphs VectorClocks",
    fix: (name) => `${name} is one of the CommunityModules. ${NEWER_TLC_FIX}`,
  },
  {
    names: "Apalache Variants Option",
    fix: (name) =>
      `${name} comes with Apalache. Copy src/tla/${name}.tla from github.com/apalache-mc/apalache next to the spec.`,
  },
  {
    names: "NaturalsInduction WellFoundedInduction FiniteSetTheorems SequenceTheorems BagsTheorems",
    fix: (name) =>
      `${name} is in the proof library of TLAPS. Clone github.com/tlaplus/tlapm and pass --library tlapm/library.`,
  },
];

const findSource = (name: string) =>
  MODULE_SOURCES.find(({ names }) => names.split(" ").includes(name.replace(/_proofs$/, "")));

export const isWellKnownModule = (name: string): boolean => findSource(name) !== undefined;

/** Returns the suggested fix for a module that cannot be found. */
export const missingModuleFix = (name: string): string =>
  findSource(name)?.fix(name) ?? `Pass the directory that has ${name}.tla with --library DIRECTORY.`;
