/** `crm setup service` and `crm setup address` on a packaged pair without a fence device, with the manual's commands. */
import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { documentedCommands } from "../../../lab/common/guides.js";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../lab/systemd/node.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const SERVICE = documentedCommands("service.md", "Set it up");
const KUBERNETES = documentedCommands("health-checks.md", "The Kubernetes API");

/** HAProxy stands in for Grafana and the API server, which Debian does not package. */
const INSTALL_UNITS = `
install_unit() {
  printf 'frontend page\\n mode http\\n timeout client 10s\\n bind %s\\n http-request return status 200\\n' "$2" >/etc/$1.cfg
  printf '[Service]\\nExecStart=/usr/sbin/haproxy -f /etc/%s.cfg\\n[Install]\\nWantedBy=multi-user.target\\n' $1 >/etc/systemd/system/$1.service
}
mkdir -p /etc/kubernetes/pki; cd /etc/kubernetes/pki
openssl req -x509 -newkey ed25519 -nodes -subj /CN=kubernetes -addext subjectAltName=DNS:kubernetes -keyout ca.crt.key -out ca.crt
install_unit grafana-server :3000
install_unit kube-apiserver ':6443 ssl crt /etc/kubernetes/pki/ca.crt'
systemctl daemon-reload`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let lb1: SystemdNode;
  let lb2: SystemdNode;

  async function expectRefusal(command: string, output: RegExp): Promise<void> {
    const configuration = await lb1.sh("crm configure show");
    assert.match(await lb1.sh(`if { ${command.trim()}; } 2>&1; then false; fi`), output);
    assert.equal(await lb1.sh("crm configure show"), configuration);
  }
  const expectNoWarning = () =>
    eventually("the status has no warning", async () => assert.match(await lb1.sh("crm_mon -s || true"), /OK/)).catch(
      async () => assert.fail(await lb1.sh("crm status full || true")),
    );

  describe("a pair without a fence device", () => {
    before(async () => {
      const cluster = await SystemdCluster.boot(lab(), 2);
      lb1 = cluster.node("lb1");
      lb2 = cluster.node("lb2");
      await cluster.form();
      await Promise.all(cluster.nodes.map((node) => node.sh(INSTALL_UNITS)));
    });

    test("a unit that is missing, runs already or fails its check changes nothing", async () => {
      await expectRefusal(SERVICE.replace("grafana-server", "grafana"), /lb2: FAILED: unit grafana.service not found/);
      await lb2.sh("systemctl enable --now grafana-server");
      await expectRefusal(SERVICE, /lb1: ok\n {2}lb2: FAILED: .*run 'systemctl disable --now grafana-server.service'/);
      await lb2.sh("systemctl disable --now grafana-server");
      const wrongPort = SERVICE.replace(/http:\S+/, "'tcp://127.0.0.1:3001 start_period=1s'");
      // The command may see the failing check, or already the failure of the unit that follows from it.
      const cause = /(its check fails \(|the health check failed: )connection refused\).*the change was undone/;
      await expectRefusal(wrongPort, cause);
      for (const node of [lb1, lb2]) await node.sh("! systemctl is-active grafana-server");
    });

    test("a check that fails on every node changes nothing", () =>
      expectRefusal(KUBERNETES, /lb2: warning: kube-check .* refused.*fails on every node/s));

    test("a service moves, and stops when it is removed", async () => {
      assert.match(await lb1.sh(SERVICE), /serves 198.18.0.103, and grafana-server runs on/);
      await expectNoWarning();
      await lb1.sh(documentedCommands("service.md", "Move it"));
      await lb1.sh(documentedCommands("service.md", "Remove it"));
      assert.match(await lb2.journalctl("--unit=grafana-server"), /Stopped/);
      for (const node of [lb1, lb2])
        await node.sh("! { systemctl is-active grafana-server || ip address | grep 198.18.0.103; }");
    });

    test("two set-ups survive a power cut", async () => {
      for (const node of [lb1, lb2]) await node.sh("systemctl start kube-apiserver");
      for (const command of [SERVICE, KUBERNETES])
        assert.match(await lb1.sh(`${command.trim()} --prefer lb2`), /lb2 serves/);
      await expectNoWarning();
      await lb2.powerOff();
      const request = "curl -sfm 1 http://198.18.0.103:3000 && curl -skfm 1 https://198.18.0.102:6443 && echo served";
      await eventually("lb1 serves both", async () => assert.match(await lb1.sh(`${request} || true`), /served/));
    });
  });
});
