/** Health checks against real servers and processes on this machine. Units and interfaces are tested in the labs. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { chmodSync, copyFileSync, existsSync, readFileSync } from "node:fs";
import { createServer, type RequestListener } from "node:http";
import { createServer as createTlsServer } from "node:https";
import { type AddressInfo, createServer as createTcpServer, type Server } from "node:net";
import { join } from "node:path";
import { text as readText } from "node:stream/consumers";
import { type TestContext, test } from "node:test";
import { PACKAGE_ROOT } from "../../../../src/agents/agent-files.js";
import { readIfPresent } from "../../../../src/agents/builtin/agent.js";
import { AttemptLimit } from "../../../../src/agents/builtin/attempt-limit.js";
import { runAttempt } from "../../../../src/agents/builtin/checks/checker.js";
import { listenerGuard } from "../../../../src/agents/builtin/checks/listener-guards.js";
import { findListeners } from "../../../../src/agents/builtin/checks/listeners.js";
import { httpGet } from "../../../../src/agents/builtin/http-client.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import type { CheckResult } from "../../../../src/core/cib/health/check-results.js";
import { type CheckRun, parseCheck } from "../../../../src/core/cib/health/check-settings.js";
import { HealthChecks } from "../../../../src/daemon/executor/health-checks.js";
import { listDescriptors } from "../../../../src/linux/programs.js";
import { findSocketHolders } from "../../../../src/linux/socket-holders.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { eventually } from "../../../lab/support/eventually.js";
import { alive } from "../../resource-agents/agent-under-test.js";
import { temporaryDirectory } from "../temporary-directory.js";

const CERTIFICATE = join(PACKAGE_ROOT, "test/fixtures/loopback.pem");
const OWN_UID = String(process.getuid?.());
const OTHER_UID = "54321";
const WRONG_USER = `failed: another user (uid ${OWN_UID}) listens on the port`;

function checkRun(params: Values, secrets: readonly string[] = []): CheckRun {
  const parsed = parseCheck("check", "app", { timeout: "60s", ...params });
  assert.ok(parsed.ok);
  return { resource: "app", settings: parsed.settings, params, secrets, isPaused: false };
}

function setUp(context: TestContext, stateDirectory = temporaryDirectory(context)) {
  const reports: CheckResult[] = [];
  const checks = new HealthChecks({
    stateDirectory,
    recordDirectory: stateDirectory,
    node: "lb1",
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
  let status = 200;
  let pausedRequests = 0;
  const address = await serve(context, ({ url }, response) => {
    if (url === "/paused") pausedRequests++;
    response.writeHead(status).end();
  });
  const run = (path: string) => checkRun({ target: `http://${address}/${path}`, interval: "100ms" });
  checks.set("app", run("running"), false);
  await eventually("the check passes", () => assert.ok(reports.length > 0));
  checks.set("app", { ...run("paused"), isPaused: true }, false);
  status = 503;
  checks.set("other", { ...run("other"), resource: "other" }, false);
  await eventually("another check fails", () => assert.equal(reports.at(-1)?.state, "failing"));
  checks.set("other", undefined, false);
  reports.length = 0;
  checks.set("app", run("running"), false);
  await eventually("the resumed check fails", () => assert.equal(reports.at(-1)?.state, "failing"));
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
  assert.equal(
    await attempt({ target: `http://${address}/endless` }),
    "failed: the reply is larger than 1 MiB or 4096 chunks",
  );
  assert.equal(
    await attempt({ target: `http://${address}/cut` }),
    "failed: connection closed without a complete reply",
  );
  assert.equal(await attempt({ target: `http://${address}/slow`, timeout: "200ms" }), "failed: timed out after 0.2 s");
  await eventually("the connections are closed", () => assert.equal(open, 0));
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
    ["HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nsüß and more", /^passed/],
    ["HTTP/1.1 200 OK\r\nContent-Length: 5\r\n\r\nsüßHTTP/1.1 500 Again\r\n\r\n", /^passed/],
    ["HTTP/1.1 101 Switching\r\nConnection: upgrade\r\nUpgrade: other\r\n\r\nsüß", /^failed/],
    [`HTTP/1.1 103 ${"x".repeat(1000)}\r\n\r\n`.repeat(1100), /larger than 1 MiB/],
    [`HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n${"2\r\n\r\n\r\n".repeat(160_000)}`, /larger than 1 MiB/],
    [
      `HTTP/1.1 200 OK\r\nTransfer-Encoding: chunked\r\n\r\n${"1\r\na\r\n".repeat(5000)}5\r\nsüß\r\n0\r\n\r\n`,
      /^passed/,
    ],
    ["HTTP/1.1 100 Continue\r\n\r\n".repeat(5000), /4096 chunks/],
    [`HTTP/1.1 200 OK\r\n${"A: b\r\n".repeat(100_000)}`, /not HTTP/],
    ["SSH-2.0-süß\r\n", /not HTTP/],
    ["", /without a complete reply/],
  ] as const) {
    reply = text;
    assert.match(await attempt({ target, expect: "süß" }), expected, text.slice(0, 80));
  }
});

test("HTTPS verifies the certificate, unless told not to", async (context) => {
  const { attempt, stateDirectory } = setUp(context);
  const identity = { cert: readFileSync(CERTIFICATE), key: readFileSync(CERTIFICATE) };
  const target = `https://${await listen(
    context,
    createTlsServer(identity, (_, response) => response.end()),
  )}/`;
  assert.match(await attempt({ target }), /^failed: TLS error DEPTH_ZERO_SELF_SIGNED_CERT/);
  assert.match(await attempt({ target, verify: "false" }), /^passed/);
  assert.match(await attempt({ target, ca_file: CERTIFICATE }), /^passed/);
  assert.match(
    await attempt({ target, ca_file: CERTIFICATE, host: "other.example" }),
    /^failed: the certificate is for another name: set host/,
  );
  assert.match(await attempt({ target, verify: "false", user: OWN_UID }), /^passed/);
  const fifo = join(stateDirectory, "fifo");
  execFileSync("mkfifo", [fifo]);
  assert.match(await attempt({ target, ca_file: fifo }), /^failed.*must be a regular file/);
});

test("TCP passes while the port accepts connections", async (context) => {
  const { attempt } = setUp(context);
  const server = createServer();
  const target = `tcp://${await listen(context, server)}`;
  assert.equal(await attempt({ target }), "passed: connected");
  server.close();
  assert.equal(await attempt({ target }), "failed: connection refused");
});

test("a refused connection is confirmed without waiting for the interval, unless fall is higher than 2", async (context) => {
  const quick = setUp(context);
  const slow = setUp(context);
  const server = createServer();
  const params = { target: `tcp://${await listen(context, server)}`, interval: "1h" };
  quick.checks.set("app", checkRun({ ...params, fall: "2" }), false);
  slow.checks.set("app", checkRun({ ...params, fall: "3" }), false);
  await eventually("both pass", () => assert.equal(quick.reports.length + slow.reports.length, 2));
  server.close();
  await slow.attempt(params);
  await quick.attempt(params);
  await eventually("the check fails", () => assert.equal(quick.reports.at(-1)?.state, "failing"));
  assert.equal(slow.reports.at(-1)?.state, "passing");
});

/** Whether this process has a pidfd of the other. */
function isWatched(pid: number | undefined): boolean {
  return listDescriptors(process.pid).some((descriptor) =>
    readIfPresent(`/proc/self/fdinfo/${descriptor}`).includes(`Pid:\t${pid}\n`),
  );
}

