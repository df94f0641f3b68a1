import assert from "node:assert/strict";
import { test } from "node:test";
import { importCorosync } from "../../../../src/formats/corosync/corosync-conf.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";

const node = (id: number) => `name: lb${id};nodeid: ${id};ring0_addr: 198.18.0.${id};ring1_addr: 198.18.1.${id}`;

/** Semicolons stand for line breaks. `differences` are the subjects of the notes that need consent. */
function convert({ totem = "", quorum = "", nodes = [node(1), node(2)], more = "" }) {
  const nodelist = nodes.map((each) => `node {;${each};}`).join(";");
  const text = `totem {;${totem};};nodelist {;${nodelist};};quorum {;provider: corosync_votequorum;${quorum};};${more}`;
  const resolve = (name: string) => [`198.18.0.${name.at(-1)}`, `2001:db8::${name.at(-1)}`];
  const imported = importCorosync(text.replaceAll(";", "\n"), "corosync.conf", resolve);
  assert.deepEqual(imported.problems, []);
  const parsed = parseQuorateYaml(imported.text, "quorate.yaml");
  assert.ok(parsed.kind === "ok");
  const differences = imported.notes
    .filter(({ kind }) => kind !== "unneeded" && kind !== "ineffective")
    .map(({ subject }) => subject);
  return { ...parsed.config, differences };
}

test("the token is the one that corosync really uses", () => {
  const nodes = [1, 2, 3, 4].map(node);
  assert.deepEqual([convert({}).tokenMs, convert({}).differences], [3000, []]);
  assert.equal(convert({ nodes }).tokenMs, 4300);
  assert.equal(convert({ nodes, totem: "token: 1000;token_coefficient: 0" }).tokenMs, 1000);
  assert.deepEqual(convert({ totem: "token: 90000" }).differences, ["token"]);
});

test("the link with the highest priority comes first", () => {
  const { membership } = convert({ totem: "interface {;linknumber: 1;knet_link_priority: 2;}" });
  assert.deepEqual(membership.nodes.lb1?.addresses, ["198.18.1.1", "198.18.0.1"]);
});

test("host names are resolved according to ip_version, and name their nodes", () => {
  const nodes = [1, 2].map((id) => `nodeid: ${id};ring0_addr: lb${id}`);
  assert.deepEqual(convert({ nodes }).membership.nodes.lb2?.addresses, ["2001:db8::2"]);
  assert.deepEqual(convert({ nodes, totem: "ip_version: ipv4-6" }).membership.nodes.lb2?.addresses, ["198.18.0.2"]);
});

test("settings that change the behaviour are differences, unless they have a harmless value", () => {
  const device = (body: string) => ({ quorum: `device {;model: net;${body};net {;host: 198.18.0.9;};}` });
  const host = "host: 198.18.0.9";
  for (const [file, expected] of [
    [{ nodes: ["nodeid: 1;ring0_addr: 198.18.0.1"] }, ["node"]],
    [{ nodes: ["name: lb1;ring0_addr: 198.18.0.1"] }, ["node"]],
    [{ totem: "link_mode: rr" }, ["link_mode"]],
    [{ totem: "interface {;knet_transport: sctp;}" }, ["knet_transport"]],
    [{ totem: "interface {;mcastport: 6000;};interface {;linknumber: 1;mcastport: 6002;}" }, ["mcastport"]],
    [{ totem: "heartbeat_failures_allowed: 0;interface {;knet_transport: udp;}", quorum: "allow_downscale: 0" }, []],
    [
      { totem: "heartbeat_failures_allowed: 3", quorum: "allow_downscale: 1" },
      ["heartbeat_failures_allowed", "allow_downscale"],
    ],
    [{ totem: "interfaces {;}" }, ["interfaces"]],
    [{ more: "resources {;watchdog_device: /dev/watchdog;};nozzle {;}" }, ["watchdog_device", "nozzle"]],
    [device("votes: 1"), [host]],
    [device("votes: 2;heuristics {;mode: on;exec_ping: /bin/true;}"), ["mode", host, "votes"]],
  ] satisfies [Parameters<typeof convert>[0], string[]][])
    assert.deepEqual(convert(file).differences, expected, JSON.stringify(file));
});

test("quorum options that corosync tolerates in conflict are left out, not refused", () => {
  const three = [1, 2, 3].map(node);
  const weighted = [`${node(1)};quorum_votes: 2`, node(2)];
  for (const [file, equivalent, differences] of [
    [{ quorum: "two_node: 1;auto_tie_breaker: 1" }, "auto_tie_breaker: 1;wait_for_all: 1", []],
    [{ quorum: "two_node: 1;auto_tie_breaker: 1;wait_for_all: 0" }, "auto_tie_breaker: 1", []],
    [{ quorum: "two_node: 1;last_man_standing: 1" }, "two_node: 1", []],
    [{ quorum: "auto_tie_breaker_node: highest" }, "", []],
    [{ quorum: "last_man_standing: 1", nodes: weighted }, "", []],
    [{ quorum: "two_node: 1;expected_votes: 2", nodes: three }, "wait_for_all: 1", ["two_node", "expected_votes"]],
    [{ quorum: "two_node: 1;expected_votes: 3" }, "two_node: 1", ["expected_votes"]],
    [{ quorum: "expected_votes: 1" }, "", ["expected_votes"]],
  ] satisfies [Parameters<typeof convert>[0], string, string[]][]) {
    const imported = convert(file);
    assert.deepEqual(imported.membership, convert({ ...file, quorum: equivalent }).membership, file.quorum);
    assert.deepEqual(imported.differences, differences, file.quorum);
  }
});
