/** The proxy agents' handling of backends, monitor levels and old workers. */
import assert from "node:assert/strict";
import { execFileSync } from "node:child_process";
import { once } from "node:events";
import { appendFileSync, readFileSync, writeFileSync } from "node:fs";
import { createServer, type Server } from "node:http";
import { type AddressInfo, connect, type NetConnectOpts, type Socket } from "node:net";
import { test } from "node:test";
import { setTimeout as sleep } from "node:timers/promises";
import { createServer as createTlsServer } from "node:tls";
import { makeCertificate } from "../../unit/daemon/files/certificate.js";
import { listChildPids, type Params } from "../../unit/resource-agents/agent-under-test.js";
import { eventually } from "../support/eventually.js";
import { inLab } from "../support/in-lab.js";
import { signalAndWait } from "../support/signals.js";
import { httpGet } from "./http-client.js";
import { SERVERS, type ServerKind, ServerUnderTest } from "./server-fixtures.js";

const BACKEND_PORT = 18070;
const DEGRADED = 190;
const READ_HTACCESS = "<Directory />\nAllowOverride All\n</Directory>";

/** A proxy with one backend server. The pseudo-parameter `level` sets OCF_CHECK_LEVEL. */
class ProxyUnderTest extends ServerUnderTest {
  private readonly backends: Server[] = [];

  override environment({ level, ...params }: Params = {}): Record<string, string> {
    const environment = super.environment(params);
    if (params.url === undefined) delete environment.OCF_RESKEY_url;
    return { ...environment, ...(level === undefined ? {} : { OCF_CHECK_LEVEL: level }) };
  }

  async startBackend(): Promise<Server> {
    const server = createServer(({ url }, response) => {
      if (url === "/never") server.emit("never");
      else response.end("backend");
    }).listen(BACKEND_PORT, "127.0.0.1");
    this.backends.push(server);
    await once(server, "listening");
    return server;
  }

  override async dispose(): Promise<void> {
    await super.dispose();
    for (const server of this.backends) {
      server.closeAllConnections();
      server.close();
    }
  }

  /** Gives Apache four workers of this multi-processing module. */
  limitApache(mpm: string, extra = ""): void {
    const base = this.kind.configuration(this.directory, this.port, "own").replaceAll("mpm_event", `mpm_${mpm}`);
    const threads = mpm === "prefork" ? "" : "ThreadsPerChild 2\nServerLimit 2\n";
    writeFileSync(this.conf, `${base}MaxRequestWorkers 4\n${threads}${extra}\n`);
  }

  useBackend(check = "check inter 100ms"): void {
    const baseConfiguration = this.kind.configuration(this.directory, this.port, "own");
    const proxying =
      this.kind.agent === "nginx"
        ? baseConfiguration.replace("return 200 own;", `proxy_pass http://127.0.0.1:${BACKEND_PORT};`)
        : baseConfiguration.replace(
            /http-request return.*/,
            `default_backend app\nbackend app\n  server one 127.0.0.1:${BACKEND_PORT} ${check}`,
          );
    writeFileSync(this.conf, proxying);
  }
}

