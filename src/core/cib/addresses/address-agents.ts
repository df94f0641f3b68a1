import { isRoutedAddress } from "../agent-traits.js";
import type { OperationSpec } from "../operations/operation-spec.js";

/** Why `vip` refuses the loopback interface. */
export const LOOPBACK_PROBLEM = "clients cannot reach an address on lo: omit nic, or use ocf:quorate:routed-vip";

/** Returns whether the resource no longer runs on the node after the operation has succeeded. */
export function releasesResource({ agent, operation }: Pick<OperationSpec, "agent" | "operation">): boolean {
  return operation === "stop" || (operation === "migrate_to" && !isRoutedAddress(agent));
}
