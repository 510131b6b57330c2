// @ts-check
// Builds the package into dist/, and the systems that this repository's config file tests into dist/systems. This script
// is plain JavaScript because `npm pack` runs it in a fresh clone, before any dependencies are installed.
import { spawnSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  copyFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  readdirSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import path from "node:path";
import { buildSystems } from "./buildSystems.js";

const ROOT = path.resolve(import.meta.dirname, "..");

/** The entry points that are run: the CLI, and the scripts of threads and child processes. */
const PROGRAMS = {
  cli: "harness/cli.ts",
  commandHost: "harness/replay/driverFile/commandHost.ts",
  driverHost: "harness/replay/driverFile/driverHost.ts",
  gatewayHost: "harness/cluster/gatewayHost.ts",
  logHost: "harness/cli/config/logHost.ts",
  proxyHost: "harness/cluster/proxyHost.ts",
  quintHost: "harness/quint/quintHost.ts",
  stateFunctionHost: "harness/replay/stateFunctions/stateFunctionHost.ts",
};

/** The entry points that package.json exports. */
const LIBRARIES = {
  index: "harness/cli/api/index.ts",
  suite: "harness/cli/suite/runDriverSuite.ts",
  vitest: "harness/cli/api/vitest.ts",
};

/**
 * All of these entry points are in one file, which exports a function for each, and runs a module only when it is needed.
 * It is CommonJS, because only a script can have a code cache that includes its functions (codeCache.ts).
 */
const BUNDLE = "tool.cjs";

/** The small modules that are not part of the bundle: those that load it, and those that vitest must load itself. */
const SEPARATE_MODULES = {
  codeCache: "harness/cli/program/codeCache.ts",
  requireNodeVersion: "harness/cli/program/requireNodeVersion.ts",
  vitestGlobalSetup: "harness/cli/api/vitestGlobalSetup.ts",
  vitestSetup: "harness/cli/api/vitestSetup.ts",
  vitestSetupEnd: "harness/cli/api/vitestSetupEnd.ts",
};

const IMPORT_MODULE = "harness/common/importModule.ts";

/** The recorder runs in production code, so it is one small file, built as both ESM and CommonJS. */
const RECORDER = "traces/recorder/record.ts";

/** The sources of the HTML report viewer, which is built as one self-contained file. */
const VIEWER = {
  script: "harness/debug/viewer/main.tsx",
  style: "harness/debug/viewer/viewer.css",
  page: "harness/debug/viewer/page.html",
};

/** The TLA+ modules that generated modules extend, and the specs that train the class archive and test TLC. */
const TLA_FILES = [
  "harness/spec/generate/Conf_Lib.tla",
  "harness/evaluator/Conf_Service.tla",
  "harness/tlc/Training.tla",
  "harness/tlc/Training.cfg",
  "harness/tlc/Probe.tla",
  "harness/tlc/Probe.cfg",
  "harness/tlc/integers/Conf_IntegerProbe.tla",
  "harness/tlc/integers/Conf_IntegerProbe.cfg",
];

/** Our Java classes are precompiled, because a JRE has no compiler. */
const OWN_JAR = "harness/java/own.jar";

/** The config files that ship with the package, keyed by their `--project` name, with their exports and their specs. */
const BUNDLED_CONFIGS = {
  broker: {
    config: "impl/blazingmqLogs/logs.ts",
    projects: "impl/blazingmqLogs/projects.ts",
    files: [
      ...["BlazingMQLeaderElection.tla", "Logged.tla", "logs.cfg"].map((name) => `spec/election/${name}`),
      ...["BlazingMQLedger.tla", "logs.cfg"].map((name) => `spec/ledger/${name}`),
    ],
  },
};

/** Bundled CommonJS packages load Node's built-in modules with require. */
const REQUIRE_BANNER =
  'import { createRequire as createRequireHere } from "node:module"; const require = createRequireHere(import.meta.url);';

/** Gives the bundle what its sources have as ES modules. */
const BUNDLE_BANNER =
  '"use strict"; const importMeta = { dirname: __dirname, filename: __filename, url: require("node:url").pathToFileURL(__filename).href };';

/** Records the inputs of the last build. Its directory is not published. */
const STAMP = "dist/systems/built.json";

/**
 * @typedef {object} Stamp
 * @property {string} sources The digest of the sources.
 * @property {string[]} inputs The bundled files.
 * @property {boolean} isClean Whether dist/ is minified, and has no files of an earlier build.
 * @property {boolean} [isPackage] Whether it has all files of the package.
 */

/**
 * Builds unless the sources are unchanged, because many npm scripts start with a build. `--package` adds TLC and, except
 * for `npm ci` in this checkout, the files that only users need: type declarations and licenses.
 */
const main = async () => {
  process.chdir(ROOT);
  const isPackage = process.argv.includes("--package");
  if (!existsSync("node_modules/esbuild")) installPackages();
  const stamp = await updateBundle(isPackage);
  if (!isPackage) return;
  /** @type {typeof import("./checkoutSetup.ts")} */
  const { isCheckoutSetup } = await importScript("./checkoutSetup.ts");
  const tlc = stamp.isPackage ? [] : await copyTlc();
  if (isCheckoutSetup(process.env) || stamp.isPackage) return;
  writeFileSync("dist/licences.txt", [...licensesOf(stamp.inputs), ...tlc].join(LICENSE_SEPARATOR));
  await writeTypes([...Object.values(LIBRARIES), RECORDER, BUNDLED_CONFIGS.broker.projects]);
  // If TLC was not available, the next package build must try again.
  writeFileSync(STAMP, JSON.stringify({ ...stamp, isPackage: tlc.length > 0 }));
};

/** @type {(isClean: boolean) => Promise<Stamp>} */
const updateBundle = async (isClean) => {
  const sources = digestOfSources();
  /** @type {Stamp | undefined} */
  const last = existsSync(STAMP) ? JSON.parse(readFileSync(STAMP, "utf8")) : undefined;
  if (last?.sources === sources && (last.isClean || !isClean)) return last;
  // A development build overwrites the files in place, because a running command may still load them.
  rmSync(isClean ? "dist" : STAMP, { recursive: true, force: true });
  const stamp = { sources, isClean, inputs: await bundle(isClean) };
  writeFileSync(STAMP, JSON.stringify(stamp));
  return stamp;
};

/** Writes everything that the command needs to run, except TLC. Returns the bundled files. */
const bundle = async (/** @type {boolean} */ minifies) => {
  const { build } = await import("esbuild");
  const { dependencies, peerDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  /** @type {import("esbuild").BuildOptions} */
  const common = {
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    external: [...Object.keys(dependencies), ...Object.keys(peerDependencies)],
    logLevel: "warning",
    metafile: true,
    // This shortens the start of the command. Names are kept for the stack traces in bug reports.
    minifyWhitespace: minifies,
    minifySyntax: minifies,
  };
  const recorder = { ...common, entryPoints: { record: RECORDER }, outdir: "dist", minify: true };
  const [{ metafile, outputFiles }] = await Promise.all([
    build({
      ...common,
      stdin: { contents: entryTable(), resolveDir: ROOT },
      write: false,
      metafile: true,
      format: "cjs",
      banner: { js: BUNDLE_BANNER },
      define: { "import.meta": "importMeta" },
      supported: { "dynamic-import": false },
      plugins: [SEPARATE_IMPORT_MODULE, OMIT_UNUSED_EXPORTS, OMIT_SCHEMA_DESCRIPTIONS],
    }),
    build({ ...common, entryPoints: [IMPORT_MODULE], outfile: "dist/importModule.cjs", format: "cjs" }),
    build({ ...common, entryPoints: SEPARATE_MODULES, outdir: "dist" }),
    build({
      ...common,
      entryPoints: Object.fromEntries(
        Object.entries(BUNDLED_CONFIGS).flatMap(([name, { config, projects }]) => [
          [`${name}/conformance.config`, config],
          [`${name}/projects`, projects],
        ]),
      ),
      outdir: "dist/known",
      banner: { js: REQUIRE_BANNER },
      splitting: true,
    }),
    build(recorder),
    build({ ...recorder, format: "cjs", outExtension: { ".js": ".cjs" } }),
  ]);
  writeFileSync(path.join("dist", BUNDLE), toAscii(outputFiles[0]?.text ?? ""));
  await writeEntryPoints(build);
  await buildSystems();
  mkdirSync("dist/tla", { recursive: true });
  for (const file of TLA_FILES) copyFileSync(file, path.join("dist/tla", path.basename(file)));
  copyFileSync(OWN_JAR, "dist/own.jar");
  // TLC gets this as its home directory, because it reads the opt-out from usage statistics only from there.
  mkdirSync("dist/tlc-home/.tlaplus", { recursive: true });
  writeFileSync("dist/tlc-home/.tlaplus/esc.txt", "NO_STATISTICS\n");
  for (const [name, { files }] of Object.entries(BUNDLED_CONFIGS))
    for (const file of files) {
      const copy = path.join("dist/known", name, file);
      mkdirSync(path.dirname(copy), { recursive: true });
      copyFileSync(file, copy);
    }
  return [...Object.keys(metafile.inputs), ...(await writeViewer(build))];
};

/** The lock file is included, so the digest also covers the versions of bundled packages. */
const digestOfSources = () => {
  const files = ["harness", "impl", "languages", "spec", "traces"].flatMap((directory) =>
    readdirSync(directory, { recursive: true, withFileTypes: true })
      .filter(
        (entry) => entry.isFile() && /(?<!\.test)\.ts$|\.(tsx|css|html|tla|cfg|json|jar)$/.test(entry.name),
      )
      .map((entry) => path.join(entry.parentPath, entry.name)),
  );
  const hash = createHash("sha256");
  for (const file of ["package.json", "package-lock.json", "scripts/build.js", ...files.toSorted()])
    hash.update(`\0${file}\0`).update(readFileSync(file));
  return hash.digest("hex");
};

/**
 * One other character would make Node keep the whole source with two bytes per character. esbuild leaves them only in
 * comments, in regular expressions, where an escape means the same, and in raw templates, where it does not.
 */
const toAscii = (/** @type {string} */ code) => {
  const [raw] = /String\.raw`[^`]*[^\0-\x7f]/.exec(code) ?? [];
  if (raw !== undefined) throw new Error(`a raw template must be ASCII: ${raw}`);
  return code.replaceAll(
    /\\[\0-\x7f]|\\?([^\0-\x7f])/g,
    (text, /** @type {string | undefined} */ character) =>
      character === undefined ? text : `\\u${character.charCodeAt(0).toString(16).padStart(4, "0")}`,
  );
};

const entryTable = () =>
  Object.entries({ ...PROGRAMS, ...LIBRARIES })
    .map(([name, file]) => `exports.${name} = () => require("./${file}");`)
    .join("\n");

/**
 * Writes a module for each entry point of the bundle.
 *
 * @param {typeof import("esbuild").build} build
 */
const writeEntryPoints = async (build) => {
  const { metafile } = await build({
    entryPoints: LIBRARIES,
    outdir: "dist",
    format: "esm",
    write: false,
    metafile: true,
  });
  for (const name of Object.keys({ ...PROGRAMS, ...LIBRARIES })) {
    const file = `dist/${name}.js`;
    const exports = metafile.outputs[file]?.exports;
    const lines = [
      ...(name === "cli" ? CLI_PREFIX : []),
      'import { runEntry } from "./codeCache.js";',
      `${exports ? `export const { ${exports.join(", ")} } = ` : ""}runEntry(import.meta.url, "${BUNDLE}", "${name}");`,
    ];
    writeFileSync(file, `${lines.join("\n")}\n`, { mode: name === "cli" ? 0o755 : 0o644 });
  }
};

/** An older Node must be refused before it meets the syntax of the bundle. */
const CLI_PREFIX = ["#!/usr/bin/env node", 'import "./requireNodeVersion.js";'];

/** @type {import("esbuild").Plugin} */
const SEPARATE_IMPORT_MODULE = {
  name: "separate-import-module",
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/importModule\.ts$/ }, () => ({ path: "./importModule.cjs", external: true })),
};