await inLab(import.meta.url, () => {
  const [haproxy, nginx, httpd] = SERVERS;
  assert.ok(haproxy && nginx && httpd);

  proxyTest(haproxy, "a reload fails while the state file overrides a changed server", async (subject) => {
    const stateFile = `${subject.directory}/servers.state`;
    const head = readFileSync(subject.conf, "utf8").replace("global\n", `global\nserver-state-file ${stateFile}\n`);
    const load = (action: string, server: string, source = "global") => {
      writeFileSync(subject.conf, `${head}backend db\nload-server-state-from-file ${source}\nserver one ${server}\n`);
      return subject.run(action);
    };
    const old = "127.0.0.9:81 check port 90 addr 127.0.0.8";
    await load("start", old);
    const socket = `UNIX-CONNECT:${subject.directory}/stats.sock`;
    writeFileSync(stateFile, execFileSync("socat", ["-t", "30", "-", socket], { input: "show servers state\n" }));
    const moved = old.replace(":81", ":82");
    for (const [server, reason] of [
      [moved, /db\/one still has the port 81 instead of 82.*remove 'load-server-state-from-file'/],
      [`${moved} weight 2`, /port 81 instead of 82/],
      [`${old} port 91`, /check port 90 instead of 91/],
      [`${old} addr 127.0.0.7`, /check address 127.0.0.8 instead of 127.0.0.7/],
      [`${old} ssl verify none`, /no-ssl instead of ssl/],
      [old.replace("127.0.0.9", "localhost"), /address 127.0.0.9 instead of localhost/],
    ] as const) {
      const { rc, stderr } = await load("reload", server);
      assert.equal(rc, DEGRADED, server);
      assert.match(stderr, reason);
    }
    assert.equal((await load("reload", old)).rc, 0);
    const added =
      "server two localhost:83 check check-ssl verify none\nserver three [::1]:84 ssl verify none\nserver four 127.0.0.1";
    assert.equal((await load("reload", `${old.replace(".9:", ".6:")}\n${added}`)).rc, 0);
    assert.equal((await load("reload", moved, "none")).rc, 0);
  });

  for (const kind of [haproxy, nginx]) {
    proxyTest(kind, "start waits for the backend, and then the proxy serves", async (subject) => {
      const started = subject.run("start", { url: subject.url, backend_wait: "20" });
      await eventually("the proxy itself answers", async () => assert.notEqual(await httpStatus(subject), undefined));
      await subject.startBackend();
      const { rc, stderr } = await started;
      assert.deepEqual([rc, stderr.includes("no backend")], [0, false]);
      assert.equal(await httpGet(subject.url), "backend");
    });

    proxyTest(kind, "start succeeds without a backend once backend_wait has passed", async (subject) => {
      const { rc, stderr } = await subject.run("start", { url: subject.url, backend_wait: "0.2" });
      assert.equal(rc, 0);
      assert.match(stderr, /no backend is up after 0.2 s: starting anyway/);
    });

    proxyTest(kind, "OCF_CHECK_LEVEL sets the monitor depth", async (subject) => {
      const url = { url: subject.url };
      await subject.run("start", { ...url, backend_wait: "0" });
      await eventually("the proxy knows that it has no backend", async () =>
        assert.notEqual(await httpStatus(subject), 200),
      );
      assert.deepEqual(await codesByLevel(subject, url), { none: DEGRADED, 0: 0, 10: 0, 20: DEGRADED });
      await subject.startBackend();
      await eventually("the backend is used", async () => assert.equal(await httpStatus(subject), 200));
      assert.deepEqual(await codesByLevel(subject, url), { none: 0, 0: 0, 10: 0, 20: 0 });
      await signalAndWait(listChildPids(subject.watchedPid()), "SIGSTOP");
      assert.deepEqual(await codesByLevel(subject, url), { none: 1, 0: 0, 10: 1, 20: 1 });
      const { rc, reason } = await subject.run("monitor", { ...url, level: "close" });
      assert.deepEqual([rc, reason.includes("OCF_CHECK_LEVEL")], [6, true]);
    });

    proxyTest(kind, "a backend that hangs degrades the proxy, and a proxy that hangs fails", async (subject) => {
      await subject.startBackend();
      writeFileSync(subject.conf, readFileSync(subject.conf, "utf8").replace(/.*stats socket.*\n/, ""));
      await subject.run("start", { backend_wait: "0" });
      const url = { url: `${subject.url}never` };
      const { rc, reason } = await subject.run("monitor", url);
      assert.equal(rc, DEGRADED);
      assert.match(reason, /did not respond within 1 s: check the backends/);
      await signalAndWait(listChildPids(subject.watchedPid()), "SIGSTOP");
      assert.equal((await subject.run("monitor", url)).rc, 1);
    });

    proxyTest(kind, "an untrusted certificate degrades the proxy, and is named as the cause", async (subject) => {
      const { certificate: cert, key } = makeCertificate("site", 1);
      const server = createTlsServer({ cert, key }).listen(0, "127.0.0.1");
      await once(server, "listening");
      await subject.run("start", { backend_wait: "0" });
      const url = `https://127.0.0.1:${(server.address() as AddressInfo).port}/`;
      const { rc, reason } = await subject.run("monitor", { url }).finally(() => server.close());
      assert.equal(rc, DEGRADED);
      assert.match(reason, /has a certificate that is untrusted/);
    });

    proxyTest(kind, "the oldest workers beyond max_old_workers are terminated", async (subject) => {
      const server = await subject.startBackend();
      await subject.run("start", { backend_wait: "0" });
      const pid = subject.watchedPid();
      const held: { readonly closed: boolean }[] = [];
      for (let reload = 0; reload < 3; reload++) {
        held.push(await holdRequest(subject.port, server));
        assert.equal((await subject.run("reload", { max_old_workers: "9" })).rc, 0);
        await eventually("nginx's old workers are shutting down", () =>
          assert.ok(listChildPids(pid).filter(isAcceptingWorker).length <= 1),
        );
      }
      await eventually("each held request keeps a worker", () => assert.ok(listChildPids(pid).length >= 4));
      const { rc, stderr } = await subject.run("monitor", { max_old_workers: "1" });
      assert.equal(rc, 0, stderr);
      await eventually("two connections are closed", () => assert.equal(held.filter(({ closed }) => closed).length, 2));
      assert.deepEqual(
        held.map(({ closed }) => closed),
        [true, true, false],
      );
    });
  }

  proxyTest(haproxy, "server_states is applied and undone, whatever the form of the configuration", async (subject) => {
    const address = `127.0.0.1:${BACKEND_PORT}`;
    subject.useBackend(`weight 7\n  server-template t 2 ${address} # pool\n  server off ${address} disabled`);
    appendFileSync(subject.conf, `\nbackend hashed\n  balance source\n  server one ${address} weight 2\n`);
    const socket = `${subject.directory}/stats.sock`;
    const servers = () =>
      execFileSync("socat", ["-", socket], { input: "show stat -1 4 -1\n", encoding: "utf8" })
        .split("\n")
        .map((line) => line.split(","))
        .filter((fields) => fields[32] === "2")
        .map((fields) => `${fields[0]}/${fields[1]} ${fields[17]} ${fields[18]}`);
    const server_states = "app/one=drain app/t2=maint app/t1=9 app/off=drain hashed/one=drain app/gone=maint";
    assert.equal((await subject.run("start", { server_states })).rc, 0);
    const overridden = [
      "app/one DRAIN 0",
      "app/t1 no check 9",
      "app/t2 MAINT 1",
      "app/off DRAIN 0",
      "hashed/one DRAIN 0",
    ];
    assert.deepEqual(servers(), overridden);
    assert.equal((await subject.run("monitor")).rc, 0);
    assert.deepEqual(servers(), overridden, "a monitor with outdated parameters changes nothing");
    const hostile = { server_states: "app/one=drain;shutdown app/t1=257" };
    assert.equal((await subject.run("reload-agent", hostile)).rc, 0);
    const configured = ["app/one no check 7", "app/t1 no check 1", "app/t2 no check 1", "app/off MAINT 1"];
    await eventually("the new worker answers", () => assert.ok(servers().includes("hashed/one no check 2")));
    assert.deepEqual(servers().slice(0, 4), configured);
    assert.match(
      (await subject.run("monitor", hostile)).reason,
      /ignoring the invalid entry 'app\/one=drain;shutdown'/,
    );
  });

  proxyTest(haproxy, "full stats sockets only degrade the proxy, and do not hide that it hangs", async (subject) => {
    await subject.run("start", { backend_wait: "0" });
    await expectDegradedWhileFull(subject, { path: `${subject.directory}/stats.sock` }, 12, {}, /stats maxconn/);
  });

  proxyTest(nginx, "a connection limit only degrades the server, and does not hide that it hangs", async (subject) => {
    subject.configure("own");
    await subject.run("start", { backend_wait: "0" });
    const target = { host: "127.0.0.1", port: subject.port };
    await expectDegradedWhileFull(subject, target, 80, { url: subject.url }, /limits on connections/);
  });

  for (const mpm of ["event", "worker", "prefork"]) {
    proxyTest(
      httpd,
      `occupied ${mpm} workers only degrade the server, and do not hide that it hangs`,
      async (subject) => {
        subject.limitApache(mpm);
        await subject.run("start");
        const target = { host: "127.0.0.1", port: subject.port };
        await expectDegradedWhileFull(subject, target, 12, { url: subject.url }, /limits on connections/);
      },
    );

    proxyTest(httpd, `${mpm} workers that are blocked on a file fail the monitor`, async (subject) => {
      subject.limitApache(mpm, READ_HTACCESS);
      await expectFailureWhileBlocked(subject, 8);
    });
  }

  proxyTest(
    httpd,
    "an idle event worker that gets no connection does not hide that the others hang",
    async (subject) => {
      // A process is left with such a worker by chance, so the test needs many processes.
      const processes = "ServerLimit 12\nStartServers 12\nMaxRequestWorkers 24";
      subject.limitApache("event", `${processes}\n${READ_HTACCESS}`);
      await expectFailureWhileBlocked(subject, 48);
    },
  );

  proxyTest(httpd, "occupied workers are recognized without CAP_SYS_PTRACE", async (subject) => {
    subject.limitApache("prefork");
    await subject.run("start");
    subject.wrapper = ["setpriv", "--bounding-set=-sys_ptrace"];
    const target = { host: "127.0.0.1", port: subject.port };
    await expectDegradedWhileFull(subject, target, 12, { url: subject.url }, /limits on connections/);
  });

  proxyTest(haproxy, "start does not wait if no server has a health check", async (subject) => {
    subject.useBackend("");
    const { stderr } = await subject.run("start", { backend_wait: "20" });
    assert.equal(stderr, "");
  });
});

