import { once } from "node:events";
import { errorToString } from "../../common/text.ts";
import { findUsedConfig } from "../config/readConfig.ts";
import type { CommandContext, CommonOptions } from "../session/options.ts";
import { createConfigReloader } from "../watch/configReloader.ts";
import { findWatchInputs } from "../watch/inputs.ts";
import { listLoadedModules, trackLoadedModules } from "../watch/loadedModules.ts";
import { SCANNED_SOURCE } from "../watch/referencedFiles.ts";
import type { ToolResponse } from "./responses.ts";
import type { ToolArguments } from "./inputs.ts";
import { createTools } from "./tools.ts";

/** Marks a process as a worker of the server. Its value is the server's temporary directory. */
export const WORKER_ENV_VAR = "TLA_CONFORMANCE_MCP_WORKER";

export type ServerMessage =
  | { readonly kind: "call"; readonly id: number; readonly name: string; readonly args: ToolArguments }
  | { readonly kind: "cancel"; readonly id: number };

export type WorkerMessage =
  | { readonly kind: "loaded"; readonly files: readonly string[] }
  | { readonly kind: "progress"; readonly id: number; readonly text: string }
  /** A call without a response has not started, and needs a new worker. */
  | { readonly kind: "response"; readonly id: number; readonly response: ToolResponse | null };

class NeedsNewWorker extends Error {}

/** Executes the calls that the server forwards, until it disconnects. */
export const serveTools = async (
  options: CommonOptions,
  { env }: CommandContext,
  tempDirectory: string,
): Promise<void> => {
  trackLoadedModules();
  const reloadConfig = createConfigReloader();
  let isFirstLoad = true;
  const beforeLoad = async (): Promise<void> => {
    const used = isFirstLoad ? undefined : findUsedConfig();
    isFirstLoad = false;
    if (used !== undefined && (calls.size > 1 || !(await reloadConfig(used)))) throw new NeedsNewWorker();
  };
  const tools = createTools(options, process.cwd(), tempDirectory, { beforeLoad });
  const shutdown = new AbortController();
  const calls = new Map<number, { readonly controller: AbortController; readonly done: Promise<void> }>();
  let scan: Promise<void> | undefined;
  const execute = async (
    { id, name, args }: Extract<ServerMessage, { kind: "call" }>,
    signal: AbortSignal,
  ): Promise<ToolResponse> => {
    await (scan ??= reportUserCode(options));
    const tool = tools.all.find((candidate) => candidate.name === name);
    if (tool === undefined) throw new Error(`there is no tool ${name}`);
    return tool.handle(args, { env, signal, progress: (text) => send({ kind: "progress", id, text }) });
  };
  process.on("message", (message: ServerMessage) => {
    const { id } = message;
    if (message.kind === "cancel") {
      calls.get(id)?.controller.abort();
      return;
    }
    const controller = new AbortController();
    const done = execute(message, AbortSignal.any([controller.signal, shutdown.signal]))
      .catch((error: unknown) =>
        error instanceof NeedsNewWorker ? null : { text: errorToString(error), data: {}, isError: true },
      )
      .then((response) => {
        calls.delete(id);
        send({ kind: "loaded", files: listLoadedModules() });
        send({ kind: "response", id, response });
      });
    calls.set(id, { controller, done });
  });
  if (process.connected) await once(process, "disconnect");
  shutdown.abort();
  await Promise.all([...calls.values()].map(({ done }) => done));
  await tools.close();
};

/** Specs and traces are left out, because each call reads them again. */
const reportUserCode = async (options: CommonOptions): Promise<void> => {
  const inputs = await findWatchInputs(options, []);
  const code = inputs.filter(({ location, isData }) => isData === true || SCANNED_SOURCE.test(location));
  send({ kind: "loaded", files: code.map(({ location }) => location) });
};

/** The callback ignores the error of sending to a server that has disconnected. */
const send = (message: WorkerMessage): void => void process.send?.(message, () => undefined);
