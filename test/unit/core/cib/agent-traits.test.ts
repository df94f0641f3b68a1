/** The table of agent traits agrees with the agents themselves. */
import assert from "node:assert/strict";
import { readdirSync } from "node:fs";
import { test } from "node:test";
import { builtInDescription } from "../../../../src/agents/builtin/descriptions.js";
import { AGENT_TRAITS, isStateless, traitsOf } from "../../../../src/core/cib/agent-traits.js";
import { type AgentName, formatAgent, parseAgent } from "../../../../src/core/cib/configuration.js";
import { HOST_PROXIES } from "../../../../src/core/protocol/host-tasks.js";

function agent(name: string): AgentName {
  return parseAgent(name) ?? assert.fail(name);
}

const BUILT_IN = readdirSync("resource-agents")
  .map((type) => agent(`ocf:quorate:${type}`))
  .filter(builtInDescription);

test("every built-in agent has a row, and no other agent of ours", () => {
  const rows = [...AGENT_TRAITS.keys()].filter((name) => name.startsWith("ocf:quorate:"));
  assert.deepEqual(rows.sort(), BUILT_IN.map(formatAgent).sort());
});

test("an agent of another provider or class gains no guarantee from its name", () => {
  for (const { type } of BUILT_IN) {
    for (const name of [`ocf:site:${type}`, `systemd:${type}`]) {
      const { requires, supportsHandover, drain } = traitsOf(agent(name));
      assert.equal(requires ?? supportsHandover ?? drain, undefined, name);
      assert.equal(isStateless(agent(name)), false, name);
    }
  }
});

test("copies of agents and the spellings of a unit share a role", () => {
  const roles = {
    "ocf:site:IPaddr2": "address",
    "systemd:vip": "application",
    "systemd:haproxy.service": "proxy",
    "lsb:apache2": "proxy",
    "ocf:pacemaker:ping": "observer",
    "stonith:nginx": "application",
  };
  for (const [name, role] of Object.entries(roles)) assert.equal(traitsOf(agent(name)).role, role, name);
});

test("every program that a takeover adopts as a proxy has an agent that drains", () => {
  for (const program of HOST_PROXIES) assert.equal(traitsOf(agent(`ocf:quorate:${program}`)).drain, "waits");
});
