import { cacheDirectory } from "../harness/common/files.ts";
import { DOWNLOADS, findRelease } from "../harness/tlc/install/releases.ts";

/**
 * Returns the path of the TLC jar for the package, or undefined if it is neither cached nor downloadable. A jar
 * that the developer has configured does not qualify.
 */
export const findDefaultJar = async (): Promise<string | undefined> => {
  const { env } = process;
  const progress = (text: string): void => void process.stderr.write(`${text}\n`);
  const jar = await findRelease({
    directory: cacheDirectory(env),
    downloads: DOWNLOADS,
    env,
    progress,
  });
  return jar.ok ? jar.value.path : undefined;
};
