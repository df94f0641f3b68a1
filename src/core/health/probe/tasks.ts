/** The two halves of an address probe, as a host runs them: the holder inspects itself, and another node tries the ports. */
import type { AgentName } from "../../cib/configuration.js";
import type { CheckSettings } from "../../cib/health/check-settings.js";
import type { ProbedPort } from "../../cib/health/probe-results.js";
import type { Millis } from "../../model/duration.js";
import type { Name, ResourceId } from "../../model/names.js";
import type { PublicText } from "../../model/public-text.js";

export const PROBE_INTERVAL_MS: Millis = 3000;
export const ATTEMPT_TIMEOUT_MS: Millis = 2000;

/** A proxy or a unit behind an address. `resource` is its primitive, or the check that names the unit. */
export interface ProbedServer {
  readonly resource: ResourceId;
  readonly agent: AgentName;
}

export interface InspectionRequest {
  readonly service: ResourceId;
  readonly addresses: readonly Name[];
  /** The subset of `addresses` for which no other host may answer. */
  readonly exclusive: readonly Name[];
  readonly servers: readonly ProbedServer[];
  /** The ports whose listeners are wanted. */
  readonly ports: readonly number[];
  /** The other listeners of `servers` are wanted too. */
  readonly discovers: boolean;
  /** The holder is to find out whether it reaches other hosts in the networks of `addresses`. */
  readonly testsNetwork: boolean;
}

export interface Listener {
  /** One of the service's addresses, even if the socket is bound to a wildcard. */
  readonly address: Name;
  readonly port: number;
  /** Connections were waiting, and the server accepted none during the inspection. */
  readonly isStalled: boolean;
}

export interface Inspection {
  readonly service: ResourceId;
  readonly listeners: readonly Listener[];
  /** The UDP sockets on the requested `ports`, whichever program owns them. Absent if they are unknown. */
  readonly udpListeners?: readonly Omit<Listener, "isStalled">[] | undefined;
  readonly duplicates: readonly { readonly address: Name; readonly hardwareAddress: Name }[];
  /** The addresses in whose network the holder is not isolated. Empty without `testsNetwork`. */
  readonly connected: readonly Name[];
  /** `section` is `global` or `frontend NAME`. */
  readonly limits: readonly { readonly resource: ResourceId; readonly section: Name; readonly limit: number }[];
  /** Only of the backends that have had an error. */
  readonly replies: readonly ReplyCounts[];
}

/** The replies of a backend's servers since HAProxy has loaded its configuration: those with a 5xx status, and the others. */
export interface ReplyCounts {
  readonly resource: ResourceId;
  readonly backend: Name;
  readonly errors: number;
  readonly others: number;
}

export interface ServicePort extends ProbedPort {
  readonly service: ResourceId;
}

/** The method `check` has the check, aimed at the address. Without one, the port stays untried. */
export interface PortRequest extends ServicePort {
  readonly check?: Pick<CheckSettings, "target" | "timeoutMs"> | undefined;
}

/** `untried`: the attempt says nothing about the service, for example because this node has no route. */
export const ATTEMPT_OUTCOMES = ["passed", "failed", "untried"] as const;

export interface PortAttempt extends ServicePort {
  readonly outcome: (typeof ATTEMPT_OUTCOMES)[number];
  readonly reason: PublicText;
  /** The node that has tried reaches no host at all in the network of the address. */
  readonly isIsolated: boolean;
}
