import type { Result } from "../../traces/problem.ts";

interface ResponseCache<T> {
  readonly getOrCompute: (request: unknown, compute: () => Promise<Result<T>>) => Promise<Result<T>>;
}

/** The maximum number of cached responses. Each may contain a few hundred states. */
const MAX_CACHED_RESPONSES = 300;

/** Creates a bounded cache of responses by request. Failed and incomplete responses are recomputed. */
export const createResponseCache = <
  T extends { readonly incompleteReason?: string | undefined },
>(): ResponseCache<T> => {
  const responses = new Map<string, Promise<Result<T>>>();
  return {
    getOrCompute: async (request, compute) => {
      const key = JSON.stringify(request);
      const cachedResult = await responses.get(key);
      if (cachedResult?.ok === true && cachedResult.value.incompleteReason === undefined) return cachedResult;
      const promise = compute();
      responses.delete(key);
      responses.set(key, promise);
      promise.catch(() => responses.delete(key));
      const [oldestKey = ""] = responses.keys();
      if (responses.size > MAX_CACHED_RESPONSES) responses.delete(oldestKey);
      return promise;
    },
  };
};
