/** The watch of `crm configure apply`, with interruptions and concurrent changes. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { formatVersion } from "../../../src/core/cib/revisions/revision.js";
import {
  close,
  cluster,
  crm,
  FILE,
  isConfigured,
  OTHER_UNIT,
  open,
  other,
  run,
  runner,
} from "../../cli/support/applied-cluster.js";
import type { CommandRunner } from "../../cli/support/command-runner.js";

before(open);
after(close);

/** Applies a check that takes a minute to fail, and calls `disturb` when the watch has begun. */
function runLongWatch(disturb: () => unknown) {
  cluster.duringWait.push(disturb);
  return run("configure apply q.yaml", FILE.replace(':80"', ':8080 fall=60"'));
}

test("a check is added and removed without stopping its address", async () => {
  const operations = () =>
    Object.values(cluster.state.status.nodes).flatMap((node) =>
      Object.values(node.operations).filter(({ resource }) => resource === "dns-vip"),
    );
  const original = operations();
  const extended = FILE.replace('"]', '", "tcp://127.0.0.1:54 interval=100ms"]');
  assert.doesNotMatch(await crm("configure apply q.yaml", 0, extended), /will stop/);
  assert.match(await crm("configure apply q.yaml"), /- check tcp:\S+:54.*older/s);
  assert.deepEqual(operations(), original);
});

test("an undo restores the secret of a deleted resource", async () => {
  await crm("configure primitive db ocf:quorate:Dummy meta target-role=Stopped");
  await crm("--force resource secret db set state hunter2");
  cluster.step("op-fail app-unit start rc=1 times=3");
  await crm("configure apply q.yaml --prune", 69, OTHER_UNIT);
  assert.deepEqual(cluster.state.revision.secrets, { db: { state: "hunter2" } });
});

test("--no-undo keeps such a change, and a correction is accepted while the service is down", async () => {
  cluster.step("op-fail app-unit start rc=1 times=3");
  await crm("configure apply q.yaml --no-undo", 0, OTHER_UNIT);
  assert.ok(isConfigured('"two"'));
  await crm("configure apply q.yaml");
  assert.match(await crm("resource status app-unit"), /is running/);
});

test("a predicted stop is not undone", async () => {
  const ban = "configuration:\n  properties: { stop-all-resources: true }\n";
  assert.match(await crm("configure apply q.yaml", 0, FILE + ban), /will stop/);
  await crm("configure apply q.yaml");
});

test("Ctrl-C during the watch says that the change stands", async () => {
  const result = runLongWatch(() => runner.interrupt());
  const [, rollback] = /interrupted; the change stands.*run: crm (.*)/.exec((await result).stderr) ?? [];
  assert.ok(rollback && isConfigured(":8080"));
  await crm(rollback);
  assert.ok(!isConfigured(":8080"));
});

test("of two files that are applied at once, one takes effect as a whole", async () => {
  const base = formatVersion(cluster.state.revision.version);
  const apply = (port: number, on: CommandRunner) =>
    run(
      `configure apply q.yaml --base ${base}`,
      FILE.replace('"]', `", "tcp://127.0.0.1:${port} interval=100ms"]`),
      on,
    );
  const codes = (await Promise.all([apply(7001, runner), apply(7002, other)])).map(({ exitCode }) => exitCode);
  assert.deepEqual(codes.toSorted(), [0, 103]);
  assert.deepEqual(
    [isConfigured(":7001"), isConfigured(":7002")],
    codes.map((code) => code === 0),
  );
});

test("an undo does not discard a later change", async () => {
  const { exitCode, stderr } = await runLongWatch(async () => {
    await run("configure alert later /bin/true", FILE, other);
    cluster.step("op-fail app-unit start rc=1 times=1000");
    cluster.step("health app-unit fails lb1 lb2 lb3");
    cluster.runFor(65_000);
  });
  assert.match(stderr, /app is down.*the change stands.*changed meanwhile/s);
  assert.equal(exitCode, 1);
  assert.ok(isConfigured("later"));
});
