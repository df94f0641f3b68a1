/** Follows docs/how-to/migrate-from-pacemaker.md in both directions, with the host's Pacemaker and without systemd. */
import assert from "node:assert/strict";
import { existsSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { corosyncConf, MOUNT_SCRIPT, START_DAEMONS } from "../../../lab/bench/peers/pacemaker.js";
import { LONG_TOKEN } from "../../../lab/cluster/token.js";
import { programArgv } from "../../../lab/common/project.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { overlaySystemDirectories } from "../../../lab/namespaces/system-overlay.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const TIMEOUT_MS = 180_000;
const PRIVATE_DIRECTORIES = `
mkdir -p /run/resource-agents /etc/quorate /var/lib/quorate "$0/etc" "$0/state"
mount --bind "$0/etc" /etc/quorate && mount --bind "$0/state" /var/lib/quorate
`;

/** `Stateful` knows that it is running only from a file in HA_RSCTMP. */
const RESOURCES = `
property stonith-enabled=false dc-deadtime=2s
rsc_defaults resource-stickiness=100
primitive server ocf:heartbeat:anything params binfile=/bin/sleep cmdline_options=3600 op monitor interval=2s
primitive vip ocf:heartbeat:IPaddr2 params ip=198.18.0.100 cidr_netmask=24 op monitor interval=2s
group web vip server
primitive db ocf:heartbeat:Stateful op monitor interval=2s role=Promoted op monitor interval=3s role=Unpromoted
clone dbs db meta promotable=true
location web-on-pm2 web 50: pm2
primitive first ocf:heartbeat:Dummy meta resource-stickiness=0
primitive second ocf:heartbeat:Dummy meta resource-stickiness=0
location first-on-pm2 first 50: pm2
location second-on-pm2 second 50: pm2
`;

const isInstalled = ["pacemakerd", "corosync", "crm"].every((name) => existsSync(`/usr/sbin/${name}`));
const skip =
  (process.getuid?.() !== 0 && "needs root") ||
  (!isInstalled && "optional: Pacemaker is not installed (scripts/setup.sh --peer)");

const crm = (machine: Machine, ...args: string[]) =>
  machine.runOrFail(programArgv("crm", ...args), { timeoutMs: TIMEOUT_MS });
const pacemaker = (machine: Machine, line: string) =>
  machine.runOrFail(["sh", "-c", line], {
    env: { PATH: "/usr/sbin:/usr/bin:/sbin:/bin", HOME: machine.disk },
    timeoutMs: TIMEOUT_MS,
  });

/** Changes if any resource is restarted, moved, promoted or demoted. */
async function fingerprint(machines: readonly Machine[]): Promise<string> {
  const script =
    "pgrep -f '^/bin/sleep 3600'; ip -br address | grep -o 198.18.0.100; cd /run/resource-agents; " +
    "stat -c '%n %y' Stateful* Dummy*; cat Stateful*; true";
  return (await Promise.all(machines.map((machine) => machine.runOrFail(["sh", "-c", script])))).join("--\n");
}

function waitForStatus(description: string, status: () => Promise<string>): Promise<unknown> {
  const patterns = [/vip\s.*Started pm2/, /server\s.*Started pm2/, /\sPromoted:? (\[ )?pm/, /Unpromoted:? (\[ )?pm/];
  const assertComplete = async () => {
    const text = await status();
    for (const pattern of patterns) assert.match(text, pattern);
  };
  return eventually(description, assertComplete, TIMEOUT_MS);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("Quorate takes over from Pacemaker and hands back without restarting a resource", { skip }, async () => {
    await overlaySystemDirectories();
    const machines = ["pm1", "pm2"].map((name) => lab().addMachine(name, "node"));
    const [pm1, pm2] = machines;
    assert.ok(pm1 && pm2);
    const onAll = (action: (machine: Machine) => Promise<unknown>) => Promise.all(machines.map(action));
    const resources = join(pm1.disk, "resources.crm");
    const startPacemaker = async (machine: Machine) =>
      machine.spawn(["sh", "-c", START_DAEMONS, machine.disk], "ignore");
    const pacemakerStatus = () => pacemaker(pm1, "crm_mon -1r || true");
    const conf = corosyncConf(machines).replace("corosync_votequorum", "$&\n  two_node: 1");
    writeFileSync("/etc/corosync/corosync.conf", conf);
    await onAll(async (machine) => {
      await machine.powerOn();
      await machine.runOrFail(["sh", "-c", MOUNT_SCRIPT + PRIVATE_DIRECTORIES, machine.disk]);
      await startPacemaker(machine);
    });
    await eventually(
      "Pacemaker is up",
      async () => assert.match(await pacemakerStatus(), /Online: \[ pm1 pm2/),
      TIMEOUT_MS,
    );
    writeFileSync(resources, RESOURCES);
    await pacemaker(pm1, `crm -F configure load update ${resources} && crm_resource --wait`);
    await waitForStatus("Pacemaker runs the resources", pacemakerStatus);
    const before = await fingerprint(machines);
    assert.match(before, /--\n\d+\n198.18.0.100\nStateful/);

    const joinCommand = await crm(pm1, ..."cluster init --yes --quiet --name new --timing".split(" "), LONG_TOKEN);
    await crm(pm2, ...joinCommand.trim().split(" ").slice(1));
    assert.match(await crm(pm1, "setup", "from-pacemaker", "--dry-run"), /Stop and disable Pacemaker/);
    assert.doesNotMatch(await crm(pm1, "configure", "show"), /vip/);
    await crm(pm1, "--yes", "setup", "from-pacemaker");
    await waitForStatus("Quorate has found the resources", () => crm(pm1, "status"));
    assert.doesNotMatch(await crm(pm1, "status"), /unmanaged|maintenance(?!-mode=false)|FAILED/);
    assert.equal(await fingerprint(machines), before);

    await crm(pm1, "configure", "property", "readiness-check-interval=30s");
    await crm(pm1, "configure", "monitor", "vip", "7s");
    // Pacemaker then balances the load, so the way back has to keep `first` and `second` where they are.
    await crm(pm1, "--wait", "configure", "delete", "first-on-pm2", "second-on-pm2");
    await crm(pm1, "--wait", "configure", "rsc_defaults", "resource-stickiness=0");
    assert.match(await crm(pm1, "setup", "to-pacemaker", "--dry-run"), /Start and enable corosync/);
    await assert.rejects(pacemaker(pm1, "cibadmin -Q"));
    await crm(pm2, "--yes", "setup", "to-pacemaker");
    await waitForStatus("Pacemaker has found the resources", pacemakerStatus);
    assert.doesNotMatch(await crm(pm1, "status"), /vip|maintenance/);
    assert.doesNotMatch(await pacemaker(pm1, "cibadmin -Q"), /readiness/);
    assert.match(await pacemaker(pm1, "cibadmin -Q"), /keep-(first|second)-on-pm2/);
    assert.doesNotMatch(await pacemakerStatus(), /unmanaged|maintenance|FAILED/);
    assert.match(await pacemaker(pm1, "cibadmin -Q -o status"), /vip_monitor_7000/);
    assert.equal(await fingerprint(machines), before);
  });
});
