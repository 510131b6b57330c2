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
import { gzipSync } from "node:zlib";
import { buildSystems } from "./buildSystems.js";

const ROOT = path.resolve(import.meta.dirname, "..");

/** The entry points: the CLI, the modules that package.json exports, and the scripts of child processes. */
const PACKAGE = {
  cli: "harness/cli.ts",
  commandHost: "harness/replay/driverFile/commandHost.ts",
  driverHost: "harness/replay/driverFile/driverHost.ts",
  gatewayHost: "harness/cluster/gatewayHost.ts",
  index: "harness/cli/api/index.ts",
  logHost: "harness/cli/config/logHost.ts",
  proxyHost: "harness/cluster/proxyHost.ts",
  quintHost: "harness/quint/quintHost.ts",
  suite: "harness/cli/suite/runDriverSuite.ts",
  vitest: "harness/cli/api/vitest.ts",
  vitestGlobalSetup: "harness/cli/api/vitestGlobalSetup.ts",
  vitestSetup: "harness/cli/api/vitestSetup.ts",
  vitestSetupEnd: "harness/cli/api/vitestSetupEnd.ts",
};

/** The recorder runs in production code, so it is one small file, built as both ESM and CommonJS. */
const RECORDER = "traces/recorder/record.ts";

/** The sources of the HTML report viewer, which is built as one self-contained file. */
const VIEWER = {
  script: "harness/debug/viewer/main.tsx",
  style: "harness/debug/viewer/viewer.css",
  page: "harness/debug/viewer/page.html",
};

/** The TLA+ modules that generated modules extend, and the specs that warm up and test TLC. */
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

/** Records the inputs of the last build. Its directory is not published. */
const STAMP = "dist/systems/built.json";

/**
 * With `--package`, also writes the files that only users need: type declarations, third-party licenses and forwarding
 * pages. Does not build if the sources are unchanged since the last build, because many npm scripts start with a build.
 */
const main = async () => {
  process.chdir(ROOT);
  const isPackage = process.argv.includes("--package");
  if (!existsSync("node_modules/esbuild")) installPackages();
  if (isPackage) (await importScript("./forwardingPages.ts")).writeForwardingPages();
  const sources = digestOfSources();
  if (isUpToDate(sources, isPackage)) return;
  rmSync(STAMP, { force: true });
  // A development build keeps the files of earlier builds, because a running command may still load them.
  if (isPackage) rmSync("dist", { recursive: true, force: true });
  const { build, transform } = await import("esbuild");
  const { dependencies, peerDependencies } = JSON.parse(readFileSync("package.json", "utf8"));
  /** @type {import("esbuild").BuildOptions} */
  const common = {
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node20.19",
    external: [...Object.keys(dependencies), ...Object.keys(peerDependencies)],
    logLevel: "warning",
    metafile: true,
    // `shortenNames` minifies the identifiers that stack traces can do without.
    minifyWhitespace: isPackage,
    minifySyntax: isPackage,
    banner: { js: REQUIRE_BANNER },
  };
  const recorder = { ...common, entryPoints: { record: RECORDER }, outdir: "dist", banner: {}, minify: true };
  const [{ metafile }, { metafile: known }] = await Promise.all([
    build({
      ...common,
      entryPoints: PACKAGE,
      outdir: "dist",
      splitting: true,
      plugins: [OMIT_UNUSED_EXPORTS, OMIT_SCHEMA_DESCRIPTIONS, COMPRESS_WASM],
      // The chunks import each other thousands of times, so their names count toward the size of the package.
      chunkNames: isPackage ? "chunks/[hash]" : "chunks/[name]-[hash]",
    }),
    build({
      ...common,
      entryPoints: Object.fromEntries(
        Object.entries(BUNDLED_CONFIGS).flatMap(([name, { config, projects }]) => [
          [`${name}/conformance.config`, config],
          [`${name}/projects`, projects],
        ]),
      ),
      outdir: "dist/known",
      splitting: true,
    }),
    build(recorder),
    build({ ...recorder, format: "cjs", outExtension: { ".js": ".cjs" } }),
  ]);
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
  const viewerInputs = await writeViewer(build);
  if (!isPackage) {
    writeFileSync(STAMP, JSON.stringify({ sources, isPackage }));
    return;
  }
  for (const bundle of [metafile, known]) {
    removeUnusedBanners(bundle);
    removeRepeatedImports(bundle);
    await shortenNames(bundle, transform);
  }
  const tlc = await copyTlc();
  writeFileSync(
    "dist/licences.txt",
    [...licensesOf([...Object.keys(metafile.inputs), ...viewerInputs]), ...tlc].join(LICENSE_SEPARATOR),
  );
  await writeTypes([PACKAGE.index, RECORDER, PACKAGE.suite, PACKAGE.vitest, BUNDLED_CONFIGS.broker.projects]);
  // If TLC was not available, the next package build must try again.
  writeFileSync(STAMP, JSON.stringify({ sources, isPackage: tlc.length > 0 }));
};

