/** The scopes of resources under real systemd. test/vm/resource-limits.test.ts shows the effect of their limits. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SystemdCluster } from "../../../lab/systemd/cluster.js";
import { eventually } from "../support/eventually.js";
import { openLabForFile } from "../support/in-lab.js";
import { inSystemdLab } from "../support/in-systemd-lab.js";

const INIT_SCRIPT = `#!/bin/sh
case $1 in
  start) setsid sh -c 'note-unit legacy; exec sleep infinity' >/dev/null 2>&1 & echo $! >/run/legacy.pid ;;
  stop) kill $(cat /run/legacy.pid) && echo stopped by the cluster >/lab/notes/stop; rm /run/legacy.pid ;;
  status) note-unit status; kill -0 $(cat /run/legacy.pid) || exit 3 ;;
esac
`;

const FILES = {
  "/usr/local/bin/note-unit": "#!/bin/sh\ncat /proc/self/cgroup >/lab/notes/$1\n",
  "/usr/local/bin/worker": "#!/bin/sh\nnote-unit $OCF_RESOURCE_INSTANCE\nexec sleep infinity\n",
  "/usr/local/bin/pager": "#!/bin/sh\nnote-unit pager\n",
  "/etc/init.d/legacy": INIT_SCRIPT,
  "/etc/systemd/system/quorate-resource-web\\x2dshop-.scope.d/limits.conf": "[Scope]\nTasksMax=77\n",
  "/etc/systemd/system/late-start.service": `[Unit]
After=quorated.service
[Service]
RemainAfterExit=yes
ExecStop=crm --wait resource start late
`,
};

const CONFIGURATION = `
  property stonith-enabled=false
  alert pager /usr/local/bin/pager
  primitive web-shop ocf:quorate:process params command=/usr/local/bin/worker
  primitive late ocf:quorate:process params command=/usr/local/bin/worker meta target-role=Stopped
  primitive legacy lsb:legacy op monitor interval=1s
  primitive health ocf:quorate:check params target="command:/usr/local/bin/note-unit health"
`;

await inSystemdLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: SystemdCluster;

  const sh = (script: string) => cluster.node("lb1").sh(script);
  const expectNote = (name: string, pattern: RegExp) =>
    eventually(`the note ${name} matches`, async () => assert.match(await sh(`cat /lab/notes/${name} || :`), pattern));

  test("services, monitors, checks and alerts run in scopes, which take drop-ins", async () => {
    cluster = await SystemdCluster.boot(lab(), 1);
    for (const [path, text] of Object.entries(FILES)) await cluster.node("lb1").writeFile(path, text);
    await sh("chmod 755 /usr/local/bin/* /etc/init.d/legacy; mkdir -m 777 /lab/notes");
    await cluster.form();
    await cluster.configure(CONFIGURATION);
    await expectNote("web-shop", /quorate-resource-web\\x2dshop-/);
    await expectNote("legacy", /quorate-resource-legacy-/);
    await expectNote("status", /quorate-monitor-legacy-/);
    await expectNote("health", /quorate-monitor-health-/);
    await expectNote("pager", /quorate-alert-pager-/);
    assert.equal(await sh("systemctl show --value --property TasksMax 'quorate-resource-web*'"), "77\n");
  });

  test("the services survive a restart of the daemon", async () => {
    const listScopes = () => sh("systemctl list-units --plain --no-legend 'quorate-resource-*'");
    const before = await listScopes();
    await sh("systemctl restart quorated");
    await cluster.waitUntilSettled();
    assert.equal(await listScopes(), before);
  });

  test("services start while systemd is restarting, and get their scopes afterwards", async () => {
    const generator = "/run/systemd/system-generators/slow";
    await cluster.node("lb1").writeFile(generator, "#!/bin/sh\nexec sleep 80\n");
    await sh(`chmod 755 ${generator}; kill -TERM 1; until pgrep -fx 'sleep 80'; do sleep 0.1; done`);
    await sh("crm --wait resource start late; crm --force --wait resource restart legacy");
    await expectNote("late", /quorated\.service/);
    await expectNote("legacy", /quorated\.service/);
    await sh(`rm ${generator}; kill $(pgrep -fx 'sleep 80')`);
    await eventually("both are moved", async () => {
      assert.match(await sh("cat /proc/$(cat /run/quorate/agents/process-late.pid)/cgroup"), /quorate-resource-late-/);
      assert.match(await sh("cat /proc/$(cat /run/legacy.pid)/cgroup"), /quorate-resource-legacy-/);
      assert.doesNotMatch(await sh("ls /sys/fs/cgroup/system.slice/quorated.service"), /awaiting/);
    });
    await sh("crm --wait resource stop late");
  });

  test("at shutdown, a scope stays until the cluster stops its resource, and a start still gets one", async () => {
    await sh("rm -f /lab/notes/late /lab/notes/stop; systemctl start late-start; systemctl disable quorated");
    await cluster.node("lb1").reboot();
    await expectNote("late", /quorate-resource-late-/);
    await expectNote("stop", /stopped by the cluster/);
    assert.doesNotMatch(await cluster.node("lb1").journalctl("_PID=1"), /Stopping quorate-resource-/);
  });
});
