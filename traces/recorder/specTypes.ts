/**
 * The shape of the types that `tla-conformance types` generates for a spec. The default accepts any names.
 */
export interface SpecTypes {
  /** The parameters of each action. */
  readonly actions: { readonly [action: string]: object };
  readonly variables: { readonly [variable: string]: unknown };
  /** The names of the state functions, which may be logged like variables. */
  readonly definitions?: string;
}

export type ActionOf<Spec extends SpecTypes> = keyof Spec["actions"] & string;

/**
 * The values of some variables and state functions, in any form that a program may provide. The generated types do not
 * list the functions with parameters, which are given as partial values.
 */
export type ObservedState<Spec extends SpecTypes> = string extends keyof Spec["variables"]
  ? Readonly<Record<string, unknown>>
  : | ({
        readonly [Name in keyof Spec["variables"]]?:
          Loggable<Spec["variables"][Name]> | PartialValue<Spec["variables"][Name]> | undefined;
      } & { readonly [Name in NonNullable<Spec["definitions"]>]?: unknown })
    | Readonly<Record<string, PartialValue<unknown> | undefined>>;

/** A value in either its native JavaScript form or the trace encoding. */
export type Loggable<Value> = unknown extends Value
  ? unknown
  : Value extends { readonly "#set": readonly (infer Element)[] }
    ? ReadonlySet<Loggable<Element>> | { readonly "#set": readonly Loggable<Element>[] }
    : Value extends { readonly "#map": readonly (readonly [infer Key, infer Image])[] }
      ? | ReadonlyMap<Loggable<Key>, Loggable<Image>>
        | { readonly "#map": readonly (readonly [Loggable<Key>, Loggable<Image>])[] }
        | (Key extends string ? { readonly [Name in Key]?: Loggable<Image> } : never)
      : Value extends number
        ? number | bigint
        : Value extends object
          ? { readonly [Name in keyof Value]: Loggable<Value[Name]> }
          : Value;

/** A partial value, given as key-value pairs. */
export type PartialValue<Value> = { readonly "#at": readonly PartialEntry<Value>[] };

type PartialEntry<Value> = unknown extends Value
  ? unknown
  : Value extends { readonly "#map": readonly (readonly [infer Key, infer Image])[] }
    ? readonly [Loggable<Key>, Loggable<Image> | PartialValue<Image>]
    : Value extends readonly (infer Element)[]
      ? readonly [number, Loggable<Element> | PartialValue<Element>]
      : Value extends object
        ? {
            readonly [Name in keyof Value]: readonly [
              Name,
              Loggable<Value[Name]> | PartialValue<Value[Name]>,
            ];
          }[keyof Value]
        : never;
