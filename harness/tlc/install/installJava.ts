import { hash } from "node:crypto";
import { existsSync, readdirSync } from "node:fs";
import { mkdir, mkdtemp, rename, rm, writeFile } from "node:fs/promises";
import os from "node:os";
import path from "node:path";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { cacheDirectory, isInside, makeDirectory, type Environment } from "../../common/files.ts";
import { errorToString } from "../../common/text.ts";
import { removeTemporary } from "../removeTemporary.ts";
import { readZip } from "../zip.ts";

/** The Java version that `installJava` downloads, which is a long-term support release. */
export const JRE_VERSION_TO_INSTALL = 25;

const jreDirectory = (cache: string): string => path.join(cache, "java");

/**
 * Returns the possible paths of the JRE that is installed in this tool's cache. On macOS it is under
 * Contents/Home.
 */
export const installedJavaPaths = (cache: string, executable: string): readonly string[] => {
  const directory = jreDirectory(cache);
  if (!existsSync(directory)) return [];
  return readdirSync(directory).flatMap((name) =>
    ["", "Contents/Home"].map((home) => path.join(directory, name, home, "bin", executable)),
  );
};

/** The operating system and the processor, by the names of the Adoptium API. */
interface Platform {
  readonly os: string;
  readonly arch: string;
}

/** The names in the Adoptium API that differ from Node's. */
const API_NAMES: Readonly<Partial<Record<string, string>>> = {
  darwin: "mac",
  win32: "windows",
  arm64: "aarch64",
};

/** Alpine uses a different C library and needs its own build. */
const currentPlatform = (): Platform => ({
  os: existsSync("/etc/alpine-release") ? "alpine-linux" : (API_NAMES[process.platform] ?? process.platform),
  arch:
    process.arch === "ppc64" && os.endianness() === "LE"
      ? "ppc64le"
      : (API_NAMES[process.arch] ?? process.arch),
});

/**
 * Downloads a JRE (Eclipse Temurin) into this tool's cache, verifies its checksum and returns its directory.
 * Fails with JAV005.
 */
export const installJava = async (
  env: Environment,
  platform: Platform = currentPlatform(),
): Promise<Result<string>> => {
  const cache = cacheDirectory(env);
  try {
    await makeDirectory(cache);
    const scratch = await mkdtemp(path.join(cache, "java-part-"));
    try {
      const unpackedDirectory = path.join(scratch, "jre");
      await mkdir(unpackedDirectory);
      const archive = path.join(scratch, "archive");
      await writeFile(archive, await downloadJre(platform));
      await (platform.os === "windows" ? unzip : untar)(archive, unpackedDirectory);
      await rm(jreDirectory(cache), { recursive: true, force: true });
      await rename(unpackedDirectory, jreDirectory(cache));
      return success(jreDirectory(cache));
    } finally {
      await removeTemporary(scratch);
    }
  } catch (error) {
    return failure({
      code: "JAV005",
      message: `Java could not be installed: ${errorToString(error)}`,
      repair: "Try again, or install Java 25 or newer yourself; a JRE is enough.",
    });
  }
};

const MAX_JRE_BYTES = 256 * 1024 * 1024;

/** The API redirects to the archive of the latest release, and the checksum is next to that archive. */
const downloadJre = async (platform: Platform): Promise<Buffer> => {
  const { httpGet } = await import("./httpGet.ts");
  const url = `https://api.adoptium.net/v3/binary/latest/${JRE_VERSION_TO_INSTALL}/ga/${platform.os}/${platform.arch}/jre/hotspot/normal/eclipse`;
  const { bytes, redirects } = await httpGet(url, undefined, MAX_JRE_BYTES);
  const archiveUrl = redirects.find((target) => /\.(?:zip|tar\.gz)$/.test(target));
  if (archiveUrl === undefined) throw new Error("the server did not redirect to an archive");
  const [checksum] = String((await httpGet(`${archiveUrl}.sha256.txt`)).bytes).split(/\s/);
  if (checksum !== hash("sha256", bytes)) throw new Error("the download does not match its checksum");
  return bytes;
};

const untar = async (file: string, directory: string): Promise<void> =>
  (await import("tar")).extract({ file, cwd: directory });

const unzip = async (file: string, directory: string): Promise<void> => {
  const entries = await readZip(file, { filter: (name) => !name.endsWith("/"), maxBytes: MAX_JRE_BYTES });
  if (entries === undefined) throw new Error("the download is not a zip file");
  for (const [name, content] of entries) {
    const target = path.join(directory, name);
    if (!isInside(directory, target))
      throw new Error(`the download has a file outside its directory: ${name}`);
    await mkdir(path.dirname(target), { recursive: true });
    await writeFile(target, content);
  }
};
