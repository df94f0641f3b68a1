/** Lists the TCP connections and listeners of virtual addresses, from `ss` and from connection tracking. */
import { existsSync, readFileSync } from "node:fs";
import { isIPv6 } from "node:net";
import type { Address, Connection, Listener } from "../../core/handover/state.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { run, tryRun } from "./commands.js";

const CONNTRACK_TABLE = "/proc/net/nf_conntrack";

export interface Sockets {
  /** Includes half-open and closing connections. */
  readonly connections: readonly Connection[];
  /** The local addresses of unanswered connection attempts to other hosts. */
  readonly connecting: readonly Address[];
}

export function listSockets(addresses: readonly Address[]): Sockets {
  return parseSockets(addresses.length > 0 ? run(["ss", "-Htn", ...socketFilter(addresses)]) : "");
}

export function parseSockets(output: string): Sockets {
  const connections: Connection[] = [];
  const connecting: Address[] = [];
  for (const { state, local, peer } of socketLines(output)) {
    if (state !== "SYN-SENT") connections.push([...local, ...peer].join(" "));
    else if (local[0] !== peer[0]) connecting.push(local[0]);
  }
  return { connections, connecting };
}

export function resetConnections(address: Address): void {
  tryRun(["ss", "-HtnK", ...socketFilter([address])]);
}

export function listListeners(addresses: readonly Address[]): readonly Listener[] {
  const listeners = socketLines(run(["ss", "-Htln"])).flatMap(({ local: [bound, port] }) =>
    addresses
      .filter((address) => [address, "*", isIPv6(address) ? "::" : "0.0.0.0"].includes(bound))
      .map((address) => `${address} ${port}`),
  );
  return [...new Set(listeners)];
}

/** The ports that are bound to one of the addresses, or have open or recently closed connections on it. */
export function listBusyListeners(addresses: readonly Address[]): readonly Listener[] {
  const sockets = socketLines(run(["ss", "-Htan", ...sourceFilter(addresses)]));
  return [...new Set(sockets.map(({ local }) => local.join(" ")))];
}

/** Connections that destination NAT passes to a container or another port. No socket shows their original address. */
export function listTranslated(addresses: readonly Address[]): readonly Connection[] {
  if (addresses.length === 0) return [];
  const table = existsSync(CONNTRACK_TABLE)
    ? readFileSync(CONNTRACK_TABLE, "utf8")
    : ["ipv4", "ipv6"].map((family) => tryRun(["conntrack", "-L", "-f", family, "-p", "tcp"]) ?? "").join("");
  return parseTranslated(table, addresses);
}

const TRACKED = /\btcp .* (\w+) src=(\S+) dst=(\S+) sport=(\d+) dport=(\d+) .*src=(\S+) dst=\S+ sport=(\d+)/g;

export function parseTranslated(table: string, addresses: readonly Address[]): readonly Connection[] {
  const connections: Connection[] = [];
  for (const [, state, client = "", address = "", clientPort, port, server, serverPort] of table.matchAll(TRACKED)) {
    if (state === "TIME_WAIT" || state === "CLOSE" || (server === address && serverPort === port)) continue;
    const canonical = canonicalAddress(address);
    if (addresses.includes(canonical))
      connections.push(`${canonical} ${port} ${canonicalAddress(client)} ${clientPort}`);
  }
  return connections;
}

function socketFilter(addresses: readonly Address[]): readonly string[] {
  return ["state", "connected", "exclude", "time-wait", ...sourceFilter(addresses)];
}

function sourceFilter(addresses: readonly Address[]): readonly string[] {
  const sources = addresses.map((address) => `src ${isIPv6(address) ? `[${address}]` : address}`);
  return sources.join(" or ").split(" ");
}

function socketLines(output: string) {
  return output
    .split("\n")
    .filter((line) => line !== "")
    .map((line) => {
      const [state, , , local = "", peer = ""] = line.split(/\s+/);
      return { state, local: parseEndpoint(local), peer: parseEndpoint(peer) };
    });
}

/** Accepts `192.0.2.1:80`, `[::ffff:192.0.2.1]:80`, `[fe80::1]%eth0:80` and `*:80`. */
function parseEndpoint(endpoint: string): readonly [address: string, port: string] {
  const colon = endpoint.lastIndexOf(":");
  return [endpoint.slice(0, colon).replace(/^\[(::ffff:(?=.*\.))?|\]|%.*/g, ""), endpoint.slice(colon + 1)];
}
