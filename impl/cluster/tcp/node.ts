import type { Admission, Core, CoreEvent, CoreStep, CoreTypes, NodeId } from "../core.ts";
import { drawInteger, type Prng, createPrng } from "../prng.ts";
import {
  type MessageFrame,
  type Channel,
  createRejectionCounter,
  type Hello,
  type RejectionCounts,
  type RejectionKind,
  type RejectionCounter,
  type Welcome,
} from "./channel.ts";
import { createDialer, type Dialer, isDialer, listen, type Membership, welcomeProof } from "./handshake.ts";
import type { ServerLimits } from "./limits.ts";
import type { Listener, Platform } from "./platform.ts";

/** A request that an operator can send to a process. */
export type NodeRequest<T extends CoreTypes = CoreTypes> = { readonly kind: "start" | "stop" } | T["request"];

/** The port at which each node can be reached. */
export type Ports = Readonly<Record<NodeId, number>>;

/** The core of one process, with its timers and connections. */
export interface TcpNode<T extends CoreTypes> {
  /** Binds the port and returns it, or returns the system error. No step is recorded yet. */
  readonly listen: () => Promise<{ readonly port: number } | { readonly reason: string }>;
  /** Calls start() as the first step, then dials the peers. */
  readonly begin: (ports: Ports) => void;
  readonly admit: (request: NodeRequest<T>) => Admission;
  readonly handleRequest: (request: NodeRequest<T>) => void;
  readonly close: () => void;
  /** Returns the core's state as it is reported in the status. */
  readonly state: () => T["state"];
  /** Returns the number of recorded steps. */
  readonly events: () => number;
  /** Returns the connected peers, sorted. */
  readonly connected: () => readonly NodeId[];
  readonly rejections: () => RejectionCounts;
  readonly hasEnded: () => boolean;
}

/** Creates a node that is not listening yet. */
export const createTcpNode = <T extends CoreTypes>(
  core: Core<T>,
  setup: NodeSetup<T>,
  sink: NodeSink<T>,
): TcpNode<T> => {
  const components = createComponents(core, setup, sink);
  const { stepper, connections, dialers, rejections } = components;
  let acceptor: Listener | undefined;
  return {
    listen: async () => {
      const onPeer = (channel: Channel<T>, hello: Hello): void => handleHello(components, channel, hello);
      const result = await listen({
        ...setup,
        decode: core.decode,
        countRejection: rejections.count,
        onPeer,
      });
      if ("reason" in result) return result;
      acceptor = result;
      return { port: result.port };
    },
    begin: (ports) => {
      stepper.handle({ kind: "start" });
      for (const [peer, port] of Object.entries(ports))
        if (isDialer(setup.self, peer)) dialers.set(peer, createPeerDialer(peer, port, components));
      for (const dialer of dialers.values()) dialer.dial();
    },
    admit: (request) => core.admit?.(stepper.state(), request) ?? "now",
    handleRequest: (request) => stepper.handle(request),
    close: () => {
      stepper.freeze();
      acceptor?.close();
      for (const dialer of dialers.values()) dialer.close();
      connections.close();
    },
    state: () => core.summary?.(stepper.state()) ?? stepper.state(),
    events: stepper.events,
    connected: connections.peers,
    rejections: rejections.counts,
    hasEnded: stepper.hasEnded,
  };
};

interface NodeComponents<T extends CoreTypes> {
  readonly core: Core<T>;
  readonly setup: NodeSetup<T>;
  readonly stepper: Stepper<T>;
  readonly connections: Connections<T>;
  readonly dialers: Map<NodeId, Dialer>;
  readonly rejections: RejectionCounter;
}

const createComponents = <T extends CoreTypes>(
  core: Core<T>,
  setup: NodeSetup<T>,
  sink: NodeSink<T>,
): NodeComponents<T> => {
  const rejections = createRejectionCounter();
  const connections = createConnections<T>({
    onMessage: ({ from, id, message }) =>
      stepper.handle({ kind: "message", from, message }, { received: id }),
    onEnd: (peer) => handleDisconnect(components, peer),
  });
  const stepper: Stepper<T> = createStepper({ core, setup, sink, connections });
  const components: NodeComponents<T> = {
    core,
    setup,
    stepper,
    connections,
    dialers: new Map<NodeId, Dialer>(),
    rejections,
  };
  return components;
};

const createPeerDialer = <T extends CoreTypes>(
  peer: NodeId,
  port: number,
  components: NodeComponents<T>,
): Dialer =>
  createDialer<T>({
    ...components.setup,
    peer,
    decode: components.core.decode,
    port,
    helloId: components.stepper.latestId,
    isFrozen: components.stepper.isFrozen,
    countRejection: components.rejections.count,
    onPeer: (channel, welcome) => handleWelcome(components, channel, welcome),
  });

/** Handles the loss of a connection at this endpoint. */
const handleDisconnect = <T extends CoreTypes>(
  { stepper, dialers }: NodeComponents<T>,
  peer: NodeId,
): void => {
  if (stepper.isFrozen()) return;
  stepper.handle({ kind: "nodeUnavailable", node: peer });
  dialers.get(peer)?.dial();
};

