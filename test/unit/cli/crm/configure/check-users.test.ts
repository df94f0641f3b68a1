/** A file that names no user for a check whose user was set by command. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { readConfiguration } from "../../../../../src/cli/crm/configure/reader.js";
import { listChecks } from "../../../../../src/core/cib/health/checks.js";
import { stateOf } from "../../../core/change/watch-states.js";

const textOf = (checks: readonly string[]) =>
  checks.map((params, index) => `primitive c${index} ocf:quorate:check params ${params}`).join("\n");
const STATE = stateOf(textOf(["target=command:a user=root", "target=command:b user=app"]), {});

function load(method: "apply" | "prune", ...targets: string[]) {
  return readConfiguration(textOf(targets.map((target) => `target=${target}`)), STATE, { method, checkAgents: false });
}

test("apply keeps the users", async () => {
  const { configuration } = await load("apply", "command:a", "command:changed");
  assert.deepEqual(
    listChecks(configuration).map(({ params }) => params.user),
    ["root", "app"],
  );
});

test("apply refuses to misplace a user", async () => {
  await assert.rejects(load("apply", "command:changed", "command:b"), /c0 would keep user=root/);
  await assert.rejects(load("apply", "command:a", "process:b"), /c1 would keep user=app/);
  await assert.rejects(load("apply", "command:b", "command:a"), /c1 moves to c0 without its user: write user=app/);
  await assert.doesNotReject(load("apply", "command:b user=app", "command:a user=root"));
});

test("the removal of a user is announced", async () => {
  const { warnings } = await load("prune", "command:a user=root", "command:b");
  assert.match(warnings.join("\n"), /c1 will run as quorate-check, not as app/);
});
