import assert from "node:assert/strict";
import { describe, it } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION, type Primitive } from "../../../../../src/core/cib/configuration.js";
import { diffConfigurations } from "../../../../../src/core/cib/editing/diff.js";
import { applyEdit, type Edit } from "../../../../../src/core/cib/editing/edits.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";

const NODES = ["lb1", "lb2", "lb3"];
const INF = 1_000_000;

function primitive(id: string): Primitive {
  const agent = { class: "ocf", provider: "quorate", type: "Dummy" } as const;
  return { kind: "primitive", id, agent, params: optionsOf({ state: "/x" }), meta: [], operations: [] };
}

const BASE: Configuration = {
  ...EMPTY_CONFIGURATION,
  properties: optionsOf({ "stonith-enabled": "true" }),
  nodes: { lb1: { attributes: optionsOf({ rack: "r1" }) } },
  resources: [
    { kind: "group", id: "web", members: [primitive("vip"), primitive("proxy")], meta: [] },
    { kind: "clone", id: "cl", child: primitive("api"), meta: [] },
  ],
};

function withEdit(edit: Edit, base = BASE): Configuration {
  const result = applyEdit(base, edit, NODES);
  assert.ok(result.kind === "changed", JSON.stringify(result));
  return result.configuration;
}

function editMessage(edit: Edit, base = BASE): string {
  return applyEdit(base, edit, NODES).message;
}

const addLocation = (node: string, score = INF): Edit => ({ kind: "add-location", resource: "web", node, score });

