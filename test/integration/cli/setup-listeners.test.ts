/** `crm setup` records who may receive the password of a check. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { findCheck } from "../../../src/core/cib/health/checks.js";
import { openFixture } from "../../cli/support/cluster-fixture.js";

let listeningUsers: () => readonly string[];

const { cluster, runner } = await openFixture("primitive fence stonith:fence_sim", {
  mapInput: (input) =>
    input.kind === "host-task-finished" && input.task.task === "find-listeners"
      ? { ...input, result: { kind: "done", message: JSON.stringify(listeningUsers()) } }
      : input,
});

const crm = (line: string) => runner.run("crm", line.split(" "));
const check = (id: string) => findCheck(cluster.state.revision.configuration, id);

test("the listener's user is recorded if there is exactly one, and a later run keeps it", async () => {
  const line = "setup address --yes --name api --vip 198.18.0.100 --check http://a:b@127.0.0.1:8080/";
  listeningUsers = () => ["app", "mallory"];
  assert.match((await crm(line)).stderr, /different users listen at http:\/\/127.0.0.1:8080 \(app on lb1, mallory/);
  assert.equal(check("api-check"), undefined);
  for (const user of ["app", "mallory"]) {
    listeningUsers = () => [user];
    const { exitCode, stderr } = await crm(line);
    assert.equal(exitCode, 0, stderr);
    assert.equal(check("api-check")?.params.user, "app");
  }
});

test("the user of a unit is recorded once it has started", async () => {
  listeningUsers = () => (check("shop-unit") ? ["shop"] : []);
  const result = await crm("setup service --yes --unit shop --vip 198.18.0.101 --check http://a:b@127.0.0.1:8081/");
  assert.equal(result.exitCode, 0, result.stderr);
  assert.equal(check("shop-unit")?.params.user, "shop");
});
