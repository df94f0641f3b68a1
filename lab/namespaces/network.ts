/**
 * The lab's network: one bridge per subnet, with a port for each machine, and these faults:
 *
 * - `unplug`: the machine loses carrier.
 * - `isolate`: the switch silently drops all frames from and to the machine.
 * - `block`: the switch drops frames from one port to another, in that direction only.
 * - `partition`: machines on different sides cannot reach each other. Unlisted machines reach all others.
 *
 * Faults belong to ports and survive power cycles. `heal` removes all of them.
 */
import { LabError, run, runOrFail } from "../common/command.js";

const RULES = `table bridge lab {
  set isolated { type ifname; }
  set blocked { type ifname . ifname; }
  chain forward {
    type filter hook forward priority 0; policy accept;
    iifname @isolated drop
    oifname @isolated drop
    iifname . oifname @blocked drop
  }
}
`;

export interface Attachment {
  /** The port name, at most 15 characters. */
  readonly port: string;
  /** The number of the machine's interface, starting at 0. */
  readonly link: number;
  /** The number of the switch: N for 198.18.N.0/24. */
  readonly subnet: number;
  /** A process in the network namespace that receives the peer interface, `eth<link>`. */
  readonly initPid: number;
  readonly mac: string;
}

export class LabNetwork {
  private readonly ports = new Set<string>();
  private readonly unplugged = new Set<string>();
  /** The bridges by subnet, created on first use. */
  private readonly switches = new Map<number, Promise<void>>();

  static async create(): Promise<LabNetwork> {
    const network = new LabNetwork();
    // The kernel applies bridge rules only if a bridge existed when they were loaded.
    await network.ensureSwitch(0);
    await nft(RULES);
    return network;
  }

  async attach({ port, link, subnet, initPid, mac }: Attachment): Promise<void> {
    await this.ensureSwitch(subnet);
    await changePortIfExists(port, "delete", "dev", port);
    await ip([
      `link add name ${port} type veth peer name eth${link} address ${mac} netns ${initPid}`,
      `link set dev ${port} master ${switchName(subnet)} ${this.unplugged.has(port) ? "down" : "up"}`,
    ]);
    this.ports.add(port);
  }

  /**
   * Takes the port down, so that the dying machine sends no more frames. The veth pair is destroyed later, with the
   * machine's network namespace.
   */
  async detach(port: string): Promise<void> {
    this.ports.delete(port);
    await changePortIfExists(port, "set", "dev", port, "down");
  }

  /** Records that the kernel has already destroyed the port, for example because its machine rebooted. */
  markPortDestroyed(port: string): void {
    this.ports.delete(port);
  }

  async unplug(port: string): Promise<void> {
    this.unplugged.add(port);
    if (this.ports.has(port)) await ip([`link set dev ${port} down`]);
  }

  async plug(port: string): Promise<void> {
    this.unplugged.delete(port);
    if (this.ports.has(port)) await ip([`link set dev ${port} up`]);
  }

  async isolate(port: string): Promise<void> {
    await nft(`add element bridge lab isolated { "${port}" }\n`);
  }

  async block(from: string, to: string): Promise<void> {
    await nft(`add element bridge lab blocked { ${portPair(from, to)} }\n`);
  }

  async partition(sides: readonly (readonly string[])[]): Promise<void> {
    const pairs = sides.flatMap((side) => {
      const others = sides.filter((other) => other !== side).flat();
      return side.flatMap((from) => others.map((to) => portPair(from, to)));
    });
    await nft(`flush set bridge lab blocked\nadd element bridge lab blocked { ${pairs.join(", ")} }\n`);
  }

  async heal(): Promise<void> {
    await nft("flush set bridge lab blocked\nflush set bridge lab isolated\n");
    for (const port of [...this.unplugged]) await this.plug(port);
  }

  private ensureSwitch(subnet: number): Promise<void> {
    const created = this.switches.get(subnet) ?? makeSwitch(subnet);
    this.switches.set(subnet, created);
    return created;
  }
}

/**
 * Creates the bridge of a subnet. Without a MAC address of its own, a bridge would borrow that of a port, and lose it
 * with that port.
 */
async function makeSwitch(subnet: number): Promise<void> {
  const name = switchName(subnet);
  const mac = `02:00:00:00:00:${subnet.toString(16).padStart(2, "0")}`;
  await ip([
    `link add name ${name} address ${mac} type bridge forward_delay 0 stp_state 0 mcast_snooping 0`,
    `link set dev ${name} up`,
  ]);
}

export function switchName(subnet: number): string {
  return subnet === 0 ? "lab-switch" : `lab-switch${subnet}`;
}

/** Changes a port with `ip link`. Tolerates a missing port, because its machine may be rebooting concurrently. */
async function changePortIfExists(port: string, ...args: readonly string[]): Promise<void> {
  const { code, stderr } = await run(["ip", "link", ...args]);
  if (code !== 0 && !stderr.includes("Cannot find device")) throw new LabError(`port ${port}: ${stderr.trim()}`);
}

function portPair(from: string, to: string): string {
  return `"${from}" . "${to}"`;
}

async function ip(lines: readonly string[]): Promise<void> {
  await runOrFail(["ip", "-batch", "-"], { input: `${lines.join("\n")}\n` });
}

async function nft(script: string): Promise<void> {
  await runOrFail(["nft", "-f", "-"], { input: script });
}
