/** Checks that apply to both package formats. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { eventually } from "./eventually.js";

/**
 * Lists the files to compare before and after. Excludes backups of the account files, such as `/etc/shadow-`, and does
 * not descend into /var/lib, where apt keeps state.
 */
const LIST_FILES = "find /etc /opt /usr ! -name '*-'; ls -d /var/lib/*; find /run -maxdepth 1 -name 'quorate*'";
/** Verifies the unit files if systemd is installed, which it is not on a minimal system. */
const CHECK_UNITS =
  "! command -v systemd-analyze >/dev/null || systemd-analyze verify --man=no /usr/lib/systemd/system/quorate*.service 2>&1";
/** A mock systemctl that logs its arguments, reports every unit as active, and can start the daemon. */
const SYSTEMCTL = `#!/bin/sh
echo "$*" >>/run/systemctl.log
[ "$1" != start ] || setsid -f $(sed -n 's/^ExecStart=//p' /usr/lib/systemd/system/quorated.service) >/dev/null 2>&1
`;

/** Runs every program, which loads its bundle, and looks up its man page and its completion. */
const CHECK_PROGRAMS = `
for program in $(find /usr/sbin/ -lname '../lib/quorate/*' -printf '%f '); do
  "$program" --help >/dev/null
  ls "/usr/share/man/man8/$program".8*.gz "/usr/share/bash-completion/completions/$program"
done`;
/** Prints the bash completions of the command line in $0. $1 and $2 are the last two words as bash splits them. */
const COMPLETE = `
program=\${0%% *} COMP_LINE=$0 COMP_POINT=\${#0}
. "/usr/share/bash-completion/completions/$program"
"_quorate_$program" "$program" "$2" "$1"
echo "\${COMPREPLY[@]}"`;

/** Shell commands. */
interface PackageManager {
  readonly install: string;
  readonly upgrade: string;
  readonly remove: string;
  readonly purge: string;
}

/** Copies a file through standard input, because the machine has its own root file system. */
export async function copyFile(machine: Machine, file: string, destination: string): Promise<void> {
  await machine.runOrFail(["sh", "-ec", 'base64 -d >"$0"', destination], { input: readFileSync(file, "base64") });
}

/** Installs, runs, upgrades and removes a package on a machine without systemd. Returns what `crm cluster health` printed. */
export async function testLifecycle(machine: Machine, manager: PackageManager): Promise<string> {
  const sh = (script: string, input = "") => machine.runOrFail(["sh", "-ec", script], { input, timeoutMs: 300_000 });
  const runningDaemon = async () => (await machine.run(["pgrep", "-f", "bin/quorated"])).stdout;
  const addedFiles = await watchFiles(machine);
  await sh(manager.install);
  assert.match(await sh("crm --version"), /^crm \d+\.\d+\.\d+/);
  assert.equal(await runningDaemon(), "", "the daemon does not start without a configuration");
  for (const user of ["quorate-check", "quorate-alert", "quorate-driver"])
    assert.equal(await sh(`id -Gn ${user}`), `${user}\n`);

  await sh(
    "cat >/etc/quorate/quorate.yaml",
    `cluster: web\nnodes: [{ name: ${machine.name}, id: 1, address: ${machine.address} }]\n`,
  );
  await sh("umask 077; openssl rand -hex 32 >/etc/quorate/key");
  assert.match(await sh("quorated --check"), new RegExp(`valid; this machine is ${machine.name}`));
  await sh("crm cluster start");
  const daemon = await runningDaemon();
  assert.notEqual(daemon, "");
  await sh("crm --force configure property stonith-enabled=false");
  await sh("crm --wait configure primitive site ocf:quorate:Dummy");
  assert.match(await sh("crm_resource --locate --resource site"), new RegExp(machine.name), await sh("crm status"));
  await testInstalledPrograms(machine);
  const health = (await machine.run(["crm", "cluster", "health"])).stdout;

  await sh("mkdir -p /run/systemd/system; cat >/usr/sbin/systemctl; chmod 755 /usr/sbin/systemctl", SYSTEMCTL);
  await sh(`PATH=/usr/sbin:$PATH ${manager.upgrade}`);
  const calls = (await sh("cat /run/systemctl.log; rm -r /run/systemd /usr/sbin/systemctl")).trim().split("\n");
  assert.ok(calls.includes("start quorated.service"), calls.join("; "));
  assert.ok(!calls.some((line) => /kill|stop/.test(line)), calls.join("; "));
  assert.match(await sh("cat /run/quorate/quorated.log"), /exiting: announced restart/);
  assert.notEqual(await runningDaemon(), daemon);
  assert.match(await sh("readlink /proc/$(pgrep -of 'bin/[q]uorated')/exe"), /^\/usr\/lib\/quorate-runtime\//);

  assert.match(await sh(manager.remove), /^quorate: site will stop/m);
  assert.equal(await runningDaemon(), "");
  await sh("test -s /etc/quorate/key && test -d /var/lib/quorate");
  await sh(manager.purge);
  assert.deepEqual(await addedFiles(), []);
  return health;
}

/** Returns a function that lists the files which have been added to the machine since this call. */
export async function watchFiles(machine: Machine): Promise<() => Promise<string[]>> {
  const list = async () => (await machine.runOrFail(["sh", "-ec", LIST_FILES])).split("\n");
  const before = new Set(await list());
  return async () => (await list()).filter((file) => !before.has(file));
}

/** Checks the programs on a node whose cluster runs the resource `site`. */
export async function testInstalledPrograms(machine: Machine): Promise<void> {
  const sh = (script: string) => machine.runOrFail(["sh", "-ec", script], { timeoutMs: 300_000 });
  assert.match(await sh(CHECK_PROGRAMS), /quorate-witness\.8\.gz/);
  assert.equal(await sh(CHECK_UNITS), "");
  await sh("test -s /usr/lib/quorate/dist/bundles/crm.cjs.cache");
  await testCompletion(machine);
  await testWebServer(machine);
}

async function testWebServer(machine: Machine): Promise<void> {
  // Killing the child process would end only nsenter.
  machine.spawn(["sh", "-c", "echo $$ >/run/test-web.pid; exec quorate-web --listen 127.0.0.1:9700"], "ignore");
  const get = async (path: string) => {
    const script = `fetch("http://127.0.0.1:9700${path}").then((response) => response.text()).then(console.log)`;
    return (await machine.run(["/usr/lib/quorate/bin/node", "-e", script])).stdout;
  };
  await eventually("the status is served", async () => assert.match(await get("/api/v1/status"), /"site"/));
  assert.match(await get("/"), /<script/);
  await machine.runOrFail(["sh", "-ec", "kill $(cat /run/test-web.pid)"]);
}

async function testCompletion(machine: Machine): Promise<void> {
  const complete = async (line: string, previous: string, current: string) =>
    (await machine.runOrFail(["bash", "-c", COMPLETE, line, previous, current])).trim();
  assert.equal(await complete("crm --wait resource stop s", "stop", "s"), "site");
  assert.equal(await complete("crm configure primitive a ocf:quorate:hap", ":", "hap"), "haproxy");
  assert.equal(await complete("crm --vers", "crm", "--vers"), "--version");
  assert.equal(await complete("crm_mon --one", "crm_mon", "--one"), "--one-shot");
  assert.ok((await complete("crm_resource -r ", "-r", "")).split(" ").includes("site"));
}
