/** Why a node has ceased to provide a service, in the words that the log and the history share. */
import type { ServingEnd } from "./event.js";

export function describeServingEnd({ reason, resource }: Pick<ServingEnd, "reason" | "resource">): string {
  const texts = {
    stopped: `${resource} stopped`,
    failed: `${resource} failed`,
    "check-failed": `check ${resource} failed`,
    "lease-ended": `the lease of ${resource} ended`,
    "no-server": `all servers behind ${resource} are down`,
    disabled: `${resource} was disabled or deleted`,
  };
  return texts[reason];
}
