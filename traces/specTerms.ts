// The phrases by which messages refer to a cfg or to the conventions of TLA+. The recorder, the decoder and stored
// results do not know the language of the spec, so the report on a Quint spec replaces these phrases with its own.

export const IN_CFG = "in the cfg";
export const IN_CONSTRAINT = "in the cfg's CONSTRAINT";
export const SPEC_OR_CFG = "the spec or the cfg";
export const IN_NEXT = "in Next";
export const USE_MODEL_VALUE = 'use a model value instead, such as "Nil"';
export const DEFAULT_TO_NIL = '?? "Nil"';
export const VALUE_FOR_NULL = 'the name of the model value that represents null, such as "Nil"';
export const HAS_NO_NULL = "and TLA+ has no null";
