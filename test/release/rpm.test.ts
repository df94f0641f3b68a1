/** Installs, runs, upgrades and removes the RPM on a copy of this host, without systemd. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { isRealRoot } from "../../lab/common/debian-package.js";
import { mountPrivateRoot } from "../../lab/namespaces/root-overlay.js";
import { inLab, openLabForFile } from "../lab/support/in-lab.js";
import { copyFile, testLifecycle } from "../lab/support/installed-package.js";
import { preparedReleases } from "./support/releases.js";

/** On Debian, rpm knows of no installed packages, so it cannot check dependencies. */
const RPM = "rpm --force-debian --nodeps --dbpath /tmp/rpmdb";

const skip = !isRealRoot() && "installing packages requires root";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the RPM works without the node in PATH, is upgraded, and leaves only its state", { skip }, async () => {
    const machine = lab().addMachine("lb1", "node");
    machine.boot = () => mountPrivateRoot(machine, "/");
    await machine.powerOn();
    const { first, second } = preparedReleases();
    for (const { files, version } of [first, second])
      await copyFile(machine, join(files, `quorate-${version}+bundled-1.x86_64.rpm`), `/tmp/${version}.rpm`);
    await machine.runOrFail(["sh", "-ec", "dpkg --purge --force-depends corosync crmsh pacemaker pacemaker-cli-utils"]);
    await machine.runOrFail(["ln", "-sf", "/bin/false", process.execPath]);
    const health = await testLifecycle(machine, {
      install: `${RPM} --install /tmp/${first.version}.rpm`,
      upgrade: `${RPM} --upgrade /tmp/${second.version}.rpm && crm --version | grep -F "crm ${second.version}"`,
      remove: `${RPM} --erase quorate`,
      purge: "rm -r /etc/quorate /var/lib/quorate /run/quorate",
    });
    assert.match(health, /^ok +runtime: /m);
  });
});
