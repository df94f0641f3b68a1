/** Resources that leak threads or are killed for lack of memory. The namespace labs enforce no cgroup limits. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { activeNode } from "../../lab/cluster/cluster.js";
import { VmCluster } from "../../lab/vm/cluster.js";
import { openLabForFile } from "../lab/support/in-lab.js";
import { inVmLab, SLOW_OPERATIONS, waitUntil } from "./support/in-vm-lab.js";

/**
 * `leaky NAME` takes every thread that it can get while /run/NAME.leak exists. It starts about when its first monitor
 * runs, which must not find the pid file empty.
 */
const LEAKY = `#!/usr/bin/python3
import _thread, os, sys, time
_thread.stack_size(65536)
with open(f"/run/{sys.argv[1]}.new", "w") as file: file.write(str(os.getpid()))
os.replace(file.name, f"/run/{sys.argv[1]}.pid")
while True:
    try:
        while os.path.exists(f"/run/{sys.argv[1]}.leak"): _thread.start_new_thread(time.sleep, (3600,))
    except RuntimeError: open(f"/run/{sys.argv[1]}.full", "w").close()
    time.sleep(0.5)
`;

/**
 * Every action forks, so it fails where no task is left. The start leaves a second process beside the service. A monitor
 * that passes adds its cgroup to /run/NAME.monitors.
 */
const AGENT = `#!/bin/sh
name=$OCF_RESOURCE_INSTANCE
case $1 in
  meta-data) echo '<resource-agent name="forking"><version>1.1</version><parameters/><actions/></resource-agent>' ;;
  start)
    setsid leaky $name >/dev/null 2>&1 &
    echo $! >/run/$name.pid
    setsid sleep infinity >/dev/null 2>&1 &
    echo $! >/run/$name.helper ;;
  stop) kill $(cat /run/$name.pid /run/$name.helper); rm -f /run/$name.pid /run/$name.helper ;;
  monitor)
    kill -0 $(cat /run/$name.pid) || exit 7
    cat /proc/self/cgroup >>/run/$name.monitors ;;
esac
`;

const RESOURCES = ["shop", "db"];
const POLL_MS = 2000;

await inVmLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: VmCluster;
  let daemonPid: string;

  const sh = (script: string) => cluster.node("lb1").sh(script);
  const readDaemonPid = () => sh("systemctl show --property MainPID --value quorated");
  const waitInGuest = (condition: string) =>
    waitUntil(cluster, condition, async () => (await sh(`if ${condition}; then echo yes; fi`)) !== "", POLL_MS);
  /** In a starved guest, systemd may move a service only after its start. */
  const waitForScope = (resource: string) =>
    waitInGuest(`grep -qs /quorate-resource-${resource}- /proc/$(cat /run/${resource}.pid)/cgroup`);

  async function fillScopes(): Promise<void> {
    await sh("touch /run/shop.leak /run/db.leak");
    await waitInGuest("[ -e /run/shop.full ] && [ -e /run/db.full ]");
  }

  async function setRunning(resource: string, isRunning: boolean): Promise<void> {
    await cluster.admin.sh(`crm --force --wait resource ${isRunning ? "start" : "stop"} ${resource}`);
    await cluster.waitFor(
      `${resource} has ${isRunning ? "started" : "stopped"}`,
      (model) => activeNode(model, resource) === (isRunning ? "lb1" : undefined),
    );
  }

  test("a process and the child of an OCF agent run in scopes, without the daemon's OOM protection", async () => {
    cluster = await VmCluster.boot(lab(), { systemd: true });
    for (const node of cluster.nodes) {
      await node.sh("mkdir -p /usr/lib/ocf/resource.d/test");
      await node.writeFile("/usr/lib/ocf/resource.d/test/forking", AGENT);
      await node.writeFile("/usr/local/bin/leaky", LEAKY);
      await node.sh("chmod 755 /usr/lib/ocf/resource.d/test/forking /usr/local/bin/leaky");
    }
    // A lower default limit is reached sooner.
    await sh(`
      mkdir -p /run/systemd/system.conf.d
      printf '[Manager]\\nDefaultTasksMax=200\\nDefaultTimeoutStartSec=300\\n' >/run/systemd/system.conf.d/lab.conf
      systemctl daemon-reload`);
    await cluster.start("20s");
    await cluster.configure(`
      ${SLOW_OPERATIONS}
      property stonith-enabled=false
      primitive shop ocf:quorate:process params command="/usr/local/bin/leaky shop" op monitor interval=60s
      primitive db ocf:test:forking op monitor interval=10s
      location shop-on-lb1 shop resource-discovery=exclusive 100: lb1
      location db-on-lb1 db resource-discovery=exclusive 100: lb1`);
    await cluster.waitFor("both run", (model) => RESOURCES.every((each) => activeNode(model, each) === "lb1"));
    daemonPid = await readDaemonPid();
    for (const resource of RESOURCES) {
      await waitForScope(resource);
      assert.equal(await sh(`cat /proc/$(cat /run/${resource}.pid)/oom_score_adj`), "0\n");
    }
  });

  test("a service at its task limit can still be monitored", async () => {
    await fillScopes();
    await sh("rm -f /run/db.monitors");
    await waitInGuest("[ -s /run/db.monitors ]");
    assert.match(await sh("cat /run/db.monitors"), /\/quorate-monitor-db-\w+\.scope$/m);
    assert.doesNotMatch(await cluster.status(), /failed/i);
  });

  test("each leaks threads up to its own limit, and can be stopped and started while the other is at its limit", async () => {
    for (const resource of RESOURCES) {
      await fillScopes();
      const cgroup = `/sys/fs/cgroup$(cut -d: -f3 /proc/$(cat /run/${resource}.pid)/cgroup)`;
      assert.equal(await sh(`cat ${cgroup}/pids.current`), "200\n");
      await setRunning(resource, false);
      await sh(`rm /run/${resource}.full /run/${resource}.leak`);
      await setRunning(resource, true);
      await waitForScope(resource);
    }
    assert.doesNotMatch(await cluster.status(), /failed/i);
    assert.equal(await readDaemonPid(), daemonPid);
  });

  test("an OOM kill ends only its victim", async (context) => {
    await sh("rm /run/*.leak");
    // A monitor would notice the victim, and the recovery would stop the helper.
    await cluster.admin.sh("crm --force --wait resource maintenance db on");
    const helperPid = await sh("cat /run/db.helper");
    // The third victim stands for an agent that runs in the daemon's unit.
    await sh(`
      setsid sleep infinity </dev/null >/dev/null 2>&1 &
      echo $! | tee /run/agent.pid >/sys/fs/cgroup/system.slice/quorated.service/cgroup.procs`);
    for (const victim of ["agent", "db", "shop"]) {
      const pid = Number(await sh(`cat /run/${victim}.pid`));
      await sh(`rm /run/${victim}.pid; echo 1000 >/proc/${pid}/oom_score_adj; echo f >/proc/sysrq-trigger`);
      await waitInGuest(`[ ! -e /proc/${pid} ]`);
    }
    // The cluster recovers the process, which it watches.
    await waitInGuest("[ -s /run/shop.pid ]");
    assert.match(await sh("journalctl _PID=1"), /quorate-resource-db-\w+\.scope: .*OOM killer/);
    context.diagnostic(await sh("journalctl --unit quorated --priority warning"));
    await sh(`kill -0 ${helperPid}`);
    assert.equal(await readDaemonPid(), daemonPid);
  });
});
