import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";
import { type Configuration, EMPTY_CONFIGURATION } from "../../../../src/core/cib/configuration.js";
import { diffConfigurations } from "../../../../src/core/cib/editing/diff.js";
import { mapResources } from "../../../../src/core/cib/editing/map-resources.js";
import { renameObject } from "../../../../src/core/cib/editing/renaming.js";
import { listChecks } from "../../../../src/core/cib/health/checks.js";
import { changeOptions } from "../../../../src/core/cib/options/changes.js";
import { SETUP_KINDS, SETUP_META, type SetupKind } from "../../../../src/core/cib/setups/setup-owner.js";
import { findSetup, listSetups } from "../../../../src/core/cib/setups/setups.js";
import { crmStatements } from "../../../../src/formats/crm/printer.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";
import { applySetup, removeSetup } from "../../../../src/formats/setups/configuration.js";
import type { SetupValues } from "../../../../src/formats/setups/option-values.js";
import { parseSetup } from "../../../../src/formats/setups/options.js";
import { printSetups, readSetup } from "../../../../src/formats/setups/stored.js";

const nodeIds = { lb1: 1, lb2: 2 };
const COMMON = { name: ["web"], vip: ["198.18.0.100/24", "2001:2::1"], nic: ["eth1"], prefer: ["lb1"] };
const OPTIONS: Record<SetupKind, SetupValues> = {
  "load-balancer": { proxy: ["nginx"], config: ["/etc/web.conf"] },
  address: { check: ["http://[::1]/ expect=ok fall=7", "command:test a = b"], "primary-check": ["tcp://[::1]:80"] },
  service: { unit: ["app"], check: ["tcp://[::1]:80 start_period=5s", "interface:eth1"], "may-run-twice": ["true"] },
};

function run(current: Configuration, kind: SetupKind, values: SetupValues): Configuration {
  const stored = findSetup(current, "web");
  return applySetup(current, parseSetup(kind, values, stored && readSetup(stored))).configuration;
}

const create = (kind: SetupKind) => run(EMPTY_CONFIGURATION, kind, { ...COMMON, ...OPTIONS[kind] });

function edit(configuration: Configuration, change: (text: string) => string): Configuration {
  const text = crmStatements(configuration, {}).map(({ lines }) => lines.join(" "));
  return readConfiguration(change(text.join("\n")).split("\n"), nodeIds);
}

for (const kind of SETUP_KINDS) {
  test(`${kind}: the printed entry creates the same objects`, () => {
    const original = create(kind);
    const parsed = parseFileConfiguration(printSetups(listSetups(original)), "quorate.yaml", { nodeIds });
    assert.ok("configuration" in parsed);
    assert.deepEqual(parsed.configuration.resources, original.resources);
    assert.deepEqual(parsed.configuration.constraints, original.constraints);
  });

  test(`${kind}: a second run changes only what it names, whatever the descriptions, ids and edits`, () => {
    const edited = edit(create(kind), (text) =>
      text.replace("expect=ok", 'expect="all ok"').replace("nic=eth1", "nic=eth2"),
    );
    for (const description of ["Our shop", ...SETUP_KINDS.map((each) => `created by crm setup ${each}`)]) {
      const before = mapResources(renameObject(edited, "web-vip", "front"), (each) => ({ ...each, description }));
      const changes = (values: SetupValues) => diffConfigurations(before, run(before, kind, values)).join("\n");
      assert.equal(changes({}), "");
      assert.match(changes({ prefer: ["lb2"] }), /^~ constraint web-prefer: .* on lb2$/);
      assert.match(changes({ prefer: [] }), /^- constraint web-prefer: .*$/);
      assert.deepEqual(removeSetup(before, "web").resources, []);
    }
  });

  test(`${kind}: resources that only a description marks are refused`, () => {
    const earlier = mapResources(create(kind), (each) => ({
      ...each,
      description: `created by crm setup ${kind}`,
      meta: changeOptions(each.meta, { set: {}, remove: [SETUP_META] }),
    }));
    assert.deepEqual(listSetups(earlier), []);
    assert.throws(() => run(earlier, kind, { ...COMMON, ...OPTIONS[kind] }), /lacks the meta-attribute crm-setup/);
  });
}

test("the primary's check keeps its settings when the other checks are removed", () => {
  const checks = listChecks(run(create("address"), "address", { check: [] }));
  assert.deepEqual(
    checks.map(({ params }) => params),
    [{ target: "tcp://[::1]:80", passes_on: "one", interval: "1s", fall: "3", strict: "true" }],
  );
});

test("a mark that was lost or copied stops the command", () => {
  const lost = edit(create("address"), (text) => text.replace(/(primitive web-vip .*) crm-setup=\S+/, "$1"));
  assert.throws(() => removeSetup(lost, "web"), /web-vip is not part of web/);
  const copy = "primitive copy ocf:quorate:vip params ip=198.18.0.9 meta crm-setup=address:web";
  assert.throws(
    () =>
      run(
        edit(create("address"), (text) => `${text}\n${copy}`),
        "address",
        {},
      ),
    /copy is marked/,
  );
});