describe("edits", () => {
  it("set and remove options", () => {
    const edit: Edit = { kind: "property", set: { "batch-limit": "3" }, remove: ["stonith-enabled"] };
    assert.deepEqual(withEdit(edit).properties, optionsOf({ "batch-limit": "3" }));
  });

  it("replace an option that was set under an alias", () => {
    const withAlias = withEdit({ kind: "property", set: { "fencing-enabled": "false" }, remove: [] });
    assert.deepEqual(withAlias.properties, optionsOf({ "fencing-enabled": "false" }));
    assert.deepEqual(withEdit({ kind: "property", set: {}, remove: ["fencing-enabled"] }).properties, []);
  });

  it("set and remove node attributes, and drop a node entry that becomes empty", () => {
    const standby = withEdit({ kind: "node-attribute", node: "lb2", set: { standby: "on" }, remove: [] });
    assert.deepEqual(standby.nodes, {
      lb1: { attributes: optionsOf({ rack: "r1" }) },
      lb2: { attributes: optionsOf({ standby: "on" }) },
    });
    assert.deepEqual(withEdit({ kind: "node-attribute", node: "lb1", set: {}, remove: ["rack"] }).nodes, {});
  });

  it("apply to resources inside groups and clones", () => {
    for (const id of ["web", "proxy", "cl", "api"]) {
      const changed = withEdit({ kind: "resource-meta", resource: id, set: { "target-role": "Stopped" }, remove: [] });
      assert.deepEqual(diffConfigurations(BASE, changed), [`+ ${id}: meta target-role: Stopped`]);
    }
    const param = withEdit({ kind: "resource-params", resource: "api", set: { state: "/y" }, remove: [] });
    assert.deepEqual(diffConfigurations(BASE, param), ["~ api: params state: /x -> /y"]);
  });

  it("set and remove the utilization of nodes and primitives", () => {
    const withCapacity = withEdit({ kind: "node-utilization", node: "lb2", set: { cpu: "8" }, remove: [] });
    assert.deepEqual(withCapacity.nodes.lb2, { attributes: [], utilization: optionsOf({ cpu: "8" }) });
    const withoutCapacity = withEdit({ kind: "node-utilization", node: "lb2", set: {}, remove: ["cpu"] }, withCapacity);
    assert.deepEqual(withoutCapacity.nodes, BASE.nodes);
    const withDemand = withEdit({ kind: "resource-utilization", resource: "vip", set: { cpu: "2" }, remove: [] });
    assert.deepEqual(diffConfigurations(BASE, withDemand), ["+ vip: utilization cpu: 2"]);
    const withoutDemand = withEdit(
      { kind: "resource-utilization", resource: "vip", set: {}, remove: ["cpu"] },
      withDemand,
    );
    assert.deepEqual(withoutDemand.resources, BASE.resources);
    const message = "web is a group: only a primitive has utilization";
    const refused = applyEdit(
      BASE,
      { kind: "resource-utilization", resource: "web", set: { cpu: "2" }, remove: [] },
      NODES,
    );
    assert.deepEqual(refused, { kind: "refused", code: "invalid", message });
  });

  it("return the same object when nothing changes", () => {
    const edits: readonly Edit[] = [
      { kind: "node-utilization", node: "lb2", set: {}, remove: ["cpu"] },
      { kind: "resource-utilization", resource: "vip", set: {}, remove: ["cpu"] },
      { kind: "property", set: { "stonith-enabled": "true" }, remove: ["batch-limit"] },
      { kind: "node-attribute", node: "lb2", set: {}, remove: ["standby"] },
      { kind: "resource-meta", resource: "vip", set: {}, remove: ["target-role"] },
      { kind: "resource-params", resource: "vip", set: { state: "/x" }, remove: [] },
      { kind: "clear-locations", resource: "web" },
    ];
    for (const edit of edits) assert.equal(withEdit(edit), BASE);
  });

  it("create one cli-prefer constraint for each resource", () => {
    const preferred = withEdit(addLocation("lb1"));
    assert.deepEqual(preferred.constraints, [
      { kind: "location", id: "cli-prefer-web", resource: "web", node: "lb1", score: INF },
    ]);
    assert.equal(editMessage(addLocation("lb1")), "Move constraint created for web to lb1");
    const moved = withEdit(addLocation("lb2"), preferred).constraints;
    assert.deepEqual(
      moved.map(({ id }) => id),
      ["cli-prefer-web"],
    );
  });

  it("let a ban and a preference of the same node replace each other", () => {
    const banned = withEdit(addLocation("lb1", -INF), withEdit(addLocation("lb1")));
    assert.deepEqual(
      banned.constraints.map(({ id }) => id),
      ["cli-ban-web-on-lb1"],
    );
    assert.deepEqual(
      withEdit(addLocation("lb1"), banned).constraints.map(({ id }) => id),
      ["cli-prefer-web"],
    );
    const bannedTwice = withEdit(addLocation("lb2", -INF), banned);
    assert.deepEqual(
      bannedTwice.constraints.map(({ id }) => id),
      ["cli-ban-web-on-lb1", "cli-ban-web-on-lb2"],
    );
  });

  it("refuse a duplicate cli-prefer constraint, but accept a new lifetime", () => {
    const result = applyEdit(withEdit(addLocation("lb1")), addLocation("lb1"), NODES);
    assert.deepEqual(result, {
      kind: "refused",
      code: "already-exists",
      message: "web is already pinned to lb1 by constraint cli-prefer-web",
    });
    const withLifetime: Edit = {
      kind: "add-location",
      resource: "web",
      node: "lb1",
      score: INF,
      until: "2030-01-01T00:00:00Z",
    };
    assert.equal(applyEdit(withEdit(addLocation("lb1")), withLifetime, NODES).kind, "changed");
  });

  it("clear and count only the constraints made by move and ban", () => {
    const userConstraint = { kind: "location", id: "l-web", resource: "web", node: "lb1", score: 5 } as const;
    const base = withEdit(
      addLocation("lb2", -INF),
      withEdit(addLocation("lb1"), { ...BASE, constraints: [userConstraint] }),
    );
    assert.deepEqual(withEdit({ kind: "clear-locations", resource: "web" }, base).constraints, [userConstraint]);
    assert.equal(
      editMessage({ kind: "clear-locations", resource: "web" }, base),
      "Removed migration constraints for web (2: cli-ban-web-on-lb2, cli-prefer-web)",
    );
    assert.match(editMessage({ kind: "clear-locations", resource: "web" }), /no migration constraints/);
  });

  it("clear only the expired constraints if a time is given", () => {
    const until = "2030-01-01T00:00:00Z";
    const permanent = withEdit(addLocation("lb1"));
    const both = withEdit({ kind: "add-location", resource: "web", node: "lb2", score: -INF, until }, permanent);
    const clearAt = (expiredBy: number) => withEdit({ kind: "clear-locations", resource: "web", expiredBy }, both);
    assert.deepEqual(clearAt(Date.parse(until) - 1), both);
    assert.deepEqual(clearAt(Date.parse(until)), permanent);
  });

  for (const [edit, expected] of [
    [
      { kind: "node-attribute", node: "lb4", set: {}, remove: [] },
      'Node "lb4" is not a cluster node (did you mean "lb1"?)',
    ],
    [{ kind: "resource-meta", resource: "vpi", set: {}, remove: [] }, `Resource 'vpi' not found (did you mean "vip"?)`],
    [{ kind: "resource-params", resource: "none", set: {}, remove: [] }, "Resource 'none' not found"],
    [
      { kind: "add-location", resource: "wbe", node: "lb1", score: 1 },
      `Resource 'wbe' not found (did you mean "web"?)`,
    ],
    [
      { kind: "add-location", resource: "web", node: "constructor", score: 1 },
      'Node "constructor" is not a cluster node',
    ],
    [{ kind: "clear-locations", resource: "x" }, "Resource 'x' not found"],
  ] as const satisfies [Edit, string][]) {
    it(`refuse unknown names: ${expected}`, () => {
      assert.deepEqual(applyEdit(BASE, edit, NODES), { kind: "refused", code: "no-such-object", message: expected });
    });
  }

  it("refuse parameters of a group", () => {
    const result = applyEdit(BASE, { kind: "resource-params", resource: "web", set: { a: "b" }, remove: [] }, NODES);
    assert.ok(result.kind === "refused");
    assert.equal(result.code, "invalid");
  });
});

