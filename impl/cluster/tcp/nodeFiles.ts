import path from "node:path";
import type { CoreTypes, NodeId } from "../core.ts";
import type { RejectionCounts } from "./channel.ts";
import { readOrEmpty, temporaryName } from "./durableFiles.ts";
import type { NodeRequest } from "./node.ts";
import { type FileSystem, realPlatform } from "./platform.ts";

export interface NodeStatus<T extends CoreTypes> {
  readonly pid: number;
  readonly incarnation: number;
  /** The number of steps that this process has recorded. */
  readonly events: number;
  readonly state: T["state"];
  /** The connected peers, sorted. */
  readonly connected: readonly NodeId[];
  readonly rejections: RejectionCounts;
  /** The number of requests that wait until the core has room. */
  readonly waitingRequests: number;
  /** The number of requests that exceeded a limit, and the reason for the last one. */
  readonly refusals: { readonly count: number; readonly last?: string };
  /** Whether the core has requested an exit. The process is then idle until it is restarted. */
  readonly hasEnded: boolean;
}

/**
 * The files through which an operator configures, controls and observes a node. Unlike a socket, they also work
 * while the process is paused.
 */
export class NodeFiles<T extends CoreTypes> {
  readonly #config: string;
  readonly #requests: string;
  readonly #status: string;
  readonly #files: FileSystem;
  #requestsOffset = 0;

  constructor(directory: string, files: FileSystem = realPlatform.files) {
    this.#files = files;
    this.#config = path.join(directory, "config.json");
    this.#requests = path.join(directory, "requests.ndjson");
    this.#status = path.join(directory, "status.json");
  }

  /** Prepares for a new process, which must not see the requests to its predecessor. */
  reset(config: object): void {
    this.#files.writeFileSync(this.#config, JSON.stringify(config));
    for (const file of [this.#requests, this.#status]) this.#files.rmSync(file, { force: true });
  }

  readConfig(): unknown {
    return JSON.parse(this.#files.readFileSync(this.#config).toString());
  }

  addRequest(request: NodeRequest<T>): void {
    this.#files.appendFileSync(this.#requests, `${JSON.stringify(request)}\n`);
  }

  /** Returns the requests whose lines have been completed since the last call. */
  readNewRequests(): readonly NodeRequest<T>[] {
    const bytes = readOrEmpty(this.#files, this.#requests);
    const end = bytes.lastIndexOf("\n") + 1;
    const lines = bytes.toString("utf8", this.#requestsOffset, end).split("\n").slice(0, -1);
    this.#requestsOffset = end;
    return lines.map((line) => JSON.parse(line) as NodeRequest<T>);
  }

  /** Replaces the status atomically. It is not synced, because no later process reads it. */
  writeStatus(status: NodeStatus<T>): void {
    this.#files.writeFileSync(temporaryName(this.#status), JSON.stringify(status));
    this.#files.renameSync(temporaryName(this.#status), this.#status);
  }

  /** Returns the latest status, or undefined if the process has not taken its first step. */
  readStatus(): NodeStatus<T> | undefined {
    const text = readOrEmpty(this.#files, this.#status).toString();
    return text === "" ? undefined : (JSON.parse(text) as NodeStatus<T>);
  }
}
