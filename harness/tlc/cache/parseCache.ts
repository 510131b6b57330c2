import { deserialize, serialize } from "node:v8";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import { tryOrNull } from "../../common/files.ts";
import { compressPayload, decompressPayload } from "./compression.ts";
import { digestOf, type Store } from "./store.ts";

/**
 * Returns what SANY or Quint has made of a spec, and calls `parse` only if the store does not have it. A value that
 * fails `isValid` is neither used nor stored. Problems are never stored, but a parse that has reached its time limit
 * is not tried again by the same command.
 */
export type ParseCache = <T>(
  key: string,
  parse: () => Promise<Result<T>>,
  isValid?: (value: T) => boolean,
) => Promise<Result<T>>;

/** `toolId` identifies everything that the values depend on, apart from their keys. */
export const createParseCache = (store: Store, toolId: string): ParseCache => {
  const running = new Map<string, Promise<unknown>>();
  const timeouts = new Map<string, readonly Problem[]>();
  return async <T>(ownKey: string, parse: () => Promise<Result<T>>, isValid = (_value: T) => true) => {
    // V8's format preserves maps and shared subtrees, but may change with its version.
    const key = digestOf(toolId, process.versions.v8, ownKey);
    // The models of a project are loaded concurrently, and most share their modules.
    if (running.has(key)) await running.get(key);
    const timeout = timeouts.get(key);
    if (timeout !== undefined) return failure(...timeout);
    // Both directions of the serialization overflow the stack on a very deep expression.
    const cached =
      store.get(key, (payload) => tryOrNull(() => deserialize(decompressPayload(payload)) as T)) ?? undefined;
    if (cached !== undefined && isValid(cached)) return success(cached);
    const parsing = parse().then((result) => {
      if (!result.ok && result.problems.some(({ code }) => code === "INC064"))
        timeouts.set(key, result.problems);
      const bytes = result.ok && isValid(result.value) ? tryOrNull(() => serialize(result.value)) : null;
      if (bytes === null) return result;
      store.put(key, compressPayload(bytes));
      store.close();
      return result;
    });
    running.set(
      key,
      Promise.allSettled([parsing]).then(() => running.delete(key)),
    );
    return parsing;
  };
};
