import Module from "node:module";

export type ResolveHook = (
  specifier: string,
  context: { readonly parentURL?: string },
  next: (specifier: string, context: object) => unknown,
) => unknown;

/**
 * Hooks the resolution of `import` in this thread. Before Node 22.15 a hook runs in another thread, where `next`
 * returns a promise, and `source` is used instead: the text of a function that refers to nothing outside.
 */
export const registerResolveHook = (resolve: ResolveHook, source: string): void => {
  const { registerHooks } = Module as { readonly registerHooks?: (hooks: object) => void };
  if (registerHooks !== undefined) registerHooks({ resolve });
  else Module.register(`data:text/javascript,${encodeURIComponent(`export const resolve = ${source}`)}`);
};
