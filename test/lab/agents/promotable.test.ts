/** Promotable clones with our Stateful agent and Pacemaker's, which both call cluster tools during operations. */
import assert from "node:assert/strict";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { stringify } from "yaml";
import { Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { instanceViews } from "../../../src/core/resources/scheduler/current.js";
import type { StatusModel } from "../../../src/status/model.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const QUORATE_STATEFUL = "ocf:quorate:Stateful";
const PACEMAKER_STATEFUL = "ocf:pacemaker:Stateful";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });

  for (const agent of [QUORATE_STATEFUL, PACEMAKER_STATEFUL]) {
    const missing = agent === PACEMAKER_STATEFUL && !existsSync("/usr/lib/ocf/resource.d/pacemaker/Stateful");
    test(`${agent}: promotes one instance, fails over, follows the promotion score, and demotes`, {
      skip: missing ? "the package pacemaker-resource-agents is not installed" : false,
    }, async () => {
      const cluster = await Cluster.start(lab(), { prefix: agent === QUORATE_STATEFUL ? "lb" : "pm" });
      const names = cluster.nodes.map((node) => node.name);
      await cluster.waitFor("all are members", (model) => names.every((name) => isMember(model, name)));
      await cluster.load(configuration(agent, lab().powerDirectory, names));
      const initiallyPromoted = promotedNodes(await cluster.waitFor("one is promoted", isInService(names)));

      await cluster.node(initiallyPromoted[0] ?? "").machine.cutPower();
      const after = await cluster.waitFor("another is promoted", (model) => {
        const [promoted] = promotedNodes(model);
        return promoted !== undefined && promoted !== initiallyPromoted[0] && isInService(names)(model);
      });
      assert.equal(after.state.status.nodes[promotedNodes(after)[0] ?? ""]?.attributes["master-db"], "10");

      const other = names.find((name) => !promotedNodes(after).includes(name)) ?? "";
      await cluster.waitUntilSettled();
      await promoteByScore(cluster, other);
      await cluster.crm("resource", "demote", "dbs");
      await cluster.waitFor("none is promoted", (model) => promotedNodes(model).length === 0);
      await cluster.waitUntilSettled();
      assert.deepEqual(cluster.unexpectedExits, []);
    });
  }
});

/** Raises the node's promotion score. Retries, because each monitor may overwrite it before the scheduler runs. */
async function promoteByScore(cluster: Cluster, node: string): Promise<void> {
  for (let tries = 1; ; tries++) {
    await cluster.crm("node", "status-attr", node, "set", "master-db", "1000");
    const isPromotedOnNode = (model: StatusModel) => promotedNodes(model).join() === node;
    const promotion = cluster.waitFor(`${node} is promoted`, isPromotedOnNode, 5000).then(() => true);
    if (tries === 5 ? await promotion : await promotion.catch(() => false)) return;
  }
}

function configuration(agent: string, powerDirectory: string, names: readonly string[]): string {
  const monitors = [
    { interval: "2s", timeout: "10s", role: "Promoted" },
    { interval: "3s", timeout: "10s", role: "Unpromoted" },
  ];
  return stringify({
    resources: {
      power: { agent: "stonith:fence_lab", params: { switch: powerDirectory, pcmk_host_list: names.join(" ") } },
      dbs: { clone: { db: { agent, op: { monitor: monitors } } }, meta: { promotable: true } },
    },
  });
}

function isInService(names: readonly string[]): (model: StatusModel) => boolean {
  return (model) => {
    const instances = model.view.resources.flatMap(instanceViews).filter(({ id }) => id.startsWith("db"));
    const running = instances.flatMap(({ on }) => on.filter((placement) => !placement.pending && !placement.failed));
    return running.length === names.length && promotedNodes(model).length === 1;
  };
}

function promotedNodes(model: StatusModel): readonly string[] {
  const instances = model.view.resources.flatMap(instanceViews);
  return instances.flatMap(({ on }) => on.filter(({ role }) => role === "Promoted").map(({ node }) => node));
}
