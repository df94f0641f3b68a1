/**
 * A network like a public cloud's. Every machine has a /32, a /128 and an on-link gateway, and no frame passes between
 * two machines, so ARP moves nothing. The lab's own network namespace is the router. It delivers each floating IP to the
 * server that the API names, and drops the packets that any other machine sends from that address.
 */
import { once } from "node:events";
import { copyFileSync, writeFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { join } from "node:path";
import { runOrFail } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Lab } from "../lab.js";
import type { Window } from "../measure/outage.js";
import { type Machine, macAddress } from "../namespaces/machine.js";
import { switchName } from "../namespaces/network.js";
import type { SystemdNode } from "../systemd/node.js";
import { type ApiFault, type CloudServer, HetznerApi, TOKEN } from "./hetzner-api.js";

export const FLOATING_IP = "198.18.9.100";
export const SECOND_FLOATING_IP = "198.18.9.101";
const FLOATING_NETWORK = "2001:2:0:9::/64";
export const FLOATING_IPS = [FLOATING_IP, SECOND_FLOATING_IP, FLOATING_NETWORK];
const GATEWAY = "198.18.0.1";
const GATEWAY_IPV6 = "fe80::1";
const METADATA_SERVER = "198.18.8.1";
export const API_ENDPOINT = `http://${GATEWAY}/v1`;
/** The options of `crm setup` without the token. They keep the driver from using Hetzner's real addresses. */
export const DRIVER_OPTIONS = [
  "--provider",
  "hetzner",
  "--endpoint",
  API_ENDPOINT,
  "--metadata-url",
  `http://${METADATA_SERVER}`,
];
const FIRST_SERVER_ID = 4701;
const BRIDGE = switchName(0);
const IF_UP_HOOK = "/etc/network/if-up.d/cloud";

const ROUTER_SCRIPT = `
cd /proc/sys/net
echo 1 | tee ipv4/ip_forward ipv6/conf/all/forwarding
echo 0 | tee ipv4/conf/all/send_redirects ipv4/conf/${BRIDGE}/send_redirects
ip address add ${GATEWAY}/24 dev ${BRIDGE}
ip address add ${GATEWAY_IPV6}/64 dev ${BRIDGE} nodad
ip address add 2001:2::1/64 dev ${BRIDGE} nodad
ip address add ${METADATA_SERVER}/32 dev lo
for ip in ${FLOATING_IPS.join(" ")}; do ip route add blackhole "$ip"; done
nft -f - <<EOF
table inet cloud {
  chain split { type filter hook forward priority 0; }
  chain senders { type filter hook forward priority 0; }
  chain output { type filter hook output priority 0; icmpv6 type nd-redirect drop; }
}
EOF
`;

export class Cloud {
  readonly api = new HetznerApi(FLOATING_IPS, (ip, server) => this.deliver(ip, server));
  /** A file with the API's token. */
  readonly tokenFile: string;
  /** The time within which the router last changed a route. */
  lastSwitch: Window = { fromMs: 0, toMs: 0 };
  private readonly owners = new Map<string, CloudServer>();

  private constructor(private readonly lab: Lab) {
    this.tokenFile = join(lab.settings.directory, "token");
    writeFileSync(this.tokenFile, `${TOKEN}\n`, { mode: 0o600 });
  }

  /** Starts the router and the API. No floating IP is assigned. */
  static async start(lab: Lab): Promise<Cloud> {
    await runOrFail(["sh", "-ec", ROUTER_SCRIPT]);
    const cloud = new Cloud(lab);
    await cloud.listen(METADATA_SERVER, (request, response) => cloud.api.serveMetadata(request, response));
    await cloud.listen(GATEWAY, (request, response) =>
      cloud.api.serveApi(request, response).catch(() => response.destroy()),
    );
    return cloud;
  }

  /** Returns the options of `crm setup` for this provider. */
  get setUpOptions(): string[] {
    return [...DRIVER_OPTIONS, "--token-file", this.tokenFile];
  }

  /** Makes the machines servers of the cloud, now and at every boot. They must have only one link, in subnet 0. */
  async connect(machines: readonly Machine[]): Promise<void> {
    for (const machine of machines) {
      const { boot } = machine;
      this.addServer(machine);
      machine.boot = () => configureServer(machine).then(boot);
    }
    await Promise.all(machines.filter(({ powered }) => powered).map(configureServer));
  }

