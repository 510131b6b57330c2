import { CrashError } from "./driverContext.ts";

const guards = new Set<object>();
let original: unknown;

/**
 * Makes `process.exit` throw, so that a driver in this process fails its step instead of ending the command. Returns
 * the function that allows it again, which may be called several times.
 */
export const forbidExit = (): (() => void) => {
  if (guards.size === 0) {
    original = Reflect.get(process, "exit");
    Reflect.set(process, "exit", (code = 0) => {
      throw new CrashError(`exited with code ${code}`);
    });
  }
  const allow = (): void => {
    process.off("uncaughtExceptionMonitor", allow);
    if (guards.delete(allow) && guards.size === 0) Reflect.set(process, "exit", original);
  };
  guards.add(allow);
  // The handler of an uncaught error must be able to exit. A monitor runs before it, and does not count as a handler.
  process.on("uncaughtExceptionMonitor", allow);
  return allow;
};