function proxyTest(kind: ServerKind, title: string, body: (subject: ProxyUnderTest) => Promise<void>): void {
  test(`${kind.agent}: ${title}`, { skip: kind.skipReason }, async () => {
    const subject = new ProxyUnderTest(kind);
    try {
      subject.useBackend();
      await body(subject);
    } finally {
      await subject.dispose();
    }
  });
}

/** Starts Apache, and sends `count` requests that each block a worker. The monitor must fail. */
async function expectFailureWhileBlocked(subject: ProxyUnderTest, count: number): Promise<void> {
  // Apache opens .htaccess for every request, and the open of a FIFO waits for a writer.
  execFileSync("mkfifo", [`${subject.directory}/own/.htaccess`]);
  await subject.run("start");
  for (let sent = 0; sent < count; sent++) {
    void httpStatus(subject);
    // Apache's processes compete for a connection only if it arrives alone.
    await sleep(20);
  }
  // A pause by `--stall` wakes every thread, which looks like work. Few monitors fall between two pauses.
  await eventually(
    "the monitor fails",
    async () => {
      const { rc, reason } = await subject.run("monitor", { url: subject.url });
      assert.equal(rc, 1, reason);
      assert.match(reason, /did not respond/);
    },
    300_000,
  );
}

/** Holds `count` unfinished requests. The monitor must give the warning, and must fail once the workers are suspended. */
async function expectDegradedWhileFull(
  subject: ProxyUnderTest,
  target: NetConnectOpts,
  count: number,
  params: Params,
  warning: RegExp,
): Promise<void> {
  const sockets: Socket[] = [];
  const fillAndMonitor = async () => {
    for (let added = 0; added < count; added++) {
      const socket = connect(target).on("error", () => undefined);
      sockets.push(socket);
      await new Promise((resolve) => socket.write("GET /", resolve));
    }
    return subject.run("monitor", params);
  };
  try {
    let result = await fillAndMonitor();
    // nginx makes room by closing the connections whose requests it has not read yet, so one round may not fill it.
    for (let round = 1; result.rc === 0 && round < 10; round++) result = await fillAndMonitor();
    assert.equal(result.rc, DEGRADED, result.reason);
    assert.match(result.reason, warning);
    await signalAndWait(listChildPids(subject.watchedPid()), "SIGSTOP");
    assert.equal((await subject.run("monitor", params)).rc, 1);
  } finally {
    for (const socket of sockets) socket.destroy();
  }
}

