/** Reads from a proxy's configuration which protocol each port speaks, and for which sites and paths. */

import { listBinds, listStatements } from "../../agents/builtin/servers/haproxy/configuration.js";
import {
  backendFinder,
  comparesSource,
  HOST_CRITERION,
  isBackend,
  isFrontend,
  listPatterns,
  listSections,
  PATH_CRITERION,
  type Rule,
  routesOf,
  type Section,
} from "../../agents/builtin/servers/haproxy/sections.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import type { Listener } from "../../agents/builtin/servers/server.js";
import type { PortProtocol } from "../../core/cib/files/canary-report.js";
import type { Endpoint, HttpEndpoint, PortRoute, SurveyedPort } from "../../core/health/survey/survey.js";
import { append } from "../../core/model/collections.js";
import { listNginxServers, type NginxServer } from "./nginx-configuration.js";

export const HOST_NAME = /^(?=.{1,253}$)([a-z\d-]+\.)+[a-z][a-z\d-]*$/i;
/** The samples with which HAProxy reads the ClientHello of a connection that it passes on. */
const HELLO_SAMPLE = /\breq[._]ssl_/;
const RULES = /^(acl|use_backend|use-server|http-request|tcp-request|redirect)$/;
/** HTTPS and the API of Kubernetes. Unlike a mail server, theirs do not count a connection without a request as an attack. */
const HTTPS_PORTS = [443, 6443, 8443];
const MAX_PATTERNS = 100;
/** The Host header or the SNI, with the converters after which it is still a complete name. */
const HOST_SAMPLE = String.raw`(?:(?:req\.)?f?hdr(?:_dom|_end)?\(host\)|ssl_fc_sni(?:_end)?|req[._]ssl_sni)(?:,(?:lower|host_only|(?:word|field)\(1,:\)|regsub\(:[^)]*\)))*`;
const HOST_MAP = new RegExp(String.raw`[ []${HOST_SAMPLE},map(?:_str|_dom|_end)?(?:_int|_ip)?\(([^,)]+)`, "gi");
const HOST_ACL = new RegExp(String.raw` ${HOST_SAMPLE}((?: -[inM]| -m (?:str|dom|end)| -f \S+)+)`, "gi");

type Routing = Pick<
  SurveyedPort,
  "paths" | "hostPatterns" | "filtersClients" | "expectsProxyProtocol" | "routes" | "frontends"
>;

export interface ConfiguredPort extends Listener, Routing {
  readonly protocol: Exclude<PortProtocol, "udp">;
}

/** What a frontend of HAProxy, or a `server` block of nginx, does with its clients. */
interface Frontend extends Routing {
  readonly isHttp: boolean;
  readonly readsHello: boolean;
}

/** Returns the ports of all `bind` lines. `httpFrontends` are the names of those that HAProxy runs in HTTP mode. */
export function haproxyPorts(text: string, httpFrontends: readonly string[]): ConfiguredPort[] {
  const rulesByFrontend = listFrontendRules(text);
  // The rules of a backend may apply to the clients of any frontend.
  const isFilteredElsewhere = comparesSource(rulesByFrontend.get("") ?? []);
  const sections = listSections(text);
  const backendsOf = backendFinder(sections.filter((each) => isBackend(each) && each.mode !== undefined));
  const routes = new Map(sections.filter(isFrontend).map((each) => [each.name, listPortRoutes(each, backendsOf)]));
  return listBinds(text).flatMap(({ section, endpoint, options }) => {
    const rules = rulesByFrontend.get(section) ?? [];
    return toPorts(endpoint.replace(/^(ipv|tcp)[46]?@/, ""), options, {
      isHttp: httpFrontends.includes(section),
      readsHello: rules.flat().some((word) => HELLO_SAMPLE.test(word)),
      paths: listPatterns(rules, PATH_CRITERION).map((path) => ({ path })),
      hostPatterns: listPatterns(rules, HOST_CRITERION).filter((word) => !HOST_NAME.test(word.replace(/:\d+$/, ""))),
      filtersClients: isFilteredElsewhere || comparesSource(rules),
      expectsProxyProtocol: rules.some((words) => words.includes("expect-proxy")),
      routes: routes.get(section) ?? [],
      frontends: [section],
    });
  });
}

