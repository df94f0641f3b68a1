/**
 * Three nodes in separate subnets, each with a BGP and BFD session to one router. All of them run BIRD with the files
 * of examples/bgp-anycast, which announce and accept host routes in 198.19.0.0/24.
 *
 *     client, backends (subnet 0) ── router ─┬─ lb1 (subnet 1)
 *                                            ├─ lb2 (subnet 2)
 *                                            └─ lb3 (subnet 3)
 */
import { copyFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { Cluster } from "../cluster/cluster.js";
import { LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import { PROJECT } from "../common/project.js";
import type { Lab } from "../lab.js";
import type { Machine } from "../namespaces/machine.js";
import { Bird } from "./bird.js";

/** The `subnets` setting of the cluster. */
export const NODE_SUBNETS = [1, 2, 3];
/** The `links` argument for clients and backends. */
export const CLIENT_LINK = { subnet: 0 };

const EXAMPLE = join(PROJECT, "examples", "bgp-anycast");
const TIMEOUT_MS: Millis = 60_000;
const POLL_MS: Millis = 50;

/**
 * Hashes on addresses, protocol and ports, as a hardware router does. Policy 1 would reuse the hash of the sender's
 * socket, which crosses a veth pair and changes with each retransmission.
 */
const ECMP_SCRIPT =
  "cd /proc/sys/net/ipv4 && echo 0x37 >fib_multipath_hash_fields && echo 3 >fib_multipath_hash_policy";

export class RoutedNetwork {
  private constructor(
    readonly router: Bird,
    private readonly nodes: readonly Bird[],
  ) {}

  /** Starts the router and BIRD, and waits for the sessions. The cluster must have been started in NODE_SUBNETS. */
  static async start(lab: Lab, cluster: Cluster): Promise<RoutedNetwork> {
    const machine = await lab.startRouter("router", [CLIENT_LINK.subnet, ...NODE_SUBNETS]);
    await machine.runOrFail(["sh", "-c", ECMP_SCRIPT]);
    const router = await Bird.install(machine, join(EXAMPLE, "router.conf"));
    const network = new RoutedNetwork(
      router,
      await Promise.all(cluster.nodes.map((node) => installBird(node.machine))),
    );
    await network.waitForSessions();
    return network;
  }

  bird(node: NodeName): Bird {
    const found = this.nodes.find(({ machine }) => machine.name === node);
    if (!found) throw new LabError(`unknown node: ${node}`);
    return found;
  }

  /** Returns the nodes to which the router's kernel forwards the address, in the order of the cluster. */
  async nextHops(address: string): Promise<readonly NodeName[]> {
    const words = (await this.router.machine.runOrFail(["ip", "route", "show", address])).split(/\s+/);
    return this.nodes.filter(({ machine }) => words.includes(machine.address)).map(({ machine }) => machine.name);
  }

  /** Waits until the router forwards the address to exactly these nodes. */
  waitForNextHops(address: string, nodes: readonly NodeName[]): Promise<void> {
    const expected = nodes.toSorted().join(", ");
    return waitForValue(`the next hops of ${address}`, expected, async () => (await this.nextHops(address)).join(", "));
  }

  /** Waits until the router has a BGP session and a BFD session with every node. */
  async waitForSessions(): Promise<void> {
    const count = async (pattern: RegExp, ...command: string[]) =>
      (await this.router.command(...command)).match(pattern)?.length ?? 0;
    const { length } = this.nodes;
    await waitForValue("the number of BGP sessions", length, () => count(/ Established/g, "show", "protocols"));
    await waitForValue("the number of BFD sessions", length, () => count(/ Up /g, "show", "bfd", "sessions"));
  }
}

function installBird(machine: Machine): Promise<Bird> {
  const configFile = join(machine.disk, "bird.conf");
  copyFileSync(join(EXAMPLE, "bird.conf"), configFile);
  const router = machine.address.replace(/\d+$/, "1");
  writeFileSync(join(machine.disk, "node.conf"), `define NODE = ${machine.address};\ndefine ROUTER = ${router};\n`);
  return Bird.install(machine, configFile);
}

async function waitForValue<T>(description: string, expected: T, read: () => Promise<T>): Promise<void> {
  const deadline = monotonicMs() + TIMEOUT_MS;
  for (let actual = await read(); actual !== expected; actual = await read()) {
    if (monotonicMs() > deadline) throw new LabError(`${description}: expected [${expected}], got [${actual}]`);
    await delay(POLL_MS);
  }
}
