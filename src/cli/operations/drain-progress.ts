/** Tells the user why a command waits while a node drains its connections. */

import { hasStandby, standbyDrainMs } from "../../core/cib/standby.js";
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

/** Prints each change of these drains. Call it with every state. */
export function reportDrains(session: Pick<SessionServices, "infoOnce">, state: ClusterState): void {
  // A node needs a moment to apply a new `--drain`, and reports the former deadline until then.
  const drains = awaitedDrains(state).filter(
    ({ node, deadline }) => deadline <= Date.now() + standbyDrainMs(storedAttributes(state, node).effective),
  );
  for (const line of [...summarizeDrains(drains), ...adviseOnDrains(state, drains)]) session.infoOnce(line);
}

/** Returns the commands that end the drains sooner. */
function adviseOnDrains(state: ClusterState, drains: readonly Drain[]): string[] {
  const nodes = [...new Set(drains.map(({ node }) => node))];
  const standbys = nodes.filter((node) => hasStandby(storedAttributes(state, node).effective));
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
