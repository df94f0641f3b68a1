/** Tells the user why a command waits while a node drains its connections. */
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type Drain, describeDrain, listDrains } from "../../status/drains.js";
import type { SessionServices } from "./session-services.js";

/** The drains on nodes where a stop is running, and so may be waiting for them. */
export function awaitedDrains(state: ClusterState): Drain[] {
  return listDrains(state).filter(({ node }) =>
    Object.values(state.status.nodes[node]?.operations ?? {}).some(
      ({ operation, outcome }) => operation === "stop" && outcome === "pending",
    ),
  );
}

/** Returns a function that prints each change of these drains. Call it with every state. */
export function drainReporter(session: Pick<SessionServices, "info">): (state: ClusterState) => void {
  const printed = new Map<string, string>();
  return (state) => {
    for (const drain of awaitedDrains(state)) {
      const [key, text] = [`${drain.node} ${drain.address}`, describeDrain(drain)];
      if (printed.get(key) !== text) session.info(text);
      if (!printed.has(key))
        session.info(`to close them sooner, run: crm resource param ${drain.address} set drain_timeout SECONDS`);
      printed.set(key, text);
    }
  };
}

/** Reports drains until the daemon exits or the session is closed. Never rejects. */
export async function followDrains(session: SessionServices): Promise<void> {
  const report = drainReporter(session);
  try {
    for await (const state of session.states()) report(state);
  } catch {
    // The connection ends with the daemon.
  }
}
