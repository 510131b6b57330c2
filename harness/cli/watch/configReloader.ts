/** Node never frees the earlier copies of a module. */
const MAX_RELOADS = 50;

/** The standard streams, and requests that end by themselves. */
const HARMLESS_RESOURCE = /^(?:PipeWrap|TTYWrap|Immediate)$|Req|WriteWrap/;

/** Describes what a module can leave behind for its next copy: settings, globals, servers, timers and programs. */
const processState = (): string =>
  JSON.stringify([
    process.cwd(),
    process.env,
    Reflect.ownKeys(globalThis)
      .filter((key) => Object.prototype.propertyIsEnumerable.call(globalThis, key))
      .map(String),
    process.getActiveResourcesInfo().filter((resource) => !HARMLESS_RESOURCE.test(resource)),
  ]);

/**
 * Returns a function that loads a config file again between two runs, or returns false if that takes a new process.
 * Call this before any code of the user has run.
 */
export const createConfigReloader = (): ((file: string) => Promise<boolean>) => {
  const initialState = processState();
  let reloads = 0;
  return async (file) => {
    if ((reloads += 1) > MAX_RELOADS || processState() !== initialState) return false;
    return (await import("../config/readConfig.ts")).reloadConfig(file);
  };
};
