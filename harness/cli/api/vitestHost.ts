import { mkdirSync } from "node:fs";
import path from "node:path";
import { escapeCiCommands } from "../../common/text.ts";
import { onShutdown } from "../../tlc/shutdown.ts";
import { CheckHost } from "../commands/check/checkHost.ts";
import { withAbsolutePaths } from "../commands/check/host/absolutePaths.ts";
import { createContext, toCommandOptions } from "./commandOptions.ts";
import type { CheckOptions } from "./index.ts";
import { serveVerdicts } from "./vitestChannel.ts";
import { removeTemporarySync } from "../../tlc/removeTemporary.ts";

export interface HostPaths {
  readonly traces: string;
  /** A directory that does not exist yet. */
  readonly scratch: string;
  readonly address: string;
}

/** Starts to validate the traces of vitest's workers. Returns the function that stops it. */
export const startHost = async (
  { traces, scratch, address }: HostPaths,
  apiOptions: CheckOptions,
): Promise<() => Promise<void>> => {
  mkdirSync(scratch, { mode: 0o700 });
  const destroy = (): void => removeTemporarySync(scratch);
  const unregister = onShutdown({ destroy });
  const host = new CheckHost(scratch, createContext({ signal: apiOptions.signal }));
  const directory = process.cwd();
  // The summary of the test run has the coverage, the warnings and the output files.
  const testOptions = { ...apiOptions, coverage: undefined, outDir: undefined };
  const options = withAbsolutePaths(toCommandOptions(testOptions), directory);
  const server = await serveVerdicts(address, async (recorded) => {
    const files = Object.entries(recorded).map(([name, callSites]) => ({
      file: path.join(traces, name),
      options,
      callSites,
    }));
    const { passed, text } = await host.validate({ test: "", directory, traces: files, mayBeStepless: true });
    return passed ? undefined : escapeCiCommands(text);
  });
  return async () => {
    await server.close();
    await host.close();
    destroy();
    unregister();
  };
};
