// Tags: full
/** The ways to set the expectation of a backend. The tests set the attributes that the agent would report. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { reviewBackends } from "../../src/cli/crm/setup/backends.js";
import { Session } from "../../src/cli/operations/session.js";
import { formatExpectations } from "../../src/core/cib/health/backend-expectations.js";
import { expectationsOf } from "../../src/core/cib/health/backend-states.js";
import { describeRevivedBackends } from "../../src/core/health/forecast/backend-advice.js";
import { openFixture } from "./support/cluster-fixture.js";

const { cluster, runner, crm } = await openFixture("property cluster-name=sim");

const stored = () => formatExpectations(expectationsOf(cluster.state.revision.configuration, "lb-proxy"));

test("a set-up says when it cannot see the backends", async () => {
  const nginx = "setup load-balancer --dry-run --vip 198.18.0.100 --proxy nginx";
  assert.match(await crm(nginx), /cannot see the backends of nginx.*--name lb --check TARGET.*command:CLIENT/);
  assert.doesNotMatch(await crm(`${nginx} --check http://127.0.0.1/`), /cannot see/);
  assert.match(await crm(`${nginx} --expect db=one`, 64), /--expect cannot be used with nginx/);
  const apache = "setup service --dry-run --vip 198.18.0.100 --unit apache2 --may-run-twice";
  assert.match(await crm(apache), /cannot see the backends of apache2/);
});

test("a set-up proposes an expectation, and --yes does not accept it", async () => {
  await crm("setup load-balancer --yes --vip 198.18.0.100 --proxy haproxy --expect acme=optional");
  const attributes = { "servers-up": "1", "servers-down": "1", servers: "db a,ready,up,1 b,ready,down,1" };
  for (const [name, value] of Object.entries(attributes))
    await runner.run("attrd_updater", ["-N", "lb1", "-n", `${name}.lb-proxy.db`, "-U", value]);
  cluster.settle();
  const output = await crm("setup load-balancer --yes");
  assert.match(output, /db: 1\/2 up on lb1.*unknown backend: acme.*`crm backend expect db one`/s);
  assert.equal(stored(), "acme=optional");
});

test("an optional backend that gets its servers back is named", async () => {
  const report = async (up: string) => {
    await runner.run("attrd_updater", ["-N", "lb1", "-n", "servers-up.lb-proxy.acme", "-U", up]);
    await runner.run("attrd_updater", ["-N", "lb1", "-n", "servers-down.lb-proxy.acme", "-U", "1"]);
    cluster.settle();
    return cluster.state;
  };
  const empty = await report("0");
  const revived = await report("1");
  assert.match(describeRevivedBackends(empty, revived).join(), /acme has servers again.*crm backend expect acme all/);
  assert.deepEqual(describeRevivedBackends(revived, revived), []);
  for (const count of ["up", "down"])
    await runner.run("attrd_updater", ["-N", "lb1", "-n", `servers-${count}.lb-proxy.acme`, "-D"]);
  cluster.settle();
});

test("the command changes one backend, and runs no operation", async () => {
  const operations = () => Object.values(cluster.state.status.nodes).map((node) => node.operations);
  const earlier = operations();
  await crm("backend expect db one");
  assert.equal(stored(), "acme=optional db=one");
  await crm("backend expect acme all");
  assert.match(await crm("setup show"), /expect: db=one }/);
  assert.deepEqual(operations(), earlier);
});

test("mistakes are refused", async () => {
  assert.match(await crm("backend expect db,bd optional", 105), /unknown backend 'bd'.*are: db/);
  assert.match(await crm("backend expect db/a one", 64), /not the name of a backend/);
  assert.match(await crm("backend expect db two", 64), /optional/);
  assert.match(await crm("setup load-balancer --expect db=one --expect db=all", 64), /no backend twice/);
  assert.match(await crm("resource meta lb-proxy set backend-expect db", 78), /BACKEND=one/);
  assert.equal(stored(), "db=one");
});

test("a file keeps the expectations until it declares them", async () => {
  const apply = async (option: string) => {
    const entry = `load-balancer: { vip: 198.18.0.100, proxy: haproxy${option} }`;
    writeFileSync(
      join(runner.folder, "quorate.yaml"),
      `cluster: sim\nnodes: [{ name: lb1, id: 1, address: 198.18.0.11 }]\nsetup:\n  - ${entry}\n`,
    );
    await crm("configure apply quorate.yaml");
    return stored();
  };
  assert.equal(await apply(""), "db=one");
  assert.equal(await apply(", expect: [db=one, acme=optional]"), "acme=optional db=one");
  assert.equal(await apply(""), "");
});

test("at a terminal, a proposal is stored only if the answer is yes", async () => {
  process.env.QUORATE_SOCKET = cluster.socket;
  const answer = async (text: string) => {
    const terminal = { isTty: true, print: () => undefined, printError: () => undefined, prompt: async () => text };
    const options = { force: false, yes: false, no: false, wait: false, colour: false };
    const session = new Session(terminal, options);
    await reviewBackends({ session, line: "setup" }, cluster.state, ["lb-proxy"]).finally(() => session.close());
    cluster.settle();
    return stored();
  };
  assert.equal(await answer("n"), "");
  assert.equal(await answer("y"), "db=one");
});

test("each way to store an expectation for an unknown backend warns", async () => {
  const entry = "load-balancer: { vip: 198.18.0.100, proxy: haproxy, expect: [bd=one] }";
  writeFileSync(
    join(runner.folder, "quorate.yaml"),
    `cluster: sim\nnodes: [{ name: lb1, id: 1, address: 198.18.0.11 }]\nsetup:\n  - ${entry}\n`,
  );
  for (const command of [
    "--force backend expect bd one",
    "resource meta lb-proxy set backend-expect bd=one",
    "configure apply quorate.yaml",
  ]) {
    assert.match(await crm(command), /WARNING: expectation for an unknown backend: bd of lb-proxy/, command);
    await crm("backend expect bd all --resource lb-proxy");
    assert.doesNotMatch(await crm("backend list"), /unknown backend/);
  }
});

test("an unused backend is optional until it has an expectation", async () => {
  await runner.run("attrd_updater", ["-N", "lb1", "-n", "servers-unused.lb-proxy.db", "-U", "1"]);
  cluster.settle();
  assert.match(await crm("backend list"), /optional \(no frontend uses it\)/);
  await crm("backend expect db all");
  assert.match(await crm("backend list"), /all \(no frontend uses it\)/);
});
