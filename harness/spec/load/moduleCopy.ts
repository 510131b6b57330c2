import { createRequire, registerHooks, type ResolveHookSync } from "node:module";

/** Gives the query of a copy to the files that it imports. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  const [query] = /\?copy=\d+$/.exec(context.parentURL ?? "") ?? [];
  const resolved = next(specifier, context);
  if (query === undefined || /^tla-conformance(?:\/|$)/.test(specifier)) return resolved;
  return resolved.url.startsWith("file:") ? { ...resolved, url: resolved.url + query } : resolved;
};

/** This tool and its loader have no state of a converter, and a native addon cannot be loaded twice. */
const SHARED = /[\\/]node_modules[\\/](?:tla-conformance|jiti)[\\/]|\.node$/;

let copies = 0;

/** Makes the loaders forget the user's modules and packages. Returns the query with which `import` loads a new copy. */
export const prepareCopy = (): string => {
  // This is the cache of CommonJS and of jiti.
  const { cache } = createRequire(process.execPath);
  for (const file of Object.keys(cache)) if (!SHARED.test(file)) Reflect.deleteProperty(cache, file);
  if ((copies += 1) === 1) registerHooks({ resolve });
  return `?copy=${copies}`;
};
