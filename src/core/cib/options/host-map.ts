/** Parses the `pcmk_host_list` and `pcmk_host_map` parameters of fence devices (pacemaker-fenced(7)). */
import type { NodeName } from "../../model/names.js";

/**
 * Returns the value for each node in a host map. Entries are separated by `;` or spaces: `lb1:1;lb2:2`. Several ports
 * of one node (`lb1:1,2`) stay one string.
 */
export function parseHostMap(text: string): ReadonlyMap<NodeName, string> {
  const entries = text.split(/[;\s]+/).flatMap((entry) => {
    const colon = entry.indexOf(":");
    return colon > 0 ? [[entry.slice(0, colon), entry.slice(colon + 1)] as const] : [];
  });
  return new Map(entries);
}

/** Returns the names in a host list, which are separated by commas, spaces or semicolons. */
export function parseHosts(text: string): readonly string[] {
  return text.split(/[\s,;]+/).filter((word) => word !== "");
}
