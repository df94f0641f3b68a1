/**
 * HAProxy with two addresses, each with a preferred node and delayed failback. Also covers TLS, cookies, routing by
 * path and a database.
 */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { UNHEALTHY_FILE, WebServer } from "../services/web-server.js";
import { Session, startDatabase } from "./database.js";
import type { Setup, Site } from "./site.js";
import { Statistics } from "./statistics.js";

const VIP1 = "198.18.0.100";
const VIP2 = "198.18.0.101";
const CERTIFICATE = "/etc/haproxy/site.pem";
const CREATE_CERTIFICATE = `openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:prime256v1 -nodes -days 2 -subj /CN=site \
  -keyout ${CERTIFICATE}.key -out ${CERTIFICATE} && cat ${CERTIFICATE}.key >>${CERTIFICATE}`;

export const haproxyTwoInstances: Setup = {
  name: "haproxy-two-instances",
  title: "keepalived + HAProxy, several instances: delayed failback, TLS, cookies, routing by path, drills, rollback",
  files: { "haproxy.cfg": "haproxy" },
  resources: "resources.yaml",
  servers: ["web1", "web2", "db1"],
  startServer: async (machine) => {
    if (machine.name.startsWith("db")) return startDatabase(machine, 1);
    new WebServer(machine);
    return machine.boot();
  },
  prepare: async (machine) => void (await machine.runOrFail(["sh", "-c", CREATE_CERTIFICATE])),
  run,
};

async function run(site: Site): Promise<void> {
  await checkProxy(site);
  const { cluster } = site;
  await site.waitForMove("vip1", "lb1");
  await site.waitForMove("vip2", "lb2");
  site.startRequests(VIP1);

  await site.step("power cut of lb1", "unplanned", async () => {
    await site.machine("lb1").cutPower();
    await site.waitForMove("vip1", "lb2");
  });
  await site.step("lb1 rejoins and gets its address back after the failback delay", "planned", async () => {
    await site.powerOn("lb1");
    site.expect("holder of vip1 during the delay", await site.holder("vip1"), "lb2");
    await site.waitForMove("vip1", "lb1");
  });

  await site.step("crm cluster drill lb1", "planned", async () => {
    const output = await cluster.crm("--yes", "cluster", "drill", "lb1");
    site.expect("the drill reports", output.trim().split("\n").slice(-2), [
      "No service was interrupted.",
      "The drill has passed.",
    ]);
  });
  const before = await cluster.crm("configure", "show");
  const version = (await cluster.crm("configure", "history")).match(/\d+\.\d+/g)?.at(-1) ?? "";
  await cluster.crm("configure", "rsc_defaults", "resource-stickiness=1000");
  await cluster.crm("configure", "rollback", version);
  site.expect(
    "crm configure rollback restores the configuration",
    (await cluster.crm("configure", "show")) === before,
    true,
  );
}

async function checkProxy(site: Site): Promise<void> {
  const servedBy = async (path: string, ...options: readonly string[]) =>
    (await site.get(`http://${VIP1}${path}`, options)).split(" ")[0] ?? "";
  const cookieJar = join(site.lab.settings.directory, "cookies");
  const first = await servedBy("/", "--cookie-jar", cookieJar);
  const next = [await servedBy("/", "--cookie", cookieJar), await servedBy("/", "--cookie", cookieJar)];
  site.expect("a cookie keeps the client on one server", next, [first, first]);
  site.expect(
    "/static/ uses its own backend",
    [await servedBy("/static/a.css"), await servedBy("/static/b.css")],
    ["web2", "web2"],
  );
  const slowRequest = servedBy("/slow");
  await delay(200);
  const others = [await servedBy("/"), await servedBy("/")];
  const busyServer = await slowRequest;
  site.expect("new requests sent to the busy server (leastconn)", others.includes(busyServer), false);

  const web1 = site.servers[0];
  await web1?.runOrFail(["touch", UNHEALTHY_FILE]);
  await new Statistics(site, `http://${VIP1}:8888/stats`).waitForUp("application", ["web2"]);
  site.expect(
    "an unhealthy server is skipped (http-check expect)",
    [await servedBy("/"), await servedBy("/")],
    ["web2", "web2"],
  );
  await web1?.runOrFail(["rm", UNHEALTHY_FILE]);
  site.expect("the proxy terminates TLS", await site.httpStatus(`https://${VIP1}/`, "--insecure"), "200");
  const session = Session.open(site.client, VIP2, 3306);
  site.expect("the database responds on the second address", await session.query("SELECT 'hello'"), "hello");
  session.close();
}