/**
 * Modules of dependencies that re-export code which the tool never runs, but which the bundler cannot remove.
 * Each is replaced by the exports that are needed.
 *
 * @type {readonly (readonly [file: RegExp, contents: string])[]}
 */
const NARROWED_MODULES = [
  // Messages in fifty languages.
  [/zod[\\/]v4[\\/]locales[\\/]index\.js$/, "export {};"],
  // The XML parser. The tool only writes XML with this library.
  [/xml2js[\\/]lib[\\/]xml2js\.js$/, 'export { Builder } from "./builder.js";'],
  // `fetch`, WebSockets, caches and mocks. The index would also set the dispatcher of Node's own `fetch`.
  [
    /undici[\\/]index\.js$/,
    `require("./lib/dispatcher/dispatcher.js").prototype.request = require("./lib/api/api-request.js");
     require("./lib/dispatcher/dispatcher.js").prototype.connect = require("./lib/api/api-connect.js");
     exports.EnvHttpProxyAgent = require("./lib/dispatcher/env-http-proxy-agent.js");`,
  ],
  // The larger of the library's two JSON Schema validators. The arguments of our tools have their own validator.
  [
    /@modelcontextprotocol[\\/]server[\\/]dist[\\/]shimsNode\.mjs$/,
    `export { default as process } from "node:process";
     export { CfWorkerJsonSchemaValidator as DefaultJsonSchemaValidator } from "@modelcontextprotocol/server/validators/cf-worker";`,
  ],
];

