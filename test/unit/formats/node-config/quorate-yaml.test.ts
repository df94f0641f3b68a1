// Tags: sampled
import assert from "node:assert/strict";
import { describe, it } from "node:test";
import * as fc from "fast-check";
import { DEFAULT_QUORUM } from "../../../../src/core/cib/membership/membership-config.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parseQuorateYaml } from "../../../../src/formats/node-config/quorate-yaml.js";
import { sampled } from "../../../runner/sample.js";

const MINIMAL = `cluster: web
nodes:
  - { name: lb1, id: 1, address: 198.18.0.1 }
  - { name: lb2, id: 2, address: 198.18.0.2 }
`;

function config(text: string) {
  const result = parseQuorateYaml(text, "q.yaml");
  assert.ok(result.kind === "ok", JSON.stringify(result));
  return result.config;
}

function problems(text: string): string[] {
  const result = parseQuorateYaml(text, "q.yaml");
  assert.ok(result.kind === "problems", "expected parse errors");
  return result.problems.map(formatProblem);
}

describe("quorate.yaml", () => {
  it("needs only a cluster and its nodes; the rest has defaults", () => {
    assert.deepEqual(config(MINIMAL), {
      cluster: "web",
      keyFile: "/etc/quorate/key",
      tokenMs: 1000,
      port: 5405,
      linkMode: "passive",
      membership: {
        nodes: {
          lb1: { id: 1, addresses: ["198.18.0.1"], votes: 1 },
          lb2: { id: 2, addresses: ["198.18.0.2"], votes: 1 },
        },
        quorum: { ...DEFAULT_QUORUM, twoNode: true, waitForAll: true },
      },
      stateDir: "/var/lib/quorate",
      runDir: "/run/quorate",
      logLevel: "info",
    });
  });

  it("parses the optional settings", () => {
    const all = config(`${MINIMAL}node: lb2
key: /k
token: 1.5s
port: 6000
quorum: { expected_votes: 3, wait_for_all: yes }
state: /s
run: /r
log: debug
`);
    assert.equal(all.node, "lb2");
    assert.deepEqual([all.keyFile, all.stateDir, all.runDir, all.logLevel], ["/k", "/s", "/r", "debug"]);
    assert.deepEqual([all.tokenMs, all.port], [1500, 6000]);
    assert.deepEqual(all.membership.quorum, { ...DEFAULT_QUORUM, expectedVotes: 3, waitForAll: true });
  });

  it("parses the watchdog, with an optional timeout", () => {
    assert.equal(config(MINIMAL).watchdog, undefined);
    assert.deepEqual(config(`${MINIMAL}watchdog: { device: /dev/watchdog }`).watchdog, { device: "/dev/watchdog" });
    const both = config(`${MINIMAL}watchdog: { device: /dev/watchdog1, timeout: 15s }`).watchdog;
    assert.deepEqual(both, { device: "/dev/watchdog1", timeoutMs: 15_000 });
  });

  it("parses the reboot command", () => {
    assert.equal(config(MINIMAL).reboot, undefined);
    assert.equal(
      config(`${MINIMAL}reboot: systemctl reboot --force --force`).reboot,
      "systemctl reboot --force --force",
    );
  });

  it("accepts up to eight addresses per node", () => {
    const eight = (host: number) => Array.from({ length: 8 }, (_, link) => `198.18.${link}.${host}`);
    const all = config(`cluster: web
link_mode: active
nodes:
  - { name: lb1, id: 1, addresses: [${eight(1).join(", ")}] }
  - { name: lb2, id: 2, addresses: [${eight(2).join(", ")}] }
`);
    assert.equal(all.linkMode, "active");
    assert.deepEqual(all.membership.nodes.lb2?.addresses, eight(2));
  });

  it("lets two_node imply wait_for_all unless that is switched off", () => {
    assert.equal(config(`${MINIMAL}quorum: { two_node: true }`).membership.quorum.waitForAll, true);
    assert.equal(config(`${MINIMAL}quorum: { two_node: true, wait_for_all: no }`).membership.quorum.waitForAll, false);
  });

  it("reads votes, and every option of votequorum(5)", () => {
    const { membership } = config(`cluster: web
nodes:
  - { name: lb1, id: 1, address: 198.18.0.1, votes: 3 }
  - { name: lb2, id: 2, address: 198.18.0.2, votes: 0 }
quorum: { auto_tie_breaker: 1, auto_tie_breaker_node: [2, lb1] }
`);
    assert.deepEqual([membership.nodes.lb1?.votes, membership.nodes.lb2?.votes], [3, 0]);
    assert.deepEqual(membership.quorum.autoTieBreaker, { kind: "nodes", nodes: ["lb2", "lb1"] });
    const lms = config(`${MINIMAL}quorum: { last_man_standing: 1, last_man_standing_window: 20000 }`).membership.quorum;
    assert.deepEqual([lms.lastManStanding, lms.lastManStandingWindowMs], [true, 20_000]);
    const witnessed = config(`${MINIMAL}quorum: { witness: 198.18.0.9, witness_tie_breaker: lb2 }`).membership.quorum;
    assert.deepEqual(witnessed.witness, {
      address: "198.18.0.9",
      port: 5403,
      algorithm: "ffsplit",
      tieBreaker: { kind: "nodes", nodes: ["lb2"] },
    });
  });

  it("suggests the nearest key for an unknown one", () => {
    assert.deepEqual(problems(`${MINIMAL}tokne: 1s\n`), [
      'q.yaml:5:1: unknown key "tokne" in quorate.yaml (did you mean "token"?)',
    ]);
    assert.match(problems(`${MINIMAL}quorum: { twonode: 1 }`)[0] ?? "", /5:11: .*"twonode".*mean "two_node"/);
    assert.match(problems("cluster: a\nnodes: [{ nam: a, id: 1, address: ::1 }]").join(), /2:11: .*mean "name"/);
  });

  it("reports all errors in one run, sorted by position", () => {
    const found = problems(`cluster: 7
token: 10ms
port: 70000
nodes:
  - { name: a, id: 1, address: 198.18.0.256 }
  - { name: b, id: 0, address: fe80::1 }
node: c
log: verbose
state: here
`);
    assert.deepEqual(
      found.map((line) => line.split(":")[1]),
      ["1", "2", "3", "5", "6", "7", "8", "9"],
    );
  });

  it("rejects duplicate names, ids and addresses, comparing addresses in canonical form", () => {
    const found = problems(`cluster: a
nodes:
  - { name: a, id: 1, address: "::1" }
  - { name: a, id: 2, address: "::2" }
  - { name: b, id: 1, address: "::3" }
  - { name: c, id: 3, address: "0:0:0:0:0:0:0:1" }
`);
    assert.deepEqual(found, [
      "q.yaml:4:13: name a is already used on line 3",
      "q.yaml:5:20: id 1 is already used on line 3",
      "q.yaml:6:32: address 0:0:0:0:0:0:0:1 is already used on line 3",
    ]);
  });

  for (const [title, text, expected] of [
    ["an empty file", "", /1:1: the file is empty/],
    ["a file with only a comment", "# nothing\n", /1:1: .*/],
    ["a list at the top level", "- a\n- b\n", /1:1: quorate.yaml must be a mapping, but it is a list/],
    ["broken YAML", `${MINIMAL}quorum: { two_node: true\nport: 1`, /q.yaml:\d+:\d+: /],
    ["a duplicate key", `${MINIMAL}cluster: b\n`, /5:1: "cluster" is already defined on line 1/],
    ["a tag", "cluster: !secret x\n", /1:10: Unresolved tag/],
    ["two documents", `${MINIMAL}---\n${MINIMAL}`, /5:\d: a second document/],
    ["an undefined alias", "cluster: *x\n", /1:10: no anchor &x/],
    ["no cluster", "nodes: [{ name: a, id: 1, address: ::1 }]", /missing key "cluster" in quorate.yaml/],
    ["no nodes", "cluster: a\n", /missing key "nodes"/],
    ["an empty list of nodes", "cluster: a\nnodes: []\n", /2:8: nodes must not be empty/],
    [
      "a node without id",
      "cluster: a\nnodes: [{ name: a, address: ::1 }]",
      /2:9: missing key "id" in entry 1 of nodes/,
    ],
    ["a node that is not a mapping", "cluster: a\nnodes: [a]", /2:9: entry 1 of nodes must be a mapping/],
    ["a list instead of a value", `${MINIMAL}port: [1]`, /5:7: port must be a single value, but it is a list/],
    ["a missing value", `${MINIMAL}port:\n`, /5:\d+: port must be a single value, but it is empty/],
    [
      "a token in milliseconds without a unit",
      `${MINIMAL}token: 1000`,
      /token is "1000", .*without a unit means seconds/,
    ],
    ["an invalid duration", `${MINIMAL}token: fast`, /5:8: token is "fast"/],
    ["an invalid boolean", `${MINIMAL}quorum: { wait_for_all: maybe }`, /5:25: wait_for_all is "maybe"/],
    [
      "two_node with one node",
      "cluster: a\nnodes: [{ name: a, id: 1, address: ::1 }]\nquorum: { two_node: 1 }",
      /3:21/,
    ],
    [
      "expected_votes below the sum of the votes",
      `${MINIMAL}quorum: { expected_votes: 1 }`,
      /5:27: expected_votes is 1, but the 2 nodes/,
    ],
    ["three votes with two_node", `${MINIMAL}quorum: { expected_votes: 3, two_node: 1 }`, /5:27: .*must be 2/],
    [
      "a list for a single-valued option",
      `${MINIMAL}quorum: { two_node: [1] }`,
      /5:21: two_node must be a single value/,
    ],
    ["an unsupported option", `${MINIMAL}quorum: { allow_downscale: 1 }`, /5:28: allow_downscale is not supported: /],
    [
      "an unknown tie-breaker node",
      `${MINIMAL}quorum: { auto_tie_breaker: 1, auto_tie_breaker_node: lb3 }`,
      /5:55: auto_tie_breaker_node is "lb3", which is not a cluster node \(did you mean "lb1"\?\)/,
    ],
    [
      "a tie-breaker node without auto_tie_breaker",
      `${MINIMAL}quorum: { auto_tie_breaker_node: lowest }`,
      /5:34: auto_tie_breaker_node needs auto_tie_breaker: true/,
    ],
    [
      "a witness together with auto_tie_breaker",
      `${MINIMAL}quorum: { witness: 198.18.0.9, auto_tie_breaker: 1 }`,
      /5:50: auto_tie_breaker cannot be combined with a witness/,
    ],
    ["too many votes", "cluster: a\nnodes: [{ name: a, id: 1, address: ::1, votes: 1001 }]", /2:48: votes is "1001"/],
    ["an unknown local node", `${MINIMAL}node: lb`, /5:7: node is "lb", .*mean "lb1"/],
    ["a multicast address", "cluster: a\nnodes: [{ name: a, id: 1, address: 239.1.1.1 }]", /must be a unicast/],
    [
      "different numbers of addresses",
      "cluster: a\nnodes:\n- { name: a, id: 1, address: 198.18.0.1 }\n- { name: b, id: 2, addresses: [198.18.0.2, 198.18.1.2] }",
      /4:32: b has 2 addresses, but a has 1 address: every node needs one address per link/,
    ],
    [
      "a duplicate address on one node",
      "cluster: a\nnodes:\n- { name: a, id: 1, addresses: [::1, 0::1] }",
      /3:38: address 0::1 is already used on line 3/,
    ],
    [
      "two families on one link",
      "cluster: a\nnodes:\n- { name: a, id: 1, address: ::1 }\n- { name: b, id: 2, address: 198.18.0.2 }",
      /4:30: link 0 is IPv6 for a and IPv4 for b/,
    ],
    [
      "nine addresses",
      `cluster: a\nnodes: [{ name: a, id: 1, addresses: [${Array.from({ length: 9 }, (_, n) => `198.18.0.${n + 1}`)}] }]`,
      /2:38: addresses must have at most 8 entries/,
    ],
    [
      "no address at all",
      "cluster: a\nnodes: [{ name: a, id: 1, addresses: [] }]",
      /2:38: addresses must not be empty/,
    ],
    [
      "address and addresses",
      "cluster: a\nnodes: [{ name: a, id: 1, address: ::1, addresses: [::2] }]",
      /2:52: a node must have "address" or "addresses", not both/,
    ],
    ["a watchdog without a device", `${MINIMAL}watchdog: { timeout: 5s }`, /5:11: missing key "device" in watchdog/],
    [
      "a watchdog timeout below one second",
      `${MINIMAL}watchdog: { device: /dev/watchdog, timeout: 200ms }`,
      /5:45: timeout is "200ms", but must be a duration of at least 1s/,
    ],
    ["an unknown link mode", `${MINIMAL}link_mode: activ`, /5:12: link_mode is "activ", .*mean "active"/],
    ["the key __proto__", `${MINIMAL}__proto__: 1`, /5:1: unknown key "__proto__"/],
    [
      "a duplicate id beside another error",
      `${MINIMAL}  - { name: c, id: 1, address: 198.18.0.3, votes: x }`,
      /id 1 is already used.*\n.*votes is "x"/,
    ],
    ["a reserved name", "cluster: constructor\nnodes: [{ name: a, id: 1, address: ::1 }]", /1:10: cluster is/],
  ] as const) {
    it(`rejects ${title}`, () => assert.match(problems(text).join("\n"), expected));
  }

  it("limits alias expansion", () => {
    const bomb = ["a: &a [x,x,x,x,x,x,x,x,x]"];
    for (let i = 0; i < 12; i++) {
      const from = String.fromCharCode(97 + i);
      const to = String.fromCharCode(98 + i);
      bomb.push(`${to}: &${to} [${Array(9).fill(`*${from}`).join(",")}]`);
    }
    assert.match(problems(bomb.join("\n")).join("\n"), /expands to more than 200000 items/);
    assert.match(problems("cluster: &a [*a]").join("\n"), /nested more than 40 levels/);
  });

  it("limits nesting depth", () => {
    for (const piece of ["[", "- ", "{a: ", "? "]) {
      assert.ok(problems(piece.repeat(3000)).length > 0);
      assert.match(
        problems(piece.repeat(sampled(100_000))).join("\n"),
        /^q.yaml:1:\d+: the YAML is nested too deeply: the limit is 40 levels$/,
      );
    }
  });

  it("never throws, and gives every error a position", async () => {
    const edits = fc.array(fc.tuple(fc.nat(MINIMAL.length), fc.nat(8), fc.string({ maxLength: 4 })), { maxLength: 4 });
    const mutated = edits.map((list) =>
      list.reduce((text, [at, cut, put]) => text.slice(0, at) + put + text.slice(at + cut), MINIMAL),
    );
    const yamlish = fc.stringMatching(/^[a-c:\-[\]{}&*!|>'"#,?\n \t\0]*$/);
    await fc.assert(
      fc.property(fc.oneof(fc.string({ unit: "binary" }), yamlish, mutated), (text) => {
        const result = parseQuorateYaml(text, "f");
        if (result.kind === "ok") return;
        assert.ok(result.problems.length > 0);
        for (const { line, column } of result.problems) assert.ok(line >= 1 && column >= 1);
      }),
      { numRuns: sampled(300) },
    );
  });
});
