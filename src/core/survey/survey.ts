/** A survey is the host's look at the servers on its own node. It needs no service address, so it works on a standby. */
import type { Inspection, ProbedServer } from "../address-probe/tasks.js";
import type { Backend } from "../cib/health/backend-states.js";
import { formatClientPort } from "../cib/health/client-ports.js";
import type { Name, ResourceId } from "../model/names.js";

/** A port of a service address. */
export interface Endpoint {
  readonly address: Name;
  readonly port: number;
}

export interface HttpEndpoint extends Endpoint {
  readonly scheme: "http" | "https";
  /** The name of the site. Without it, the request names the address. */
  readonly host?: Name;
}

export interface SurveyRequest {
  readonly servers: readonly ProbedServer[];
  /** With `ports`, the other ports of the address are of no interest. */
  readonly addresses: readonly { readonly address: Name; readonly ports: readonly number[] | undefined }[];
  /** Where to ask for `/`. `configured`: wherever the configuration of a server says that it speaks HTTP. */
  readonly requests: readonly HttpEndpoint[] | "configured";
}

/**
 * From the best to the worst. `rejected`: a 4xx status. `failed`: a 5xx status, or a timeout.
 * `broken`: a reply that is not HTTP, or a redirect that leads nowhere.
 */
export const REPLY_GRADES = ["served", "rejected", "failed", "broken"] as const;

export interface SurveyedReply extends HttpEndpoint {
  readonly grade: (typeof REPLY_GRADES)[number];
  /** For example `HTTP status 503`. */
  readonly description: string;
}

export interface SurveyedBackend extends Pick<Backend, "resource" | "backend"> {
  /** `untested`: its servers count as up, but none has passed its check yet. `serverless`: it has no server. */
  readonly state: Backend["state"] | "untested" | "serverless";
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

export interface Survey extends Pick<Inspection, "limits"> {
  readonly listeners: readonly Endpoint[];
  /** The names of sites in the servers' configurations. */
  readonly hosts: readonly Name[];
  /** Omits the endpoints that this node cannot reach. */
  readonly replies: readonly SurveyedReply[];
  /** The proxies that have told the host about their backends and frontends. */
  readonly reporting: readonly ResourceId[];
  readonly backends: readonly SurveyedBackend[];
  readonly frontends: readonly FrontendReplies[];
}

export const EMPTY_SURVEY: Survey = {
  listeners: [],
  hosts: [],
  replies: [],
  reporting: [],
  backends: [],
  frontends: [],
  limits: [],
};

/** Returns the URL that a request to the endpoint asks for. */
export function urlOf({ scheme, host, address, port }: HttpEndpoint): string {
  return `${scheme}://${formatClientPort({ address: host ?? address, port })}/`;
}

/** Returns the requests whose reply can get worse. They stay the same, because clients do not adapt to new files either. */
export function requestsToRepeat({ replies }: Survey): HttpEndpoint[] {
  return replies.filter(({ grade }) => grade !== "broken");
}