/** @type {import("esbuild").Plugin} */
const OMIT_UNUSED_EXPORTS = {
  name: "omit-unused-exports",
  setup: ({ onLoad }) => {
    for (const [filter, contents] of NARROWED_MODULES) onLoad({ filter }, () => ({ contents }));
  },
};

/**
 * The validators do not use the descriptions in the JSON Schemas, which would only add to size and start-up time.
 *
 * @type {import("esbuild").Plugin}
 */
const OMIT_SCHEMA_DESCRIPTIONS = {
  name: "omit-schema-descriptions",
  setup: ({ onLoad }) =>
    onLoad({ filter: /[\\/](trace|config)\.schema\.json$/ }, ({ path: file }) => ({
      loader: "json",
      contents: JSON.stringify(JSON.parse(readFileSync(file, "utf8")), (key, value) =>
        key === "description" && typeof value === "string" ? undefined : value,
      ),
    })),
};

/**
 * Writes dist/viewer.html and returns its input files. The content security policy allows only the inline script, by
 * its hash, and forbids loading any resource.
 *
 * @param {typeof import("esbuild").build} build
 */
const writeViewer = async (build) => {
  const { outputFiles, metafile } = await build({
    entryPoints: [VIEWER.script, VIEWER.style],
    outdir: "dist",
    write: false,
    bundle: true,
    minify: true,
    metafile: true,
    target: "es2022",
    jsx: "automatic",
    jsxImportSource: "preact",
    logLevel: "warning",
  });
  const text = (/** @type {string} */ extension) =>
    outputFiles.find((file) => file.path.endsWith(extension))?.text.trim() ?? "";
  const [script, style] = [text(".js"), text(".css")];
  const hash = createHash("sha256").update(script).digest("base64");
  const policy = `default-src 'none'; script-src 'sha256-${hash}'; style-src 'unsafe-inline'; base-uri 'none'; form-action 'none'`;
  const page = readFileSync(VIEWER.page, "utf8")
    .replace("<!--policy-->", () => `<meta http-equiv="Content-Security-Policy" content="${policy}">`)
    .replace(/<link [^>]*viewer\.css[^>]*>/, () => `<style>${style}</style>`)
    .replace('<script src="main.tsx"></script>', () => `<script>${script}</script>`);
  writeFileSync("dist/viewer.html", page);
  return Object.keys(metafile.inputs);
};

