import { once } from "node:events";
import { connect, createServer, type Socket } from "node:net";
import { text } from "node:stream/consumers";
import { parseExactJson } from "../../../traces/format/exactJson.ts";

// Vitest may start a worker for each test file, so its main process validates the traces of all of them.

/** The environment variable with the start of the names of a vitest project's files. */
export const PREFIX = "TLA_CONFORMANCE_PREFIX";

/** The extension of a file that tells the summary about a failure which no trace shows. */
export const UNRECORDED = ".unrecorded";

/** The extension of a file that tells the summary the path of a trace which belongs to no test. */
export const OWN_FILE = ".own-file";

/** The environment variable with the path of the main process's socket or named pipe. */
export const CHANNEL = "TLA_CONFORMANCE_CHANNEL";

export const PLUGIN_NAME = "tla-conformance";

/** What the plugin offers to its global setup. */
export interface PluginApi {
  readonly reportUnvalidated: (projects: readonly string[]) => Promise<void>;
}

const PASSED = "passed";

/** The files of a test, by their base names. Each has the `seq` of the events that each call site recorded. */
export type TestFiles = Record<string, Record<string, number[]>>;

/** Asks for the verdict on the files of a test. Returns the failure, if there is one. */
export const requestVerdict = async (address: string, files: TestFiles): Promise<string | undefined> => {
  const socket = connect(address);
  socket.write(`${JSON.stringify(files)}\n`);
  const response = await text(socket);
  return response === PASSED ? undefined : response || "tla-conformance ended without a verdict";
};

/** Answers requests one at a time. */
export const serveVerdicts = async (
  address: string,
  findFailure: (files: TestFiles) => Promise<string | undefined>,
): Promise<{ readonly close: () => Promise<void> }> => {
  let queue: Promise<unknown> = Promise.resolve();
  const validate = async (request: string) => findFailure(parseExactJson(request) as TestFiles);
  const respond = async (socket: Socket, request: string) =>
    socket.end((await validate(request).catch(String)) ?? PASSED);
  const server = createServer((socket) => {
    let request = "";
    // The worker may have been cancelled.
    socket.on("error", () => undefined);
    socket.setEncoding("utf8").on("data", (chunk) => {
      request += chunk.toString();
      if (request.endsWith("\n")) queue = queue.then(() => respond(socket, request));
    });
  });
  await once(server.listen(address), "listening");
  return {
    close: async () => {
      server.close();
      await queue;
    },
  };
};
