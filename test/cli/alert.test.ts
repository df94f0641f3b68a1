/** `crm alert mail`, `crm alert webhook`, and their short forms in a file. */
import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import type { NodeInput } from "../../src/core/protocol/host-io.js";
import type { HostTaskRun } from "../../src/core/protocol/host-tasks.js";
import { openFixture } from "./support/cluster-fixture.js";

const URL = "https://chat.example.com/hooks/SECRETSECRETSECRET";
let error: string | undefined;

/** A simulated machine runs no alert agent. */
function answerTest(input: NodeInput): NodeInput {
  if (input.kind !== "host-task-finished" || input.task.task !== "test-alert") return input;
  const results = (input.task as HostTaskRun).alerts?.map(({ label, user }) => ({ label, user, error }));
  return { ...input, result: { kind: "done", message: JSON.stringify(results) } };
}

const { cluster, runner, crm } = await openFixture("property stonith-enabled=false", { mapInput: answerTest });

test("a webhook is tested from every node, and its URL is not shown", async () => {
  assert.match(await crm(`alert webhook ${URL}`), /lb1: webhook: ok\nlb2: webhook: ok\nlb3: webhook: ok\n/);
  assert.equal(cluster.state.revision.configuration.alerts?.[0]?.attributes.webhook_url, URL);
  assert.doesNotMatch(cluster.state.revision.comment, /SECRET/);
  assert.match(await crm("configure show webhook"), /webhook_url="\*{6}"/);
  assert.doesNotMatch(await crm(`--dry-run alert webhook ${URL}2`), /SECRET/);
  assert.doesNotMatch(await crm("alert webhook chat.example.com/SECRET", 78), /SECRET/);
});

test("a mail alert whose test fails stays, but the command fails", async () => {
  error = "sendmail is not installed";
  assert.match(
    await crm("alert mail ops@example.com", 1),
    /FAILED: sendmail.*the change is made, but.*crm alert test mail/s,
  );
  error = undefined;
  assert.match(await crm("alert mail dev@example.com"), /replaced the alert mail/);
  assert.match(await crm("alert mail dev@example.com --name webhook", 64), /the alert webhook exists/);
  assert.match(await crm("alert mail a@example.com,b@example.com", 78), /must be a mail address/);
});

test("apply tests the alerts that the file adds, and only once", async () => {
  const file = `alerts:\n  ops: { mail: [a@example.com, b@example.com], smtp-server: mx }\n  phone: { webhook: "${URL}", format: ntfy }\n`;
  writeFileSync(join(runner.folder, "alerts.yaml"), file, { mode: 0o600 });
  const output = await crm("configure apply alerts.yaml");
  assert.match(output, /lb3: ops to recipient 2: ok.*lb3: phone: ok/s);
  assert.doesNotMatch(output, /SECRET|webhook: ok/);
  assert.doesNotMatch(await crm("configure apply alerts.yaml"), /: ok/);
});

test("an export for Pacemaker leaves these alerts out, and says so", async () => {
  const output = await crm("configure export -");
  assert.match(output, /phone: dropped, because Pacemaker has no verdict/);
  assert.doesNotMatch(output, /<alert /);
});
