// Tags: full
/** `crm configure rollback` without a revision goes back by one command at a time. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { close, cluster, configuration, crm, FILE, OTHER_UNIT, open } from "./support/applied-cluster.js";

before(open);
after(close);

test("rollback undoes one command after another, skips an undone change, and keeps a standby", async () => {
  const { resources, constraints } = configuration();
  // A new check takes two revisions.
  await crm("configure apply q.yaml", 0, FILE.replace('"]', '", "tcp://127.0.0.1:54 interval=100ms"]'));
  await crm("configure set dns-check.rise 4");
  cluster.step("op-fail app-unit start rc=1 times=3");
  await crm("configure apply q.yaml", 69, OTHER_UNIT);
  await crm("node standby lb3");
  assert.match(await crm("configure rollback", 107), /standby=on of lb3.*rise: 4 -> 2.*--yes/s);
  await crm("--yes configure rollback");
  await crm("--yes configure rollback");
  assert.deepEqual([configuration().resources, configuration().constraints], [resources, constraints]);
  assert.match(await crm("configure show"), /standby=on/);
  await crm("node online lb3");
});
