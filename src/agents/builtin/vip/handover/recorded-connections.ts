/**
 * Lets the next holder reset this node's connections if they are not handed over. They are written to the handover
 * data, one `ADDRESS PORT CLIENT PORT` per line, which the daemon replicates to all nodes.
 *
 * One listing serves all resources of the node, and they share one limit. See docs/reference/limits.md.
 */
import { rmSync, writeFileSync } from "node:fs";
import { setImmediate as nextTurn } from "node:timers/promises";
import { MAX_OFFERED_CONNECTIONS } from "../../../../core/addresses/handover/offer.js";
import type { Address, Connection } from "../../../../core/addresses/handover/state.js";
import { append, sum } from "../../../../core/model/collections.js";
import type { Millis } from "../../../../core/model/duration.js";
import { errorSummary } from "../../../../core/model/invariant.js";
import { type AgentCall, readIfPresent } from "../../agent.js";
import { Network } from "../network.js";
import { scanConnectionsInThread } from "./connection-scan.js";
import { listConnections } from "./move-listings.js";
import { tickleClients } from "./tickles.js";

const INTERVAL_MS: Millis = 10_000;
/** Listing a large connection tracking table is slow, so the interval is at least this multiple of a round's CPU time. */
const PAUSE_FACTOR = 10;
/**
 * Heads the list of a stop, so that it differs from that of the last round. The daemon then sends it at once, while the
 * other may still be on its way.
 */
const FINAL_HEADING = "final";

type ConnectionsByAddress = Map<Address, Connection[]>;

interface Recording {
  /** The latest monitor. */
  call: AgentCall;
  addresses: readonly Address[];
  /** Whether a round has listed the addresses. Until then, an earlier list in the file is better than an empty one. */
  wasListed: boolean;
  /** The error of a round, which the next monitor logs. */
  error?: unknown;
}

/** Records the connections of all active resources in the background, in rounds. */
export class ConnectionRecorder {
  private readonly recordings = new Map<object, Recording>();
  private seen = new Set<Connection>();
  /** The number of connections that each address had in the last round. */
  private counts = new Map<Address, number>();
  private isScheduled = false;

  /** Includes the addresses in each round, until `forget` is called with the same `agent`. */
  watch(agent: object, call: AgentCall, addresses: readonly Address[]): void {
    if (!call.environment.QUORATE_HANDOVER_DATA) return;
    const recording = this.recordings.get(agent) ?? { call, addresses, wasListed: false };
    if (recording.error) call.log(`cannot record the connections: ${errorSummary(recording.error)}`);
    this.recordings.set(agent, Object.assign(recording, { call, addresses, error: undefined }));
    if (!this.isScheduled) this.schedule(INTERVAL_MS);
  }

  /**
   * Stops recording an agent's connections. From now on no round writes the agent's file, not even one that has begun.
   */
  forget(agent: object): void {
    this.recordings.delete(agent);
  }

  /** Records the connections that the previous round has also seen, since short ones end soon. */
  async runRound(): Promise<void> {
    this.forgetAbsent();
    const recordings = new Map(this.recordings);
    const lasting = await this.listLasting([...recordings.values()].flatMap(({ addresses }) => addresses));
    for (const [agent, recording] of recordings) {
      await nextTurn();
      if (this.recordings.get(agent) !== recording) continue;
      if (recording.wasListed) {
        write(recording.call, linesOf(lasting, recording.addresses));
        recording.call.publishHandoverData();
      }
      recording.wasListed = true;
    }
  }

