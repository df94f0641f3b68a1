// Tags: full
/** A call through the tool server must behave like the same tool in its own process. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, readFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { text } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { pino } from "pino";
import { AGENT_TOOLS } from "../../src/agents/agent-files.js";
import { ToolProcess } from "../../src/daemon/executor/tool-process.js";
import { holdTimeout } from "../hold-timeout.js";
import { eventually } from "../lab/support/eventually.js";
import { temporaryDirectory } from "../unit/daemon/temporary-directory.js";
import { clusterState } from "../unit/status/cluster-states.js";
import { cannedDaemon } from "./support/canned-daemon.js";

async function setUp(context: TestContext) {
  const daemon = await cannedDaemon(clusterState());
  const server = new ToolProcess(join(temporaryDirectory(context), "tools"), daemon.socket, pino({ level: "silent" }));
  context.after(() => Promise.all([server.close(), daemon.close()]));
  server.ensureListening();
  await eventually("the tool server listens", () => assert.ok(existsSync(server.path)));
  const call = async (environment: Readonly<Record<string, string>>, name: string, ...args: readonly string[]) => {
    // Any CIB_ variable makes a tool run in its own process.
    const { CIB_shadow_dir: _shadows, ...inherited } = process.env;
    const env = { ...inherited, QUORATE_SOCKET: daemon.socket, OCF_RESOURCE_INSTANCE: "db", ...environment };
    const requestCount = daemon.requests.length;
    const child = spawn(join(AGENT_TOOLS, name), args, { env, stdio: ["ignore", "pipe", "pipe"] });
    const [stdout, stderr, [code]] = await Promise.all([text(child.stdout), text(child.stderr), once(child, "close")]);
    return { stdout, stderr, code, asked: daemon.requests.slice(requestCount) };
  };
  return { helper: server, call };
}

const CALLS = [
  ["attrd_updater", "-n", "größe", "-U", "zwei Wörter\nund eine Zeile"],
  ["attrd_updater", "-n", "none", "-Q"],
  ["crm_master", "-l", "reboot", "-v", "5"],
  ["crm_attribute", "-N", "lb1", "-n", "pingd", "-G", "-d", ""],
  ["crm_failcount", "-G", "-q", "-r", "vip"],
  ["crm_node", "-n"],
  ["crm_node", "--nam"],
] as const;

test("the tool server gives the same results as a separate process", async (context) => {
  const { helper: server, call } = await setUp(context);
  for (const [name, ...args] of CALLS) {
    // The daemon's socket is unreachable, so only the tool server can answer.
    const result = await call({ QUORATE_TOOLS: server.path, QUORATE_SOCKET: "/nowhere" }, name, ...args);
    assert.deepEqual(result, await call({}, name, ...args), [name, ...args].join(" "));
  }
});

test("without a tool server, the tool runs in its own process", async (context) => {
  const { call } = await setUp(context);
  assert.equal((await call({ QUORATE_TOOLS: "/nowhere" }, "crm_node", "-n")).stdout, "lb1\n");
});

test("a tool server that cannot start is logged once and does not throw", () => {
  const logLines: string[] = [];
  const logger = pino({ level: "warn" }, { write: (line) => logLines.push(line) });
  const server = new ToolProcess("/dev/null/tools", "/nowhere", logger);
  server.ensureListening();
  server.ensureListening();
  assert.equal(logLines.length, 1);
  assert.match(logLines[0] ?? "", /unavailable.*ENOTDIR/);
});

test("the tool server survives malformed requests and killed callers", async (context) => {
  const { helper: server, call } = await setUp(context);
  const oversized = Buffer.alloc(2 ** 22, "x");
  const malformed = [
    "",
    "\0",
    "crm_node",
    "crm_node\0-3\0-n",
    "cibadmin\x001\0-Q",
    "crm_node\x001\0-n\0=\0\0",
    oversized,
  ];
  for (const bytes of malformed) {
    const caller = connect(server.path);
    const closed = new Promise((resolve) => caller.on("error", () => undefined).once("close", resolve));
    caller.end(bytes);
    caller.resume();
    await closed;
  }
  const killedCaller = connect(server.path);
  killedCaller.write("crm_node\x001\0-n");
  await once(killedCaller, "connect");
  killedCaller.destroy();
  const result = await call({ QUORATE_TOOLS: server.path, QUORATE_SOCKET: "/nowhere" }, "crm_node", "-n");
  assert.deepEqual([result.stdout, result.code], ["lb1\n", 0]);
});

test("an idle tool server finishes its calls and exits, and the next call starts another", async (context) => {
  const expire = holdTimeout(context, 60_000);
  const { helper: server, call } = await setUp(context);
  const environment = { QUORATE_TOOLS: server.path, QUORATE_SOCKET: "/nowhere" };
  const children = () => readFileSync(`/proc/self/task/${process.pid}/children`, "utf8").split(" ");
  const others = children();
  const slowCaller = connect(server.path);
  await once(slowCaller, "connect");
  await call(environment, "crm_node", "-n");
  const [first] = children().filter((pid) => !others.includes(pid));
  assert.ok(first);
  await expire();
  assert.equal((await call(environment, "crm_node", "-n")).stdout, "lb1\n");
  assert.match(await text(slowCaller.end("crm_node\x001\0-n")), /lb1/);
  await eventually("the first tool server has exited", () => assert.ok(!existsSync(`/proc/${first}`)));
});
