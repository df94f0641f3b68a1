/** The packaged quorate-web under its hardened unit, set up with the commands of docs/how-to/monitoring.md. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { PROJECT } from "../../lab/common/project.js";
import { SystemdCluster } from "../../lab/systemd/cluster.js";
import { eventually } from "./support/eventually.js";
import { openLabForFile } from "./support/in-lab.js";
import { inSystemdLab } from "./support/in-systemd-lab.js";

function documentedCommands(heading: string): string {
  const [, section = ""] = readFileSync(join(PROJECT, "docs/how-to/monitoring.md"), "utf8").split(`# ${heading}\n`);
  return /```sh\n(.*?)```/s.exec(section)?.[1] ?? "false";
}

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

  test("quorate-web answers every route with TLS, a token and ACLs, and is never refused", async () => {
    const cluster = await SystemdCluster.boot(lab(), 1);
    const node = cluster.node("lb1");
    const expectOutput = (script: string, pattern: RegExp) =>
      eventually(`${script} prints ${pattern}`, async () => pattern.test(await node.sh(`${script} || true`))).catch(
        async (error: Error) => assert.fail(`${error.message}\n${await node.journalctl("--unit=quorate-web")}`),
      );
    await node.sh("groupadd --system haclient-ro");
    await node.installPackage();
    await node.sh("systemctl enable --now quorate-web");
    await node.sh("test -s /usr/share/quorate/quorate-alerts.yml");

    await node.sh("crm cluster init --yes --name lab --interface eth0");
    await node.sh(`systemctl disable --now haproxy; printf '${HAPROXY_CONFIG}' >/etc/haproxy/page.cfg`);
    await cluster.configure(CONFIGURATION);
    await expectOutput("curl -s localhost:9665/api/v1/status", /permission denied/);

    await node.sh(documentedCommands("Run it with ACLs"));
    const certificate = "openssl req -x509 -nodes -subj /CN=lb1 -keyout web.key -out web.crt";
    await node.sh(`cd /root; ${certificate}; ${documentedCommands("Allow remote access")}`);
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
  });
});
