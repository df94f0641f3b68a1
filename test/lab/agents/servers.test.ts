/** The haproxy, nginx and httpd agents with real servers and injected faults. */
import assert from "node:assert/strict";
import { once } from "node:events";
import { mkdirSync, writeFileSync } from "node:fs";
import { connect, createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { alive, listChildPids } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab } from "../support/in-lab.js";
import { signalAndWait } from "../support/signals.js";
import { httpGet } from "./http-client.js";
import { SERVERS, type ServerKind, ServerUnderTest } from "./server-fixtures.js";

const DEGRADED = 190;

type TestBody = (subject: ServerUnderTest) => Promise<void>;

function serverTest(kind: ServerKind, title: string, body: TestBody): void {
  test(`${kind.agent}: ${title}`, { skip: kind.skipReason }, async () => {
    const subject = new ServerUnderTest(kind);
    try {
      await body(subject);
    } finally {
      await subject.dispose();
    }
  });
}

/** Uses a short timeout, because a connection accepted just before the stop may hang until the drain ends. */
const refusesConnections = (url: string) =>
  httpGet(url, AbortSignal.timeout(200)).then(
    () => false,
    (error: NodeJS.ErrnoException) => error.code === "ECONNREFUSED",
  );

async function start(subject: ServerUnderTest): Promise<number> {
  const run = await subject.run("start");
  assert.equal(run.rc, 0, run.stderr);
  return subject.watchedPid();
}

async function waitForWorkers({ workerCount }: ServerKind, pid: number): Promise<number[]> {
  await eventually("all workers run", () => assert.ok(listChildPids(pid).length >= workerCount));
  return listChildPids(pid);
}

/** Sends an incomplete request, which keeps the connection open. */
async function holdConnection({ port, url }: ServerUnderTest) {
  const socket = connect(port, "127.0.0.1");
  socket.on("error", () => undefined); // a reset is expected
  await once(socket, "connect");
  socket.write("GET / HTTP/1.1\r\nHost: localhost\r\n");
  // A stop resets a connection that the server has not accepted yet. It accepts them in order.
  await httpGet(url);
  return socket;
}

