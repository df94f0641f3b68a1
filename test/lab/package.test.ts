/** Installs, runs, upgrades and removes the packages. The systemd lab installs the Debian package on Debian 13. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { debianImage, makePackage, whyPackageUnavailable } from "../../lab/common/debian-package.js";
import { insideLab } from "../../lab/namespaces/isolation.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../lab/namespaces/root-overlay.js";
import { eventually } from "./support/eventually.js";
import { inLab, openLabForFile } from "./support/in-lab.js";

/** A mock systemctl that logs its arguments, reports every unit as active, and can start the daemon. */
const SYSTEMCTL = `#!/bin/sh
echo "$*" >>/run/systemctl.log
[ "$1" != start ] || setsid -f $(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/quorated.service) >/dev/null 2>&1
`;
/**
 * Lists the files to compare before and after. Excludes backups of the account files, such as `/etc/shadow-`, and does
 * not descend into /var/lib, where apt keeps state.
 */
const LIST_FILES = "find /etc /opt /usr ! -name '*-'; ls -d /var/lib/*";
/** Verifies the unit files if systemd is installed, which it is not on a minimal system. */
const CHECK_UNITS =
  "! command -v systemd-analyze >/dev/null || systemd-analyze verify /usr/lib/systemd/system/quorate*.service 2>&1";

/** Runs every program, which loads its bundle, and looks up its man page and its completion. */
const CHECK_PROGRAMS = `
for program in $(find /usr/sbin/ -lname '../lib/quorate/*' -printf '%f '); do
  "$program" --help >/dev/null
  ls "/usr/share/man/man8/$program.8.gz" "/usr/share/bash-completion/completions/$program"
done
/usr/lib/pacemaker/pacemaker-fenced metadata`;
/** Prints the bash completions of the command line in $0. $1 and $2 are the last two words as bash splits them. */
const COMPLETE = `
program=\${0%% *} COMP_LINE=$0 COMP_POINT=\${#0}
. "/usr/share/bash-completion/completions/$program"
"_quorate_$program" "$program" "$2" "$1"
echo "\${COMPREPLY[@]}"`;

interface PackageManager {
  readonly format: "deb" | "rpm";
  readonly install: string;
  readonly upgrade: string;
  readonly remove: string;
  readonly purge: string;
}

const APT: PackageManager = {
  format: "deb",
  install: "apt-get install -qy --no-install-recommends /tmp/quorate.deb",
  upgrade: "dpkg --install /tmp/quorate.deb",
  remove: "apt-get remove -qy quorate",
  purge: "dpkg --purge quorate",
};

/** On Debian, rpm knows of no installed packages, so it cannot check dependencies. It has no purge. */
const RPM_OPTIONS = "--force-debian --nodeps --dbpath /tmp/rpmdb";
const RPM: PackageManager = {
  format: "rpm",
  install: `rpm ${RPM_OPTIONS} --install /tmp/quorate.rpm`,
  upgrade: `rpm ${RPM_OPTIONS} --reinstall /tmp/quorate.rpm`,
  remove: `rpm ${RPM_OPTIONS} --erase quorate`,
  purge: "rm -r /etc/quorate /var/lib/quorate",
};

const skip = whyPackageUnavailable();
if (!insideLab() && !skip) process.env.MINIMAL_DEBIAN = debianImage("minimal");
// The minimal system does not have the host's files.
delete process.env.NODE_EXTRA_CA_CERTS;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  async function boot(name: string, baseTree: string): Promise<Machine> {
    const machine = lab().addMachine(name, "node");
    machine.boot = () => mountPrivateRoot(machine, baseTree);
    await machine.powerOn();
    return machine;
  }

  test("on a minimal Debian 12, the package works, is upgraded, and leaves nothing when purged", { skip }, async () => {
    const machine = await boot("minimal1", process.env.MINIMAL_DEBIAN ?? "");
    await machine.runOrFail(["sh", "-ec", "! test -e /usr/bin/node"]);
    await testLifecycle(machine, APT);
  });

  test("on a copy of this host, the RPM does the same and ignores the node in PATH", { skip }, async () => {
    const machine = await boot("lb1", "/");
    await machine.runOrFail(["sh", "-ec", "dpkg --purge --force-depends corosync crmsh pacemaker pacemaker-cli-utils"]);
    await machine.runOrFail(["ln", "-sf", "/bin/false", process.execPath]);
    await testLifecycle(machine, RPM);
  });
});

