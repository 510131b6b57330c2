import { setTimeout as sleep } from "node:timers/promises";
import { linksAmong, type Link } from "../../traces/scenario/faults.ts";
import { describeEffect, NO_TRAFFIC, type FaultEvidence, type Traffic } from "./evidence.ts";
import { HEALTHY } from "./flow.ts";
import type { ClusterNode } from "./options.ts";
import { AWAIT_MS, leaderRoles, type Action, type Step } from "./schedule.ts";
import type { RunContext, Servers } from "./servers.ts";
import { callWithin, describeErrorWithPlace, poll, type TimelineEntry } from "./timeline.ts";

type Targets = ReadonlyMap<string, ClusterNode>;

interface InjectedFault extends Pick<FaultEvidence, "step" | "kind" | "programs"> {
  readonly entry: TimelineEntry;
}

const ROLE_INTERVAL_MS = 100;

const FAULT_KINDS: Partial<Record<Action["kind"], FaultEvidence["kind"]>> = {
  cut: "cut",
  isolate: "cut",
  delay: "delay",
  disconnect: "disconnect",
  pause: "pause",
  crash: "kill",
  stop: "kill",
  restart: "kill",
  custom: "custom",
};

export const HEAL: Step = { text: "heal (end of the run)", action: { kind: "healAll" } };

/** Executes the steps of a schedule. A step that cannot be executed adds a doubt to the timeline. */
export class FaultInjector {
  readonly #context: RunContext;
  readonly #servers: Servers;
  readonly #resumeTimers = new Map<ClusterNode, NodeJS.Timeout>();
  /** The network knows each fault by its index. */
  readonly #faults: InjectedFault[] = [];

  constructor(context: RunContext, servers: Servers) {
    this.#context = context;
    this.#servers = servers;
  }

  async execute({ text, action }: Step): Promise<void> {
    const { network, timeline, signal } = this.#context;
    signal.throwIfAborted();
    if (action.kind === "run") return sleep(action.ms, undefined, { signal });
    if (action.kind === "await") {
      const node = await poll(() => timeline.take(action.event) ?? null, { ms: action.ms, signal });
      if (node.ok) timeline.note(`${action.event} at ${node.value}`);
      else timeline.doubts.push(`the event ${action.event} did not occur within ${action.ms} ms`);
      // The event may say that a port is open.
      return network.call("synchronize");
    }
    const targets = await this.#resolve([...new Set(namesIn(action))]);
    if (targets === undefined) return;
    const roles = [...targets].filter(([name, node]) => name !== node.name);
    const entry = timeline.note(
      `${text}${roles.length === 0 ? "" : ` (${roles.map(([name, node]) => `${name} = ${node.name}`).join(", ")})`}`,
    );
    timeline.forgetEvents();
    if (action.kind !== "healAll") timeline.beginFault();
    const fault = this.#register(entry, { text, action }, targets);
    const startedAt = performance.now();
    if ("node" in action && action.kind !== "isolate" && action.kind !== "delay")
      await this.#changeNode(action, targets);
    else await this.#changeLinks(action, targets, fault);
    if (action.kind === "healAll") timeline.endFaults();
    // A step of the user may have its effect long before it returns.
    else if (action.kind !== "heal" && action.kind !== "resume")
      timeline.ignoreOperationsBefore(action.kind === "custom" ? startedAt : performance.now());
  }

