/** Tells the user why a command waits while a node drains its connections. */

import { shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type Drain, listDrains, summarizeDrains } from "../../status/resources/drains.js";
import type { SessionServices } from "./session-services.js";

/** Returns the drains on nodes where a stop is running, and so may be waiting for them. */
export function awaitedDrains(state: ClusterState): Drain[] {
  return listDrains(state).filter(({ node }) =>
    Object.values(state.status.nodes[node]?.operations ?? {}).some(
      ({ operation, outcome }) => operation === "stop" && outcome === "pending",
    ),
  );
}

/** Returns a function that prints each change of these drains. Call it with every state. */
export function drainReporter(session: Pick<SessionServices, "info">): (state: ClusterState) => void {
  let printed: readonly string[] = [];
  const advised = new Set<string>();
  return (state) => {
    const drains = awaitedDrains(state);
    const lines = summarizeDrains(drains);
    for (const line of lines) if (!printed.includes(line)) session.info(line);
    printed = lines;
    const [first, ...others] = drains.map(({ address }) => address).filter((address) => !advised.has(address));
    if (!first) return;
    const subject = others.length > 0 ? "RESOURCE" : first;
    session.info(`to close them sooner, run: crm resource param ${shellQuote(subject)} set drain_timeout SECONDS`);
    for (const { address } of drains) advised.add(address);
  };
}
