import Module, { createRequire } from "node:module";
import path from "node:path";
import { pathToFileURL } from "node:url";
import { packageFile, packageRoot, realPath, tryOrNull } from "../../common/files.ts";
import { searchUpwards } from "../../common/searchUpwards.ts";
import { registerResolveHook } from "./registerResolveHook.ts";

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
  const manifestUrl = pathToFileURL(packageFile("package.json")).href;
  hookRequire(manifestUrl);
  hookImport(manifestUrl);
};

let isProvided = false;

const OWN_SPECIFIER = /^tla-conformance(?:\/|$)/;

/** On Node 20, the import hook needs a thread, which a self-contained module should not pay for. */
const mayImportPackages = (source: string): boolean =>
  /\bimport\b|require|\bfrom\s*["']/i.test(source.replaceAll(/^import [\w\s,{}*]+["']node:/gm, ""));

/** The part of `node:module` that the types for Node 20 do not declare. */
const loader = Module as unknown as {
  _resolveFilename: (specifier: string, ...rest: readonly unknown[]) => string;
};

/** Hooks `require` and `require.resolve`, on which jiti falls back. Node 20 has no public hook for them. */
const hookRequire = (manifestUrl: string): void => {
  const resolve = loader._resolveFilename.bind(loader);
  const parent = Object.assign(new Module(manifestUrl), { filename: packageFile("package.json"), paths: [] });
  loader._resolveFilename = (specifier, ...rest) =>
    OWN_SPECIFIER.test(specifier)
      ? (tryOrNull(() => resolve(specifier, ...rest)) ?? resolve(specifier, parent))
      : resolve(specifier, ...rest);
};

const hookImport = (parentURL: string): void =>
  registerResolveHook(
    (specifier, context, next) =>
      OWN_SPECIFIER.test(specifier)
        ? (tryOrNull(() => next(specifier, context)) ?? next(specifier, { ...context, parentURL }))
        : next(specifier, context),
    `(specifier, context, next) =>
    ${String(OWN_SPECIFIER)}.test(specifier)
      ? next(specifier, context).catch(() => next(specifier, { ...context, parentURL: ${JSON.stringify(parentURL)} }))
      : next(specifier, context)`,
  );
