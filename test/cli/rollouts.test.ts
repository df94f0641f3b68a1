// Tags: full
/** `crm file push` with files that load, but do harm. `deaf` loses a listener (sim/world/files.ts). */
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { CertificateAuthority } from "../../lab/services/certificate-authority.js";
import { AS_ROOT, openCluster, WEB } from "./support/proxy-file.js";

test(
  "a push is rolled back unless the user insists or the service is down, as its dry run says",
  AS_ROOT,
  async (context) => {
    const { cluster, push } = await openCluster(context, WEB);
    const preview = await push("deaf", "--dry-run");
    assert.match(preview, /vip will be reloaded on lb2, lb3, lb1. A dry run cannot know .* a standby tests them first/);
    assert.doesNotMatch(preview, /no service/);
    assert.match(await push("deaf"), /^69 .*rolled back: on lb2, .*nothing listens on port 80 .*--accept-loss port:80/);
    assert.match(await push("deaf", "--force"), /^69 /);
    assert.match(await push("deaf", "--no-undo"), /^0 .*WARNING: not tested: whether vip serves .* skips the test/);
    assert.match(await push("good"), /^0 /);

    cluster.step("ports blocked lb1 lb2 lb3");
    cluster.runFor(15_000);
    assert.match(await push("deaf", "--dry-run"), /they will stay even if/);
    assert.match(await push("deaf"), /^0 .*WARNING: not tested: whether vip serves .* it was down/);
  },
);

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
  assert.match(await push(expired), /^107 /, "the expired certificate becomes the first");

  const key = readFileSync(files.keyFile, "utf8");
  assert.match(await push(valid + key), /^0 /);
  assert.match(await push(expired + key), /^107 .*expired on 2020-01-31/, "a secret file");
});

test("a certificate that is not valid yet needs --force, unless clocks can explain it", AS_ROOT, async (context) => {
  const { directory, push } = await openCluster(context, WEB);
  const authority = await CertificateAuthority.create(directory);
  const validIn = async (minutes: number) =>
    readFileSync((await authority.issue("site", { days: { from: minutes / (24 * 60), to: 30 } })).certFile, "utf8");
  const valid = await validIn(0);
  const early = await validIn(60);

  assert.match(await push(valid), /^0 /);
  assert.match(await push(early, "--yes"), /^107 .*is not valid before \d{4}-\d\d-\d\d \d\d:\d\d UTC.*--force/);
  assert.match(await push(valid + early), /^0 /, "only the first certificate counts");
  assert.match(await push(await validIn(3)), /^0 /);
  assert.match(await push(early, "--force"), /^0 /);
  assert.match(await push(early + valid), /^0 /, "no valid certificate is replaced");
});

test("adding an expired certificate names the expiry if another node's is valid", AS_ROOT, async (context) => {
  const { cluster, runner, directory } = await openCluster(context, WEB);
  const authority = await CertificateAuthority.create(directory);
  const valid = await authority.issue("valid");
  const expired = await authority.issue("expired", { expired: true });
  await runner.run("crm", ["file", "add", "/site.pem", "--from", valid.certFile]);
  await runner.run("crm", ["file", "remove", "/site.pem"]);
  cluster.step("file lb1 /site.pem none");
  const { exitCode, stderr } = await runner.run("crm", ["file", "add", "/site.pem", "--from", expired.certFile]);
  assert.equal(exitCode, 107);
  assert.match(stderr, /expired on 2020-01-31/);
});

test("a push names the tests that it has skipped, and no others", AS_ROOT, async (context) => {
  const { push } = await openCluster(context, WEB);
  const unvalidated = await push("exposed");
  assert.match(unvalidated, /^0 .*WARNING: the validation of proxy was skipped on lb1 lb2 lb3: another user can/);
  assert.doesNotMatch(unvalidated, /backends/);
  assert.doesNotMatch(await push("good"), /skipped/);
  assert.match(await push("deaf exposed"), /^69 .*the validation of proxy was skipped on lb1 lb2 lb3/);
  const untested = await push("mute exposed");
  assert.match(untested, /^0 .*WARNING: the test of the backends of proxy was skipped on lb1 lb2 lb3: it did not/);
  assert.match(untested, /the validation of proxy was skipped/);
  await push("opaque", "--no-undo");
  assert.match(await push("good"), /^0 .*WARNING: the canary test of proxy was skipped on lb1 lb2 lb3/);
});

for (const meta of ["", " meta client-ports=80"])
  test(
    `the next holder probes the port that has replaced a ${meta ? "stated" : "learned"} one`,
    AS_ROOT,
    async (context) => {
      const { cluster, runner, push } = await openCluster(context, WEB.replace("\n", `${meta}\n`));
      const verdictAfter = async (step: string) => {
        cluster.step(step);
        cluster.runFor(15_000);
        return (await runner.run("crm_mon", ["-s"])).stdout;
      };
      const output = await push("moved", "--accept-loss", "port:80");
      assert.equal(output.includes("the stated ports of vip are now: 8000"), meta !== "");
      assert.match(await verdictAfter("crm resource ban vip lb1"), /^CLUSTER WARN: ban constraint: vip on lb1\n/);
      assert.match(await verdictAfter("ports blocked lb1 lb2 lb3"), /CRIT.*port 8000/);
    },
  );

test("a command that starts a proxy warns of an edit that it will load", AS_ROOT, async (context) => {
  const { cluster, runner } = await openCluster(context, WEB);
  cluster.step("crm node standby lb2");
  cluster.step("file lb2 /proxy.cfg deaf");
  cluster.runFor(20_000);
  const { stderr } = await runner.run("crm", ["node", "online", "lb2"]);
  assert.match(stderr, /WARNING: proxy will start on lb2 with an edit of \/proxy.cfg/);
});

test("a loss that is accepted while the proxy is stopped raises no alarm at its start", AS_ROOT, async (context) => {
  const { cluster, runner, push } = await openCluster(context, WEB);
  await runner.run("crm", ["--yes", "--wait", "resource", "stop", "proxies"]);
  assert.match(await push("moved", "--accept-loss", "port:80"), /^0 .*not tested: whether it serves clients/);
  await runner.run("crm", ["resource", "start", "proxies"]);
  cluster.runFor(15_000);
  assert.match((await runner.run("crm_mon", ["-s"])).stdout, /^CLUSTER OK/);
});
