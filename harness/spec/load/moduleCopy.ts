import { createRequire, registerHooks, type ResolveHookSync } from "node:module";
import { isModuleNamespaceObject } from "node:util/types";
import pLimit from "p-limit";

/** The query of the copy that is being loaded. */
let loadingQuery: string | undefined;

/** Gives the query of a copy to the files that it imports, also to the ES modules that jiti leaves to Node. */
const resolve: ResolveHookSync = (specifier, context, next) => {
  const { parentURL = "" } = context;
  const resolved = next(specifier, context);
  const isFromJiti = parentURL.endsWith("/jiti/lib/jiti.mjs") && !SHARED.test(resolved.url);
  const query = isFromJiti ? loadingQuery : /\?copy=\d+$/.exec(parentURL)?.[0];
  if (query === undefined || /^tla-conformance(?:\/|$)/.test(specifier)) return resolved;
  return resolved.url.startsWith("file:") ? { ...resolved, url: resolved.url + query } : resolved;
};

/** This tool and its loader have no state of a converter, and a native addon cannot be loaded twice. */
const SHARED = /[\\/]node_modules[\\/](?:tla-conformance|jiti)[\\/]|\.node$/;

let copies = 0;

/** Two copies that are loaded at the same time would share the modules in the cache of CommonJS. */
const oneAtATime = pLimit(1);

/**
 * Makes the loaders forget the user's modules and packages, and calls `load` with the query with which `import` loads a
 * new copy. Throws if one of the user's modules would keep its state.
 */
export const loadCopy = <T>(load: (query: string) => Promise<T>): Promise<T> =>
  oneAtATime(async () => {
    // This is the cache of CommonJS and of jiti. It also has the bundle of this tool.
    const { cache } = createRequire(process.execPath);
    for (const file of Object.keys(cache))
      if (!SHARED.test(file) && file !== import.meta.filename) Reflect.deleteProperty(cache, file);
    if ((copies += 1) === 1) registerHooks({ resolve });
    loadingQuery = `?copy=${copies}`;
    const copy = await load(loadingQuery).finally(() => (loadingQuery = undefined));
    // `require` takes an ES module from a cache that cannot be cleared.
    for (const [file, module] of Object.entries(cache))
      if (!file.includes("node_modules") && isModuleNamespaceObject(module?.exports))
        throw new Error(`${file} is an ES module that is loaded with require, so it keeps its state`);
    return copy;
  });
