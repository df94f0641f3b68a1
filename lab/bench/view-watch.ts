/**
 * Records when each node installs each view, by watching every daemon's socket and reconnecting when needed. Times are
 * taken on arrival, so they are late by the latency of a local socket.
 */
import { setTimeout as delay } from "node:timers/promises";
import { type ClusterClient, NotConnected } from "../../src/client/cluster-client.js";
import type { Member, View } from "../../src/core/cluster/membership/view.js";
import { formatDuration, type Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import { formatViewId } from "../../src/core/model/view-id.js";
import type { LabNode } from "../cluster/node.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";

export interface Installation {
  readonly node: NodeName;
  /** On the monotonic clock. */
  readonly atMs: Millis;
  readonly view: string;
  readonly members: readonly Member[];
}

const RETRY_MS: Millis = 20;
const POLL_MS: Millis = 5;

export class ViewWatch {
  /** Every observed view installation, oldest first. */
  readonly installations: Installation[] = [];
  private readonly latestByNode = new Map<NodeName, Installation>();
  private readonly clients = new Map<NodeName, ClusterClient>();
  private readonly watchersDone: Promise<unknown>;
  private closed = false;

  constructor(private readonly nodes: readonly LabNode[]) {
    this.watchersDone = Promise.all(nodes.map((node) => this.watchNode(node)));
  }

  /** Returns the node's latest installation. */
  latest(node: NodeName): Installation | undefined {
    return this.latestByNode.get(node);
  }

  /** Returns true if all these nodes have installed the same view, and that view has no other members. */
  shareView(nodes: readonly NodeName[]): boolean {
    const views = new Set(nodes.map((node) => this.latest(node)?.view));
    return views.size === 1 && nodes.every((node) => this.latest(node)?.members.length === nodes.length);
  }

  /** Polls `condition`. On timeout, rejects with the current views. */
  async waitFor(label: string, condition: () => boolean, timeoutMs: Millis): Promise<void> {
    for (const deadline = monotonicMs() + timeoutMs; monotonicMs() < deadline; await delay(POLL_MS)) {
      if (condition()) return;
    }
    const views = this.nodes.map(({ name }) => `${name} ${this.latest(name)?.view ?? "none"}`);
    throw new LabError(
      `timed out after ${formatDuration(timeoutMs)} waiting for: ${label}; last views: ${views.join(", ")}`,
    );
  }

  waitForAll(timeoutMs: Millis): Promise<void> {
    const names = this.nodes.map((node) => node.name);
    return this.waitFor("all nodes in one view", () => this.shareView(names), timeoutMs);
  }

  async close(): Promise<void> {
    this.closed = true;
    for (const client of this.clients.values()) client.close();
    await this.watchersDone;
  }

  private async watchNode(node: LabNode): Promise<void> {
    while (!this.closed) {
      try {
        await this.readFrom(node, await node.connect());
      } catch (error) {
        if (!(error instanceof NotConnected || error instanceof LabError)) throw error;
        await delay(RETRY_MS);
      }
    }
  }

  private async readFrom({ name }: LabNode, client: ClusterClient): Promise<void> {
    this.clients.set(name, client);
    for await (const { view } of client.watch()) {
      if (this.closed) return client.close();
      if (view) this.record(name, view);
    }
  }

  private record(node: NodeName, { id, members }: View): void {
    const view = formatViewId(id);
    if (this.latestByNode.get(node)?.view === view) return;
    const installation = { node, atMs: monotonicMs(), view, members };
    this.latestByNode.set(node, installation);
    this.installations.push(installation);
  }
}
