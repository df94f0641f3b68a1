// Tags: nightly
/** `systemctl reboot` and `poweroff` under real systemd: the cluster, not systemd, decides the order of the stops. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { activeNode } from "../../../lab/cluster/cluster.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";
import { assertNoFencing } from "../support/safety-assertions.js";

/** `record NAME [SECONDS]` notes a stop after a delay, and what the service would have missed by then. */
const RECORD = `#!/bin/sh
sleep "\${2:-0}"
missing=
mountpoint -q /data || missing="$missing without /data"
busctl --system status >/dev/null || missing="$missing without D-Bus"
ip -4 address show eth0 | grep -q inet || missing="$missing without network"
echo "$1$missing" >>"/lab/stops-$(hostname)"
`;

/** The services keep /data busy. Without the cluster's ordering, the slower `app` would stop after `db`. */
const service = (name: string, stopSeconds: number, unitSettings = "") => `[Unit]
${unitSettings}
[Service]
WorkingDirectory=-/data
ExecStart=sleep infinity
ExecStop=record ${name} ${stopSeconds}
`;

const FILES = {
  "/usr/local/bin/record": RECORD,
  "/usr/local/bin/worker": "#!/bin/sh\ntrap 'record worker; exit' TERM\nwhile :; do sleep 1 & wait; done\n",
  "/etc/systemd/system/data.mount": "[Mount]\nWhat=tmpfs\nWhere=/data\nType=tmpfs\n",
  "/etc/systemd/system/db.service": service("db", 0),
  "/etc/systemd/system/app.service": service("app", 0.5, "After=multi-user.target"),
  "/etc/systemd/system/api.socket": "[Socket]\nListenStream=8000\nExecStopPost=record api\n",
  "/etc/systemd/system/api.service": "[Service]\nExecStart=sleep infinity\n",
  "/etc/systemd/system/report.timer": "[Timer]\nOnActiveSec=1d\nUnit=api.service\n",
  "/etc/systemd/system/backup.service": service("backup", 3, "RequiresMountsFor=/data"),
  "/etc/systemd/system/indexer.service": service("indexer", 3, "RequiresMountsFor=/data"),
};

const CONFIGURATION = `
  primitive data systemd:data.mount op monitor interval=10s
  primitive db systemd:db op monitor interval=10s
  primitive worker ocf:quorate:process params command=/usr/local/bin/worker
  primitive api systemd:api.socket op monitor interval=10s
  primitive report systemd:report.timer op monitor interval=10s
  primitive app systemd:app op monitor interval=10s
  group g data db worker api report app meta resource-stickiness=100
`;

const CLUSTER_ORDER = ["app", "api", "worker", "db"];

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;

  test("a cluster starts a group of units", async () => {
    cluster = await SystemdCluster.boot(lab(), 2);
    for (const node of cluster.nodes) {
      for (const [path, text] of Object.entries(FILES)) await node.writeFile(path, text);
      await node.sh("chmod 755 /usr/local/bin/*");
    }
    await cluster.setUp();
    await cluster.configure(CONFIGURATION);
  });

  const stopsFile = (node: SystemdNode) => join(cluster.sharedDirectory, `stops-${node.name}`);
  const stops = (node: SystemdNode) => readFileSync(stopsFile(node), "utf8").split("\n").filter(Boolean);

  /** Waits until the whole group runs, and clears the recorded stops. */
  async function findActiveNode(): Promise<SystemdNode> {
    const model = await cluster.waitFor("the group runs", (each) => activeNode(each, "app") !== undefined);
    for (const node of cluster.nodes) writeFileSync(stopsFile(node), "");
    return cluster.node(activeNode(model, "app") ?? "");
  }

  async function assertRecovered(): Promise<void> {
    await cluster.waitUntilSettled();
    await findActiveNode();
    assertNoFencing(lab().powerSwitch.history);
    for (const node of cluster.nodes) {
      assert.doesNotMatch(await node.journalctl("_PID=1"), /ordering cycle|Failed unmounting data|timed out/);
    }
  }

  test("a reboot stops the group in order, and unmounts only after an unmanaged user of the mount", async () => {
    const node = await findActiveNode();
    await node.sh("systemctl start backup");
    await node.reboot();
    assert.deepEqual(
      stops(node).filter((name) => name !== "backup"),
      CLUSTER_ORDER,
    );
    assert.ok(stops(node).includes("backup"), stops(node).join());
    assert.notEqual(await findActiveNode(), node);
    await assertRecovered();
  });

  test("all nodes reboot at once", async () => {
    const node = await findActiveNode();
    await Promise.all(cluster.nodes.map((each) => each.reboot()));
    assert.deepEqual(stops(node), CLUSTER_ORDER);
    await assertRecovered();
  });

  test("stopping only the daemon stops the group in order", async () => {
    const node = await findActiveNode();
    await node.sh("systemctl stop quorated");
    assert.deepEqual(stops(node), CLUSTER_ORDER);
    await node.sh("systemctl start quorated");
    await assertRecovered();
  });

  test("the last node powers off, with an adopted unit that only systemd knows to depend on the mount", async () => {
    const node = await findActiveNode();
    await node.sh("systemctl start indexer");
    await cluster.configure(`
      primitive indexer systemd:indexer
      colocation indexer-with-data inf: indexer data
    `);
    for (const other of cluster.nodes) if (other !== node) await other.powerOff();
    await node.powerOff();
    assert.deepEqual(
      stops(node).filter((name) => name !== "indexer"),
      CLUSTER_ORDER,
    );
    assert.ok(stops(node).includes("indexer"), stops(node).join());
    await Promise.all(cluster.nodes.map((each) => each.powerOn()));
    await assertRecovered();
  });
});
