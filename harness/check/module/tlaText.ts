type Parts = readonly (string | number)[];

/** `<<a, b>>` */
export const tuple = (parts: Parts): string => `<<${parts.join(", ")}>>`;

/** `{a, b}` */
export const tlaSet = (elements: Parts): string => `{${elements.join(", ")}}`;

export const truth = (value: boolean): string => (value ? "TRUE" : "FALSE");
