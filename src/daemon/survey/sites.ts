/** Finds the sites in the configurations of proxies, and requests them. */
import type { ProbedServer } from "../../core/address-probe/tasks.js";
import { isSamePort } from "../../core/cib/health/probe-results.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import { unlessThrown } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { isSameSite } from "../../core/survey/compare.js";
import { type Endpoint, type HttpEndpoint, MAX_HOSTS, type Offer, type Survey } from "../../core/survey/survey.js";
import { sourceAddress } from "../../linux/half-open.js";
import { listCertificateNames, listPatternHosts } from "./haproxy.js";
import {
  type ConfiguredPort,
  haproxyHostFiles,
  haproxyHosts,
  haproxyPorts,
  linesFor,
  nginxHosts,
  nginxPorts,
  schemeOf,
} from "./http-ports.js";
import type { FoundListener, Listeners, Subject } from "./listeners.js";
import { isNginx, listServingBlocks } from "./nginx-configuration.js";
import { peekAtCertificate, requestRoot, type Visit } from "./request.js";

const MAX_REQUESTS = 32;
const MAX_PEEKS = 8;

/** Rules with which the reply depends on the address that the client has asked for. */
const READS_DESTINATION = /\bdst\b|\$server_addr\b/;
/** Rules with which a sound proxy may turn a request away because of the node that sends it, or because of their number. */
const DEPENDS_ON_SENDER = [
  // HAProxy
  /\b(src|usesrc|track-sc\d*)\b/,
  /\bsource[ \t]+[\da-f]*[.:]/,
  // nginx
  /(^|[;{}])[ \t]*(allow|geo|limit_req|limit_conn|proxy_bind|deny(?![ \t]+all\b))[ \t]/m,
  /\b(if[ \t]*\(|map[ \t])[ \t]*\$(binary_)?remote_addr\b/,
];

export interface LoadedServer extends ProbedServer {
  /** The text of its loaded configuration. Empty for a plain unit. */
  readonly configuration: string;
}

export interface SiteContext extends Pick<Subject, "addresses">, Pick<Survey, "frontends"> {
  readonly servers: readonly LoadedServer[];
  readonly listeners: Listeners;
}

export type Sites = Pick<Offer, "hosts" | "replies" | "certificates">;

export interface FoundSites extends Sites {
  /** The proxies that have not listed their pattern files, so that `hosts` may be incomplete. */
  readonly silent: readonly ResourceId[];
}

/** Resolves with the replies to these requests, for a comparison with another moment of this node. */
export async function visitSites(
  context: SiteContext,
  requests: readonly HttpEndpoint[] | "configured",
): Promise<Sites> {
  const hosts = listHosts(context);
  const endpoints =
    requests === "configured" ? selectHttpEndpoints(context.listeners.tcp, listPorts(context), hosts, []) : requests;
  return { hosts, ...collect(await requestAll(endpoints, context)) };
}

/** Resolves with all sites that the proxies have loaded, for a comparison with another node. */
export async function findSites(context: SiteContext, directory: string): Promise<FoundSites> {
  const secure = context.servers.filter((each) => isHaproxy(each) && /\sssl\s/.test(each.configuration));
  const asked = context.listeners.tcp.length > 0 ? secure : [];
  const proxies = context.servers.filter(isHaproxy);
  const [names, hosts] = await Promise.all([
    Promise.all(asked.map((proxy) => listCertificateNames(proxy, directory))),
    Promise.all(proxies.map((proxy) => listPatternHosts(proxy, directory, haproxyHostFiles(proxy.configuration)))),
  ]);
  const sites = await visitComparableSites(
    context,
    [...new Set(names.flat())],
    hosts.flatMap((each) => each ?? []),
  );
  return { ...sites, silent: proxies.flatMap(({ resource }, index) => (hosts[index] ? [] : resource)) };
}

/**
 * Resolves with the sites. It omits what a sound standby may answer differently from
 * the holder. `certificateNames` are asked for in addition to the sites, wherever there is TLS. `patternHosts` are the
 * sites in pattern files. They are requested last, because there may be so many that no request would be left for a certificate.
 */
async function visitComparableSites(
  context: SiteContext,
  certificateNames: readonly string[],
  patternHosts: readonly string[],
): Promise<Sites> {
  // The nodes must choose the same sites if there are too many.
  const normalize = (names: readonly string[]) =>
    [...new Set(names.map((name) => name.toLowerCase()))].sort().slice(0, MAX_HOSTS);
  const configured = normalize(listHosts(context));
  const hosts = normalize([...configured, ...patternHosts]);
  const tlsNames = certificateNames.filter((name) => !configured.includes(name));
  const ports = listPorts(context);
  const code = codeOf(context);
  const first = selectHttpEndpoints(context.listeners.tcp, ports, configured, tlsNames);
  const others = selectHttpEndpoints(context.listeners.tcp, ports, hosts, []).filter(
    (request) => !first.some((each) => isSameSite(each, request)),
  );
  const requests = [...first, ...others].slice(0, MAX_REQUESTS);
  const reachable = context.listeners.tcp.filter((each) => isReachedLikeHolder(each, ports, code));
  const [requested, peeked] = await Promise.all([
    requestAll(
      requests.filter((request) => reachable.some((each) => isSamePort(each, request))),
      context,
    ),
    peekAtAll(reachable, ports, [...configured, ...tlsNames]),
  ]);
  const { replies, certificates } = collect([...requested, ...peeked]);
  const dependsOnSender = DEPENDS_ON_SENDER.some((rule) => rule.test(code));
  return { hosts, certificates, replies: replies.filter(({ grade }) => grade === "served" || !dependsOnSender) };
}

/** Returns whether the proxy treats a connection over the listener's route like one to the service address. */
function isReachedLikeHolder({ address, port, route }: FoundListener, ports: readonly ConfiguredPort[], code: string) {
  if (route !== "node-address") return true;
  // nginx has one socket for a wildcard and the single addresses of a port, and chooses the block by the destination.
  const ownAddress = unlessThrown(() => sourceAddress(address)) ?? address;
  const hasOwnLine = (each: string) => linesFor({ address: each, port }, ports).some((line) => line.address === each);
  return !READS_DESTINATION.test(code) && !hasOwnLine(address) && !hasOwnLine(ownAddress);
}

function requestAll(endpoints: readonly HttpEndpoint[], context: SiteContext): Promise<Visit[]> {
  const { tcp, allTcp } = context.listeners;
  const code = codeOf(context);
  const rules = { filtersBySource: /\bsrc\b/.test(code), limitsRates: /\btrack-sc/.test(code) };
  return Promise.all(
    endpoints.flatMap((endpoint) => {
      const route = tcp.find((each) => isSamePort(each, endpoint))?.route;
      return route ? requestRoot(endpoint, { route, listeners: allTcp, ...rules }) : [];
    }),
  );
}

/** Resolves with the certificates of the listeners that speak another protocol than HTTP within TLS. */
function peekAtAll(listeners: readonly FoundListener[], ports: readonly ConfiguredPort[], names: readonly string[]) {
  const bare = listeners.filter((listener) => {
    const lines = linesFor(listener, ports);
    return lines.length > 0 && lines.every(({ protocol }) => protocol === "tls");
  });
  const named = names.slice(0, MAX_PEEKS).flatMap((host) => bare.map((listener) => ({ ...listener, host })));
  return Promise.all([...bare, ...named].slice(0, MAX_PEEKS).map((site) => peekAtCertificate(site, site.route)));
}

function collect(visits: readonly Visit[]): Omit<Sites, "hosts"> {
  return {
    replies: visits.flatMap(({ reply }) => reply ?? []),
    certificates: visits.flatMap(({ certificate }) => certificate ?? []),
  };
}

/** Returns all configurations, without comments. */
function codeOf({ servers }: SiteContext): string {
  return servers.map(({ configuration }) => configuration.replace(/#.*/g, "")).join("\n");
}

function listHosts({ servers, addresses }: SiteContext): string[] {
  const hosts = servers.flatMap((server) =>
    isNginx(server)
      ? nginxHosts(listServingBlocks(server.configuration, addresses))
      : haproxyHosts(server.configuration),
  );
  return [...new Set(hosts)].slice(0, MAX_HOSTS);
}

function listPorts({ servers, frontends }: SiteContext): ConfiguredPort[] {
  return servers.flatMap((server) => {
    if (isNginx(server)) return nginxPorts(server.configuration);
    const own = frontends.filter(({ resource }) => resource === server.resource).map(({ frontend }) => frontend);
    return haproxyPorts(server.configuration, own);
  });
}

/**
 * Returns the HTTP and HTTPS endpoints to request, without and with each host name. Another protocol gets no request,
 * because a database or a mail server would count it as an attack.
 */
function selectHttpEndpoints(
  listeners: readonly Endpoint[],
  configured: readonly ConfiguredPort[],
  hosts: readonly string[],
  httpsHosts: readonly string[],
): HttpEndpoint[] {
  const bare = listeners
    .flatMap(({ address, port }) => {
      const scheme = schemeOf({ address, port }, configured);
      return scheme ? { address, port, scheme } : [];
    })
    .slice(0, MAX_REQUESTS / 2);
  const withNames = (names: readonly string[], endpoints: readonly HttpEndpoint[]) =>
    names.flatMap((host) => endpoints.map((endpoint) => ({ ...endpoint, host })));
  const secure = bare.filter(({ scheme }) => scheme === "https");
  return [...bare, ...withNames(hosts, bare), ...withNames(httpsHosts, secure)].slice(0, MAX_REQUESTS);
}
