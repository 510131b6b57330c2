import { parseExactJson, stringifyExactJson } from "../format/exactJson.ts";
import { hasFields } from "./eventFields.ts";

/**
 * Adapts `fromLog` or `fromRun` to records that contain bigints. The function is still called once per record,
 * because it may keep state.
 *
 * While it runs, `JSON.parse` keeps the digits of JSON that is embedded in a record, and `JSON.stringify` accepts
 * bigints. Timestamps that it divides by a number are passed as numbers, because dividing a bigint would throw.
 * eventFields.ts recovers their digits.
 */
export const withExactNumbers = <Input, Rest extends readonly unknown[], Output>(
  callback: (input: Input, ...rest: Rest) => Output,
): typeof callback => {
  const timestamps = findScaledTimestamps(String(callback));
  const prepare = (value: unknown): unknown =>
    timestamps.size === 0 ? value : roundFields(value, timestamps);
  const { parse, stringify } = JSON;
  const exactParse: typeof parse = (text: unknown, reviver): unknown =>
    typeof reviver === "function" ? parse(String(text), reviver) : prepare(parseExactJson(String(text)));
  const exactStringify = (value: unknown, replacer?: unknown, space?: string | number): string =>
    Array.isArray(replacer)
      ? stringify(value, replacer, space)
      : stringifyExactJson(
          value,
          typeof replacer === "function" ? (replacer as () => unknown) : undefined,
          space,
        );
  const adapted: typeof callback = (input, ...rest) => {
    [JSON.parse, JSON.stringify] = [exactParse, exactStringify];
    try {
      return callback(prepare(input) as Input, ...rest);
    } catch (error) {
      if (error instanceof TypeError && /mix BigInt|convert a BigInt/.test(error.message))
        error.message += BIGINT_HINT;
      throw error;
    } finally {
      [JSON.parse, JSON.stringify] = [parse, stringify];
    }
  };
  // The readers keep earlier records only for a function that has a parameter for them.
  return Object.defineProperty(adapted, "length", { value: callback.length });
};

const BIGINT_HINT =
  ". An integer that a number cannot hold arrives as a bigint: return it as it is, compute with BigInt(x), or convert a time with Number(x) / 1e6";

const SCALING = String.raw`\s*(?:/\s*(?:1e[369]|1(?:_?000)+|10\s*\*\*\s*[369])|\*\s*1e-[369])(?!\w)`;

/** `ts / 1e6`, `at: (ts - start) / 1e6` and `at: toMillis(ts)`. The groups capture the names of the fields. */
const SCALED_TIMESTAMPS = [
  String.raw`\b(\w+)(?:["']\])?${SCALING}`,
  String.raw`\bat\s*[:=]\s*(?:Math\.\w+\()?\((?:\w+\.)*(\w+)\s*-\s*(?:\w+\.)*(\w+)\)${SCALING}`,
  String.raw`\bat\s*[:=]\s*(?!BigInt|Number|String)\w+\((?:\w+\.)*(\w+)\)`,
].map((pattern) => new RegExp(pattern, "g"));

const findScaledTimestamps = (source: string): ReadonlySet<string> =>
  new Set(
    SCALED_TIMESTAMPS.flatMap((pattern) => [...source.matchAll(pattern)].flatMap(([, ...names]) => names)),
  );

/** Converts the named fields from bigints to numbers, in place. Getters guard duplicate keys and are not called. */
const roundFields = (root: unknown, names: ReadonlySet<string>): unknown => {
  const containers = new Set([root]);
  for (const container of containers) {
    if (!hasFields(container) && !Array.isArray(container)) continue;
    for (const name of Object.keys(container)) {
      const value: unknown = Object.getOwnPropertyDescriptor(container, name)?.value;
      if (typeof value === "bigint" && names.has(name)) Reflect.set(container, name, Number(value));
      else if (typeof value === "object") containers.add(value);
    }
  }
  return root;
};
