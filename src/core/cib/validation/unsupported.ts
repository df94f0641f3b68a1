/**
 * Pacemaker options that Quorate does not implement yet. They are refused, so that an administrator cannot rely on an
 * option that is silently ignored.
 */

import type { Primitive } from "../configuration.js";
import { possibleValues } from "../options/attribute-sets.js";

export type OptionScope = "property" | "resource-meta" | "operation" | "fence-device";

const UNSUPPORTED_META: ReadonlyMap<string, string> = new Map([
  ["remote-node", "guest nodes"],
  ["container", "resources inside another resource"],
]);

/** Returns the error message for an unsupported option. Undefined if it is supported. */
export function unsupportedReason(scope: OptionScope, name: string): string | undefined {
  const feature = scope === "resource-meta" ? UNSUPPORTED_META.get(name) : undefined;
  return feature && `${name} is not supported yet: Quorate has no ${feature}`;
}

/** Returns the message with which the readers refuse a bundle, because the configuration model cannot hold one. */
export function bundleRefusal(id: string): string {
  return `bundle ${id}: bundles are not supported; run the container with ocf:heartbeat:podman instead`;
}

/** Agents, units and init scripts of programs that get the membership from corosync's libraries, or locks from DLM. */
const COROSYNC_CLIENTS: readonly (readonly [type: RegExp, feature: string])[] = [
  [/^(controld|dlm|dlm_controld)$/, "DLM"],
  [/^(lvm2-)?lvmlock(d|s)$/, "lvmlockd"],
  [/^(clvmd?|lvm2-clvmd|cmirrord)$/, "clustered LVM"],
  [/^(o2cb|ocfs2)$/, "OCFS2"],
  [/^gfs2?$/, "GFS2"],
];

/** Returns the error message for a resource that cannot run without corosync. Undefined for all others. */
export function corosyncRefusal(id: string, definition: Pick<Primitive, "agent" | "params">): string | undefined {
  const feature = corosyncFeature(definition);
  return (
    feature &&
    `${id}: ${feature} cannot run under Quorate, because it needs corosync; remove the resource, or keep this cluster on Pacemaker`
  );
}

function corosyncFeature({ agent, params }: Pick<Primitive, "agent" | "params">): string | undefined {
  const matches = (name: string, pattern: RegExp) => possibleValues(params, name).some((value) => pattern.test(value));
  switch (agent.type) {
    case "Filesystem":
      if (matches("fstype", /^ocfs2$/i)) return "OCFS2";
      // gfs2(5): with lock_nolock, GFS2 is a local file system.
      return matches("fstype", /^gfs2?$/i) && !matches("options", /lockproto=lock_nolock/) ? "GFS2" : undefined;
    case "LVM-activate":
      if (matches("vg_access_mode", /^lvmlockd$/)) return "lvmlockd";
      return matches("vg_access_mode", /^clvmd$/) ? "clustered LVM" : undefined;
    default: {
      const type = agent.type.replace(/^.*\/|\.service$/g, "");
      return COROSYNC_CLIENTS.find(([pattern]) => pattern.test(type))?.[1];
    }
  }
}
