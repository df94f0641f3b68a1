/** Which nodes must be unfenced (Pacemaker Explained, "Unfencing" and "Special node attributes"). */
import type { Values } from "../../cib/configuration.js";
import { computeDigest } from "../resolve/digest.js";
import type { NodeSettings, PrimitiveSettings } from "../resolve/settings.js";
import { publicDigest } from "./drift.js";
import { isAttributeSet } from "./nodes.js";
import type { ObservedInstance, Unfencing } from "./observation.js";

/** `instances`: those of the fence devices that provide unfencing. */
export function observeUnfencing(node: NodeSettings, instances: readonly ObservedInstance[]): Unfencing | undefined {
  const devices = [...new Set(instances.map(({ resource }) => resource))];
  const all = digestEntries(devices, node, computeDigest);
  const digests = { all: all.join(""), secure: digestEntries(devices, node, publicDigest).join("") };
  if (!isAttributeSet(node.attributes["#node-unfenced"])) return { cause: "never-unfenced", digests };
  // Entries of cloned devices may carry an instance number.
  const recorded = node.attributes["#digests-all"]?.replace(/:\d+:/g, ":");
  const changed = recorded
    ? all.some((entry) => !`,${recorded}`.includes(`,${entry}`))
    : instances.some(({ active }) => active.some((activity) => activity.node === node.index && activity.drift));
  return changed ? { cause: "device-changed", digests } : undefined;
}

function digestEntries(devices: readonly PrimitiveSettings[], node: NodeSettings, digest: (values: Values) => string) {
  return devices.map((device) => `${device.id}:${device.agent.type}:${digest(device.parametersOn(node))},`);
}
