import type { CoreTypes, NodeId } from "../cluster/core.ts";
import { SERVER_LIMITS } from "../cluster/tcp/limits.ts";
import type { NodeStatus } from "../cluster/tcp/nodeFiles.ts";
import { restartDelayMs } from "../cluster/tcp/server.ts";
import { see } from "../cluster/virtual/violations.ts";

type Incarnation = Pick<NodeStatus<CoreTypes>, "incarnation">;

/** Allows for the rounding of timers. */
const TOLERANCE_MS = 10;

/** Checks how real processes start. A cluster nearly always recovers from these bugs, so no run would show them. */
export class RestartMonitor {
  readonly violations: string[] = [];
  readonly #restarts = new Map<NodeId, Incarnation & { readonly at: number }>();

  /** Call this before a process is started, with the last status of its predecessor. */
  noteStart(node: NodeId, predecessor: Incarnation | undefined, now: number): void {
    if (predecessor === undefined) this.#restarts.delete(node);
    else this.#restarts.set(node, { incarnation: predecessor.incarnation, at: now });
  }

  /** A status shows that the process has taken its first step. A busy machine can only make it seem older. */
  noteStatus(node: NodeId, { incarnation }: Incarnation, now: number): void {
    const restart = this.#restarts.get(node);
    if (restart === undefined) return;
    this.#restarts.delete(node);
    const report = (violation: string): void =>
      void this.violations.push(see(`${node} ${violation}`, "cluster/tcp/nodeProcess.ts"));
    if (incarnation <= restart.incarnation)
      report(`restarts as incarnation ${incarnation} after ${restart.incarnation}`);
    const [ageMs, expectedMs] = [Math.ceil(now - restart.at), restartDelayMs(SERVER_LIMITS)];
    if (ageMs < expectedMs - TOLERANCE_MS)
      report(`takes its first step within ${ageMs} ms of its restart, expected at least ${expectedMs} ms`);
  }
}
