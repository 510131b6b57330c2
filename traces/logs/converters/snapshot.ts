// What a function of the config file returns is used later, when the function may have changed the same objects for
// further records. It is therefore copied at once.

/** Copies events. An instance of a class becomes the value that JSON would write for it. */
export const snapshotEvents = <Value>(returned: Value): Value => copy(returned, false, 0, undefined) as Value;

/**
 * Copies what `fromLog` returns for `fromRun`, which may use it in any way. Getters stay getters, and an instance of a
 * class is not copied, because its methods may need private fields.
 */
export const snapshotRecords = <Value>(returned: Value): Value => copy(returned, true, 0, undefined) as Value;

/** Most events are not this deep, and need no table of copies to stop at a value that contains itself. */
const UNTRACKED_DEPTH = 3;

const copy = (
  value: unknown,
  keepsShape: boolean,
  depth: number,
  knownCopies: Map<object, unknown> | undefined,
): unknown => {
  if (typeof value !== "object" || value === null) return value;
  const known = knownCopies?.get(value);
  if (known !== undefined) return known;
  const copies = knownCopies ?? (depth < UNTRACKED_DEPTH ? undefined : new Map<object, unknown>());
  const result = shallowCopy(value, keepsShape);
  if (result === value || typeof result !== "object" || result === null) return result;
  copies?.set(value, result);
  if (result instanceof Set)
    for (const item of value as Set<unknown>) result.add(copy(item, keepsShape, depth + 1, copies));
  else if (result instanceof Map)
    for (const [key, item] of value as Map<unknown, unknown>)
      result.set(copy(key, keepsShape, depth + 1, copies), copy(item, keepsShape, depth + 1, copies));
  else if (Array.isArray(result) && !keepsShape)
    for (let index = 0; index < result.length; index += 1)
      result[index] = copy(result[index], keepsShape, depth + 1, copies);
  else if (!ArrayBuffer.isView(result)) {
    const fields = result as Record<string, unknown>;
    for (const name of Object.keys(fields)) {
      const item: unknown = keepsShape ? Object.getOwnPropertyDescriptor(fields, name)?.value : fields[name];
      if (typeof item === "object") fields[name] = copy(item, keepsShape, depth + 1, copies);
    }
  }
  return result;
};

/** Returns a copy that shares the parts of the value, except that a Set or a Map is still empty. */
const shallowCopy = (value: object, keepsShape: boolean): unknown => {
  const prototype = Object.getPrototypeOf(value) as object | null;
  if (prototype === Object.prototype || prototype === null)
    return keepsShape && (prototype === null || !hasOnlyData(value))
      ? withFieldsOf(value, Object.create(prototype) as object)
      : { ...value };
  // The result of a regular expression is an array with further fields.
  if (Array.isArray(value)) return keepsShape ? withFieldsOf(value, []) : [...(value as unknown[])];
  if (value instanceof Set) return new Set();
  if (value instanceof Map) return new Map();
  if (value instanceof Date) return new Date(value);
  if (value instanceof Uint8Array) return Uint8Array.prototype.slice.call(value);
  if (keepsShape) return value;
  if ("toJSON" in value && typeof value.toJSON === "function") {
    const json: unknown = Reflect.apply(value.toJSON, value, []);
    if (typeof json !== "object" || json === null) return json;
    return Array.isArray(json) ? [...(json as unknown[])] : { ...json };
  }
  // An object without fields, such as a promise, is refused later.
  return Object.keys(value).length === 0 ? value : Object.assign(Object.create(prototype) as object, value);
};

const hasOnlyData = (value: object): boolean =>
  Object.getOwnPropertySymbols(value).length === 0 &&
  Object.getOwnPropertyNames(value).every((key) => {
    const field = Object.getOwnPropertyDescriptor(value, key);
    return field?.enumerable === true && "value" in field;
  });

/** The fields of the copy are writable even if the original is frozen. */
const withFieldsOf = (source: object, target: object): object => {
  for (const key of Reflect.ownKeys(source)) {
    const field = Object.getOwnPropertyDescriptor(source, key) ?? {};
    const isLength = key === "length" && Array.isArray(target);
    const access = "value" in field ? { writable: true } : {};
    Object.defineProperty(target, key, { ...field, ...access, configurable: !isLength });
  }
  return target;
};