test("a recycled worker or a reload that passes the socket on fails nothing, and the successor is watched", async (context) => {
  const { checks, reports } = setUp(context);
  const listener = createServer();
  const target = `tcp://${await listen(context, listener)}`;
  const { fd } = (listener as unknown as { _handle: { fd: number } })._handle;
  // For each line of input, a shell starts its successor and exits.
  const script = 'echo $$; exec 4<&0; read line || exit; sh -c "$0" "$0" <&4 &';
  const input = spawn("cat");
  const worker = spawn("sleep", ["600"], { stdio: ["ignore", "ignore", "ignore", fd] });
  const output = spawn("cat");
  const master = spawn("sh", ["-c", script, script], { stdio: [input.stdout, output.stdin, "ignore", fd] });
  for (const child of [input, output, worker]) context.after(() => child.kill());
  listener.close();
  await once(output.stdout, "data");
  checks.set("app", checkRun({ target, interval: "100ms", fall: "1" }), false);
  await eventually("both are watched", () => {
    assert.ok(isWatched(master.pid));
    assert.ok(isWatched(worker.pid));
  });
  worker.kill();
  await once(worker, "exit");
  input.stdin.write("\n");
  const successor = Number(await once(output.stdout, "data"));
  await eventually("the successor is watched", () => assert.ok(isWatched(successor)));
  assert.deepEqual(
    reports.map(({ state }) => state),
    ["passing"],
  );
});

