/** A takeover from a keepalived with virtual servers, and the way back, on a kernel that has IPVS. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { VmCluster } from "../../lab/vm/cluster.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inVmLab, SLOW_OPERATIONS, waitUntil } from "./support/in-vm-lab.js";

const ADDRESS = "198.18.0.100";

const keepalivedConf = (realServer: string) => `
vrrp_instance outside {
  interface eth0
  virtual_router_id 51
  virtual_ipaddress {
    ${ADDRESS}/24
  }
}
virtual_server ${ADDRESS} 7 {
  lb_algo rr
  lb_kind DR
  protocol TCP
  real_server ${realServer} 7 {
  }
}
`;

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("a connection through LVS survives the takeover, and keepalived serves again after the way back", async (context) => {
    const cluster = await VmCluster.boot(lab());
    const lb1 = cluster.node("lb1");
    const client = await lab().startClient("client");
    const { machine: server } = await lab().startWebServer("direct");
    const hideAddress = "cd /proc/sys/net/ipv4/conf/all; echo 1 >arp_ignore; echo 2 >arp_announce";
    await server.runOrFail(["sh", "-ec", `${hideAddress}; ip address add ${ADDRESS}/32 dev lo`]);
    server.spawn(["socat", "TCP-LISTEN:7,fork", "PIPE"], "ignore");
    const isServed = async () =>
      (await client.run(["sh", "-c", `echo hello | timeout 5 socat -t 3 - TCP:${ADDRESS}:7`])).stdout === "hello\n";

    await lb1.writeFile("/etc/keepalived/keepalived.conf", keepalivedConf(server.address));
    await lb1.sh("keepalived </dev/null >/dev/null 2>&1");
    await cluster.start("8s");
    await cluster.configure(SLOW_OPERATIONS);
    await waitUntil(cluster, "keepalived serves", isServed, 1000);

    const connection = client.spawn(["socat", "-", `TCP:${ADDRESS}:7`], ["pipe", "pipe", "inherit"]);
    context.after(() => connection.kill());
    let echoed = "";
    connection.stdout?.on("data", (data) => (echoed += data));
    const echo = (text: string) => {
      connection.stdin?.write(text);
      return waitUntil(cluster, `the echo of ${text}`, () => echoed.endsWith(text));
    };
    await echo("before");
    await cluster.admin.sh("crm --force setup from-keepalived --yes");
    await echo("after");
    assert.ok(await isServed());
    assert.match(await cluster.admin.sh("crm backend list"), /198\.18\.0\.100:7\/.* ready/);
    assert.match(await cluster.admin.sh("crm file list"), /quorate-lvs\.cfg.* lvs\b/);

    await cluster.admin.sh("crm setup to-keepalived --yes");
    await waitUntil(cluster, "keepalived serves again", isServed, 1000);
    assert.doesNotMatch(await cluster.admin.sh("crm file list; crm configure show"), /lvs/);
  });
});
