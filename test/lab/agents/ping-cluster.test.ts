// Tags: nightly
/** Connectivity-based placement with Quorate's and Pacemaker's `ping` agents, using a host on a second network. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { existsSync } from "node:fs";
import { test } from "node:test";
import { stringify } from "yaml";
import { activeNode, Cluster } from "../../../lab/cluster/cluster.js";
import { createChecker } from "../../../src/agents/builtin/checks/check-agent.js";
import { runAttempt } from "../../../src/agents/builtin/checks/checker.js";
import { parseCheck } from "../../../src/core/cib/health/check-settings.js";
import type { StatusModel } from "../../../src/status/model.js";
import { missing } from "../../unit/resource-agents/agent-under-test.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const PACEMAKER_PING = "ocf:pacemaker:ping";
const noPing = missing("ping");
const noAgent =
  !existsSync("/usr/lib/ocf/resource.d/pacemaker/ping") && "the package pacemaker-resource-agents is not installed";

await inLab(import.meta.url, () => {
  const lab = openLabForFile({ bootDelayMs: 200 });
  let host = "";

  test("a host counts if any of the attempts is answered", { skip: missing("nft") }, async () => {
    const dropsTwoOfThree = "ip daddr 127.0.0.9 icmp type echo-request numgen inc mod 3 != 2 drop";
    const table = `table ip lossy { chain in { type filter hook input priority 0; ${dropsTwoOfThree}; }; }`;
    execFileSync("nft", [table]);
    const answers = async (attempts: string) => {
      const parsed = parseCheck("ping", "reach", { host_list: "127.0.0.9", attempts, timeout: "1s" });
      assert.ok(parsed.ok);
      const { target, timeoutMs } = parsed.settings;
      const checker = createChecker(target, { timeoutMs, environment: {}, changed: () => undefined });
      return (await runAttempt(checker, timeoutMs, [])).answers;
    };
    assert.equal(await answers("3"), 1);
    assert.equal(await answers("2"), 0);
  });

  test("setup: a host that all nodes can reach", async () => {
    const machine = lab().addMachine("host", "client", 2);
    await machine.powerOn();
    host = machine.addresses[1] ?? "";
  });

  for (const [agent, prefix, skipReason] of [
    ["ocf:quorate:ping", "lb", false],
    [PACEMAKER_PING, "pm", noPing || noAgent],
  ] as const) {
    test(`${agent}: a service leaves a node without connectivity, and stops when no node has any`, {
      skip: skipReason,
    }, async () => {
      const cluster = await Cluster.start(lab(), { links: 2, prefix });
      const names = cluster.nodes.map((node) => node.name);
      await cluster.load(configuration(agent, host, lab().powerDirectory, names));
      const initial = await cluster.waitFor("the service runs and all nodes reach the host", (status) => {
        return activeNode(status, "web") !== undefined && names.every((name) => pingScore(status, name) === "100");
      });
      const firstHolder = activeNode(initial, "web") ?? "";

      await lab().network.isolate(cluster.node(firstHolder).machine.port(1));
      const moved = await cluster.waitFor(
        "the service has moved",
        (status) => ![undefined, firstHolder].includes(activeNode(status, "web")),
      );
      assert.equal(pingScore(moved, firstHolder), "0");

      for (const name of names) await lab().network.isolate(cluster.node(name).machine.port(1));
      await cluster.waitFor("the service is stopped", (status) => {
        return names.every((name) => pingScore(status, name) === "0") && activeNodes(status, "web").length === 0;
      });

      await lab().network.heal();
      await cluster.waitFor("the service is running again", (status) => activeNode(status, "web") !== undefined);
      await cluster.crm("resource", "stop", "reach");
      await cluster.waitFor("the attribute is deleted on all nodes", (status) => {
        return names.every((name) => pingScore(status, name) === undefined);
      });
      assert.deepEqual(cluster.unexpectedExits, []);
      await Promise.all(cluster.nodes.map((node) => node.machine.cutPower()));
    });
  }
});

function configuration(agent: string, host: string, powerDirectory: string, nodes: readonly string[]): string {
  const params = { host_list: host, multiplier: "100", dampen: "1s", attempts: "1", timeout: "1" };
  const monitor = { interval: "1s", timeout: "20s" };
  const noConnectivity = [
    { attribute: "pingd", operation: "not_defined" },
    { attribute: "pingd", operation: "lt", value: "1" },
  ];
  return stringify({
    resources: {
      power: { agent: "stonith:fence_lab", params: { switch: powerDirectory, pcmk_host_list: nodes.join(" ") } },
      web: { agent: "ocf:quorate:Dummy", op: { monitor: { interval: "10s", timeout: "20s" } } },
      reach: { clone: { ping: { agent, params, op: { monitor } } } },
    },
    constraints: { reachable: { location: "web", rules: [{ score: "-INFINITY", or: noConnectivity }] } },
  });
}

function pingScore(status: StatusModel, node: string): string | undefined {
  return status.state.status.nodes[node]?.attributes.pingd;
}

function activeNodes(status: StatusModel, resource: string): readonly string[] {
  return status.view.resources
    .flatMap((each) => (each.id === resource && each.kind === "primitive" ? each.on : []))
    .map(({ node }) => node);
}
