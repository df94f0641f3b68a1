/** Reads from a proxy's configuration on which ports it speaks HTTP. */
import { listBinds } from "../../agents/builtin/servers/haproxy-configuration.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import type { Listener } from "../../agents/builtin/servers/server.js";
import type { Endpoint, HttpEndpoint } from "../../core/canary/survey.js";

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
