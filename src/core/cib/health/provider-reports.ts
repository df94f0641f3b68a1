/** What each node knows about the addresses that a provider moves. See docs/internals/providers.md. */
import type { Name, NodeName, ResourceId } from "../../model/names.js";
import { getOwn } from "../../model/records.js";

/** Where the provider delivers an address. */
export type Owner =
  | { readonly kind: "node"; readonly node: NodeName }
  /** `outside`: the ids of all nodes are known, and none matches. `unidentified`: the server may be a node. */
  | { readonly kind: "outside"; readonly server: Name }
  | { readonly kind: "unidentified"; readonly server: Name }
  | { readonly kind: "nobody" };

/** The sighting with the highest `sequence` is the newest. The nodes' clocks may differ, so it is a counter. */
export interface Sighting {
  readonly owner: Owner;
  readonly sequence: number;
}

/** `untested`: the driver has neither `ready` nor `owner`. `reason` is the driver's text, and is not public. */
export type ProviderAccess =
  | { readonly kind: "works" }
  | { readonly kind: "untested" }
  | { readonly kind: "refused"; readonly reason: string }
  | { readonly kind: "unavailable"; readonly reason: string };

export type FailingAccess = Extract<ProviderAccess, { readonly reason: string }>;

/**
 * - `delivered`: the provider names this node. If the driver has no `owner`, the address probe has passed instead.
 * - `assumed`: there is no evidence either way.
 * - `waiting`: the provider has not switched to this node yet.
 */
export const DELIVERIES = ["delivered", "assumed", "waiting"] as const;
export type Delivery = (typeof DELIVERIES)[number];

export interface ProviderReport {
  /** Absent until the node's first call has ended. */
  readonly access?: ProviderAccess;
  /** The node's id at the provider. */
  readonly server?: Name;
  /** The newest sighting that the node knows, whichever node has made it. */
  readonly sighting?: Sighting;
  /** The driver has no `owner`. */
  readonly isBlind?: boolean;
  /** Present while the node has the address. */
  readonly delivery?: Delivery;
  /** The provider has not switched to this node in time. This outlasts the node's attempt for a while. */
  readonly isOverdue?: boolean;
  /** The holder's turn has run out, and its calls fail while those of another node do not. */
  readonly isCutOff?: boolean;
  /**
   * The node has asked for the address in vain, and another should try. The turns of one outage are numbered from 1, across
   * all nodes. Absent while the node has a new turn.
   */
  readonly lostTurn?: number;
  /** The node has had to take the address back so often that it has slowed down. */
  readonly isContested?: boolean;
}

/** By the id of the primitive. */
export type ProviderReports = Readonly<Record<ResourceId, ProviderReport>>;

interface Reporter {
  readonly conditions?: { readonly providers?: ProviderReports } | undefined;
}

export function providerReport(node: Reporter | undefined, resource: ResourceId): ProviderReport | undefined {
  return getOwn(node?.conditions?.providers, resource);
}

/** Returns the newest sighting of the address that any of the nodes has reported. */
export function newestSighting(nodes: readonly Reporter[], resource: ResourceId): Sighting | undefined {
  return nodes.map((node) => providerReport(node, resource)?.sighting).reduce(newerSighting, undefined);
}

/** Returns the newer of two sightings, or `b` if they are equal. All nodes break a tie in the same way. */
export function newerSighting(a: Sighting | undefined, b: Sighting | undefined): Sighting | undefined {
  if (!a || !b) return a ?? b;
  if (a.sequence !== b.sequence) return a.sequence > b.sequence ? a : b;
  // A node that names itself knows more than one that cannot identify it.
  const rank = ({ owner }: Sighting) =>
    owner.kind === "node" ? `0 ${owner.node}` : `1 ${owner.kind} ${"server" in owner ? owner.server : ""}`;
  return rank(a) < rank(b) ? a : b;
}

export function namesNode(sighting: Sighting | undefined, node: NodeName): boolean {
  return sighting?.owner.kind === "node" && sighting.owner.node === node;
}

/** Returns a phrase such as `lb1`, or `server 42 outside the cluster`. */
export function describeOwner(owner: Owner): string {
  switch (owner.kind) {
    case "node":
      return owner.node;
    case "outside":
      return `server ${owner.server} outside the cluster`;
    case "unidentified":
      return `server ${owner.server}`;
    case "nobody":
      return "no server";
  }
}

export function isFailing(access: ProviderAccess | undefined): access is FailingAccess {
  return access?.kind === "refused" || access?.kind === "unavailable";
}
