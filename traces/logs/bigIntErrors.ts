import { Session } from "node:inspector";

/** Matches V8's messages for `1n / 2` and `Math.floor(1n)`. */
const MESSAGE = /mix BigInt|convert a BigInt/;

export const isBigIntError = (error: unknown): error is TypeError =>
  error instanceof TypeError && MESSAGE.test(error.message);

/** Each exception that is watched costs 0.2 ms, and some converters catch one for every line of text. */
const MAX_WATCHED_EXCEPTIONS = 2000;

let count: number | undefined;

/**
 * Returns how often a bigint has been used as a number since the first call. Only V8's debugger sees an error that a
 * converter catches, as it does if one `try` covers both `JSON.parse` and `ts / 1e6`.
 */
export const countBigIntErrors = (): number => {
  if (count !== undefined) return count;
  const session = new Session();
  let exceptions = 0;
  session.connect();
  session.on("Debugger.paused", ({ params: { data } }) => {
    const { description = "" } = (data ?? {}) as { readonly description?: string };
    if (MESSAGE.test(description)) count = (count ?? 0) + 1;
    if ((exceptions += 1) === MAX_WATCHED_EXCEPTIONS)
      session.post("Debugger.setPauseOnExceptions", { state: "none" });
    session.post("Debugger.resume");
  });
  session.post("Debugger.enable");
  session.post("Debugger.setPauseOnExceptions", { state: "all" });
  return (count = 0);
};
