/** Tells the user why a command waits while a node drains its connections. */

import { hasStandby } from "../../core/cib/standby.js";
import { shellLine, shellQuote } from "../../core/model/shell.js";
import type { ClusterState } from "../../core/protocol/client-api.js";
import { type Drain, listDrains, summarizeDrains } from "../../status/resources/drains.js";
import { storedAttributes } from "./node-attributes.js";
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
    const fresh = drains.filter(({ node, address }) => !advised.has(`${node} ${address}`));
    for (const advice of adviseOnDrains(state, fresh)) session.info(advice);
    for (const { node, address } of fresh) advised.add(`${node} ${address}`);
  };
}

/** Returns the commands that end the drains sooner. */
function adviseOnDrains(state: ClusterState, drains: readonly Drain[]): string[] {
  const standbys = [...new Set(drains.map(({ node }) => node))].filter((node) => {
    const { permanent, transient } = storedAttributes(state, node);
    return hasStandby({ ...permanent, ...transient });
  });
  const advice = standbys.map((node) => {
    // Without `reboot`, the command would make the standby permanent.
    const lifetime = hasStandby(storedAttributes(state, node).permanent) ? [] : ["reboot"];
    return `to close them now, run: ${shellLine(["crm", "node", "standby", node, ...lifetime, "--drain", "0"])}`;
  });
  const [first, ...others] = new Set(drains.flatMap(({ node, address }) => (standbys.includes(node) ? [] : address)));
  if (!first) return advice;
  const subject = others.length > 0 ? "RESOURCE" : first;
  return [...advice, `to close them sooner, run: crm resource param ${shellQuote(subject)} set drain_timeout SECONDS`];
}
