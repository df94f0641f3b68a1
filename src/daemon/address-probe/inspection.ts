/** The holder's half of the address probe: its listeners, its proxy's limits, and other hosts that have its addresses. */

import { setTimeout as delay } from "node:timers/promises";
import { Network } from "../../agents/builtin/vip/network.js";
import type { Inspection, InspectionRequest, Listener } from "../../core/address-probe/tasks.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import { groupBy } from "../../core/model/collections.js";
import type { Millis } from "../../core/model/duration.js";
import { findClaims } from "../../linux/duplicates.js";
import { formatHardwareAddress } from "../../linux/netlink/neighbours.js";
import { listTcpSockets, type TcpSocket } from "../../linux/netlink/tcp-sockets.js";
import { findServerSockets, type ServerHost } from "../survey/server-sockets.js";
import { inspectHaproxy, limitsOf, statisticsPorts } from "./haproxy.js";

const ANSWER_MS: Millis = 100;
const QUEUE_SAMPLES = 10;
const SAMPLE_MS: Millis = 50;
const MAX_LISTENERS_PER_USER = 256;
/** A unit's listener on such a port was probably given it by the kernel, and gets another after a restart. */
const FIRST_EPHEMERAL_PORT = 32768;

/** Resolves with one inspection for each request. Rejects if the kernel cannot be asked. */
export async function inspectServices(requests: readonly InspectionRequest[], host: ServerHost): Promise<Inspection[]> {
  const addresses = requests.flatMap((each) => each.addresses);
  const listOn = (ports?: number[]) => listListeners(addresses, ports);
  const knownPorts = [...new Set(requests.flatMap(({ ports }) => ports))];
  const known = listOn(knownPorts);
  const all = requests.some(({ discovers, servers }) => discovers && servers.length > 0) ? listOn() : [];
  const [duplicates, proxies, stalled] = await Promise.all([
    findDuplicates(requests.flatMap(({ exclusive }) => exclusive)),
    inspectProxies(requests, host),
    findStalled(known, () => listOn(knownPorts)),
  ]);
  const inspections: Inspection[] = [];
  for (const request of requests) {
    const sockets = [
      ...known.filter(({ local }) => request.ports.includes(local.port)),
      ...(request.discovers ? await selectOwnSockets(request.servers, all, host) : []),
    ];
    const own = proxies.filter(({ resource }) => request.servers.some((server) => server.resource === resource));
    inspections.push({
      service: request.service,
      listeners: request.addresses.flatMap((address) => listenersOn(address, sockets, stalled)),
      duplicates: duplicates.filter(({ address }) => request.exclusive.includes(address)),
      limits: own.flatMap((proxy) => limitsOf(proxy, request)),
      replies: own.flatMap(({ replies }) => replies),
    });
  }
  return inspections;
}

/** Returns the listeners on these addresses and on the wildcards. Without `ports`, returns those of all ports. */
export function listListeners(addresses: readonly string[], ports?: number[]): TcpSocket[] {
  return listTcpSockets({
    states: ["listening"],
    addresses: ["0.0.0.0", "::", ...addresses],
    ports,
    maxPerUser: MAX_LISTENERS_PER_USER,
  });
}

/** Returns those of the sockets on which the service's own servers wait for clients. */
export async function selectOwnSockets(
  servers: InspectionRequest["servers"],
  sockets: readonly TcpSocket[],
  host: ServerHost,
) {
  const found: TcpSocket[] = [];
  for (const server of servers) {
    const inodes = await findServerSockets(server, host);
    const isStable = ({ local }: TcpSocket) => !mayBeUnit(server.agent) || local.port < FIRST_EPHEMERAL_PORT;
    const ignored = isHaproxy(server) ? statisticsPorts(server.resource, host.directory) : [];
    found.push(
      ...sockets.filter((each) => inodes.has(each.inode) && isStable(each) && !ignored.includes(each.local.port)),
    );
  }
  return found;
}

/** Returns whether the listener would get the connections to an address of this node. */
export function acceptsClientsOf(address: string, { local, isIpv6Only }: TcpSocket): boolean {
  const isIpv6 = address.includes(":");
  if (local.address === "::") return isIpv6 || !isIpv6Only;
  return local.address === "0.0.0.0" ? !isIpv6 : local.address === address;
}

/**
 * Returns a listener for each port that accepts clients of the address. A port can have several sockets, as during a
 * reload. It is stalled if one of them is.
 */
function listenersOn(address: string, sockets: readonly TcpSocket[], stalled: ReadonlySet<number>): Listener[] {
  const reached = sockets.filter((socket) => acceptsClientsOf(address, socket));
  return [...groupBy(reached, ({ local }) => local.port)].map(([port, own]) => ({
    address,
    port,
    isStalled: own.some(({ inode }) => stalled.has(inode)),
  }));
}

/** Resolves with the inodes of the listeners whose queue is not empty and never shrinks. That of a busy server does. */
async function findStalled(sockets: readonly TcpSocket[], listAgain: () => TcpSocket[]): Promise<Set<number>> {
  let waiting = sockets.filter(({ queued }) => queued > 0);
  for (let sample = 0; sample < QUEUE_SAMPLES && waiting.length > 0; sample++) {
    await delay(SAMPLE_MS);
    const before = new Map(waiting.map(({ inode, queued }) => [inode, queued]));
    waiting = listAgain().filter(({ inode, queued }) => queued >= (before.get(inode) ?? Infinity));
  }
  return new Set(waiting.map(({ inode }) => inode));
}

async function findDuplicates(addresses: readonly string[]): Promise<Inspection["duplicates"]> {
  if (addresses.length === 0) return [];
  const network = new Network();
  const isOwn = (hardware: Buffer) =>
    [...network.links.values()].some((link) => link.hardware?.address.equals(hardware));
  const claims = await findClaims(network.holders(addresses), ANSWER_MS);
  return addresses.flatMap((address) => {
    const claim = claims.find((each) => each.address === address && !isOwn(each.hardware));
    return claim ? { address, hardwareAddress: formatHardwareAddress(claim.hardware) } : [];
  });
}

/** Asks each HAProxy once, however many addresses it serves. */
function inspectProxies(requests: readonly InspectionRequest[], { directory }: ServerHost) {
  const proxies = new Set(requests.flatMap(({ servers }) => servers.filter(isHaproxy)).map(({ resource }) => resource));
  return Promise.all([...proxies].map((resource) => inspectHaproxy(resource, directory)));
}
