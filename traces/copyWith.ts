/**
 * Returns `{ ...original, ...fields }`, for code that runs once for each event. If a literal begins with a spread and
 * adds a field, V8 may give every result a hidden class of its own. That slows down the copy, and
 * all later reads of it. The keys must not come from the user, because `__proto__` would set the prototype.
 */
export const copyWith = <Original extends object>(original: Original, fields: Partial<Original>): Original =>
  Object.assign({}, original, fields);