/** Runs `npm ci`, without inheriting the flags of the enclosing npm command (--dry-run, --global, --json). */
const installPackages = () => {
  // On Windows, npm is a script that only a shell can start.
  const { status } = spawnSync("npm ci --ignore-scripts --include=dev --no-audit --no-fund", {
    shell: true,
    // Keep stdout clean, because the caller may parse it, as with `npm pack --json`.
    stdio: ["ignore", 2, 2],
    env: {
      ...process.env,
      npm_config_dry_run: "false",
      npm_config_global: "false",
      npm_config_json: "false",
    },
  });
  if (status !== 0) throw new Error("npm ci failed: cannot install the build dependencies");
};

/** @type {(file: string) => Promise<any>} */
const importScript = async (file) => (await import("jiti")).createJiti(import.meta.url).import(file);

const LICENSE_SEPARATOR = `\n${"-".repeat(72)}\n\n`;

/**
 * Copies the TLC jar into the package, if it is available, so that users need not download it. Returns its license.
 */
const copyTlc = async () => {
  /** @type {typeof import("./defaultJar.ts")} */
  const { findDefaultJar } = await importScript("./defaultJar.ts");
  const jar = await findDefaultJar();
  if (jar === undefined) {
    process.stderr.write("TLC is not included in this package; it will be downloaded on first use\n");
    return [];
  }
  copyFileSync(jar, path.join("dist", path.basename(jar)));
  return [`${path.basename(jar)}, TLC (MIT)\n\n${readFileSync("scripts/tlc.licence.txt", "utf8").trim()}\n`];
};

