type Parts = readonly (string | number)[];

/** Formats a TLA+ tuple, such as `<<a, b>>`. */
export const tuple = (parts: Parts): string => `<<${parts.join(", ")}>>`;

/** Formats a TLA+ set, such as `{a, b}`. */
export const tlaSet = (elements: Parts): string => `{${elements.join(", ")}}`;

export const tlaBoolean = (value: boolean): string => (value ? "TRUE" : "FALSE");
