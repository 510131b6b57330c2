import { randomUUID } from "node:crypto";
import { once } from "node:events";
import { writeFile } from "node:fs/promises";
import { createServer, type AddressInfo, type Socket } from "node:net";
import path from "node:path";
import { createInterface } from "node:readline";
import { failure, success, type Problem, type Result } from "../../../traces/problem.ts";
import type { LoadedSpec } from "../../spec/loadSpec.ts";
import type { TlcSession } from "../../tlc/job.ts";
import { problemsOfRun, runStage } from "../graph/tlcStage.ts";
import type { SimulationModule } from "./simulationModule.ts";

/** Thrown if TLC cannot generate a behaviour. */
export class GeneratorError extends Error {
  readonly problem: Problem;

  constructor(problem: Problem) {
    super(problem.message);
    this.problem = problem;
  }
}

/** A connection to SimulationServer.java. TLC's own output is not used, because the spec may print to it. */
export interface GeneratorConnection {
  /** Rejects with GeneratorError if TLC ends before it has responded. */
  readonly request: (text: string) => Promise<string>;
  readonly close: () => Promise<void>;
}

const TLC_ENDED: Problem = {
  code: "INC090",
  message: "TLC ended during the simulation",
  repair: "Run the command again. TLC's output is in the run directory.",
};

/** How long TLC may take to finish its current evaluation. A resident JVM survives unless it is killed. */
const CLOSE_GRACE_MS = 1000;

/** Starts TLC and waits until it connects. Fails if TLC rejects the model. */
export const connectGenerator = async (
  { settings, ...run }: SimulationModule & { readonly isLongRun: boolean },
  spec: LoadedSpec,
  session: TlcSession,
): Promise<Result<GeneratorConnection>> => {
  const listener = await listenForClient();
  const input = path.join(path.dirname(run.module), "Conf_Simulation.txt");
  const kill = new AbortController();
  const signal = AbortSignal.any([kill.signal, ...(session.signal ? [session.signal] : [])]);
  const ended = writeFile(input, `${listener.port} ${listener.token} ${settings}`, { mode: 0o600 })
    .then(() => runStage({ ...run, keepPrints: false }, spec, { ...session, signal }))
    .then(problemsOfRun);
  const socket = await Promise.race([listener.client, ended.then(() => null)]).finally(listener.close);
  if (socket === null) {
    const [first = TLC_ENDED, ...rest] = await ended;
    return failure(first, ...rest);
  }
  return success({
    request: createRequester(socket, ended),
    close: async () => {
      socket.end();
      const timer = setTimeout(() => kill.abort(), CLOSE_GRACE_MS);
      await ended.finally(() => clearTimeout(timer));
      socket.destroy();
    },
  });
};

/** Accepts one client on the loopback interface. Other local users can connect too, but lack the token. */
const listenForClient = async () => {
  const token = randomUUID();
  const strangers = new Set<Socket>();
  const server = createServer({ noDelay: true }).listen(0, "127.0.0.1");
  const client = new Promise<Socket>((resolve) => {
    server.on("connection", (socket) => {
      strangers.add(socket);
      // The end of TLC's process is reported instead.
      socket.on("error", () => undefined);
      socket.once("data", (greeting) => {
        if (String(greeting) === `${token}\n` && strangers.delete(socket)) resolve(socket);
      });
    });
  });
  await once(server, "listening");
  const close = (): void => {
    server.close();
    for (const socket of strangers) socket.destroy();
  };
  return { port: (server.address() as AddressInfo).port, token, client, close };
};

/** Matches responses to requests by the number at the start of each line. */
const createRequester = (
  socket: Socket,
  ended: Promise<readonly Problem[]>,
): GeneratorConnection["request"] => {
  const pending = new Map<number, (response: string | null) => void>();
  let [lastId, isClosed] = [0, false];
  const lines = createInterface({ input: socket }).on("error", () => undefined);
  lines.on("line", (line) => {
    // A line without its line break was cut off when TLC was killed.
    if (!socket.readableEnded) pending.get(Number.parseInt(line, 10))?.(line.slice(line.indexOf(" ")));
  });
  socket.on("close", () => {
    isClosed = true;
    for (const resolve of pending.values()) resolve(null);
  });
  return async (text) => {
    const id = (lastId += 1);
    socket.write(`${id} ${text}\n`);
    const response = isClosed
      ? null
      : await new Promise<string | null>((resolve) => pending.set(id, resolve));
    pending.delete(id);
    if (response !== null) return response;
    throw new GeneratorError({ ...((await ended)[0] ?? TLC_ENDED), code: TLC_ENDED.code });
  };
};
