/** Finds the sites in the configurations of proxies, and requests them. */

import type { ProbedServer } from "../../core/address-probe/tasks.js";
import { isSamePort } from "../../core/cib/health/probe-results.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import { unlessThrown } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { pick } from "../../core/model/records.js";
import { isSameSite } from "../../core/survey/compare.js";
import {
  type Endpoint,
  type HttpEndpoint,
  MAX_HOSTS,
  type Offer,
  type Repeats,
  type Site,
  type Survey,
  type SurveyedPort,
} from "../../core/survey/survey.js";
import { sourceAddress } from "../../linux/half-open.js";
import { listCertificateNames, listPatternHosts } from "./haproxy.js";
import {
  type ConfiguredPort,
  haproxyHostFiles,
  haproxyHosts,
  haproxyPorts,
  isInTcpMode,
  linesFor,
  nginxFilteredUdpPorts,
  nginxHosts,
  nginxPorts,
  protocolOf,
  routingOf,
  schemeOf,
} from "./http-ports.js";
import type { FoundListener, Listeners, Subject } from "./listeners.js";
import { isNginx, listServingBlocks, withoutComments } from "./nginx-configuration.js";
import { requestRoot, shakeHands, type Visit } from "./request.js";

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

export interface SiteContext extends Pick<Subject, "addresses">, Pick<Survey, "frontends" | "backends"> {
  readonly servers: readonly LoadedServer[];
  readonly listeners: Listeners;
}

type Sites = Pick<Offer, "hosts" | "replies" | "certificates">;

export interface FoundSites extends Sites {
  /** The proxies that have not listed their pattern files, so that `hosts` may be incomplete. */
  readonly silent: readonly ResourceId[];
}

/** The names that clients may ask for, in lower case. They are sorted, so that all nodes choose the same if there are too many. */
interface Names extends Pick<FoundSites, "hosts" | "silent"> {
  /** Those of `hosts` that the configuration itself has. The others are in pattern files. */
  readonly configured: readonly string[];
  /** One name of each certificate, unless it is among `configured`. */
  readonly tlsNames: readonly string[];
}

async function findNames(context: SiteContext, directory: string): Promise<Names> {
  const proxies = context.servers.filter(isHaproxy);
  const secure = proxies.filter((each) => context.listeners.tcp.length > 0 && /\sssl\s/.test(each.configuration));
  const readPatterns = (proxy: LoadedServer) => {
    const files = haproxyHostFiles(proxy.configuration);
    const backends = context.backends.flatMap(({ resource, backend }) => (resource === proxy.resource ? backend : []));
    if (backends.length === 0 && files.some(({ selectsBackend }) => selectsBackend)) return undefined;
    return listPatternHosts(proxy, directory, files, new Set(backends));
  };
  const [certificateNames, patternHosts] = await Promise.all([
    Promise.all(secure.map((proxy) => listCertificateNames(proxy, directory))),
    Promise.all(proxies.map(readPatterns)),
  ]);
  const normalize = (names: readonly string[]) =>
    [...new Set(names.map((name) => name.toLowerCase()))].sort().slice(0, MAX_HOSTS);
  const configured = normalize(listHosts(context));
  return {
    configured,
    hosts: normalize([...configured, ...patternHosts.flatMap((each) => each ?? [])]),
    tlsNames: [...new Set(certificateNames.flat())].filter((name) => !configured.includes(name)),
    silent: proxies.flatMap(({ resource }, index) => (patternHosts[index] ? [] : resource)),
  };
}

/** Resolves with the sites that the proxies have loaded and those in `repeats`, for a comparison with another moment of this node. */
export async function visitSites(
  context: SiteContext,
  directory: string,
  repeats: Repeats,
): Promise<Sites & Pick<Survey, "failedHandshakes" | "hasAllHosts">> {
  const { tcp } = context.listeners;
  const { hosts, configured, tlsNames, silent } = await findNames(context, directory);
  const ports = listPorts(context);
  // A port that has returned to TCP mode may be that of a database, unless it has served the same request before.
  const oldRoots = repeats.roots.filter((root) => root.grade === "served" || !isInTcpMode(root, ports));
  const newRoots = selectHttpEndpoints(tcp, ports, [...new Set([...configured, ...hosts])], []).filter(
    (root) => !oldRoots.some((each) => isSameSite(each, root) && each.scheme === root.scheme),
  );
  const roots = [...oldRoots, ...newRoots];
  const secureRoots = roots.filter(({ scheme }) => scheme === "https");
  const secure = tcp.filter((each) => ["https", "tls", "passthrough"].includes(protocolOf(each, ports)));
  const tlsSites = listSites(secure, [...new Set([...tlsNames, ...hosts])], 2 * MAX_REQUESTS);
  const newSites = withoutSites(withoutSites(tlsSites, secureRoots).slice(0, MAX_REQUESTS), repeats.handshakes);
  const handshakes = [...withoutSites(repeats.handshakes, secureRoots), ...newSites];
  const visits = (await Promise.all([requestAll(roots, context), shakeAll(handshakes, ports, context)])).flat();
  return {
    hosts,
    hasAllHosts: silent.length === 0 && hosts.length < MAX_HOSTS,
    failedHandshakes: visits.flatMap(({ failedHandshake }) => failedHandshake ?? []),
    ...collect(visits),
  };
}

