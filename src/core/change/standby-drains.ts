/** Predicts what the `--drain` of a standby does to the drains that are already running. */

import { DRAIN_DEADLINE_ATTRIBUTE, HELD_CONNECTIONS_ATTRIBUTE } from "../addresses/handover/settings.js";
import { standbyDrainMs } from "../cib/standby.js";
import type { Settings } from "../resources/scheduler/resolve/settings.js";
import type { Impact } from "./consequence.js";

/** Returns a consequence for each drain that a new limit ends before its deadline. */
export function limitedDrains(before: Settings, after: Settings): Impact {
  return after.nodes.flatMap(({ name: node, attributes }) => {
    const limitMs = standbyDrainMs(attributes);
    if (limitMs === standbyDrainMs(before.nodesByName.get(node)?.attributes ?? {})) return [];
    return after.primitives
      .filter(({ id }) => attributes[HELD_CONNECTIONS_ATTRIBUTE + id] !== undefined)
      .filter(({ id }) => 1000 * Number(attributes[DRAIN_DEADLINE_ATTRIBUTE + id]) > after.now + limitMs)
      .map(({ id }) => ({ kind: "limit-drain", resource: id, node, limitMs, severity: "expected" }) as const);
  });
}
