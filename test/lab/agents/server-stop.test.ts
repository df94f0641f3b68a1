/** The stop of a proxy on a node that drains an address, and the identification of its process. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { mkdirSync, readFileSync, symlinkSync, writeFileSync } from "node:fs";
import { connect } from "node:net";
import { join } from "node:path";
import { before, test } from "node:test";
import { alive, listChildPids, type Params } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab } from "../support/in-lab.js";
import { httpGet } from "./http-client.js";
import { SERVERS, ServerUnderTest, singleUserSkipReason } from "./server-fixtures.js";

/** Longer than any test waits, like the timeout to which the scheduler has added a drain. */
const WITH_DRAIN = { CRM_meta_timeout: "3600000" };

/** Listens on the port in the configuration, and ignores every signal that it can. */
const HUNG_SERVER = `#!/usr/bin/perl
use IO::Socket::INET; use POSIX;
open my $conf, '<', $ARGV[3] or die; my ($port) = join('', <$conf>) =~ /bind .*:(\\d+)/;
exit if fork; setsid;
$SIG{$_} = sub { } for qw(USR1 TERM);
my $listener = IO::Socket::INET->new(LocalAddr => "127.0.0.1:$port", Listen => 1) or die;
open my $pid, '>', $ARGV[-1]; print $pid "$$\\n"; close $pid;
sleep 1 for 1 .. 600;
`;

await inLab(import.meta.url, () => {
  const [haproxy] = SERVERS;
  assert.ok(haproxy);
  const proxyTest = (title: string, body: (subject: ServerUnderTest) => Promise<void>, skip = haproxy.skipReason) =>
    test(title, { skip }, async () => {
      const subject = new ServerUnderTest(haproxy);
      await body(subject).finally(() => subject.dispose());
    });

  before(() => void execFileSync("ip", "route add local 198.18.0.100 dev lo table 5405".split(" ")));

  proxyTest("a proxy that ignores the stop signal does not get the time of the drain", async (subject) => {
    const binary = join(subject.directory, "hung-proxy");
    writeFileSync(binary, HUNG_SERVER, { mode: 0o755 });
    assert.equal((await subject.run("start", { binary, backend_wait: "0" })).rc, 0);
    await expectStop(subject, { binary });
  });

  proxyTest("a proxy that is suspended during the drain is killed", async (subject) => {
    await startWithOpenRequest(subject);
    await expectStop(subject, {}, async () => {
      await eventually("the listener is closed", async () =>
        assert.ok(
          await httpGet(subject.url, AbortSignal.timeout(200)).then(
            () => false,
            (error) => error.code === "ECONNREFUSED",
          ),
        ),
      );
      for (const worker of listChildPids(subject.watchedPid())) process.kill(worker, "SIGSTOP");
    });
  });

  proxyTest("a recovery does not wait for open requests", async (subject) => {
    await startWithOpenRequest(subject);
    await expectStop(subject, { CRM_meta_recovery: "true" });
  });

  proxyTest(
    "another user's process with the pid and the name of the proxy is not the proxy",
    async (subject) => {
      const program = join(subject.directory, "haproxy");
      symlinkSync("/bin/sleep", program);
      const impostor = spawn(program, ["600"], { uid: 65534, gid: 65534, detached: true });
      try {
        await eventually("it has the name", () =>
          assert.equal(readFileSync(`/proc/${impostor.pid}/comm`, "utf8"), "haproxy\n"),
        );
        mkdirSync(join(subject.directory, "state"));
        writeFileSync(join(subject.directory, "state", "haproxy-web:0.pid"), `${impostor.pid}\n`);
        assert.equal((await subject.run("monitor")).rc, 7);
        assert.equal((await subject.run("start")).rc, 0);
        assert.equal(await httpGet(subject.url), "first");
        assert.ok(alive(impostor.pid ?? 0));
      } finally {
        impostor.kill();
      }
    },
    haproxy.skipReason || singleUserSkipReason(),
  );
});

async function startWithOpenRequest(subject: ServerUnderTest): Promise<void> {
  assert.equal((await subject.run("start")).rc, 0);
  const socket = connect(subject.port, "127.0.0.1").on("error", () => undefined);
  await once(socket.unref(), "connect");
  socket.write("GET / HTTP/1.1\r\nHost: localhost\r\n");
  // The proxy accepts connections in order.
  await httpGet(subject.url);
}

async function expectStop(subject: ServerUnderTest, params: Params, meanwhile?: () => Promise<void>): Promise<void> {
  const pid = subject.watchedPid();
  const stop = subject.run("stop", { ...WITH_DRAIN, ...params });
  await meanwhile?.();
  await eventually("the proxy has exited", () => assert.ok(!alive(pid)));
  assert.equal((await stop).rc, 0);
}
