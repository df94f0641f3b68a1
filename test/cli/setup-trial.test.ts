/** `crm setup` and `crm why` try the service through its address. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { OcfRc } from "../../src/core/model/ocf.js";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

test("a service that does not answer at one of its addresses gets a warning, and no password leaves the node", async (context) => {
  const targets = new Set<string>();
  let cluster: SimulatedCluster | undefined;
  const refuseIpv6 = (input: NodeInput): NodeInput => {
    const request = cluster?.requests.at(-1);
    if (input.kind !== "readiness-checked" || request?.kind !== "check-resource") return input;
    const { target } = request.operation.params;
    if (target && !target.includes("127.0.0.1")) targets.add(target);
    if (!target?.includes("[")) return input;
    return { ...input, result: { ...input.result, rc: OcfRc.degraded, exitReason: "refused" } };
  };
  cluster = await SimulatedCluster.open("property cluster-name=sim", { mapInput: refuseIpv6 });
  const runner = await CommandRunner.start(cluster.socket);
  context.after(async () => {
    await runner.close();
    await cluster.close();
  });
  const setup = "setup address --yes --prefer lb1 --vip 198.18.0.53 --vip 2001:2::53".split(" ");
  const checks = ["--check", "dns://127.0.0.1/a.test", "--check", "http://a:b@127.0.0.1/ user=root"];
  const { exitCode, stderr } = await runner.run("crm", [...setup, ...checks]);
  assert.equal(exitCode, 0, stderr);
  assert.match(
    stderr,
    /passes locally on lb1, but not from lb2 through 2001:2::53 \(refused\); if clients use port 53/,
  );
  assert.doesNotMatch(stderr, /198.18.0.53/);
  assert.deepEqual(
    [...targets],
    ["dns://198.18.0.53/a.test", "tcp://198.18.0.53:80", "dns://[2001:2::53]/a.test", "tcp://[2001:2::53]:80"],
  );
});

test("crm why finds a blocked port and a duplicate address of a service that seems up", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (context) => {
  let duplicates: string[] = [];
  let isBlocked = false;
  let hasServers = true;
  let cluster: SimulatedCluster | undefined;
  const report = { programs: { haproxy: { listeners: ["0.0.0.0:80", "127.0.0.1:9000"] } } };
  const mapInput = (input: NodeInput): NodeInput => {
    if (input.kind === "readiness-checked" && isBlocked)
      return { ...input, result: { ...input.result, rc: OcfRc.degraded, exitReason: "timed out" } };
    const request = cluster?.requests.at(-1);
    const isHttp = request?.kind === "check-resource" && request.operation.params.target?.startsWith("http:");
    if (input.kind === "readiness-checked" && isHttp && !hasServers)
      return { ...input, result: { ...input.result, rc: OcfRc.degraded, exitReason: "HTTP status 502" } };
    if (input.kind !== "host-task-finished" || input.task.task === "diagnose") return input;
    const message = JSON.stringify(input.task.task === "report" ? report : duplicates);
    return { ...input, result: { kind: "done", message } };
  };
  const configuration = [
    "property stonith-enabled=false",
    "primitive vip ocf:quorate:vip params ip=198.18.0.80",
    "primitive proxy ocf:quorate:haproxy op monitor interval=10s",
    "group web vip proxy",
  ];
  cluster = await SimulatedCluster.open(configuration.join("\n"), { mapInput });
  const runner = await CommandRunner.start(cluster.socket);
  context.after(async () => {
    await runner.close();
    await cluster.close();
  });
  const why = async () => (await runner.run("crm", ["why", "web"])).stdout;
  assert.match(await why(), /^web .* is up(?!.*Seen from the network)/s);
  assert.match((await runner.run("crm", ["why"])).stdout, /is up on lb1.*lb2 reaches port 80 of 198.18.0.80.\n$/s);
  hasServers = false;
  assert.match(await why(), /its request for http:..198.18.0.80. fails \(HTTP status 502\)/);
  isBlocked = true;
  assert.match(await why(), /lb2 is not served on port 80 of 198.18.0.80 \(timed out\).*firewall of lb1.*\n\n/);
  duplicates = ["198.18.0.80"];
  assert.match(await why(), /another host answers for 198.18.0.80 besides lb1/);
});