/** @param {readonly string[]} inputs */
const licensesOf = (inputs) => {
  const directories = new Set(
    inputs.flatMap((input) => /^(.*node_modules\/(?:@[^/]+\/)?[^/]+)\//.exec(input)?.[1] ?? []),
  );
  /** @type {Map<string, { notices: string[], terms: string }>} */
  const licenses = new Map();
  for (const directory of [...directories].sort()) {
    const { name, version, license } = JSON.parse(readFileSync(path.join(directory, "package.json"), "utf8"));
    const file = readdirSync(directory).find((entry) => /^licen[cs]e/i.test(entry));
    const text = file === undefined ? "" : readFileSync(path.join(directory, file), "utf8");
    // Packages with the same terms share one copy of them, which follows their own copyright notices.
    const start = Math.max(0, text.search(/^Permission (?:is hereby granted|to use)/m));
    const terms = text.slice(start).trim();
    const key = terms.replaceAll(/\s+/g, " ");
    const notice = `${name} ${version} (${license})\n${text.slice(0, start).trim()}`.trim();
    licenses.set(key, { notices: [...(licenses.get(key)?.notices ?? []), notice], terms });
  }
  return [...licenses.values()].map(({ notices, terms }) => `${[...notices, terms].join("\n\n")}\n`);
};

/**
 * Writes the type declarations of the entry points and of the modules that their types import. Each file is transpiled
 * on its own (`isolatedDeclarations`), so the exports of these modules need explicit types.
 *
 * @param {string[]} entries
 */
const writeTypes = async (entries) => {
  const { default: ts } = await import("typescript");
  const files = [...entries];
  for (const file of files) {
    const { outputText, diagnostics = [] } = ts.transpileDeclaration(readFileSync(file, "utf8"), {
      fileName: file,
      reportDiagnostics: true,
      compilerOptions: { isolatedDeclarations: true, declaration: true, strict: true },
    });
    for (const { messageText } of diagnostics)
      throw new Error(`${file}: ${ts.flattenDiagnosticMessageText(messageText, "\n")}`);
    const text = outputText.replaceAll(/(?<=from "|import\(")(\.[^"]+)\.ts"/g, (_, name) => {
      const imported = path.posix.join(path.posix.dirname(file), `${name}.ts`);
      if (!files.includes(imported)) files.push(imported);
      return `${name}.js"`;
    });
    const target = path.join("dist/types", file.replace(/\.ts$/, ""));
    mkdirSync(path.dirname(target), { recursive: true });
    writeFileSync(`${target}.d.ts`, text);
    // Only the recorder supports CommonJS.
    if (file === RECORDER || file.endsWith("/specTypes.ts"))
      writeFileSync(`${target}.d.cts`, text.replaceAll('.js"', '.cjs"'));
  }
};

await main();
