// Tags: safety
/** Another user holds the daemon's port. */
import assert from "node:assert/strict";
import { execFileSync, spawn } from "node:child_process";
import { randomBytes } from "node:crypto";
import { createSocket } from "node:dgram";
import { once } from "node:events";
import { mkdtempSync, writeFileSync } from "node:fs";
import { connect, createServer, isIPv6 } from "node:net";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { runOrFail } from "../../../lab/common/command.js";
import { programArgv } from "../../../lab/common/project.js";
import { takePort } from "../../../src/daemon/links/take-port.js";
import { logLines } from "../../unit/daemon/log-lines.js";
import { eventually } from "../support/eventually.js";
import { inLab } from "../support/in-lab.js";

const NOBODY = 65534;
const PEER_PORT = 6000;
const { logger } = logLines();
const nft = (command: string) => execFileSync("nft", [command], { encoding: "utf8" });

/** Runs a script that calls `ready` once it has the port. */
async function hold(context: TestContext, uid: number, script: string): Promise<void> {
  const code = `const ready = () => console.log(); ${script}`;
  const child = spawn(process.execPath, ["-e", `process.setuid(${uid}); ${code}`], { stdio: ["ignore", "pipe", 2] });
  context.after(() => child.kill());
  await once(child.stdout ?? child, "data");
}

async function listen(address: string, port: number) {
  const server = createServer((socket) => socket.end("daemon"));
  await once(server.listen(port, address), "listening");
  return server;
}

async function bind(address: string, port: number) {
  const socket = createSocket(isIPv6(address) ? "udp6" : "udp4");
  await once(socket.bind(port, address), "listening");
  return socket;
}

await inLab(import.meta.url, () => {
  for (const [address, port] of [
    ["127.0.0.1", 5405],
    ["::1", 5406],
  ] as const) {
    test(`TCP connections to ${address} reach the daemon, and the firewall sees the configured port`, async (context) => {
      await hold(context, NOBODY, `net.createServer((s) => s.end("intruder")).listen(${port}, "::", ready)`);
      const server = await takePort({ protocol: "tcp", address, port }, logger, (each) => listen(address, each));
      nft("flush ruleset");
      for (const hook of ["input", "output"]) {
        const rules = `policy drop; tcp dport ${port} accept; ct state established accept;`;
        nft(`table inet firewall { chain ${hook} { type filter hook ${hook} priority 0; ${rules} }; }`);
      }
      context.after(() => nft("flush ruleset"));
      assert.equal((await connect(port, address).toArray()).join(""), "daemon");
      server.close();
      await eventually("the rules are gone", () => assert.doesNotMatch(nft("list tables"), /quorate/));
    });

    test(`UDP on ${address} works in both directions, although the intruder is connected to the peer`, async (context) => {
      const intruder = `s.bind(${port}, "${address}", () => s.connect(${PEER_PORT}, "${address}", ready))`;
      await hold(context, NOBODY, `const s = dgram.createSocket("udp${isIPv6(address) ? 6 : 4}"); ${intruder}`);
      const socket = await takePort({ protocol: "udp", address, port }, logger, (each) => bind(address, each));
      const peer = await bind(address, PEER_PORT);
      context.after(() => void [socket.close(), peer.close()]);
      peer.send("ping", port, address);
      assert.equal(String((await once(socket, "message"))[0]), "ping");
      socket.send("pong", PEER_PORT, address);
      assert.equal((await once(peer, "message"))[1].port, port);
    });
  }

  test("a listener on all addresses gets its connections too", async (context) => {
    await hold(context, NOBODY, 'net.createServer((s) => s.end("intruder")).listen(5403, "::", ready)');
    const server = await takePort({ protocol: "tcp", address: undefined, port: 5403 }, logger, (each) =>
      listen("::", each),
    );
    context.after(() => server.close());
    assert.equal((await connect(5403, "127.0.0.1").toArray()).join(""), "daemon");
  });

  test("the port is taken without the right to bind a privileged one", async (context) => {
    await hold(context, NOBODY, 'net.createServer((s) => s.end("intruder")).listen(5404, "::", ready)');
    const server = await takePort({ protocol: "tcp", address: "127.0.0.1", port: 5404 }, logger, (each) =>
      each > 0 && each < 1024 ? Promise.reject(new Error("EACCES")) : listen("127.0.0.1", each),
    );
    context.after(() => server.close());
    assert.equal((await connect(5404, "127.0.0.1").toArray()).join(""), "daemon");
  });

  test("quorated --check accepts a port that the daemon can take", async (context) => {
    await hold(context, NOBODY, 'net.createServer().listen(5410, "::", ready)');
    const directory = mkdtempSync("/run/quorate-");
    const paths = { key: join(directory, "key"), state: join(directory, "state"), run: join(directory, "run") };
    const nodes = [{ name: "a", id: 1, address: "127.0.0.1" }];
    const file = join(directory, "quorate.yaml");
    writeFileSync(paths.key, randomBytes(32).toString("hex"), { mode: 0o600 });
    writeFileSync(file, JSON.stringify({ cluster: "lab", port: 5410, nodes, ...paths }));
    assert.match(await runOrFail([...programArgv("quorated"), "--check", "--config", file]), /: valid;/);
  });

  test("a port that root has bound is left alone", async (context) => {
    for (const [holder, port] of [
      ["127.0.0.1", 5407],
      ["0.0.0.0", 5408],
      ["::", 5409],
    ] as const) {
      await hold(context, 0, `net.createServer().listen(${port}, "${holder}", ready)`);
      const endpoint = { protocol: "tcp", address: "127.0.0.1", port } as const;
      await assert.rejects(
        takePort(endpoint, logger, (each) => listen(endpoint.address, each)),
        { code: "EADDRINUSE" },
      );
    }
  });
});
