/** Installs, runs, upgrades, removes and purges the Debian package, on a copy of this host and on a fresh Debian. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { makePackage, whyPackageUnavailable } from "../../lab/common/debian-package.js";
import { insideLab } from "../../lab/namespaces/isolation.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { mountPrivateRoot } from "../../lab/namespaces/root-overlay.js";
import { makeFreshDebian } from "./support/fresh-debian.js";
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

const skip = whyPackageUnavailable();
const skipFresh = skip || (!process.env.TEST_DEBOOTSTRAP && "optional: TEST_DEBOOTSTRAP=1 downloads a minimal Debian");
if (!insideLab() && !skipFresh) process.env.FRESH_DEBIAN = makeFreshDebian();

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the package installs, works, is upgraded, and leaves nothing when it is purged", { skip }, async () => {
    await testLifecycle(lab().addMachine("lb1", "node"), "/");
  });

  test("the package also works on a fresh Debian", { skip: skipFresh }, async () => {
    await testLifecycle(lab().addMachine("fresh1", "node"), process.env.FRESH_DEBIAN ?? "");
  });
});

async function testLifecycle(machine: Machine, baseTree: string): Promise<void> {
  const sh = (script: string, input = "") => machine.runOrFail(["sh", "-ec", script], { input });
  machine.boot = () => mountPrivateRoot(machine, baseTree);
  await machine.powerOn();
  await copyPackage(machine);

  const before = await sh(LIST_FILES);
  await sh("apt-get install -qy --no-install-recommends /tmp/quorate.deb");
  assert.match(await sh("crm --version"), /^crm \d+\.\d+\.\d+/);
  assert.match(await sh("ls /usr/lib/quorate/dist/bundles"), /^crm\.cjs$/m, "the command bundles are installed");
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

  await sh(
    "mkdir -p /run/systemd/system; cat >/usr/local/bin/systemctl; chmod 755 /usr/local/bin/systemctl",
    SYSTEMCTL,
  );
  await sh("PATH=/usr/local/bin:$PATH dpkg --install /tmp/quorate.deb");
  const calls = (await sh("cat /run/systemctl.log; rm -r /run/systemd /usr/local/bin/systemctl")).trim().split("\n");
  assert.ok(calls.includes("start quorated.service"), calls.join("; "));
  assert.ok(!calls.some((line) => /kill|stop/.test(line)), calls.join("; "));
  assert.match(await sh("cat /run/quorate/quorated.log"), /exiting: announced restart/);
  assert.notEqual(await runningDaemon(machine), daemon);

  await sh("apt-get remove -qy quorate");
  assert.equal(await runningDaemon(machine), "");
  await sh("test -s /etc/quorate/key && test -d /var/lib/quorate");
  await sh("dpkg --purge quorate");
  const originalFiles = new Set(before.split("\n"));
  assert.deepEqual(
    (await sh(LIST_FILES)).split("\n").filter((file) => !originalFiles.has(file)),
    [],
  );
}

/** Copies the package through standard input, because the machine has its own root file system. */
async function copyPackage(machine: Machine): Promise<void> {
  const file = await makePackage();
  await machine.runOrFail(["sh", "-ec", "base64 -d >/tmp/quorate.deb"], { input: readFileSync(file, "base64") });
}

async function runningDaemon(machine: Machine): Promise<string> {
  return (await machine.run(["pgrep", "-f", "bin/quorated"])).stdout;
}