test("the exit of the listening process fails a check without waiting for the interval", async (context) => {
  const { checks, reports } = setUp(context);
  const script = 'net.createServer().listen(0, "127.0.0.1", function () { console.log("%s", this.address().port); })';
  const server = spawn(process.execPath, ["-e", script]);
  context.after(() => server.kill());
  const port = Number(await once(server.stdout, "data"));
  checks.set("app", checkRun({ target: `tcp://127.0.0.1:${port}`, interval: "1h", fall: "2" }), false);
  await eventually("the process is watched", () => assert.ok(isWatched(server.pid)));
  server.kill("SIGKILL");
  await eventually("the check fails", () => assert.equal(reports.at(-1)?.reason, "connection refused"));
});

test("the search for a listener's process ends after a number of steps", async (context) => {
  const socket = createSocket("udp4").bind(0, "127.0.0.1");
  context.after(() => socket.close());
  await once(socket, "listening");
  const sockets = findListeners("127.0.0.1", socket.address().port, "udp") ?? [];
  assert.equal((await findSocketHolders(sockets, context.signal))[0]?.pid, process.pid);
  assert.deepEqual(await findSocketHolders(sockets, context.signal, 3), []);
});

test("only the required user can answer for a port, and no other gets the password", async (context) => {
  const { attempt } = setUp(context);
  let requests = 0;
  const server = createServer((_, response) => response.end(String(++requests)));
  const address = await listen(context, server);
  const targets = [`http://a:b@${address}/`, `tcp://${address.replace("127.0.0.1", "localhost")}`];
  for (const target of targets) assert.equal(await attempt({ target, user: OTHER_UID }), WRONG_USER);
  assert.equal(requests, 0);
  for (const target of targets) assert.match(await attempt({ target, user: `${OTHER_UID},${OWN_UID}` }), /^passed/);
  const target = `tcp://${address}`;
  assert.match(await attempt({ target, user: "no-such-user" }), /^failed: not run: the user does not exist/);
  assert.match(await attempt({ target: "tcp://198.19.255.1:80", user: OWN_UID }), /^failed.*not on this node/);
  server.close();
  assert.equal(await attempt({ target, user: OWN_UID }), "failed: nothing listens on the port");
});

test("no request is sent if the listener changes while the connection is made", async (context) => {
  const first = createServer();
  const url = new URL(`http://${await listen(context, first)}/`);
  const port = Number(url.port);
  const guard = listenerGuard(OWN_UID, "tcp", { timeoutMs: 60_000, environment: {}, changed: () => undefined });
  const confirmServer = await guard("127.0.0.1", port);
  first.close();
  const second = createTcpServer().listen(port, "127.0.0.1");
  context.after(() => void second.close());
  await once(second, "listening");
  const received = once(second, "connection").then(([socket]) => readText(socket));
  await assert.rejects(httpGet({ url, headers: {}, confirmServer }, new AttemptLimit()), /listener was replaced/);
  assert.equal(await received, "");
});

test("a check that was replaced or removed makes no further attempt", async (context) => {
  const { checks, reports } = setUp(context);
  const requests: string[] = [];
  const address = await serve(context, ({ url = "" }, response) => {
    requests.push(url);
    if (url === "/replaced") checks.set("app", run("/removed"), false);
    if (url === "/removed") {
      checks.set("app", undefined, false);
      checks.set("clock", { ...run("/clock"), resource: "clock" }, false);
    }
    response.end();
  });
  const run = (path: string) => checkRun({ target: `http://${address}${path}`, interval: "100ms" });
  // The first is replaced while it waits for its timer, the others during an attempt.
  checks.set("app", run("/waiting"), false);
  while (reports.length === 0) await checks.awaitResult("app");
  checks.set("app", run("/replaced"), false);
  await eventually("three intervals have passed", () => assert.ok(requests.length >= 7));
  assert.deepEqual(
    requests.filter((path) => path !== "/clock"),
    ["/waiting", "/replaced", "/removed"],
  );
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
  assert.match(await attempt({ target, user: OWN_UID }), /^passed/);
  assert.equal(await attempt({ target, user: OTHER_UID }), WRONG_USER);
  count = 2;
  assert.equal(await attempt({ target }), "failed: malformed DNS reply");
  status = 3;
  assert.equal(await attempt({ target }), "failed: the name does not exist");
  status = undefined;
  assert.equal(await attempt({ target, timeout: "200ms" }), "failed: timed out after 0.2 s");
});

