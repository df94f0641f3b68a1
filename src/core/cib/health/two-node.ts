/**
 * `two-node-mode=availability`: what each node tells the scheduler about the network of a leased
 * address. See docs/internals/two-node-availability.md.
 */

/**
 * Whether a node without its peer may have an address.
 *
 * - `probing`: not known yet.
 * - `free`: no other host answers for it.
 * - `in-use`: another host answers for it.
 * - `yielding`: the node must release it, so that the peer can take or keep it.
 */
export type AddressUse = "probing" | "free" | "in-use" | "yielding";

export type GatewayState = "reachable" | "unreachable";

export interface AddressFindings {
  /** Absent while the peer is present, and until the first probe has ended. */
  readonly use?: Exclude<AddressUse, "probing">;
  /** Absent if there is no gateway, and while its state is changing. */
  readonly gateway?: GatewayState;
  /**
   * The node has lost its link or started since it last heard its peer. A switch may block such a port for half a
   * minute, so the node may have taken the address only because it heard nobody.
   */
  readonly isReconnected?: boolean;
  /**
   * The address's interface has no carrier, is down, or is missing, so no probe can hear the peer. Absent while the
   * peer is present. It moves nothing.
   */
  readonly isLinkDown?: boolean;
}

/** One of two nodes that hold the same address. */
export interface Holder extends AddressFindings {
  /** The call id of its latest start of the address; -Infinity if a probe found the address. */
  readonly startCallId: number;
}

/**
 * Returns a negative number if the clients use `a`, positive if they use `b`, and 0 if that is unknown. A node that has
 * been without its gateway or its link had no clients. Otherwise they have followed the announcement of the later
 * start.
 */
export function compareHolders(a: Holder, b: Holder): number {
  const byGateway = Number(b.gateway === "reachable") - Number(a.gateway === "reachable");
  const byLink = Number(a.isReconnected === true) - Number(b.isReconnected === true);
  return byGateway || byLink || Number(b.startCallId > a.startCallId) - Number(a.startCallId > b.startCallId);
}
