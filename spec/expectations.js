// @ts-check
// The notation of the models.js files.

/** @typedef {Exclude<import("tla-conformance").ModelConfig, string>} Model */
/** @typedef {Readonly<Record<string, Model>>} Models */

/**
 * Expects every property of a model to hold, with these numbers of states and this search depth.
 * `npm run conformance:update` rewrites the numbers.
 *
 * @type {(generated: number, distinct: number, depth?: number) => Model}
 */
export const holds = (generated, distinct, depth) => ({
  figures: { generated, distinct, ...(depth && { depth }) },
});

/**
 * Expects a property to be violated, by a counterexample that contains these actions.
 *
 * @type {(property: string, ...through: string[]) => Model}
 */
export const violates = (property, ...through) => ({ violates: property, through });

/**
 * Returns the config file's `models` entry for the cfg files in a directory. Only `run --all` checks the slow ones.
 *
 * @type {(directory: string, models: { quick: Models, slow: Models }) => Models}
 */
export const modelsIn = (directory, { quick, slow }) => {
  /** @type {(models: Models, extra: Model) => [cfg: string, model: Model][]} */
  const entriesOf = (models, extra) =>
    Object.entries(models).map(([name, { spec, ...model }]) => [
      `${directory}/${name}.cfg`,
      { ...model, ...extra, ...(spec && { spec: `${directory}/${spec}.tla` }) },
    ]);
  return Object.fromEntries([...entriesOf(quick, {}), ...entriesOf(slow, { slow: true })]);
};
