/** Finds the TCP and UDP ports on which a node would get the clients of a service address. */
import { readFileSync } from "node:fs";
import { LISTENING_STATES, type Protocol } from "../../agents/builtin/checks/listeners.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import { Network } from "../../agents/builtin/vip/network.js";
import type { Endpoint, SurveyedListener, SurveyRequest } from "../../core/health/survey/survey.js";
import { unlessThrown } from "../../core/model/invariant.js";
import { LOOPBACK_INDEX } from "../../linux/netlink/links.js";
import type { TcpSocket } from "../../linux/netlink/tcp-sockets.js";
import { isRoot, isSystemUser } from "../../linux/programs.js";
import { readSetting } from "../../linux/sysctl.js";
import { withoutComments } from "./nginx-configuration.js";
import type { Route } from "./request.js";
import {
  FIRST_EPHEMERAL_PORT,
  listListeners,
  type ServerHost,
  selectOwnSockets,
  socketsByPort,
} from "./server-sockets.js";
import { loadedConfiguration } from "./state-files.js";

/** The endpoints of `listen` in nginx, and of `bind` and `dgram-bind` in HAProxy. */
const LISTEN_DIRECTIVE = /\b(?:listen|bind)[ \t]+([^\s;]+)/g;

/** Where a check asks a port of its own node. */
export const LOOPBACK_ADDRESSES = ["127.0.0.1", "::1"];

export type SurveyScope = Pick<SurveyRequest, "servers" | "addresses">;

/** The kernel's lists, read once for all scopes of a survey. Each list has the sockets of both protocols. */
export interface Snapshot {
  readonly network: Network;
  /** On the addresses of the scopes that have servers, and on the wildcards. */
  readonly sockets: readonly TcpSocket[];
  /** Only on the `foreignPorts`, but also on the loopback addresses. */
  readonly foreignSockets: readonly TcpSocket[];
  /** The kernel gives a socket that asks for no port this one, or a higher one. */
  readonly firstEphemeralPort: number;
}

export interface FoundListener extends Required<SurveyedListener> {
  readonly route: Route;
}

export interface Listeners extends Readonly<Record<Protocol, readonly FoundListener[]>> {
  /** These include the ports that the stated ones exclude. */
  readonly allTcp: readonly FoundListener[];
  readonly allUdp: readonly FoundListener[];
  /** The processes of all servers are known. */
  readonly isComplete: boolean;
}

/** Throws if the kernel cannot be asked. */
export function takeSnapshot(scopes: readonly SurveyScope[]): Snapshot {
  const list = (wanted: SurveyScope["addresses"], ports?: number[]) => {
    const addresses = [...new Set(wanted.map(({ address }) => address))];
    if (addresses.length === 0) return [];
    // The kernel may lack the module udp_diag.
    return [...listListeners(addresses, ports), ...(unlessThrown(() => listListeners(addresses, ports, "udp")) ?? [])];
  };
  const all = scopes.flatMap(({ addresses }) => addresses);
  const range = unlessThrown(() => readFileSync("/proc/sys/net/ipv4/ip_local_port_range", "latin1"));
  return {
    network: new Network(),
    sockets: list(scopes.flatMap(({ servers, addresses }) => (servers.length > 0 ? addresses : []))),
    foreignSockets: list(
      [...all, ...LOOPBACK_ADDRESSES.map((address) => ({ address }))],
      [...new Set(all.flatMap(({ foreignPorts = [] }) => foreignPorts))],
    ),
    firstEphemeralPort: Math.min(Number.parseInt(range ?? "", 10) || Infinity, FIRST_EPHEMERAL_PORT),
  };
}

