import type { CoreEvent, CoreTypes, NodeId, Tasks } from "../core.ts";

/** Counts the messages that a core has sent and received on its latest connection to each peer. */
export class MessageCounts {
  readonly byPeer = new Map<NodeId, { sent: number; received: number }>();

  noteStep(event: CoreEvent<CoreTypes>, { messages }: Tasks<CoreTypes>): void {
    if ("node" in event && event.kind === "nodeAvailable")
      this.byPeer.set(event.node, { sent: 0, received: 0 });
    for (const [peer, counts] of this.byPeer) {
      if ("from" in event && event.from === peer) counts.received++;
      for (const { to } of messages) if (to.kind === "all" || to.node === peer) counts.sent++;
    }
  }
}
