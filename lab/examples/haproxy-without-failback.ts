/** HAProxy on both nodes and one address, equivalent to keepalived with `nopreempt` and a check script. */
import { setTimeout as delay } from "node:timers/promises";
import type { NodeName } from "../../src/core/model/names.js";
import { UNHEALTHY_FILE } from "../services/web-server.js";
import type { Setup, Site } from "./site.js";
import { Statistics } from "./statistics.js";

const VIP = "198.18.0.100";
const CONFIGURATION = "/etc/haproxy/haproxy.cfg";
const STATUS_POLLS = 60;
const CREDENTIALS = ["--user", "admin:change-me"];

export const haproxyWithoutFailback: Setup = {
  name: "haproxy-without-failback",
  title: "keepalived + HAProxy: active and backup, without failback",
  files: { "haproxy.cfg": "haproxy" },
  resources: "resources.yaml",
  servers: ["app1", "app2"],
  run,
};

async function run(site: Site): Promise<void> {
  const { cluster } = site;
  site.startRequests(VIP);
  site.expect("requests alternate between the servers", await respondingServers(site), ["app1", "app2"]);
  site.expect("statistics page without a password", await site.httpStatus(`http://${VIP}:8888/admin`), "401");
  site.expect(
    "statistics page with the password",
    await site.httpStatus(`http://${VIP}:8888/admin`, ...CREDENTIALS),
    "200",
  );

  const [app1] = site.servers;
  const statistics = new Statistics(site, `http://${VIP}:8888/admin`, CREDENTIALS);
  await site.step("app1 fails its health check", "planned", async () => {
    await app1?.runOrFail(["touch", UNHEALTHY_FILE]);
    await statistics.waitForUp("app", ["app2"]);
  });
  site.expect("servers still in use", await respondingServers(site), ["app2"]);
  await app1?.runOrFail(["rm", UNHEALTHY_FILE]);

  const first = await site.holder("vip");
  const second = site.otherNode(first);
  await site.step(`standby of ${first}, then online`, "planned", async () => {
    await cluster.crm("node", "standby", first);
    await site.waitForMove("vip", second);
    await site.waitUntilSettled();
    await cluster.crm("node", "online", first);
  });
  site.expect("the address stays on", await site.holder("vip"), second);

  await checkInvalidConfiguration(site, second);

  await site.step(`HAProxy killed on ${second}`, "unplanned", async () => {
    site.machine(second).signalByName("haproxy", "SIGKILL");
    await site.waitForMove("vip", first);
  });
  site.expect("HAProxy was restarted, and the address stays on", await site.holder("vip"), first);
  await cluster.crm("resource", "cleanup", "proxies");

  await site.step(`power cut of ${first}`, "unplanned", async () => {
    await site.machine(first).cutPower();
    await site.waitForMove("vip", second);
  });
  await site.step(`${first} boots`, "planned", () => site.powerOn(first));
  site.expect(`${first} rejoined, and the address stays on`, await site.holder("vip"), second);
}

/**
 * Checks that an invalid configuration is not copied to other nodes, and that the local HAProxy keeps running the last
 * valid one.
 */
async function checkInvalidConfiguration(site: Site, holder: NodeName): Promise<void> {
  const machine = site.machine(holder);
  await site.step(`a syntax error in haproxy.cfg on ${holder}`, "planned", async () => {
    await machine.runOrFail(["sed", "-i.good", "s/balance roundrobin/balance roundrobbin/", CONFIGURATION]);
    const { stderr } = await site.cluster.node(holder).command("crm", "cluster", "copy", CONFIGURATION);
    site.expect("crm cluster copy refuses the file", /was not copied/.test(stderr), true);
    let isReported = false;
    for (let poll = 0; poll < STATUS_POLLS && !isReported; poll++) {
      await delay(1000);
      isReported = /still using the last good configuration/.test(await site.cluster.status());
    }
    site.expect("crm_mon reports that the last valid configuration is in use", isReported, true);
  });
  await machine.runOrFail(["mv", `${CONFIGURATION}.good`, CONFIGURATION]);
}

/** Returns the names of the servers that respond to a few requests. */
async function respondingServers(site: Site): Promise<readonly string[]> {
  const names = new Set<string>();
  for (let attempt = 0; attempt < 8; attempt++) names.add((await site.get(`http://${VIP}/`)).split(" ")[0] ?? "");
  return [...names].sort();
}
