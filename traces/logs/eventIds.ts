import { isUtf8 } from "node:buffer";

// Runs, steps and records are identified by the text of an id, so two different ids must never have the same text.

export const isId = (value: unknown): boolean =>
  typeof value === "number"
    ? Math.abs(value) <= Number.MAX_SAFE_INTEGER
    : ["string", "bigint", "boolean"].includes(typeof value);

/** Returns the text of an id that is an object, or the object if no text identifies it. */
export const toId = (value: unknown): unknown => {
  if (typeof value !== "object" || value === null) return value;
  // Its own text lacks the milliseconds.
  if (value instanceof Date) return Number.isNaN(value.getTime()) ? value : value.toISOString();
  if (value instanceof Uint8Array) {
    if (!Buffer.isBuffer(value)) return value.join();
    return isUtf8(value) ? value.toString() : `0x${value.toString("hex")}`;
  }
  if (Array.isArray(value)) {
    const parts = value.map((part: unknown) => toId(part ?? ""));
    return parts.every(isId) ? parts.map(String).map(quoteIfAmbiguous).join() : value;
  }
  const text: unknown = typeof value.toString === "function" && (value as { toString(): unknown }).toString();
  return typeof text === "string" && !/^\[object \w+\]$/.test(text) ? text : value;
};

const quoteIfAmbiguous = (part: string): string => (/[,"]/.test(part) ? JSON.stringify(part) : part);
