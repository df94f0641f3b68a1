/**
 * Finds other processes that listen on a server's TCP ports.
 *
 * A successful start does not rule them out: with SO_REUSEPORT, which HAProxy sets by default, the kernel silently
 * divides the connections among all listeners (socket(7)). Only the configured addresses and ports are looked at.
 */
import { isIP } from "node:net";
import { basename } from "node:path";
import { canonicalAddress } from "../../../core/model/ip-address.js";
import { shellQuote } from "../../../core/model/shell.js";
import { listTcpSockets, type TcpSocket } from "../../../linux/netlink/tcp-sockets.js";
import { executableOf, findSocketOwner, isRoot, socketsOf, unitOf } from "../../../linux/programs.js";
import { readProcess, type ServerProcess } from "../processes.js";
import { findOtherResource, listWorkers } from "./control.js";
import { advisory } from "./files.js";
import type { Inspection, Listener, Server } from "./server.js";

const WILDCARDS = ["0.0.0.0", "::"];
const MAX_SOCKETS_PER_USER = 64;
/** With more listeners, `socketsOf` may not find all that belong to the server. */
const MAX_OWN_LISTENERS = 4000;
/** Processes in these units were started by hand or by the cluster, so disabling the unit would be wrong. */
const PARENT_UNITS = ["quorated.service", "ssh.service", "sshd.service", "cron.service", "crond.service"];

export const SHARED_SERVER_ADVICE =
  "add the address to that service, use a configuration file with other ports, or see docs/how-to/load-balancer.md#run-two-active-nodes";

/** Parses `[ADDRESS:]PORT[-PORT]`. The result is empty if the endpoint has a host name or a variable. */
export function parseListener(endpoint: string, isTransparent = false): Listener[] {
  const [, host = "", first, last = first] = /^(?:(.*):)?(\d{1,5})(?:-(\d{1,5}))?$/.exec(endpoint) ?? [];
  const name = host.replace(/[[\]]|%.*/g, "").toLowerCase();
  const address = name === "" || name === "*" ? "0.0.0.0" : name === "localhost" ? "127.0.0.1" : name;
  const ports = [Number(first), Number(last)] as const;
  return isIP(address) && Math.max(...ports) <= 65535
    ? [{ address: canonicalAddress(address), ports, isTransparent }]
    : [];
}

/** Describes a process, other than the running server, that listens where the configuration would. Advisory. */
export function findPortConflict(server: Server, text: string, main?: ServerProcess): Promise<string | undefined> {
  return advisory(server.call, "check the ports", describeConflict(server, text, main));
}

async function describeConflict(server: Server, text: string, main?: ServerProcess): Promise<string | undefined> {
  const listeners = server.kind.listeners(text);
  const replaced = server.call.proposal.replaces;
  const [socket] = withoutOwn(() => listOverlapping(listeners), main);
  if (!socket) return undefined;
  const owner = findOwner(socket);
  // The server that a proposed one replaces is stopped first. Other users can make the search for the owner give up.
  const program = owner ? basename(executableOf(owner.pid) ?? "").replace("apache2", "httpd") : replaced;
  if (replaced && program === replaced && isRoot(socket.uid)) return undefined;
  return `${formatSocket(socket)} is already in use by ${describeOwner(server, owner)}`;
}

/** The port check of one resource's monitors. */
export class PortWatch {
  private configured = { configuration: "", listeners: [] as Listener[] };
  /** The inodes of the sockets on shared ports, when none of them took connections from the server. */
  private harmless = "";

  /** Returns a warning if another process gets some of the server's connections. */
  check(server: Inspection): string | undefined {
    const { kind, name, configuration, main } = server;
    if (configuration !== this.configured.configuration)
      this.configured = { configuration, listeners: kind.listeners(configuration) };
    const list = () => onSharedPorts(listOverlapping(this.configured.listeners));
    const sockets = list();
    const inodes = sockets.map(({ inode }) => inode).join();
    if (inodes === this.harmless) return undefined;
    const foreign = withoutOwn(list, main);
    const own = sockets.filter(({ inode }) => !foreign.some((other) => other.inode === inode));
    // The kernel prefers the more specific address, and IPv4 sockets to dual-stack ones.
    const rival = foreign.find(({ local }) =>
      own.some((each) => each.local.port === local.port && covers(each.local.address, local.address, each.isIpv6Only)),
    );
    if (rival) return `${name} shares ${formatSocket(rival)} with ${describeOwner(server, findOwner(rival))}`;
    this.harmless = inodes;
    return undefined;
  }
}

