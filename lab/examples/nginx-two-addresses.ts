/** Active-active nginx: each node is the preferred holder of one address and the backup for the other. */
import { setTimeout as delay } from "node:timers/promises";
import { MailServer } from "../services/mail-server.js";
import type { Setup, Site } from "./site.js";

const VIP1 = "198.18.0.100";
const VIP2 = "198.18.0.101";
/** Seconds for the web servers to boot and for nginx to retry them. */
const TIMEOUT_S = 30;

export const nginxTwoAddresses: Setup = {
  name: "nginx-two-addresses",
  title: "keepalived + nginx, active-active: two addresses, a maintenance file, mail on each role change",
  files: { "nginx.conf": "nginx" },
  resources: "resources.yaml",
  servers: ["web1", "web2", "sorry"],
  needsRoot: true,
  run,
};

async function run(site: Site): Promise<void> {
  const { cluster } = site;
  const mails = await MailServer.start(site.client, 2525);
  // The unplanned moves below can leave dead connections behind, for which a later drain would wait for minutes.
  for (const vip of ["vip1", "vip2"]) await cluster.crm("resource", "param", vip, "set", "drain_timeout", "20");
  await site.waitUntilSettled();
  site.startRequests(VIP1);
  const holders = async () => [await site.holder("vip1"), await site.holder("vip2")];
  site.expect("each address is on its preferred node", await holders(), ["lb1", "lb2"]);

  const runOnDownFile = (action: string, node: string) => site.machine(node).runOrFail([action, "/etc/quorate/down"]);
  // The file makes a check fail, and a move away from a failing check closes the connections.
  await site.step("touch /etc/quorate/down on lb1", "unplanned", async () => {
    await runOnDownFile("touch", "lb1");
    await site.waitForMove("vip1", "lb2");
  });
  await site.step("touch it on lb2 too: the preferred node wins the tie", "unplanned", async () => {
    await runOnDownFile("touch", "lb2");
    await site.waitForMove("vip1", "lb1");
  });
  // A standby keeps the connections only if the check passes. It must pass on lb1 first, or vip1 would move.
  await runOnDownFile("rm", "lb1");
  await site.waitForCheck("up", ["lb1"]);
  await runOnDownFile("rm", "lb2");
  await site.waitForCheck("up", ["lb1", "lb2"]);
  await site.waitForMove("vip2", "lb2");
  await site.step("crm node standby lb1", "planned", async () => {
    await cluster.crm("node", "standby", "lb1");
    await site.waitForMove("vip1", "lb2");
  });
  await site.step("crm node online lb1", "planned", async () => {
    await cluster.crm("node", "online", "lb1");
    await site.waitForMove("vip1", "lb1");
  });
  const changes = [
    "lb1 changed to be BACKUP",
    "lb1 changed to be MASTER",
    "lb2 changed to be BACKUP",
    "lb2 changed to be MASTER",
  ];
  const subjects = mails.subjects
    .flatMap((subject) => /vip1: (lb\d changed .*)/.exec(subject)?.[1] ?? [])
    .slice(-2 * changes.length)
    .sort();
  site.expect(
    "one mail per role change, over two round trips",
    subjects,
    changes.flatMap((each) => [each, each]),
  );

  const [web1, web2] = site.servers;
  await Promise.all([web1?.cutPower(), web2?.cutPower()]);
  site.expect("page while both web servers are down", (await site.get(`http://${VIP2}/`)).split(" ")[0], "sorry");
  await Promise.all([web1?.powerOn(), web2?.powerOn()]);
  site.expect("the web servers are used again", await isServed(site), true);

  await site.step("power cut of lb1", "unplanned", async () => {
    await site.machine("lb1").cutPower();
    await site.waitForMove("vip1", "lb2");
  });
  await site.powerOn("lb1");
  await site.waitForMove("vip1", "lb1");
  site.expect("lb1 rejoined and holds its address again", await holders(), ["lb1", "lb2"]);
}

/** Waits for a response from one of the web servers. Resolves with false on timeout. */
async function isServed(site: Site): Promise<boolean> {
  for (let second = 0; second < TIMEOUT_S; second++) {
    if ((await site.get(`http://${VIP2}/`)).startsWith("web")) return true;
    await delay(1000);
  }
  return false;
}
