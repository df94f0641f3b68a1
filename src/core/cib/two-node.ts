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
}
