/** The Debian package: installed with apt, put to work, upgraded, removed, purged; on a machine like this one, and on a fresh one. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { insideLab } from "../../lab/namespaces/isolation.js";
import type { Machine } from "../../lab/namespaces/machine.js";
import { giveOwnRoot } from "../../lab/namespaces/root-overlay.js";
import { makePackage, packageObstacle } from "./support/debian-package.js";
import { makeFreshDebian } from "./support/fresh-debian.js";
import { inLab, openLabForFile } from "./support/in-lab.js";

/** Notes what it is asked. Whatever unit it is asked about is active. */
const SYSTEMCTL = '#!/bin/sh\necho "$*" >>/run/asked\n';
/** But for the copies that the system keeps of its accounts (`/etc/shadow-`). apt has its own memory in /var/lib. */
const FILES = "find /etc /opt /usr ! -name '*-'; ls -d /var/lib/*";
/** A minimal system has no systemd. */
const CHECK_UNITS =
  "! command -v systemd-analyze >/dev/null || systemd-analyze verify /usr/lib/systemd/system/quorate*.service 2>&1";

const skip = packageObstacle();
const skipFresh = skip || (!process.env.TEST_DEBOOTSTRAP && "optional: TEST_DEBOOTSTRAP=1 downloads a minimal Debian");
if (!insideLab() && !skipFresh) process.env.FRESH_DEBIAN = makeFreshDebian();

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the package installs, works, is upgraded, and leaves nothing when it is purged", { skip }, async () => {
    await live(lab().addMachine("lb1", "node"), "/");
  });

  test("likewise on a fresh Debian", { skip: skipFresh }, async () => {
    await live(lab().addMachine("fresh1", "node"), process.env.FRESH_DEBIAN ?? "");
  });
});

async function live(machine: Machine, likeTree: string): Promise<void> {
  const sh = (script: string, input = "") => machine.runOrFail(["sh", "-ec", script], { input });
  machine.boot = () => giveOwnRoot(machine, likeTree);
  await machine.powerOn();
  await bringPackage(machine);

  const before = await sh(FILES);
  await sh("apt-get install -qy --no-install-recommends /tmp/quorate.deb");
  assert.match(await sh("crm --version"), /^crm \d+\.\d+\.\d+/);
  assert.match(await sh("ls /usr/lib/quorate/dist/bundles"), /^crm\.cjs$/m, "commands start fast");
  assert.equal(await sh(CHECK_UNITS), "");
  assert.equal(await runningDaemon(machine), "", "it has no configuration yet");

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
  const asked = (await sh("cat /run/asked; rm -r /run/systemd /usr/local/bin/systemctl")).trim().split("\n");
  assert.ok(asked.includes("kill --kill-whom=main --signal=KILL quorated.service"), asked.join("; "));
  assert.ok(!asked.some((line) => /stop|restart quorated/.test(line)), asked.join("; "));
  assert.equal(await runningDaemon(machine), daemon, "only systemd ends it, which starts it again");

  await sh("apt-get remove -qy quorate");
  assert.equal(await runningDaemon(machine), "");
  await sh("test -s /etc/quorate/key && test -d /var/lib/quorate");
  await sh("dpkg --purge quorate");
  const known = new Set(before.split("\n"));
  assert.deepEqual(
    (await sh(FILES)).split("\n").filter((file) => !known.has(file)),
    [],
  );
}

/** What a machine with a tree of its own does not see of this one is handed to it. */
async function bringPackage(machine: Machine): Promise<void> {
  const file = await makePackage();
  await machine.runOrFail(["sh", "-ec", "base64 -d >/tmp/quorate.deb"], { input: readFileSync(file, "base64") });
}

async function runningDaemon(machine: Machine): Promise<string> {
  return (await machine.run(["pgrep", "-f", "bin/quorated"])).stdout;
}
