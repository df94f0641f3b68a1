// Tags: timed
/** A failover while the successor has a frozen file system. A process that writes to it cannot even be killed. */
import assert from "node:assert/strict";
import { join } from "node:path";
import { before, describe, test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { RUN_DIRECTORY } from "../../../lab/cluster/cluster-node.js";
import type { LabNode } from "../../../lab/cluster/node.js";
import { SITE_ADDRESS } from "../../../lab/services/site.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const CONFIGURATION = `
primitive vip ocf:quorate:vip params ip=${SITE_ADDRESS}
location first vip 200: lb1
location second vip 100: lb2
rsc_defaults resource-stickiness=1000`;

/** Covers the directory with a copy on a file system of its own, and freezes that. Returns a function that thaws it. */
async function freeze({ machine }: LabNode, directory: string): Promise<() => Promise<unknown>> {
  const script = `truncate -s 32M "$0" && mkdir -p "$1" && mkfs.ext4 -q -d "$1" "$0" && mount -o loop "$0" "$1" && fsfreeze -f "$1"`;
  await machine.runOrFail(["sh", "-c", script, join(machine.disk, "frozen.img"), directory]);
  return () => machine.run(["fsfreeze", "-u", directory]);
}

async function holdersAmong(nodes: readonly LabNode[]): Promise<string[]> {
  const lists = await Promise.all(nodes.map(({ machine }) => machine.runOrFail(["ip", "-o", "address"])));
  return nodes.filter((_, index) => lists[index]?.includes(`${SITE_ADDRESS}/`)).map(({ name }) => name);
}

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;

  describe("three nodes", () => {
    before(async () => {
      cluster = await Cluster.start(lab(), { tokenMs: 3000 });
      await cluster.waitUntilSettled();
      await cluster.load(CONFIGURATION, "cluster.crm");
      assert.equal(await cluster.waitUntilActive("vip"), "lb1");
    });

    /** Cuts the holder's power while the directory is frozen on `sick`. Returns the node that has taken over by then. */
    async function failOver(holder: string, sick: LabNode, directory: string): Promise<string[]> {
      const survivors = cluster.nodes.filter(({ name }) => name !== holder);
      const thaw = await freeze(sick, directory);
      let successors: string[] = [];
      try {
        await cluster.node(holder).machine.cutPower();
        await eventually("the failover", async () => {
          successors = await holdersAmong(survivors);
          assert.notDeepEqual(successors, []);
        });
      } finally {
        await thaw();
      }
      await eventually("the recovery", async () => assert.doesNotMatch(await cluster.status(), /does not respond/));
      await cluster.node(holder).machine.powerOn();
      await cluster.waitUntilSettled();
      assert.deepEqual(await holdersAmong(cluster.nodes), successors);
      assert.match(await cluster.crm("resource", "failcount", "vip", "show", sick.name), /value=0$/m);
      return successors;
    }

    test("the address passes a node whose executor hangs, and stays away when the late start has run", async () => {
      // The executor records each start in the run directory, which normally is in memory.
      assert.deepEqual(await failOver("lb1", cluster.node("lb2"), join(RUN_DIRECTORY, "active")), ["lb3"]);
    });

    test("the start of an address waits for no disk", async () => {
      const sick = cluster.node("lb1");
      assert.deepEqual(await failOver("lb3", sick, join(sick.machine.disk, "state")), ["lb1"]);
    });
  });
});
