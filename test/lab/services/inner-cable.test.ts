// Tags: nightly, timed
/** A pair whose holder loses the cable that carries its heartbeats and leads to its proxy's servers. */

import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { setTimeout as delay } from "node:timers/promises";
import { haproxyConf, startBackend } from "../../../lab/bench/peers/testbed.js";
import { Cluster } from "../../../lab/cluster/cluster.js";
import { heldAddresses } from "../../../lab/measure/address-watch.js";
import { eventually } from "../support/eventually.js";
import { inLab, openLabForFile } from "../support/in-lab.js";

const INNER_LINK = 1;
/** The proxy serves these pages without its servers. The second takes longer than the holder waits for an answer. */
const OWN_PAGES = `frontend own
  bind *:81
  http-request return status 200
frontend slow
  bind *:82
  tcp-request inspect-delay 2500ms
  tcp-request content accept if WAIT_END
  http-request return status 200
`;
const CHECKS = {
  checked: { address: "198.18.0.101", check: "http://127.0.0.1/" },
  own: { address: "198.18.0.102", check: "http://127.0.0.1:81/" },
  slow: { address: "198.18.0.103", check: "http://127.0.0.1:82/ timeout=10s" },
};
const PROXY_ADDRESS = "198.18.0.100";
const ADDRESSES = [PROXY_ADDRESS, ...Object.values(CHECKS).map(({ address }) => address)];

await inLab(import.meta.url, () => {
  const lab = openLabForFile();

  test("the holder offers at once the addresses whose servers are behind the lost carrier", async () => {
    const server = await startBackend(lab(), "web1", { hasInnerNetwork: true });
    const file = join(lab().settings.directory, "haproxy.cfg");
    writeFileSync(file, haproxyConf([server]) + OWN_PAGES);
    const settings = { size: 2, twoNode: true, links: 2, heartbeatLink: INNER_LINK, tokenMs: 3000 };
    const cluster = await Cluster.start(lab(), settings);
    await cluster.waitUntilSettled();
    const common = ["--yes", "--prefer", "lb1", "--vip"];
    await cluster.crm("setup", "load-balancer", "--proxy", "haproxy", "--config", file, ...common, PROXY_ADDRESS);
    for (const [name, { address, check }] of Object.entries(CHECKS))
      await cluster.crm("setup", "address", "--name", name, "--check", check, ...common, address);
    const held = (node: string) => heldAddresses(cluster.node(node).machine, ADDRESSES);
    await cluster.waitFor("every check passes on both nodes", ({ state }) =>
      Object.values(state.status.nodes).every(({ attributes }) =>
        Object.keys(CHECKS).every((name) => attributes[`${name}-check`] === "1"),
      ),
    );
    await eventually("lb1 has all addresses", () => assert.deepEqual(held("lb1"), ADDRESSES));
    await cluster.waitUntilSettled();
    const holder = cluster.node("lb1");
    const offeredEarly = () =>
      readFileSync(holder.logFile, "utf8").match(/[\w-]+(?=: this node cannot reach its servers)/g) ?? [];
    const port = holder.machine.port(INNER_LINK);

    await lab().network.unplug(port);
    await delay(100);
    await lab().network.plug(port);
    await delay(settings.tokenMs);
    assert.deepEqual(offeredEarly(), []);
    assert.deepEqual(held("lb1"), ADDRESSES);

    await lab().network.unplug(port);
    await eventually("lb2 has taken two addresses", () =>
      assert.deepEqual(held("lb2"), [PROXY_ADDRESS, CHECKS.checked.address]),
    );
    assert.deepEqual(offeredEarly().toSorted(), ["checked-vip", "lb-vip"]);
    assert.deepEqual(held("lb1"), [CHECKS.own.address, CHECKS.slow.address]);
  });
});
