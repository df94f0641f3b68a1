/** Runs Pacemaker's real agents: Dummy for reload, migration and tracing, and ping for node attributes. */
import assert from "node:assert/strict";
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster, isMember } from "../../../lab/cluster/cluster.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const AGENT = "/usr/lib/ocf/resource.d/pacemaker/Dummy";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  const skip = existsSync(AGENT) ? false : "the package pacemaker-resource-agents is not installed";

  test("a resource is traced, reloaded in place, restarted when required, and live-migrated", {
    skip,
  }, async () => {
    const cluster = await Cluster.start(lab(), { size: 2, twoNode: true });
    const names = cluster.nodes.map((node) => node.name);
    await cluster.waitFor("both are members", (model) => names.every((name) => isMember(model, name)));
    await cluster.load(configuration(lab().powerDirectory, names, { fake: "one" }));
    const first = await waitForActiveNode();

    const traces = join(lab().powerDirectory, "traces");
    await cluster.crm("resource", "trace", "vm", traces);
    await eventually("its next monitor is traced", () => assert.ok(hasShellTrace(traces, "vm.monitor_2s.")));
    assert.equal(await waitForActiveNode(), first);
    assert.deepEqual(await listOperations(first), ["start"]);

    await cluster.load(configuration(lab().powerDirectory, names, { fake: "two" }));
    assert.equal(await waitForActiveNode(), first);
    assert.deepEqual(await listOperations(first), ["start", "reload-agent"]);

    await cluster.load(configuration(lab().powerDirectory, names, { fake: "two", state: "/run/other.state" }));
    assert.equal(await waitForActiveNode(), first);
    assert.deepEqual(await listOperations(first), ["reload-agent", "stop", "start"]);

    await cluster.waitFor("every node has a pingd attribute", ({ state }) =>
      names.every((name) => state.status.nodes[name]?.attributes.pingd !== undefined),
    );
    await cluster.crm("node", "standby", first);
    const second = await waitForActiveNode();
    assert.notEqual(second, first);
    assert.deepEqual(await listOperations(second), ["migrate_from"]);
    assert.deepEqual(await listOperations(first), ["reload-agent", "start", "migrate_to", "stop"]);
    assert.deepEqual(cluster.unexpectedExits, []);

    async function waitForActiveNode(): Promise<string> {
      await cluster.waitUntilSettled();
      return (
        (await cluster.waitFor("vm is running", (model) => activeNode(model, "vm") !== undefined)) &&
        (await currentNode())
      );
    }
    async function currentNode(): Promise<string> {
      return cluster.waitUntilActive("vm");
    }
    /** Returns the latest operation of each kind for vm on the node, in call order, without monitors. */
    async function listOperations(node: string): Promise<readonly string[]> {
      const { state } = await cluster.waitUntilSettled();
      const records = Object.values(state.status.nodes[node]?.operations ?? {});
      return records
        .filter(({ resource, operation }) => resource === "vm" && operation !== "monitor")
        .sort((a, b) => a.callId - b.callId)
        .map(({ operation }) => operation);
    }
  });
});

function hasShellTrace(directory: string, name: string): boolean {
  const files = existsSync(directory) ? readdirSync(directory).filter((file) => file.startsWith(name)) : [];
  return files.some((file) => readFileSync(join(directory, file), "utf8").includes("\n+ exit 0"));
}

const PING = { host_list: "127.0.0.1", dampen: "0s" };

function configuration(powerDirectory: string, names: readonly string[], params: Readonly<Record<string, string>>) {
  return stringify({
    resources: {
      power: { agent: "stonith:fence_lab", params: { switch: powerDirectory, pcmk_host_list: names.join(" ") } },
      pings: { clone: { ping: { agent: "ocf:pacemaker:ping", params: PING, op: { monitor: { interval: "2s" } } } } },
      vm: {
        agent: "ocf:pacemaker:Dummy",
        params,
        meta: { "allow-migrate": true },
        op: { monitor: { interval: "2s" } },
      },
    },
  });
}