test("a command runs as root only if it says so", { skip: OWN_UID !== "0" && "needs root" }, async (context) => {
  const { attempt } = setUp(context);
  const command = "id -un; false";
  assert.match(await attempt({ command }), /\[(quorate-check|nobody)\]$/);
  assert.match(await attempt({ command, user: "quorate-check" }), /\[(quorate-check|nobody)\]$/);
  assert.match(await attempt({ command, user: "root" }), /\[root\]$/);
  assert.match(await attempt({ command: 'echo "$HOME $USER"; false', user: "root" }), /\[\/root root\]$/);
  assert.match(await attempt({ command, user: "no-such-user" }), /not run: the user does not exist/);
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
  chmodSync(stateDirectory, 0o1777);
  const expire = holdTimeout(context, 77_000);
  const file = join(stateDirectory, "pid");
  const hung = attempt({ command: `(trap '' TERM; exec sleep 600) & echo $! >${file}; wait`, timeout: "77s" });
  await eventually("the command runs", () => {
    assert.ok(existsSync(file));
    assert.match(readFileSync(file, "utf8"), /\n$/);
  });
  assert.equal(await attempt({ command: "true" }), "passed: exit code 0");
  await expire();
  assert.equal(await hung, "failed: timed out after 77 s");
  await eventually("the child is gone", () => assert.ok(!alive(Number(readFileSync(file, "utf8")))));
});

test("the processes that a command leaves behind lose their output if they flood it, or are too many", async (context) => {
  const { attempt, stateDirectory } = setUp(context);
  chmodSync(stateDirectory, 0o1777);
  const flooder = join(stateDirectory, "flooder");
  await attempt({ command: `yes & echo $! >${flooder}` });
  await eventually("the flood has ended", () => assert.ok(!alive(Number(readFileSync(flooder, "utf8")))));

  const writer = join(stateDirectory, "writer");
  await attempt({ command: `while echo; do sleep 0.1; done & echo $! >${writer}` });
  const isWriting = () => alive(Number(readFileSync(writer, "utf8")));
  const leaveProcess = () => attempt({ command: `while [ -e ${writer} ]; do sleep 1; done &` });
  await Promise.all(Array.from({ length: 15 }, leaveProcess));
  assert.ok(isWriting());
  await leaveProcess();
  await eventually("the oldest has lost its output", () => assert.ok(!isWriting()));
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
  await eventually("the check passes", () => assert.equal(reports.at(-1)?.state, "passing"));
  child.kill("SIGKILL");
  await eventually("the check fails", () => assert.equal(reports.at(-1)?.state, "failing"));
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
  await eventually("all replies have been sent", () => assert.ok(times.length > statuses.length + 2));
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

test("a check that cannot run fails, and says why", async () => {
  const checker = { attempt: () => Promise.reject(Object.assign(new Error(), { code: "EMFILE" })) };
  const { hasPassed, reason } = await runAttempt(checker, 60_000, []);
  assert.equal(hasPassed, false);
  assert.match(reason, /^not run: .*EMFILE/);
});

test("a check fails if the executor hung during its attempt, or died during two", async (context) => {
  const { checks, reports, stateDirectory } = setUp(context);
  const address = await serve(context, (_, response) => response.end());
  const run = checkRun({ target: `http://${address}/`, interval: "1h", fall: "3" });
  /** The previous executor is abandoned before the attempt that it has begun can end. */
  const recover = (hasHung: boolean) => {
    const next = setUp(context, stateDirectory);
    return [next.checks.recover(run, hasHung), next.reports[0]?.state];
  };
  checks.set("app", run, false);
  await eventually("the check passes", () => assert.ok(reports.length > 0));
  assert.deepEqual(recover(true), [false, "passing"], "a hang between attempts");
  assert.deepEqual(recover(false), [false, "passing"], "the first crash");
  assert.deepEqual(recover(false), [true, "failing"], "the second crash");
  assert.deepEqual(recover(true), [false, "failing"], "a hang while it is suspended");
  assert.deepEqual(recover(true), [true, "failing"], "a hang during an attempt");
});

test("the failure of another node causes an attempt at once, whose report names that failure", async (context) => {
  const { checks, reports } = setUp(context);
  const address = await serve(context, (_, response) => response.end());
  const run = checkRun({ target: `http://${address}/`, interval: "1h" });
  checks.set("app", { ...run, peers: { passing: ["b 1"], failing: [] } }, false);
  // The first attempt has begun already, so it confirms nothing.
  checks.set("app", { ...run, peers: { passing: [], failing: ["b 2"] } }, false);
  await eventually("the confirmation", () => assert.equal(reports.length, 2));
  assert.deepEqual(
    reports.map(({ evidence }) => evidence?.after),
    [[], ["b 2"]],
  );
  assert.equal(reports[0]?.evidence?.series, reports[1]?.evidence?.series);
});