  /** The same for running nodes with systemd, which set up their network themselves at a boot. Gives them `hcloud`. */
  async connectSystemdNodes(nodes: readonly SystemdNode[]): Promise<void> {
    const hcloud = (await runOrFail(["sh", "-c", "command -v hcloud"])).trim();
    for (const node of nodes) {
      const { machine } = node;
      const { boot } = machine;
      this.addServer(machine);
      machine.boot = () => isolatePort(machine).then(boot);
      await node.writeFile(IF_UP_HOOK, `#!/bin/sh -e\n[ "$IFACE" = eth0 ] || exit 0\n${serverScript(machine)}`);
      await node.sh(`chmod 755 ${IF_UP_HOOK}`);
      copyFileSync(hcloud, `/proc/${machine.initPid}/root/usr/bin/hcloud`);
      await configureServer(machine);
    }
  }

  /** Makes the API fail for the named servers, or by default for all. `undefined` repairs it. */
  setFault(fault: ApiFault | undefined, servers = this.api.servers.map(({ name }) => name)): void {
    for (const name of servers) {
      if (fault) this.api.faults.set(name, fault);
      else this.api.faults.delete(name);
    }
  }

  /** Drops the packets between the own addresses of two servers. Both still reach the API and the floating IPs. */
  async split(first: string, second: string): Promise<void> {
    const addresses = [first, second].map((name) => this.server(name).address);
    const rules = [addresses, addresses.map(ipv6Of)].map((pair) => {
      const family = familyOf(pair.join());
      const set = `{ ${pair.join(", ")} }`;
      return `add rule inet cloud split ${family} saddr ${set} ${family} daddr ${set} drop`;
    });
    await nft(rules);
  }

  heal(): Promise<void> {
    return nft(["flush chain inet cloud split"]);
  }

  /** Throws an Error if there is no such server. */
  server(name: string): CloudServer {
    const found = this.api.servers.find((each) => each.name === name);
    if (!found) throw new Error(`no server ${name}`);
    return found;
  }

  private addServer({ name, address }: Machine): void {
    this.api.servers.push({ id: FIRST_SERVER_ID + this.api.servers.length, name, address });
  }

  private async deliver(ip: string, server: CloudServer): Promise<void> {
    // Both servers may send while the route changes, so that the switch itself loses no packet.
    await this.allowSenders({ ip, server });
    const nextHop = ip.includes(":") ? ipv6Of(server.address) : server.address;
    const fromMs = monotonicMs();
    await runOrFail(["ip", "route", "replace", ip, "via", nextHop]);
    this.lastSwitch = { fromMs, toMs: monotonicMs() };
    this.owners.set(ip, server);
    await this.allowSenders();
  }

  private allowSenders(next?: { readonly ip: string; readonly server: CloudServer }): Promise<void> {
    const rules = FLOATING_IPS.map((ip) => {
      const senders = [this.owners.get(ip), next?.ip === ip ? next.server : undefined].flatMap((each) => each ?? []);
      const exceptions = senders.map(({ address }) => `ether saddr != ${macAddress(address)}`).join(" ");
      return `add rule inet cloud senders ${familyOf(ip)} saddr ${ip} ${exceptions} drop`;
    });
    return nft(["flush chain inet cloud senders", ...rules]);
  }

  private async listen(address: string, listener: RequestListener): Promise<void> {
    const server = createServer(listener).listen(80, address);
    await once(server, "listening");
    this.lab.onClose(() => server.close().closeAllConnections());
  }
}

async function configureServer(machine: Machine): Promise<void> {
  await isolatePort(machine);
  await machine.runOrFail(["sh", "-ec", serverScript(machine)]);
}

async function isolatePort(machine: Machine): Promise<void> {
  await runOrFail(["ip", "link", "set", "dev", machine.port(0), "type", "bridge_slave", "isolated", "on"]);
}

function serverScript({ address }: Machine): string {
  return `
echo 0 >/proc/sys/net/ipv4/ip_forward
ip address add ${address}/32 dev eth0
ip address delete ${address}/24 dev eth0
ip address add ${ipv6Of(address)}/128 dev eth0 nodad
ip route add ${GATEWAY} dev eth0
ip route add default via ${GATEWAY}
ip -6 route add default via ${GATEWAY_IPV6} dev eth0
`;
}

/** Returns 2001:2::N for 198.18.0.N. */
function ipv6Of(address: string): string {
  return `2001:2::${address.split(".")[3]}`;
}

function familyOf(address: string): "ip" | "ip6" {
  return address.includes(":") ? "ip6" : "ip";
}

async function nft(commands: readonly string[]): Promise<void> {
  await runOrFail(["nft", "-f", "-"], { input: `${commands.join("\n")}\n` });
}
