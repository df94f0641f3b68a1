import assert from "node:assert/strict";
import { test } from "node:test";
import type { FenceAgentReport } from "../../../../src/core/cib/health/fence-agents.js";
import { fenceDevices } from "../../../../src/core/resources/fencing/device.js";
import type { ConfigurationResult } from "../../../../src/formats/common/configuration-result.js";
import { formatProblem } from "../../../../src/formats/common/problem.js";
import { parsePassword } from "../../../../src/formats/common/token-file.js";
import { listFenceAgents } from "../../../../src/formats/node-config/fence-entries.js";
import { parseFileConfiguration } from "../../../../src/formats/node-config/file-configuration.js";

const PROFILE = { replacements: {}, actions: ["off", "status"], onTarget: [], unfences: false };
const AGENTS: readonly FenceAgentReport[] = [
  { agent: "fence_ipmilan", profile: { ...PROFILE, parameters: ["ip", "plug", "port_as_ip", "password"] } },
  { agent: "fence_pve", profile: { ...PROFILE, parameters: ["ip", "plug", "password"] } },
  { agent: "fence_sbd", profile: { ...PROFILE, parameters: ["devices", "plug"] } },
  { agent: "fence_gone", problem: "it is not installed" },
];

function parse(...entries: readonly string[]): ConfigurationResult {
  const text = ["cluster: web", "fence:", ...entries.map((entry) => `  - { ${entry} }`)].join("\n");
  const fenceAgents = AGENTS.filter(({ agent }) => listFenceAgents(text).includes(agent));
  return parseFileConfiguration(text, "q.yaml", { nodeIds: { lb1: 1, lb2: 2 }, fenceAgents });
}

test("the entries declare devices, and name the files with their passwords", () => {
  const result = parse(
    "agent: fence_ipmilan, password-file: /etc/bmc, nodes: { lb1: 198.18.0.101, lb2: 198.18.0.102 }",
    "agent: fence_sbd, params: { devices: /dev/sbd }",
  );
  assert.ok(result.kind === "ok");
  assert.deepEqual(Object.fromEntries(fenceDevices(result.configuration).map(({ id, params }) => [id, params])), {
    "fence-lb1": { ip: "198.18.0.101", password: "lrm://", pcmk_host_list: "lb1" },
    "fence-lb2": { ip: "198.18.0.102", password: "lrm://", pcmk_host_list: "lb2" },
    "fence-sbd": { devices: "/dev/sbd", pcmk_host_list: "lb1 lb2" },
  });
  const files = result.tokenFiles?.map(({ path, resources, passwordParameter }) => [
    path,
    resources,
    passwordParameter,
  ]);
  assert.deepEqual(files, [["/etc/bmc", ["fence-lb1", "fence-lb2"], "password"]]);
});

test("a mistake is reported at its entry", () => {
  const mistakes: readonly (readonly [string, RegExp])[] = [
    ["agent: fence_gone", /metadata of fence_gone: it is not installed/],
    ["agent: reboot", /must be the name of a fence agent/],
    ["agent: fence_ipmilan", /give each node the address of its BMC/],
    ["agent: fence_ipmilan, nodes: [lb1=198.18.0.1]", /write a mapping/],
    ["agent: fence_ipmilan, nodes: { lb3: 198.18.0.1 }", /lb3 is not a node/],
    ["agent: fence_ipmilan, params: { password: x }", /password must not be a parameter/],
    ["agent: fence_ipmilan, password-file: bmc", /an absolute path/],
    ["agent: fence_ipmilan, password_file: /bmc", /did you mean "password-file"/],
    ["agent: fence_pve", /needs each machine's id/],
    ["agent: fence_sbd, name: other, password-file: /bmc", /takes no password/],
    ["agent: fence_sbd", /fence-sbd is already in use/],
  ];
  for (const [entry, expected] of mistakes) {
    const result = parse("agent: fence_sbd", entry);
    const text = result.kind === "problems" ? result.problems.map(formatProblem).join("\n") : "accepted";
    assert.match(text, /^q\.yaml:4:/, entry);
    assert.match(text, expected);
  }
});

test("a password file has one line, whichever editor has saved it", () => {
  for (const text of [" pä ss", " pä ss\n\n", " pä ss\r\n"]) assert.equal(parsePassword(text), " pä ss");
  for (const text of ["", "\n", "one\ntwo\n", "p\0w\0", "p\uFFFDss"]) assert.equal(parsePassword(text), undefined);
});
