/** A pair whose heartbeats have a second link, and in which one node loses the clients' network but not its carrier. */

import assert from "node:assert/strict";
import { before, describe, test } from "node:test";
import { Cluster } from "../../../lab/cluster/cluster.js";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { checkHealth } from "../../../src/status/problems/summary.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const VIP = "198.18.0.100";
const SERVER = `http.createServer((_, reply) => reply.end(process.argv[1])).listen(80)`;

await inLab(import.meta.url, () => {
  const lab = openLabForFile();
  let cluster: Cluster;
  let client: Machine;

  const crm = (line: string) => cluster.crm(...line.split(" "));
  const expectHealth = (pattern: RegExp) =>
    cluster.waitFor(`the status matches ${pattern}`, (status) => pattern.test(checkHealth(status).text));
  const expectServer = (node: string) =>
    eventually(`${node} serves the client`, async () =>
      assert.equal((await client.run(["curl", "-sm", "1", `http://${VIP}/`])).stdout, node),
    );

  describe("a pair with two links", () => {
    before(async () => {
      cluster = await Cluster.start(lab(), { size: 2, twoNode: true, links: 2, tokenMs: 10_000 });
      client = await lab().startClient("client");
      for (const { machine } of cluster.nodes)
        machine.startLogged("server", [process.execPath, "-e", SERVER, machine.name]);
      await cluster.waitUntilSettled();
      await crm(`setup address --yes --name web --prefer lb1 --vip ${VIP} --port 80`);
      await expectServer("lb1");
    });

    test("a standby that is cut off gets the warning, and its failed probes are no outage", async () => {
      await lab().network.isolate("lb2");
      await expectHealth(/WARN.*would lose the clients on lb2: it is cut off from the network of the address/);
      assert.doesNotMatch(await crm("history events"), /address probe of \S+ on lb1 failing/);
      await lab().network.heal();
      await expectHealth(/^CLUSTER OK/);
    });

    test("the address leaves a holder that is cut off, and the warning ends with the repair", async () => {
      // The client is the only other host that the standby could know.
      await client.runOrFail(["curl", "-s", `http://${cluster.node("lb2").machine.address}/`]);
      await lab().network.isolate("lb1");
      await expectServer("lb2");
      await expectHealth(/would lose the clients on lb1/);
      await lab().network.heal();
      await expectHealth(/^CLUSTER OK/);
    });
  });
});
