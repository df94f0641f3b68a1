/**
 * Takes a port even if an unprivileged user has bound it, which any user can do while the daemon is not running.
 *
 * The socket is then bound to a spare port instead, and nftables rewrites the port in its packets. Peers, connection
 * tracking and the host's firewall see only the configured port. Killing the holder would not do: it may be innocent,
 * it can come back, and a socket in TIME_WAIT blocks a port without any process.
 */
import type { EventEmitter } from "node:events";
import { type AddressInfo, isIPv6 } from "node:net";
import { errorSummary } from "../../core/model/invariant.js";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { shellQuote } from "../../core/model/shell.js";
import type { Message } from "../../linux/netlink/message.js";
import { addChain, addTable } from "../../linux/netlink/nftables.js";
import { hasAddress, hasLocalDestination, rewritePort } from "../../linux/netlink/nftables-rules.js";
import { listTcpSockets, type TcpSocket } from "../../linux/netlink/tcp-sockets.js";
import { isRoot } from "../../linux/programs.js";
import type { Logger } from "../log.js";
import { isOverdue, NftablesSession } from "../system/nftables-session.js";

/** No service is registered for these ports. */
const SPARE_PORTS = [1002, 1003, 1004, 1005, 1006, 1007, 1009, 1011, 1012, 1013, 1014, 1015];
/** The last resort without CAP_NET_BIND_SERVICE. The kernel chooses a port, unless other users have bound them all. */
const ANY_PORT = 0;
const TIMEOUT_MS = 5000;
/** Hook priorities before and after those of firewalls, NAT and connection tracking. */
const FIRST = -1_000_000;
const LAST = 1_000_000;

export interface Endpoint {
  readonly protocol: "tcp" | "udp";
  /** Undefined for all addresses. */
  readonly address: string | undefined;
  readonly port: number;
}

/**
 * Resolves with the socket that `bind` returns for the endpoint's port or for a spare one. The redirection ends with the
 * socket's `close` event. Rejects with EADDRINUSE if root or this user has the port, or if it cannot be redirected.
 */
export async function takePort<Socket extends EventEmitter & { address(): unknown; close(): unknown }>(
  endpoint: Endpoint,
  logger: Logger,
  bind: (port: number) => Promise<Socket>,
): Promise<Socket> {
  try {
    return await bind(endpoint.port);
  } catch (error) {
    if (!isBoundByAnotherUser(endpoint, error)) throw error;
    const taken = `another user has bound ${endpoint.protocol.toUpperCase()} port ${endpoint.port}`;
    for (const candidate of [...SPARE_PORTS, ANY_PORT]) {
      const socket = await bind(candidate).catch(() => undefined);
      if (!socket) continue;
      const { port: spare } = socket.address() as AddressInfo;
      const problem = await redirect(endpoint, spare, socket);
      if (problem === undefined) {
        const advice = `find the process with \`ss -anp sport = ${shellQuote(endpoint.port)}\``;
        logger.warn({ ...endpoint }, `${taken}, so its traffic is redirected to port ${spare}; ${advice}`);
        return socket;
      }
      socket.close();
      logger.error({ ...endpoint }, `${taken}, and its traffic cannot be redirected: ${problem}`);
      break;
    }
    throw error;
  }
}

/**
 * Returns whether a bind has failed with `error` only because of an unprivileged user, from whom `takePort` takes the
 * port.
 */
export function isBoundByAnotherUser(endpoint: Endpoint, error: unknown): boolean {
  return (error as NodeJS.ErrnoException).code === "EADDRINUSE" && !hasTrustedHolder(endpoint);
}

/**
 * Returns true if root or this user listens there, as corosync or a second daemon would, or if the kernel cannot tell.
 */
function hasTrustedHolder({ protocol, address, port }: Endpoint): boolean {
  const own = address && canonicalAddress(withoutZone(address));
  const overlaps = ({ local, isIpv6Only }: TcpSocket) =>
    !own ||
    local.address === own ||
    local.address === (isIPv6(own) ? "::" : "0.0.0.0") ||
    (local.address === "::" && !isIpv6Only);
  try {
    const query = {
      states: ["listening", "closed"],
      ports: [port],
      isUdp: protocol === "udp",
      maxPerUser: 16,
    } as const;
    return listTcpSockets(query).some((socket) => isRoot(socket.uid) && overlaps(socket));
  } catch {
    return true;
  }
}

/** Resolves with the error, or undefined on success. */
async function redirect(endpoint: Endpoint, spare: number, socket: EventEmitter): Promise<string | undefined> {
  const session = new NftablesSession();
  socket.once("close", () => void session.close());
  const call = session.run(redirectionRules(`quorate_port_${session.id}`, endpoint, spare));
  if (await isOverdue(call, TIMEOUT_MS)) return `the kernel did not answer within ${TIMEOUT_MS} ms`;
  return call.then(() => undefined, errorSummary);
}

/**
 * Returns the nftables messages that redirect the endpoint to the `spare` port. A table with an owner survives `nft
 * flush ruleset`, and disappears with its owner.
 */
function redirectionRules(name: string, { protocol, address, port }: Endpoint, spare: number): readonly Message[] {
  const table = { family: "inet", name } as const;
  const rewrite = (direction: "source" | "destination", from: number, to: number) => [
    ...(address === undefined ? [] : hasAddress(direction, withoutZone(address))),
    ...rewritePort(protocol, direction, from, to),
  ];
  const toSpare = rewrite("destination", port, spare);
  const chains = [
    // The kernel looks for a connected socket before the input hook, and must not find the other user's.
    ["prerouting", LAST, address === undefined ? [...hasLocalDestination(), ...toSpare] : toSpare],
    ["input", FIRST, rewrite("destination", spare, port)],
    ["input", LAST, toSpare],
    ["output", FIRST, rewrite("source", spare, port)],
  ] as const;
  return [
    addTable(table, true),
    ...chains.flatMap(([hook, priority, rule], index) =>
      addChain(table, { name: `step${index}`, filter: { hook, priority }, rules: [rule] }),
    ),
  ];
}

function withoutZone(address: string): string {
  return address.replace(/%.*/, "");
}