  /** Returns the evidence for each fault, given its traffic, and adds it to the timeline. Call it once. */
  conclude(traffic: ReadonlyMap<number, Traffic>): readonly FaultEvidence[] {
    return this.#faults.map(({ entry, ...fault }, index) => {
      const touched = traffic.get(index) ?? NO_TRAFFIC;
      const hadEffect =
        fault.kind === "custom" ? null : touched.connections + touched.datagrams + fault.programs > 0;
      const evidence = { ...fault, at: entry.at, ...touched, hadEffect };
      if (hadEffect !== null) entry.text += `: ${describeEffect(evidence)}`;
      return evidence;
    });
  }

  close(): void {
    for (const timer of this.#resumeTimers.values()) clearTimeout(timer);
  }

  /** Returns the number of the fault that a step injects, or undefined if the step only repairs. */
  #register(entry: TimelineEntry, { text, action }: Step, targets: Targets): number | undefined {
    const node = "node" in action ? targets.get(action.node ?? "") : undefined;
    const running = node === undefined ? 0 : this.#servers.programsOf(node).liveCount;
    const isRepair =
      (action.kind === "restart" && running === 0) || (action.kind === "delay" && action.range.max === 0);
    const kind = FAULT_KINDS[action.kind];
    if (kind === undefined || isRepair) return undefined;
    const programs = kind === "pause" || kind === "kill" ? running : 0;
    return this.#faults.push({ step: text, kind, programs, entry }) - 1;
  }

  async #changeLinks(action: Action, targets: Targets, fault: number | undefined): Promise<void> {
    const { network, settings } = this.#context;
    const nameOf = (name: string): string => targets.get(name)?.name ?? name;
    const resolve = ({ from, to }: Link): Link => ({ from: nameOf(from), to: nameOf(to) });
    const around = (node: string | undefined): readonly Link[] =>
      linksAmong(settings.nodes).filter(
        ({ from, to }) => node === undefined || [from, to].includes(nameOf(node)),
      );
    const named = linksIn(action).map(resolve);
    if (named.some(({ from, to }) => from === to))
      this.#context.timeline.doubts.push("both ends of a link in the schedule were the same node");
    else if (action.kind === "cut" || action.kind === "heal")
      await network.call("change", named, { isCut: action.kind === "cut" }, fault);
    else if (action.kind === "isolate")
      await network.call("change", around(action.node), { isCut: true }, fault);
    else if (action.kind === "delay")
      await network.call("change", action.link ? named : around(action.node), { delay: action.range }, fault);
    else if (action.kind === "disconnect") await network.call("disconnect", resolve(action.link), fault);
    else {
      await network.call("change", around(undefined), HEALTHY);
      for (const node of this.#servers.nodes)
        if (this.#servers.programsOf(node).isRunning) this.#resume(node);
        else await this.#servers.start(node);
    }
  }

  async #changeNode(action: Extract<Action, { node: string }>, targets: Targets): Promise<void> {
    const { settings, timeline, signal } = this.#context;
    const node = targets.get(action.node);
    if (node === undefined) return;
    const programs = this.#servers.programsOf(node);
    if (action.kind === "custom") {
      const call = (): unknown => settings.steps[action.verb]?.(node, this.#servers.nodes, action.args);
      await callWithin(settings.stepTimeout, signal, call).catch((error: unknown) =>
        timeline.doubts.push(`the step ${action.verb} failed: ${describeErrorWithPlace(error)}`),
      );
      return;
    }
    clearTimeout(this.#resumeTimers.get(node));
    if (action.kind === "resume") this.#resume(node);
    if (action.kind === "crash" || action.kind === "restart") await this.#servers.kill(node);
    if (action.kind === "stop") await this.#servers.stop(node);
    if (action.kind === "restart") await this.#servers.start(node);
    if (action.kind !== "pause") return;
    programs.signal("SIGSTOP");
    const resume = (): void => {
      timeline.note(`resume ${node.name}`);
      this.#resume(node);
    };
    if (action.forMs !== undefined) this.#resumeTimers.set(node, setTimeout(resume, action.forMs));
  }

  #resume(node: ClusterNode): void {
    clearTimeout(this.#resumeTimers.get(node));
    this.#servers.programsOf(node).signal("SIGCONT");
  }

  /** Finds the node of each name, and waits while a role is vacant. All followers refer to the same leader. */
  async #resolve(names: readonly string[]): Promise<Targets | undefined> {
    const { settings, timeline, signal } = this.#context;
    const found = new Map<string, ClusterNode>();
    const roles = leaderRoles(settings);
    const targets = new Map<string, ClusterNode>();
    for (const name of names) {
      const isFollower =
        roles.indexOf(name) > 0 && !settings.nodes.includes(name) && !Object.hasOwn(settings.roles, name);
      const role = isFollower ? "leader" : name;
      const holder = await poll(() => found.get(role) ?? this.#find(role), {
        ms: AWAIT_MS,
        signal,
        interval: ROLE_INTERVAL_MS,
      });
      if (!holder.ok) {
        timeline.doubts.push(`no node had the role ${role} within ${AWAIT_MS} ms${holder.reason}`);
        return undefined;
      }
      found.set(role, holder.value);
      const followers = this.#servers.nodes.filter((node) => node !== holder.value);
      targets.set(name, (isFollower ? followers[roles.indexOf(name) - 1] : undefined) ?? holder.value);
    }
    return targets;
  }

  async #find(role: string): Promise<ClusterNode | null> {
    const { settings, timeline, signal } = this.#context;
    const { nodes } = this.#servers;
    const named = (name: string | undefined): ClusterNode | null =>
      nodes.find((node) => node.name === name) ?? null;
    if (settings.nodes.includes(role)) return named(role);
    if (!Object.hasOwn(settings.roles, role))
      return named(timeline.nodeOf(role) ?? (role === "leader" ? timeline.nodeOf("elected") : undefined));
    const holder = await callWithin(settings.timeout, signal, () => settings.roles[role]?.(nodes));
    return named(typeof holder === "string" ? holder : holder?.name);
  }
}

const linksIn = (action: Action): readonly Link[] => {
  if ("links" in action) return action.links;
  return "link" in action && action.link !== undefined ? [action.link] : [];
};

const namesIn = (action: Action): readonly string[] => [
  ...("node" in action && action.node !== undefined ? [action.node] : []),
  ...linksIn(action).flatMap(({ from, to }) => [from, to]),
];
