/** Finding an address's interface and gateways in the routing table. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { parseRoutes } from "../../../../src/daemon/executor/network-probe.js";

const ROUTES = `default via 198.18.1.1 dev eth1 metric 10
default via 198.18.0.1 dev eth0 proto dhcp metric 20
198.18.0.0/15 dev eth1 scope link
198.18.0.0/24 dev eth0 proto kernel scope link src 198.18.0.11
`;

test("the gateway is that of the narrowest local network, or of the configured interface", () => {
  assert.deepEqual(parseRoutes(ROUTES, ""), { nic: "eth0", gateways: ["198.18.0.1"] });
  assert.deepEqual(parseRoutes(ROUTES, "eth1"), { nic: "eth1", gateways: ["198.18.1.1"] });
  assert.deepEqual(parseRoutes(ROUTES, "eth2"), { nic: "eth2", gateways: [] });
});

test("every next hop counts, and a link-local one gets its zone", () => {
  const routes = `fd00::/64 dev eth0 proto kernel metric 256
default proto ra metric 1024 \\\tnexthop via fe80::1 dev eth0 weight 1 \\\tnexthop via fd00::2 dev eth0 weight 1`;
  assert.deepEqual(parseRoutes(routes, ""), { nic: "eth0", gateways: ["fe80::1%eth0", "fd00::2"] });
});