/** Resolves with the listeners, sorted by address as in `scope`, and then by port. */
export async function findListeners(scope: SurveyScope, snapshot: Snapshot, host: ServerHost): Promise<Listeners> {
  const { servers, addresses } = scope;
  const isIntended = intentionTest(scope, snapshot, host);
  const own = await selectOwnSockets(servers, snapshot.sockets.filter(isIntended), host);
  const found = addresses.map(({ address, ports, foreignPorts = [] }) => {
    const { network } = snapshot;
    const isHolder =
      network.holders([address]).some(({ index }) => index !== LOOPBACK_INDEX) || network.hasRoutedAddress(address);
    const foreign = socketsByPort(address, snapshot.foreignSockets)
      .filter(([port]) => foreignPorts.includes(port))
      // What a standby has in addition raises no alarm, but a socket that it omits would.
      .flatMap(([port, sockets]) => (isHolder ? withoutImpostors(port, sockets) : sockets));
    const listenersOf = (protocol: Protocol) => {
      const sockets = [...own.sockets, ...foreign].filter(({ state }) => state === LISTENING_STATES[protocol]);
      return socketsByPort(address, sockets)
        .sort(([a], [b]) => a - b)
        .map(([port, reached]) => describeListener({ address, port }, reached, network.isLocal(address)));
    };
    const isWanted = ({ port }: Endpoint) => ports?.includes(port) ?? true;
    const allTcp = listenersOf("tcp");
    const allUdp = listenersOf("udp");
    return { allTcp, allUdp, tcp: allTcp.filter(isWanted), udp: allUdp.filter(isWanted) };
  });
  return {
    allTcp: found.flatMap(({ allTcp }) => allTcp),
    allUdp: found.flatMap(({ allUdp }) => allUdp),
    tcp: found.flatMap(({ tcp }) => tcp),
    udp: found.flatMap(({ udp }) => udp),
    isComplete: own.isComplete,
  };
}

function describeListener(endpoint: Endpoint, sockets: readonly TcpSocket[], isLocal: boolean): FoundListener {
  const bound = sockets.filter(({ local }) => local.address === endpoint.address);
  const onStandby = bound.length > 0 ? "loopback" : "node-address";
  return {
    ...endpoint,
    isBoundToAddress: bound.length === sockets.length,
    route: isLocal ? "service-address" : onStandby,
  };
}

/**
 * Returns a test of whether a socket may be meant for clients. A UDP socket for a resolver or for syslog looks like a
 * server's, except for its ephemeral port. Tuning can widen that range, so a port that is stated or configured counts too.
 */
function intentionTest({ servers, addresses }: SurveyScope, snapshot: Snapshot, host: ServerHost) {
  const stated = addresses.flatMap(({ ports }) => ports ?? []);
  const configured = servers
    .map((server) => withoutComments(server, loadedConfiguration(server, host.directory)))
    .flatMap((code) => [...code.matchAll(LISTEN_DIRECTIVE)])
    .flatMap(([, endpoints = ""]) => endpoints.split(","))
    .flatMap((endpoint) => parseListener(endpoint.replace(/^\w+@/, "")));
  return ({ state, local: { port } }: TcpSocket) =>
    state === LISTENING_STATES.tcp ||
    port < snapshot.firstEphemeralPort ||
    stated.includes(port) ||
    configured.some(({ ports: [first, last] }) => first <= port && port <= last);
}

/**
 * Returns the sockets of one port without those that a local user may have added in the other protocol, to make the
 * standbys look worse. If two users have a protocol each, only the more privileged one counts, and of equals neither.
 */
function withoutImpostors(port: number, sockets: readonly TcpSocket[]): readonly TcpSocket[] {
  if (port < (readSetting("net/ipv4/ip_unprivileged_port_start") ?? 1024)) return sockets;
  return sockets.filter((socket) => {
    const rivals = sockets.filter(({ state }) => state !== socket.state);
    return (
      rivals.some(({ uid }) => uid === socket.uid) || rivals.every((rival) => privilegeOf(rival) < privilegeOf(socket))
    );
  });
}

/** Returns 2 for a socket of root, 1 for that of a service account, and 0 for that of an ordinary user. */
export function privilegeOf({ uid }: TcpSocket): number {
  return Number(isRoot(uid)) + Number(isSystemUser(uid));
}