/**
 * Handles a welcome. The acceptor's endpoint is already connected, and the dialer's endpoint connects now.
 */
const handleWelcome = <T extends CoreTypes>(
  { stepper, connections }: NodeComponents<T>,
  channel: Channel<T>,
  { from, id }: Welcome,
): void => {
  if (stepper.isFrozen()) {
    channel.close();
    return;
  }
  connections.add(from, channel);
  stepper.handle({ kind: "nodeAvailable", node: from }, { received: id });
};

/** Handles a hello. The acceptor's endpoint connects first, and the welcome confirms it. */
const handleHello = <T extends CoreTypes>(
  components: NodeComponents<T>,
  channel: Channel<T>,
  hello: Hello,
): void => {
  const { from, id: received } = hello;
  const { setup, stepper, connections } = components;
  if (stepper.isFrozen() || stepper.events() === 0) {
    channel.close();
    return;
  }
  // A peer that dials has lost its old connection, even if this endpoint has not detected that yet.
  if (connections.has(from)) {
    connections.drop(from);
    handleDisconnect(components, from);
  }
  connections.add(from, channel);
  const sendWelcome = (): void => {
    const fields = {
      from: setup.self,
      to: from,
      id: stepper.latestId(),
      sentAt: setup.platform.machineTime(),
    };
    channel.send({ kind: "welcome", proof: welcomeProof(setup.token, fields, hello), ...fields });
  };
  stepper.handle({ kind: "nodeAvailable", node: from }, { received, beforeSend: sendWelcome });
};

/** The configuration that a process receives before it starts. */
export interface NodeSetup<T extends CoreTypes = CoreTypes> extends Membership {
  /** The incarnation of the node, starting at 1. */
  readonly incarnation: number;
  /** The node's configuration and the data that its earlier processes persisted. */
  readonly disk: T["disk"];
  /** Writes a step to the disk. It is called after the step is recorded, and before its messages are sent. */
  readonly persist?: ((state: T["state"]) => void) | undefined;
  readonly platform: Platform;
  readonly limits: ServerLimits;
  readonly seed: number;
  /** The port to listen on, or 0 for any free port. */
  readonly port: number;
  /** The port that peers dial, if it is not `port`. */
  readonly advertisedPort?: number | undefined;
  /** After this many steps, the process keeps running but stops recording and sending. */
  readonly maxEvents: number;
}

/** One observed step of a process. It covers only local information: the node's state and its connections. */
export interface NodeTransition<T extends CoreTypes = CoreTypes> {
  readonly action: T["action"];
  /** The state after the step. */
  readonly state: T["state"];
  /** The connected peers after the step, sorted. */
  readonly connected: readonly NodeId[];
  /** The id of the sender's step, if a message, hello or welcome triggered this step. */
  readonly received?: string;
  /** The wall-clock time in milliseconds, for display only. */
  readonly at: number;
}

/**
 * Records a step and returns its id, which is attached to the frames that the process sends next. Returns ""
 * if nothing is being recorded. The step must have been handed to the operating system on return, because its
 * messages are sent next.
 */
export type NodeSink<T extends CoreTypes> = (transition: NodeTransition<T>) => string;

/** Additional context for handling an event. */
interface EventContext {
  readonly received?: string;
  /** Runs after the step is recorded and before its messages are sent. */
  readonly beforeSend?: () => void;
}

/** Drives the core of a process: handles events and timers, records steps and sends their messages. */
interface Stepper<T extends CoreTypes> {
  readonly handle: (event: CoreEvent<T>, context?: EventContext) => void;
  /** Makes the stepper ignore all further events. */
  readonly freeze: () => void;
  readonly isFrozen: () => boolean;
  /** Returns whether the core has requested that its process exit. */
  readonly hasEnded: () => boolean;
  readonly state: () => T["state"];
  /** Returns the number of recorded steps. */
  readonly events: () => number;
  /** Returns the id of the last recorded step. */
  readonly latestId: () => string;
}

interface StepperOptions<T extends CoreTypes> {
  readonly core: Core<T>;
  readonly setup: NodeSetup<T>;
  readonly sink: NodeSink<T>;
  readonly connections: Pick<Connections<T>, "peers" | "send">;
}

