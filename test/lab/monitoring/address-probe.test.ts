/** The address probe on a pair, against real servers, a real firewall and a second host with the address. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { before, describe, test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const VIP = "198.18.0.100";
const VIP6 = "2001:2::100";

const HAPROXY = `defaults
  mode http
  timeout client 5m
  timeout server 5m
  timeout connect 1s
listen app
  bind 127.0.0.1:8080
  http-request return status 500
listen private
  bind 127.0.0.1:9000
  maxconn 1
listen web
  bind :::80 v4v6
  maxconn 3
  server app 127.0.0.1:8080
`;

/** Neither is managed. MariaDB counts aborted handshakes, and sshd logs them. */
const START_SERVERS = `
mkdir -p /run/db /run/sshd
ssh-keygen -q -t ed25519 -N '' -f /run/host-key
/usr/sbin/sshd -f /dev/null -h /run/host-key -o LogLevel=VERBOSE -E /run/sshd.log
setsid -f mariadbd --no-defaults --user=root --datadir=/run/db --socket=/run/db/socket --skip-grant-tables \\
  --skip-innodb --default-storage-engine=MyISAM --skip-name-resolve >/run/db.log 2>&1 </dev/null`;

function sh(machine: Machine, script: string, input = ""): Promise<string> {
  return machine.runOrFail(["sh", "-ec", script], { input });
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;
  let holder: Machine;
  let client: Machine;

  const crm = (line: string) => cluster.crm(...line.split(" "));
  const expectHealth = (pattern: RegExp) =>
    eventually(`the status matches ${pattern}`, async () =>
      assert.match((await cluster.node("lb2").command("crm_mon", "-s")).stdout, pattern),
    );
  const expectRecovery = () => expectHealth(/^CLUSTER OK/);

  describe("a pair", () => {
    before(async () => {
      cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
      holder = cluster.node("lb1").machine;
      client = await lab().startClient("client");
      for (const [index, { machine }] of cluster.nodes.entries())
        await sh(machine, `cat >/run/haproxy.cfg; ip address add 2001:2::${index + 1}/64 dev eth0 nodad`, HAPROXY);
      for (const { machine } of cluster.nodes) await sh(machine, START_SERVERS);
      await cluster.waitUntilSettled();
      await crm(
        `setup load-balancer --yes --proxy haproxy --config /run/haproxy.cfg --prefer lb1 --vip ${VIP},${VIP6}`,
      );
      await crm("setup address --yes --name db --prefer lb1 --vip 198.18.0.101 --port 22,3306");
      // This frontend stays full, which concerns no client of the address.
      holder.startLogged("private", ["bash", "-c", "exec 3<>/dev/tcp/127.0.0.1/9000 tail -f /dev/null"]);
      await expectRecovery();
    });

    test("a firewall on both nodes is an outage in both families, and moves nothing", async () => {
      const rules =
        "table inet site { chain input { type filter hook input priority 0; tcp dport { 22, 80, 3306 } reject; }; }";
      for (const { machine } of cluster.nodes.toReversed()) await sh(machine, "nft -f -", rules);
      await expectHealth(/CRIT: service down: lb-vip \(port 80 .* cannot be reached.*down: lb-vip6 .*down: db /);
      assert.match(await sh(holder, `ip address show to ${VIP}`), /eth0/);
      for (const { machine } of cluster.nodes) await sh(machine, "nft delete table inet site");
      await expectRecovery();
    });

    test("a second host with the addresses is named by its MAC address", async () => {
      await sh(client, `ip address add ${VIP}/32 dev eth0; ip address add ${VIP6}/64 dev eth0 nodad`);
      const [, mac] = /link\/ether (\S+)/.exec(await sh(client, "ip link show eth0")) ?? [];
      await expectHealth(new RegExp(`${mac}\\) also answers for ${VIP}.*${mac}\\) also answers for ${VIP6}`));
      await sh(client, `ip address del ${VIP}/32 dev eth0; ip address del ${VIP6}/64 dev eth0`);
      await sh(cluster.node("lb2").machine, "ip neighbour flush all");
      await expectRecovery();
    });

    test("a reached maxconn and a server that accepts nothing are reported", async () => {
      holder.signalByName("mariadbd", "SIGSTOP");
      const connections = [3, 4, 5].map((fd) => `${fd}<>/dev/tcp/${VIP}/80`).join(" ");
      client.startLogged("idle", ["bash", "-c", `exec ${connections} 6<>/dev/tcp/198.18.0.101/3306 tail -f /dev/null`]);
      await expectHealth(/maxconn 3 \(frontend web\) is reached.*does not accept the connections to port 3306/);
      client.signalByName("tail", "SIGKILL");
      holder.signalByName("mariadbd", "SIGCONT");
      await expectRecovery();
    });

    test("MariaDB and sshd have noticed a client that hung up, but no probe", async () => {
      const aborted = await sh(
        holder,
        `mariadb --no-defaults -S /run/db/socket -Ne "show status like 'Aborted_connects'"`,
      );
      assert.equal(aborted.trim(), "Aborted_connects\t1");
      await client.runOrFail(["bash", "-c", "head -n 1 </dev/tcp/198.18.0.101/22"]);
      const log = readFileSync(holder.pathInside("/run/sshd.log"), "utf8");
      assert.deepEqual(log.match(/(?<=Connection from )\S+/g), [client.address]);
    });

    test("a node that still drains the address probes its new holder, whose errors count too", async () => {
      client.startLogged("drained", ["bash", "-c", `exec 3<>/dev/tcp/${VIP}/80 tail -f /dev/null`]);
      await eventually("the client is connected", async () =>
        assert.match(await sh(holder, `ss -tn src ${VIP}:80`), /ESTAB/),
      );
      await crm("configure set lb-prefer.node lb2");
      await eventually("lb1 probes", async () => assert.match(await crm("why lb"), /lb1 reaches port 80 of 198/));
      assert.match(await sh(holder, `ip address show dev lo to ${VIP}`), /inet/);
      await eventually("the errors are reported", async () => {
        await client.run(["curl", "-s", `http://${VIP}/[1-5]`]);
        assert.match(await cluster.status(), /backend web answers every request with a 5xx status/);
      });
    });
  });
});
