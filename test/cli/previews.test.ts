/** A preview runs nothing that its input names, hides nothing of that input, and does not contradict itself. */

import assert from "node:assert/strict";
import { chmodSync, existsSync } from "node:fs";
import { basename, dirname } from "node:path";
import { test } from "node:test";
import { readConfiguration } from "../../sim/scenario/configuration-text.js";
import { ExitCode } from "../../src/cli/common/exit-codes.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import { IdealCluster } from "./support/ideal-cluster.js";

const ADDRESS = "setup address --name shop --vip 198.18.0.80";
const CHECK = "ocf:quorate:check params";

/** The definitions of a primitive, and how a preview shows the trial that it does not run. */
const WITHHELD = {
  [`${CHECK} command=true`]: /x as quorate-check: true/,
  [`${CHECK} command="PGPASSWORD=hunter2 true"`]: /PGPASSWORD=\*{6} true/,
  [`${CHECK} target=command:true user=root`]: /x as root: true/,
  [`${CHECK} target=http://198.18.0.9/shutdown`]: /x as root: .*shutdown/,
  [`${CHECK} target=http://me:hunter2@127.0.0.1/`]: /x as root: .*me:\*{6}@/,
  [`${CHECK} target=https://127.0.0.1/ ca_file=/etc/shadow`]: /ca_file=/,
  "ocf:quorate:haproxy params binary=true": /x as root: ocf:quorate:haproxy binary=true/,
  "ocf:quorate:nginx params conf=/etc/other.conf": /conf=/,
  "ocf:quorate:nginx params unit=other": /unit=/,
  "ocf:quorate:httpd params envfile=/etc/other": /envfile=/,
  "ocf:quorate:routed-vip params ip=198.18.0.9 socket=/run/other": /socket=/,
  "ocf:quorate:Dummy meta requires=quorum": /x as root: ocf:quorate:Dummy/,
};

for (const [definition, shown] of Object.entries(WITHHELD)) {
  test(`a preview tries ${definition} only on request`, async (context) => {
    const cluster = new IdealCluster(context);
    const file = cluster.writeFile(`primitive x ${definition}`);
    for (const line of ["plan", "apply --dry-run", "apply --no", "load update --dry-run"]) {
      const output = await cluster.crm(
        `configure ${line} ${file}`,
        line.endsWith("--no") ? ExitCode.error : ExitCode.ok,
      );
      assert.match(output, shown);
      assert.doesNotMatch(output, /no service/);
    }
    assert.deepEqual(cluster.trials, []);
    await cluster.crm(`configure plan ${file} --run-checks`);
    assert.deepEqual(cluster.trials, ["x@lb1", "x@lb2", "x@lb3"]);
  });
}

test("a preview does not run the check of a running unit", async (context) => {
  const cluster = new IdealCluster(context);
  await cluster.crm("setup service --unit shop --vip 198.18.0.80 --may-run-twice");
  cluster.requests.length = 0;
  assert.match(
    await cluster.crm("setup service --check command:true --dry-run"),
    /on lb1, shop-unit as quorate-check: true/,
  );
  assert.deepEqual(cluster.trials, []);
});

test("--no does not commit a command that no trial would run", async (context) => {
  const cluster = new IdealCluster(context);
  const { revision } = cluster.state;
  await cluster.crm(`configure apply --no ${cluster.writeFile("alert pager /bin/true")}`, ExitCode.error);
  assert.equal(cluster.state.revision, revision);
});

test("a preview does not send a stored secret to another port", async (context) => {
  const cluster = new IdealCluster(context);
  const configuration = readConfiguration([`primitive x ${CHECK} target=http://127.0.0.1/ host=lrm://`], {});
  cluster.commit({ configuration, secrets: { x: { host: "hunter2" } } });
  assert.match(await cluster.crm("resource param x set target http://127.0.0.1:8000/ --dry-run"), /host=\*{6}/);
  assert.deepEqual(cluster.trials, []);
});

test("a preview does not run a program that the input calls a fence agent", async (context) => {
  const cluster = new IdealCluster(context);
  const program = cluster.writeFile('#!/bin/sh\n: >"$0.ran"\n');
  chmodSync(program, 0o755);
  const { QUORATE_FENCE_DIR = "" } = process.env;
  context.after(() => Object.assign(process.env, { QUORATE_FENCE_DIR }));
  process.env.QUORATE_FENCE_DIR = dirname(program);
  await cluster.crm(`configure primitive x stonith:${basename(program)} --dry-run`);
  assert.equal(existsSync(`${program}.ran`), false);
});

test("on a terminal, a command runs after the confirmation, and its failure still prevents the change", async (context) => {
  const cluster = new IdealCluster(context);
  const attempts = () => cluster.trials.filter((trial) => trial.startsWith("shop-check")).length;
  const attemptsAtQuestions: number[] = [];
  cluster.answerQuestion = () => {
    attemptsAtQuestions.push(attempts());
    return "y";
  };
  cluster.answerTrial = ({ operation }) => (operation.resource === "shop-check" ? { rc: OcfRc.degraded } : undefined);
  assert.match(await cluster.crm(`${ADDRESS} --check command:false`, ExitCode.unsafe), /fails on every node/);
  assert.deepEqual(attemptsAtQuestions, [0]);
  assert.equal(cluster.trials.length, 6, "each node tries the address and the check once");
});

test("a preview lists what the options of a set-up do not explain", async (context) => {
  const cluster = new IdealCluster(context);
  await cluster.crm("setup load-balancer --vip 198.18.0.80 --proxy haproxy");
  const text = (await cluster.crm("configure show"))
    .replace("0.80", "0.81")
    .replace(/quorate:haproxy[^"]*"[^"]*"/, "$& params binary=true");
  const output = await cluster.crm(`configure plan ${cluster.writeFile(`${text}location off lb-vip -inf: lb3`)}`);
  assert.match(output, /\+ serve 198.18.0.81 .*\+ lb-proxy: params binary: true\n {2}\+ constraint off/s);
  assert.doesNotMatch(output, /params ip/);
});

test("the preview of a removal says that the service stops", async (context) => {
  const cluster = new IdealCluster(context);
  await cluster.crm(ADDRESS);
  const output = await cluster.crm("setup remove shop --dry-run");
  assert.match(output, /will stop/);
  assert.doesNotMatch(output, /no service/);
});

test("the preview of a removal does not say that an adopted proxy stops", async (context) => {
  const cluster = new IdealCluster(context);
  await cluster.crm("setup load-balancer --vip 198.18.0.81 --proxy haproxy");
  const output = await cluster.crm("setup remove lb --dry-run");
  assert.match(output, /lb-proxy will be deleted: it keeps running where/);
  assert.match(output, /lb-vip will stop/);
  assert.doesNotMatch(output, /lb-proxy.* will stop/);
  assert.match(await cluster.crm("setup remove lb --yes"), /lb-proxy will be deleted: it keeps running/);
});

for (const [line, warning] of [
  ["resource stop shop", /will stop/],
  ["node standby lb2 lb3", /will no longer fail over/],
] as const)
  test(`on a terminal, crm ${line} warns and asks first`, async (context) => {
    const cluster = new IdealCluster(context);
    await cluster.crm(ADDRESS);
    cluster.requests.length = 0;
    cluster.answerQuestion = () => "n";
    assert.match(await cluster.crm(line, ExitCode.error), warning);
    assert.ok(cluster.requests.every(({ kind }) => kind === "get-state"));
  });
