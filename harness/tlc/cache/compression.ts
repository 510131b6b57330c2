import { gunzipSync, gzipSync } from "node:zlib";

/** Turns bytes into a payload for a store. The lowest level is several times faster, and saves almost as much. */
export const compressPayload = (bytes: Buffer): string => gzipSync(bytes, { level: 1 }).toString("base64");

export const decompressPayload = (payload: unknown): Buffer =>
  gunzipSync(Buffer.from(payload as string, "base64"));
