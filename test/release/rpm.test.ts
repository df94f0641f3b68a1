// Tags: artifacts
/** Installs, runs, upgrades and removes the RPM on a copy of this host, without systemd. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { isRealRoot } from "../../lab/common/debian-package.js";
import { mountPrivateRoot } from "../../lab/namespaces/root-overlay.js";
import { runPlaybook } from "../lab/support/ansible.js";
import { inLab, openLabForFile } from "../lab/support/in-lab.js";
import { copyFile, testLifecycle } from "../lab/support/installed-package.js";
import { preparedReleases } from "./support/releases.js";

/** On Debian, rpm knows of no installed packages, so it cannot check dependencies. */
const RPM = "rpm --force-debian --nodeps --dbpath /tmp/rpmdb";

/** Installs an empty package that provides the version of the system, and what the RPM in $0 requires. */
const INSTALL_STAND_IN = `
{
  printf '%s\\n' 'Name: stand-in' 'Version: 9' 'Release: 1' 'Summary: none' 'License: none' 'BuildArch: noarch'
  echo 'Provides: system-release(releasever) = 9'
  rpm --query --package --requires "$0" | sed '/^rpmlib/d; s/^/Provides: /'
  printf '%s\\n' %description %files
} >/tmp/stand-in.spec
rpmbuild -bb --quiet --define '_rpmdir /tmp' /tmp/stand-in.spec
rpm --force-debian --install /tmp/noarch/stand-in-9-1.noarch.rpm`;

const skip = !isRealRoot() && "installing packages requires root";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the RPM works without the node in PATH, is upgraded, and leaves only its state", { skip }, async () => {
    const machine = lab().addMachine("lb1", "node");
    machine.boot = () => mountPrivateRoot(machine, "/");
    await machine.powerOn();
    const { first, second } = preparedReleases();
    for (const { files, version } of [first, second])
      await copyFile(machine, join(files, `quorate-${version}-1.x86_64.rpm`), `/tmp/${version}.rpm`);
    await machine.runOrFail(["sh", "-ec", "dpkg --purge --force-depends corosync crmsh pacemaker pacemaker-cli-utils"]);
    await machine.runOrFail(["ln", "-sf", "/bin/false", process.execPath]);
    // On RPM-based systems, bash runs the scriptlets and the agents.
    await machine.runOrFail(["ln", "-sf", "bash", "/bin/sh"]);
    const health = await testLifecycle(machine, {
      install: `${RPM} --install /tmp/${first.version}.rpm`,
      upgrade: `${RPM} --upgrade /tmp/${second.version}.rpm && crm --version | grep -F "crm ${second.version}"`,
      remove: `${RPM} --erase quorate`,
      purge: "rm -r /etc/quorate /var/lib/quorate /run/quorate",
    });
    assert.match(health, /^ok +runtime: /m);
  });

  test("the Ansible role installs and upgrades the RPM with dnf", { skip }, async () => {
    const machine = lab().addMachine("lb2", "node");
    machine.boot = () => mountPrivateRoot(machine, "/");
    await machine.powerOn();
    const { first, second } = preparedReleases();
    const rpmOf = ({ files, version }: typeof first) => join(files, `quorate-${version}-1.x86_64.rpm`);
    await machine.runOrFail(["sh", "-ec", INSTALL_STAND_IN, rpmOf(first)]);
    /** Returns the number of changed tasks. */
    const install = async (release: typeof first) => {
      const vars = { ansible_connection: "local", quorate_package: rpmOf(release) };
      const { hasFailed, changed, output } = await runPlaybook(machine, [machine], vars, ["--tags", "install"]);
      assert.ok(!hasFailed, output);
      assert.equal(await machine.runOrFail(["rpm", "--query", "--queryformat=%{VERSION}", "quorate"]), release.version);
      return changed;
    };
    await install(first);
    assert.equal(await install(first), 0);
    await install(second);
  });
});
