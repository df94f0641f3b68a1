// Tags: nightly, long
/** Proxy configurations of many real shapes are healthy while they serve, with at most the one setting that the screen names. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { Cluster } from "../../../lab/cluster/cluster.js";
import type { Lab } from "../../../lab/lab.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { UNHEALTHY_FILE } from "../../../lab/services/web-server.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { type ProxyShape, SHAPES } from "./proxy-shapes.js";

/** The time within which an outage reaches the status, and so would a false alarm. */
const HOLD_MS = 15_000;

type Site = Awaited<ReturnType<typeof startSite>>;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  const skip = ["haproxy", "nginx", "dnsmasq", "openssl", "nft"].map((program) => missing(program)).find(Boolean);
  let started: Promise<Site> | undefined;

  for (const shape of SHAPES) {
    test(`${shape.title} is healthy while it serves`, { skip }, async (context) => {
      started ??= startSite(lab());
      const site = await started;
      context.after(async () => {
        await site.cluster.crm("setup", "remove", "lb", "--yes");
        if (shape.firewall) await runOnNodes(site, ["nft", "delete table inet site"]);
      });
      await setUp(site, shape);
      await eventually("the cluster is healthy", () => assertHealthy(site, shape));
      for (const end = performance.now() + HOLD_MS; performance.now() < end; await delay(2000))
        await assertHealthy(site, shape);
      assert.doesNotMatch(await site.cluster.crm("why", "lb"), /its request for \S+ fails .*503/);
      if (!shape.alarm) return;

      await runOnNodes(site, ["ip", "route", "add", "prohibit", site.facts.web1]);
      await runOnNodes(site, ["ip", "route", "add", "prohibit", site.facts.web2]);
      context.after(() => runOnNodes(site, ["ip", "route", "flush", "type", "prohibit"]));
      const { alarm } = shape;
      await eventually("the loss of the servers is an alarm", async () =>
        assert.match((await monitor(site)).stdout, alarm),
      );
    });
  }
});

/** web1 also answers DNS queries. web2 fails requests for /health, as a replica would. */
async function startSite(lab: Lab) {
  const cluster = await Cluster.start(lab);
  const client = await lab.startClient("client");
  const { machine: web1 } = await lab.startWebServer("web1");
  const { machine: web2 } = await lab.startWebServer("web2");
  await web2.runOrFail(["touch", UNHEALTHY_FILE]);
  const records = [web1, web2].flatMap(({ name, address }) => [
    `--host-record=${name}.test,app.test,${address}`,
    `--srv-host=_app._tcp.test,${name}.test,8080,1,1`,
  ]);
  web1.startLogged("dnsmasq", ["dnsmasq", "-d", "-C", "/dev/null", "--no-resolv", "--no-hosts", ...records]);
  const { directory } = lab.settings;
  const certificate = join(directory, "site.pem");
  const request = "openssl req -x509 -newkey rsa:2048 -nodes -days 365 -subj /CN=site.test".split(" ");
  await client.runOrFail([...request, "-keyout", `${certificate}.key`, "-out", certificate]);
  await cluster.waitUntilSettled();
  // With the lab's long token, a cluster's first lease can take longer than its agent waits, which records a failure.
  // This address stays, so that no shape has the first lease.
  await cluster.crm("setup", "address", "--yes", "--vip", "198.18.0.101");
  await cluster.crm("resource", "cleanup");
  return {
    cluster,
    client,
    directory,
    facts: { web1: web1.address, web2: web2.address, client: client.address, certificate },
  };
}

/** Runs `crm setup`, and then the command that it names. That must leave the proxy's processes alone. */
async function setUp(site: Site, { proxy = "haproxy", configuration, firewall, setting }: ProxyShape): Promise<void> {
  const file = join(site.directory, `${proxy}.conf`);
  writeFileSync(file, `${configuration(site.facts)}\n`);
  if (firewall) await runOnNodes(site, ["nft", firewall(site.facts)]);
  const options = ["--yes", "--vip", SITE_ADDRESS, "--proxy", proxy, "--config", file];
  const { code, stdout, stderr } = await site.cluster.node("lb1").command("crm", "setup", "load-balancer", ...options);
  assert.equal(code, 0, stdout + stderr);
  // If the checks are slow, the set-up refers to the status.
  const screen = stderr.includes("still testing") ? await site.cluster.status() : stderr;
  const named = screen.match(/(?<=crm )(backend expect [^`]*|setup .* --check \w+)/g) ?? [];
  assert.deepEqual([...named], setting ? [setting] : [], stdout + screen);
  if (!setting) return;
  const processes = await runOnNodes(site, ["pgrep", "-x", proxy]);
  await site.cluster.crm(...setting.replace("TARGET", "http://127.0.0.1/").split(" "), "--yes");
  await site.cluster.waitUntilSettled();
  assert.deepEqual(await runOnNodes(site, ["pgrep", "-x", proxy]), processes);
}

async function assertHealthy(site: Site, { requests = { [SITE_ADDRESS]: /^web/ } }: ProxyShape): Promise<void> {
  for (const [request, reply] of Object.entries(requests)) {
    const { stdout, stderr } = await site.client.run(["curl", "-sS", "-m", "20", ...request.split(" ")]);
    assert.match(stdout + stderr, reply);
  }
  const { code, stdout } = await monitor(site);
  if (code !== 0) assert.fail(stdout + (await site.cluster.status()));
}

function monitor({ cluster }: Site) {
  return cluster.node("lb1").command("crm_mon", "-s");
}

function runOnNodes({ cluster }: Site, argv: readonly string[]): Promise<string[]> {
  return Promise.all(cluster.nodes.map(({ machine }) => machine.runOrFail(argv)));
}
