/** Compares the kernel's IPVS table with the virtual servers that keepalived was given. */
import { isIP } from "node:net";
import { canonicalAddress } from "../../../../core/model/ip-address.js";
import type { Endpoint, ServiceKey, VirtualServer } from "../../../../formats/keepalived/virtual-servers.js";
import type { ServerState } from "../server-attributes.js";

interface Destination extends Endpoint {
  /** Only NAT changes the port. Otherwise the kernel lists that of the service, whatever the configuration says. */
  readonly isNat: boolean;
  readonly weight: number;
}

interface KernelService {
  readonly protocol: string;
  readonly key: ServiceKey;
  readonly destinations: Destination[];
}

export interface TableComparison {
  /** The names of the virtual servers that the kernel lacks. */
  readonly missing: readonly string[];
  readonly servers: readonly ServerState[];
}

/** Parses /proc/net/ip_vs, in which addresses, ports and marks are hexadecimal. */
export function parseIpvsTable(text: string): KernelService[] {
  const services: KernelService[] = [];
  for (const line of text.split("\n")) {
    const [protocol = "", target = "", method, weight] = line.trim().split(/\s+/);
    const endpoint = parseEndpoint(target);
    if (protocol === "FWM")
      services.push({ protocol, key: { kind: "fwmark", mark: Number.parseInt(target, 16) }, destinations: [] });
    else if (endpoint && protocol === "->")
      services.at(-1)?.destinations.push({ ...endpoint, isNat: method === "Masq", weight: Number(weight) });
    else if (endpoint) services.push({ protocol, key: { kind: "address", ...endpoint }, destinations: [] });
  }
  return services;
}

function parseEndpoint(text: string): Endpoint | undefined {
  const [, ipv4, ipv6, port = ""] = /^(?:([\dA-F]{8})|\[([\da-f:]+)\]):([\dA-F]{4})$/.exec(text) ?? [];
  const address = ipv4 === undefined ? ipv6 : Buffer.from(ipv4, "hex").join(".");
  return address === undefined ? undefined : { address, port: Number.parseInt(port, 16) };
}

/**
 * Returns the virtual servers that are missing from the kernel's table, and the states of the others' real servers. A
 * group is never missing, because with `nftables_ipvs` its services have marks that only keepalived knows. Nor is a
 * virtual server whose address the parser could not resolve.
 */
export function compareWithTable(
  configured: readonly VirtualServer[],
  table: readonly KernelService[],
): TableComparison {
  const matches = configured.map((server) => ({ server, services: table.filter((each) => belongsTo(each, server)) }));
  return {
    missing: matches
      .filter(({ server, services }) => services.length === 0 && !server.group && server.keys.every(isResolved))
      .map(({ server }) => backendName(server)),
    servers: matches.flatMap(({ server, services }) => (services.length > 0 ? serverStates(server, services) : [])),
  };
}

function isResolved(key: ServiceKey): boolean {
  return key.kind === "fwmark" ? Number.isInteger(key.mark) : isIP(key.address) !== 0 && Number.isInteger(key.port);
}

function belongsTo({ key: actual, protocol }: KernelService, server: VirtualServer): boolean {
  return server.keys.some((key) => {
    if (key.kind === "fwmark") return actual.kind === "fwmark" && actual.mark === key.mark;
    const isSame = actual.kind === "address" && isSameAddress(actual, key) && actual.port === key.port;
    return isSame && protocol === (server.protocol ?? protocol);
  });
}

/**
 * Returns the state of each real server of a virtual server. keepalived removes a server that has failed its check, or
 * with `inhibit_on_failure` sets its weight to 0.
 */
function serverStates(virtualServer: VirtualServer, services: readonly KernelService[]): ServerState[] {
  const { realServers, sorryServer } = virtualServer;
  const destinations = services.flatMap((service) => service.destinations);
  const known = [...realServers, ...(sorryServer ? [sorryServer] : [])];
  // Something other than this configuration has added these, and they get clients too.
  const others = destinations
    .filter((destination) => !known.some((server) => isDestinationOf(destination, server)))
    .map((destination) => ({ ...destination, isChecked: false }));
  const states = [...realServers.filter(({ address }) => isIP(address)), ...others].map((server): ServerState => {
    const weight = destinations.find((each) => isDestinationOf(each, server))?.weight;
    const isDown = weight === undefined || (weight === 0 && server.weight > 0);
    return {
      backend: backendName(virtualServer),
      server: endpointName(server),
      admin: server.weight === 0 ? "drain" : "ready",
      health: isDown ? "down" : server.isChecked ? "up" : "unchecked",
      weight: String(weight || server.weight),
    };
  });
  return [...new Map(states.map((state) => [state.server, state])).values()];
}

function isDestinationOf(destination: Destination, server: Endpoint): boolean {
  const isSamePort = !destination.isNat || server.port === 0 || server.port === destination.port;
  return isSamePort && isSameAddress(destination, server);
}

function isSameAddress(a: Endpoint, b: Endpoint): boolean {
  return canonicalAddress(a.address) === canonicalAddress(b.address);
}

/**
 * Returns the name of a virtual server, such as `192.0.2.10:80`, `192.0.2.10:53-udp`, `fwmark-1`, or that of its group.
 */
export function backendName({ group, keys: [key], protocol = "TCP" }: VirtualServer): string {
  const suffix = protocol === "TCP" ? "" : `-${protocol.toLowerCase()}`;
  if (group !== undefined || !key) return `${group}${suffix}`.replace(/[^\w.:-]/g, "_");
  return key.kind === "fwmark" ? `fwmark-${key.mark}` : endpointName(key) + suffix;
}

/**
 * Returns an address and a port as a name. A name cannot contain brackets, so a dot separates the port from an IPv6
 * address, as in tcpdump.
 */
function endpointName({ address, port }: Endpoint): string {
  return [canonicalAddress(address), ...(port ? [port] : [])].join(address.includes(":") ? "." : ":");
}
