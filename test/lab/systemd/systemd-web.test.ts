// Tags: nightly
/** The packaged quorate-web and quorate-witness under their hardened units. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { documentedCommands } from "../../../lab/common/guides.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const HAPROXY_CONFIG = `global
  stats socket /run/haproxy.sock
frontend page
  mode http
  timeout client 10s
  bind :80
  http-request return status 200
`;
const CONFIGURATION = `property stonith-enabled=false enable-acl=true
primitive job ocf:quorate:Dummy
primitive proxy ocf:quorate:haproxy params conf=/etc/haproxy/page.cfg op monitor interval=1s
`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let node: SystemdNode;
  const expectOutput = (script: string, pattern: RegExp) =>
    eventually(`${script} prints ${pattern}`, async () =>
      assert.match(await node.sh(`${script} || true`), pattern),
    ).catch(async (error: Error) => assert.fail(`${error.message}\n${await node.journalctl("--unit=quorate-w*")}`));
  const mainPid = async (unit: string) => (await node.sh(`systemctl show --value --property MainPID ${unit}`)).trim();

  async function assertRunIsReadOnly(unit: string): Promise<void> {
    const touch = `nsenter --mount --target ${await mainPid(unit)} touch /run/file /run/lock/file /run/quorate/file`;
    assert.equal((await node.sh(`${touch} 2>&1 | grep -c 'Read-only file system' || true`)).trim(), "3");
  }

  describe("a packaged node", () => {
    before(async () => {
      cluster = await SystemdCluster.boot(lab(), 1);
      node = cluster.node("lb1");
      await node.sh("groupadd --system haclient-ro");
      await node.installPackage();
    });

    test("quorate-web answers every route with TLS, a token and ACLs, and is never refused", async () => {
      await node.sh("systemctl enable --now quorate-web");
      await node.sh("test -s /usr/share/quorate/quorate-alerts.yml");

      await node.sh("crm cluster init --yes --name lab --interface eth0");
      await node.sh(`systemctl disable --now haproxy; printf '${HAPROXY_CONFIG}' >/etc/haproxy/page.cfg`);
      await cluster.configure(CONFIGURATION);
      await expectOutput("curl -s localhost:9665/api/v1/status", /permission denied/);

      await node.sh(documentedCommands("monitoring.md", "Run quorate-web with ACLs"));
      const certificate = "openssl req -x509 -nodes -subj /CN=lb1 -keyout web.key -out web.crt";
      await node.sh(`cd /root; ${certificate}; ${documentedCommands("monitoring.md", "Allow remote access")}`);
      const curl = "curl -s --cacert /root/web.crt https://lb1:9665";
      await expectOutput(`${curl}/health/resources/job`, /"node":"lb1"/);
      const token = '-H "Authorization: Bearer $(cat /etc/quorate-web/token)"';
      await expectOutput(`${curl}/api/v1/resources/job/explanation ${token}`, /job is running on lb1/);
      await expectOutput(`${curl}/api/v1/events ${token}`, /start.*job/);

      await expectOutput(`curl -s localhost; ${curl}/api/v1/traffic ${token}`, /"rate":(?!0[,}])/);
      const { paths } = JSON.parse(await node.sh(`${curl}/api/v1/openapi.json ${token}`));
      for (const template of Object.keys(paths)) {
        const path = template.replace("{id}", "job").replace("{name}", "lb1");
        await expectOutput(`${curl}${path} ${token} --head`, /^HTTP\S+ 200/);
      }
      assert.doesNotMatch(await node.sh("crm history events"), /refused/);
      await assertRunIsReadOnly("quorate-web");
    });

    test("the witness takes its port from another user, and keeps no privilege", async () => {
      const listen = "@sockets = IO::Socket::INET->new(LocalPort => 5403, Listen => 5); sleep 600";
      await node.sh(`systemd-run --unit holder --uid nobody perl -MIO::Socket -e '${listen}'`);
      await expectOutput("ss -Hltn sport = 5403", /LISTEN/);
      await node.sh(`umask 077; quorated --witness-key >/etc/witness.key; chown quorate-witness /etc/witness.key
      umask 022; echo 'clusters: [{ name: lab, key: /etc/witness.key }]' >/etc/quorate/witness.yaml
      systemctl start quorate-witness`);
      const log = "journalctl --unit quorate-witness --output cat";
      await expectOutput(log, /redirected to port.*starting quorate-witness/s);
      await node.sh(`curl -sk --max-time 20 https://${node.machine.addresses[0]}:5403 || true`);
      await expectOutput(log, /refused a connection from .*: unknown node/);

      const uid = (await node.sh("id -u quorate-witness")).trim();
      const pid = await mainPid("quorate-witness");
      const threads = await node.sh(`grep -hE '^(Uid|CapPrm|Seccomp):' /proc/${pid}/task/*/status | sort -u`);
      assert.equal(threads, `CapPrm:\t${"0".repeat(16)}\nSeccomp:\t2\nUid:${`\t${uid}`.repeat(4)}\n`);
      await assertRunIsReadOnly("quorate-witness");

      await node.sh("systemctl stop holder; systemctl restart quorate-witness");
      await expectOutput("ss -Hltnp sport = 5403", new RegExp(`pid=${await mainPid("quorate-witness")},`));
    });
  });
});
