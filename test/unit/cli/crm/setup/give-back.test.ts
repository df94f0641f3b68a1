/** The order in which the nodes go back to keepalived. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { Host } from "../../../../../src/cli/crm/setup/hosts.js";
import { splitHosts } from "../../../../../src/cli/crm/setup/keepalived/give-back.js";
import type { ClusterState } from "../../../../../src/core/protocol/client-api.js";

const PLACES = ["198.18.0.1", "198.18.0.2"].map((address) => ({ address, nics: ["eth0"] }));

/** Each node has addresses, and the result of the only check. Returns the last node, and then the receivers. */
function split(nodes: Readonly<Record<string, readonly [addresses: readonly string[], state: string]>>): string[] {
  const entries = Object.entries(nodes);
  const programs = { keepalived: { commands: [], retiredCommand: ["keepalived"] } };
  const hosts = entries.map(([node, [addresses]]) => ({ node, addresses, programs }) as unknown as Host);
  const configuration = {
    resources: [{ kind: "primitive", id: "up", agent: { type: "check" } }],
    tags: [{ id: "from-keepalived", members: ["up"] }],
  };
  const rows = entries.map(([node, [, state]]) => [node, { conditions: { checks: { up: { state } } } }]);
  const state = { revision: { configuration }, status: { nodes: Object.fromEntries(rows) } } as unknown as ClusterState;
  const { last, receivers } = splitHosts(state, hosts, PLACES);
  return [last, ...receivers].map(({ node }) => node);
}

const FIRST = ["198.18.0.1%eth0"];
const SECOND = ["198.18.0.2%eth0"];

test("a node that fails a check which the holder passes receives no address", () => {
  assert.deepEqual(split({ a: [[], "failing"], b: [FIRST, "passing"], c: [[], "passing"] }), ["b", "c"]);
  assert.deepEqual(split({ a: [[], "failing"], b: [FIRST, "failing"] }), ["b", "a"]);
});

test("nothing moves if the addresses cannot be gathered on one node", () => {
  assert.deepEqual(split({ a: [FIRST, "failing"], b: [SECOND, "passing"] }), ["a"]);
});

test("a copy on another interface does not make a node a holder", () => {
  assert.deepEqual(split({ a: [["198.18.0.1%lo"], "passing"], b: [FIRST, "passing"] }), ["b", "a"]);
});
