/**
 * Returns an error about the content of a history. It has no stack frames, because reports name the innermost
 * frame as the faulty code.
 */
export const historyError = (message: string): Error => Object.assign(new Error(message), { stack: "" });
