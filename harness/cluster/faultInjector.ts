import { setTimeout as sleep } from "node:timers/promises";
import { linksAmong, type Link } from "../../traces/scenario/faults.ts";
import { HEALTHY } from "./flow.ts";
import type { ClusterNode } from "./options.ts";
import { AWAIT_MS, leaderRoles, type Action, type Step } from "./schedule.ts";
import type { RunContext, Servers } from "./servers.ts";
import { callWithin, describeErrorWithPlace, poll } from "./timeline.ts";

type Targets = ReadonlyMap<string, ClusterNode>;

const ROLE_INTERVAL_MS = 100;

export const HEAL: Step = { text: "heal (end of the run)", action: { kind: "healAll" } };

/** Executes the steps of a schedule. A step that cannot be executed adds a doubt to the timeline. */
export class FaultInjector {
  readonly #context: RunContext;
  readonly #servers: Servers;
  readonly #resumeTimers = new Map<ClusterNode, NodeJS.Timeout>();

  constructor(context: RunContext, servers: Servers) {
    this.#context = context;
    this.#servers = servers;
  }

  async execute({ text, action }: Step): Promise<void> {
    const { timeline, signal } = this.#context;
    signal.throwIfAborted();
    if (action.kind === "run") return sleep(action.ms, undefined, { signal });
    if (action.kind === "await") {
      const node = await poll(() => timeline.take(action.event) ?? null, { ms: action.ms, signal });
      if (node.ok) timeline.note(`${action.event} at ${node.value}`);
      else timeline.doubts.push(`the event ${action.event} did not occur within ${action.ms} ms`);
      return;
    }
    const targets = await this.#resolve([...new Set(namesIn(action))]);
    if (targets === undefined) return;
    const roles = [...targets].filter(([name, node]) => name !== node.name);
    timeline.note(
      `${text}${roles.length === 0 ? "" : ` (${roles.map(([name, node]) => `${name} = ${node.name}`).join(", ")})`}`,
    );
    timeline.forgetEvents();
    if (action.kind !== "healAll") timeline.beginFault();
    const startedAt = performance.now();
    if ("node" in action && action.kind !== "isolate" && action.kind !== "delay")
      await this.#changeNode(action, targets);
    else await this.#changeLinks(action, targets);
    if (action.kind === "healAll") timeline.endFaults();
    // A step of the user may have its effect long before it returns.
    else if (action.kind !== "heal" && action.kind !== "resume")
      timeline.ignoreOperationsBefore(action.kind === "custom" ? startedAt : performance.now());
  }

  close(): void {
    for (const timer of this.#resumeTimers.values()) clearTimeout(timer);
  }

  async #changeLinks(action: Action, targets: Targets): Promise<void> {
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
      await network.call("change", named, { isCut: action.kind === "cut" });
    else if (action.kind === "isolate") await network.call("change", around(action.node), { isCut: true });
    else if (action.kind === "delay")
      await network.call("change", action.link ? named : around(action.node), { delay: action.range });
    else if (action.kind === "disconnect") await network.call("disconnect", resolve(action.link));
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
