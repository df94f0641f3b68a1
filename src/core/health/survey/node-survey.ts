/** A host's observations for the comparison of standbys. See docs/internals/service-health.md. */
import type { Name, ResourceId } from "../../model/names.js";
import type { Endpoint, Offer, SurveyRequest } from "./survey.js";

/** Services that have the same servers share one survey. */
export interface ServiceGroup extends Pick<SurveyRequest, "servers" | "addresses"> {
  readonly services: readonly ResourceId[];
}

export interface NodeSurveyRequest {
  readonly groups: readonly ServiceGroup[];
  /** Every virtual address, with its parameter `nic` on this node, if it has one. */
  readonly addresses: readonly {
    readonly address: Name;
    readonly nic?: Name | undefined;
    /** A provider delivers the address, so its interface is that of its network, or of the default route. */
    readonly isRouted?: boolean;
  }[];
  /** Repeats the requests to the sites. Otherwise they are sent only if a proxy has loaded its files since the last ones. */
  readonly isThorough: boolean;
  /** The ports of this node's virtual addresses at which to watch for new clients. The survey then takes longer. */
  readonly watched: readonly Endpoint[];
}

/** The interface that virtual addresses of one family have on this node, or would get. */
export interface SurveyedInterface {
  readonly addresses: readonly Name[];
  /** The node's own address there, which is neither virtual nor link-local. */
  readonly ownAddress?: Name;
  /** The TCP ports at which any program listens for connections to `ownAddress`. */
  readonly ownPorts: readonly number[];
  /** On any interface, in this family. A route that exists only because of a virtual address does not count. */
  readonly hasDefaultRoute: boolean;
}

export interface NodeSurvey {
  /** A group that could not be surveyed is left out. */
  readonly groups: readonly { readonly services: readonly ResourceId[]; readonly offer: Offer }[];
  /** An address without an interface is left out. */
  readonly interfaces: readonly SurveyedInterface[];
  /** The public cloud that the firmware names, such as `Hetzner`. */
  readonly cloud?: Name;
  /** The watched ports that are known to have accepted no connection from another host during the survey. */
  readonly idle: readonly Endpoint[];
  /** The watched ports that are known to have answered another host during the survey. The probing node counts as such a host. */
  readonly answering: readonly Endpoint[];
}

/** Asks for a SYN to each of these ports of another node's own address. Without ports, only the route is looked up. */
export interface FirewallTest {
  readonly address: Name;
  readonly ports: readonly number[];
}

/** A port that is in none of the lists could not be tried. */
export interface FirewallResult {
  readonly address: Name;
  /** The route to the address has a gateway. */
  readonly isRouted: boolean;
  /** The node that has sent the packets reaches no host at all in that network. */
  readonly isIsolated: boolean;
  readonly accepted: readonly number[];
  /** Answered with a reset. */
  readonly refused: readonly number[];
  /** Silence, or an ICMP error. */
  readonly unanswered: readonly number[];
}
