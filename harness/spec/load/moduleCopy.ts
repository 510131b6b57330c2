import { createRequire } from "node:module";
import { registerResolveHook, type ResolveHook } from "./registerResolveHook.ts";

/** Gives the query of a copy to its relative imports. It refers to nothing outside, because Node may run its text. */
const resolve: ResolveHook = (specifier, context, next) => {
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
  if ((copies += 1) === 1) registerResolveHook(resolve, String(resolve));
  return `?copy=${copies}`;
};
