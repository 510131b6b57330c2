import { once } from "../distinct.ts";
import { entriesOf, fn, partsOf, sameValue, string, withParts, type TlaValue } from "../spec/value.ts";

// A driver shows a model value as a string. So where the spec has `None` and "None", what it shows stands for either.

/** A value of the spec, with the model values of `shown` wherever it has their names as strings. */
export const namedAs = (shown: TlaValue, value: TlaValue): TlaValue => {
  if (sameValue(value, shown)) return shown;
  const texts = textsIn(value);
  if (texts.size === 0 || !hasName(shown, texts)) return value;
  if (sameValue(asTexts(value, texts), asTexts(shown, texts))) return shown;
  const [entries, others] = [entriesOf(value), entriesOf(shown)];
  const named = entries.map(([key, image]) => {
    const other = others.find(([its]) => namedAs(its, key) === its);
    return other === undefined ? ([key, image] as const) : ([other[0], namedAs(other[1], image)] as const);
  });
  return entries.length === 0 ? value : unlessSmaller(fn(named), value);
};

/** The strings in a value that could be names, also as keys. A number beyond 32 bits is shown as a model value, too. */
const textsIn = once((value: TlaValue): ReadonlySet<string> => {
  if (value.kind === "string") return new Set(/^-?\d+$/.test(value.value) ? [] : [value.value]);
  const parts = value.kind === "record" ? entriesOf(value).flat() : partsOf(value);
  return new Set(parts.flatMap((part) => [...textsIn(part)]));
});

const hasName = (value: TlaValue, names: ReadonlySet<string>): boolean =>
  value.kind === "model" ? names.has(value.name) : partsOf(value).some((part) => hasName(part, names));

const asTexts = (value: TlaValue, names: ReadonlySet<string>): TlaValue => {
  if (value.kind === "model") return names.has(value.name) ? string(value.name) : value;
  const parts = partsOf(value).map((part) => asTexts(part, names));
  return unlessSmaller(withParts(value, parts), value);
};

/** A set or a function that has a name in both ways must not lose one of them: nobody would compare it. */
const unlessSmaller = (made: TlaValue, value: TlaValue): TlaValue =>
  sizeOf(made) < sizeOf(value) ? value : made;

const sizeOf = (value: TlaValue): number => (value.kind === "set" ? value.elements : entriesOf(value)).length;
