/** A server that its agent has started must not go on running while the agent reports it as stopped. */
import assert from "node:assert/strict";
import { rmSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { AgentUnderTest, alive, missing, type Params } from "../../unit/resource-agents/agent-under-test.js";

function prepare(context: TestContext, type: string) {
  const agent = new AgentUnderTest(type);
  context.after(() => agent.dispose());
  const write = (name: string, text: string) => {
    writeFileSync(join(agent.directory, name), text, { mode: 0o755 });
    return join(agent.directory, name);
  };
  return { agent, write, pidfile: join(agent.directory, "pid") };
}

async function assertManaged(agent: AgentUnderTest, params: Params, afterStart?: () => void): Promise<void> {
  const { rc, stderr } = await agent.run("start", params);
  assert.equal(rc, 0, stderr);
  const pid = agent.watchedPid();
  afterStart?.();
  assert.equal((await agent.run("monitor", { ...params, CRM_meta_interval: "0" })).rc, 0);
  assert.deepEqual([(await agent.run("stop", params)).rc, alive(pid)], [0, false]);
}

test("HAProxy is found behind a wrapper script, and without its pid file", { skip: missing("haproxy") }, (context) => {
  const { agent, write, pidfile } = prepare(context, "haproxy");
  const conf = write("conf", `global\n maxconn 10\nfrontend web\n timeout client 1s\n bind ${agent.directory}/sock\n`);
  const binary = write("wrapper", '#!/bin/sh\nexec haproxy "$@"\n');
  return assertManaged(agent, { conf, binary, pidfile }, () => rmSync(pidfile));
});

for (const place of ["no file", "an included file"])
  test(`nginx writes the parameter's pid file if ${place} names it`, { skip: missing("nginx") }, (context) => {
    const { agent, write, pidfile } = prepare(context, "nginx");
    const included = write("included", place === "no file" ? "" : `pid ${pidfile};\n`);
    const conf = write("conf", `include ${included};\nerror_log ${agent.directory}/log;\nevents {}\n`);
    return assertManaged(agent, { conf, pidfile });
  });
