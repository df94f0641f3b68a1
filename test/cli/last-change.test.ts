// Tags: full
/** The way back from a change: `crm configure rollback`, the suspect of `crm why`, and a standby on a full disk. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { close, cluster, crm, open } from "./support/applied-cluster.js";

before(open);
after(close);

test("why suspects only a standing change of the impaired service", async () => {
  const ban = "--force configure location nowhere dns-vip rule -inf: defined #uname";
  await crm(ban);
  const [, command = ""] = /Suspect: \S+ changed nowhere .*\n.*: crm (.*)/.exec(await crm("why dns")) ?? [];
  assert.match(command, /^configure rollback \d/);
  await crm(command);
  await crm("configure location elsewhere app 1: lb2");
  await crm("--force node standby --all");
  assert.doesNotMatch(await crm("why dns"), /Suspect/);
});

test("why does not suspect a change while nodes are without power", async () => {
  await crm("node online --all");
  await crm("configure location unrelated dns-vip 1: lb1");
  for (const step of ["crash lb2 lb3", "run for=5s"]) cluster.step(step);
  const answer = await crm("why dns");
  for (const step of ["boot lb2 lb3", "run until=idle"]) cluster.step(step);
  await crm("--force node standby --all");
  assert.match(answer, /quorum/);
  assert.doesNotMatch(answer, /Suspect/);
});

test("why and rollback name a rollout until it is rolled back", {
  skip: process.getuid?.() !== 0 && "needs root",
}, async () => {
  await crm("file add /srv/app.cfg --from q.yaml --resource app-unit", 0, "one");
  await crm("file push /srv/app.cfg --from q.yaml", 0, "two");
  assert.match(await crm("why app"), /Suspect: .*\n.*crm file rollback \/srv\/app.cfg/);
  assert.match(await crm("--yes configure rollback", 107), /crm file rollback \/srv\/app.cfg/);
  await crm("file rollback /srv/app.cfg");
  assert.doesNotMatch(await crm("why app"), /file rollback/);
  assert.match(await crm("file history"), / 2 +root +committed\n.* 3 +root +rollback to version 1\n/);
});

test("the error of a standby on a full disk names a command that evacuates the node", async () => {
  await crm("node online --all");
  const holder = async () => /lb\d/.exec(await crm("resource locate dns-vip"))?.[0];
  const node = await holder();
  cluster.step(`disk ${node} full`);
  const [, command = ""] = /run: crm (.*)/.exec(await crm(`node standby ${node}`, 1)) ?? [];
  await crm(command);
  assert.notEqual((await holder()) ?? node, node);
});
