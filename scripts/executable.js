// @ts-check
// Builds dist/tla-conformance, a single executable that contains Node and the whole package, for machines
// without npm. Run `npm ci` first.
import { execFileSync, execSync } from "node:child_process";
import { createHash } from "node:crypto";
import {
  existsSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from "node:fs";
import os from "node:os";
import path from "node:path";
import { serialize } from "node:v8";
import { gzipSync } from "node:zlib";

const ROOT = path.resolve(import.meta.dirname, "..");
const TARGET = path.join(
  ROOT,
  "dist",
  process.platform === "win32" ? "tla-conformance.exe" : "tla-conformance",
);

/**
 * Returns the executable's bootstrap script. The first run unpacks the package into the user's cache, because
 * Node cannot load further files from inside an executable. When the program respawns itself (--watch), its
 * path appears twice in argv.
 */
const bootstrapScript = (/** @type {string} */ digest) => `
const { existsSync, mkdirSync, renameSync, rmSync, writeFileSync } = require("node:fs");
const { createRequire } = require("node:module");
const os = require("node:os");
const path = require("node:path");
const { env, pid, platform } = process;
const cache =
  platform === "win32"
    ? (env.LOCALAPPDATA ?? path.join(os.homedir(), "AppData", "Local"))
    : platform === "darwin"
      ? path.join(os.homedir(), "Library", "Caches")
      : path.isAbsolute(env.XDG_CACHE_HOME ?? "") ? env.XDG_CACHE_HOME : path.join(os.homedir(), ".cache");
const folder = path.join(cache, "tla-conformance", "package-${digest}");
if (!existsSync(folder)) {
  const files = require("node:v8").deserialize(
    require("node:zlib").gunzipSync(Buffer.from(require("node:sea").getRawAsset("package"))),
  );
  const partial = folder + "." + pid;
  for (const [name, content] of files) {
    mkdirSync(path.dirname(path.join(partial, name)), { recursive: true });
    writeFileSync(path.join(partial, name), content);
  }
  try {
    renameSync(partial, folder);
  } catch (error) {
    // Another process unpacked the package first.
    rmSync(partial, { recursive: true, force: true });
    if (!existsSync(folder)) throw error;
  }
}
if (process.argv[2] === process.argv[1]) process.argv.splice(2, 1);
createRequire(path.join(folder, "start.cjs"))("./start.cjs");
`;

/** A cluster starts the gateways of its private network with this executable in place of Node. */
const START_SCRIPT = `const gateway = require("node:path").join(__dirname, "dist", "gatewayHost.js");
void import(process.argv[2] === gateway ? "./dist/gatewayHost.js" : "./dist/cli.js");
`;

/**
 * Reads Node's license, since the executable is a copy of Node. The file is next to the binary, one level up,
 * or in the system's documentation directory.
 */
const readNodeLicense = () => {
  const folder = path.dirname(realpathSync(process.execPath));
  const file = ["LICENSE", "../LICENSE", "../share/doc/nodejs/LICENSE", "../share/doc/nodejs/copyright"]
    .map((relativePath) => path.join(folder, relativePath))
    .find((candidate) => existsSync(candidate));
  if (file !== undefined) return readFileSync(file);
  // Some installations have only the binary. The release workflow requires the full text.
  console.warn(
    `Node's license is not near ${folder}. To distribute the executable, build it with Node from nodejs.org.`,
  );
  return Buffer.from(`https://github.com/nodejs/node/blob/${process.version}/LICENSE
`);
};

/** Returns the files that npm would publish, and those of the package's dependencies. */
const packageFiles = () => {
  const packOutput = execSync("npm pack --dry-run --json --ignore-scripts", { cwd: ROOT, encoding: "utf8" });
  // npm 12 prints an object with a key for each package, and earlier versions print an array.
  /** @type {{ readonly files: readonly { readonly path: string }[] }} */
  const { files } = Object.values(JSON.parse(packOutput))[0];
  const { dependencies } = JSON.parse(readFileSync(path.join(ROOT, "package.json"), "utf8"));
  const dependencyFiles = Object.keys(dependencies).flatMap((name) =>
    readdirSync(path.join(ROOT, "node_modules", name), { recursive: true, withFileTypes: true }).flatMap(
      (entry) => (entry.isFile() ? [path.relative(ROOT, path.join(entry.parentPath, entry.name))] : []),
    ),
  );
  const names = [...files.map((file) => file.path), ...dependencyFiles];
  return new Map([
    ...names.toSorted().map((name) => /** @type {const} */ ([name, readFileSync(path.join(ROOT, name))])),
    ["dist/licence-of-node.txt", nodeLicense],
    ["start.cjs", Buffer.from(START_SCRIPT)],
  ]);
};

execFileSync(process.execPath, [path.join("scripts", "build.js"), "--package"], {
  cwd: ROOT,
  stdio: "inherit",
});
const nodeLicense = readNodeLicense();
const scratch = mkdtempSync(path.join(os.tmpdir(), "executable-"));
try {
  const scratchFile = (/** @type {string} */ name) => path.join(scratch, name);
  const packed = gzipSync(serialize(packageFiles()), { level: 9 });
  writeFileSync(scratchFile("package"), packed);
  writeFileSync(
    scratchFile("main.cjs"),
    bootstrapScript(createHash("sha256").update(packed).digest("hex").slice(0, 16)),
  );
  const config = {
    main: scratchFile("main.cjs"),
    output: TARGET,
    disableExperimentalSEAWarning: true,
    assets: { package: scratchFile("package") },
  };
  writeFileSync(scratchFile("sea.json"), JSON.stringify(config));
  execFileSync(process.execPath, ["--build-sea", scratchFile("sea.json")], { stdio: "inherit" });
  writeFileSync(path.join(ROOT, "dist", "licence-of-node.txt"), nodeLicense);
  if (process.platform === "darwin") execFileSync("codesign", ["--sign", "-", TARGET]);
  console.log(path.relative("", TARGET));
} finally {
  rmSync(scratch, { recursive: true, force: true });
}