/** The HTTP status of the proxy's response; undefined if the request fails. */
async function httpStatus(subject: ProxyUnderTest): Promise<number | undefined> {
  return fetch(subject.url, { headers: { connection: "close" } }).then(
    ({ status }) => status,
    () => undefined,
  );
}

async function codesByLevel(subject: ProxyUnderTest, params: Params): Promise<Readonly<Record<string, number>>> {
  const codes: Record<string, number> = { none: (await subject.run("monitor", params)).rc };
  for (const level of ["0", "10", "20"]) codes[level] = (await subject.run("monitor", { ...params, level })).rc;
  return codes;
}

/** True if the worker still accepts connections, according to its process title. */
function isAcceptingWorker(pid: number): boolean {
  return /^nginx: worker process\0*$/.test(readFileSync(`/proc/${pid}/cmdline`, "utf8"));
}

/** Sends a request that the backend never answers, and resolves once the backend has received it. */
async function holdRequest(port: number, server: Server): Promise<{ readonly closed: boolean }> {
  const state = { closed: false };
  const socket = connect(port, "127.0.0.1");
  socket
    .on("error", () => undefined)
    .once("close", () => {
      state.closed = true;
    });
  socket.write("GET /never HTTP/1.1\r\nHost: localhost\r\n\r\n");
  await once(server, "never");
  return state;
}
