// @ts-check
// Compiles the implementation into dist/systems. The config file calls this whenever it is loaded, so no command tests
// stale code. A TypeScript loader would slow down the calls between modules, and the start of each node process.
import { createHash, randomUUID } from "node:crypto";
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from "node:fs";
import path from "node:path";

const ROOT = path.resolve(import.meta.dirname, "..");

/** The modules that this repository's config file imports. They import the package by its name, as in a user's project. */
const SYSTEMS = {
  "broker/logs": "impl/blazingmqLogs/logs.ts",
  "election/processes": "impl/systems/election/processes.ts",
  "election/recorder": "impl/systems/election/recorder.ts",
  "election/replayDriver": "impl/systems/election/replayDriver.ts",
  "election/tcpNode": "impl/systems/election/tcpNode.ts",
  "election/mutants": "impl/mutants/mutants.ts",
  "published/recorder": "impl/systems/published/recorder.ts",
  "published/replayDriver": "impl/systems/published/replayDriver.ts",
  "servers/recorder": "impl/systems/servers/recorder.ts",
  "servers/monitorWorker": "impl/systems/servers/monitorWorker.ts",
  "ledger/processes": "impl/systems/ledger/processes.ts",
  "ledger/tcpNode": "impl/systems/ledger/tcpNode.ts",
  "ledger/repairedDriver": "impl/systems/ledger/repairedDriver.ts",
  "ledger/recorder": "impl/systems/ledger/recorder.ts",
  "ledger/replayDriver": "impl/systems/ledger/replayDriver.ts",
  "ledger/mutants": "impl/mutants/ledger.ts",
};

/** The files besides the sources that affect the output. */
const SETTINGS = ["scripts/buildSystems.js", "package-lock.json", "tsconfig.json"];

/**
 * The digests of the inputs and outputs of the last build. The outputs are included because concurrent commands may
 * build different versions of the sources.
 */
const STAMP = path.join(ROOT, "dist/systems/digests.json");

/** Builds unless the output is up to date. Throws if the sources do not compile. */
export const buildSystems = async () => {
  if (isUpToDate()) return;
  const digests = new Map(SETTINGS.map((name) => [name, digestOfFile(name)]));
  /** @type {(file: string, contents: Uint8Array) => void} */
  const addDigest = (file, contents) => void digests.set(path.relative(ROOT, file), digestOf(contents));
  for (const { path: file, contents } of await compile(addDigest)) {
    if (digestOfFile(file) !== digestOf(contents)) writeAtomically(file, contents);
    if (file.endsWith(".js")) addDigest(file, contents);
  }
  writeAtomically(STAMP, JSON.stringify([...digests].sort(([left], [right]) => (left < right ? -1 : 1))));
};

const isUpToDate = () => {
  try {
    /** @type {[name: string, digest: string][]} */
    const digests = JSON.parse(readFileSync(STAMP, "utf8"));
    return digests.every(([name, digest]) => digestOfFile(name) === digest);
  } catch {
    return false;
  }
};

/**
 * `onSource` receives exactly the bytes that are compiled, so an edit during the build causes another build.
 *
 * @param {(file: string, contents: Uint8Array) => void} onSource
 */
const compile = async (onSource) => {
  const { build } = await import("esbuild");
  /** @type {import("esbuild").Plugin} */
  const readSources = {
    name: "read-sources",
    setup: ({ onLoad }) =>
      onLoad({ filter: /./, namespace: "file" }, ({ path: file }) => {
        const contents = readFileSync(file);
        onSource(file, contents);
        return { contents, loader: "default" };
      }),
  };
  const { outputFiles } = await build({
    absWorkingDir: ROOT,
    entryPoints: SYSTEMS,
    outdir: "dist/systems",
    write: false,
    bundle: true,
    format: "esm",
    platform: "node",
    target: "node26",
    packages: "external",
    // tsconfig.json would resolve this name to the sources of the tool.
    external: ["tla-conformance"],
    // Stack traces must lead to impl/.
    sourcemap: true,
    sourcesContent: false,
    logLevel: "silent",
    plugins: [readSources],
  }).catch((/** @type {Error} */ error) => {
    // The tool shows only the first line of an error in a config file.
    throw new Error(error.message.replace("\n", " "));
  });
  return outputFiles;
};

const digestOf = (/** @type {Uint8Array} */ contents) => createHash("sha256").update(contents).digest("hex");

const digestOfFile = (/** @type {string} */ name) => {
  const file = path.resolve(ROOT, name);
  return existsSync(file) ? digestOf(readFileSync(file)) : null;
};

/** Another command may be loading the file. */
const writeAtomically = (/** @type {string} */ file, /** @type {Uint8Array | string} */ contents) => {
  const temporary = `${file}.${randomUUID()}`;
  mkdirSync(path.dirname(file), { recursive: true });
  writeFileSync(temporary, contents);
  renameSync(temporary, file);
};
