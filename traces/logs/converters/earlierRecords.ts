import type { FromLog } from "../logEvent.ts";

/** Keeping the records of a log takes memory, so a function with one parameter does not get them. */
export const keepsEarlier = (fromLog: FromLog): boolean => fromLog.length !== 1;

/**
 * Creates the `earlier` of a log. A parameter with a default value does not count as one, so reading records that are
 * not kept is an error. The symbols with which a history reader marks its log still work.
 */
export const createEarlier = (fromLog: FromLog): unknown[] =>
  keepsEarlier(fromLog)
    ? []
    : new Proxy<unknown[]>([], {
        get: (target, key): unknown => {
          if (typeof key === "symbol") return Reflect.get(target, key);
          throw new Error(
            "earlier is kept only for (record, place) => ..., without a default value or a rest parameter",
          );
        },
      });
