import { randomBytes } from "node:crypto";
import { once } from "node:events";
import { createServer, type IncomingMessage, type ServerResponse } from "node:http";
import type { AddressInfo } from "node:net";
import * as Schema from "@effect/schema/Schema";
import type { Debugger } from "../debugger.ts";
import { failure, success, type Result } from "../../../traces/problem.ts";
import { isInside } from "../../common/files.ts";
import { errorToString } from "../../common/text.ts";
import { toTraceEdit } from "../changes.ts";
import { DebugRequest, type DebuggedTrace, type TraceList, type TraceSummary } from "../protocol.ts";
import { expandSavePath } from "../savePath.ts";

export interface DebugServer {
  /** The page's URL. It contains a token that other users of the machine cannot guess. */
  readonly url: string;
  readonly close: () => Promise<void>;
}

/** The maximum size of a request, which may contain many large states. */
const MAX_REQUEST_BYTES = 64 * 1024 * 1024;

/** Serves the debugger's page and handles its requests, on the loopback interface only. */
export const serveDebugger = async (debuggerSession: Debugger, page: string): Promise<DebugServer> => {
  const pagePath = `/${randomBytes(24).toString("hex")}/`;
  let host = "";
  const server = createServer((request, response) => {
    // Check Host and Origin, so that another site cannot reach this server through DNS rebinding.
    const { host: requestHost, origin = `http://${host}` } = request.headers;
    if (requestHost !== host || origin !== `http://${host}`)
      send(response, 403, "forbidden: unexpected Host or Origin header");
    else if (request.url !== pagePath) send(response, 404, "not found");
    else if (request.method === "GET") send(response, 200, page, "text/html; charset=utf-8");
    else if (request.method === "POST") void handlePost(request, response, debuggerSession);
    else send(response, 405, "method not allowed: use GET or POST");
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const close = async (): Promise<void> => {
    const closePromise = once(server.close(), "close");
    server.closeAllConnections();
    await closePromise;
  };
  return { url: `http://${host}${pagePath}`, close };
};

const handlePost = async (request: IncomingMessage, response: ServerResponse, debuggerSession: Debugger) => {
  try {
    const body = await readBody(request);
    if (body === null) send(response, 413, "request too large");
    else send(response, 200, JSON.stringify(await executeRequest(body, debuggerSession)), "application/json");
  } catch (error) {
    // This is an internal error. The page displays it, and the debugger keeps running.
    send(response, 500, errorToString(error));
  }
};

const readBody = async (request: IncomingMessage): Promise<string | null> => {
  const chunks: Buffer[] = [];
  let bytes = 0;
  for await (const chunk of request as AsyncIterable<Buffer>) {
    bytes += chunk.length;
    if (bytes > MAX_REQUEST_BYTES) return null;
    chunks.push(chunk);
  }
  return Buffer.concat(chunks).toString("utf8");
};

const send = (response: ServerResponse, status: number, text: string, type = "text/plain; charset=utf-8") => {
  response.writeHead(status, {
    "content-type": type,
    "cache-control": "no-store",
    "referrer-policy": "no-referrer",
    "x-content-type-options": "nosniff",
  });
  response.end(text);
};

const decodeRequest = Schema.decodeUnknownOption(Schema.fromJsonString(DebugRequest), {
  onExcessProperty: "error",
});

/**
 * Parses and executes a request. Fails with USE064 if the request is invalid, or with the debugger's own
 * problems.
 */
const executeRequest = async (text: string, debuggerSession: Debugger): Promise<Result<unknown>> => {
  const result = decodeRequest(text);
  if (result._tag === "None")
    return failure({
      code: "USE064",
      message: "the page sent a request that the debugger does not recognize",
    });
  const request = result.value;
  switch (request.kind) {
    case "states":
      return debuggerSession.states(request.at);
    case "steps":
      return debuggerSession.steps(request.state);
    case "evaluate":
      return debuggerSession.evaluate(request.state, request.expression);
    case "traces": {
      const { traces } = debuggerSession;
      const edit = request.trace === 0 ? undefined : traces[request.trace];
      return success({ traces: traces.map(summarize), edit } satisfies TraceList);
    }
    case "validate": {
      // The debugger rejects the edit of a trace that does not exist.
      const { events = [] } = debuggerSession.traces[request.trace] ?? {};
      const edit = toTraceEdit({ number: request.trace, events }, request.changes);
      return edit.ok ? toSummary(await debuggerSession.edit(edit.value)) : edit;
    }
    case "logs":
      return debuggerSession.nextEvents(request.state, request.at);
    case "first":
      return toSummary(await debuggerSession.takeFirst(request.at, request.index));
    case "save": {
      const file = expandSavePath(request.file);
      if (!file.ok) return file;
      // The page may only write inside the working directory.
      return isInside(process.cwd(), file.value)
        ? debuggerSession.save(request.trace, file.value)
        : failure({
            code: "USE063",
            message: `${JSON.stringify(file.value)} is outside the working directory`,
            repair: "Use a path inside the working directory, such as traces/mine.ndjson.",
          });
    }
  }
};

const summarize = ({ number, report: { verdict } }: DebuggedTrace): TraceSummary => ({ number, verdict });

const toSummary = (trace: Result<DebuggedTrace>): Result<TraceSummary> =>
  trace.ok ? success(summarize(trace.value)) : trace;
