import { createRequire, registerHooks } from "node:module";
import path from "node:path";
import { fileURLToPath } from "node:url";

const imported = new Set<string>();

/** Starts to note what this thread imports, because Node does not expose its cache of ES modules. */
export const trackLoadedModules = (): void => {
  registerHooks({
    resolve: (specifier, context, next) => {
      const resolved = next(specifier, context);
      imported.add(resolved.url);
      return resolved;
    },
  });
};

/** Returns the modules outside of packages that this thread has loaded, also by an alias or a computed name. */
export const listLoadedModules = (): readonly string[] => {
  const files = [...imported].flatMap((url) => (url.startsWith("file:") ? fileURLToPath(url) : []));
  return [...Object.keys(createRequire(process.execPath).cache), ...files].filter(
    (file) => !file.split(path.sep).includes("node_modules"),
  );
};
