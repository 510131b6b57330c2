import { once } from "node:events";
import { mkdtempSync, statSync } from "node:fs";
import os from "node:os";
import path from "node:path";
import { Writable } from "node:stream";
import { McpServer } from "@modelcontextprotocol/server";
import { serveStdio, StdioServerTransport } from "@modelcontextprotocol/server/stdio";
import { glob } from "tinyglobby";
import { packageVersion } from "../../common/files.ts";
import { NON_SOURCE_GLOBS } from "../drift/git.ts";
import { findConfig } from "../config/project.ts";
import type { CommandContext, CommandResult, CommonOptions } from "../session/options.ts";
import { adaptToInstallation } from "../session/installation.ts";
import { reserveStdout } from "../session/reserveStdout.ts";
import { inputSchema } from "./inputs.ts";
import { createPaginator, type ToolResponse } from "./responses.ts";
import { createRequestHandler, type RequestHandler } from "./requests.ts";
import { createTools, type Tool } from "./tools.ts";
import { serveTools, WORKER_ENV_VAR } from "./toolWorker.ts";
import { createWorkers } from "./workers.ts";
import { removeTemporary } from "../../tlc/removeTemporary.ts";

/**
 * Runs `tla-conformance mcp`, which serves the Model Context Protocol on stdin and stdout until stdin closes.
 * The project is fixed at startup, and no request can select another one.
 */
export const mcp = async (options: CommonOptions, context: CommandContext): Promise<CommandResult> => {
  const startDirectory = process.cwd();
  const file = options.config ?? findConfig(startDirectory);
  const resolvedOptions = { ...options, ...(file !== null && { config: path.resolve(file) }) };
  if (options.spec === undefined && file !== null) process.chdir(path.dirname(path.resolve(file)));
  const serverDirectory = process.env[WORKER_ENV_VAR];
  Reflect.deleteProperty(process.env, WORKER_ENV_VAR);
  await (serverDirectory === undefined
    ? serveClient(resolvedOptions, context, startDirectory)
    : serveTools(resolvedOptions, context, serverDirectory));
  return { json: { command: "mcp", verdict: null, errors: [], warnings: [] }, text: "", exitCode: 0 };
};

const serveClient = async (
  options: CommonOptions,
  context: CommandContext,
  startDirectory: string,
): Promise<void> => {
  const { write, restore: restoreStdout } = reserveStdout();
  const output = new Writable({ write: (chunk: Buffer, _, done) => void write(chunk, () => done()) });
  const shutdown = new AbortController();
  const stop = (): void => shutdown.abort();
  const signal = AbortSignal.any([shutdown.signal, context.signal]);
  // Use a temporary directory, so that requests leave no files in the project.
  const tempDirectory = mkdtempSync(path.join(os.tmpdir(), "tla-conformance-mcp-"));
  const root = process.cwd();
  const workers = createWorkers(startDirectory, tempDirectory);
  const tools = createTools(options, root, tempDirectory, { execute: workers.execute });
  const handleRequest = createRequestHandler({
    context: { env: context.env, signal },
    changedSince: async (time) =>
      (await glob("**/*", { cwd: root, ignore: NON_SOURCE_GLOBS })).filter(
        (file) => (statSync(path.join(root, file), { throwIfNoEntry: false })?.mtimeMs ?? 0) > time,
      ),
  });
  const paginator = createPaginator();
  for (const event of ["end", "close"]) process.stdin.once(event, stop);
  process.stdout.once("error", stop);
  // The factory creates a separate server for each revision of the protocol that a client uses.
  const connection = serveStdio(
    () => {
      const server = new McpServer(
        { name: "tla-conformance", version: packageVersion() },
        { instructions: INSTRUCTIONS },
      );
      registerTools(server, tools.all, {
        handleRequest,
        paginator,
        writesFiles: options.outDir !== undefined,
      });
      return server;
    },
    { transport: new StdioServerTransport(process.stdin, output) },
  );
  if (!signal.aborted) await once(signal, "abort");
  await connection.close();
  await workers.close();
  restoreStdout();
  await removeTemporary(tempDirectory);
};

const INSTRUCTIONS =
  "Checks that an implementation conforms to its TLA+ spec, using trace validation, linearizability checking and model-based testing. Start with the check tool. A divergence means a bug in the implementation, the spec or the instrumentation. Determine which one is wrong, and never weaken the spec just to make a check pass.";

interface ServerContext {
  readonly handleRequest: RequestHandler;
  readonly paginator: ReturnType<typeof createPaginator>;
  /** Whether the user has passed `--out-dir`, in which case tools write files that persist. */
  readonly writesFiles: boolean;
}

const registerTools = (
  server: McpServer,
  tools: readonly Tool[],
  { handleRequest, paginator, writesFiles }: ServerContext,
): void => {
  // Some clients show the model only the text and others only the structured data, so each must be complete.
  const toMcpResult = ({ text, data, isError = false }: ToolResponse) => {
    const page = paginator.firstPage(adaptToInstallation(text));
    return {
      content: [{ type: "text" as const, text: page.text }],
      structuredContent: { text: page.text, ...data, ...(page.rest !== undefined && { rest: page.rest }) },
      ...(isError && { isError }),
    };
  };
  for (const { name, description, input, runsProgram = false, handle } of tools)
    server.registerTool(
      name,
      {
        description,
        inputSchema: inputSchema(input),
        annotations: { readOnlyHint: !runsProgram && !writesFiles, openWorldHint: false },
      },
      async (args, { mcpReq: { signal, _meta, notify } }) => {
        let progressCount = 0;
        const progress = (message: string): void => {
          const progressToken = _meta?.progressToken;
          if (progressToken === undefined) return;
          progressCount += 1;
          const params = { progressToken, progress: progressCount, message };
          notify({ method: "notifications/progress", params }).catch(() => undefined);
        };
        return toMcpResult(await handleRequest({ name, args, handle }, { signal, progress }));
      },
    );
  server.registerTool(
    "rest",
    {
      description: "Returns the next part of a truncated response.",
      inputSchema: inputSchema(["number"]),
      annotations: { readOnlyHint: true, openWorldHint: false },
    },
    ({ number }) => {
      const text = paginator.getRemainder(number);
      return toMcpResult(
        text === undefined
          ? {
              text: `part ${number} does not exist or has expired: repeat the original call`,
              data: {},
              isError: true,
            }
          : { text, data: {} },
      );
    },
  );
};
