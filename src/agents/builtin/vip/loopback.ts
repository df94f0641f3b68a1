/** The addresses of `routed-vip` and `provider-vip`. They are on `lo`, and a router decides which node gets their packets. */
import { OcfRc } from "../../../core/model/ocf.js";
import { hostPrefix } from "../../../linux/inet.js";
import { type Link, LOOPBACK_INDEX } from "../../../linux/netlink/links.js";
import { awaitLease } from "../../lease-deadline.js";
import { type AgentCall, AgentFailure } from "../agent.js";
import { addAddresses, requireUsable } from "./addresses.js";
import { type Assignment, Network, type PresentAddress } from "./network.js";
import { readAddresses } from "./settings.js";

/** Returns the addresses of the parameter `ip`. Throws an AgentFailure if it is invalid. */
export function readHostAddresses(call: AgentCall): string[] {
  return readAddresses(call.parameter("ip"), "omit the prefix length");
}

export function assignToLoopback(addresses: readonly string[]): Assignment[] {
  const link = new Network().links.get(LOOPBACK_INDEX) as Link;
  return addresses.map((address) => ({ link, index: link.index, address, prefix: hostPrefix(address) }));
}

/**
 * Adds the addresses, and returns them as the kernel lists them. quorated renews a lease only after the start has
 * finished, so a start that takes time must call this again before their initial lifetime has passed.
 */
export async function addToLoopback(call: AgentCall, addresses: readonly string[]): Promise<PresentAddress[]> {
  const wanted = assignToLoopback(addresses);
  const isLeased = call.parameter("CRM_meta_requires") === "lease";
  call.signal.throwIfAborted();
  // The result is that of a lease that ends just after the start. A failure would ban this node.
  if (isLeased && !(await awaitLease(call)))
    throw new AgentFailure(OcfRc.ok, "the lease ended during the start, so the addresses were not kept");
  await addAddresses(wanted, { isLeased });
  const present = findOnLoopback(addresses);
  requireUsable(addresses, present, "lo");
  return present;
}

/** Returns those of the addresses that are on `lo`. A copy on another interface belongs to someone else. */
export function findOnLoopback(addresses: readonly string[]): PresentAddress[] {
  return new Network({ includesExpiring: true }).holders(addresses).filter(({ index }) => index === LOOPBACK_INDEX);
}

/** Returns the addresses as the kernel lists them. Throws "not running" if none is on `lo`, and an error if only some are. */
export function requireOnLoopback(addresses: readonly string[]): PresentAddress[] {
  const present = findOnLoopback(addresses);
  if (present.length === 0) throw new AgentFailure(OcfRc.notRunning);
  requireUsable(addresses, present, "lo");
  return present;
}
