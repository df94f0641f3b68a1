/** Format detection, option parsing and merging for `crm configure`. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { mergeConfiguration } from "../../../../../src/cli/crm/configure/merge.js";
import { parseSettings } from "../../../../../src/cli/crm/configure/options.js";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { detectSyntax } from "../../../../../src/formats/common/syntax.js";
import { API, CONFIGURATION, FENCE, HAPROXY, VIP, WEB } from "../../../status/cluster-states.js";

test("YAML, crm syntax and XML are detected from the start of the text", () => {
  const texts: readonly (readonly [string, string])[] = [
    ["properties:\n  a: b\n", "yaml"],
    ["# a comment\n\n---\nresources: {}\n", "yaml"],
    ["{ properties: {} }", "yaml"],
    ["resources: { x: {} }", "yaml"],
    ["primitive vip IPaddr2\n", "crm"],
    ["# crm\nnode 1: lb1\n", "crm"],
    ["property cib-bootstrap-options: \\\n\tstonith-enabled=true\n", "crm"],
    ["", "crm"],
    ["<cib/>", "xml"],
    ["\ufeff<?xml version='1.0'?>\n<cib/>", "xml"],
    ["\n  <cib>", "xml"],
  ];
  for (const [text, form] of texts) assert.equal(detectSyntax(text), form, text);
});

test("NAME=VALUE sets an option and NAME= removes it", () => {
  assert.deepEqual(parseSettings(["no-quorum-policy=freeze", "stonith-action="]), {
    set: { "no-quorum-policy": "freeze" },
    remove: ["stonith-action"],
  });
  assert.throws(() => parseSettings(["no-quorum-policy"]), /invalid setting 'no-quorum-policy': expected NAME=VALUE/);
  assert.throws(() => parseSettings(["=x"]), /invalid setting/);
  assert.throws(() => parseSettings(["batch-limit=1", "batch-limit="]), /batch-limit is set twice/);
});

test("an update is merged into the existing configuration", () => {
  const base = {
    ...CONFIGURATION,
    nodes: { lb1: { attributes: optionsOf({ rack: "r1", zone: "a" }) } },
    constraints: [{ kind: "location" as const, id: "l1", resource: "g-web", node: "lb1", score: 1 }],
    fencingTopology: [{ target: "lb1", index: 1, devices: ["fence-lb1"] }],
  };
  const vip = { ...VIP, params: optionsOf({ ip: "198.18.0.9" }) };
  const merged = mergeConfiguration(base, {
    ...EMPTY_CONFIGURATION,
    properties: optionsOf({ "batch-limit": "5" }),
    nodes: { lb1: { attributes: optionsOf({ rack: "r2" }) }, lb2: { attributes: optionsOf({ rack: "r3" }) } },
    resources: [vip],
    constraints: [
      { kind: "location", id: "l1", resource: "g-web", node: "lb2", score: 2 },
      { kind: "location", id: "l2", resource: "g-web", node: "lb1", score: 3 },
    ],
  });
  assert.deepEqual(merged.properties, optionsOf({ "stonith-enabled": "true", "batch-limit": "5" }));
  assert.deepEqual(merged.nodes, {
    lb1: { attributes: optionsOf({ rack: "r2", zone: "a" }) },
    lb2: { attributes: optionsOf({ rack: "r3" }) },
  });
  assert.deepEqual(merged.resources, [FENCE, { ...WEB, members: [vip, HAPROXY] }, base.resources[2]]);
  assert.deepEqual(
    merged.constraints.map(({ id }) => id),
    ["l1", "l2"],
  );
  assert.deepEqual(merged.constraints[0], { kind: "location", id: "l1", resource: "g-web", node: "lb2", score: 2 });
  assert.deepEqual(merged.fencingTopology, base.fencingTopology);
});

test("an update that groups top-level resources moves them into the group", () => {
  const base = { ...CONFIGURATION, resources: [VIP, HAPROXY, FENCE] };
  const merged = mergeConfiguration(base, { ...EMPTY_CONFIGURATION, resources: [WEB] });
  assert.deepEqual(merged.resources, [FENCE, WEB]);
  const cloned = { ...API, meta: optionsOf({ "is-managed": "false" }) };
  const clone = mergeConfiguration(CONFIGURATION, { ...EMPTY_CONFIGURATION, resources: [cloned] });
  assert.deepEqual(clone.resources[2], { kind: "clone", id: "cl-api", child: cloned, meta: [] });
});
