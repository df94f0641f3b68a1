/** The holder's half of the address probe: its listeners, its proxy's limits, and other hosts that have its addresses. */

import { setTimeout as delay } from "node:timers/promises";
import { type Bind, listBinds } from "../../agents/builtin/servers/haproxy/configuration.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import { Network } from "../../agents/builtin/vip/network.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import type { Inspection, InspectionRequest, Listener, ProbedServer } from "../../core/health/probe/tasks.js";
import type { Millis } from "../../core/model/duration.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { findClaims } from "../../linux/duplicates.js";
import { formatHardwareAddress } from "../../linux/netlink/neighbours.js";
import type { TcpSocket } from "../../linux/netlink/tcp-sockets.js";
import { surveyHaproxy } from "../survey/haproxy.js";
import { listListeners, type ServerHost, selectOwnSockets, socketsByPort } from "../survey/server-sockets.js";
import { loadedConfiguration } from "../survey/state-files.js";
import { findIsolated } from "./isolation.js";

const ANSWER_MS: Millis = 100;
const QUEUE_SAMPLES = 10;
const SAMPLE_MS: Millis = 50;
/** A worker of HAProxy, which is not root, chooses the number of rows. */
const MAX_ROWS = 100;

/** Resolves with one inspection for each request. Rejects if the kernel cannot be asked. */
export async function inspectServices(requests: readonly InspectionRequest[], host: ServerHost): Promise<Inspection[]> {
  const addresses = requests.flatMap((each) => each.addresses);
  const listOn = (ports?: number[]) => listListeners(addresses, ports);
  const knownPorts = [...new Set(requests.flatMap(({ ports }) => ports))];
  const known = listOn(knownPorts);
  // The kernel may lack the module udp_diag.
  const udp = unlessThrown(() => listListeners(addresses, knownPorts, "udp"));
  const all = requests.some(({ discovers, servers }) => discovers && servers.length > 0) ? listOn() : [];
  const tested = requests.flatMap((each) => (each.testsNetwork ? each.addresses : []));
  const [isolated, duplicates, proxies, stalled] = await Promise.all([
    findIsolated(tested, new Network()),
    findDuplicates(requests.flatMap(({ exclusive }) => exclusive)),
    inspectProxies(requests, host),
    findStalled(known, () => listOn(knownPorts)),
  ]);
  const inspections: Inspection[] = [];
  for (const request of requests) {
    const sockets = [
      ...known.filter(({ local }) => request.ports.includes(local.port)),
      ...(request.discovers ? (await selectOwnSockets(request.servers, all, host)).sockets : []),
    ];
    const own = proxies.filter(({ resource }) => request.servers.some((server) => server.resource === resource));
    inspections.push({
      service: request.service,
      listeners: request.addresses.flatMap((address) => listenersOn(address, sockets, stalled)),
      udpListeners: udp && request.addresses.flatMap((address) => listenersOn(address, udp, stalled)),
      duplicates: duplicates.filter(({ address }) => request.exclusive.includes(address)),
      connected: request.addresses.filter((address) => tested.includes(address) && !isolated.includes(address)),
      limits: own.flatMap((proxy) => limitsOf(proxy, request)),
      replies: own.flatMap(({ replies }) => replies),
    });
  }
  return inspections;
}

/** Returns a listener for each port that accepts clients of the address. It is stalled if one of its sockets is. */
function listenersOn(address: string, sockets: readonly TcpSocket[], stalled: ReadonlySet<number>): Listener[] {
  return socketsByPort(address, sockets).map(([port, own]) => ({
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
  const claims = await findClaims(network.holders(addresses), ANSWER_MS);
  return addresses.flatMap((address) => {
    const claim = claims.find((each) => each.address === address && !network.hasHardware(each.hardware));
    return claim ? { address, hardwareAddress: formatHardwareAddress(claim.hardware) } : [];
  });
}

/** Asks each HAProxy once, however many addresses it serves. */
function inspectProxies(requests: readonly InspectionRequest[], { directory }: ServerHost) {
  const proxies = new Map(
    requests.flatMap(({ servers }) => servers.filter(isHaproxy)).map((each) => [each.resource, each]),
  );
  return Promise.all([...proxies.values()].map((proxy) => inspectProxy(proxy, directory)));
}

interface ProxyReport extends Pick<Inspection, "limits" | "replies">, ProbedServer {
  /** By `frontend NAME`, the endpoints of its `bind` lines. Empty unless a limit is reached. */
  readonly binds: ReadonlyMap<string, readonly Bind[]>;
}

async function inspectProxy(proxy: ProbedServer, directory: string): Promise<ProxyReport> {
  const { limits = [], replies = [] } = (await surveyHaproxy(proxy, directory, "sections")) ?? {};
  const configuration = limits.length > 0 ? loadedConfiguration(proxy, directory) : "";
  const binds = Map.groupBy(listBinds(configuration), ({ section }) => `frontend ${section}`);
  return { ...proxy, binds, limits: limits.slice(0, MAX_ROWS), replies: replies.slice(0, MAX_ROWS) };
}

/** Returns the reached limits, without those of the frontends that are known to have other clients than the service's. */
function limitsOf({ limits, binds }: ProxyReport, { addresses, ports }: InspectionRequest): Inspection["limits"] {
  const mayServe = ({ endpoint }: Bind) => {
    const [listener] = parseListener(endpoint);
    // A name or a variable may stand for the address, but a Unix socket does not.
    if (!listener) return !/^(\/|unix@|abns@)/.test(endpoint);
    const [first, last] = listener.ports;
    const hasPort = ports.length === 0 || ports.some((port) => first <= port && port <= last);
    return hasPort && ["0.0.0.0", "::", ...addresses].includes(listener.address);
  };
  return limits.filter(({ section }) => binds.get(section)?.some(mayServe) ?? true);
}
