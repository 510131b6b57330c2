import { readFile } from "node:fs/promises";
import { unzipSync, zipSync } from "fflate/browser";

/**
 * Returns the contents of the entries whose names `filter` accepts, skipping entries larger than `maxBytes`. Returns
 * undefined if the file is not a complete zip file, such as a truncated download.
 */
export const readZip = async (
  file: string,
  { filter, maxBytes }: { readonly filter: (name: string) => boolean; readonly maxBytes: number },
): Promise<ReadonlyMap<string, Buffer> | undefined> => {
  const bytes = await readFile(file);
  try {
    const entries = unzipSync(bytes, {
      filter: ({ name, size, originalSize }) => filter(name) && Math.max(size, originalSize) <= maxBytes,
    });
    return new Map(Object.entries(entries).map(([name, content]) => [name, Buffer.from(content)]));
  } catch {
    return undefined;
  }
};

/** Returns the names of the entries, or undefined if the file is not a complete zip file. */
export const zipEntries = async (file: string): Promise<ReadonlySet<string> | undefined> => {
  const names = new Set<string>();
  const filter = (name: string): boolean => {
    names.add(name);
    return false;
  };
  return (await readZip(file, { filter, maxBytes: 0 })) && names;
};

/** Returns a zip file whose bytes depend only on the entries. By default it is not compressed. */
export const writeZip = (entries: ReadonlyMap<string, Buffer>, level: 0 | 9 = 0): Buffer =>
  Buffer.from(zipSync(Object.fromEntries(entries), { level, mtime: new Date(2000, 0) }));
