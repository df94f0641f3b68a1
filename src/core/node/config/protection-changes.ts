/** Recognizes the changes that must be committed before any node acts on them (`Revision.pending`). */
import type { Configuration } from "../../cib/configuration.js";
import type { ScheduleInput } from "../../resources/scheduler/input.js";
import { resolve } from "../../resources/scheduler/resolve/resolve.js";
import { needsFencing, type PrimitiveSettings, type Settings } from "../../resources/scheduler/resolve/settings.js";

/**
 * Returns whether `configuration` weakens the protection of an existing resource, or begins its lease. In both cases a
 * node that alone has the change would disagree with the others on what proves a stop.
 */
export function changesProtection(input: ScheduleInput, configuration: Configuration): boolean {
  try {
    const before = resolve(input);
    const after = resolve({ ...input, configuration });
    if (before.primitives.some((each) => isAffected(each, after))) return true;
    return before.primitives.some(({ isExclusive }) => isExclusive) && relaxesOptions(before, after);
  } catch {
    // The scheduler does nothing with such a configuration, so the change may be the repair.
    return false;
  }
}

function relaxesOptions({ options: before }: Settings, { options: after }: Settings): boolean {
  const policy = after["no-quorum-policy"];
  if (policy !== before["no-quorum-policy"] && (policy === "ignore" || policy === "freeze")) return true;
  return (["startup-fencing", "enable-startup-probes"] as const).some((name) => before[name] && !after[name]);
}

function isAffected(before: PrimitiveSettings, { resourcesById }: Settings): boolean {
  const after = resourcesById.get(before.id);
  if (after?.kind !== "primitive") return before.requires === "lease";
  if ((before.requires === "lease") !== (after.requires === "lease")) return true;
  return before.isExclusive && needsFencing(before) && !needsFencing(after);
}
