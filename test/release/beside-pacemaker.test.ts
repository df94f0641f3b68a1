/** The package on a pair that runs Debian's Pacemaker: neither cluster notices the other, whichever is installed first. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SystemdCluster } from "../../lab/systemd/cluster.js";
import type { SystemdNode } from "../../lab/systemd/node.js";
import { eventually } from "../lab/support/eventually.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inSystemdLab } from "../lab/support/in-systemd-lab.js";
import { corosyncConf } from "./support/corosync.js";

const PACKAGES = "corosync crmsh pacemaker pacemaker-cli-utils";
const OUR_LINKS = "find /usr/sbin/ -lname '../lib/quorate/*' -printf '%f\\n' | sort | xargs";
const ALWAYS_OURS = "quorate quorate-certbot quorate-web quorate-witness quorated\n";

/** Sets an attribute with each way in which agents find a tool. */
const AGENT = `#!/bin/sh
. /usr/lib/ocf/lib/heartbeat/ocf-shellfuncs
if [ "$1" = start ]; then
  attrd_updater --name "$OCF_RESOURCE_INSTANCE-path" --update 1 || exit 1
  "$HA_SBIN_DIR/crm_attribute" --lifetime reboot --name "$OCF_RESOURCE_INSTANCE-sbin" --update 1 || exit 1
fi
exec /usr/lib/ocf/resource.d/heartbeat/Dummy "$@"
`;

await inSystemdLab(import.meta.url, defineTests, { image: "pacemaker" });

function defineTests(): void {
  const lab = openLabForFile();
  let cluster: SystemdCluster;
  let lb1: SystemdNode;
  let lb2: SystemdNode;
  const onBoth = (script: string) => Promise.all(cluster.nodes.map((node) => node.sh(script)));
  const shows = (command: string, pattern: RegExp) =>
    eventually(`${command} shows ${pattern}`, async () => assert.match(await lb1.sh(`${command} || true`), pattern));
  // Only the daemons count. Their short-lived children have the same names.
  const pacemakerProcesses = () => onBoth("pgrep --parent 1,$(pgrep --oldest pacemakerd) 'corosync|pacemaker'");

  test("installing the package changes none of Pacemaker's processes, files and commands", async () => {
    cluster = await SystemdCluster.boot(lab(), 2);
    lb1 = cluster.node("lb1");
    lb2 = cluster.node("lb2");
    for (const node of cluster.nodes) {
      await node.writeFile("/etc/corosync/corosync.conf", corosyncConf(cluster.nodes));
      await node.writeFile("/usr/lib/ocf/resource.d/lab/caller", AGENT);
    }
    await onBoth("chmod 755 /usr/lib/ocf/resource.d/lab/caller; systemctl start pacemaker");
    await shows("crm_mon -1", /Online: \[ lb1 lb2 \]/);
    const before = await pacemakerProcesses();
    await onBoth("apt-get install --yes --no-remove /lab/quorate.deb");
    assert.deepEqual(await pacemakerProcesses(), before);
    assert.equal(await lb1.sh(`dpkg --verify ${PACKAGES} | grep -v /etc/corosync/corosync.conf || true`), "");
    assert.equal(await lb1.sh(OUR_LINKS), ALWAYS_OURS);
    assert.doesNotMatch(await lb1.sh("dpkg --status quorate"), /^(Provides|Conflicts|Replaces):/m);
  });

  test("a cluster forms while corosync has its port, and each cluster's agents reach its own tools", async () => {
    const before = await pacemakerProcesses();
    const joinCommand = await lb1.sh("quorate cluster init --yes --quiet --name new --timing relaxed");
    await lb2.sh(joinCommand);
    assert.match(await lb2.sh("cat /etc/quorate/quorate.yaml"), /^port: 5415$/m);
    await lb1.sh("crm_attribute --name stonith-enabled --update false; crm configure primitive old ocf:lab:caller");
    await lb1.sh("quorate --force configure property stonith-enabled=false");
    await lb1.sh("quorate --force configure primitive new ocf:lab:caller");
    await shows("crm_mon -1A", /old-path.*old-sbin/s);
    await shows("quorate crm_mon -1A", /new-path.*new-sbin/s);
    assert.doesNotMatch(await lb1.sh("cibadmin --query"), /new-(path|sbin)/);
    assert.doesNotMatch(await lb1.sh("quorate cibadmin --query"), /old-(path|sbin)/);
    await lb1.sh("quorate cib new draft; test ! -e /var/lib/pacemaker/cib/shadow.draft");
    assert.deepEqual(await pacemakerProcesses(), before);
  });

  test("sbd stays Pacemaker's until that is masked", async () => {
    const generated = async () =>
      await lb1.sh("cd $(mktemp -d); /usr/lib/systemd/system-generators/quorate-generator .; ls");
    await lb1.writeFile("/usr/lib/systemd/system/sbd.service", "");
    assert.doesNotMatch(await generated(), /sbd/);
    await lb1.sh("ln -s /dev/null /etc/systemd/system/pacemaker.service");
    assert.match(await generated(), /sbd/);
    await lb1.sh("rm /usr/lib/systemd/system/sbd.service /etc/systemd/system/pacemaker.service");
  });

  test("the short names become ours when their packages are removed", async () => {
    await onBoth("systemctl stop pacemaker corosync");
    await lb1.sh("dpkg --purge crmsh");
    assert.equal(await lb1.sh(OUR_LINKS), ALWAYS_OURS);
    await lb1.sh("dpkg --purge pacemaker pacemaker-cli-utils");
    assert.match(await lb1.sh("crm status; crm_mon -1"), /new\s.*new\s/s);
    assert.doesNotMatch(await lb1.sh(OUR_LINKS), /corosync/);
    // As on a single Proxmox VE host, where this file would make corosync start.
    await lb1.sh("rm /etc/corosync/corosync.conf; crm --force cluster restart; test ! -e /etc/corosync/corosync.conf");
    await lb1.sh("dpkg --purge corosync");
    assert.match(await lb1.sh("corosync-quorumtool -s"), /Quorate: +Yes/);
  });

  test("Pacemaker is installed after Quorate, and gets its names back", async () => {
    const daemon = await lb1.sh("systemctl show --property MainPID quorated");
    await lb1.sh("cd /var/cache/apt/archives; dpkg --install corosync_* crmsh_* pacemaker_* pacemaker-cli-utils_*");
    assert.equal(await lb1.sh(`dpkg --verify ${PACKAGES}`), "");
    assert.equal(await lb1.sh(OUR_LINKS), ALWAYS_OURS);
    assert.equal(await lb1.sh("find /usr/share/bash-completion -lname '*quorate*'"), "");
    assert.equal(await lb1.sh("systemctl show --property MainPID quorated"), daemon);
    assert.match(await lb1.sh("quorate status"), /Online: \[ lb1 lb2 \]/);
  });

  test("purging Quorate leaves Pacemaker's files", async () => {
    await lb1.sh("dpkg --purge quorate");
    assert.equal(await lb1.sh(`dpkg --verify ${PACKAGES}; ${OUR_LINKS}`), "\n");
  });
}
