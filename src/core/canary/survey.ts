/** A survey is the host's look at the servers on its own node. It needs no service address, so it works on a standby. */
import type { Inspection, ProbedServer } from "../address-probe/tasks.js";
import type { Backend } from "../cib/health/backend-states.js";
import type { Name, ResourceId } from "../model/names.js";

/** A port of a service address. */
export interface Endpoint {
  readonly address: Name;
  readonly port: number;
}

export interface HttpEndpoint extends Endpoint {
  readonly scheme: "http" | "https";
}

export interface SurveyRequest {
  readonly servers: readonly ProbedServer[];
  /** With `ports`, the other ports of the address are of no interest. */
  readonly addresses: readonly { readonly address: Name; readonly ports: readonly number[] | undefined }[];
  /** Where to ask for `/`. `configured`: wherever the configuration of a server says that it speaks HTTP. */
  readonly requests: readonly HttpEndpoint[] | "configured";
}

/** From the best to the worst. `rejected`: a 4xx status. `failed`: a 5xx status, no reply, or a redirect that leads nowhere. */
export const REPLY_GRADES = ["served", "rejected", "failed"] as const;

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

/** The HTTP replies of a frontend since its configuration was loaded: all, those with a 4xx, and those with a 5xx status. */
export interface FrontendReplies {
  readonly resource: ResourceId;
  readonly frontend: Name;
  readonly total: number;
  readonly rejected: number;
  readonly failed: number;
}

export interface Survey extends Pick<Inspection, "limits"> {
  readonly listeners: readonly Endpoint[];
  /** Omits the endpoints that this node cannot reach. */
  readonly replies: readonly SurveyedReply[];
  /** The proxies that have told the host about their backends and frontends. */
  readonly reporting: readonly ResourceId[];
  readonly backends: readonly SurveyedBackend[];
  readonly frontends: readonly FrontendReplies[];
}

export const EMPTY_SURVEY: Survey = {
  listeners: [],
  replies: [],
  reporting: [],
  backends: [],
  frontends: [],
  limits: [],
};
