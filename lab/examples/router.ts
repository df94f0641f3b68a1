/** A pair of routers between a LAN and a provider: NAT for IPv4, a stateful firewall for IPv6, and conntrackd. */
import { once } from "node:events";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { createInterface } from "node:readline";
import type { NodeName } from "../../src/core/model/names.js";
import { LabError } from "../common/command.js";
import type { Lab } from "../lab.js";
import type { Machine } from "../namespaces/machine.js";
import { exampleDirectory, type Setup, type Site } from "./site.js";

const WAN_SUBNET = 2;
/** A host on the Internet, and the source address that it must see. */
const TARGETS = [
  { family: "IPv4", host: "198.18.9.1", source: "::ffff:198.18.2.2" },
  { family: "IPv6", host: "fd00:18:9::1", source: "fd00:18::31" },
] as const;
const TIMEOUT_MS = 40_000;

/** Port 7 answers each line, and port 80 each request, with the client's address. */
const SERVER = `
require("net").createServer((s) => s.on("error", () => {}).on("data", () => s.write(s.remoteAddress + "\\n"))).listen(7);
require("http").createServer((q, r) => r.end(q.socket.remoteAddress)).listen(80, () => console.log("listening"));`;
const CLIENT = `process.stdin.pipe(require("net").connect(7, process.argv[1])).pipe(process.stdout)`;

export const router: Setup = {
  name: "router",
  title: "A pair of routers: WAN and LAN addresses, routes, NAT and conntrackd, for IPv4 and IPv6",
  links: 2,
  files: { "conntrackd.conf": "conntrackd" },
  resources: "resources.crm",
  servers: ["isp"],
  needsRoot: true,
  startServer: startProvider,
  prepare: setSyncAddress,
  boot: bootRouter,
  run,
};

async function run(site: Site): Promise<void> {
  const { cluster, client } = site;
  await shell(
    client,
    "ip address add fd00:18::31/64 dev eth0 nodad",
    "ip route replace default via 198.18.0.1",
    "ip route add default via fd00:18::1",
  );
  const first = await site.holder("lan");
  const second = site.otherNode(first);
  const connections = TARGETS.map((target) => ({ ...target, ask: connect(client, target.host) }));
  const expectForwarding = async () => {
    for (const { family, host, source, ask } of connections) {
      site.expect(`${family}: the established connection comes from`, await ask(), source);
      const url = `http://${host.includes(":") ? `[${host}]` : host}/`;
      site.expect(
        `${family}: a new connection comes from`,
        await site.get(url, ["--retry", "5", "--retry-all-errors"]),
        source,
      );
    }
  };
  await expectForwarding();
  site.startRequests(TARGETS[0].host);
  const step = async (label: string, to: NodeName, action: () => Promise<unknown>) => {
    await waitForConnections(site, to);
    await site.step(label, "unplanned", async () => {
      await action();
      await site.waitForMove("lan", to);
    });
    await expectForwarding();
  };

  await step(`move to ${second}`, second, () => cluster.crm("resource", "move", "router", second));
  await step(`power cut of ${second}`, first, async () => {
    // The machine knows only its cluster links, and its kernel would keep answering on this one.
    await site.lab.network.detach(wanPort(site.machine(second)));
    await site.machine(second).cutPower();
  });
}

/** Waits until the node's kernel knows both established connections, which a node that has just booted must ask for. */
async function waitForConnections(site: Site, node: NodeName): Promise<void> {
  const table = site.machine(node).pathInside("/proc/1/net/nf_conntrack");
  await site.cluster.waitFor(
    `conntrackd has sent the connections to ${node}`,
    () => readFileSync(table, "utf8").match(/ESTABLISHED .* dport=7 /g)?.length === TARGETS.length,
  );
}

/** Opens one connection. The result sends a line over it, and resolves with the answer. */
function connect(client: Machine, host: string): () => Promise<string> {
  const { stdin, stdout } = client.spawn([process.execPath, "-e", CLIENT, host], ["pipe", "pipe", "ignore"]);
  if (!stdin || !stdout) throw new LabError("the client has no pipes");
  const lines = createInterface({ input: stdout });
  stdin.on("error", () => undefined);
  return async () => {
    stdin.write("\n");
    const [line] = await once(lines, "line", { signal: AbortSignal.timeout(TIMEOUT_MS) }).catch(() => ["no answer"]);
    return String(line);
  };
}

async function setSyncAddress(machine: Machine): Promise<void> {
  await shell(machine, `sed -i '/^ *IPv4_interface/s/11$/${hostNumber(machine)}/' /etc/conntrackd/conntrackd.conf`);
}

async function bootRouter(machine: Machine, lab: Lab): Promise<void> {
  await plugIntoWan(machine, lab);
  const file = (name: string) => join(exampleDirectory(router), name);
  await shell(
    machine,
    `ip address add fd00:18::${hostNumber(machine)}/64 dev eth0 nodad`,
    `nft -f ${file("router.nft")}`,
    `sysctl -q -p ${file("sysctl.conf")}`,
  );
}

/** Starts the provider's gateway, which also stands in for the Internet. It has no route to the LAN's IPv4 network. */
async function startProvider(machine: Machine, _number: number, lab: Lab): Promise<void> {
  await plugIntoWan(machine, lab);
  await shell(
    machine,
    "ip link set eth0 down",
    "ip address add 198.18.2.1/30 dev eth2",
    "ip address add fd00:18:2::1/64 dev eth2 nodad",
    "ip route add fd00:18::/64 via fd00:18:2::2",
    ...TARGETS.map(({ host }) => `ip address add ${host} dev lo`),
  );
  const { stdout } = machine.spawn([process.execPath, "-e", SERVER], ["ignore", "pipe", "ignore"]);
  if (stdout) await once(stdout, "data", { signal: AbortSignal.timeout(TIMEOUT_MS) });
}

/** Adds eth2, without an address. */
async function plugIntoWan(machine: Machine, { network }: Lab): Promise<void> {
  const mac = `02:00:00:02:00:${hostNumber(machine)}`;
  await network.attach({ port: wanPort(machine), link: 2, subnet: WAN_SUBNET, initPid: machine.initPid, mac });
  await shell(machine, "ip link set eth2 up");
}

function wanPort({ name }: Machine): string {
  return `${name}-wan`;
}

function hostNumber({ address }: Machine): string {
  return address.slice(address.lastIndexOf(".") + 1);
}

function shell(machine: Machine, ...lines: readonly string[]): Promise<string> {
  return machine.runOrFail(["sh", "-ec", lines.join("\n")]);
}
