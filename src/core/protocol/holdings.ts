/** The parts of a node's network that keepalived holds, as the node's kernel reports them (docs/internals/takeover.md). */
import type { Values } from "../cib/configuration.js";
import type { ResourceId } from "../model/names.js";

/** The parameters that the planned route resources have on the node. */
export type HoldingsQuery = Readonly<Record<ResourceId, Values>>;

export interface Holdings {
  /** keepalived has listed its state. Without that list, `addresses`, `interfaces` and `firewallTable` are unknown. */
  readonly isListed: boolean;
  /** `nic` is the real interface, even if the address is on a virtual one. */
  readonly addresses: readonly (HeldItem & {
    readonly address: string;
    readonly prefix: number;
    readonly nic: string;
  })[];
  /** keepalived's routes that no planned resource would add, and the node's own routes over `interfaces`. */
  readonly unplannedRoutes: readonly HeldItem[];
  readonly rules: readonly HeldItem[];
  /** The virtual interfaces that keepalived has created. */
  readonly interfaces: readonly string[];
  /** The name of keepalived's tables in nftables, if the kernel has one. */
  readonly firewallTable?: string | undefined;
  /** The planned route resources, by id. */
  readonly planned: Readonly<Record<ResourceId, PlannedRoute>>;
  /** The node's own routes with the destination of a planned route, in the words of `ip route`. */
  readonly ownRoutes: readonly string[];
}

interface PlannedRoute {
  readonly text: string;
  readonly isPresent: boolean;
  /** The gateway, unless the node or another planned route reaches it directly. A planned address may still do so. */
  readonly distantGateway?: string | undefined;
}

export interface HeldItem {
  /** In the words of `ip`. */
  readonly text: string;
  /** It is on one of `interfaces`, and so is deleted with it. */
  readonly isOnVirtualInterface?: boolean;
}

/** The things that a node removes once the resources have replaced a killed keepalived. */
export interface Leftovers extends Pick<Holdings, "interfaces" | "firewallTable"> {
  /** keepalived's copies of these routes. */
  readonly routes: HoldingsQuery;
}
