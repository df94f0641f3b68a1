/** A survey is the host's look at the servers on its own node. It needs no service address, so it works on a standby. */

import type { PortProtocol } from "../../cib/files/canary-report.js";
import type { Backend } from "../../cib/health/backend-states.js";
import { formatClientPort } from "../../cib/health/client-ports.js";
import type { Name, ResourceId } from "../../model/names.js";
import { pick } from "../../model/records.js";
import type { Inspection, ProbedServer } from "../probe/tasks.js";

/** A port of a service address. */
export interface Endpoint {
  readonly address: Name;
  readonly port: number;
}

export interface SurveyedListener extends Endpoint {
  /** All its sockets are bound to this address, and none to a wildcard. */
  readonly isBoundToAddress?: boolean;
}

export interface Site extends Endpoint {
  /** The name that the client asks for. Without it, the client names the address. */
  readonly host?: Name;
}

export interface HttpEndpoint extends Site {
  readonly scheme: "http" | "https";
}

export interface SurveyedAddress {
  readonly address: Name;
  /** With these, the other ports of the address are of no interest. */
  readonly ports?: readonly number[] | undefined;
  /** The ports of a program that is not among the servers, and whose processes are therefore unknown. */
  readonly foreignPorts?: readonly number[];
}

export interface SurveyRequest {
  readonly servers: readonly ProbedServer[];
  readonly addresses: readonly SurveyedAddress[];
  /**
   * - `none`: nothing is sent to a site.
   * - `loaded`: the sites are requested as in the comparison of standbys.
   * - `Repeats`: they are requested for a comparison with another moment of this node, and the upstream servers are tried.
   */
  readonly requests: "none" | "loaded" | Repeats;
}

/** What an earlier survey has asked for. It is asked for again, in addition to the sites that are configured now. */
export interface Repeats {
  readonly roots: readonly (HttpEndpoint & Partial<Pick<SurveyedReply, "grade">>)[];
  readonly handshakes: readonly Site[];
}

export const NO_REPEATS: Repeats = { roots: [], handshakes: [] };

/**
 * From the best to the worst. `rejected`: a 4xx status. `failed`: a 5xx status, or a timeout.
 * `broken`: a reply that is not HTTP, or a redirect that leads nowhere.
 */
export const REPLY_GRADES = ["served", "rejected", "failed", "broken"] as const;

export interface SurveyedReply extends HttpEndpoint {
  readonly grade: (typeof REPLY_GRADES)[number];
  /** Absent without a complete reply. */
  readonly status?: number | undefined;
  /** For example `HTTP status 503`. */
  readonly description: string;
}

/** The certificate that a TLS handshake with the endpoint shows. `host` is the name that was asked for, if any. */
export interface SurveyedCertificate extends Site {
  /** The DNS names and addresses for which it is valid, in lower case. A name may begin with `*.`. */
  readonly names: readonly Name[];
  /** Both in milliseconds since 1970. */
  readonly validFrom: number;
  readonly validTo: number;
  readonly isSelfSigned: boolean;
  /** The distinguished name of the authority that has signed it. */
  readonly issuer: string;
  /** The server also sends the issuer's certificate, and that is not a root, which clients would have anyway. */
  readonly hasChain: boolean;
}

/**
 * Those of a `Backend`, and two more. `untested`: its servers count as up, but none has passed its check yet.
 * `serverless`: it has no server.
 */
export const BACKEND_STATES = ["up", "backup-only", "empty", "disabled", "untested", "serverless"] as const;

/** The backends to which no frontend sends clients. Rules read the state of a `helper`, as with `nbsrv`. */
export const UNUSED_KINDS = ["helper", "idle"] as const;
export type UnusedKind = (typeof UNUSED_KINDS)[number];

export interface SurveyedBackend extends Pick<Backend, "resource" | "backend"> {
  readonly state: (typeof BACKEND_STATES)[number];
  /** Absent if the backend may get clients. */
  readonly unused?: UnusedKind | undefined;
  /** Why one of its servers is down. */
  readonly detail?: string | undefined;
}

/** The HTTP replies of a frontend since its configuration was loaded. */
export interface FrontendReplies {
  readonly resource: ResourceId;
  readonly frontend: Name;
  readonly total: number;
  /** The requests that a rule of the proxy has denied. */
  readonly denied: number;
  /** The other replies with a 4xx status. */
  readonly rejected: number;
  /** The replies with a 5xx status. */
  readonly failed: number;
}

