// Tags: nightly
/** The server agents on imperfect hosts: full disks, foreign listeners, competing units, and the `ready` action. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, existsSync, mkdirSync, readFileSync, rmSync, symlinkSync, writeFileSync } from "node:fs";
import { createServer } from "node:net";
import { join } from "node:path";
import { test } from "node:test";
import { AgentUnderTest, missing, type Params } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab } from "../support/in-lab.js";
import { withSmallFileSystem } from "../support/small-file-system.js";
import { httpGet } from "./http-client.js";
import { SERVERS, type ServerKind, ServerUnderTest } from "./server-fixtures.js";

const DEGRADED = 190;
const ABSENT_ADDRESS = "198.18.0.200";

await inLab(import.meta.url, () => {
  for (const kind of SERVERS) {
    serverTest(kind, "starts although the last good copy cannot be saved", async (subject) => {
      await withSmallFileSystem(join(subject.directory, "keep"), async (disk) => {
        disk.fill();
        await expect(subject, "start", 0);
        assert.match((await expect(subject, "monitor", 0)).stderr, /cannot save the last good configuration/);
        assert.equal(await httpGet(subject.url), "first");
      });
    });

    serverTest(kind, "falls back if a valid configuration cannot start, and says so", async (subject) => {
      await expect(subject, "start", 0);
      await expect(subject, "stop", 0);
      editConfiguration(subject, "127.0.0.1", ABSENT_ADDRESS);
      await expect(subject, "start", 0, /starting with the last good configuration/);
      assert.equal(await httpGet(subject.url), "first");
      await expect(subject, "monitor", DEGRADED, /198\.18\.0\.200.*last good configuration/);
      await expect(subject, "ready", DEGRADED, /only the last good configuration works/);
      subject.configure("second");
      await expect(subject, "reload", 0);
      await expect(subject, "monitor", 0, /^$/);
    });

    serverTest(kind, "a configuration that has not served does not become the last good one", async (subject) => {
      await expect(subject, "start", 0);
      await expect(subject, "stop", 0);
      subject.configure("second");
      editConfiguration(subject, `:${subject.port}`, ":18001");
      const params = { url: subject.url, backend_wait: "0" };
      await expect(subject, "start", 0, /^$/, params);
      await expect(subject, "monitor", 1, /does not accept connections/, params);
      await expect(subject, "stop", 0, /^$/, params);
      rmSync(subject.conf);
      await expect(subject, "start", 0, /last good/);
      assert.equal(await httpGet(subject.url), "first");
    });

    serverTest(kind, "ready is right before, during and after a run", async (subject) => {
      await expect(subject, "ready", 5, /was not found/, { binary: "/no/such/program" });
      subject.breakConfiguration();
      await expect(subject, "ready", 1, /bogus|unexpected end of file/);
      subject.configure("first");
      editConfiguration(subject, "127.0.0.1", ABSENT_ADDRESS);
      await expect(subject, "ready", 0);
      assert.ok(!existsSync(join(subject.directory, "state")), "ready writes no state");
      subject.configure("first");
      const blocker = createServer().listen(subject.port, "0.0.0.0").unref();
      await once(blocker, "listening");
      await expect(subject, "ready", 1, new RegExp(`already in use by .*kill ${process.pid}`));
      blocker.close();
      await expect(subject, "start", 0);
      await expect(subject, "ready", 0);
      await expect(subject, "stop", 0);
      subject.breakConfiguration();
      await expect(subject, "ready", DEGRADED, /only the last good configuration works/);
    });

    serverTest(kind, "ready reports a certificate that is missing or about to expire", async (subject) => {
      const certificate = join(subject.directory, "site.pem");
      useCertificate(subject, certificate);
      await expect(subject, "ready", 1, /site\.pem/);
      createCertificate(certificate, 3);
      await expect(subject, "ready", DEGRADED, /certificate .*site\.pem expires on/);
      createCertificate(certificate, 90);
      await expect(subject, "ready", 0);
    });
  }

  const [haproxy, nginx, httpd] = SERVERS;
  assert.ok(haproxy && nginx && httpd);

  for (const kind of [haproxy, httpd]) {
    serverTest(kind, "creates the directory of its pid file, and is not ready if it cannot", async (subject) => {
      const run = join(subject.directory, "run");
      await withSmallFileSystem(run, async (disk) => {
        const params = { pidfile: join(run, "new", "pid") };
        for (const action of ["ready", "start", "stop"]) await expect(subject, action, 0, /^$/, params);
        disk.makeReadOnly();
        await expect(subject, "ready", 1, /new is not a writable directory/, params);
        await expect(subject, "start", 1, /cannot write the pid file/, params);
      });
    });
  }

  serverTest(haproxy, "is not ready without its chroot, or if it cannot create its stats socket", async (subject) => {
    const root = join(subject.directory, "root");
    const run = join(subject.directory, "run");
    editConfiguration(subject, "defaults\n", `  chroot ${root}\ndefaults\n`);
    await expect(subject, "ready", 1, /chroot .* does not exist/);
    mkdirSync(root);
    editConfiguration(subject, "/stats.sock", "/run/stats.sock");
    await expect(subject, "ready", 0);
    await withSmallFileSystem(run, async (disk) => {
      disk.makeReadOnly();
      await expect(subject, "ready", 1, /run is not a writable directory/);
      await expect(subject, "start", 1, /stats\.sock|failed to start/);
    });
  });

  serverTest(haproxy, "reports another HAProxy that joins its port, but not its own sockets", async (subject) => {
    editConfiguration(subject, /( {2}bind .*\n)/, "$1$1");
    await expect(subject, "start", 0);
    await expect(subject, "monitor", 0);
    const stray = new ServerUnderTest(haproxy);
    try {
      writeFileSync(stray.conf, haproxy.configuration(stray.directory, subject.port, "stale"));
      await expect(stray, "start", 0);
      const fix = new RegExp(`with haproxy \\(pid ${stray.watchedPid()}\\): (stop it|run)`);
      await expect(subject, "monitor", DEGRADED, fix);
      await expect(subject, "ready", DEGRADED, /already in use by haproxy.*the next start would fail/);
    } finally {
      await stray.dispose();
    }
    await expect(subject, "monitor", 0);
  });

  serverTest(haproxy, "a stats socket that was removed is no failure", async (subject) => {
    await expect(subject, "start", 0);
    rmSync(join(subject.directory, "stats.sock"));
    await expect(subject, "monitor", DEGRADED, /was removed or replaced/);
  });

  serverTest(haproxy, "logs to a syslog socket outside its chroot", async (subject) => {
    const root = join(subject.directory, "root");
    const socket = join(subject.directory, "log");
    mkdirSync(join(root, subject.directory), { recursive: true });
    const syslog = spawn("socat", ["-u", `UNIX-RECV:${socket}`, "-"]);
    let messages = "";
    syslog.stdout.on("data", (data) => {
      messages += data;
    });
    try {
      await eventually("the socket exists", () => assert.ok(existsSync(socket)));
      editConfiguration(subject, "defaults\n", `  chroot ${root}\n  log ${socket} local0\ndefaults\n  log global\n`);
      editConfiguration(subject, "mode http", "mode http\n  option httplog");
      await expect(subject, "start", 0);
      await httpGet(`${subject.url}logged`);
      await eventually("the request is logged", () => assert.match(messages, /GET \/logged/));
      assert.ok(!readFileSync("/proc/self/mounts", "utf8").includes(root), "the mount is private");
    } finally {
      syslog.kill();
    }
  });

  serverTest(nginx, "starts although the directory of its pid file is full", async (subject) => {
    await withSmallFileSystem(join(subject.directory, "run"), async (disk) => {
      disk.fill();
      editConfiguration(subject, "/nginx.pid", "/run/nginx.pid");
      for (const action of ["start", "monitor", "reload", "monitor", "stop"]) await expect(subject, action, 0);
      await assert.rejects(httpGet(subject.url));
    });
  });

  test("process: starts without its log and pid files on a read-only file system", async () => {
    const subject = new AgentUnderTest("process", { command: "sleep 60" });
    const logs = join(subject.directory, "logs");
    const params = { logfile: join(logs, "log"), pidfile: join(logs, "pid") };
    await expect(subject, "ready", 5, /logs does not exist/, params);
    await withSmallFileSystem(logs, async (disk) => {
      disk.makeReadOnly();
      await expect(subject, "start", 0, /without a log file/, params);
      for (const action of ["monitor", "ready", "stop"]) await expect(subject, action, 0, /^$/, params);
    });
    await checkCompetingUnit(subject, "sleep").finally(() => subject.dispose());
  });
});

function serverTest(kind: ServerKind, title: string, body: (subject: ServerUnderTest) => Promise<void>): void {
  test(`${kind.agent}: ${title}`, { skip: kind.skipReason || missing("openssl", "socat") }, async () => {
    const subject = new ServerUnderTest(kind);
    await body(subject).finally(() => subject.dispose());
  });
}

async function expect(subject: AgentUnderTest, action: string, rc: number, reason = /^$/, params: Params = {}) {
  const run = await subject.run(action, params);
  assert.equal(run.rc, rc, `${action}: ${run.stderr}`);
  assert.match(run.reason, reason);
  return run;
}

function editConfiguration({ conf }: ServerUnderTest, from: string | RegExp, to: string): void {
  writeFileSync(conf, readFileSync(conf, "utf8").replace(from, to));
}

function useCertificate(subject: ServerUnderTest, file: string): void {
  if (subject.kind.agent === "haproxy") editConfiguration(subject, /bind .*/, `$& ssl crt ${file}`);
  else if (subject.kind.agent === "nginx")
    editConfiguration(subject, /listen [^;]*/, "$& ssl; ssl_certificate site.pem; ssl_certificate_key site.pem");
  else
    appendFileSync(
      subject.conf,
      `LoadModule ssl_module /usr/lib/apache2/modules/mod_ssl.so\nSSLEngine on\nSSLCertificateFile ${file}\n`,
    );
}

function createCertificate(file: string, days: number): void {
  const options = `req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj /CN=site -days ${days} -keyout -`;
  writeFileSync(file, execFileSync("openssl", options.split(" "), { stdio: "pipe" }));
}

/** Creates the files by which systemd records that a unit is enabled or active. */
async function checkCompetingUnit(subject: AgentUnderTest, name: string): Promise<void> {
  await withSmallFileSystem("/etc/systemd/system", () =>
    withSmallFileSystem("/run/systemd", async () => {
      const wants = "/etc/systemd/system/multi-user.target.wants";
      for (const directory of ["/run/systemd/system", "/run/systemd/units", wants]) mkdirSync(directory);
      await expect(subject, "start", 0);
      await expect(subject, "monitor", 0);
      symlinkSync(`/lib/systemd/system/${name}.service`, join(wants, `${name}.service`));
      await expect(subject, "ready", DEGRADED, new RegExp(`is enabled, .*systemctl disable --now ${name}\\.service`));
      symlinkSync("0", `/run/systemd/units/invocation:${name}.service`);
      await expect(subject, "monitor", DEGRADED, /is enabled and active/);
      await expect(subject, "monitor", 0, /^$/, { unit: "none" });
    }),
  );
}
