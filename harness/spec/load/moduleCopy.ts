import Module, { createRequire } from "node:module";

type Resolve = (specifier: string, context: { readonly parentURL?: string }) => unknown;

/** Gives the query of a copy to its relative imports. It refers to nothing outside, because Node may run its text. */
const resolve = (specifier: string, context: { readonly parentURL?: string }, next: Resolve): unknown => {
  const [query = ""] = /^\.\.?\//.test(specifier) ? (/\?copy=\d+$/.exec(context.parentURL ?? "") ?? []) : [];
  return next(specifier + query, context);
};

let copies = 0;

/** Makes the loaders forget the user's modules. Returns the query with which `import` loads a new copy of one. */
export const prepareCopy = (): string => {
  // This is the cache of CommonJS and of jiti.
  const { cache } = createRequire(process.execPath);
  for (const file of Object.keys(cache))
    if (!/[\\/]node_modules[\\/]/.test(file)) Reflect.deleteProperty(cache, file);
  if ((copies += 1) === 1) {
    // `registerHooks` replaces `register` from Node 22.15 on.
    const { registerHooks } = Module as { readonly registerHooks?: (hooks: object) => void };
    if (registerHooks !== undefined) registerHooks({ resolve });
    else
      Module.register(
        `data:text/javascript,${encodeURIComponent(`export const resolve = ${String(resolve)}`)}`,
      );
  }
  return `?copy=${copies}`;
};
