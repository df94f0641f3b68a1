/** Chooses which sites of the proxies to try, and sends the requests and TLS handshakes. */

import { includesEndpoint, isSamePort } from "../../core/cib/health/probe-results.js";
import { isSameSite } from "../../core/health/survey/compare.js";
import {
  type Endpoint,
  type HttpEndpoint,
  MAX_HOSTS,
  type Repeats,
  type Site,
  type Survey,
} from "../../core/health/survey/survey.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { sourceAddress } from "../../linux/half-open.js";
import { isInTcpMode, linesFor, protocolOf, schemeOf } from "./http-ports.js";
import type { FoundListener } from "./listeners.js";
import { requestRoot, shakeHands, type Visit } from "./request.js";
import { readSites, type SiteContext, type Sites } from "./site-configuration.js";

const MAX_REQUESTS = 32;
const MAX_PEEKS = 8;

/** Rules with which the reply depends on the address that the client has asked for. */
const READS_DESTINATION = /\bdst\b|\$server_addr\b/;

export type VisitedSites = Pick<Survey, "hosts" | "hasAllHosts" | "replies" | "certificates" | "failedHandshakes">;

/** Resolves with the sites and their answers. `SurveyRequest` explains `requests`. */
export async function visitSites(
  context: SiteContext,
  directory: string,
  requests: "loaded" | Repeats,
): Promise<{ readonly visited: VisitedSites; readonly silent: Sites["silent"] }> {
  const sites = await readSites(context, directory);
  const { hosts, silent, ports, code, dependsOnSender } = sites;
  const { tcp, allTcp } = context.listeners;
  const { roots, handshakes } =
    requests === "loaded" ? chooseForNodes(tcp, sites) : chooseForMoments(tcp, sites, requests);
  const rules = { listeners: allTcp, filtersBySource: /\bsrc\b/.test(code), limitsRates: /\btrack-sc/.test(code) };
  const limitsConnections = /\b(track-sc|limit_conn\b)/.test(code);
  const routeTo = (site: Site) => tcp.find((each) => isSamePort(each, site))?.route;
  const request = async (root: HttpEndpoint): Promise<Visit> => {
    const route = routeTo(root);
    return route ? requestRoot(root, { route, ...rules }) : {};
  };
  const shake = async (site: Site): Promise<Visit> => {
    const route = routeTo(site);
    const visit = route ? await shakeHands(site, route, protocolOf(site, ports) === "tls" ? "hello" : "whole") : {};
    // A failure is left out if the test itself may have caused it.
    return limitsConnections || (route === "loopback" && dependsOnSender) ? { certificate: visit.certificate } : visit;
  };
  const visits = await Promise.all([...roots.map(request), ...handshakes.map(shake)]);
  // A sound standby may be turned away where the holder is not.
  const keepsErrors = requests !== "loaded" || !dependsOnSender;
  const visited: VisitedSites = {
    hosts,
    hasAllHosts: silent.length === 0 && hosts.length < MAX_HOSTS,
    replies: visits.flatMap(({ reply }) => (reply && (keepsErrors || reply.grade === "served") ? reply : [])),
    certificates: visits.flatMap(({ certificate }) => certificate ?? []),
    failedHandshakes: visits.flatMap(({ failedHandshake }) => failedHandshake ?? []),
  };
  return { visited, silent };
}

/** Returns the loaded sites and those in `repeats`, for a comparison with another moment of this node. */
function chooseForMoments(tcp: readonly FoundListener[], sites: Sites, repeats: Repeats): Repeats {
  const { hosts, configured, tlsNames, ports } = sites;
  // A port that has returned to TCP mode may be that of a database, unless it has served the same request before.
  const oldRoots = repeats.roots.filter((root) => root.grade === "served" || !isInTcpMode(root, ports));
  const newRoots = selectHttpEndpoints(tcp, sites, [...new Set([...configured, ...hosts])], []).filter(
    (root) => !oldRoots.some((each) => isSameSite(each, root) && each.scheme === root.scheme),
  );
  const roots = [...oldRoots, ...newRoots];
  const secureRoots = roots.filter(({ scheme }) => scheme === "https");
  const secure = tcp.filter((each) => ["https", "tls", "passthrough"].includes(protocolOf(each, ports)));
  const tlsSites = listSites(secure, [...new Set([...tlsNames, ...hosts])], 2 * MAX_REQUESTS);
  const newSites = withoutSites(withoutSites(tlsSites, secureRoots).slice(0, MAX_REQUESTS), repeats.handshakes);
  return { roots, handshakes: [...withoutSites(repeats.handshakes, secureRoots), ...newSites] };
}

/**
 * Returns the sites that a sound standby answers like the holder, for a comparison with another node. The sites in
 * pattern files come last, because there may be so many that no request would be left for a certificate.
 */
function chooseForNodes(tcp: readonly FoundListener[], sites: Sites): Repeats {
  const { hosts, configured, tlsNames, ports } = sites;
  const first = selectHttpEndpoints(tcp, sites, configured, tlsNames);
  const others = withoutSites(selectHttpEndpoints(tcp, sites, hosts, []), first);
  const reachable = tcp.filter((each) => isReachedLikeHolder(each, sites));
  const tls = reachable.filter((each) => protocolOf(each, ports) === "tls");
  return {
    roots: [...first, ...others].slice(0, MAX_REQUESTS).filter((root) => includesEndpoint(reachable, root)),
    handshakes: listSites(tls, [...configured, ...tlsNames], MAX_PEEKS),
  };
}

/** Returns whether the proxy treats a connection over the listener's route like one to the service address. */
function isReachedLikeHolder({ address, port, route }: FoundListener, { ports, code }: Sites): boolean {
  if (route !== "node-address") return true;
  // nginx has one socket for a wildcard and the single addresses of a port, and chooses the block by the destination.
  const ownAddress = unlessThrown(() => sourceAddress(address)) ?? address;
  const hasOwnLine = (each: string) => linesFor({ address: each, port }, ports).some((line) => line.address === each);
  return !READS_DESTINATION.test(code) && !hasOwnLine(address) && !hasOwnLine(ownAddress);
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

/**
 * Returns the HTTP and HTTPS endpoints to request, without and with each host name. Another protocol gets no request,
 * because a database or a mail server would count it as an attack.
 */
function selectHttpEndpoints(
  listeners: readonly Endpoint[],
  { ports }: Sites,
  hosts: readonly string[],
  httpsHosts: readonly string[],
): HttpEndpoint[] {
  const bare = listeners
    .flatMap(({ address, port }) => {
      const scheme = schemeOf({ address, port }, ports);
      return scheme ? { address, port, scheme } : [];
    })
    .slice(0, MAX_REQUESTS / 2);
  const withNames = (names: readonly string[], endpoints: readonly HttpEndpoint[]) =>
    names.flatMap((host) => endpoints.map((endpoint) => ({ ...endpoint, host })));
  const secure = bare.filter(({ scheme }) => scheme === "https");
  return [...bare, ...withNames(hosts, bare), ...withNames(httpsHosts, secure)].slice(0, MAX_REQUESTS);
}
