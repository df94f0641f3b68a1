/** HAProxy in front of two MariaDB servers. Client sessions survive a planned move of the address. */
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { PROJECT } from "../common/project.js";
import type { Machine } from "../namespaces/machine.js";
import { replicate, Session, startDatabase } from "./database.js";
import type { Setup, Site } from "./site.js";
import { Statistics } from "./statistics.js";

const VIP = "198.18.0.100";
const LOG = "/var/log/vip.log";
const SQL_PORT = 3366;
const STATISTICS_PORT = 8888;
const CHECK_PORT = 9222;
const CHECK_SCRIPT = join(PROJECT, "examples/haproxy-mysql/mysqlchk");

export const haproxyMysql: Setup = {
  name: "haproxy-mysql",
  title: "keepalived + HAProxy in front of a MySQL cluster: sessions survive a move",
  files: { "haproxy.cfg": "haproxy", notify: "haproxy" },
  resources: "resources.yaml",
  servers: ["db1", "db2"],
  startServer: async (machine, number) => {
    await startDatabase(machine, number);
    // socat replaces systemd's socket activation.
    const listen = `TCP-LISTEN:${CHECK_PORT},reuseaddr,fork`;
    machine.spawn(["socat", listen, `EXEC:${CHECK_SCRIPT}`], "ignore");
  },
  // Alert agents do not run as root.
  prepare: async (machine) => void (await machine.runOrFail(["install", "--mode=666", "/dev/null", LOG])),
  run,
};

async function run(site: Site): Promise<void> {
  const [db1, db2] = site.servers as [Machine, Machine];
  await replicate(db1, db2);
  const statistics = new Statistics(site, `http://${VIP}:${STATISTICS_PORT}/`);
  await statistics.waitForUp("mysql", ["db1", "db2"]);
  site.startRequests(VIP, STATISTICS_PORT);

  const session = Session.open(site.client, VIP, SQL_PORT);
  const connectionId = await session.query("SELECT CONNECTION_ID()");
  const first = await site.holder("vip");
  const second = site.otherNode(first);
  let queries = 0;
  await site.step(`crm resource move vip ${second}, with a session open`, "planned", async () => {
    const moved = site.cluster.crm("resource", "move", "vip", second).then(() => site.waitForMove("vip", second));
    for (let hasMoved = false; !hasMoved; queries++) {
      await session.query("INSERT INTO orders (what) VALUES ('tea'); SELECT LAST_INSERT_ID()");
      hasMoved = await Promise.race([moved.then(() => true), delay(20, false)]);
    }
  });
  site.expect(
    `connection id unchanged after ${queries} queries`,
    await session.query("SELECT CONNECTION_ID()"),
    connectionId,
  );
  site.expect("rows written", await session.query("SELECT COUNT(*) FROM orders"), String(queries));

  await site.step(`power cut of ${second}`, "unplanned", async () => {
    await site.machine(second).cutPower();
    await site.waitForMove("vip", first);
  });
  await site.powerOn(second);
  site.expect("rows after the client reconnected", await session.query("SELECT COUNT(*) FROM orders"), String(queries));
  await site.waitUntilSettled();
  const logLines = (await site.machine(first).runOrFail(["cat", LOG])).trimEnd().split("\n");
  site.expect(
    `notify script log on ${first}`,
    logLines.map((line) => line.split(" ").at(-1)),
    ["MASTER", "BACKUP", "MASTER"],
  );

  db1.signalByName("mariadbd", "SIGKILL");
  await statistics.waitForUp("mysql", ["db2"]);
  const newSession = Session.open(site.client, VIP, SQL_PORT);
  site.expect(
    "rows and server id after db1 was killed",
    await newSession.query("SELECT COUNT(*), @@server_id FROM orders"),
    `${queries}\t2`,
  );
  for (const each of [session, newSession]) each.close();
}
