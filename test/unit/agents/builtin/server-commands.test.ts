/** The signals and commands that the agents send to a running server. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { AgentCall } from "../../../../src/agents/builtin/agent.js";
import { Haproxy } from "../../../../src/agents/builtin/servers/haproxy/haproxy.js";
import { enforceStates, storeStates } from "../../../../src/agents/builtin/servers/haproxy/states.js";
import { HTTPD } from "../../../../src/agents/builtin/servers/httpd/httpd.js";
import { NGINX } from "../../../../src/agents/builtin/servers/nginx/nginx.js";
import { describeServer } from "../../../../src/agents/builtin/servers/server.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";
import { agentCall } from "./agent-call.js";

/** Prints the first signal, and exits without starting a worker. */
const SIGNAL_PRINTER = `for signal in HUP USR1 USR2 WINCH QUIT TERM; do trap "echo $signal; exit" $signal; done
echo ready
read line
echo none`;

for (const [kind, expected] of [
  [NGINX, "HUP"],
  [HTTPD, "USR1"],
] as const) {
  test(`${kind.description.type} is reloaded with SIG${expected}, and must then start a worker`, async (context) => {
    const directory = temporaryDirectory(context);
    const pidFile = join(directory, "pid");
    const main = spawn("/bin/sh", ["-c", SIGNAL_PRINTER]);
    context.after(() => main.kill("SIGKILL"));
    await once(main.stdout, "data");
    writeFileSync(pidFile, `${main.pid}\n`, { mode: 0o644 });
    const environment = { HA_RSCTMP: directory, OCF_RESKEY_binary: "/bin/sh", OCF_RESKEY_pidfile: pidFile };
    const timeout = new AbortController();
    const server = await describeServer(kind, new AgentCall("test", "reload", environment, timeout.signal));
    const received = once(main.stdout, "data").finally(() => timeout.abort());
    await assert.rejects(kind.reload(server, "", ""));
    main.stdin.end();
    assert.equal(String(await received).trim(), expected);
  });
}

/** The values of srv_admin_state. */
const ADMIN_FLAGS: Readonly<Record<string, number>> = { ready: 0, maint: 1, drain: 8 };
const HAPROXY_CFG = "backend app\n  server web 198.18.0.1:80 weight 10\n";

test("HAProxy gets the changes of server_states, and the configured values when an override ends", async (context) => {
  // A busy machine could miss the time limit of a reply.
  context.mock.timers.enable({ apis: ["setInterval"] });
  const environment = { HA_RSCTMP: temporaryDirectory(context) };
  const web = { state: "ready", weight: "10" };
  const commands: string[] = [];
  const replyTo = (line: string) => {
    const [, setting, value = ""] = /^@1 set server app\/web (\w+) (\w+)/.exec(line) ?? [];
    if (setting !== "state" && setting !== "weight")
      return `# be_name srv_name srv_op_state srv_admin_state srv_uweight srv_check_state\napp web 2 ${ADMIN_FLAGS[web.state]} ${web.weight} 6\n`;
    commands.push(`${setting} ${value}`);
    if (value === "99") return "Backend is using a static LB algorithm\n";
    web[setting] = value;
    return "\n";
  };
  const master = createServer((socket) => socket.once("data", (line) => socket.end(replyTo(String(line)))));
  context.after(() => master.close());
  await once(master.listen(agentCall("start", {}, environment).stateFile("sock")), "listening");
  const apply = async (states: string) => {
    const server = await describeServer(
      new Haproxy(),
      agentCall("reload-agent", { server_states: states }, environment),
    );
    storeStates(server);
    return enforceStates(server, HAPROXY_CFG);
  };

  for (const [states, expected] of [
    ["app/web=drain", ["state drain"]],
    ["app/web=drain", []],
    ["app/web=maint app/web=5", ["state maint", "weight 5"]],
    ["", ["weight 10", "state ready"]],
    ["app/web=0", ["weight 0"]],
    ["", ["weight 10"]],
  ] as const) {
    assert.equal((await apply(states)).problem, undefined, states);
    assert.deepEqual(commands.splice(0), expected, states);
  }

  web.state = "maint";
  await apply("app/other=drain");
  assert.deepEqual(commands, [], "a change by hand is left alone");

  const refused = await apply("app/web=99");
  assert.match(refused.problem ?? "", /did not accept .*weight 99/);
  assert.ok(refused.needsReload);
});
