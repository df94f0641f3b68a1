/** Follows docs/how-to/migrate-from-pacemaker.md in both directions, with Debian's Pacemaker and agents. */
import assert from "node:assert/strict";
import { copyFileSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { corosyncConf, MOUNT_SCRIPT, START_DAEMONS } from "../../lab/bench/peers/pacemaker.js";
import { programArgv } from "../../lab/common/project.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { overlaySystemDirectories } from "../../lab/namespaces/system-overlay.js";
import { eventually } from "./support/eventually.js";
import { inLab, openLabForFile } from "./support/in-lab.js";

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
    "stat -c '%n %y' Stateful*; cat Stateful*; true";
  return (await Promise.all(machines.map((machine) => machine.runOrFail(["sh", "-c", script])))).join("--\n");
}

function waitForStatus(description: string, status: () => Promise<string>): Promise<unknown> {
  const patterns = [/vip\s.*Started pm2/, /server\s.*Started pm2/, /\sPromoted:? (\[ )?pm/, /Unpromoted:? (\[ )?pm/];
  const isComplete = async () => {
    const text = await status();
    return patterns.every((pattern) => pattern.test(text));
  };
  return eventually(description, isComplete, TIMEOUT_MS);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("Quorate takes over from Pacemaker and hands back without restarting a resource", { skip }, async () => {
    await overlaySystemDirectories();
    const machines = ["pm1", "pm2"].map((name) => lab().addMachine(name, "node"));
    const [pm1, pm2] = machines;
    assert.ok(pm1 && pm2);
    const onAll = (action: (machine: Machine) => Promise<unknown>) => Promise.all(machines.map(action));
    const [resources, saved, exported] = ["resources.crm", "cib.xml", "exported.xml"].map((name) =>
      join(pm1.disk, name),
    );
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
    await eventually("Pacemaker is up", async () => /Online: \[ pm1 pm2/.test(await pacemakerStatus()), TIMEOUT_MS);
    writeFileSync(`${resources}`, RESOURCES);
    await pacemaker(pm1, `crm -F configure load update ${resources} && crm_resource --wait`);
    await waitForStatus("Pacemaker runs the resources", pacemakerStatus);
    const before = await fingerprint(machines);
    assert.match(before, /--\n\d+\n198.18.0.100\nStateful/);

    // The agent sets its promotion score only when it changes role, so it has to be set by hand on the way back.
    const promoted = /\sPromoted: \[ (\w+)/.exec(await pacemakerStatus())?.[1] ?? "";
    const scoreArgs = ["-l", "reboot", "-N", promoted, "-n", "master-db", "-v", "10"];

    await pacemaker(pm1, `crm_attribute -n maintenance-mode -v true && crm_resource --wait && cibadmin -Q >${saved}`);
    for (const daemon of ["pacemakerd", "corosync"]) {
      await onAll(async (machine) => {
        machine.signalByName(daemon, "SIGTERM");
        await eventually(
          `${daemon} has exited`,
          async () => (await machine.run(["pgrep", "-x", daemon])).code !== 0,
          TIMEOUT_MS,
        );
      });
    }
    await crm(pm1, "configure", "import", "/etc/corosync/corosync.conf", "--apply");
    for (const file of ["etc/quorate.yaml", "etc/key"]) copyFileSync(join(pm1.disk, file), join(pm2.disk, file));
    await onAll((machine) => crm(machine, "cluster", "start"));
    await eventually("Quorate is up", async () => /Online: \[ pm1 pm2/.test(await crm(pm1, "status")), TIMEOUT_MS);
    await crm(pm1, "--wait", "configure", "import", `${saved}`, "--apply");
    await waitForStatus("Quorate has found the resources", () => crm(pm1, "status"));
    await crm(pm1, "--wait", "configure", "property", "maintenance-mode=false");
    assert.doesNotMatch(await crm(pm1, "status"), /unmanaged|maintenance(?!-mode=false)|FAILED/);
    assert.equal(await fingerprint(machines), before);

    await crm(pm1, "configure", "property", "readiness-check-interval=30s");
    await crm(pm1, "configure", "monitor", "vip", "7s");
    await crm(pm1, "--wait", "configure", "property", "maintenance-mode=true");
    await crm(pm1, "configure", "export", `${exported}`);
    assert.doesNotMatch(readFileSync(`${exported}`, "utf8"), /readiness/);
    await onAll((machine) => crm(machine, "--force", "cluster", "stop"));
    await onAll(startPacemaker);
    await waitForStatus("Pacemaker has found the resources", pacemakerStatus);
    await pacemaker(
      pm1,
      `crm_verify -x ${exported} && cibadmin --replace --scope configuration --xml-file ${exported}`,
    );
    await pacemaker(pm1, "crm_attribute -t rsc_defaults -n is-managed -v false");
    await pacemaker(pm1, "crm_attribute -n maintenance-mode -v false && crm_resource --wait");
    await pacemaker(pm1, `crm_attribute ${scoreArgs.join(" ")}`);
    await eventually(
      "the score is in the CIB",
      async () => /master-db/.test(await pacemaker(pm1, "crm_mon -1A")),
      TIMEOUT_MS,
    );
    await pacemaker(pm1, "crm_attribute -t rsc_defaults -n is-managed -v true && crm_resource --wait");
    assert.doesNotMatch(await pacemakerStatus(), /unmanaged|maintenance|FAILED/);
    assert.match(await pacemaker(pm1, "cibadmin -Q -o status"), /vip_monitor_7000/);
    assert.equal(await fingerprint(machines), before);
  });
});
