// Tags: full
/** `crm file push` with files that load, but do harm. `deaf` loses a listener (sim/world/files.ts). */
import assert from "node:assert/strict";
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { CertificateAuthority } from "../../lab/services/certificate-authority.js";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const WEB = `primitive vip ocf:quorate:vip params ip=198.18.0.80
primitive proxy ocf:quorate:haproxy op monitor interval=10s
clone proxies proxy
colocation with-proxy inf: vip proxies
location home vip 100: lb1`;

const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };

/** Returns a cluster that manages /proxy.cfg. `push` returns the exit code and the output in one line. */
async function openCluster(context: TestContext, configuration: string) {
  const cluster = await SimulatedCluster.open(configuration);
  const runner = await CommandRunner.start(cluster.socket);
  const directory = mkdtempSync(join(tmpdir(), "rollouts-"));
  context.after(async () => {
    await runner.close();
    await cluster.close();
    rmSync(directory, { recursive: true });
  });
  const push = async (text: string, ...options: string[]) => {
    const source = join(directory, "new.cfg");
    writeFileSync(source, text);
    const { exitCode, stdout, stderr } = await runner.run("crm", [
      "file",
      "push",
      "/proxy.cfg",
      "--from",
      source,
      ...options,
    ]);
    return `${exitCode} ${stdout}${stderr}`.replace(/\s+/g, " ");
  };
  cluster.step("listen 80");
  cluster.step("crm file push first proxy /proxy.cfg=good");
  cluster.runFor(60_000);

  return { cluster, runner, directory, push };
}

test(
  "a push is rolled back unless the user insists or the service is down, as its dry run says",
  AS_ROOT,
  async (context) => {
    const { cluster, push } = await openCluster(context, WEB);
    const preview = await push("deaf", "--dry-run");
    assert.match(preview, /vip will be reloaded on lb2, lb3, lb1. A dry run cannot know .* a standby tests them first/);
    assert.doesNotMatch(preview, /no service/);
    assert.match(await push("deaf"), /^1 .*rolled back: on lb2, .*nothing listens on port 80 .*--no-undo/);
    assert.match(await push("deaf", "--no-undo"), /^0 /);
    assert.match(await push("good"), /^0 /);

    cluster.step("ports blocked lb1");
    cluster.runFor(15_000);
    assert.match(await push("deaf", "--dry-run"), /they will stay even if/);
    assert.match(await push("deaf"), /^0 /);
  },
);

test("if every node holds an address, the dry run promises no standby", AS_ROOT, async (context) => {
  const others = [2, 3].map(
    (n) => `primitive vip${n} ocf:quorate:vip params ip=198.18.0.8${n}
colocation with-proxy${n} inf: vip${n} proxies
location home${n} vip${n} 100: lb${n}`,
  );
  const { push } = await openCluster(context, [WEB, ...others].join("\n"));
  const preview = await push("deaf", "--dry-run");
  assert.match(preview, /no standby can test/);
  assert.doesNotMatch(preview, /a standby tests/);
});

test("an expired certificate replaces a valid one only with --force or in a rollback", AS_ROOT, async (context) => {
  const { runner, directory, push } = await openCluster(context, WEB);
  const authority = await CertificateAuthority.create(directory);
  const valid = readFileSync((await authority.issue("valid")).certFile, "utf8");
  const files = await authority.issue("expired", { expired: true });
  const expired = readFileSync(files.certFile, "utf8");

  assert.match(await push(valid), /^0 /);
  for (const option of ["--dry-run", "--yes"])
    assert.match(await push(expired, option), /^107 .*expired on 2020-01-31.*--force/);
  assert.match(await push(expired, "--force"), /^0 /);
  assert.match(await push(expired + valid), /^0 /, "the first certificate is unchanged");
  assert.match(await push(valid), /^0 /);
  assert.equal((await runner.run("crm", ["file", "rollback", "/proxy.cfg"])).exitCode, 0);
  assert.match(await push(valid + expired), /^0 /, "only the first certificate counts");
  assert.match(await push(expired), /^0 /, "the bundle had this certificate already");

  const key = readFileSync(files.keyFile, "utf8");
  assert.match(await push(valid + key), /^0 /);
  assert.match(await push(expired + key), /^107 .*expired on 2020-01-31/, "a secret file");
});
