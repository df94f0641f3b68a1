/** Starts the daemon on the files of earlier versions. See "Compatibility fixtures" in docs/internals/release-build.md. */
import assert from "node:assert/strict";
import { cpSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { mountPrivateDirectories } from "../../../lab/namespaces/private-mounts.js";
import { NODE_DIRECTORIES, STORED, startFrozenNode, waitForSetups } from "../../compatibility/frozen-node.js";
import { fixturesOf, RELEASES } from "../../compatibility/releases.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  for (const [index, release] of RELEASES.entries()) {
    test(`a node of ${release.commit} keeps its configuration, set-ups, secret, file and journal`, async () => {
      const machine = lab().addMachine(`lb${index + 1}`, "node");
      cpSync(join(fixturesOf(release), "node"), machine.disk, { recursive: true });
      machine.boot = () => mountPrivateDirectories(machine, lab());
      await machine.powerOn();
      // git does not store permissions.
      await machine.runOrFail(["chmod", "-R", "go=", ...NODE_DIRECTORIES.map((directory) => `/${directory}`)]);
      const { crm, stop } = await startFrozenNode(machine);

      const configuration = await crm("configure", "show");
      for (const element of [/group site db web/, /clone caches cache/, /50: #uname eq lb1/, /Mandatory: caches site/])
        assert.match(configuration, element);
      assert.equal((await crm("resource", "secret", "db", "show", "fake")).trim(), STORED.secret);
      assert.equal(await crm("file", "show", STORED.file), STORED.fileContent);
      await eventually("the resources run", async () =>
        assert.match(await crm("resource", "locate", "web").catch(() => ""), /lb1/),
      );
      assert.equal(await crm("setup", "show"), readFileSync(join(fixturesOf(release), "setups.txt"), "utf8"));
      await waitForSetups(machine);
      assert.match(await crm("history", "events", "--from", "2026-01-01T00:00"), /crm configure load/);
      await crm("--force", "configure", "property", "dc-deadtime=61s");
      assert.doesNotMatch(await stop(), /damaged|"level":"?(error|50)/);
    });
  }
});
