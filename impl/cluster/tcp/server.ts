import type { Core, CoreTypes } from "../core.ts";
import { DurableMaximum } from "./durableFiles.ts";
import type { Membership } from "./handshake.ts";
import type { ServerLimits } from "./limits.ts";
import {
  createTcpNode,
  type NodeRequest,
  type NodeSetup,
  type NodeSink,
  type Ports,
  type TcpNode,
} from "./node.ts";
import { NodeFiles, type NodeStatus } from "./nodeFiles.ts";
import type { FileSystem, Platform } from "./platform.ts";

export interface ServerOptions extends Membership {
  readonly platform: Platform;
  readonly limits: ServerLimits;
  readonly port: number;
  readonly ports: Ports;
  readonly maxEvents: number;
  readonly seed: number;
}

/** What a process runs. If the sink throws, the process exits without sending the messages of the step. */
export interface NodeProgram<T extends CoreTypes> extends Pick<NodeSetup<T>, "disk" | "persist"> {
  readonly core: Core<T>;
  readonly sink: NodeSink<T>;
}

export interface Server<T extends CoreTypes> {
  readonly port: number;
  /** Takes the first step, and dials the peers. */
  readonly begin: () => void;
  /** Handles the requests in the working directory. */
  readonly poll: () => Omit<NodeStatus<T>, "pid">;
  readonly hasEnded: () => boolean;
}

/** The interval at which a process polls its server. */
export const POLL_INTERVAL_MS = 50;

/** The file in which a node counts its processes. */
export const INCARNATIONS_FILE = "incarnations";

/** The age at which a restarted process takes its first step, so that every welcome of its predecessor has expired. */
export const restartDelayMs = ({ welcomeTimeoutMs }: ServerLimits): number => 2 * welcomeTimeoutMs;

/** Counts a new process. It must have the age `minAgeMs` before its first step. */
export const countIncarnation = (
  files: FileSystem,
  limits: ServerLimits,
): { readonly incarnation: number; readonly minAgeMs: number } => {
  const starts = new DurableMaximum(INCARNATIONS_FILE, files);
  const incarnation = starts.value + 1;
  starts.raiseTo(incarnation);
  return { incarnation, minAgeMs: incarnation > 1 ? restartDelayMs(limits) : 0 };
};

/** Binds the port of one process, on a real or a virtual platform. */
export const openServer = async <T extends CoreTypes>(
  options: ServerOptions & Pick<NodeSetup, "incarnation">,
  { core, sink, ...storage }: NodeProgram<T>,
): Promise<Server<T>> => {
  const { self, nodes, ports, platform, incarnation } = options;
  // Each process has its own seed, so that their random waits differ.
  const seed = options.seed * 10_000 + nodes.indexOf(self) * 1000 + incarnation;
  const node = createTcpNode(core, { ...options, ...storage, seed, advertisedPort: ports[self] }, sink);
  const listening = await node.listen();
  if ("reason" in listening) throw new Error(`cannot listen on port ${options.port}: ${listening.reason}`);
  return {
    port: listening.port,
    begin: () => node.begin(ports),
    poll: createPoller(node, new NodeFiles<T>(".", platform.files), incarnation),
    hasEnded: node.hasEnded,
  };
};

const createPoller = <T extends CoreTypes>(
  node: TcpNode<T>,
  files: NodeFiles<T>,
  incarnation: number,
): Server<T>["poll"] => {
  const waiting: NodeRequest<T>[] = [];
  let refusals: NodeStatus<T>["refusals"] = { count: 0 };
  /** Returns false if the request must wait. */
  const submit = (request: NodeRequest<T>): boolean => {
    const admission = node.admit(request);
    if (admission === "later") return false;
    if (admission === "now") node.handleRequest(request);
    else refusals = { count: refusals.count + 1, last: admission.refusal };
    return true;
  };
  const submitWaiting = (): void => {
    while (waiting[0] !== undefined && submit(waiting[0])) waiting.shift();
  };
  return () => {
    submitWaiting();
    for (const request of files.readNewRequests()) {
      // A request that has overtaken the waiting ones may have made room for them.
      if (submit(request)) submitWaiting();
      else waiting.push(request);
    }
    return {
      incarnation,
      events: node.events(),
      state: node.state(),
      connected: node.connected(),
      rejections: node.rejections(),
      waitingRequests: waiting.length,
      refusals,
      hasEnded: node.hasEnded(),
    };
  };
};
