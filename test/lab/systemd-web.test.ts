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

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("quorate-web works with TLS, a token and ACLs", async () => {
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
    await cluster.configure("property stonith-enabled=false enable-acl=true\nprimitive job ocf:quorate:Dummy\n");
    await expectOutput("curl -s localhost:9665/api/v1/status", /permission denied/);

    await node.sh(documentedCommands("Run it with ACLs"));
    const certificate = "openssl req -x509 -nodes -subj /CN=lb1 -keyout web.key -out web.crt";
    await node.sh(`cd /root; ${certificate}; ${documentedCommands("Allow remote access")}`);
    const curl = "curl -s --cacert /root/web.crt https://lb1:9665";
    await expectOutput(`${curl}/health/resources/job`, /"node":"lb1"/);
    const token = '-H "Authorization: Bearer $(cat /etc/quorate-web/token)"';
    await expectOutput(`${curl}/api/v1/resources/job/explanation ${token}`, /job is running on lb1/);
    await expectOutput(`${curl}/api/v1/events ${token}`, /start.*job/);
  });
});
