/** Who may answer a check that names no user, with real sockets of other users. */

import assert from "node:assert/strict";
import { once } from "node:events";
import { cpSync, readFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import type { AddressInfo, Server } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { PACKAGE_ROOT } from "../../../../src/agents/agent-files.js";
import { AgentCall } from "../../../../src/agents/builtin/agent.js";
import { checkHealth } from "../../../../src/agents/builtin/servers/health.js";
import type { Inspection } from "../../../../src/agents/builtin/servers/server.js";
import { settleWrites } from "../../../../src/agents/kept-files.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import type { ListenerHints } from "../../../../src/core/cib/health/check-listeners.js";
import type { CheckResult } from "../../../../src/core/cib/health/check-results.js";
import { type CheckRun, parseCheck } from "../../../../src/core/cib/health/check-settings.js";
import { HealthChecks } from "../../../../src/daemon/executor/health-checks.js";
import { temporaryDirectory } from "../temporary-directory.js";

const CERTIFICATE = join(PACKAGE_ROOT, "test/fixtures/loopback.pem");
const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };
const SYSTEM = 1;
const SERVICE = 54320;
const STRANGER = 54321;

/** One port, which changes hands. `requests` has the uid that has received each request. */
function createPort(context: TestContext, hasTls = false) {
  const pem = readFileSync(CERTIFICATE);
  const requests: number[] = [];
  let server: Server | undefined;
  let port = 0;
  context.after(() => void server?.close());
  const giveTo = async (uid: number): Promise<number> => {
    // The uid changes for all threads, so it would fail a write in the background.
    await settleWrites();
    server?.close();
    const respond: RequestListener = (_, response) => response.end(String(requests.push(uid)));
    server = hasTls ? createTlsServer({ key: pem, cert: pem }, respond) : createServer(respond);
    // A socket belongs to whoever has created it. Without a host name, `listen` creates it at once.
    process.seteuid?.(uid);
    server.listen(port);
    process.seteuid?.(0);
    await once(server, "listening");
    port = (server.address() as AddressInfo).port;
    return port;
  };
  return { giveTo, requests, close: () => server?.close() };
}

function createNode(context: TestContext, recordDirectory = temporaryDirectory(context)) {
  let report: (result: CheckResult) => void = () => undefined;
  const checks = new HealthChecks({
    stateDirectory: temporaryDirectory(context),
    recordDirectory,
    node: "lb2",
    environment: () => ({}),
    report: (_, result) => report(result),
    warn: assert.fail,
  });
  context.after(() => checks.close());
  /** Restarts the check, and resolves with its first result. */
  const start = (params: Values, listeners?: ListenerHints): Promise<CheckResult> => {
    const parsed = parseCheck("check", "app", { timeout: "60s", interval: "1h", fall: "3", ...params });
    assert.ok(parsed.ok);
    const run: CheckRun = {
      resource: "app",
      settings: parsed.settings,
      params,
      secrets: [],
      isPaused: false,
      listeners,
    };
    const { promise, resolve } = Promise.withResolvers<CheckResult>();
    report = resolve;
    checks.set("app", undefined, false);
    checks.set("app", run, false);
    return promise;
  };
  return { checks, start, recordDirectory };
}

