/** Runs scripts/apt-install.sh with the real apt and Debian's service helpers, on a machine with a disposable root. */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { isRealRoot } from "../../../lab/common/debian-package.js";
import { PROJECT } from "../../../lab/common/project.js";
import { mountPrivateRoot } from "../../../lab/namespaces/root-overlay.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

/**
 * Builds the package /$1.deb. Its postinst script enables a service, a timer and an init script, starts the init
 * script, and exits with code $2.
 */
const BUILD_PACKAGE = String.raw`
mkdir /$1; cd /$1; mkdir -p DEBIAN etc/init.d lib/systemd/system
printf 'Package: %s\nVersion: 1\nArchitecture: all\nMaintainer: none\nDescription: test\n' $1 >DEBIAN/control
printf '[Install]\nWantedBy=multi-user.target\n' | tee lib/systemd/system/$1.service >lib/systemd/system/$1.timer
cat >etc/init.d/$1 <<END
#!/bin/sh
### BEGIN INIT INFO
# Provides: $1
# Default-Start: 2 3 4 5
# Default-Stop: 0 1 6
### END INIT INFO
touch /etc/$1.started
END
cat >DEBIAN/postinst <<END
#!/bin/sh
deb-systemd-helper enable $1.service $1.timer
update-rc.d $1 defaults
if /usr/sbin/policy-rc.d $1 start; then /etc/init.d/$1 start; fi
exit $2
END
chmod 755 DEBIAN DEBIAN/postinst etc/init.d/$1
dpkg-deb --build . /$1.deb
`;
const PERMISSIVE_POLICY = "#!/bin/sh\nexit 0\n";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("apt-install.sh neither enables nor starts new services, and leaves existing ones enabled", {
    skip: !isRealRoot() && "installing packages requires root",
  }, async () => {
    const machine = lab().addMachine("lb1", "node");
    machine.boot = () => mountPrivateRoot(machine);
    await machine.powerOn();
    const sh = (script: string, ...args: string[]) => machine.runOrFail(["sh", "-ec", script, "sh", ...args]);
    const listEnabledAndStarted = () => sh("find /etc -name 'S??sample-*' -o -name 'sample-*.*' | sort");
    const installer = readFileSync(join(PROJECT, "scripts/apt-install.sh"), "utf8");
    await sh("rm -rf /etc/apt/sources.list*");
    await sh('printf %s "$1" >/usr/sbin/policy-rc.d; chmod 755 /usr/sbin/policy-rc.d', PERMISSIVE_POLICY);
    await sh(BUILD_PACKAGE, "sample-old", "0");
    await sh("dpkg --install /sample-old.deb");
    const before = await listEnabledAndStarted();
    assert.match(before, /S\d\dsample-old.*old\.started.*old\.service.*old\.timer/s);

    for (const [name, exitCode] of [
      ["sample-new", "0"],
      ["sample-broken", "1"],
    ] as const) {
      await sh(BUILD_PACKAGE, name, exitCode);
      const { code, stderr } = await machine.run(["bash", "-c", installer, "apt-install.sh", `/${name}.deb`]);
      assert.equal(code === 0, exitCode === "0", stderr);
      await sh("ls /etc/rc2.d/K??$1", name);
      assert.equal(await listEnabledAndStarted(), before);
      assert.equal(await sh("cat /usr/sbin/policy-rc.d"), PERMISSIVE_POLICY);
    }
  });
});
