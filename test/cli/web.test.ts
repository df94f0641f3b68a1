/** Scrapes a `quorate-web` process, with and without a daemon. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { freePort } from "../unit/daemon/loopback.js";
import { clusterState, member, running, VIP } from "../unit/status/cluster-states.js";
import { cannedDaemon } from "./support/canned-daemon.js";

const LAUNCHER = join(process.env.QUORATE_ROOT ?? process.cwd(), "bin/quorate-web.js");

function startExporter(context: TestContext, socket: string, ...argv: readonly string[]) {
  const env = { ...process.env, QUORATE_SOCKET: socket };
  const child = spawn(process.execPath, [LAUNCHER, ...argv], { env, stdio: ["ignore", "ignore", "pipe"] });
  context.after(() => child.kill("SIGKILL"));
  return child;
}

test("every object has a series, and quorate_up is 0 once the daemon is gone", async (context) => {
  const departedNode = { ...member([]), state: "left" as const };
  const serverAttributes = { "servers-up.haproxy.app": "2", "servers-down.haproxy.app": "1" };
  const daemon = await cannedDaemon(
    clusterState({ nodes: { lb2: member(running(VIP), { attributes: serverAttributes }), lb3: departedNode } }),
  );
  context.after(() => daemon.close());
  const port = await freePort();
  const child = startExporter(context, daemon.socket, "--listen", String(port));
  await once(child.stderr, "data");
  const fetchText = async (path: string) => (await fetch(`http://127.0.0.1:${port}${path}`)).text();
  const metrics = await fetchText("/metrics");
  for (const line of [
    "quorate_up 1",
    "quorate_health 2",
    'quorate_info{cluster="web",node="lb1",version="0.1.0"} 1',
    'quorate_votes{kind="needed"} 2',
    'quorate_node{node="lb1",state="online"} 1',
    'quorate_node{node="lb3",state="online"} 0',
    'quorate_node{node="lb3",state="unclean"} 0',
    'quorate_resource_active{resource="vip",node="lb1"} 1',
    'quorate_resource_active{resource="vip",node="lb3"} 0',
    'quorate_resource_promoted{resource="vip",node="lb1"} 0',
    'quorate_resource_banned{resource="api",node="lb2"} 0',
    'quorate_fencing_actions{node="lb3",state="failed"} 0',
    'quorate_resource_fail_count{resource="vip",node="lb3"} 0',
    'quorate_backend_servers{node="lb2",backend="haproxy.app",state="down"} 1',
    'quorate_backend_servers{node="lb3",backend="haproxy.app",state="up"} 0',
  ]) {
    assert.ok(metrics.includes(`\n${line}\n`), `${line} is not in\n${metrics}`);
  }
  assert.match(await fetchText("/"), /metrics are at \/metrics/);
  await daemon.close();
  const errorOutput = once(child.stderr, "data");
  const seriesWithoutDaemon = (await fetchText("/metrics"))
    .split("\n")
    .filter((line) => line !== "" && !line.startsWith("#"));
  assert.deepEqual(seriesWithoutDaemon, ["quorate_up 0"]);
  assert.match(String((await errorOutput)[0]), /^quorate-web: cannot connect to quorated at /);
  child.kill("SIGTERM");
  assert.deepEqual(await once(child, "close"), [0, null]);
});

test("an invalid listen address is a usage error", async (context) => {
  const child = startExporter(context, "/nonexistent.sock", "--listen", "lb1:http");
  const [message] = await once(child.stderr, "data");
  assert.equal(
    String(message),
    "quorate-web: invalid listen address 'lb1:http': use [ADDRESS:]PORT, such as 127.0.0.1:9665\n",
  );
  assert.deepEqual(await once(child, "close"), [64, null]);
});
