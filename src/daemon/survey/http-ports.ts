/** Reads from a proxy's configuration on which ports it speaks HTTP, and for which sites. */
import { listBinds, listStatements } from "../../agents/builtin/servers/haproxy-configuration.js";
import { directives } from "../../agents/builtin/servers/nginx.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import type { Listener } from "../../agents/builtin/servers/server.js";
import type { Endpoint, HttpEndpoint } from "../../core/survey/survey.js";

const HOST_NAME = /^(?=.{1,253}$)([a-z\d-]+\.)+[a-z][a-z\d-]*$/i;
/** The criteria of an ACL that compare the name of the site. */
const HOST_CRITERION = /^((req\.)?hdr(_dom|_end|_beg)?\(host\)|ssl_fc_sni)/i;

export interface ConfiguredPort extends Listener {
  readonly protocol: HttpEndpoint["scheme"] | "other";
}

/** Returns the ports of all `bind` lines. `httpFrontends` are the names of those that HAProxy runs in HTTP mode. */
export function haproxyPorts(text: string, httpFrontends: readonly string[]): ConfiguredPort[] {
  return listBinds(text).flatMap(({ section, endpoint, options }) => {
    const isHttp = httpFrontends.includes(section) && !options.includes("accept-proxy");
    return toPorts(endpoint.replace(/^(ipv|tcp)[46]?@/, ""), isHttp, options);
  });
}

/** Returns the TCP ports of all `listen` directives. `text` has its includes expanded. */
export function nginxPorts(text: string): ConfiguredPort[] {
  let module = "";
  // Each statement keeps the character that ends it.
  return text
    .replace(/#.*|["']/g, "")
    .split(/(?<=[;{}])/)
    .flatMap((statement) => {
      const [name = "", endpoint = "", ...options] = statement.slice(0, -1).trim().split(/\s+/);
      if (statement.endsWith("{") && ["http", "stream", "mail"].includes(name)) module = name;
      if (name !== "listen" || options.includes("udp") || options.includes("quic")) return [];
      const isHttp = module === "http" && !options.includes("proxy_protocol");
      return toPorts(/^\d+$|:[\d-]+$/.test(endpoint) ? endpoint : `${endpoint}:80`, isHttp, options);
    });
}

/** Returns the complete host names that the ACLs compare. Patterns and map files are not read. */
export function haproxyHosts(text: string): string[] {
  return listStatements(text, /^(acl|use_backend|http-request|redirect)$/).flatMap(({ words }) => {
    const start = words.findIndex((word) => HOST_CRITERION.test(word));
    return start < 0 ? [] : words.slice(start + 1).filter((word) => HOST_NAME.test(word));
  });
}

/** Returns the complete host names of all `server_name` directives. */
export function nginxHosts(text: string): string[] {
  return directives("server_name", text)
    .flat()
    .filter((word) => HOST_NAME.test(word));
}

function toPorts(endpoint: string, isHttp: boolean, options: readonly string[]): ConfiguredPort[] {
  const scheme = options.includes("ssl") ? "https" : "http";
  return parseListener(endpoint).map((listener) => ({ ...listener, protocol: isHttp ? scheme : "other" }));
}

/** Returns undefined unless all lines that may apply to the endpoint speak HTTP. nginx needs `ssl` on only one of them. */
export function schemeOf(
  endpoint: Endpoint,
  configured: readonly ConfiguredPort[],
): HttpEndpoint["scheme"] | undefined {
  const protocols = configured
    .filter(({ address }) => ["0.0.0.0", "::", endpoint.address].includes(address))
    .filter(({ ports: [first, last] }) => first <= endpoint.port && endpoint.port <= last)
    .map(({ protocol }) => protocol);
  if (protocols.length === 0 || protocols.includes("other")) return undefined;
  return protocols.includes("https") ? "https" : "http";
}
