// Tags: nightly
/** Installs, runs, upgrades and removes the Debian package. The tests in test/release cover releases and the RPM. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { debianImage, makePackage, whyPackageUnavailable } from "../../../lab/common/debian-package.js";
import { insideLab } from "../../../lab/namespaces/isolation.js";
import { mountPrivateRoot } from "../../../lab/namespaces/root-overlay.js";
import { inLab, openLabForFile } from "../support/in-lab.js";
import { copyFile, testLifecycle } from "../support/installed-package.js";

const skip = whyPackageUnavailable();
if (!insideLab() && !skip) process.env.MINIMAL_DEBIAN = debianImage("minimal");

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("on a minimal Debian 12, the package works, is upgraded, and leaves nothing when purged", { skip }, async () => {
    const machine = lab().addMachine("minimal1", "node");
    machine.boot = () => mountPrivateRoot(machine, process.env.MINIMAL_DEBIAN ?? "");
    await machine.powerOn();
    await machine.runOrFail(["sh", "-ec", "! test -e /usr/bin/node"]);
    await copyFile(machine, await makePackage(), "/tmp/quorate.deb");
    const version = await machine.runOrFail(["dpkg-deb", "--field", "/tmp/quorate.deb", "Version"]);
    const health = await testLifecycle(machine, {
      install: "apt-get install -qy --no-install-recommends /tmp/quorate.deb",
      upgrade: "dpkg --install /tmp/quorate.deb",
      remove: "apt-get remove -qy quorate",
      purge: "dpkg --purge quorate",
    });

    // The package contains the Node.js that runs this test.
    const isDevelopmentBuild = !process.versions.node.startsWith("24.");
    assert.equal(version.includes("~dev"), isDevelopmentBuild, version);
    assert.equal(/^note +runtime: this is a development build/m.test(health), isDevelopmentBuild, health);
  });
});
