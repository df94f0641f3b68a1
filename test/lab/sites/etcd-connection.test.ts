/** Tests the daemon's connection to a real etcd. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { Etcd, whyEtcdUnavailable } from "../../../lab/services/etcd.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the client starts on first use, tests new options, and is replaced", {
    skip: whyEtcdUnavailable(),
  }, async () => {
    const start = async (name: string) => {
      const machine = lab().addMachine(name, "web");
      await machine.powerOn();
      return Etcd.start({ directory: join(machine.disk, "etcd"), members: [machine] });
    };
    const etcd = await start("etcd1");
    const other = await start("etcd2");
    const cluster = await Cluster.start(lab(), { size: 2 });
    await cluster.waitUntilSettled();
    const node = cluster.node("lb1");
    const crm = (...args: readonly string[]) => node.command("crm", "cluster", "etcd", ...args);
    const shows = (text: RegExp) =>
      eventually(String(text), async () => assert.match((await crm("show")).stdout, text));
    const workers = () => node.machine.processes().filter(({ command }) => command.includes("etcd-worker"));
    assert.equal(workers().length, 0);

    const asNobody = etcd.setArguments.map((each, index, all) => (all[index - 1] === "--user" ? "nobody" : each));
    assert.match((await crm("set", ...asNobody)).stderr, /rejects the user nobody/);
    await cluster.crm("cluster", "etcd", "set", ...etcd.setArguments);
    await shows(/State: +connected/);
    assert.match((await crm("set", ...other.setArguments)).stderr, /another etcd than the one in use/);

    const [worker] = workers();
    assert.ok(worker);
    process.kill(worker.pid, "SIGKILL");
    await etcd.authority.issue("client", { expired: true });
    await shows(/etcd on lb1 lb2: the client certificate .* expired on 2020-01-31/);
    await etcd.authority.issue("client");
    await shows(/State: +connected/);
    assert.deepEqual(cluster.unexpectedExits, []);
  });
});