await inLab(import.meta.url, () => {
  for (const kind of SERVERS) {
    const testServer = (title: string, body: TestBody) => serverTest(kind, title, body);

    testServer("start, reload and stop are idempotent", async (subject) => {
      const codes: number[] = [];
      for (const action of ["monitor", "start", "monitor", "start", "monitor", "reload", "monitor"]) {
        codes.push((await subject.run(action)).rc);
      }
      assert.deepEqual(codes, [7, 0, 0, 0, 0, 0, 0]);
      assert.equal(await httpGet(subject.url), "first");
      const pid = subject.watchedPid();
      for (const action of ["stop", "monitor", "stop"]) codes.push((await subject.run(action)).rc);
      assert.deepEqual(codes.slice(-3), [0, 7, 0]);
      assert.ok(await refusesConnections(subject.url));
      assert.ok(!alive(pid));
    });

    testServer("start fails on an invalid configuration, with the server's error message", async (subject) => {
      subject.breakConfiguration();
      for (const action of ["validate-all", "start"]) {
        const { rc, reason } = await subject.run(action);
        assert.equal(rc, 1);
        assert.match(reason, /bogus|unexpected end of file/);
        assert.ok(reason.includes(subject.conf), reason);
      }
      assert.equal((await subject.run("monitor")).rc, 7);
    });

    testServer("reload rejects an invalid configuration and keeps the old one", async (subject) => {
      const pid = await start(subject);
      subject.breakConfiguration();
      const { rc, reason } = await subject.run("reload");
      assert.equal(rc, DEGRADED);
      assert.match(reason, /bogus|unexpected end of file/);
      assert.equal(await httpGet(subject.url), "first");
      assert.equal(subject.watchedPid(), pid);
      assert.equal((await subject.run("monitor")).rc, DEGRADED);
    });

    testServer("start reports a port that is already in use", async (subject) => {
      const portBlocker = createServer().listen(subject.port, "127.0.0.1");
      await once(portBlocker, "listening");
      const { rc, reason } = await subject.run("start");
      portBlocker.close();
      assert.equal(rc, 1);
      assert.match(reason, /already in use|cannot bind/);
      assert.equal((await subject.run("monitor")).rc, 7);
    });

    testServer("after all processes are killed, monitor returns 7 and start works", async (subject) => {
      const pid = await start(subject);
      await signalAndWait([pid, ...(await waitForWorkers(kind, pid))], "SIGKILL");
      assert.equal((await subject.run("monitor")).rc, 7);
      await start(subject);
      assert.equal(await httpGet(subject.url), "first");
    });

    testServer(
      "after the main process is killed, orphaned workers fail the monitor and start removes them",
      async (subject) => {
        const pid = await start(subject);
        const workers = await waitForWorkers(kind, pid);
        await signalAndWait([pid], "SIGKILL");
        const { rc, reason } = await subject.run("monitor");
        if (rc !== 7) assert.match(reason, /its workers are still running/);
        await start(subject);
        assert.deepEqual(workers.filter(alive), []);
        assert.equal(await httpGet(subject.url), "first");
      },
    );

    testServer("a suspended server fails the monitor and can still be stopped", async (subject) => {
      const pid = await start(subject);
      const allPids = [pid, ...(await waitForWorkers(kind, pid))];
      await signalAndWait(allPids, "SIGSTOP");
      assert.equal((await subject.run("monitor")).rc, 1);
      assert.equal((await subject.run("stop")).rc, 0);
      assert.deepEqual(allPids.filter(alive), []);
    });

    testServer(`suspended workers fail the monitor's ${kind.healthCheck} check`, async (subject) => {
      const workers = await waitForWorkers(kind, await start(subject));
      await signalAndWait(workers, "SIGSTOP");
      const { rc, reason } = await subject.run("monitor");
      assert.equal(rc, 1);
      assert.match(reason, /did not respond within 1 s/);
      await signalAndWait(workers, "SIGCONT");
      assert.equal((await subject.run("monitor")).rc, 0);
    });

    testServer("stop refuses new connections, and closes open ones after a few seconds", async (subject) => {
      const pid = await start(subject);
      const held = await holdConnection(subject);
      let open = true;
      held.once("close", () => {
        open = false;
      });
      const stopped = subject.run("stop");
      await eventually("new connections are refused", async () => assert.ok(await refusesConnections(subject.url)));
      assert.ok(open, "the held connection is left alone until the deadline");
      assert.equal((await stopped).rc, 0);
      assert.ok(!alive(pid));
      await eventually("the held connection is closed", () => assert.ok(!open));
    });

    testServer("reload activates the new configuration without failing a request", async (subject) => {
      await start(subject);
      let reloading = true;
      const reloads = (async () => {
        for (const body of ["second", "third", "fourth"]) {
          subject.configure(body);
          const run = await subject.run("reload");
          assert.equal(run.rc, 0, run.stderr);
        }
      })().finally(() => {
        reloading = false;
      });
      const failures: unknown[] = [];
      while (reloading) await httpGet(subject.url).catch((error) => failures.push(error));
      await reloads;
      assert.deepEqual(failures, []);
      await eventually("the newest configuration answers", async () =>
        assert.equal(await httpGet(subject.url), "fourth"),
      );
    });

    testServer("a stale pid file that names an unrelated process is ignored", async (subject) => {
      const state = join(subject.directory, "state");
      mkdirSync(state);
      const pidFile =
        kind.agent === "nginx" ? join(subject.directory, "nginx.pid") : join(state, `${kind.agent}-web:0.pid`);
      writeFileSync(pidFile, `${process.pid}\n`);
      assert.equal((await subject.run("monitor")).rc, 7);
      assert.equal((await subject.run("stop")).rc, 0);
      writeFileSync(pidFile, `${process.pid}\n`);
      assert.notEqual(await start(subject), process.pid);
    });
  }

  const [haproxy] = SERVERS;
  assert.ok(haproxy);

  serverTest(haproxy, "a changed stats socket path is used only after the next reload", async (subject) => {
    await start(subject);
    const moved = haproxy.configuration(subject.directory, subject.port, "second").replace("stats.sock", "moved.sock");
    writeFileSync(subject.conf, moved);
    assert.equal((await subject.run("monitor")).rc, 0);
    assert.equal((await subject.run("reload")).rc, 0);
    assert.equal((await subject.run("monitor")).rc, 0);
  });

  serverTest(haproxy, "without a stats socket, start warns and only the process is monitored", async (subject) => {
    const withoutSocket = haproxy
      .configuration(subject.directory, subject.port, "first")
      .replace(/.*stats socket.*\n/, "");
    writeFileSync(subject.conf, withoutSocket);
    assert.match((await subject.run("start")).stderr, /no stats socket in /);
    assert.equal((await subject.run("monitor")).rc, 0);
  });
});
