/** Health checks against real servers and processes on this machine. Units and interfaces are tested in the labs. */
import assert from "node:assert/strict";
import { spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { chmodSync, copyFileSync, existsSync, readFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, createServer as createTcpServer, type Server } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { CertificateAuthority } from "../../../../lab/services/certificate-authority.js";
import type { CheckResult } from "../../../../src/core/cib/check-results.js";
import { type CheckRun, parseCheck } from "../../../../src/core/cib/check-settings.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { HealthChecks } from "../../../../src/daemon/executor/health-checks.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { eventually } from "../../../lab/support/eventually.js";
import { temporaryDirectory } from "../../../unit/daemon/temporary-directory.js";
import { alive, missing } from "../../../unit/resource-agents/agent-under-test.js";

function checkRun(params: Values, secrets: readonly string[] = []): CheckRun {
  const parsed = parseCheck("check", "app", { timeout: "60s", ...params });
  assert.ok(parsed.ok);
  return { resource: "app", settings: parsed.settings, params, secrets, isPaused: false };
}

function setUp(context: TestContext, stateDirectory = temporaryDirectory(context)) {
  const reports: CheckResult[] = [];
  const checks = new HealthChecks({
    stateDirectory,
    environment: () => ({}),
    report: (_, result) => reports.push(result),
    warn: () => undefined,
  });
  context.after(() => checks.close());
  const attempt = async (params: Values, secrets?: readonly string[]) => {
    const { hasPassed, reason, output } = await checks.runNow(checkRun(params, secrets));
    return `${hasPassed ? "passed" : "failed"}: ${reason}${output ? ` [${output}]` : ""}`;
  };
  return { checks, reports, attempt, stateDirectory };
}

async function listen(context: TestContext, server: Server): Promise<string> {
  await once(server.listen(0, "127.0.0.1"), "listening");
  context.after(() => void server.close());
  return `127.0.0.1:${(server.address() as AddressInfo).port}`;
}

const serve = (context: TestContext, listener: RequestListener) => listen(context, createServer(listener));

test("HTTP: the status, the text, the Host header and the credentials", async (context) => {
  const { attempt } = setUp(context);
  const address = await serve(context, ({ url = "", headers }, response) => {
    response.writeHead(Number(url.slice(1))).write("I am we");
    setTimeout(() => response.end(`ll at ${headers.host} ${headers.authorization}`), 10);
  });
  const target = `http://${address}/200`;
  assert.equal(
    await attempt({ target, expect: "well at app.example", host: "app.example" }),
    "passed: HTTP status 200",
  );
  assert.equal(await attempt({ target, expect: "ill" }), "failed: HTTP status 200 without the expected text");
  assert.equal(await attempt({ target: `http://${address}/503` }), "failed: HTTP status 503");
  assert.equal(await attempt({ target: `http://${address}/401`, status: "200,401" }), "passed: HTTP status 401");
  assert.match(await attempt({ target: `http://a:b%40@${address}/200`, expect: `Basic ${btoa("a:b@")}` }), /^passed/);
  assert.match(await attempt({ target: target.replace("127.0.0.1", "localhost") }), /^passed/);
});

test("a paused check keeps its result and makes no attempt until it is resumed", async (context) => {
  const { checks, reports } = setUp(context);
  let [status, pausedRequests] = [200, 0];
  const address = await serve(context, ({ url }, response) => {
    if (url === "/paused") pausedRequests++;
    response.writeHead(status).end();
  });
  const run = (path: string) => checkRun({ target: `http://${address}/${path}`, interval: "100ms" });
  checks.set("app", run("running"), false);
  await eventually("the check passes", () => reports.length > 0);
  checks.set("app", { ...run("paused"), isPaused: true }, false);
  status = 503;
  checks.set("other", { ...run("other"), resource: "other" }, false);
  await eventually("another check fails", () => reports.at(-1)?.state === "failing");
  checks.set("other", undefined, false);
  reports.length = 0;
  checks.set("app", run("running"), false);
  await eventually("the resumed check fails", () => reports.at(-1)?.state === "failing");
  assert.deepEqual([reports[0]?.state, pausedRequests], ["passing", 0]);
});

test("HTTP: a reply that is endless, slow or cut off fails, and its connection is closed", async (context) => {
  const { attempt } = setUp(context);
  let open = 0;
  const address = await serve(context, ({ url, socket }, response) => {
    open++;
    socket.on("close", () => open--);
    const flood = () => response.write(Buffer.alloc(65536), (error) => error || flood());
    response.write("fine", () => url === "/cut" && socket.destroy());
    if (url === "/endless") flood();
  });
  assert.equal(await attempt({ target: `http://${address}/endless` }), "failed: the reply is larger than 1 MiB");
  assert.equal(
    await attempt({ target: `http://${address}/cut` }),
    "failed: connection closed without a complete reply",
  );
  assert.equal(await attempt({ target: `http://${address}/slow`, timeout: "200ms" }), "failed: timed out after 0.2 s");
  await eventually("the connections are closed", () => open === 0);
});

test("HTTP: every way to end a body, an interim reply, and a server of another protocol", async (context) => {
  const { attempt } = setUp(context);
  let reply = "";
  const server = createTcpServer((socket) => socket.on("error", () => undefined).on("data", () => socket.end(reply)));
  const target = `http://${await listen(context, server)}/`;
  for (const [text, expected] of [
    ["HTTP/1.0 200 OK\n\nsüß", /^passed/],
    ["HTTP/1.1 103 Hints\r\n\r\nHTTP/1.1 200\r\nContent-Length: 5\r\n\r\nsüß", /^passed/],
    ["HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n1;a=b\r\ns\r\n4\r\nüß\r\n0\r\n\r\n", /^passed/],
    ["HTTP/1.1 200 OK\r\nContent-Length: 6\r\n\r\nsüß", /without a complete reply/],
    ["HTTP/1.1 200 süß\r\nContent-Length: 0\r\n\r\n", /without the expected text/],
    ["SSH-2.0-süß\r\n", /not HTTP/],
    ["", /without a complete reply/],
  ] as const) {
    reply = text;
    assert.match(await attempt({ target, expect: "süß" }), expected, text);
  }
});

test("HTTPS verifies the certificate, unless told not to", { skip: missing("openssl") }, async (context) => {
  const { attempt, stateDirectory } = setUp(context);
  const authority = await CertificateAuthority.create(join(stateDirectory, "ca"));
  const { certFile, keyFile } = await authority.issue("app", { addresses: ["127.0.0.1"] });
  const identity = { cert: readFileSync(certFile), key: readFileSync(keyFile) };
  const target = `https://${await listen(
    context,
    createTlsServer(identity, (_, response) => response.end()),
  )}/`;
  assert.match(await attempt({ target }), /^failed: TLS error UNABLE_TO_VERIFY/);
  assert.match(await attempt({ target, verify: "false" }), /^passed/);
  assert.match(await attempt({ target, ca_file: authority.caFile }), /^passed/);
  assert.match(
    await attempt({ target, ca_file: authority.caFile, host: "other.example" }),
    /^failed: the certificate is for another name: set host/,
  );
});

test("TCP passes while the port accepts connections", async (context) => {
  const { attempt } = setUp(context);
  const server = createServer();
  const target = `tcp://${await listen(context, server)}`;
  assert.equal(await attempt({ target }), "passed: connected");
  server.close();
  assert.equal(await attempt({ target }), "failed: connection refused");
});

test("DNS asks the server at every attempt, whatever the lifetime of the answer", async (context) => {
  const { attempt } = setUp(context);
  const server = createSocket("udp4");
  let status: number | undefined = 0;
  let count = 1;
  server.on("message", (query, { port }) => {
    if (status === undefined) return;
    const question = query.subarray(12, query.indexOf(0, 12) + 5);
    const header = Buffer.from([...query.subarray(0, 2), 0x81, 0x80 | status, 0, 1, 0, status ? 0 : count, 0, 0, 0, 0]);
    const answer = status ? [] : [0xc0, 12, 0, 1, 0, 1, 0, 0, 14, 16, 0, 4, 198, 18, 0, 7];
    server.send(Buffer.concat([header, question, Buffer.from(answer)]), port, "127.0.0.1");
  });
  await once(server.bind(0, "127.0.0.1"), "listening");
  context.after(() => void server.close());
  const target = `dns://127.0.0.1:${server.address().port}/example.org`;
  assert.equal(await attempt({ target, expect: "198.18.0.7" }), "passed: DNS answer received");
  assert.equal(
    await attempt({ target, expect: "198.18.0.8" }),
    "failed: DNS answer without the expected value [198.18.0.7]",
  );
  count = 2;
  assert.equal(await attempt({ target }), "failed: malformed DNS reply");
  status = 3;
  assert.equal(await attempt({ target }), "failed: the name does not exist");
  status = undefined;
  assert.equal(await attempt({ target, timeout: "200ms" }), "failed: timed out after 0.2 s");
});

test("a command's output is bounded, and has no secrets or control characters", async (context) => {
  const { attempt } = setUp(context);
  const command = String.raw`printf 'one\ntwo\n\033[31mhunter2\033[0m\a\n' >&2; echo last; exit 3`;
  assert.equal(await attempt({ command }, ["hunter2"]), "failed: exit code 3 [two | ****** | last]");
  assert.match(
    await attempt({ command: "yes | tr -d '\\n' | head -c 9000000; exit 1" }),
    /^failed: exit code 1 \[…y{299}\]$/,
  );
});

test("a hung command delays no other check, and its whole process group is killed", async (context) => {
  const { attempt, stateDirectory } = setUp(context);
  const expire = holdTimeout(context, 77_000);
  const file = join(stateDirectory, "pid");
  const hung = attempt({ command: `(trap '' TERM; exec sleep 600) & echo $! >${file}; wait`, timeout: "77s" });
  await eventually("the command runs", () => existsSync(file) && readFileSync(file, "utf8").endsWith("\n"));
  assert.equal(await attempt({ command: "true" }), "passed: exit code 0");
  await expire();
  assert.equal(await hung, "failed: timed out after 77 s");
  await eventually("the child is gone", () => !alive(Number(readFileSync(file, "utf8"))));
});

async function startProgram(context: TestContext, uid?: number) {
  const directory = temporaryDirectory(context);
  const name = `app-${process.pid}`;
  chmodSync(directory, 0o755);
  copyFileSync("/bin/sh", join(directory, name));
  const child = spawn(join(directory, name), ["-c", "read _"], uid === undefined ? {} : { uid });
  context.after(() => void child.kill("SIGKILL"));
  await once(child, "spawn");
  return { child, target: `process:${name}` };
}

test("the exit of a process is reported without waiting for the interval", async (context) => {
  const { checks, reports } = setUp(context);
  const { child, target } = await startProgram(context);
  checks.set("app", checkRun({ target, interval: "1h" }), false);
  await eventually("the check passes", () => reports.at(-1)?.state === "passing");
  child.kill("SIGKILL");
  await eventually("the check fails", () => reports.at(-1)?.state === "failing");
});

test("another user's process counts only if that user is named", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async (context) => {
  const { attempt } = setUp(context);
  const { target } = await startProgram(context, 65534);
  assert.equal(await attempt({ target }), "failed: no such process of root or a system user");
  assert.equal(await attempt({ target, user: "nobody" }), "passed: the process is running");
});

test("only changes are reported, a flapping target causes none, and a new executor continues", async (context) => {
  const first = setUp(context);
  const statuses = [200, 200, 503, 200, 503, 503, 200, 503, 503, 503];
  const times: number[] = [];
  const address = await serve(context, (_, response) =>
    response.writeHead(statuses[times.push(Date.now()) - 1] ?? 503).end(),
  );
  const run = checkRun({ target: `http://${address}/`, interval: "100ms", fall: "3" });
  first.checks.set("app", run, false);
  await eventually("all replies have been sent", () => times.length > statuses.length + 2);
  first.checks.close();
  const [passing, failing, ...others] = first.reports;
  assert.deepEqual([passing?.attribute?.value, failing?.attribute?.value, others], [1, 0, []]);
  assert.ok(
    failing && failing.since >= Number(times[6]) && failing.since <= Number(times[7]),
    "since the first failed attempt",
  );

  const second = setUp(context, first.stateDirectory);
  second.checks.set("app", run, true);
  assert.deepEqual(second.reports, [failing]);
});
