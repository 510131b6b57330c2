import { createRequire, registerHooks } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { packageFile, packageRoot, realPath, tryOrNull } from "../../common/files.ts";
import { searchUpwards } from "../../common/searchUpwards.ts";

/**
 * Lets a user's module, and everything that it loads in this thread, import `tla-conformance` although the
 * project has not installed it, as with the GitHub action and the standalone executable. An import that fails
 * is resolved again from inside this package, so an installed copy always takes precedence. Throws if that
 * copy is not trusted.
 */
export const provideOwnPackage = (file: string, source: string): void => {
  if (!mayImportPackages(source)) return;
  const [installed] = searchUpwards(path.dirname(realPath(file)), ["node_modules/tla-conformance"]);
  if (installed?.distrust !== undefined && realPath(installed.file) !== packageRoot())
    throw new Error(`${installed.file} must not be imported, because ${installed.distrust}`);
  if (isProvided) return;
  if (tryOrNull(() => createRequire(realPath(file)).resolve("tla-conformance/package.json")) !== null) return;
  isProvided = true;
  const parentURL = pathToFileURL(packageFile("package.json")).href;
  registerHooks({
    resolve: (specifier, context, next) => {
      if (!OWN_SPECIFIER.test(specifier)) return next(specifier, context);
      const resolved = tryOrNull(() => next(specifier, context));
      if (resolved !== null) return resolved;
      // For `require`, the default resolver ignores `parentURL`.
      if (!context.conditions.includes("require")) return next(specifier, { ...context, parentURL });
      return { url: pathToFileURL(createRequire(parentURL).resolve(specifier)).href, shortCircuit: true };
    },
  });
};

let isProvided = false;

const OWN_SPECIFIER = /^tla-conformance(?:\/|$)/;

/** A self-contained module loads no copy of this package, whether trusted or not. */
const mayImportPackages = (source: string): boolean =>
  /\bimport\b|require|\bfrom\s*["']/i.test(source.replaceAll(/^import [\w\s,{}*]+["']node:/gm, ""));
