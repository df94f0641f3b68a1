/** The limits on the replies that monitors read, and how the replies are judged. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { once } from "node:events";
import { chmodSync } from "node:fs";
import { type AddressInfo, createServer, type ListenOptions, type Socket } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { setImmediate as yieldToEvents } from "node:timers/promises";
import { isRealRoot } from "../../../../lab/common/debian-package.js";
import { AgentCall } from "../../../../src/agents/builtin/agent.js";
import { AttemptLimit } from "../../../../src/agents/builtin/attempt-limit.js";
import { pingChecker } from "../../../../src/agents/builtin/checks/network-checkers.js";
import { httpGet, openConnection } from "../../../../src/agents/builtin/http-client.js";
import { Bird } from "../../../../src/agents/builtin/routed-vip/bird.js";
import { checkHealth } from "../../../../src/agents/builtin/servers/health.js";
import { querySocket, requestUrl } from "../../../../src/agents/builtin/servers/requests.js";
import type { Inspection } from "../../../../src/agents/builtin/servers/server.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";

const { signal } = new AbortController();

/** Also turns off the clients' time limits, so that only the size can end an endless reply. */
async function serve(context: TestContext, where: ListenOptions, answer: (socket: Socket) => void) {
  holdTimeout(context, 2000);
  context.mock.method(globalThis, "setInterval", () => undefined);
  const server = createServer({ allowHalfOpen: true }, (socket) =>
    answer(socket.on("error", () => undefined).resume()),
  );
  await once(server.listen(where), "listening");
  context.after(() => void server.close());
  return server;
}

function callIn(context: TestContext): AgentCall {
  return new AgentCall("nginx", "monitor", { HA_RSCTMP: temporaryDirectory(context) }, signal);
}

function flood(socket: Socket): void {
  socket.write("x".repeat(65536), (error) => error || flood(socket));
}

function birdAt(socket: string): Bird {
  const call = { action: "monitor", signal, remainingMs: 60_000, trace: () => undefined };
  return new Bird(call as unknown as AgentCall, { socket, protocols: [] });
}

test("an endless reply on HAProxy's or BIRD's socket is cut off", async (context) => {
  const path = join(temporaryDirectory(context), "socket");
  await serve(context, { path }, flood);
  assert.deepEqual(await querySocket(path, "show stat", signal), { kind: "too-large" });
  await assert.rejects(birdAt(path).sessionsFor("198.18.0.1"), /larger than 4 MiB/);
});

test("a proxy that serves an endless page has answered", async (context) => {
  const server = await serve(context, { host: "127.0.0.1", port: 0 }, (socket) =>
    socket.write("HTTP/1.1 200 OK\r\n\r\n", () => flood(socket)),
  );
  const url = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  assert.equal(await requestUrl(url, callIn(context)), 200);
  server.close();
  assert.equal(await requestUrl(url, callIn(context)), "refused");
});

test("a server may answer before it has the request, also on a connection that is established already", async (context) => {
  const server = await serve(context, { host: "127.0.0.1", port: 0 }, (socket) => socket.end("HTTP/1.0 204 OK\n\n"));
  const { port } = server.address() as AddressInfo;
  assert.equal(await requestUrl(`127.0.0.1:${port}`, callIn(context)), 204);
  const limit = new AttemptLimit();
  context.after(() => limit.end());
  const connection = await openConnection("127.0.0.1", port, limit);
  const reply = await httpGet({ url: new URL("http://site/"), headers: {}, connection }, limit);
  assert.deepEqual(reply, { kind: "complete", status: 204, body: Buffer.alloc(0) });
});

test("BIRD's reply may arrive byte by byte", async (context) => {
  const path = join(temporaryDirectory(context), "socket");
  const channel = "   Channel ipv4\n     State: UP\n";
  const protocols = `1002-lo Direct\n${channel}1002-up BGP\n   Neighbor address: 198.18.0.9\n${channel}0000 \n`;
  const sessions = "1020-bfd1:\n 198.18.0.9   eth0   Up   12:00:00\n0000 \n";
  await serve(context, { path }, (socket) => {
    socket.write("0001 BIRD 2.0 ready.\n");
    socket.once("data", async (command) => {
      for (const character of command.includes("bfd") ? sessions : protocols) {
        socket.write(character);
        await yieldToEvents();
      }
      socket.end();
    });
  });
  const bird = birdAt(path);
  await bird.checkBfd("198.18.0.1");
  assert.deepEqual([...bird.warnings], []);
});

test("BIRD cannot cause an unlimited number of queries", async (context) => {
  const path = join(temporaryDirectory(context), "socket");
  const channel = "   Channel ipv4\n     State: UP\n";
  const session = `1002-up BGP\n   Neighbor address: 198.18.0.9\n${channel}`;
  await serve(context, { path }, (socket) => {
    socket.write("0001 BIRD 2.0 ready.\n");
    socket.once("data", () => socket.end(`1002-lo Direct\n${channel}${session.repeat(257)}0000 \n`));
  });
  await assert.rejects(birdAt(path).sessionsFor("198.18.0.1"), /more than 256 BGP protocols/);
});

test("an ordinary user cannot answer for BIRD", { skip: !isRealRoot() && "needs root" }, async (context) => {
  const directory = temporaryDirectory(context);
  chmodSync(directory, 0o777);
  const path = join(directory, "socket");
  const script = `process.setuid(12345);
    net.createServer((socket) => socket.end("0001 BIRD 2.0 ready.\\n")).listen(process.argv[1], console.log)`;
  const impostor = spawn(process.execPath, ["-e", script, path]);
  context.after(() => impostor.kill());
  await once(impostor.stdout, "data");
  holdTimeout(context, 2000);
  await assert.rejects(birdAt(path).sessionsFor("198.18.0.1"), /uid 12345 listens/);
});

test("an error status fails a server only at level 20, and never if its backends are at fault", async (context) => {
  const server = await serve(context, { host: "127.0.0.1", port: 0 }, (socket) =>
    socket.once("data", (request) =>
      socket.end(`HTTP/1.1 ${/\d+/.exec(String(request))} X\r\nContent-Length: 0\r\n\r\n`),
    ),
  );
  const cases = [
    [10, 500, false, "healthy"],
    [20, 399, false, "healthy"],
    [20, 400, false, "failed"],
    [20, 429, false, "degraded"],
    [20, 500, true, "degraded"],
    [20, 502, false, "degraded"],
    [20, 503, false, "degraded"],
    [20, 504, false, "degraded"],
  ] as const;
  for (const [level, status, hasBackends, expected] of cases) {
    const settings = { url: `127.0.0.1:${(server.address() as AddressInfo).port}/${status}` };
    const kind = { hasBackends: () => hasBackends };
    const inspection = { kind, call: callIn(context), settings, level, main: {}, configuration: "text", warnings: [] };
    const health = checkHealth(inspection as unknown as Inspection);
    await (expected === "failed" ? assert.rejects(health, /returned status/) : health);
    assert.equal(inspection.warnings.length > 0, expected === "degraded", `status ${status} at level ${level}`);
  }
});

test("a ping check needs replies from the required number of hosts", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async () => {
  const context = { timeoutMs: 60_000, environment: {}, changed: () => undefined };
  for (const required of [1, 2, 3]) {
    const checker = pingChecker({ kind: "ping", hosts: ["127.0.0.1", "127.0.0.2"], attempts: 1, required }, context);
    const { hasPassed, answers } = await checker.attempt(new AttemptLimit());
    assert.deepEqual({ hasPassed, answers }, { hasPassed: required <= 2, answers: 2 });
  }
});
