// Tags: safety
import assert from "node:assert/strict";
import { execFileSync, spawnSync } from "node:child_process";
import { once } from "node:events";
import { chmodSync, readFileSync, writeFileSync } from "node:fs";
import { dirname, join } from "node:path";
import { test } from "node:test";
import { cannedDaemon } from "../../cli/support/canned-daemon.js";
import { startWeb, WEB_LAUNCHER } from "../../cli/support/web-server.js";
import { clusterState } from "../../unit/status/cluster-states.js";

const TOKEN = "0123456789abcdef:first";
const skip = spawnSync("openssl", ["version"]).error !== undefined && "not installed: openssl";

test("the token guards all but the health checks, and renewed credentials are picked up", { skip }, async (context) => {
  const daemon = await cannedDaemon(clusterState());
  context.after(() => daemon.close());
  const [cert = "", key = "", token = ""] = ["cert", "key", "token"].map((name) => join(dirname(daemon.socket), name));
  const issue = () => {
    const options = "req -x509 -nodes -newkey ec -pkeyopt ec_paramgen_curve:P-256 -subj /CN=lb1".split(" ");
    execFileSync("openssl", [...options, "-keyout", key, "-out", cert], { stdio: "ignore" });
    return readFileSync(cert);
  };
  let ca = issue();
  const args = ["--tls-cert", cert, "--tls-key", key, "--token-file", token, "--stale-after", "600"];
  const startupError = () => spawnSync(process.execPath, [WEB_LAUNCHER, ...args], { encoding: "utf8" }).stderr;
  writeFileSync(token, "\n");
  chmodSync(token, 0o644);
  assert.match(startupError(), /chmod o=/);
  chmodSync(token, 0o600);
  assert.match(startupError(), /at least 16/);
  writeFileSync(token, `${TOKEN}\n`);

  const web = await startWeb(context, daemon.socket, ...args);
  const options = (authorization = "") => ({ ca, servername: "lb1", headers: { authorization, host: "lb1" } });
  const status = async (path: string, authorization = "") => (await web.get(path, options(authorization))).status;
  for (const path of ["/", "/metrics", "/api/v1/stream", "/health/../metrics", `/metrics?token=${TOKEN}`])
    assert.equal(await status(path), 401, path);
  assert.match((await web.get("/", options())).headers["www-authenticate"] ?? "", /^Basic /);
  assert.equal(await status("/metrics", `Bearer ${TOKEN}x`), 401);
  assert.equal(await status("/metrics", `Bearer ${TOKEN}`), 200);
  assert.equal(await status("/metrics", `Basic ${btoa(`anyone:${TOKEN}`)}`), 200);
  assert.equal(await status("/health/resources/vip"), 200);

  writeFileSync(cert, "truncated");
  await web.waitForLog(/keeping the previous credentials/);
  assert.equal(await status("/health"), 200);
  ca = issue();
  await web.waitForLog(/loaded a new certificate/);
  const stream = await web.open("/api/v1/stream", options(`Bearer ${TOKEN}`));
  const ended = once(stream.resume(), "error");
  writeFileSync(token, `${TOKEN}2`);
  await ended;
  assert.equal(await status("/metrics", `Bearer ${TOKEN}`), 401);
  assert.equal(await status("/metrics", `Bearer ${TOKEN}2`), 200);
  assert.ok(!web.log().includes(TOKEN));
});
