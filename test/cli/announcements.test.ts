// Tags: full
/** A command says beforehand what clients may notice, also when it is not a dry run (S10). */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { type TestContext, test } from "node:test";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { openFixture } from "./support/cluster-fixture.js";
import { AS_ROOT, openCluster as openClusterWithFile, WEB } from "./support/proxy-file.js";
import { nodeOf, openCluster, setBackend } from "./support/served-cluster.js";

const noQuestion = () => assert.fail("it asks");

const APP = `primitive app ocf:test:Dummy meta requires=quorum resource-stickiness=100
location never app -inf: lb3`;
const INTERRUPTION = /WARNING: app will move from lb1 to lb2; sessions will end/g;

for (const line of ["resource move app lb2", "resource move app lb2 --pin"])
  test(`crm ${line} says that sessions end, and does not ask`, async (context) => {
    const cluster = await openCluster(context, APP);
    const output = await cluster.crm(line.replace("lb2", "lb2 --dry-run"));
    assert.match(output, /Impact:\s+app will move from lb1 to lb2; sessions will end/);
    assert.doesNotMatch(output, INTERRUPTION);
    const moved = await cluster.crm(line, ExitCode.ok, noQuestion);
    assert.equal(moved.match(INTERRUPTION)?.length, 1, moved);
    assert.equal(nodeOf(cluster, "app"), "lb2");
  });

test("a question includes the interruption, once", async (context) => {
  const cluster = await openCluster(context, APP);
  const declined = await cluster.crm("node standby lb1", ExitCode.error, () => "n");
  assert.match(declined, /will no longer fail over/);
  assert.equal(declined.match(INTERRUPTION)?.length, 1, declined);
  const accepted = await cluster.crm("node standby lb1", ExitCode.ok, () => "y");
  assert.equal(accepted.match(INTERRUPTION)?.length, 1, accepted);
});

test("a script is told of the interruption, and needs no option", async (context) => {
  const { crm } = await openFixture(APP, {}, context);
  assert.equal((await crm("node standby lb1")).match(INTERRUPTION)?.length, 1);
});

test("the move of a check, or one that keeps the sessions, is not announced", async (context) => {
  const check = "primitive seen ocf:quorate:check params target=tcp://127.0.0.1:80\nlocation near seen 100: lb1";
  const cluster = await openCluster(context, `${WEB}\n${check}`);
  assert.match(await cluster.crm("node standby lb1 --dry-run"), /seen will move.*/);
  assert.doesNotMatch(await cluster.crm("node standby lb1", ExitCode.ok, noQuestion), /WARNING/);
});

const NO_STANDBY = /WARNING: no standby can test the files first, so a mistake can reach the clients of vip on lb1/;
const PAIR = `${WEB}\nlocation never proxies -inf: lb3`;

/** Returns a cluster that manages /proxy.cfg, and a function that pushes that file on a terminal. */
async function openTerminal(context: TestContext, configuration: string) {
  const fixture = await openClusterWithFile(context, configuration);
  const source = join(fixture.directory, "edited.cfg");
  const pushOnTerminal = (text: string, exitCode: number, answer: () => string) => {
    writeFileSync(source, text);
    return fixture.cluster.crm(`file push /proxy.cfg --from ${source}`, exitCode, answer);
  };
  return { ...fixture, pushOnTerminal };
}

const ABSENCES = {
  "crm node standby lb2": "lb2 is in standby",
  "crm resource ban proxies lb2": "proxy does not run on lb2",
  "shutdown lb2": "lb2 is offline",
};