describe("diffConfigurations", () => {
  it("returns one line for each change", () => {
    const changed: Configuration = {
      ...BASE,
      properties: optionsOf({ "stonith-enabled": "false", "batch-limit": "3" }),
      nodes: {},
      resources: [
        primitive("extra"),
        { kind: "group", id: "web", members: [primitive("vip")], meta: optionsOf({ "is-managed": "false" }) },
        { kind: "clone", id: "cl", child: primitive("api"), meta: [] },
      ],
      constraints: [
        { kind: "location", id: "l", resource: "web", node: "lb1", score: -INF },
        { kind: "colocation", id: "c", resource: "web", with: "cl", score: INF },
      ],
      fencingTopology: [{ target: "lb1", index: 1, devices: ["f", "g"] }],
    };
    assert.deepEqual(diffConfigurations(BASE, changed), [
      "~ property stonith-enabled: true -> false",
      "+ property batch-limit: 3",
      "- node lb1: attribute rack: r1",
      "- primitive proxy (ocf:quorate:Dummy)",
      "+ primitive extra (ocf:quorate:Dummy)",
      "~ web: members: vip proxy -> vip",
      "+ web: meta is-managed: false",
      "+ constraint l: location web -INFINITY on lb1",
      "+ constraint c: colocation web with cl INFINITY",
      "+ fencing of lb1, level 1: f,g",
    ]);
    assert.deepEqual(diffConfigurations(BASE, BASE), []);
  });

  it("reports a changed password without its value", () => {
    const device = (passwd: string): Configuration => ({
      ...EMPTY_CONFIGURATION,
      resources: [{ ...primitive("f"), agent: { class: "stonith", type: "fence_x" }, params: optionsOf({ passwd }) }],
    });
    assert.deepEqual(diffConfigurations(device("a"), device("b")), ["~ f: params passwd: ****** -> ******"]);
    assert.deepEqual(diffConfigurations(device("a"), EMPTY_CONFIGURATION), ["- primitive f (stonith:fence_x)"]);
  });
});
