/** Two dnsmasq servers that the cluster does not manage, and an address that follows a DNS check. */
import type { Machine } from "../namespaces/machine.js";
import type { Setup, Site } from "./site.js";

const VIP = "198.18.0.100";

export const dnsPair: Setup = {
  name: "dns-pair",
  title: "A pair of DNS servers: the address leaves a dnsmasq that dies or hangs",
  files: { "dnsmasq.conf": "dnsmasq.d" },
  resources: { recipe: "A DNS pair" },
  servers: [],
  needsRoot: true,
  boot: startDnsmasq,
  run,
};

/** Starts dnsmasq with the options of Debian's service. */
async function startDnsmasq(machine: Machine): Promise<void> {
  await machine.runOrFail(["dnsmasq", "--conf-dir=/etc/dnsmasq.d", "--pid-file=/run/dnsmasq.pid", "--local-service"]);
}

async function run(site: Site): Promise<void> {
  const { cluster } = site;
  await site.waitForCheck("dns-check", ["lb1", "lb2"]);
  const first = await site.holder("dns-vip");
  const second = site.otherNode(first);
  const signal = (node: string, name: NodeJS.Signals) => site.machine(node).signalByName("dnsmasq", name);
  site.startRequests(VIP, 53);

  await site.step(`dnsmasq killed on ${first}`, "unplanned", async () => {
    signal(first, "SIGKILL");
    await site.waitForMove("dns-vip", second);
  });
  await startDnsmasq(site.machine(first));
  await site.waitForCheck("dns-check", ["lb1", "lb2"]);
  site.expect("dnsmasq is back, and the address stays on", await site.holder("dns-vip"), second);

  await site.step(`dnsmasq hangs on ${second}`, "unplanned", async () => {
    signal(second, "SIGSTOP");
    await site.waitForMove("dns-vip", first);
  });
  signal(second, "SIGCONT");
  await site.waitForCheck("dns-check", ["lb1", "lb2"]);

  await site.step(`crm node standby ${first}`, "planned", async () => {
    await cluster.crm("node", "standby", first);
    await site.waitForMove("dns-vip", second);
  });
  await cluster.crm("node", "online", first);
  await site.waitForCheck("dns-check", ["lb1", "lb2"]);

  await site.step(`power cut of ${second}`, "unplanned", async () => {
    await site.machine(second).cutPower();
    await site.waitForMove("dns-vip", first);
  });
}