for (const [step, cause] of Object.entries(ABSENCES))
  test(`a push asks if the standby is missing because ${cause}`, AS_ROOT, async (context) => {
    const { cluster, push, pushOnTerminal } = await openTerminal(context, PAIR);
    assert.doesNotMatch(await pushOnTerminal("good too", ExitCode.ok, noQuestion), /no standby/);
    if (step.startsWith("crm ")) await cluster.crm(step.slice("crm ".length));
    else cluster.step(step);
    cluster.runFor(15_000);

    const warning = new RegExp(`no standby can test the files first, .* of vip on lb1: ${cause}`);
    assert.match(await push("deaf", "--dry-run"), warning);
    const { files } = cluster.state.revision;
    assert.match(await pushOnTerminal("deaf", ExitCode.error, () => "n"), warning);
    assert.deepEqual(cluster.state.revision.files, files);
    assert.match(await push("good again"), new RegExp(`^0 .*WARNING: ${warning.source}.*rolling out`));
  });

test("a push asks if every standby lacks a backend that the holder has", AS_ROOT, async (context) => {
  const { cluster, pushOnTerminal } = await openTerminal(context, WEB);
  setBackend(cluster, "app", 1, "lb1", "lb2", "lb3");
  setBackend(cluster, "api", 0, "lb1", "lb2", "lb3");
  assert.doesNotMatch(await pushOnTerminal("good too", ExitCode.ok, noQuestion), /no standby/);
  setBackend(cluster, "api", 1, "lb1", "lb3");
  assert.doesNotMatch(await pushOnTerminal("good again", ExitCode.ok, noQuestion), /no standby/);
  setBackend(cluster, "api", 0, "lb3");
  const output = await pushOnTerminal("deaf", ExitCode.error, () => "n");
  assert.match(output, new RegExp(`${NO_STANDBY.source}: .* backend api on lb2, .* backend api on lb3`));
});

test("a push asks if the standby lacks a listener, but not if only its firewall differs", AS_ROOT, async (context) => {
  const { cluster, pushOnTerminal } = await openTerminal(context, PAIR);
  cluster.step("ports blocked lb2");
  cluster.runFor(180_000);
  assert.match(await cluster.crm("status"), /lb2 would not serve port 80/);
  assert.doesNotMatch(await pushOnTerminal("good too", ExitCode.ok, noQuestion), /no standby/);
  cluster.step("ports open lb2");
  cluster.step("ports deaf lb2");
  cluster.runFor(180_000);
  const output = await pushOnTerminal("deaf", ExitCode.error, () => "n");
  assert.match(output, new RegExp(`${NO_STANDBY.source}: lb2 would not serve port 80`));
});

test("a renewal, a rollback and a restore warn of a missing standby, but do not ask", AS_ROOT, async (context) => {
  const { cluster, pushOnTerminal } = await openTerminal(context, PAIR);
  await cluster.crm("node standby lb2");
  cluster.settle();
  const certificate = readFileSync("test/fixtures/valid.crt", "utf8");
  assert.match(await pushOnTerminal(certificate, ExitCode.ok, noQuestion), NO_STANDBY);
  for (const verb of ["rollback", "restore"])
    assert.match(await cluster.crm(`file ${verb} /proxy.cfg`, ExitCode.ok, noQuestion), NO_STANDBY);
});

const WITHOUT_STANDBY = {
  "every node holds an address": `${PAIR}
primitive vip2 ocf:quorate:vip params ip=198.18.0.82
colocation with-proxy2 inf: vip2 proxies
location home2 vip2 100: lb2`,
  "only one node may run the proxy": `${PAIR}\nlocation nor proxies -inf: lb2`,
  "the server is not cloned": WEB.replace("clone proxies proxy\n", "").replace("vip proxies", "vip proxy"),
};

for (const [name, configuration] of Object.entries(WITHOUT_STANDBY))
  test(`a push warns, but does not ask, if ${name}`, AS_ROOT, async (context) => {
    const { pushOnTerminal } = await openTerminal(context, configuration);
    const output = await pushOnTerminal("good too", ExitCode.ok, noQuestion);
    assert.equal(output.match(/WARNING: no standby can test the files first/g)?.length, 1, output);
  });
