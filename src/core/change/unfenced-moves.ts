/**
 * A forecast assumes that fencing succeeds. While a lost node waits for it, a resource that needs fencing can stop, but
 * not start again.
 */

import { at } from "../model/collections.js";
import { shellQuote } from "../model/shell.js";
import { needsFencing, type Settings } from "../resources/scheduler/resolve/settings.js";
import type { Consequence, Impact } from "./consequence.js";

/**
 * Returns a danger for each of the `planned` moves and restarts that would wait for fencing. `pending` is what the cluster
 * would do without the change.
 */
export function movesAwaitingFencing(
  { resourcesById }: Settings,
  planned: readonly Consequence[],
  pending: readonly Consequence[],
): Impact {
  const [lost] = pending.flatMap((each) => (each.kind === "fence" ? each.node : []));
  if (lost === undefined) return [];
  const reason =
    `${lost} has not been fenced yet. Wait for that, or power it off and run ` +
    `\`crm node clearstate ${shellQuote(lost)}\``;
  return planned.flatMap((each): Impact => {
    if (each.kind !== "move" && each.kind !== "restart") return [];
    const primitive = resourcesById.get(each.resource);
    if (primitive?.kind !== "primitive" || !needsFencing(primitive)) return [];
    const node = at(each.kind === "move" ? each.to : each.nodes, 0);
    return [{ kind: "cannot-start", resource: each.resource, node, reason, severity: "dangerous" }];
  });
}