/** Returns what the configurations say about each listener. */
export function describePorts(context: SiteContext): SurveyedPort[] {
  const ports = listPorts(context);
  const { allTcp, allUdp } = context.listeners;
  const describe = (listener: FoundListener) => pick(listener, "address", "port", "isBoundToAddress");
  const filteredUdp = context.servers.filter(isNginx).flatMap((each) => nginxFilteredUdpPorts(each.configuration));
  return [
    ...allTcp.map((each) => ({ ...describe(each), protocol: protocolOf(each, ports), ...routingOf(each, ports) })),
    ...allUdp.map(
      (each): SurveyedPort => ({
        ...describe(each),
        protocol: "udp",
        paths: [],
        hostPatterns: [],
        filtersClients: linesFor(each, filteredUdp).length > 0,
      }),
    ),
  ];
}

/**
 * Resolves with all sites that the proxies have loaded, for a comparison with another node. It omits what a sound standby
 * may answer differently from the holder. The sites in pattern files are requested last, because there may be so many
 * that no request would be left for a certificate.
 */
export async function findSites(context: SiteContext, directory: string): Promise<FoundSites> {
  const { hosts, configured, tlsNames, silent } = await findNames(context, directory);
  const ports = listPorts(context);
  const code = codeOf(context);
  const first = selectHttpEndpoints(context.listeners.tcp, ports, configured, tlsNames);
  const others = withoutSites(selectHttpEndpoints(context.listeners.tcp, ports, hosts, []), first);
  const requests = [...first, ...others].slice(0, MAX_REQUESTS);
  const reachable = context.listeners.tcp.filter((each) => isReachedLikeHolder(each, ports, code));
  const tls = reachable.filter((each) => protocolOf(each, ports) === "tls");
  const [requested, peeked] = await Promise.all([
    requestAll(
      requests.filter((request) => reachable.some((each) => isSamePort(each, request))),
      context,
    ),
    shakeAll(listSites(tls, [...configured, ...tlsNames], MAX_PEEKS), ports, context),
  ]);
  const { replies, certificates } = collect([...requested, ...peeked]);
  const dependsOnSender = DEPENDS_ON_SENDER.some((rule) => rule.test(code));
  return {
    hosts,
    silent,
    certificates,
    replies: replies.filter(({ grade }) => grade === "served" || !dependsOnSender),
  };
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

/** Resolves with the result of a TLS handshake with each site. A failure is left out if the test itself may have caused it. */
function shakeAll(sites: readonly Site[], ports: readonly ConfiguredPort[], context: SiteContext): Promise<Visit[]> {
  const code = codeOf(context);
  const limitsConnections = /\b(track-sc|limit_conn\b)/.test(code);
  const dependsOnSender = DEPENDS_ON_SENDER.some((rule) => rule.test(code));
  return Promise.all(
    sites.map(async (site) => {
      const route = context.listeners.tcp.find((each) => isSamePort(each, site))?.route;
      if (!route) return {};
      const visit = await shakeHands(site, route, protocolOf(site, ports) === "tls" ? "hello" : "whole");
      const mayBeTurnedAway = limitsConnections || (route === "loopback" && dependsOnSender);
      return mayBeTurnedAway ? { certificate: visit.certificate } : visit;
    }),
  );
}

/** Returns up to `limit` sites: the endpoints without a name, and then with each name. */
function listSites(endpoints: readonly Endpoint[], names: readonly string[], limit: number): Site[] {
  const bare = endpoints.map(({ address, port }) => ({ address, port }));
  const named = names.slice(0, limit).flatMap((host) => bare.map((endpoint) => ({ ...endpoint, host })));
  return [...bare, ...named].slice(0, limit);
}

function withoutSites<T extends Site>(sites: readonly T[], others: readonly Site[]): T[] {
  return sites.filter((site) => !others.some((each) => isSameSite(each, site)));
}

function collect(visits: readonly Visit[]): Omit<Sites, "hosts"> {
  return {
    replies: visits.flatMap(({ reply }) => reply ?? []),
    certificates: visits.flatMap(({ certificate }) => certificate ?? []),
  };
}

/** Returns all configurations, without comments. */
function codeOf({ servers }: SiteContext): string {
  return servers.map((server) => withoutComments(server, server.configuration)).join("\n");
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