/** Creates a stepper whose core has not started yet. */
const createStepper = <T extends CoreTypes>(options: StepperOptions<T>): Stepper<T> => {
  const { core, setup, sink, connections } = options;
  const { self, nodes, disk, platform } = setup;
  let state = core.create({ self, nodes, peers: [] }, disk);
  let events = 0;
  let latestId = "";
  let frozen = false;
  let ended = false;
  const isFrozen = (): boolean => frozen;
  const freeze = (): void => {
    frozen = true;
    timers.cancelAll();
  };
  const record = ({ action }: CoreStep<T>, received: string | undefined): void => {
    if (action === null) return;
    events++;
    latestId = sink({ action, state, connected: connections.peers(), received, at: Date.now() });
  };
  /** Steps the core, then cancels timers, records and persists the step, arms timers and sends messages, in that order. */
  const handle = (event: CoreEvent<T>, { received, beforeSend }: EventContext = {}): void => {
    if (isFrozen()) return;
    const result = core.step(state, { event, now: platform.now() });
    const tasks = core.tasks(result.output);
    state = result.state;
    for (const timer of tasks.cancelledTimers) timers.cancel(timer);
    record(result, received);
    // If recording failed, the process is frozen and the step must have no visible effect.
    if (isFrozen()) return;
    setup.persist?.(state);
    for (const timer of tasks.timers) timers.arm(timer);
    beforeSend?.();
    for (const { to, message } of tasks.messages)
      for (const peer of connections.peers())
        if (to.kind === "all" || peer === to.node)
          connections.send(peer, { kind: "message", from: self, id: latestId, message });
    if (tasks.exits === true) ended = true;
    if (ended || events >= setup.maxEvents) freeze();
  };
  const onTimer = (timer: T["timer"]): void => handle({ kind: "timer", timer });
  const timers = createNodeTimers({ core, disk, platform, random: createPrng(setup.seed), onTimer });
  return {
    handle,
    freeze,
    isFrozen,
    hasEnded: () => ended,
    state: () => state,
    events: () => events,
    latestId: () => latestId,
  };
};

interface NodeTimersOptions<T extends CoreTypes> {
  readonly core: Core<T>;
  readonly disk: T["disk"];
  readonly platform: Platform;
  readonly random: Prng;
  readonly onTimer: (timer: T["timer"]) => void;
}

/** The timers of a core. Arming a timer that is already armed reschedules it. */
interface NodeTimers<T extends CoreTypes> {
  readonly arm: (timer: T["timer"]) => void;
  readonly cancel: (timer: T["timer"]) => void;
  readonly cancelAll: () => void;
}

/** Creates the timers of one process, none of which is armed. */
const createNodeTimers = <T extends CoreTypes>(options: NodeTimersOptions<T>): NodeTimers<T> => {
  const { core, disk, platform, onTimer } = options;
  const cancellers = new Map<T["timer"], () => void>();
  let random = options.random;
  const arm = (timer: T["timer"]): void => {
    const { delay, isRecurring } = core.timer(timer, disk);
    const delayMs = drawInteger(random, delay);
    random = delayMs.random;
    cancellers.get(timer)?.();
    const fire = (): void => {
      cancellers.delete(timer);
      // A recurring timer is re-armed before the core runs, because the core may cancel it.
      if (isRecurring) arm(timer);
      onTimer(timer);
    };
    cancellers.set(timer, platform.setTimer(fire, delayMs.value));
  };
  return {
    arm,
    cancel: (timer) => {
      cancellers.get(timer)?.();
      cancellers.delete(timer);
    },
    cancelAll: () => {
      for (const cancel of cancellers.values()) cancel();
      cancellers.clear();
    },
  };
};

interface ConnectionsOptions<T extends CoreTypes> {
  readonly onMessage: (frame: MessageFrame<T>) => void;
  /** Called when a connection ends other than through `drop` or `close`. */
  readonly onEnd: (peer: NodeId) => void;
}

/** The open connections of a process, at most one per peer. */
interface Connections<T extends CoreTypes> {
  /** Returns the connected peers, sorted. */
  readonly peers: () => readonly NodeId[];
  readonly has: (peer: NodeId) => boolean;
  /** Takes ownership of a channel. The peer must not already have one. */
  readonly add: (peer: NodeId, channel: Channel<T>) => void;
  /** Closes a peer's connection without calling `onEnd`. */
  readonly drop: (peer: NodeId) => void;
  readonly send: (peer: NodeId, frame: MessageFrame<T>) => void;
  readonly close: () => void;
}

/** Creates an empty set of connections. */
const createConnections = <T extends CoreTypes>({
  onMessage,
  onEnd,
}: ConnectionsOptions<T>): Connections<T> => {
  const channels = new Map<NodeId, Channel<T>>();
  const drop = (peer: NodeId): void => {
    channels.get(peer)?.close();
    channels.delete(peer);
  };
  const end = (peer: NodeId): void => {
    channels.delete(peer);
    onEnd(peer);
  };
  const reject = (peer: NodeId, kind: RejectionKind): void => {
    channels.get(peer)?.reject(kind);
    end(peer);
  };
  return {
    peers: () => [...channels.keys()].sort(),
    has: (peer) => channels.has(peer),
    add: (peer, channel) => {
      if (channels.has(peer)) throw new Error(`already connected to ${peer}`);
      channels.set(peer, channel);
      channel.listen({
        onClosed: () => end(peer),
        onFrame: (frame) => {
          if (frame.kind !== "message") reject(peer, "unexpected");
          else if (frame.from !== peer) reject(peer, "wrongNode");
          else onMessage(frame);
        },
      });
    },
    drop,
    send: (peer, frame) => channels.get(peer)?.send(frame),
    close: () => {
      for (const peer of channels.keys()) drop(peer);
    },
  };
};
