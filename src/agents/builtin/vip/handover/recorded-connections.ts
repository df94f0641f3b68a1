/**
 * Lets the next holder reset this node's connections if they are not handed over. They are written to the handover
 * data, one `ADDRESS PORT CLIENT PORT` per line, which the daemon replicates to all nodes.
 */
import { rmSync, writeFileSync } from "node:fs";
import type { Address, Connection } from "../../../../core/handover/state.js";
import type { Millis } from "../../../../core/model/duration.js";
import { errorSummary, unlessThrown } from "../../../../core/model/invariant.js";
import { type AgentCall, readIfPresent } from "../../agent.js";
import { listSockets, listTranslated, tickleClients } from "./sockets.js";

const INTERVAL_MS: Millis = 10_000;
/** Listing a large connection tracking table is slow, so the interval is at least this multiple of that time. */
const PAUSE_FACTOR = 50;
const MAX_LASTING = 2000;

export class RecordedConnections {
  private last: { readonly nextAt: Millis; readonly seen: ReadonlySet<Connection> } | undefined;

  /** Runs at most every 10 s. Records only connections that were also seen the last time, since short ones end soon. */
  recordLasting(call: AgentCall, addresses: readonly Address[]): void {
    const { last } = this;
    if (last && performance.now() < last.nextAt) return;
    withDataFile(call, (file) => {
      const startedAt = performance.now();
      const connections = listRecordable(addresses);
      const intervalMs = Math.max(INTERVAL_MS, PAUSE_FACTOR * (performance.now() - startedAt));
      this.last = { nextAt: startedAt + intervalMs, seen: new Set(connections) };
      write(file, connections.filter((each) => last?.seen.has(each)).slice(0, MAX_LASTING));
    });
  }

  /**
   * Call after the addresses have been removed, so that the list is complete. This node must not reset the clients
   * itself: they would reconnect before the next holder answers, and then wait a second to repeat their SYN.
   */
  recordAll(call: AgentCall, addresses: readonly Address[]): void {
    withDataFile(call, (file) => write(file, listRecordable(addresses)));
  }

  /** Resets the connections that the previous holder has recorded. */
  resetClients(call: AgentCall): void {
    withDataFile(call, (file) => {
      const text = readIfPresent(file);
      if (text === "") return;
      rmSync(file);
      tickleClients(text.split("\n"));
    });
  }

  forget(): void {
    this.last = undefined;
  }
}

/** Without the module nf_conntrack_netlink, the other connections are still worth recording. */
function listRecordable(addresses: readonly Address[]): Connection[] {
  return [...listSockets(addresses).connections, ...(unlessThrown(() => listTranslated(addresses)) ?? [])];
}

function write(file: string, connections: readonly Connection[]): void {
  writeFileSync(file, connections.map((each) => `${each}\n`).join(""), { mode: 0o600 });
}

/** The addresses work without this data, so an error never fails the action. */
function withDataFile(call: AgentCall, use: (file: string) => void): void {
  const file = call.environment.QUORATE_HANDOVER_DATA;
  try {
    if (file) use(file);
  } catch (error) {
    call.log(`cannot use the list of connections in ${file}: ${errorSummary(error)}`);
  }
}