/** Returns the rules by frontend. Those of all other sections have the empty name. */
function listFrontendRules(text: string): Map<string, Rule[]> {
  const rules = new Map<string, Rule[]>();
  let frontend = "";
  for (const { words } of listStatements(text, new RegExp(`${RULES.source}|^(frontend|listen|backend|defaults)$`))) {
    const [keyword = "", name = ""] = words;
    if (RULES.test(keyword)) append(rules, frontend, words);
    else frontend = keyword === "frontend" || keyword === "listen" ? name : "";
  }
  return rules;
}

/** Returns the backends of a frontend. One in TCP mode may pass its clients to backends of either mode. */
function listPortRoutes(frontend: Section, backendsOf: (route: Rule) => readonly Section[]): PortRoute[] {
  if (frontend.mode === undefined) return [];
  const isHttp = frontend.mode === "http";
  const routes = routesOf(frontend).flatMap((route) =>
    backendsOf(route).map(({ name, mode }) => ({
      backend: name,
      isHttp: isHttp || mode === "http",
      isConditional: route[0] === "use_backend",
    })),
  );
  return routes.length === 0 && isHttp ? [{ backend: frontend.name, isHttp, isConditional: false }] : routes;
}

/** Returns the TCP ports of all `listen` directives. `text` has its includes expanded. */
export function nginxPorts(text: string): ConfiguredPort[] {
  return listNginxServers(text).flatMap(({ module, listens, names, readsHello, locations, filtersClients }) => {
    const host = names.find((name) => HOST_NAME.test(name));
    const frontend = {
      isHttp: module === "http",
      readsHello,
      paths: locations.map((path) => ({ path, host: host?.toLowerCase() })),
      hostPatterns: names.filter((name) => /^[~.]|\*/.test(name)),
      filtersClients,
      routes: [{ backend: "", isHttp: module === "http", isConditional: false }],
    };
    // Without a directive, nginx listens on port 80.
    if (listens.length === 0 && frontend.isHttp) return toPorts("80", [], frontend);
    return listens.flatMap(({ endpoint, options, isUdp }) => (isUdp ? [] : toPorts(endpoint, options, frontend)));
  });
}

/** Returns the UDP ports on which nginx admits clients by their address. */
export function nginxFilteredUdpPorts(text: string): Listener[] {
  return listNginxServers(text)
    .flatMap(({ listens, filtersClients }) => (filtersClients ? listens : []))
    .flatMap(({ endpoint, isUdp }) => (isUdp ? parseListener(endpoint) : []));
}

/** Returns the complete host names that the ACLs compare. Pattern files are not read. */
export function haproxyHosts(text: string): string[] {
  const rules = listStatements(text, RULES).map(({ words }) => words);
  return listPatterns(rules, HOST_CRITERION).filter((word) => HOST_NAME.test(word));
}

/** A file of patterns that HAProxy loads for a map or an ACL. */
export interface PatternFile {
  readonly kind: "map" | "acl";
  readonly path: string;
  /** Its values are the names of backends. */
  readonly selectsBackend?: boolean;
}

/** A pattern file as HAProxy has loaded it. The values of an ACL's patterns are empty. */
export interface LoadedPatterns extends PatternFile {
  readonly entries: readonly { readonly key: string; readonly value: string }[];
}

/** Returns the files in which HAProxy looks up the name of the site. */
export function haproxyHostFiles(text: string): PatternFile[] {
  return listStatements(text, RULES).flatMap(({ words }): PatternFile[] => {
    const line = words.join(" ");
    const maps = [...line.matchAll(HOST_MAP)];
    const lists = [...line.matchAll(HOST_ACL)].flatMap(([, flags = ""]) => [...flags.matchAll(/ -f (\S+)/g)]);
    const selector = /^use_backend %\[[^\s\]]*,map\w*\(([^\s,)]+)(,[^\s)]*)?\)\]( |$)/.exec(line)?.[1];
    return [
      ...maps.map(([, path = ""]) => ({ kind: "map", path, selectsBackend: path === selector }) as const),
      ...lists.map(([, path = ""]) => ({ kind: "acl", path }) as const),
    ];
  });
}

