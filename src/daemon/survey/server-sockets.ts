/** Finds the sockets of a proxy or a unit. Another user's listener on the same address must not be taken for theirs. */

import { readFile } from "node:fs/promises";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { listChildren } from "../../agents/builtin/processes.js";
import { type Bind, listBinds, listStatisticsSections } from "../../agents/builtin/servers/haproxy-configuration.js";
import { parseListener } from "../../agents/builtin/servers/ports.js";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import type { ProbedServer } from "../../core/address-probe/tasks.js";
import { mayBeUnit } from "../../core/cib/agent-traits.js";
import { isHaproxy } from "../../core/cib/health/server-states.js";
import { groupBy } from "../../core/model/collections.js";
import type { ResourceId } from "../../core/model/names.js";
import { listTcpSockets, type TcpSocket } from "../../linux/netlink/tcp-sockets.js";
import { socketsOf } from "../../linux/programs.js";
import { readUnitProperties } from "../diagnosis/unit-properties.js";
import { loadedConfiguration } from "./state-files.js";

const MAX_LISTENERS_PER_USER = 256;
/** A unit's listener on such a port was probably given it by the kernel, and gets another after a restart. */
const FIRST_EPHEMERAL_PORT = 32768;
const MAX_PROCESSES = 32;
const MAX_PARTS = 8;
/** Where systemd's hierarchy is with cgroup v2, and with v1. */
const CGROUP_ROOTS = ["/sys/fs/cgroup", "/sys/fs/cgroup/systemd"];

export interface ServerHost {
  /** Has the state files of the built-in agents. */
  readonly directory: string;
  /** Returns the processes that the agent of a primitive has named. */
  watchedProcesses(resource: ResourceId): readonly number[];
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
  servers: readonly ProbedServer[],
  sockets: readonly TcpSocket[],
  host: ServerHost,
) {
  const found: TcpSocket[] = [];
  for (const server of servers) {
    const inodes = await findServerSockets(server, host);
    const isStable = ({ local }: TcpSocket) => !mayBeUnit(server.agent) || local.port < FIRST_EPHEMERAL_PORT;
    const ignored = isHaproxy(server) ? statisticsPorts(loadedConfiguration(server, host.directory)) : [];
    found.push(
      ...sockets.filter((each) => inodes.has(each.inode) && isStable(each) && !ignored.includes(each.local.port)),
    );
  }
  return found;
}

/** Returns the sockets that get the clients of an address, by port. A port can have several, as during a reload. */
export function socketsByPort(address: string, sockets: readonly TcpSocket[]) {
  const reached = sockets.filter((socket) => acceptsClientsOf(address, socket));
  return [...groupBy(reached, ({ local }) => local.port)];
}

/** Returns whether the listener would get the connections to an address of this node. */
function acceptsClientsOf(address: string, { local, isIpv6Only }: TcpSocket): boolean {
  const isIpv6 = address.includes(":");
  if (local.address === "::") return isIpv6 || !isIpv6Only;
  return local.address === "0.0.0.0" ? !isIpv6 : local.address === address;
}

/** Returns the ports that only show statistics. They are for operators, so they say nothing about the service's clients. */
function statisticsPorts(text: string): number[] {
  const sections = listStatisticsSections(text);
  const binds = listBinds(text);
  const portsOf = (some: readonly Bind[]) =>
    some.flatMap(({ endpoint }) => parseListener(endpoint)).map(({ ports: [first] }) => first);
  const serving = portsOf(binds.filter(({ section }) => !sections.includes(section)));
  return portsOf(binds).filter((port) => !serving.includes(port));
}

/** Resolves with the inodes of the sockets. */
async function findServerSockets({ resource, agent }: ProbedServer, host: ServerHost): Promise<Set<number>> {
  const watched = host.watchedProcesses(resource);
  const others = mayBeUnit(agent) ? await unitProcesses(unitName(agent.type)) : watched.flatMap(listChildren);
  const inodes = new Set<number>();
  for (const pid of [...new Set([...watched, ...others])].slice(0, MAX_PROCESSES)) {
    for (const inode of socketsOf(pid)) inodes.add(inode);
    await yieldToEvents();
  }
  return inodes;
}

/** Includes the parts of an umbrella, such as postgresql.service. */
async function unitProcesses(unit: string | undefined): Promise<number[]> {
  if (!unit || !isSystemdRunning()) return [];
  const main = await readUnitProperties(unit);
  const names = main("ConsistsOf").flatMap((list) => list.split(" "));
  const parts = await Promise.all(names.slice(0, MAX_PARTS).map(readUnitProperties));
  const groups = [main, ...parts].flatMap((properties) => properties("ControlGroup"));
  const files = groups.flatMap((group) => CGROUP_ROOTS.map((root) => `${root}${group}/cgroup.procs`));
  const lists = await Promise.all(files.map((file) => readFile(file, "latin1").catch(() => "")));
  return lists.flatMap((list) => list.split("\n", MAX_PROCESSES).filter(Boolean).map(Number));
}
