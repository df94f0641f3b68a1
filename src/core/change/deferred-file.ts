/** Finds what maintenance still delays of a file that the cluster has stored already. */

import { type Configuration, primitivesOf } from "../cib/configuration.js";
import { withoutMaintenance } from "../cib/operating-state.js";
import { inputWithSecrets } from "../client/scheduler-input.js";
import type { ClusterState } from "../protocol/client-api.js";
import { currentView } from "../resources/scheduler/current.js";
import { describeSuspension } from "../resources/scheduler/suspension.js";
import type { Consequence } from "./consequence.js";
import { predictImpact } from "./predict.js";
import { adviseWhy, hasSuspension } from "./shortfalls.js";

/**
 * Returns the starts and new definitions of the file's resources that the end of maintenance would bring about. Maintenance
 * that the file itself declares does not count. `now` is in milliseconds since 1970. Throws like `predictImpact`.
 */
export function deferredOfFile(state: ClusterState, file: Configuration, now: number): Consequence[] {
  const view = currentView(inputWithSecrets(state, now));
  if (!hasSuspension(view)) return [];
  const declared = file.resources.flatMap(primitivesOf).map(({ id }) => id);
  const configuration = withoutMaintenance(state.revision.configuration, file);
  const impact = predictImpact(state, [{ kind: "replace-configuration", configuration, comment: "" }], [], now);
  return impact.flatMap((each): Consequence | [] => {
    if (!("resource" in each) || !declared.includes(each.resource)) return [];
    const { kind, resource } = each;
    if (kind === "restart" || kind === "reload") return { kind: "deferred-change", resource };
    if (kind !== "start") return [];
    const reason = describeSuspension(view, resource) ?? adviseWhy(view, resource);
    return { kind: "deferred-start", resource, reason };
  });
}
