// Tags: full
/** Runs quorate-witness as a process: configuration errors, keys, startup and shutdown. */
import assert from "node:assert/strict";
import { spawn, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, mkdirSync, renameSync, symlinkSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { fileURLToPath } from "node:url";
import { witnessKey } from "../../../../src/daemon/witness/tls.js";
import { freePort } from "../loopback.js";
import { temporaryDirectory } from "../temporary-directory.js";

/** Relative to the compiled file in dist/test/unit/daemon/witness. */
const BIN = fileURLToPath(new URL("../../../../../bin", import.meta.url));

function start(context: TestContext, program: string, ...args: string[]) {
  const child = spawn(process.execPath, [join(BIN, program), ...args], { stdio: ["ignore", "pipe", "pipe"] });
  let output = "";
  for (const stream of [child.stdout, child.stderr]) stream.on("data", (chunk) => (output += chunk));
  context.after(() => child.kill("SIGKILL"));
  const exited = once(child, "close").then(([code]) => ({ code, output }));
  return { child, exited, hasPrinted: (text: string) => output.includes(text) };
}

async function setUp(context: TestContext) {
  const directory = temporaryDirectory(context);
  const pathTo = (name: string) => join(directory, name);
  const config = pathTo("witness.yaml");
  const key = pathTo("web.key");
  writeFileSync(key, `${"ab".repeat(32)}\n`, { mode: 0o600 });
  const port = await freePort();
  writeFileSync(config, `port: ${port}\nstate: ${pathTo("state")}\nclusters: [{ name: web, key: ${key} }]\n`);
  return { pathTo, config, key, port };
}

test("--check confirms a valid configuration and reports errors", async (context) => {
  const { pathTo, config, key } = await setUp(context);
  assert.deepEqual(await start(context, "quorate-witness.js", "--config", config, "--check").exited, {
    code: 0,
    output: `${config}: valid; serves these clusters: web\n`,
  });
  writeFileSync(key, "short\n");
  const bad = await start(context, "quorate-witness.js", "--config", config, "--check").exited;
  assert.equal(bad.code, 78);
  assert.match(bad.output, /cluster web: .*print it on a node of that cluster with: quorated --witness-key/);
  chmodSync(config, 0o666);
  assert.match((await start(context, "quorate-witness.js", "--config", config).exited).output, /chmod go-w/);
  const missing = await start(context, "quorate-witness.js", "--config", pathTo("nothing.yaml")).exited;
  assert.equal(missing.code, 66);
  assert.equal((await start(context, "quorate-witness.js", "--port", "1").exited).code, 64);
});

test("--check refuses a key that other users can replace", async (context) => {
  const { pathTo, config, key } = await setUp(context);
  mkdirSync(pathTo("open"));
  chmodSync(pathTo("open"), 0o777);
  renameSync(key, pathTo("open/web.key"));
  symlinkSync(pathTo("open/web.key"), key);
  const { code, output } = await start(context, "quorate-witness.js", "--config", config, "--check").exited;
  assert.equal(code, 78);
  assert.match(output, /web.key is refused: users other than root can write to .*open/);
});

test("under systemd, --check refuses a key that only root can read", {
  skip: process.geteuid?.() !== 0,
}, async (context) => {
  const { pathTo, config } = await setUp(context);
  chmodSync(pathTo("."), 0o755);
  writeFileSync(pathTo("getent"), "#!/bin/sh\necho quorate-witness:x:65534:65534::/:\n", { mode: 0o755 });
  const env = { PATH: pathTo("."), QUORATE_SYSTEMD_RUN: pathTo(".") };
  const args = [join(BIN, "quorate-witness.js"), "--config", config, "--check"];
  const { status, stderr } = spawnSync(process.execPath, args, { env, encoding: "utf8" });
  assert.equal(status, 78, stderr);
  assert.match(stderr, /cannot be read.*chown 65534 .*web.key/);
});

test("the witness starts, a second one on the same port fails, and SIGTERM stops it", async (context) => {
  const { config } = await setUp(context);
  const first = start(context, "quorate-witness.js", "--config", config);
  while (!first.hasPrinted("starting quorate-witness")) await once(first.child.stderr, "data");
  const second = await start(context, "quorate-witness.js", "--config", config).exited;
  assert.equal(second.code, 71);
  assert.match(second.output, /EADDRINUSE.*does another program use port/);
  first.child.kill("SIGTERM");
  const { code, output } = await first.exited;
  assert.equal(code, 0, output);
  assert.match(output, /exiting: shutdown requested/);
});

test("--witness-key prints a derived key, not the cluster key", async (context) => {
  const { pathTo } = await setUp(context);
  const clusterKey = "cd".repeat(32);
  writeFileSync(pathTo("key"), `${clusterKey}\n`, { mode: 0o600 });
  const node = "nodes: [{ name: lb1, id: 1, address: 127.0.0.1 }]";
  writeFileSync(pathTo("quorate.yaml"), `cluster: web\nnode: lb1\nkey: ${pathTo("key")}\n${node}\n`);
  const { code, output } = await start(context, "quorated.js", "--config", pathTo("quorate.yaml"), "--witness-key")
    .exited;
  assert.equal(code, 0, output);
  assert.equal(output, `${witnessKey("web", Buffer.from(clusterKey, "hex")).toString("hex")}\n`);
  assert.notEqual(output.trim(), clusterKey);
});
