import assert from "node:assert/strict";
import { test } from "node:test";
import { NODE_FILE, updateRecord } from "../../../../src/core/cib/applied-file/record.js";
import type { Configuration, Values } from "../../../../src/core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { NO_REVISION } from "../../../../src/core/cib/revisions/history.js";
import type { FileRecord } from "../../../../src/core/cib/revisions/revision.js";
import { describeFileDrift } from "../../../../src/core/cluster/joining/file-drift.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";
import { withMembership } from "../../../../src/formats/node-config/quorate-yaml-printer.js";

const PAIR = `cluster: dns
nodes:
  - { name: ns1, id: 1, address: 192.0.2.11 }
  - { name: ns2, id: 2, address: 192.0.2.12 }
`;
const SETUP = "setup:\n  - address: { vip: 192.0.2.53, check: dns://127.0.0.1/example.org, prefer: ns1 }\n";
const CONTEXT = { nodeIds: { ns1: 1, ns2: 2 } };

function read(text: string) {
  const settings = parseQuorateYaml(text, "q.yaml");
  const result = parseFileConfiguration(text, "q.yaml", CONTEXT);
  assert.ok(settings.kind === "ok" && result.kind === "ok");
  return {
    ...settings.config,
    path: "q.yaml",
    configuration: result.configuration,
    content: result.declared,
    modifiedAt: 1,
  };
}

test("the file's options override the defaults of a new cluster, and keep the others", () => {
  const { configuration } = read(`${PAIR}${SETUP}configuration: { rsc_defaults: { migration-threshold: 9 } }`);
  const defaults = effectiveValues(configuration.rscDefaults);
  assert.deepEqual([defaults["migration-threshold"], defaults["failure-timeout"]], ["9", "10min"]);
  assert.ok(configuration.resources.some(({ id }) => id === "address-vip"));
});

test("a pair has two_node unless the file rules it out, and printing preserves either", () => {
  const cases = [
    ["", true, true],
    ["quorum: { wait_for_all: false }", true, false],
    ["quorum: { two_node: false }", false, false],
    ["quorum: { witness: 192.0.2.13 }", false, false],
    ["quorum: { auto_tie_breaker: true }", false, false],
    ["configuration: { properties: { stonith-watchdog-timeout: 20s } }", false, false],
  ] as const;
  for (const [extra, twoNode, waitForAll] of cases) {
    const parsed = parseQuorateYaml(PAIR + extra, "q.yaml");
    assert.ok(parsed.kind === "ok");
    const { membership } = parsed.config;
    assert.deepEqual([membership.quorum.twoNode, membership.quorum.waitForAll], [twoNode, waitForAll], extra);
    assert.deepEqual(read(withMembership(PAIR + SETUP, membership)).membership, membership, extra);
  }
});

test("what the parser fills in is not declared", () => {
  const { declared } = updateRecord(NODE_FILE, undefined, read(PAIR + SETUP).content, 0);
  assert.ok(declared.includes("resources/address-check/params/target"));
  assert.doesNotMatch(declared.join(), /properties|rscDefaults|fall|stickiness/);
});

test("each problem has its position", () => {
  const cases = [
    [SETUP.replace("0.2.53", "0.2.530"), /^q.yaml:6:21: vip /],
    [SETUP.replace("check", "chek"), /^q.yaml:6:33: unknown key "chek".*did you mean "check"/],
    [SETUP.replace("address", "adress"), /^q.yaml:6:5: unknown key "adress"/],
    [SETUP.replace("ns1", "ns3"), /^q.yaml:6:77: prefer names "ns3"/],
    [`${SETUP}  - address: { vip: 192.0.2.54 }`, /^q.yaml:7:14: name "address" is already in use/],
    ["configuration:\n  constraints:\n    l: { location: web, node: ns1, score: 1 }", /^q.yaml:7:\d+: .*web/],
    ["", /^q.yaml:1:1: the file has neither/],
  ] as const;
  for (const [extra, expected] of cases) {
    const result = parseFileConfiguration(PAIR + extra, "q.yaml", CONTEXT);
    assert.match(result.kind === "problems" ? result.problems.map(formatProblem).join("\n") : "", expected);
  }
});

