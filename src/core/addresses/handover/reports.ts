/**
 * The flags that nodes exchange during a drain, through a node attribute. Each change costs a journal entry,
 * so the flags describe states and contain no packet counts.
 */
import type { ResourceId } from "../../model/names.js";
import { DRAIN_DEADLINE_ATTRIBUTE, HELD_CONNECTIONS_ATTRIBUTE } from "./settings.js";
import type { Address, DrainId } from "./state.js";

/** Returns the flag that says that the old holder has connections, and wants round `round` of the path verification. */
export const holdingFlag = (id: DrainId, round: number) => `hold:${id}:${round}`;
/** Returns the flag that says that the old holder has ended the drain. */
export const doneFlag = (id: DrainId) => `done:${id}`;
/** Returns the flag that says that the new holder forwards the connections. */
export const forwardingFlag = (id: DrainId) => `forward:${id}`;
/** Returns the flag that says that the new holder has forwarded packets since it learned of the round. */
export const sentFlag = (id: DrainId, round: number) => `sent:${id}:${round}`;
/**
 * Returns the flag that says that the new holder has reset the client's connections, which the old holder cannot see.
 */
export const resetFlag = (id: DrainId, client: Address) => `reset:${id}:${client}`;

/** The DC adds this to the old holder's own flags to end its drains, because the service has failed. */
export const FAILED_FLAG = "failed";

/** Returns the name of the node attribute that holds a node's flags for an address, separated by commas. */
export const reportAttribute = (resource: ResourceId) => `handover.${resource}`;

/**
 * Returns whether a change of a node attribute only reports how a drain proceeds. The scheduler needs to know that a drain
 * has begun or ended, and that `FAILED_FLAG` was overwritten.
 */
export function isDrainProgress(name: string, before: string | undefined, after: string | undefined): boolean {
  if (name.startsWith(reportAttribute(""))) return !before?.split(",").includes(FAILED_FLAG);
  if (name.startsWith(HELD_CONNECTIONS_ATTRIBUTE)) return before !== undefined && after !== undefined;
  return name.startsWith(DRAIN_DEADLINE_ATTRIBUTE);
}

export function reportedRound(flags: readonly string[], id: DrainId): number | undefined {
  const flag = flags.find((each) => each.startsWith(`hold:${id}:`));
  return flag === undefined ? undefined : Number(flag.split(":")[2]);
}

/** The prefix of the node attribute through which a drain, which is not an operation, writes to the journal. */
export const FALLBACK_ATTRIBUTE = "handover-fallback.";

export function fallbackMessage(reason: string): string {
  return `moved without connection handover (plain move): ${reason}`;
}

/** Returns the journal comment for a change of node attributes: empty, unless it reports fallbacks. */
export function fallbackComment(attributes: Readonly<Record<string, string>>): string {
  const fallbacks = Object.entries(attributes).filter(([name]) => name.startsWith(FALLBACK_ATTRIBUTE));
  return fallbacks.map(([, message]) => message).join("; ");
}
