/** Finds the ports of virtual addresses that get no new clients. An automatic move depends on it, so a doubt means "not idle". */
import { readFile } from "node:fs/promises";
import { parseIpvsTable } from "../../agents/builtin/servers/lvs/ipvs-table.js";
import { Network } from "../../agents/builtin/vip/network.js";
import { formatClientPort } from "../../core/cib/health/client-ports.js";
import { isSamePort } from "../../core/cib/health/probe-results.js";
import type { NodeSurvey } from "../../core/health/survey/node-survey.js";
import type { Endpoint } from "../../core/health/survey/survey.js";
import type { Millis } from "../../core/model/duration.js";
import { watchAnswers } from "../../linux/answer-watch.js";
import { AF_INET, AF_INET6, hostPrefix } from "../../linux/inet.js";
import { dumpInBackground, NETLINK_SOCK_DIAG } from "../../linux/netlink/socket.js";
import { OPEN_STATES, type TcpSocket, tcpSockets } from "../../linux/netlink/tcp-sockets.js";

const WATCH_MS: Millis = 2000;
/** A younger connection shows that the port accepts clients. */
const RECENT_MS: Millis = 10_000;
/** For each family. With more, no port is idle. */
const MAX_CONNECTIONS = 20_000;

type Activity = Pick<NodeSurvey, "idle" | "answering">;

const UNKNOWN: Activity = { idle: [], answering: [] };

export class IdlePorts {
  /** When each connection was first listed. The kernel cannot tell the age of one that is busy. */
  private firstSeen: ReadonlyMap<string, number> = new Map();

  /** Resolves with the idle and the answering ones of `watched`, after 2 s unless there is none to watch. Never rejects. */
  async find(watched: readonly Endpoint[]): Promise<Activity> {
    if (watched.length > 0) return this.watch(watched).catch(() => UNKNOWN);
    this.firstSeen = new Map();
    return UNKNOWN;
  }

  private async watch(watched: readonly Endpoint[]): Promise<Activity> {
    const { answering, silent } = await watchAnswers(await withoutIpvs(watched), WATCH_MS);
    if (silent.length === 0) return { idle: [], answering };
    const connections = await listConnections(silent);
    const now = performance.now();
    const keyOf = ({ local, peer }: TcpSocket) => `${formatClientPort(local)} ${formatClientPort(peer)}`;
    const firstSeen = new Map(connections.map(keyOf).map((key) => [key, this.firstSeen.get(key) ?? now]));
    this.firstSeen = firstSeen;
    const recent = connections.filter(
      (each) => Math.max(each.minAgeMs, now - (firstSeen.get(keyOf(each)) ?? now)) < RECENT_MS,
    );
    return { idle: silent.filter((endpoint) => !recent.some(({ local }) => isSamePort(local, endpoint))), answering };
  }
}

/** Omits the endpoints that IPVS may forward. They have no sockets, and their replies need not pass this node. */
async function withoutIpvs(endpoints: readonly Endpoint[]): Promise<Endpoint[]> {
  const services = parseIpvsTable(await readFile("/proc/net/ip_vs", "latin1").catch(() => ""));
  return endpoints.filter(({ port }) =>
    services.every(({ key }) => key.kind === "address" && ![0, port].includes(key.port)),
  );
}

/** Resolves with the open and the recently closed connections from other hosts. Rejects if there are too many. */
async function listConnections(endpoints: readonly Endpoint[]): Promise<TcpSocket[]> {
  const query = {
    // The SYN of the address probe leaves a half-open connection if its answer is blocked.
    states: [...OPEN_STATES.filter((state) => !state.startsWith("syn-")), "time-wait" as const],
    addresses: [...new Set(endpoints.map(({ address }) => address))],
    ports: [...new Set(endpoints.map(({ port }) => port))],
    exceptPeers: new Network().addresses.map(({ address }) => ({
      address,
      prefix: address.startsWith("127.") ? 8 : hostPrefix(address),
    })),
    asksForAge: true,
  };
  const lists = ([AF_INET, AF_INET6] as const).map(async (family) => {
    const { request, decode } = tcpSockets(family, query);
    let count = 0;
    const decodeSome = (payload: Buffer) => (++count <= MAX_CONNECTIONS ? decode(payload) : undefined);
    const sockets = await dumpInBackground(NETLINK_SOCK_DIAG, { request, decode: decodeSome });
    if (count > MAX_CONNECTIONS) throw new RangeError("there are too many connections");
    return sockets;
  });
  return (await Promise.all(lists)).flat();
}
