/** The argument parsing, requests and output of `crm node`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import {
  attributeRequest,
  findUnmanagedSettings,
  formatAttribute,
  formatNode,
  parseNodeArguments,
} from "../../../../../src/cli/crm/node/commands.js";
import { formatLastKnownState } from "../../../../../src/cli/crm/node/last-known-state.js";
import { removeAttributeRequests, standbyRequests } from "../../../../../src/cli/operations/node-attributes.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { CONFIGURATION, clusterState, member, NOW, running, VIP } from "../../../status/cluster-states.js";

const STATE = clusterState();

test("node names, --all and the lifetime are parsed", () => {
  assert.deepEqual(parseNodeArguments([], false, STATE), { nodes: ["lb1"], reboot: false });
  assert.deepEqual(parseNodeArguments(["lb2", "lb3", "lb2"], false, STATE), { nodes: ["lb2", "lb3"], reboot: false });
  assert.deepEqual(parseNodeArguments(["lb2", "reboot"], false, STATE), { nodes: ["lb2"], reboot: true });
  assert.deepEqual(parseNodeArguments(["forever"], false, STATE), { nodes: ["lb1"], reboot: false });
  assert.deepEqual(parseNodeArguments([], true, STATE), { nodes: ["lb1", "lb2", "lb3"], reboot: false });
  assert.throws(() => parseNodeArguments(["lb9"], false, STATE), {
    exitCode: 105,
    message: 'Node "lb9" is not a cluster node (did you mean "lb1"?)',
  });
  assert.throws(() => parseNodeArguments(["lb1"], true, STATE), { exitCode: 64 });
  assert.throws(() => parseNodeArguments(["__proto__"], false, STATE), { exitCode: 105 });
});

test("standby is permanent, or lasts until the node restarts", () => {
  assert.deepEqual(standbyRequests(STATE, "lb2", { reboot: false }, "crm node standby lb2"), [
    {
      kind: "edit",
      edit: { kind: "node-attribute", node: "lb2", set: { standby: "on" }, remove: [] },
      comment: "crm node standby lb2",
    },
  ]);
  assert.deepEqual(standbyRequests(STATE, "lb2", { reboot: true }, "x"), [
    {
      kind: "set-status-attributes",
      node: "lb2",
      set: { standby: "on" },
      remove: [],
    },
  ]);
});

test("online removes both permanent and transient standby", () => {
  const state = clusterState({
    configuration: { ...CONFIGURATION, nodes: { lb2: { attributes: optionsOf({ standby: "on" }) } } },
    nodes: { lb2: member([], { attributes: { standby: "on" } }) },
  });
  assert.deepEqual(
    removeAttributeRequests(state, "lb2", "standby", "x").map((request) => request.kind),
    ["edit", "set-status-attributes"],
  );
  // The local state may be stale, so the DC is asked even if the attribute seems absent.
  assert.deepEqual(
    removeAttributeRequests(state, "lb1", "standby", "x").map((request) => request.kind),
    ["edit"],
  );
});

test("finds the resources that stay unmanaged after node ready", () => {
  const vip = { ...VIP, meta: optionsOf({ "is-managed": "false" }) };
  const state = clusterState({ configuration: { ...CONFIGURATION, resources: [vip] } });
  assert.deepEqual(findUnmanagedSettings(state), [{ id: "vip", name: "is-managed" }]);
  assert.deepEqual(findUnmanagedSettings(STATE), []);
});

test("show prints a node with its attributes", () => {
  const state = clusterState({
    configuration: { ...CONFIGURATION, nodes: { lb2: { attributes: optionsOf({ standby: "on", rack: "r1" }) } } },
    nodes: { lb3: { ...member([]), state: "lost" } },
  });
  assert.deepEqual(formatNode("lb2", state), ["lb2(2): member", "\track=r1", "\tstandby=on"]);
  assert.deepEqual(formatNode("lb3", state), ["lb3(3): member(offline)"]);
});

test("attributes: set, delete, show", () => {
  const edit = {
    kind: "edit",
    edit: { kind: "node-attribute", node: "lb1", set: { rack: "r1" }, remove: [] },
    comment: "x",
  };
  assert.deepEqual(attributeRequest("lb1", "set", "rack", "r1", "nodes", "x"), edit);
  assert.deepEqual(attributeRequest("lb1", "delete", "rack", undefined, "status", "x"), {
    kind: "set-status-attributes",
    node: "lb1",
    set: {},
    remove: ["rack"],
  });
  assert.throws(() => attributeRequest("lb1", "set", "rack", undefined, "nodes", "x"), /the value of rack is missing/);
  assert.throws(() => attributeRequest("lb1", "delete", "rack", "r1", "nodes", "x"), /unexpected argument 'r1'/);
  assert.throws(() => attributeRequest("lb1", "get", "rack", undefined, "nodes", "x"), /unknown action 'get'/);
  const state = clusterState({
    configuration: { ...CONFIGURATION, nodes: { lb1: { attributes: optionsOf({ rack: "r1" }) } } },
  });
  assert.equal(formatAttribute(state, "lb1", "rack", "nodes"), "scope=nodes  name=rack value=r1");
  assert.throws(() => formatAttribute(state, "lb1", "toString", "nodes"), { exitCode: 105 });
});

test("clearstate shows the last known state of the node", () => {
  const lost = { ...member(running(VIP)), state: "lost" as const };
  const evidence = formatLastKnownState("lb1", clusterState({ nodes: { lb1: lost } }), NOW).join("\n");
  assert.match(evidence, /Node lb1: UNCLEAN \(offline\)/);
  assert.match(evidence, /Resources that may still be active there:\n {6}\* vip/);
  assert.doesNotMatch(evidence, /of lb2|Node lb2/);
});