/** A node that has more sites reports those that sort first. */
export const MAX_HOSTS = 1000;

/** The ports, sites and backends of a node. This part of a survey can be compared between two moments, and between two nodes. */
export interface Offer {
  /** TCP sockets on a service address or a wildcard. Those on the node's own address do not count. */
  readonly listeners: readonly SurveyedListener[];
  /** The same for UDP. */
  readonly udpListeners: readonly SurveyedListener[];
  /** The names of sites in the servers' configurations and pattern files. */
  readonly hosts: readonly Name[];
  /** Omits the endpoints that this node cannot reach. */
  readonly replies: readonly SurveyedReply[];
  /** The proxies that have told the host about their backends and frontends. */
  readonly reporting: readonly ResourceId[];
  readonly backends: readonly SurveyedBackend[];
  readonly certificates: readonly SurveyedCertificate[];
}

/** A backend to which a port may pass its clients. One of nginx has no name. */
export interface PortRoute {
  readonly backend: Name;
  /** The frontend or the backend expects HTTP. */
  readonly isHttp: boolean;
  /** A rule selects it for some of the clients. */
  readonly isConditional: boolean;
}

/** What the configuration says about a listener. */
export interface SurveyedPort extends SurveyedListener {
  readonly protocol: PortProtocol;
  /** The paths that have rules of their own, as written: prefixes, suffixes or regular expressions. */
  readonly paths: readonly { readonly path: string; readonly host?: Name | undefined }[];
  /** The patterns for the names of sites, such as `*.example.com`. They cannot be requested. */
  readonly hostPatterns: readonly string[];
  /** A rule that may apply to it compares the address of the client. */
  readonly filtersClients?: boolean;
  /** A client may have to begin with a header of the PROXY protocol. */
  readonly expectsProxyProtocol?: boolean;
  /** Omits the backends whose mode the configuration does not tell. */
  readonly routes?: readonly PortRoute[];
  /** The frontends of HAProxy that bind it. */
  readonly frontends?: readonly Name[];
}

/** A backend to which the proxy sends clients, although it has no usable server and gives no answer of its own. */
export interface DeadEnd extends Pick<Backend, "resource" | "backend"> {
  /** The number of rules and map entries that lead to it. */
  readonly routes: number;
}

/** A server to which a proxy passes clients. */
export interface Upstream extends Pick<Backend, "resource" | "backend"> {
  /** `HOST:PORT`. */
  readonly endpoint: string;
  /** The result of a TCP handshake. `watched`: there was none, because the proxy checks the server or has disabled it. */
  readonly state: "open" | "closed" | "untried" | "watched";
}

export interface Survey extends Offer, Pick<Inspection, "limits"> {
  readonly frontends: readonly FrontendReplies[];
  /** Unlike the listeners, they include the ports that the stated ones exclude. */
  readonly ports: readonly SurveyedPort[];
  readonly upstreams: readonly Upstream[];
  /** Absent if the survey has not looked for them. */
  readonly deadEnds?: readonly DeadEnd[];
  /** The sites that have accepted a connection for a TLS handshake, but have shown no certificate. */
  readonly failedHandshakes: readonly Site[];
  /** A name that `hosts` lacks is certainly not a site. */
  readonly hasAllHosts: boolean;
}

export const EMPTY_SURVEY: Survey = {
  listeners: [],
  udpListeners: [],
  certificates: [],
  hosts: [],
  replies: [],
  reporting: [],
  backends: [],
  frontends: [],
  limits: [],
  ports: [],
  upstreams: [],
  failedHandshakes: [],
  hasAllHosts: false,
};

/** Returns the URL that a request to the endpoint asks for. */
export function urlOf({ scheme, host, address, port }: HttpEndpoint): string {
  return `${scheme}://${formatClientPort({ address: host ?? address, port })}/`;
}

/** A server error is nothing to protect, but a 404 may come from a server whose other pages work. */
export function canGetWorse({ grade }: SurveyedReply): boolean {
  return grade === "served" || grade === "rejected";
}

/** Returns the requests whose reply can get worse. They stay the same, because clients do not adapt to new files either. */
export function requestsToRepeat({ replies, certificates }: Survey): Repeats {
  return {
    roots: replies.filter(canGetWorse),
    handshakes: certificates.map((each) => pick(each, "address", "port", "host")),
  };
}
