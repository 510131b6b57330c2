import { chmod, stat } from "node:fs/promises";
import { makeDirectory } from "../../common/files.ts";

/**
 * Creates a directory of the cache that only its owner can enter, because its entries hold logged values. The cache as
 * a whole stays readable, because an image may be built with its JRE and jars by another user.
 */
export const makePrivateDirectory = async (directory: string): Promise<void> => {
  await makeDirectory(directory);
  const { mode } = await stat(directory);
  // The directory may be on a file system without modes, or belong to a user who has shared it.
  if ((mode & 0o077) !== 0) await chmod(directory, mode & 0o700).catch(() => undefined);
};
