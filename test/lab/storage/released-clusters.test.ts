/** Starts the daemon on the nodes of each released commit's cluster. They start alone, and so run no service. */
import assert from "node:assert/strict";
import { cpSync, rmSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { programArgv } from "../../../lab/common/project.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { frozenPath, readFrozen } from "../../compatibility/frozen-cluster.js";
import { NODE_DIRECTORIES } from "../../compatibility/frozen-node.js";
import { RELEASES, type Release } from "../../compatibility/releases.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let machines: readonly Machine[] | undefined;

  /** Returns a function that runs a program on the node, and gives its output whatever its exit code. */
  async function boot(release: Release, name: string) {
    // The stored addresses are those of the lab's first three nodes.
    machines ??= ["lb1", "lb2", "lb3"].map((each) => lab().addMachine(each, "node"));
    await Promise.all(machines.filter(({ powered }) => powered).map((each) => each.cutPower()));
    const machine = machines.find((each) => each.name === name) ?? assert.fail(name);
    for (const directory of NODE_DIRECTORIES) rmSync(join(machine.disk, directory), { recursive: true, force: true });
    cpSync(frozenPath(release, name), machine.disk, { recursive: true });
    machine.boot = () => mountPrivateDirectories(machine, lab());
    await machine.powerOn();
    // git does not store permissions.
    await machine.runOrFail(["chmod", "-R", "go=", ...NODE_DIRECTORIES.map((directory) => `/${directory}`)]);
    machine.spawn(programArgv("quorated"), "ignore");
    return async (...argv: Parameters<typeof programArgv>) => (await machine.run(programArgv(...argv))).stdout;
  }

  for (const release of RELEASES) {
    test(`a node of ${release.commit} shows the same configuration, set-ups and rollouts`, async () => {
      const run = await boot(release, "lb1");
      await eventually("the daemon shows its configuration", async () =>
        assert.equal(await run("crm", "configure", "show"), readFrozen(release, "configuration.txt")),
      );
      assert.equal(await run("crm", "setup", "show"), readFrozen(release, "setups.txt"));
      assert.match(await run("crm", "file", "history"), /committed.*rolled back automatically/s);
      assert.equal(await run("quorated", "--required-level"), "1\n");
    });

    test(`a node of ${release.commit} still knows that its key is retired`, async () => {
      const run = await boot(release, "lb3");
      await eventually("the status names the key", async () => assert.match(await run("crm", "status"), /former key/));
    });
  }
});
