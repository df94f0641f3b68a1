import assert from "node:assert/strict";
import { test } from "node:test";
import { matchNodes, parseNodeMap, planRestore } from "../../../../../src/cli/crm/backup/restore-plan.js";
import { type MembershipConfig, nodeIdsByName } from "../../../../../src/core/cib/membership/membership-config.js";
import { readQuorumOptions } from "../../../../../src/core/cib/options/quorum-options.js";
import { NO_REVISION } from "../../../../../src/core/cib/revisions/history.js";
import { applyMembershipEdits } from "../../../../../src/core/cluster/quorum/membership-edits.js";
import { fenceDevices } from "../../../../../src/core/resources/fencing/device.js";
import { parseCrmText, printCrmText } from "../../../../../src/formats/crm/parser.js";

const CONFIGURATION = `
node 1: lb1 attributes standby=on
primitive power stonith:fence_lab params pcmk_host_list="lb1 lb2" pcmk_host_map="lb1:lb1;lb2:7"
primitive db ocf:quorate:Dummy params peer="198.18.0.2:5432"
location cli-ban-db-on-lb1 db -inf: lb1
location near db rule 5: #uname eq lb2
fencing_topology lb1: power
role operator write node:lb1`;

function membership(names: string, subnet: number, options = {}): MembershipConfig {
  const nodes = Object.fromEntries(
    names
      .split(" ")
      .map((name, index) => [name, { id: index + 1, addresses: [`198.18.${subnet}.${index + 1}`], votes: 1 }]),
  );
  return { nodes, quorum: readQuorumOptions(options, nodes).options };
}

function plan(
  saved: MembershipConfig,
  target: MembershipConfig,
  nodes: string[] = [],
  keepFencing = false,
  text = CONFIGURATION,
) {
  const parsed = parseCrmText(text, "test", { nodeIds: nodeIdsByName(saved) });
  assert.ok(parsed.kind === "ok", JSON.stringify(parsed));
  const revision = { ...NO_REVISION, configuration: parsed.configuration, membership: saved };
  const backup = { created: 0, version: "", node: "", cluster: "web", keyId: "", nodeConfig: "", revision };
  const result = planRestore({ ...backup, contents: {} }, target, {
    nodes: parseNodeMap(nodes, saved),
    keepFencing,
    stopped: false,
  });
  return {
    ...result,
    text: printCrmText(result.configuration, nodeIdsByName(target)),
    notes: result.warnings.join("\n"),
  };
}

const SAVED = membership("lb1 lb2", 0);

test("nodes are matched as specified, then by name, then in order", () => {
  const saved = membership("a b c", 0);
  const match = (names: string, ...args: string[]) =>
    Object.fromEntries(matchNodes(saved, membership(names, 1), parseNodeMap(args, saved)));
  assert.deepEqual(match("x a y"), { a: "a", b: "x", c: "y" });
  assert.deepEqual(match("x a y", "c=a"), { a: "x", b: "y", c: "a" });
  assert.deepEqual(match("x", "a=later", "b="), { b: "", c: "x" });
  for (const args of [["a"], ["d=x"], ["a=x", "b=x"], ["a=x", "a=y"], ["a=", "b=", "c="]])
    assert.throws(() => parseNodeMap(args, saved), /node/);
});

test("references follow the nodes, even if they swap names", () => {
  const { text } = plan(SAVED, membership("lb1 lb2", 1), ["lb1=lb2", "lb2=lb1"]);
  assert.match(text, /lb2 \\\n\tattributes standby=on/);
  assert.match(text, /pcmk_host_list="lb2 lb1" pcmk_host_map="lb2:lb1;lb1:7"/);
  assert.match(text, /location cli-ban-db-on-lb2 db -inf: lb2/);
  assert.match(text, /#uname eq lb1/);
  assert.match(text, /lb2: power/);
  assert.match(text, /write node:lb2/);
});

test("fence devices are disabled, and parameters that mention old machines are reported", () => {
  const { configuration, notes } = plan(SAVED, membership("x y", 1));
  assert.deepEqual(fenceDevices(configuration), []);
  assert.match(notes, /crm resource start power/);
  assert.match(notes, /peer of db still mentions 198.18.0.2/);
  assert.equal(fenceDevices(plan(SAVED, SAVED, [], true).configuration).length, 1);
});

test("a fence device is disabled even if all its meta attributes depend on rules", () => {
  const text = "primitive power stonith:fence_lab meta rule #uname eq lb1 priority=1";
  assert.deepEqual(fenceDevices(plan(SAVED, membership("x y", 1), [], false, text).configuration), []);
});

test("a node that the backup does not know is reported", () => {
  assert.match(plan(SAVED, membership("lb1 lb2 lb3", 0), [], true).notes, /lb3 is not in the backup.*fence device/);
  assert.doesNotMatch(plan(SAVED, membership("x y", 1)).notes, /not in the backup/);
});

test("a dropped node loses its references, and the quorum options stay as they are", () => {
  const { text, notes, membershipEdits } = plan(SAVED, membership("x", 1), ["lb1="]);
  assert.doesNotMatch(text, /standby|cli-ban/);
  assert.match(notes, /dropped with lb1: location cli-ban-db-on-lb1/);
  assert.deepEqual(membershipEdits, []);
});

test("quorum options are restored, but the target keeps its own witness", () => {
  const saved = membership("lb1 lb2", 0, {
    witness: "198.18.0.9",
    witness_algorithm: "lms",
    witness_tie_breaker: "lb2",
  });
  const target = membership("x y", 1, { witness: "198.18.1.9" });
  const edited = applyMembershipEdits(target, plan(saved, target).membershipEdits);
  assert.deepEqual(edited.kind === "edited" && edited.config.quorum.witness, {
    address: "198.18.1.9",
    port: 5403,
    algorithm: "lms",
    tieBreaker: { kind: "nodes", nodes: ["y"] },
  });
  const { membershipEdits, notes } = plan(saved, membership("x y", 1, { two_node: "true" }));
  assert.deepEqual(membershipEdits, []);
  assert.match(notes, /init qdevice --qnetd-hostname 198.18.0.9 .* --qdevice-algo lms --qdevice-tie-breaker y/);
});
