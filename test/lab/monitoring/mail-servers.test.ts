// Tags: nightly
/** Alerts reach Debian's Exim, Postfix and ntfy from a packaged pair, also if ntfy was down for a while. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const START_EXIM = `useradd --create-home ops; hostname >/etc/mailname
sed -i "s/^dc_other_hostnames=.*/dc_other_hostnames='$(hostname)'/" /etc/exim4/update-exim4.conf.conf
systemctl start exim4`;

const START_POSTFIX = `useradd --create-home ops; export DEBIAN_FRONTEND=noninteractive
dpkg --remove --force-depends exim4-daemon-light exim4-base exim4-config
cd /var/cache/apt/archives; dpkg --install postfix*.deb libicu*.deb libtlsrpt*.deb ssl-cert*.deb
postconf mydestination=localhost,example.com inet_interfaces=all inet_protocols=ipv4
systemctl restart postfix`;

await inSystemdLab(
  import.meta.url,
  () => {
    const lab = openLabForFile();
    let lb1: SystemdNode;
    let lb2: SystemdNode;

    const expectOutput = (node: SystemdNode, command: string, pattern: RegExp) =>
      eventually(command, async () => assert.match(await node.sh(`${command} 2>&1 || :`), pattern));

    describe("a pair with Exim on lb1, and Postfix and ntfy on lb2", () => {
      before(async () => {
        const cluster = await SystemdCluster.boot(lab(), 2);
        lb1 = cluster.node("lb1");
        lb2 = cluster.node("lb2");
        await Promise.all([lb1.sh(START_EXIM), lb2.sh(START_POSTFIX)]);
        await lb2.sh("systemctl stop haproxy; echo 'listen-http: :2586' >/etc/ntfy/server.yml; systemctl start ntfy");
        await cluster.form();
        await Promise.all([lb1, lb2].map((node) => node.sh("touch /run/serving")));
        await lb1.sh("crm --yes setup address --name api --vip 198.18.0.101 --check 'command:test -e /run/serving'");
      });

      test("each node's sendmail delivers the test message", async () => {
        await lb1.sh("crm alert mail ops@localhost");
        await expectOutput(lb1, "cat /var/mail/ops", /^Subject: \[lab\] TEST: lb1 can send alerts$/m);
        await expectOutput(lb2, "cat /var/mail/ops", /^Subject: \[lab\] TEST: lb2 can send alerts$/m);
      });

      test("a mail server takes the message over SMTP, and its refusal fails the test", async () => {
        const command = `crm alert mail --name smtp --smtp-server ${lb2.machine.address} --sender cluster@example.com`;
        await assert.rejects(lb1.sh(`${command} nobody-here@example.com >&2`), /FAILED: .*550/);
        await lb1.sh(`${command} ops@example.com`);
        await expectOutput(lb2, "cat /var/mail/ops", /^Subject: \[lab\] TEST: lb1 can send alerts$/m);
      });

      test("an outage arrives by mail at once, and in ntfy when that is back", async () => {
        const topic = `http://${lb2.machine.address}:2586/secret-topic-name`;
        await lb1.sh(`echo ${topic} | crm alert webhook - --format ntfy`);
        await lb2.sh("systemctl stop ntfy");
        await Promise.all([lb1, lb2].map((node) => node.sh("rm /run/serving")));
        await expectOutput(lb2, "cat /var/mail/ops", /^Subject: \[lab\] CRITICAL: api is down/m);
        await expectOutput(lb1, "crm_mon -s", /failing alert: webhook on .*a message is waiting/);
        await lb2.sh("systemctl start ntfy");
        await expectOutput(
          lb1,
          `curl -s '${topic}/json?poll=1'`,
          /"title":"\[lab\] CRITICAL: api is down.*"priority":5/,
        );
        await expectOutput(lb1, "crm_mon -s", /^CLUSTER CRIT(?!.*failing alert)/);
        const everything =
          "crm status full; crm configure show; crm configure history; crm history log; journalctl -u quorated";
        for (const node of [lb1, lb2]) assert.doesNotMatch(await node.sh(everything), /secret-topic-name/);
      });
    });
  },
  { image: "mail" },
);
