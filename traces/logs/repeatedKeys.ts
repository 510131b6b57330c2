// Of two equal keys in a logfmt line, the last one counts. That is a guess, but only if the key is read.

import { excerpt } from "../format/jsonValue.ts";
import type { RecordDoubt } from "./converters/convertResult.ts";

export interface RepeatedKey {
  readonly key: string;
  /** Two of its values, which differ. */
  readonly values: readonly [unknown, unknown];
}

interface Watch {
  isActive: boolean;
  reads: RepeatedKey[] | undefined;
}

/** A global symbol, because the config file may have imported another copy of this module. */
const KEY = Symbol.for("tla-conformance.repeatedKeys");

if (!(KEY in process)) Object.defineProperty(process, KEY, { value: { isActive: false, reads: undefined } });
const watch = Reflect.get(process, KEY) as Watch;

/** Starts to note which repeated keys a function of the config file reads. */
export const watchRepeatedKeys = (): void => {
  watch.isActive = true;
  watch.reads = undefined;
};

/** Ends the watch, and returns CFG125 for each such key, or undefined if there is none. */
export const takeRepeatedKeys = (): readonly RecordDoubt[] | undefined => {
  watch.isActive = false;
  return watch.reads?.map((repeated) => ({
    code: "CFG125",
    about: repeated.key,
    describe: () => ({
      message: `parseLogfmt gave the last value of ${describeRepeatedKey(repeated)}`,
      repair: "Log the values under different keys.",
    }),
  }));
};

export const describeRepeatedKey = ({ key, values }: RepeatedKey): string =>
  `the key ${excerpt(key)}, which a line has with both ${values.map((value) => excerpt(String(value))).join(" and ")}`;

/** Returns a field that notes when it is read. Without a watch, it is undefined, and the field is plain data. */
export const watchedField = (
  name: string,
  value: unknown,
  repeated: RepeatedKey,
): PropertyDescriptor | undefined =>
  watch.isActive
    ? {
        get: (): unknown => {
          if (watch.isActive && watch.reads?.includes(repeated) !== true) (watch.reads ??= []).push(repeated);
          return value;
        },
        set(this: object, replacement: unknown): void {
          Object.defineProperty(this, name, { value: replacement, writable: true });
        },
      }
    : undefined;
