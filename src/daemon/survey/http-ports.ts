/** Reads from a proxy's configuration on which ports it speaks HTTP, and for which sites. */
import { listBinds, listStatements } from "../../agents/builtin/servers/haproxy-configuration.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import type { Listener } from "../../agents/builtin/servers/server.js";
import type { Endpoint, HttpEndpoint } from "../../core/survey/survey.js";
import { listNginxServers, type NginxServer } from "./nginx-configuration.js";

export const HOST_NAME = /^(?=.{1,253}$)([a-z\d-]+\.)+[a-z][a-z\d-]*$/i;
/** The criteria of an ACL that compare the name of the site. */
const HOST_CRITERION = /^((req\.)?hdr(_dom|_end|_beg)?\(host\)|ssl_fc_sni)/i;
/** The Host header or the SNI, with the converters after which it is still a complete name. */
const HOST_SAMPLE = String.raw`(?:(?:req\.)?f?hdr(?:_dom|_end)?\(host\)|ssl_fc_sni(?:_end)?|req[._]ssl_sni)(?:,(?:lower|host_only|(?:word|field)\(1,:\)|regsub\(:[^)]*\)))*`;
const HOST_MAP = new RegExp(String.raw`[ []${HOST_SAMPLE},map(?:_str|_dom|_end)?(?:_int|_ip)?\(([^,)]+)`, "gi");
const HOST_ACL = new RegExp(String.raw` ${HOST_SAMPLE}((?: -[inM]| -m (?:str|dom|end)| -f \S+)+)`, "gi");

export interface ConfiguredPort extends Listener {
  /** `tls`: another protocol than HTTP, within TLS. */
  readonly protocol: HttpEndpoint["scheme"] | "tls" | "other";
}

/** Returns the ports of all `bind` lines. `httpFrontends` are the names of those that HAProxy runs in HTTP mode. */
export function haproxyPorts(text: string, httpFrontends: readonly string[]): ConfiguredPort[] {
  return listBinds(text).flatMap(({ section, endpoint, options }) => {
    return toPorts(endpoint.replace(/^(ipv|tcp)[46]?@/, ""), httpFrontends.includes(section), options);
  });
}

/** Returns the TCP ports of all `listen` directives. `text` has its includes expanded. */
export function nginxPorts(text: string): ConfiguredPort[] {
  return listNginxServers(text).flatMap(({ module, listens }) =>
    listens.flatMap(({ endpoint, options, isUdp }) => (isUdp ? [] : toPorts(endpoint, module === "http", options))),
  );
}

/** Returns the complete host names that the ACLs compare. Pattern files are not read. */
export function haproxyHosts(text: string): string[] {
  return listStatements(text, /^(acl|use_backend|http-request|redirect)$/).flatMap(({ words }) => {
    const start = words.findIndex((word) => HOST_CRITERION.test(word));
    return start < 0 ? [] : words.slice(start + 1).filter((word) => HOST_NAME.test(word));
  });
}

/** A file of patterns that HAProxy loads for a map or an ACL. */
export interface PatternFile {
  readonly kind: "map" | "acl";
  readonly path: string;
}

/** Returns the files in which HAProxy looks up the name of the site. */
export function haproxyHostFiles(text: string): PatternFile[] {
  const statements = listStatements(text, /^(acl|use_backend|use-server|http-request|tcp-request|redirect)$/);
  return statements.flatMap(({ words }): PatternFile[] => {
    const line = words.join(" ");
    const maps = [...line.matchAll(HOST_MAP)];
    const lists = [...line.matchAll(HOST_ACL)].flatMap(([, flags = ""]) => [...flags.matchAll(/ -f (\S+)/g)]);
    return [
      ...maps.map(([, path = ""]) => ({ kind: "map", path }) as const),
      ...lists.map(([, path = ""]) => ({ kind: "acl", path }) as const),
    ];
  });
}

/** Returns the complete host names in the `server_name` directives of these blocks. */
export function nginxHosts(servers: readonly NginxServer[]): string[] {
  return servers.flatMap(({ names }) => names).filter((word) => HOST_NAME.test(word));
}

function toPorts(endpoint: string, isHttp: boolean, options: readonly string[]): ConfiguredPort[] {
  return parseListener(endpoint).map((listener) => ({ ...listener, protocol: protocolOf(isHttp, options) }));
}

function protocolOf(isHttp: boolean, options: readonly string[]): ConfiguredPort["protocol"] {
  if (options.includes("accept-proxy") || options.includes("proxy_protocol")) return "other";
  if (options.includes("ssl")) return isHttp ? "https" : "tls";
  return isHttp ? "http" : "other";
}

/** Returns the lines that may apply to the endpoint. */
export function linesFor<Line extends Listener>({ address, port }: Endpoint, configured: readonly Line[]): Line[] {
  return configured
    .filter((line) => ["0.0.0.0", "::", address].includes(line.address))
    .filter(({ ports: [first, last] }) => first <= port && port <= last);
}

/** Returns undefined unless all lines that may apply to the endpoint speak HTTP. nginx needs `ssl` on only one of them. */
export function schemeOf(
  endpoint: Endpoint,
  configured: readonly ConfiguredPort[],
): HttpEndpoint["scheme"] | undefined {
  const protocols = linesFor(endpoint, configured).map(({ protocol }) => protocol);
  if (protocols.length === 0 || protocols.includes("other") || protocols.includes("tls")) return undefined;
  return protocols.includes("https") ? "https" : "http";
}
