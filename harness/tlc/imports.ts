export interface Import {
  readonly module: string;
  /** `named` stands for `Name == INSTANCE Module`, whose definitions have a prefix. */
  readonly kind: "extends" | "instance" | "named";
}

const IMPORT = /\bEXTENDS\s+(\w+(?:\s*,\s*\w+)*)|((?:==|≜)\s*)?\bINSTANCE\s+(\w+)/g;

/** Finds the imports in the code of a module (`moduleCode`), for callers that cannot wait for SANY. */
export const findImports = (code: string): readonly Import[] =>
  [...code.matchAll(IMPORT)].flatMap(
    ([, extended, definition, module = ""]): Import | Import[] =>
      extended?.split(/\s*,\s*/).map((name) => ({ module: name, kind: "extends" })) ?? {
        module,
        kind: definition === undefined ? "instance" : "named",
      },
  );

/** Returns a module and all that it reaches through imports of these kinds. */
export const reachedModules = (
  start: string,
  kinds: readonly Import["kind"][],
  codeOf: (module: string) => string,
): readonly string[] => {
  const names = new Set([start]);
  for (const name of names)
    for (const { module, kind } of findImports(codeOf(name))) if (kinds.includes(kind)) names.add(module);
  return [...names];
};