async function testLifecycle(machine: Machine, manager: PackageManager): Promise<void> {
  const sh = (script: string, input = "") => machine.runOrFail(["sh", "-ec", script], { input, timeoutMs: 300_000 });
  await copyPackage(machine, manager.format);

  const before = await sh(LIST_FILES);
  await sh(manager.install);
  assert.match(await sh("crm --version"), /^crm \d+\.\d+\.\d+/);
  assert.match(await sh(CHECK_PROGRAMS), /quorate-witness\.8\.gz/);
  assert.equal(await sh(CHECK_UNITS), "");
  assert.equal(await runningDaemon(machine), "", "the daemon does not start without a configuration");

  await sh(
    "cat >/etc/quorate/quorate.yaml",
    `cluster: web\nnodes: [{ name: ${machine.name}, id: 1, address: ${machine.address} }]\n`,
  );
  await sh("umask 077; openssl rand -hex 32 >/etc/quorate/key");
  assert.match(await sh("quorated --check"), new RegExp(`valid; this machine is ${machine.name}`));
  await sh("crm cluster start");
  const daemon = await runningDaemon(machine);
  assert.notEqual(daemon, "");
  await sh("crm --force configure property stonith-enabled=false");
  await sh("crm --wait configure primitive site ocf:quorate:Dummy");
  assert.match(await sh("crm_resource --locate --resource site"), new RegExp(machine.name), await sh("crm status"));
  await testCompletion(machine);
  await testWebServer(machine);

  await sh("mkdir -p /run/systemd/system; cat >/usr/sbin/systemctl; chmod 755 /usr/sbin/systemctl", SYSTEMCTL);
  await sh(`PATH=/usr/sbin:$PATH ${manager.upgrade}`);
  const calls = (await sh("cat /run/systemctl.log; rm -r /run/systemd /usr/sbin/systemctl")).trim().split("\n");
  assert.ok(calls.includes("start quorated.service"), calls.join("; "));
  assert.ok(!calls.some((line) => /kill|stop/.test(line)), calls.join("; "));
  assert.match(await sh("cat /run/quorate/quorated.log"), /exiting: announced restart/);
  assert.notEqual(await runningDaemon(machine), daemon);
  assert.match(await sh("readlink /proc/$(pgrep -of 'bin/[q]uorated')/exe"), /^\/usr\/lib\/quorate-runtime\//);

  await sh(manager.remove);
  assert.equal(await runningDaemon(machine), "");
  await sh("test -s /etc/quorate/key && test -d /var/lib/quorate");
  await sh(manager.purge);
  const originalFiles = new Set(before.split("\n"));
  assert.deepEqual(
    (await sh(LIST_FILES)).split("\n").filter((file) => !originalFiles.has(file)),
    [],
  );
}

async function testWebServer(machine: Machine): Promise<void> {
  const server = machine.spawn(["quorate-web", "--listen", "127.0.0.1:9700"], "ignore");
  const get = async (path: string) => {
    const script = `fetch("http://127.0.0.1:9700${path}").then((response) => response.text()).then(console.log)`;
    return (await machine.run(["/usr/lib/quorate/bin/node", "-e", script])).stdout;
  };
  await eventually("the overview is served", async () => (await get("/api/v1/overview")).includes('"site"'));
  assert.match(await get("/"), /<script/);
  server.kill();
}

async function testCompletion(machine: Machine): Promise<void> {
  const complete = async (line: string, previous: string, current: string) =>
    (await machine.runOrFail(["bash", "-c", COMPLETE, line, previous, current])).trim();
  assert.equal(await complete("crm --wait resource stop s", "stop", "s"), "site");
  assert.equal(await complete("crm configure primitive a ocf:quorate:hap", ":", "hap"), "haproxy");
  assert.equal(await complete("crm --vers", "crm", "--vers"), "--version");
  assert.equal(await complete("crm_mon --one", "crm_mon", "--one"), "--one-shot");
  assert.equal(await complete("crm_resource -r ", "-r", ""), "site");
}

/** Copies the package through standard input, because the machine has its own root file system. */
async function copyPackage(machine: Machine, format: PackageManager["format"]): Promise<void> {
  const file = await makePackage(format);
  await machine.runOrFail(["sh", "-ec", `base64 -d >/tmp/quorate.${format}`], { input: readFileSync(file, "base64") });
}

async function runningDaemon(machine: Machine): Promise<string> {
  return (await machine.run(["pgrep", "-f", "bin/quorated"])).stdout;
}
