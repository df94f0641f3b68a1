/** Names the start guards that stay on a machine that has left the cluster. Its daemon is stopped, so nobody can ask it. */
import { unitName } from "../../agents/systemd/unit-name.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import type { Configuration } from "../../core/cib/configuration.js";
import { exclusivePrimitives } from "../../core/cib/separate-primitives.js";
import type { NodeName } from "../../core/model/names.js";

/** src/daemon/executor/guard-files.ts writes these files. A running daemon would restore them. */
const REMOVE_GUARDS =
  "systemctl disable --now quorated; rm -f /etc/systemd/system/*.d/zz-quorate-guard.conf; systemctl daemon-reload";

export interface GuardedUnits {
  readonly current: readonly string[];
  /** The units whose guards have ended. A node that has been offline since then still has those. */
  readonly former: readonly string[];
}

export function guardedUnits(configuration: Configuration, history: readonly Configuration[]): GuardedUnits {
  const current = unitsOf(configuration);
  const former = new Set(history.flatMap((each) => [...unitsOf(each)])).difference(current);
  return { current: [...current].sort(), former: [...former].sort() };
}

/** Returns which units the removed machines refuse, and how to free them. Empty if no unit has had a guard. */
export function describeRemainingGuards(nodes: readonly NodeName[], { current, former }: GuardedUnits): string[] {
  if (current.length + former.length === 0) return [];
  const machines = nodes.join(", ");
  const refused = [
    ...(current.length > 0 ? [current.join(", ")] : []),
    ...(former.length > 0
      ? [`${former.join(", ")}, if the daemon there was stopped when the cluster released that`]
      : []),
  ];
  return [
    `start guards stay on ${machines}, where systemd refuses these units and their parts: ${refused.join("; also ")}`,
    "before you free them, make sure that they cannot use the cluster's disks and addresses",
    `to free them, remove the package there, or run there: ${REMOVE_GUARDS}`,
  ];
}

function unitsOf(configuration: Configuration): ReadonlySet<string> {
  const agents = [...exclusivePrimitives(configuration)].map(({ agent }) => agent).filter(mayBeUnit);
  return new Set(agents.flatMap(({ type }) => unitName(type) ?? []));
}
