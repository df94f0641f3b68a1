import assert from "node:assert/strict";
import { readdirSync, readlinkSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { AGENT_TOOLS } from "../../../../src/agents/agent-files.js";
import { AgentSbin } from "../../../../src/daemon/executor/agent-sbin.js";
import { temporaryDirectory } from "../temporary-directory.js";

test("HA_SBIN_DIR links to Quorate's tools and to /usr/sbin, and Quorate's take precedence", (context) => {
  const directory = join(temporaryDirectory(context), "sbin");
  new AgentSbin(directory).path();
  // A restarted daemon recreates the directory.
  const path = new AgentSbin(directory).path();
  const quorateTools = readdirSync(AGENT_TOOLS);
  assert.ok(quorateTools.includes("crm_attribute"));
  for (const name of quorateTools) assert.equal(readlinkSync(join(path, name)), join(AGENT_TOOLS, name));
  const systemPrograms = readdirSync("/usr/sbin").filter((name) => !quorateTools.includes(name));
  assert.ok(systemPrograms.length > 0);
  for (const name of systemPrograms) assert.equal(readlinkSync(join(path, name)), join("/usr/sbin", name));
});
