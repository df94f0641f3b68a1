/** The classic Pacemaker setup in crm syntax: two nodes, an address and HAProxy, and one fence device per node. */
import { randomBytes } from "node:crypto";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { Bmc } from "../devices/bmc.js";
import type { Machine } from "../namespaces/machine.js";
import { serveWithApache } from "./httpd.js";
import { exampleDirectory, type Setup, type Site } from "./site.js";
import { Statistics } from "./statistics.js";

const NAME = "haproxy-as-crm-lines";
const VIP = "198.18.0.100";
const LOG = "/var/log/haproxy.log";

export const haproxyAsCrmLines: Setup = {
  name: NAME,
  title: "corosync + pacemaker + HAProxy: an address and its proxy as a group, in crm syntax",
  files: { "haproxy.cfg": "haproxy", "haproxy-log.conf": "rsyslog.d" },
  resources: "resources.crm",
  servers: ["server2", "server3"],
  startServer: (machine) => {
    serveWithApache(machine, [exampleFile("upload.php")]);
    return machine.boot();
  },
  boot: async (machine) => {
    machine.spawn(["rsyslogd", "-n", "-f", "/etc/rsyslog.d/haproxy-log.conf", "-i", "/run/rsyslogd.pid"], "ignore");
  },
  needsRoot: true,
  run,
};

async function run(site: Site): Promise<void> {
  const { cluster } = site;
  await checkBalancing(site);
  await checkUpload(site);
  await checkErrorPages(site);
  site.startRequests(VIP);

  const first = await site.holder("vip");
  const second = site.otherNode(first);
  site.expect("crm_mon shows HAProxy", /haproxy\s.*Started (\S+)/.exec(await cluster.status())?.[1], first);
  await site.step(`crm node standby ${first}, then online`, "planned", async () => {
    await cluster.crm("node", "standby", first);
    await site.waitForMove("haproxy", second);
    await site.waitUntilSettled();
    await cluster.crm("node", "online", first);
    await site.waitUntilSettled();
  });
  await site.step(`cluster services stopped on ${second}`, "planned", async () => {
    await cluster.node(second).stopDaemon();
    await site.waitForMove("haproxy", first);
  });
  cluster.node(second).startDaemon();
  await site.waitUntilSettled();
  await site.step(`eth0 down on ${first}`, "unplanned", async () => {
    await site.machine(first).runOrFail(["ip", "link", "set", "eth0", "down"]);
    await site.waitForMove("haproxy", second);
  });
  site.expect(`${first} rejoined after being fenced by`, await site.fencedBy(first), `fence-${first}`);

  // A lab machine can reboot and rejoin before the fence agent returns. Both nodes would then have the same score for
  // the group, so add a preference for the surviving node.
  await cluster.crm("configure", "location", "prefer-survivor", "web", "50:", first);
  await addBmcs(site);
  await site.step(`power cut of ${second}, which now has a BMC`, "unplanned", async () => {
    await site.machine(second).cutPower();
    await site.waitForMove("haproxy", first);
  });
  site.expect(`${second} rejoined after being fenced by`, await site.fencedBy(second), `bmc-${second}`);
  await checkLog(site, site.machine(first));
}

/** Checks weights and source stickiness. Must run before the prober starts, whose requests would be counted. */
async function checkBalancing(site: Site): Promise<void> {
  const requestSixTimes = async (port: number) => {
    const responses = [];
    for (let attempt = 0; attempt < 6; attempt++) responses.push(await site.get(`http://${VIP}:${port}/`));
    return responses;
  };
  // About a second after HAProxy has started, the survey requests `/`. This command waits for that.
  await site.cluster.crm("why", "vip");
  const statistics = new Statistics(site, `http://${VIP}:8088/status`);
  const before = await statistics.sessions("static");
  const roundRobin = await requestSixTimes(80);
  const [server2Count, server3Count] = ["server2", "server3"].map(
    (name) => roundRobin.filter((each) => each === name).length,
  );
  site.expect("requests served by server2 (weight 2) and server3", [server2Count, server3Count], [4, 2]);
  site.expect("servers used by one client (balance source)", new Set(await requestSixTimes(81)).size, 1);

  const after = Object.entries(await statistics.sessions("static"));
  const sessionCounts = after.map(([server, count]) => count - (before[server] ?? 0));
  site.expect("new sessions on the statistics page", sessionCounts, [4, 2]);
}

async function checkUpload(site: Site): Promise<void> {
  site.expect("PHP serves the upload form", /<form/.test(await site.get(`http://${VIP}/upload.php`)), true);
  const image = join(site.lab.settings.directory, "picture.png");
  writeFileSync(image, randomBytes(1_000_000));
  const path = await site.get(`http://${VIP}/upload.php`, ["--form", `picture=@${image}`]);
  site.expect("path of the uploaded image", path, "/images/picture.png");
  const downloaded = `${image}.copy`;
  await site.get(`http://${VIP}${path}`, ["--output", downloaded]);
  site.expect("the downloaded image is identical", readFileSync(downloaded).equals(readFileSync(image)), true);
}

async function checkErrorPages(site: Site): Promise<void> {
  const deniedClient = await site.lab.startClient("unwelcome");
  const denied = await site.get(`http://${VIP}/`, ["--location"], deniedClient);
  site.expect("page for a denied client", denied, "sorry");
  const [, phpServer] = site.servers as [Machine, Machine];
  phpServer.signalByName("apache2", "SIGKILL");
  site.expect(
    "page for PHP requests while that server is down",
    await site.get(`http://${VIP}/upload.php`, ["--location"]),
    "sorry",
  );
  await phpServer.boot();
}

async function addBmcs(site: Site): Promise<void> {
  for (const { name } of site.cluster.nodes) {
    const machine = site.lab.addMachine(`bmc-${name}`, "web");
    new Bmc(machine, name, site.lab.powerDirectory);
    await machine.powerOn();
  }
  await site.cluster.crm("configure", "load", "update", exampleFile("fence-ipmilan.crm"));
  await site.waitUntilSettled();
}

async function checkLog(site: Site, node: Machine): Promise<void> {
  await site.get(`http://${VIP}/?last`);
  const lines = (await node.runOrFail(["cat", LOG])).trimEnd().split("\n");
  const last = lines.findLast((line) => line.includes("GET /?last "));
  const client = /haproxy\[\d+\]: ([\d.]+):/.exec(last ?? "")?.[1];
  site.expect(
    `client address of the last of ${lines.length} requests in ${LOG} on ${node.name}`,
    client,
    site.client.address,
  );
}

function exampleFile(file: string): string {
  return join(exampleDirectory({ name: NAME }), file);
}