function listOverlapping(listeners: readonly Listener[]): TcpSocket[] {
  const addresses = new Set(listeners.map(({ address }) => address));
  const hasWildcard = WILDCARDS.some((address) => addresses.has(address));
  return listTcpSockets({
    states: ["listening"],
    ports: listeners.map(({ ports }) => ports),
    ...(!hasWildcard && { addresses: [...addresses, ...WILDCARDS] }),
    maxPerUser: MAX_SOCKETS_PER_USER,
  }).filter(({ local, isIpv6Only }) =>
    listeners.some(({ address, ports: [first, last] }) => {
      if (local.port < first || local.port > last) return false;
      return covers(address, local.address, true) || covers(local.address, address, isIpv6Only);
    }),
  );
}

function onSharedPorts(sockets: readonly TcpSocket[]): TcpSocket[] {
  const counts = new Map<number, number>();
  for (const { local } of sockets) counts.set(local.port, (counts.get(local.port) ?? 0) + 1);
  return sockets.filter(({ local }) => counts.get(local.port) !== 1);
}

/**
 * Returns the listeners that do not belong to the server. The server's listeners are in its main process, or with
 * HAProxy in the newest worker. A reload may be moving them, so a socket counts as foreign only if two rounds agree.
 */
function withoutOwn(list: () => TcpSocket[], main: ServerProcess | undefined): TcpSocket[] {
  let foreign = list();
  if (!main) return foreign;
  if (foreign.length > MAX_OWN_LISTENERS) return [];
  for (let round = 0; round < 2 && foreign.length > 0; round++) {
    for (const { pid } of [main, ...listWorkers(main).slice(-2)]) {
      const own = foreign.length > 0 ? socketsOf(pid) : undefined;
      foreign = foreign.filter(({ inode }) => !own?.has(inode));
    }
    const open = new Set(foreign.length > 0 ? list().map(({ inode }) => inode) : []);
    foreign = foreign.filter(({ inode }) => open.has(inode));
  }
  return foreign;
}

function covers(wide: string, narrow: string, isIpv6Only: boolean): boolean {
  const isIpv6 = narrow.includes(":");
  return wide === narrow || (wide === "0.0.0.0" && !isIpv6) || (wide === "::" && (isIpv6 || !isIpv6Only));
}

/** Formats the local address and port as ss(8) does. */
function formatSocket({ local: { address, port }, isIpv6Only }: TcpSocket): string {
  return `${address === "::" && !isIpv6Only ? "*" : address.includes(":") ? `[${address}]` : address}:${port}`;
}

/** Prefers a main process, which would replace its worker. */
function findOwner(socket: TcpSocket): ServerProcess | undefined {
  const pid = findSocketOwner(socket);
  const owner = pid === undefined ? undefined : readProcess(pid);
  const isWorker = owner && owner.group === owner.parent && executableOf(owner.parent) === executableOf(owner.pid);
  return (isWorker && readProcess(owner.parent)) || owner;
}

/**
 * Describes the process, and the command that stops it unless the cluster runs it. Its owner chooses the name, which
 * therefore must not look like advice.
 */
function describeOwner(server: Server, owner: ServerProcess | undefined): string {
  if (!owner) return "another process: find it with 'ss -ltnp'";
  if (owner.pid === 1) return "a socket unit: find it with 'systemctl list-sockets', and disable it";
  // `findOwner` returns a worker if that has its own process group.
  const parent = readProcess(owner.parent);
  const resource = findOtherResource(server, owner) ?? (parent && findOtherResource(server, parent));
  if (resource) return `the cluster's resource ${resource}: ${SHARED_SERVER_ADVICE}`;
  const unit = unitOf(owner.pid);
  const remedy =
    unit && !PARENT_UNITS.includes(unit)
      ? `run 'systemctl disable --now ${shellQuote(unit)}'`
      : `stop it with 'kill ${shellQuote(owner.pid)}'`;
  return `${owner.name.replace(/[^\w.-]/g, "?")} (pid ${owner.pid}): ${remedy}`;
}
