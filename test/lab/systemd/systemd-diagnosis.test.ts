// Tags: nightly
/** On a packaged pair, `crm status` and `crm why` on one node show what a program has said on the other. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { documentedCommands } from "../../../lab/common/guides.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const INSTALL_UNITS = `
for port in 3000 4000; do
  printf 'frontend page\\n timeout client 10s\\n bind :%s\\n' $port >/etc/app$port.cfg
  printf '[Service]\\nExecStart=/usr/sbin/haproxy -f /etc/app%s.cfg\\n' $port >/etc/systemd/system/app$port.service
done
systemctl daemon-reload; systemctl start app4000`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let lb1: SystemdNode;
  let lb2: SystemdNode;

  const onBoth = (script: string) => Promise.all([lb1.sh(script), lb2.sh(script)]);

  async function expectOutput(command: string, pattern: RegExp): Promise<void> {
    await eventually(command, async () => assert.match(await lb1.sh(`${command} 2>&1 || true`), pattern));
  }

  describe("a packaged pair", () => {
    before(async () => {
      const cluster = await SystemdCluster.boot(lab(), 2);
      lb1 = cluster.node("lb1");
      lb2 = cluster.node("lb2");
      await cluster.form();
      await onBoth(INSTALL_UNITS);
      await lb1.sh("crm setup address --yes --name own --vip 198.18.0.102 --check tcp://127.0.0.1:4000");
      await lb1.sh("crm setup service --yes --name shop --vip 198.18.0.103 --unit app3000 --may-run-twice");
    });

    test("the manual's alert works, and a broken one is a problem until it is repaired", async () => {
      await onBoth(documentedCommands("monitoring.md", "Run your own program"));
      await lb1.sh(documentedCommands("monitoring.md", "Run your own program", 1));
      await lb2.sh("grep 'TEST: lb2' /var/log/cluster-alerts.log; chown root /var/log/cluster-alerts.log");
      await expectOutput("crm alert test", /lb1: .*: ok\nlb2: .*FAILED: .*Permission denied/);
      await expectOutput("crm_mon -s", /failing alert: log on lb2/);
      await lb2.sh("chown quorate-alert /var/log/cluster-alerts.log; crm alert test");
      await expectOutput("crm_mon -s", /^CLUSTER (?!.*alert)/);
    });

    test("the unit behind a checked port is found after it has died", async () => {
      await eventually("the unit is recorded", async () =>
        assert.match(await lb2.sh("ls /var/lib/quorate/agents"), /listener-/),
      );
      await lb2.sh("echo misspelt >>/etc/app4000.cfg; systemctl restart app4000");
      await expectOutput("crm why own", /On lb2, the journal of app4000.*unknown keyword 'misspelt'/s);
    });

    test("root sees a unit's own error, and other users do not", async () => {
      await onBoth("echo mistyped >>/etc/app3000.cfg");
      await onBoth("systemctl kill --signal KILL app3000 || true");
      await expectOutput("crm why shop", /\| .*unknown keyword 'mistyped'.*journalctl -e -u app3000/s);
      await expectOutput("runuser -u nobody -- crm why shop", /^(?!.*mistyped).*Only root can see/s);
    });
  });
});
