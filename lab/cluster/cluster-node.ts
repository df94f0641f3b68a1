/** Queries the daemon of a lab machine, however that daemon was installed and started. */
import { setTimeout as delay } from "node:timers/promises";
import { ClusterClient, NotConnected } from "../../src/client/cluster-client.js";
import type { JournalEntry } from "../../src/core/journal/entry.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { ClusterState, Request, Response } from "../../src/core/protocol/client-api.js";
import { type CommandResult, LabError } from "../common/command.js";
import type { Program } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";

export const RUN_DIRECTORY = "/run/quorate";
export const SOCKET = `${RUN_DIRECTORY}/quorated.sock`;
const RESPONSE_TIMEOUT_MS: Millis = 500;

export abstract class ClusterNode {
  constructor(readonly machine: Machine) {}

  get name(): string {
    return this.machine.name;
  }

  /** Runs a Quorate command on this node. */
  abstract command(program: Program, ...args: readonly string[]): Promise<CommandResult>;

  /** Returns the path of the daemon's socket from outside the machine. Throws LabError if the machine is off. */
  get socket(): string {
    return this.machine.pathInside(SOCKET);
  }

  /** Connects to the daemon's socket. Rejects with NotConnected, or throws LabError if the machine is off. */
  connect(): Promise<ClusterClient> {
    return ClusterClient.open({ socket: this.socket });
  }

  /** Returns the node's cluster state, or undefined if its daemon does not respond. The default timeout suits polling. */
  async state(timeoutMs?: Millis): Promise<ClusterState | undefined> {
    const response = await this.tryRequest({ kind: "get-state" }, timeoutMs);
    return response?.kind === "state" ? response.state : undefined;
  }

  /** Returns the journal entries since a wall-clock time, oldest first, or undefined if the daemon does not respond. */
  async journal(since = 0): Promise<readonly JournalEntry[] | undefined> {
    const response = await this.tryRequest({ kind: "get-journal", since });
    return response?.kind === "journal" ? response.entries : undefined;
  }

  private async tryRequest(request: Request, timeoutMs = RESPONSE_TIMEOUT_MS): Promise<Response | undefined> {
    if (!this.machine.powered) return undefined;
    try {
      const client = await this.connect();
      const response = client.request(request);
      return await Promise.race([response, delay(timeoutMs, undefined, { ref: false })]).finally(() => client.close());
    } catch (error) {
      if (error instanceof NotConnected || error instanceof LabError) return undefined;
      throw error;
    }
  }
}