test(
  "only the first listener and root may answer, also after a reboot, until another is accepted",
  AS_ROOT,
  async (context) => {
    const { giveTo, requests } = createPort(context);
    const port = await giveTo(SERVICE);
    const target = `http://127.0.0.1:${port}/?token=x`;
    const first = createNode(context);
    assert.deepEqual((await first.start({ target })).listener, { port, uid: SERVICE });
    first.checks.close();
    await settleWrites();

    const copy = temporaryDirectory(context);
    cpSync(first.recordDirectory, copy, { recursive: true });
    const { start, checks } = createNode(context, copy);
    await giveTo(0);
    assert.equal((await start({ target })).state, "passing");
    await giveTo(SYSTEM);
    assert.equal((await start({ target: `tcp://localhost:${port}` })).hasStranger, true);
    await giveTo(STRANGER);
    assert.equal(
      (await start({ target: `${target}2` })).reason,
      `uid 54321 listens on the port, but uid 54320 did before; if that is the service, run \`crm node accept-listener lb2 ${port} 54321\``,
    );
    assert.equal((await start({ target, user: String(SERVICE) })).hasStranger, true);
    assert.deepEqual(requests, [SERVICE, 0]);

    await assert.rejects(checks.acceptListener(port, SERVICE), /does not listen/);
    await assert.rejects(checks.acceptListener(1, SERVICE), /no check has a record/);
    await checks.acceptListener(port, STRANGER);
    assert.equal((await start({ target })).state, "passing");
    const mistyped = await start({ target, user: String(SERVICE) });
    assert.deepEqual([mistyped.state, mistyped.hasStranger], ["failing", undefined]);

    checks.set("app", undefined, false, true);
    await giveTo(SERVICE);
    assert.equal((await start({ target })).state, "passing", "a deleted check leaves no record");
  },
);

test("a node without the service learns from the others who may answer", AS_ROOT, async (context) => {
  const { giveTo, requests, close } = createPort(context);
  const port = await giveTo(STRANGER);
  const params = { target: `http://127.0.0.1:${port}/` };
  const peers = [{ port, uid: SERVICE }];
  const joined = await createNode(context).start(params, { peers });
  assert.match(joined.reason, /but uid 54320 does on another node/);

  close();
  const { start } = createNode(context);
  assert.equal((await start(params)).reason, "connection refused");
  await giveTo(STRANGER);
  assert.equal((await start(params)).hasStranger, true);
  await start(params, { peers });
  await giveTo(SERVICE);
  assert.equal((await start(params)).state, "passing", "the peers need not be online any more");
  assert.deepEqual(requests, [SERVICE]);
});

test("a password goes to no ordinary account on a guess, unless its certificate is valid", AS_ROOT, async (context) => {
  const { giveTo, requests } = createPort(context, true);
  const port = await giveTo(STRANGER);
  for (const host of ["127.0.0.1", "localhost", "0.0.0.0", "[::ffff:127.0.0.1]"]) {
    const result = await createNode(context).start({ target: `https://a:b@${host}:${port}/`, verify: "false" });
    assert.equal(result.hasStranger, true, host);
  }
  const target = `https://a:b@127.0.0.1:${port}/`;
  const { start } = createNode(context);
  await giveTo(SYSTEM);
  assert.equal((await start({ target, verify: "false" })).state, "passing");
  await giveTo(STRANGER);
  assert.equal((await start({ target })).hasStranger, true);
  assert.deepEqual(requests, [SYSTEM]);
  assert.equal((await start({ target, ca_file: CERTIFICATE })).listener?.uid, STRANGER);
});

test("the url of a proxy is not sent to a stranger, and the proxy keeps running", AS_ROOT, async (context) => {
  const { giveTo, requests } = createPort(context);
  const port = await giveTo(SERVICE);
  const monitor = async (url: string, directory: string) => {
    const environment = { QUORATE_KEEP: directory, OCF_RESKEY_CRM_meta_on_node: "lb2" };
    const call = new AgentCall("nginx", "monitor", environment, context.signal);
    const inspection = { kind: {}, call, main: { name: "nginx" }, level: 20, settings: { url }, warnings: [] };
    await checkHealth(inspection as unknown as Inspection);
    return inspection.warnings.join();
  };
  assert.match(await monitor(`a:b@localhost:${port}/`, temporaryDirectory(context)), /its url is not tested/);
  const directory = temporaryDirectory(context);
  assert.equal(await monitor(`localhost:${port}/token`, directory), "");
  await giveTo(STRANGER);
  assert.match(await monitor(`localhost:${port}/token`, directory), /^nginx is running, .* accept-listener lb2 /);
  assert.deepEqual(requests, [SERVICE]);
});
