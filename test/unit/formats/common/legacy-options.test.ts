/** Legacy options are translated in the same way in every format. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { fenceDevices } from "../../../../src/core/resources/fencing/device.js";
import { parseCibXml } from "../../../../src/formats/cib-xml/parser.js";
import { printCib } from "../../../../src/formats/cib-xml/printer.js";
import { parseClusterYaml } from "../../../../src/formats/cluster-yaml/parser.js";
import type { ConfigurationContext, ConfigurationResult } from "../../../../src/formats/common/configuration-result.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseCrmText, printCrmText } from "../../../../src/formats/crm/parser.js";

const CONTEXT = { nodeIds: { lb1: 1, lb2: 2 } };

function accepted(result: ConfigurationResult) {
  assert.ok(result.kind === "ok", result.kind === "problems" ? result.problems.map(formatProblem).join("\n") : "");
  return { configuration: result.configuration, warnings: result.warnings.map(({ message }) => message) };
}

function crm(text: string, context: Partial<ConfigurationContext> = {}) {
  return accepted(parseCrmText(text, "c.crm", { ...CONTEXT, ...context }));
}

function cib(schema: string): string {
  return `<cib validate-with="${schema}"><configuration><crm_config><cluster_property_set id="cib-bootstrap-options">
    <nvpair id="p1" name="stonith-enabled" value="false"/>
    <nvpair id="p2" name="default-resource-stickiness" value="100"/>
    <nvpair id="p3" name="stonith-action" value="poweroff"/>
    <nvpair id="p4" name="expected-quorum-votes" value="2"/>
  </cluster_property_set></crm_config><nodes/><resources>
    <primitive id="a" class="ocf" provider="heartbeat" type="Dummy">
      <meta_attributes id="m"><nvpair id="m1" name="target_role" value="Stopped"/></meta_attributes>
    </primitive>
  </resources><constraints/></configuration></cib>`;
}

function options({ properties, rscDefaults, resources }: Configuration) {
  return { properties, rscDefaults, meta: resources[0]?.meta };
}

test("crm syntax, YAML and an old CIB give the same options and the same notes", () => {
  const yaml = `properties: { stonith-enabled: false, default-resource-stickiness: 100, stonith-action: poweroff, expected-quorum-votes: 2 }
resources: { a: { agent: "ocf:heartbeat:Dummy", meta: { target_role: Stopped } } }`;
  const results = [
    crm(`property stonith-enabled=false default-resource-stickiness=100 stonith-action=poweroff expected-quorum-votes=2
primitive a Dummy meta target_role=Stopped`),
    accepted(parseClusterYaml(yaml, "c.yaml", CONTEXT)),
    accepted(parseCibXml(cib("pacemaker-1.2"), "c.xml", CONTEXT)),
  ];
  for (const { configuration, warnings } of results) {
    assert.deepEqual(options(configuration), {
      properties: optionsOf({ "stonith-enabled": "false", "stonith-action": "off" }),
      rscDefaults: optionsOf({ "resource-stickiness": "100" }),
      meta: optionsOf({ "target-role": "Stopped" }),
    });
    assert.deepEqual(warnings, [
      "default-resource-stickiness=100 was translated to rsc_defaults resource-stickiness=100",
      "stonith-action=poweroff was translated to stonith-action=off",
      "expected-quorum-votes=2 was removed: the votes are counted from the list of nodes",
      "target_role=Stopped was translated to target-role=Stopped",
    ]);
    const exported = printCib(configuration, CONTEXT);
    assert.doesNotMatch(exported, /default-resource|poweroff|expected-quorum|target_role/);
    assert.deepEqual(options(accepted(parseCibXml(exported, "", CONTEXT)).configuration), options(configuration));
  }
});

test("an obsolete option that cannot take its rule to another section stays, with a warning", () => {
  const { configuration, warnings } = crm("op_defaults rule date gt 2020-01-01 prereq=quorum");
  assert.equal(configuration.opDefaults[0]?.values.prereq, "quorum");
  assert.deepEqual(warnings, ["prereq is obsolete and has no effect: set meta requires=quorum instead"]);
});

test("an obsolete name gains no effect in a CIB of Pacemaker 2, which ignored it", () => {
  const { configuration, warnings } = accepted(parseCibXml(cib("pacemaker-3.9"), "c.xml", CONTEXT));
  assert.deepEqual(options(configuration), {
    properties: optionsOf({ "stonith-enabled": "false", "stonith-action": "off" }),
    rscDefaults: [],
    meta: [],
  });
  assert.match(warnings.join("\n"), /target_role=Stopped was removed: .* to apply it, set target-role=Stopped/);
});

test("a legacy name loses against its successor in the same text, but changes an existing value", () => {
  const legacy = "property default-resource-stickiness=5\n";
  const { configuration: base, warnings } = crm(`${legacy}rsc_defaults resource-stickiness=7`);
  assert.deepEqual(base.rscDefaults, optionsOf({ "resource-stickiness": "7" }));
  assert.match(warnings.join(), /its successor resource-stickiness is also set/);
  assert.deepEqual(
    crm(legacy, { base, merge: (parsed) => parsed }).configuration.rscDefaults,
    optionsOf({
      "resource-stickiness": "5",
    }),
  );
});

test("options of operations and fence devices are translated, also inside a clone", () => {
  const { configuration } = crm(`primitive f stonith:fence_x params pcmk_off_cmd=cut action=off provides=unfencing \\
  pcmk_host_map="lb1=1;lb2=2" op start requires=nothing on_fail=Restart op stop requires=fencing
clone c f meta priority=2.0`);
  const current = crm(`primitive f stonith:fence_x params pcmk_off_action=cut pcmk_reboot_action=off \\
  pcmk_host_map="lb1:1;lb2:2" meta requires=nothing provides=unfencing op start on-fail=restart op stop
clone c f meta priority=2`);
  assert.deepEqual(current.warnings, []);
  assert.deepEqual(configuration, current.configuration);
});

test("a fence device inherits the options of its clone", () => {
  const cloned = (meta: string) => crm(`primitive f stonith:fence_x\nclone c f meta ${meta}`).configuration;
  assert.deepEqual(fenceDevices(cloned("provides=unfencing")), [
    { id: "f", agent: "fence_x", params: {}, unfences: true },
  ]);
  assert.deepEqual(fenceDevices(cloned("target-role=Stopped")), []);
});

test("an agent's property set survives a round trip", () => {
  const { configuration, warnings } = crm(`property stonith-enabled=false
property mysql_replication: db_REPL_INFO="lb1|mysql-bin.000002|107"`);
  assert.deepEqual(warnings, []);
  assert.match(
    printCrmText(configuration, CONTEXT.nodeIds),
    /property mysql_replication:\s+\\?\s*db_REPL_INFO="?lb1\|mysql-bin/,
  );
});

test("operations and values that Pacemaker ignores are removed with a warning", () => {
  const { configuration, warnings } = crm(`property stonith-enabled=false
primitive a Dummy meta is-managed=default failure-timeout=2mins \\
  op start interval=10 timeout=77 op monitor interval=7 timeout=31 op monitor interval=7 timeout=32`);
  const expected =
    "property stonith-enabled=false\nprimitive a Dummy meta failure-timeout=2min op monitor interval=7 timeout=31";
  assert.deepEqual(configuration, crm(expected).configuration);
  assert.equal(warnings.length, 4);
});

test("nodes are matched by name, whatever their id", () => {
  assert.deepEqual(crm("node 1175584779: lb1").configuration, EMPTY_CONFIGURATION);
});

test("a forced import reports everything that it leaves out", () => {
  const resources = Array.from({ length: 150 }, (_, index) => `primitive r${index} Dummy meta priority=high`);
  const { warnings } = crm(["property stonith-enabled=false", ...resources].join("\n"), { dropInvalid: true });
  assert.equal(warnings.length, 150);
  assert.match(warnings.at(-1) ?? "", /^skipped: priority is "high".*\(left out: resources\.r149\.meta\.priority\)$/);
});

test("the case of a location's node name does not matter", () => {
  const text = "property stonith-enabled=false\nprimitive a Dummy\nlocation l a -inf: LB2";
  const { configuration, warnings } = crm(text);
  assert.deepEqual(configuration.constraints, crm(text.replace("LB2", "lb2")).configuration.constraints);
  assert.deepEqual(warnings, ["node LB2 was translated to lb2"]);
  assert.deepEqual(crm(text, { nodeIds: { lb2: 1, LB2: 2 } }).warnings, []);
});