/** Returns the complete host names in the `server_name` directives of these blocks. */
export function nginxHosts(servers: readonly NginxServer[]): string[] {
  return servers.flatMap(({ names }) => names).filter((word) => HOST_NAME.test(word));
}

function toPorts(endpoint: string, options: readonly string[], frontend: Frontend): ConfiguredPort[] {
  return parseListener(endpoint).map((listener) => ({
    ...listener,
    protocol: protocolOfLine(listener, options, frontend),
    paths: frontend.paths.filter(({ path }) => path !== "/"),
    hostPatterns: frontend.hostPatterns,
    filtersClients: frontend.filtersClients,
    expectsProxyProtocol: frontend.expectsProxyProtocol === true || hasProxyProtocol(options),
    routes: frontend.routes ?? [],
    frontends: frontend.frontends ?? [],
  }));
}

function hasProxyProtocol(options: readonly string[]): boolean {
  return options.includes("accept-proxy") || options.includes("proxy_protocol");
}

function protocolOfLine(
  { ports }: Listener,
  options: readonly string[],
  { isHttp, readsHello }: Frontend,
): ConfiguredPort["protocol"] {
  if (hasProxyProtocol(options)) return "tcp";
  if (options.includes("ssl")) return isHttp ? "https" : "tls";
  if (isHttp) return "http";
  return readsHello || ports.every((port) => HTTPS_PORTS.includes(port)) ? "passthrough" : "tcp";
}

/** Returns the lines that may apply to the endpoint. */
export function linesFor<Line extends Listener>({ address, port }: Endpoint, configured: readonly Line[]): Line[] {
  return configured
    .filter((line) => ["0.0.0.0", "::", address].includes(line.address))
    .filter(({ ports: [first, last] }) => first <= port && port <= last);
}

/** Returns `tcp` unless all lines that may apply to the endpoint agree. nginx needs `ssl` on only one of them. */
export function protocolOf(endpoint: Endpoint, configured: readonly ConfiguredPort[]): ConfiguredPort["protocol"] {
  const protocols = new Set(linesFor(endpoint, configured).map(({ protocol }) => protocol));
  if (protocols.has("https")) protocols.delete("http");
  const [only = "tcp"] = protocols.size === 1 ? protocols : [];
  return only;
}

/** Returns undefined unless the endpoint speaks HTTP. */
export function schemeOf(
  endpoint: Endpoint,
  configured: readonly ConfiguredPort[],
): HttpEndpoint["scheme"] | undefined {
  const protocol = protocolOf(endpoint, configured);
  return protocol === "http" || protocol === "https" ? protocol : undefined;
}

/** Returns whether the proxy passes all clients of the endpoint on without reading HTTP. */
export function isInTcpMode(endpoint: Endpoint, configured: readonly ConfiguredPort[]): boolean {
  const { routes = [] } = routingOf(endpoint, configured);
  return routes.length > 0 && routes.every(({ isHttp }) => !isHttp);
}

/** Returns the rules of all lines that may apply to the endpoint. */
export function routingOf(endpoint: Endpoint, configured: readonly ConfiguredPort[]): Routing {
  const lines = linesFor(endpoint, configured);
  return {
    paths: lines.flatMap(({ paths }) => paths).slice(0, MAX_PATTERNS),
    hostPatterns: lines.flatMap(({ hostPatterns }) => hostPatterns).slice(0, MAX_PATTERNS),
    filtersClients: lines.some(({ filtersClients }) => filtersClients),
    expectsProxyProtocol: lines.some(({ expectsProxyProtocol }) => expectsProxyProtocol),
    routes: lines.flatMap(({ routes = [] }) => routes).slice(0, MAX_PATTERNS),
    frontends: [...new Set(lines.flatMap(({ frontends = [] }) => frontends))],
  };
}
