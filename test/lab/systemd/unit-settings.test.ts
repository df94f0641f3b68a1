// Tags: nightly
/** Settings of a unit that would defeat the cluster, under real systemd. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const DIRECTORY = "/etc/systemd/system";
const RESTARTS = "[Service]\nRestart=always\nRestartForceExitStatus=SIGKILL 3\n";
const FILES = {
  "queue.service": "[Service]\nExecStart=sleep infinity\nKillMode=process\n",
  "queue.service.d/override.conf": RESTARTS,
  "service.d/zzz-local.conf": "[Service]\nRestartForceExitStatus=4\n",
};
const SET_UP = "crm --yes setup service --unit queue --vip 198.18.0.103 --port none --prefer lb1";

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  const run = (script: string) => cluster.node("lb1").sh(script);
  const expectStatus = (pattern: RegExp) =>
    eventually(`the status has ${pattern}`, async () =>
      assert.match(await run("crm cluster health >/dev/null || true; crm status full || true"), pattern),
    );

  describe("a unit with KillMode=process and Restart=always", () => {
    before(async () => {
      cluster = await SystemdCluster.boot(lab(), 2);
      await cluster.setUp();
      for (const node of cluster.nodes) {
        await node.sh(`mkdir -p ${DIRECTORY}/queue.service.d ${DIRECTORY}/service.d`);
        for (const [name, text] of Object.entries(FILES)) await node.writeFile(`${DIRECTORY}/${name}`, text);
      }
    });

    test("is refused, and is not called protected after --force", async () => {
      assert.match(await run(`! ${SET_UP} 2>&1`), /queue would not be protected.*set KillMode=mixed/);
      assert.match(await run(`${SET_UP} --force`), /Mode: unprotected/);
      await expectStatus(/queue-unit: nothing \(a stop leaves processes running on lb1 lb2/);
      assert.match(await run(SET_UP), /Mode: unprotected.*already up to date/s);
    });

    test("is protected after the repair", async () => {
      for (const node of cluster.nodes)
        await node.sh(`sed -i s/=process/=mixed/ ${DIRECTORY}/queue.service; systemctl daemon-reload`);
      await expectStatus(/queue-unit: fence device/);
      assert.doesNotMatch(await run("crm status full || true"), /queue\.service/);
    });

    test("is not restarted by systemd, and the status reports a file that masks ours", async () => {
      const settings = await run("systemctl show -p Restart -p RestartForceExitStatus queue");
      assert.match(settings, /^Restart=no$/m);
      assert.doesNotMatch(settings, /Status=./);
      await run(`printf '[Service]\\nRestart=no\\n' >${DIRECTORY}/queue.service.d/~quorate-restart.conf`);
      await run("systemctl daemon-reload");
      await expectStatus(/queue.service still has RestartForceExitStatus=.*overrides or masks/);
    });
  });
});
