/**
 * Imports a module that is not part of the bundle. The build keeps this function in a file of its own, because a script
 * that is compiled with a code cache cannot use `import()` (see codeCache.ts).
 */
export const importModule = (specifier: string): Promise<unknown> => import(specifier);
