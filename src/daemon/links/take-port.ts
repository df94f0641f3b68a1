/**
 * Takes a port even if an unprivileged user has bound it, which any user can do while the daemon is not running.
 *
 * The socket is then bound to a privileged port instead, and nftables rewrites the port in its packets. Peers, connection
 * tracking and the host's firewall see only the configured port. Killing the holder would not do: it may be innocent,
 * it can come back, and a socket in TIME_WAIT blocks a port without any process.
 */
import { execFile } from "node:child_process";
import type { EventEmitter } from "node:events";
import { isIPv6 } from "node:net";
import { canonicalAddress } from "../../core/model/ip-address.js";
import { NftProcess } from "../gate/nft-process.js";
import type { Logger } from "../log.js";

/** No service is registered for these ports. */
const SPARE_PORTS = [1002, 1003, 1004, 1005, 1006, 1007, 1009, 1011, 1012, 1013, 1014, 1015];
const TIMEOUT_MS = 5000;
const RETRY_MS = 1000;
/** Hook priorities before and after those of firewalls, NAT and connection tracking. */
const [FIRST, LAST] = [-1_000_000, 1_000_000];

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
export async function takePort<Socket extends EventEmitter & { close(): unknown }>(
  endpoint: Endpoint,
  logger: Logger,
  bind: (port: number) => Promise<Socket>,
): Promise<Socket> {
  try {
    return await bind(endpoint.port);
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code !== "EADDRINUSE" || (await hasTrustedHolder(endpoint))) throw error;
    const taken = `another user has bound ${endpoint.protocol.toUpperCase()} port ${endpoint.port}`;
    for (const spare of SPARE_PORTS) {
      const socket = await bind(spare).catch(() => undefined);
      if (!socket) continue;
      const problem = await redirect(endpoint, spare, socket, logger);
      if (problem === undefined) {
        const advice = `find the process with \`ss -anp sport = ${endpoint.port}\``;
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

/** Whether root or this user listens there, as corosync or a second daemon would. Also true if ss(8) cannot tell. */
function hasTrustedHolder({ protocol, address, port }: Endpoint): Promise<boolean> {
  const isTrusted = (line: string) => {
    // The columns are state, two queue lengths, local address and peer address. Root's uid is not printed.
    const [, bound, uid = 0] = /^\S+ +\d+ +\d+ +\[?([^\s%\]]+)\S*:\d+ +\S+ +(?:uid:(\d+))?/.exec(line) ?? [];
    if (bound === undefined || ![0, process.geteuid?.()].includes(Number(uid))) return false;
    if (address === undefined || bound === "*" || bound === (isIPv6(address) ? "::" : "0.0.0.0")) return true;
    return canonicalAddress(bound) === canonicalAddress(withoutZone(address));
  };
  const args = ["--no-header", "--listening", "--numeric", "--extended", `--${protocol}`, `sport = :${port}`];
  return new Promise((resolve) => {
    // Only an attack fills the output buffer or takes this long, so the output counts as far as it goes.
    execFile("ss", args, { timeout: TIMEOUT_MS }, (error, output) =>
      resolve(error?.code === "ENOENT" || output.split("\n").some(isTrusted)),
    );
  });
}

/** Resolves with the error, or undefined on success. The rules belong to an nft process, and are reloaded if it dies. */
async function redirect(endpoint: Endpoint, spare: number, socket: EventEmitter, logger: Logger) {
  let nft: NftProcess;
  let retry: NodeJS.Timeout | undefined;
  const load = () => {
    nft = new NftProcess((reason) => {
      logger.warn(`the redirection of port ${endpoint.port} has failed: ${reason}`);
      retry = setTimeout(load, RETRY_MS);
    });
    return nft.run(redirectionRules(`inet quorate_port_${nft.id}`, endpoint, spare), TIMEOUT_MS);
  };
  socket.once("close", () => {
    clearTimeout(retry);
    nft.kill();
  });
  return load();
}

/** A table with an owner survives `nft flush ruleset`, and disappears with its owner. */
function redirectionRules(table: string, { protocol, address, port }: Endpoint, spare: number): readonly string[] {
  const isOurs = (field: "saddr" | "daddr") =>
    address === undefined ? "" : `${isIPv6(address) ? "ip6" : "ip"} ${field} ${withoutZone(address)}`;
  const incoming = (from: number, to: number) =>
    `${isOurs("daddr")} ${protocol} dport ${from} ${protocol} dport set ${to}`;
  const chains = [
    // The kernel looks for a connected socket before the input hook, and must not find the other user's.
    ["prerouting", LAST, `${address === undefined ? "fib daddr type local" : ""} ${incoming(port, spare)}`],
    ["input", FIRST, incoming(spare, port)],
    ["input", LAST, incoming(port, spare)],
    ["output", FIRST, `${isOurs("saddr")} ${protocol} sport ${spare} ${protocol} sport set ${port}`],
  ];
  return [
    `add table ${table} { flags owner; }`,
    ...chains.flatMap(([hook, priority, rule], index) => [
      `add chain ${table} step${index} { type filter hook ${hook} priority ${priority}; }`,
      `add rule ${table} step${index} ${rule}`,
    ]),
  ];
}

function withoutZone(address: string): string {
  return address.replace(/%.*/, "");
}
