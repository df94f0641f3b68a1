import assert from "node:assert/strict";
import { test } from "node:test";
import { primitivesOf } from "../../../../src/core/cib/configuration.js";
import { effectiveValues } from "../../../../src/core/cib/options/attribute-sets.js";
import { runImport } from "./run-import.js";

const GATEWAY = { gateway: "198.18.0.1" };

const CASES = [
  ["default via 198.18.0.1", { destination: "default", ...GATEWAY, first: "true" }],
  ["append 0.0.0.0/0 gw 198.18.0.1 table uplink", { destination: "0.0.0.0/0", ...GATEWAY, table: "uplink" }],
  ["default6 via inet6 fe80::1 dev eth0", { destination: "::/0", gateway: "fe80::1", device: "eth0" }],
  ["blackhole 198.18.8.0/24 metric 5", { type: "blackhole", destination: "198.18.8.0/24", metric: "5" }],
  [
    "src 198.18.0.100 to 198.18.9.0/24 dev eth1 scope link proto static",
    { source: "198.18.0.100", destination: "198.18.9.0/24", device: "eth1", first: "true" },
  ],
  ["198.18.9.0/24 via 198.18.0.1 or 198.18.0.2", undefined],
] as const;

for (const [route, params] of CASES)
  test(`the route ${route} is ${params ? "imported" : "left out"}`, () => {
    const text = `vrrp_instance VI {\ninterface eth0\nvirtual_router_id 7\nvirtual_routes {\n${route}\n}\n}`;
    const { resources } = runImport([{ node: "lb1", file: "keepalived.conf", text }]).configuration;
    const routes = resources.flatMap(primitivesOf).filter(({ agent }) => agent.type === "route");
    assert.deepEqual(
      routes.map((each) => ({ ...effectiveValues(each.params) })),
      params ? [params] : [],
    );
  });
