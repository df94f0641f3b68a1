// Tags: safety
import assert from "node:assert/strict";
import { chmodSync, existsSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { AgentUnderTest } from "../../unit/resource-agents/agent-under-test.js";

test("a server gets a trusted environment file, and none of the resource's parameters", async (context) => {
  const agent = new AgentUnderTest("httpd");
  context.after(() => agent.dispose());
  const at = (name: string) => join(agent.directory, name);
  const params = { binary: at("server"), conf: at("conf"), envfile: at("envvars") };
  writeFileSync(params.binary, `#!/bin/sh\ncase "$*" in *start) env >${at("seen")}; exit 1; esac\n`, { mode: 0o755 });
  writeFileSync(params.conf, "ServerName test\n");
  writeFileSync(params.envfile, `export COLOUR=blue; touch ${at("loaded")}\n`);

  chmodSync(params.envfile, 0o666);
  assert.match((await agent.run("start", params)).stderr, /envvars would run as root/);
  assert.ok(!existsSync(at("loaded")));

  chmodSync(params.envfile, 0o644);
  await agent.run("start", params);
  assert.match(readFileSync(at("seen"), "utf8"), /COLOUR=blue/);
  assert.doesNotMatch(readFileSync(at("seen"), "utf8"), /OCF_RESKEY/);
});
