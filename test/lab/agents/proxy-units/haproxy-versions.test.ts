// Tags: nightly, long
/** Reloads of Debian 13's HAProxy and of the newest one in Debian. From version 3.1 on, the new worker reads the files. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { copyFileSync } from "node:fs";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import { PROJECT } from "../../../../lab/common/project.js";
import { SystemdCluster } from "../../../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../../../lab/systemd/node.js";
import { eventually } from "../../support/eventually.js";
import { openLabForFile } from "../../support/in-lab.js";
import { inSystemdLab } from "../../support/in-systemd-lab.js";

const PROGRAM_VARIABLE = "QUORATE_LAB_NEWEST_HAPROXY";
const VERSIONS = { "Debian 13": "/lab/haproxy-stable", newest: "/lab/haproxy-newest" };
const SOCKET = "stats socket /run/haproxy.sock level admin";
const MASTER = "-S /run/haproxy-master.sock";
const RUNNERS = {
  "a unit": { unit: "haproxy", options: MASTER, socket: SOCKET },
  "a unit without a master socket": { unit: "haproxy", options: "", socket: SOCKET },
  "a unit without any socket": { unit: "haproxy", options: "", socket: "" },
  "a direct start": { unit: "none", options: "", socket: SOCKET },
};
/** No node has this address, which only the attempt to bind it shows. */
const UNUSABLE = "listen other\n  bind 198.18.0.99:8404\n";

function configure(node: SystemdNode, socket: string, body: string, more = ""): Promise<void> {
  const text = `global
  ${socket}
defaults
  mode http
  timeout connect 1s
  timeout client 10s
  timeout server 10s
listen -site
  bind :80
  http-request return status 200 content-type text/plain string ${body}
  server web 127.0.0.1:8080 weight 0
${more}`;
  return node.writeFile("/etc/haproxy/haproxy.cfg", text);
}

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let node: SystemdNode;
  const output = (script: string) => node.sh(`(${script}) 2>&1 || echo "exit code $?"`);
  const expectOutput = (script: string, pattern: RegExp) =>
    eventually(`${script} prints ${pattern}`, async () => assert.match(await output(script), pattern));

  before(async () => {
    cluster = await SystemdCluster.boot(lab(), 1);
    node = cluster.node("lb1");
    copyFileSync(process.env[PROGRAM_VARIABLE] ?? "", join(cluster.sharedDirectory, "haproxy-newest"));
    await node.sh("systemctl disable --now haproxy; cp /usr/sbin/haproxy /lab/haproxy-stable");
    await cluster.form();
  });

  for (const [version, program] of Object.entries(VERSIONS))
    for (const [runner, { unit, options, socket }] of Object.entries(RUNNERS))
      test(`${version}, in ${runner}: a reload counts only if the new worker serves`, async (context) => {
        await node.sh(`install ${program} /usr/sbin/haproxy; echo 'EXTRAOPTS="${options}"' >/etc/default/haproxy`);
        await configure(node, socket, "first");
        await cluster.configure(`primitive lb ocf:quorate:haproxy params unit=${unit} backend_wait=0`);
        context.after(() => node.sh("crm --yes --wait resource stop lb; crm --yes configure delete lb"));
        if (socket) {
          await expectOutput("crm backend list", /-site\/web +ready +down/);
          await node.sh("crm --yes backend expect -- -site optional");
        }

        await configure(node, socket, "second", UNUSABLE);
        assert.match(await output("crm --yes resource reload lb"), /failed to reload.*exit code/s);
        await expectOutput("curl -sm 1 127.0.0.1", /first/);
        if (socket) await node.sh("crm --yes backend weight --wait --timeout 30s -- -site/web 5");

        await configure(node, socket, "third");
        await node.sh("crm --yes resource reload lb");
        await expectOutput("curl -sm 1 127.0.0.1", /third/);
        assert.match(await output("crm resource failcount lb show lb1"), /value=0/);
      });
}

await inSystemdLab(import.meta.url, () => void describe("versions of HAProxy", defineTests), {
  async prepare() {
    const script = join(PROJECT, "scripts/newest-haproxy.sh");
    process.env[PROGRAM_VARIABLE] = execFileSync(script, { encoding: "utf8" }).trim();
  },
});