  /**
   * Records the connections of any age, for a stop. Never rejects, because the addresses work without this data.
   *
   * Call after the addresses have been removed, so that the list is complete. This node must not reset the clients
   * itself: they would reconnect before the next holder answers, and then wait a second to repeat their SYN.
   */
  async recordAll(call: AgentCall, addresses: readonly Address[]): Promise<void> {
    if (!call.environment.QUORATE_HANDOVER_DATA) return;
    try {
      const expectedCount = sum(addresses.map((address) => this.counts.get(address) ?? 0));
      const connections = await listConnections(addresses, expectedCount);
      const lines = toLines(connections.slice(0, MAX_OFFERED_CONNECTIONS));
      if (!call.signal.aborted) write(call, lines && `${FINAL_HEADING}\n${lines}`);
    } catch (error) {
      call.log(`cannot record the connections: ${errorSummary(error)}`);
    }
  }

  /**
   * Stops the recordings whose addresses have all left this node. An unmanaged address can leave without a stop. This
   * node's empty list would then replace that of its holder.
   */
  private forgetAbsent(): void {
    const present = new Set(new Network().addresses.map(({ address }) => address));
    for (const [agent, { addresses }] of this.recordings)
      if (!addresses.some((address) => present.has(address))) this.forget(agent);
  }

  private async listLasting(addresses: readonly Address[]): Promise<ConnectionsByAddress> {
    const seen = new Set<Connection>();
    const counts = new Map<Address, number>();
    const lasting: ConnectionsByAddress = new Map();
    await scanConnectionsInThread(addresses, (address, connection) => {
      seen.add(connection);
      counts.set(address, (counts.get(address) ?? 0) + 1);
      if (this.seen.delete(connection)) append(lasting, address, connection);
    });
    this.seen = seen;
    this.counts = counts;
    return shareLimit(lasting, MAX_OFFERED_CONNECTIONS);
  }

  private schedule(delayMs: Millis): void {
    this.isScheduled = true;
    setTimeout(() => void this.runScheduledRound(), delayMs).unref();
  }

  private async runScheduledRound(): Promise<void> {
    const startedAt = performance.now();
    const cpuBefore = process.cpuUsage();
    await this.runRound().catch((error) => {
      for (const recording of this.recordings.values()) recording.error = error;
    });
    const { user, system } = process.cpuUsage(cpuBefore);
    const intervalMs = Math.max(INTERVAL_MS, (PAUSE_FACTOR * (user + system)) / 1000);
    this.isScheduled = false;
    if (this.recordings.size > 0) this.schedule(Math.max(0, startedAt + intervalMs - performance.now()));
    else this.seen.clear();
  }
}

export const RECORDER = new ConnectionRecorder();

/** Resets the connections that the previous holder has recorded, in the background. Never throws. */
export function resetRecordedClients(call: AgentCall): void {
  const file = call.environment.QUORATE_HANDOVER_DATA;
  if (!file) return;
  call.tryTo(`use the list of connections in ${file}`, () => {
    const text = readIfPresent(file);
    if (text === "") return;
    rmSync(file);
    tickleClients(eachLine(text));
  });
}

/** Returns at most `limit` connections. Only the longest lists are cut, so a busy address crowds out no other. */
function shareLimit(connections: ConnectionsByAddress, limit: number): ConnectionsByAddress {
  const shared: ConnectionsByAddress = new Map();
  let room = limit;
  for (const [address, list] of [...connections].sort(([, a], [, b]) => a.length - b.length)) {
    const kept = list.slice(0, Math.floor(room / (connections.size - shared.size)));
    shared.set(address, kept);
    room -= kept.length;
  }
  return shared;
}

function linesOf(connections: ConnectionsByAddress, addresses: readonly Address[]): string {
  return addresses.map((address) => toLines(connections.get(address) ?? [])).join("");
}

function toLines(connections: readonly Connection[]): string {
  return connections.length > 0 ? `${connections.join("\n")}\n` : "";
}

/**
 * Yields the lines that are not empty, one at a time. Splitting a long list at once would delay the starts of other
 * addresses.
 */
function* eachLine(text: string): Iterable<string> {
  for (const [line] of text.matchAll(/.+/g)) yield line;
}

function write({ environment }: AgentCall, text: string): void {
  writeFileSync(environment.QUORATE_HANDOVER_DATA ?? "", text, { mode: 0o600 });
}
