import { isObject } from "../../traces/format/jsonValue.ts";

// Client libraries throw outside of any call when a connection has no listener for "error". The command line treats an
// uncaught exception as a bug of the tool, unless a run of a cluster has claimed it.

/** A registered symbol, because a config file may import another copy of this package. */
const CLAIMED = Symbol.for("tla-conformance.claimed");

export const isClaimed = (error: unknown): boolean => isObject(error) && CLAIMED in error;

/** The ports of all runs so far. A library may try to reconnect long after its run. */
const knownPorts = new Set<unknown>();
type Handler = (error: Error, origin: NodeJS.UncaughtExceptionOrigin) => void;
let onError: Handler | undefined;

const claim = (error: unknown, origin: NodeJS.UncaughtExceptionOrigin): void => {
  if (!(error instanceof Error)) return;
  const attempts: readonly unknown[] = error instanceof AggregateError ? error.errors : [error];
  if (
    onError === undefined &&
    !attempts.some((attempt) => isObject(attempt) && knownPorts.has(attempt["port"]))
  )
    return;
  Reflect.set(error, CLAIMED, true);
  onError?.(error, origin);
};

/** Passes uncaught exceptions to a run, until the returned function is called. */
export const claimUncaught = (handler: Handler): ((ports: readonly number[]) => void) => {
  process.off("uncaughtExceptionMonitor", claim).on("uncaughtExceptionMonitor", claim);
  onError = handler;
  return (ports) => {
    for (const port of ports) knownPorts.add(port);
    if (onError === handler) onError = undefined;
  };
};