test("each difference from the cluster names its command", () => {
  const { membership, configuration, content } = read(PAIR + SETUP);
  const earlier = updateRecord(NODE_FILE, undefined, read(PAIR + SETUP.replace("0.2.53", "0.2.52")).content, 0);
  const applied = updateRecord(NODE_FILE, earlier, content, 0);
  const revision = { ...NO_REVISION, version: { epoch: 1, number: 1 }, configuration, applied };
  const drift = (from: string | RegExp, to: string) =>
    describeFileDrift(read((PAIR + SETUP).replace(from, to)), { name: "dns", membership, revisions: [revision] }) ?? "";
  assert.equal(drift("setup", "# A comment.\nsetup"), "");
  assert.match(drift("0.2.53", "0.2.54"), /in address-vip, and is newer.*`crm configure apply q.yaml`/);
  assert.match(drift("0.2.53", "0.2.52"), /is older than the applied file; replace it with that file$/);
  assert.match(drift(/.*ns2.*\n/, ""), /`crm cluster remove ns2`/);
  assert.match(drift("0.2.12", "0.2.22"), /`crm corosync set nodelist.node.1.ring0_addr 192.0.2.22`/);
  assert.match(drift("setup", "quorum: { wait_for_all: false }\nsetup"), /`crm cluster quorum set wait_for_all=false`/);
  assert.match(drift("id: 2", "id: 7"), /id cannot change/);
  assert.match(drift("cluster: dns", "cluster: web"), /restore `cluster: dns`/);
});

/** Returns the drift of an applied file after ns1 has got these attributes. */
function driftWithAttributes(file: ReturnType<typeof read>, applied: FileRecord, values?: Values) {
  const nodes: Configuration["nodes"] = values ? { ns1: { attributes: optionsOf(values) } } : {};
  const configuration = { ...file.configuration, nodes };
  const revision = { ...NO_REVISION, version: { epoch: 1, number: 1 }, configuration, applied };
  return describeFileDrift(file, { name: "dns", membership: file.membership, revisions: [revision] });
}

test("a standby does not repeat the comparison with the file", () => {
  const file = read(PAIR + SETUP);
  const applied = updateRecord(NODE_FILE, undefined, file.content, 0);
  let reads = 0;
  const content = {
    ...file.content,
    get configuration() {
      reads++;
      return file.content.configuration;
    },
  };
  const isCompared = (values?: Values) => {
    reads = 0;
    assert.equal(driftWithAttributes({ ...file, content }, applied, values), undefined);
    return reads > 0;
  };
  assert.deepEqual(
    [isCompared(), isCompared({ standby: "on" }), isCompared({ standby: "off" }), isCompared({ rack: "1" })],
    [true, false, false, true],
  );
});

test("the end of a standby that the file declares is a difference", () => {
  const file = read(`${PAIR}${SETUP}configuration: { nodes: { ns1: { attributes: { standby: "on" } } } }`);
  const applied = updateRecord(NODE_FILE, undefined, file.content, 0);
  assert.equal(driftWithAttributes(file, applied, { standby: "on" }), undefined);
  assert.match(driftWithAttributes(file, applied, { standby: "off" }) ?? "", /differs from the cluster in ns1/);
});

test("a file whose change was undone is to be corrected, not applied again", () => {
  const withAddress = (last: string) => read(PAIR + SETUP.replace("0.2.53", `0.2.${last}`));
  const revisionOf = ({ configuration, content }: ReturnType<typeof read>, number: number) => ({
    ...NO_REVISION,
    version: { epoch: 1, number },
    configuration,
    applied: updateRecord(NODE_FILE, undefined, content, 0),
  });
  const good = withAddress("53");
  const bad = withAddress("54");
  const first = revisionOf(good, 1);
  const revisions = [first, revisionOf(bad, 2), { ...revisionOf(good, 3), restores: first.version }];
  const cluster = { name: "dns", membership: good.membership, revisions };
  assert.match(describeFileDrift(bad, cluster) ?? "", /its change was undone; correct the file/);
  assert.match(describeFileDrift(withAddress("55"), cluster) ?? "", /is newer.*crm configure apply/);
});
