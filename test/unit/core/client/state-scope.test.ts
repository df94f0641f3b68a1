import assert from "node:assert/strict";
import { test } from "node:test";
import { locateResource } from "../../../../src/cli/crm-resource/queries.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { mayReadAttribute } from "../../../../src/core/cib/interpreted-attributes.js";
import { resourceNames } from "../../../../src/core/cib/setups/resource-names.js";
import { narrowState, type StateScope } from "../../../../src/core/client/state-scope.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { readCrmText } from "../../../../src/formats/crm/parser.js";
import { applySetup } from "../../../../src/formats/setups/configuration.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { serverFrameCodec } from "../../../../src/wire/message-codecs.js";
import { API, CONFIGURATION, clusterState, HAPROXY, member, running, VIP } from "../../status/cluster-states.js";

function withServices(count: number, base: Configuration = EMPTY_CONFIGURATION): ClusterState {
  let configuration = base;
  for (let index = 0; index < count; index++) {
    const values = { name: [`site${index}`], vip: [`198.18.1.${index + 1}`], check: [`http://127.0.0.1/${index}`] };
    ({ configuration } = applySetup(configuration, parseSetup("address", values)));
  }
  const vips = configuration.resources.filter((each) => each.kind === "primitive");
  return clusterState({ configuration, nodes: { lb1: member([]), lb2: member([]), lb3: member(running(...vips)) } });
}

function sizeOf(state: ClusterState, scope: StateScope): number {
  return serverFrameCodec.encode({ kind: "state", id: 1, state: narrowState(state, scope) }).length;
}

test("the part for nodes, an unread attribute or one location does not grow with the other services", () => {
  const one = withServices(1);
  const many = withServices(20);
  const scopes: StateScope[] = [
    { kind: "nodes" },
    { kind: "attributes", names: ["colour"] },
    { kind: "locations", names: ["site0"] },
    { kind: "locations", names: ["198.18.1.1"] },
  ];
  for (const scope of scopes) assert.equal(sizeOf(many, scope), sizeOf(one, scope), JSON.stringify(scope));
});

test("each name has the same location, or the same error, in its part as in the whole state", () => {
  const configuration = { ...CONFIGURATION, tags: [{ id: "tagged", members: ["haproxy"] }] };
  const lost = { ...member(running(VIP, HAPROXY, API)), state: "lost" } as const;
  const states = [
    clusterState({ configuration }),
    clusterState({ configuration, nodes: { lb1: lost } }),
    withServices(3, configuration),
  ];
  const locate = (state: ClusterState, name: string) => {
    try {
      return locateResource(state, name, false);
    } catch (error) {
      return (error as Error).message;
    }
  };
  for (const state of states)
    for (const name of [...resourceNames(state.revision.configuration), "tagged", "hapoxy", ""])
      assert.deepEqual(
        locate(narrowState(state, { kind: "locations", names: [name] }), name),
        locate(state, name),
        name,
      );
});

test("an attribute counts as read if the cluster interprets it, or the configuration may name it", () => {
  const mayRead = (text: string, name: string) => {
    const { configuration } = readCrmText(`primitive a Dummy\nprimitive b Dummy\n${text}`, "", { lb1: 1 });
    const part = narrowState(clusterState({ configuration }), { kind: "attributes", names: [name] });
    assert.equal(mayReadAttribute(part.revision.configuration, name), mayReadAttribute(configuration, name));
    return mayReadAttribute(configuration, name);
  };
  for (const name of ["standby", "maintenance", "#health-disk", "master-a", "fail-count-a", "site-name", "servers.a.b"])
    assert.ok(mayRead("", name), name);
  for (const text of [
    "location l a rule -inf: not_defined rack",
    "location l a rule rack: defined #uname",
    "location l /^(.*)$/ rule -inf: not_defined %1",
    "colocation c inf: a b node-attribute=rack",
    "fencing_topology attr:rack=1 a",
    "primitive c Dummy params rule rack eq 1 state=x",
    "rsc_defaults rule rack eq 1 resource-stickiness=1",
  ])
    assert.ok(mayRead(text, "rack"), text);
  assert.equal(mayRead("location l a rule -inf: not_defined room\nnode lb1 attributes rack=1", "rack"), false);
});
