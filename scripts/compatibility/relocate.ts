import { readFileSync, readdirSync, writeFileSync } from "node:fs";
import path from "node:path";
import { gunzipSync, gzipSync } from "node:zlib";
import { sha256 } from "../../harness/tlc/cache/store.ts";

type Replace = (bytes: Buffer) => Buffer;

/** Replaces the path `from` by `to` in all files below a directory, including shard results and cache entries. */
export const relocate = (directory: string, from: string, to: string): void => {
  const replace: Replace = (bytes) => Buffer.from(bytes.toString("latin1").replaceAll(from, to), "latin1");
  for (const entry of readdirSync(directory, { recursive: true, withFileTypes: true })) {
    if (!entry.isFile()) continue;
    const file = path.join(entry.parentPath, entry.name);
    const bytes = readFileSync(file);
    if (file.endsWith(".blob")) writeFileSync(file, replaceInBlob(bytes, replace));
    else if (bytes.toString().startsWith(CACHE_ENTRY))
      writeFileSync(file, replaceInCacheEntry(bytes, replace));
    else writeFileSync(file, replace(bytes));
  }
};

/** A blob has a line of JSON, a compressed body, and the compressed files that the body lists. */
const replaceInBlob = (bytes: Buffer, replace: Replace): Buffer => {
  let offset = bytes.indexOf("\n") + 1;
  const readPart = (length: number): Buffer =>
    replace(gunzipSync(bytes.subarray(offset, (offset += length))));
  const header = JSON.parse(replace(bytes.subarray(0, offset)).toString()) as { readonly body: number };
  const body = JSON.parse(readPart(header.body).toString()) as {
    readonly files: readonly (readonly [name: string, length: number])[];
  };
  const files = body.files.map(([name, length]) => ({ name, content: gzipSync(readPart(length)) }));
  const newBody = gzipSync(
    JSON.stringify({ ...body, files: files.map(({ name, content }) => [name, content.length]) }),
  );
  const payload = Buffer.concat([newBody, ...files.map(({ content }) => content)]);
  const newHeader = JSON.stringify({ ...header, body: newBody.length, digest: sha256(payload) });
  return Buffer.concat([Buffer.from(`${newHeader}\n`), payload]);
};

const CACHE_ENTRY = '{"format":"tla-conformance cache ';

/** Matches a JSON string that contains gzip data in base64. */
const COMPRESSED_TEXT = /(?<=")H4sI[\w+/=]+(?=")/g;

/** A cache entry has a line of JSON with the digest of the rest, in which TLC's output is compressed. */
const replaceInCacheEntry = (bytes: Buffer, replace: Replace): Buffer => {
  const offset = bytes.indexOf("\n") + 1;
  const header = JSON.parse(bytes.subarray(0, offset).toString()) as object;
  const payload = replace(bytes.subarray(offset))
    .toString()
    .replaceAll(COMPRESSED_TEXT, (encoded) => {
      const text = gunzipSync(Buffer.from(encoded, "base64"));
      return replace(text).equals(text) ? encoded : gzipSync(replace(text)).toString("base64");
    });
  if (payload === bytes.subarray(offset).toString()) return bytes;
  return Buffer.from(`${JSON.stringify({ ...header, digest: sha256(payload) })}\n${payload}`);
};