/** A package build includes everything in a development build. */
const isUpToDate = (/** @type {string} */ sources, /** @type {boolean} */ isPackage) => {
  if (!existsSync(STAMP)) return false;
  const last = JSON.parse(readFileSync(STAMP, "utf8"));
  return last.sources === sources && (last.isPackage || !isPackage);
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
  // Creating and updating archives. njre only extracts them.
  [/tar[\\/]dist[\\/]commonjs[\\/]index\.min\.js$/, 'export { extract as x } from "tar/extract";'],
  // The larger of the library's two JSON Schema validators. The arguments of our tools are validated by zod.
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
 * The Zstandard decoder embeds its WebAssembly as Base64, and gzip makes that less than half as large.
 *
 * @type {import("esbuild").Plugin}
 */
const COMPRESS_WASM = {
  name: "compress-wasm",
  setup: ({ onLoad }) =>
    onLoad({ filter: /zstddec-stream\.mjs$/ }, ({ path: file }) => ({
      contents: readFileSync(file, "utf8").replace(/^const wasm = "(.*)";/m, (_, wasm) => {
        const packed = gzipSync(Buffer.from(wasm, "base64")).toString("base64");
        return `import { gunzipSync } from "node:zlib";
          const wasm = gunzipSync(Buffer.from("${packed}", "base64")).toString("base64");`;
      }),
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

/** esbuild adds the banner to every chunk, although few of them use it. */
const removeUnusedBanners = (/** @type {import("esbuild").Metafile} */ { outputs }) => {
  for (const file of Object.keys(outputs)) {
    const code = readFileSync(file, "utf8").replace(`${REQUIRE_BANNER}\n`, "");
    if (!/\brequire\b/.test(code)) writeFileSync(file, code);
  }
};

/**
 * esbuild makes each entry point import every chunk that it depends on. An import without names has no effect if an
 * earlier import has loaded that chunk.
 */
const removeRepeatedImports = (/** @type {import("esbuild").Metafile} */ { outputs }) => {
  for (const file of Object.keys(outputs)) {
    const loaded = new Set();
    const load = (/** @type {string} */ chunk) => {
      if (loaded.has(chunk)) return;
      loaded.add(chunk);
      for (const next of outputs[chunk]?.imports ?? []) if (next.kind === "import-statement") load(next.path);
    };
    const code = readFileSync(file, "utf8").replaceAll(CHUNK_IMPORT, (statement, names, specifier) => {
      const chunk = path.posix.join(path.posix.dirname(file), specifier);
      if (names === undefined && loaded.has(chunk)) return "";
      load(chunk);
      return statement;
    });
    writeFileSync(file, code);
  }
};

const CHUNK_IMPORT = /import(\{[^}]*\}from)?"(\.[^"]*[A-Z\d]{8}\.js)";/g;

/** The share of a chunk that must come from dependencies for its names to be minified. */
const MIN_DEPENDENCY_SHARE = 0.75;

/**
 * Shortens all names in chunks that consist mostly of dependencies, and the local names in the others. Their
 * top-level functions keep their names, for the stack traces in bug reports.
 *
 * @param {import("esbuild").Metafile} metafile
 * @param {typeof import("esbuild").transform} transform
 */
const shortenNames = async ({ outputs }, transform) => {
  for (const [file, { inputs, bytes }] of Object.entries(outputs)) {
    const dependencyBytes = Object.entries(inputs)
      .filter(([input]) => input.includes("node_modules/"))
      .reduce((sum, [, { bytesInOutput }]) => sum + bytesInOutput, 0);
    // esbuild keeps the names that a direct `eval` could refer to.
    const guard = dependencyBytes < MIN_DEPENDENCY_SHARE * bytes ? '\n;eval("keep names")' : "";
    const { code } = await transform(readFileSync(file, "utf8") + guard, {
      target: "node20.19",
      minify: true,
    });
    writeFileSync(file, code.replace(/,?eval\("keep names"\)/u, ""));
  }
};

await main();
