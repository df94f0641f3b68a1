/** quorate-web next to a real daemon: under a flood of clients, and when the daemon freezes. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { readdirSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { LONG_TOKEN_MS } from "../../../lab/cluster/token.js";
import { PROJECT, programArgv } from "../../../lab/common/project.js";
import { MAX_CONNECTIONS } from "../../../src/web/connections.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const CONFIGURATION = "property stonith-enabled=false\nprimitive job ocf:quorate:Dummy\n";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;
  let node: LabNode;

  function expectStatus(status: number, path = "/health/resources/job"): Promise<void> {
    const curl = `curl -s -o /dev/null -w %{http_code} http://127.0.0.1:9665${path}`.split(" ");
    return eventually(`the check returns ${status}`, async () =>
      assert.equal((await node.machine.run(curl)).stdout, `${status}`),
    );
  }

  test("a flood is bounded, and affects neither health checks nor the membership", async () => {
    cluster = await Cluster.start(lab());
    await cluster.load(CONFIGURATION, "cluster.crm");
    await cluster.waitFor("job runs", (model) => activeNode(model, "job") !== undefined);
    const before = await cluster.waitUntilSettled();
    node = cluster.node(activeNode(before, "job") ?? "");
    node.machine.spawn(programArgv("quorate-web"), "ignore");
    await expectStatus(200);

    const argv = [process.execPath, join(PROJECT, "dist/lab/programs/http-flood.js"), "9665"];
    const flood = node.machine.spawn(argv, ["pipe", "pipe", "inherit"]);
    await once(flood.stdout ?? flood, "data");
    for (let count = 0; count < 20; count++) await expectStatus(200);
    // A starved daemon would leave the view only after the token timeout.
    await delay(2 * LONG_TOKEN_MS);
    const [web, ...others] = node.machine.processes().filter(({ command }) => String(command).includes("quorate-web"));
    assert.ok(web && others.length === 0);
    assert.ok(readdirSync(`/proc/${web.pid}/fd`).length < MAX_CONNECTIONS + 64);
    const { stdout } = await node.machine.run(["ss", "--unix", "--no-header", "src", "/run/quorate/quorated.sock"]);
    assert.equal(stdout.trim().split("\n").length, 1, stdout);
    flood.stdin?.end();
    assert.deepEqual((await cluster.waitUntilSettled()).state.view?.id, before.state.view?.id);
  });

  test("the check fails while the daemon is frozen, although its last state has the resource running", async () => {
    node.signalDaemon("SIGSTOP");
    await expectStatus(503);
    node.signalDaemon("SIGCONT");
    // The resource may have moved meanwhile.
    await expectStatus(200, "/health");
  });
});
