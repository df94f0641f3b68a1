/** Finds the sockets of a proxy or a unit. Another user's listener on the same address must not be taken for theirs. */

import { readFile } from "node:fs/promises";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { listListeningSockets, type Protocol } from "../../agents/builtin/checks/listeners.js";
import { listChildren } from "../../agents/builtin/processes.js";
import { listBinds, listStatisticsSections } from "../../agents/builtin/servers/haproxy/configuration.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import type { SystemdUnits } from "../../agents/systemd/units.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import type { ProbedServer } from "../../core/health/probe/tasks.js";
import type { Millis } from "../../core/model/duration.js";
import type { ResourceId } from "../../core/model/names.js";
import type { TcpSocket } from "../../linux/netlink/tcp-sockets.js";
import { socketsOf } from "../../linux/programs.js";
import { isNginx, listNginxServers } from "./nginx-configuration.js";
import { loadedConfiguration } from "./state-files.js";

/** A unit's listener on such a port was probably given it by the kernel, and gets another after a restart. */
export const FIRST_EPHEMERAL_PORT = 32768;
const MAX_PROCESSES = 32;
const MAX_PARTS = 8;
const SYSTEMD_TIMEOUT_MS: Millis = 2000;
/** Where systemd's hierarchy is with cgroup v2, and with v1. */
const CGROUP_ROOTS = ["/sys/fs/cgroup", "/sys/fs/cgroup/systemd"];

export interface ServerHost {
  /** Has the state files of the built-in agents. */
  readonly directory: string;
  readonly units: SystemdUnits;
  /** Returns the processes that the agent of a primitive has named, or undefined while its state is unknown. */
  watchedProcesses(resource: ResourceId): readonly number[] | undefined;
}

/** Returns the listeners on these addresses and on the wildcards. Without `ports`, returns those of all ports. */
export function listListeners(addresses: readonly string[], ports?: number[], protocol: Protocol = "tcp"): TcpSocket[] {
  return listListeningSockets(protocol, { addresses: ["0.0.0.0", "::", ...addresses], ports });
}

/**
 * Returns those of the sockets on which the service's own servers wait for clients. `isComplete` is false if the processes
 * of a server are unknown.
 */
export async function selectOwnSockets(
  servers: readonly ProbedServer[],
  sockets: readonly TcpSocket[],
  host: ServerHost,
): Promise<{ readonly sockets: readonly TcpSocket[]; readonly isComplete: boolean }> {
  const found: TcpSocket[] = [];
  let isComplete = true;
  for (const server of servers) {
    const pids = await findProcesses(server, host);
    isComplete &&= pids !== undefined;
    const isStable = ({ local }: TcpSocket) => !mayBeUnit(server.agent) || local.port < FIRST_EPHEMERAL_PORT;
    const ignored = statisticsPorts(server, host);
    const candidates = sockets.filter((each) => isStable(each) && !ignored.includes(each.local.port));
    found.push(...(await selectOpenSockets(pids ?? [], candidates)));
  }
  return { sockets: found, isComplete };
}

/** Returns the sockets that get the clients of an address, by port. A port can have several, as during a reload. */
export function socketsByPort(address: string, sockets: readonly TcpSocket[]) {
  const reached = sockets.filter((socket) => acceptsClientsOf(address, socket));
  return [...Map.groupBy(reached, ({ local }) => local.port)];
}

/** Returns whether the listener would get the connections to an address of this node. */
function acceptsClientsOf(address: string, { local, isIpv6Only }: TcpSocket): boolean {
  const isIpv6 = address.includes(":");
  if (local.address === "::") return isIpv6 || !isIpv6Only;
  return local.address === "0.0.0.0" ? !isIpv6 : local.address === address;
}

/** Returns the ports that only show statistics. They are for operators, so they say nothing about the service's clients. */
function statisticsPorts(server: ProbedServer, { directory }: ServerHost): number[] {
  const endpoints = listEndpoints(server, directory);
  const portsOf = (some: typeof endpoints) =>
    some.flatMap(({ endpoint }) => parseListener(endpoint)).map(({ ports: [first] }) => first);
  const serving = portsOf(endpoints.filter(({ isStatistics }) => !isStatistics));
  return portsOf(endpoints).filter((port) => !serving.includes(port));
}

function listEndpoints(server: ProbedServer, directory: string): { endpoint: string; isStatistics: boolean }[] {
  if (isNginx(server))
    return listNginxServers(loadedConfiguration(server, directory)).flatMap(({ listens, isStatusPage }) =>
      listens.map(({ endpoint }) => ({ endpoint, isStatistics: isStatusPage })),
    );
  if (!isHaproxy(server)) return [];
  const text = loadedConfiguration(server, directory);
  const sections = listStatisticsSections(text);
  return listBinds(text).map(({ endpoint, section }) => ({ endpoint, isStatistics: sections.includes(section) }));
}

/** Resolves with the server's processes, of which a stopped one has none, or with undefined if they are unknown. */
async function findProcesses({ resource, agent }: ProbedServer, host: ServerHost): Promise<number[] | undefined> {
  const watched = host.watchedProcesses(resource);
  if (!mayBeUnit(agent)) return watched && [...watched, ...watched.flatMap(listChildren)];
  const members = await findUnitProcesses(unitName(agent.type), host.units).catch(() => undefined);
  return members && [...(watched ?? []), ...members];
}

/**
 * Includes the parts of an umbrella, such as postgresql.service. Resolves with undefined while the unit starts or stops,
 * and rejects if systemd does not answer.
 */
async function findUnitProcesses(unit: string | undefined, units: SystemdUnits): Promise<number[] | undefined> {
  if (!unit || !isSystemdRunning()) return [];
  const deadline = performance.now() + SYSTEMD_TIMEOUT_MS;
  const main = await units.summary(unit, deadline);
  if (main.active === "activating" || main.active === "deactivating") return undefined;
  if (main.load === "not-found") return [];
  const names = (await units.consistsOf(main.path, deadline)).slice(0, MAX_PARTS);
  const parts = await Promise.all(names.map((name) => units.summary(name, deadline)));
  const groups = await Promise.all([main, ...parts].map(({ path }) => units.controlGroup(path, deadline)));
  const files = groups.filter(Boolean).flatMap((group) => CGROUP_ROOTS.map((root) => `${root}${group}/cgroup.procs`));
  const lists = await Promise.all(files.map((file) => readFile(file, "latin1").catch(() => "")));
  return lists.flatMap((list) => list.split("\n", MAX_PROCESSES).filter(Boolean).map(Number));
}

/** Resolves with those of the sockets that one of the processes has open. */
async function selectOpenSockets(pids: readonly number[], sockets: readonly TcpSocket[]): Promise<TcpSocket[]> {
  const missing = new Set(sockets.map(({ inode }) => inode));
  for (const pid of [...new Set(pids)].slice(0, MAX_PROCESSES)) {
    if (missing.size === 0) break;
    for (const inode of socketsOf(pid)) missing.delete(inode);
    await yieldToEvents();
  }
  return sockets.filter(({ inode }) => !missing.has(inode));
}
