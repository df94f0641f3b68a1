/** Committing pending changes after a concurrent commit. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { CommandError } from "../../../../src/cli/common/command-error.js";
import { ExitCode } from "../../../../src/cli/common/exit-codes.js";
import { PendingChanges } from "../../../../src/cli/operations/pending-changes.js";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { effectiveValues, optionsOf } from "../../../../src/core/cib/options/attribute-sets.js";
import { compareVersions } from "../../../../src/core/cib/revisions/revision.js";
import type { ClusterState, Request } from "../../../../src/core/protocol/client-api.js";
import { CONFIGURATION, clusterState } from "../../status/cluster-states.js";

/** A fake cluster that accepts only changes based on its newest revision. */
class Cluster {
  now = clusterState();

  async state(): Promise<ClusterState> {
    return this.now;
  }

  async request(request: Request): Promise<string> {
    assert.ok(request.kind === "replace-configuration" && request.base);
    if (compareVersions(request.base, this.now.revision.version) !== 0)
      throw new CommandError(ExitCode.outdated, "the configuration has changed since");
    this.set(effectiveValues(request.configuration.properties), request.comment);
    return "";
  }

  set(properties: Values, comment = "concurrent change"): void {
    const { epoch, number } = this.now.revision.version;
    const configuration = { ...CONFIGURATION, properties: optionsOf(properties) };
    const revision = { ...this.now.revision, configuration, comment, version: { epoch, number: number + 1 } };
    this.now = { ...this.now, revision };
  }
}

async function commitAfterConcurrentChange(whole: boolean, theirs: Values): Promise<Cluster> {
  const cluster = new Cluster();
  const pending = new PendingChanges(cluster);
  const from = await pending.state();
  pending.stage(from, { ...CONFIGURATION, properties: optionsOf({ "batch-limit": "5" }) }, "mine", whole);
  cluster.set(theirs);
  await pending.commit();
  return cluster;
}

test("changes are rebased onto a concurrent commit", async () => {
  const { revision } = (await commitAfterConcurrentChange(false, { "stonith-enabled": "true", "migration-limit": "2" }))
    .now;
  assert.deepEqual(revision.configuration.properties, optionsOf({ "batch-limit": "5", "migration-limit": "2" }));
  assert.equal(revision.comment, "mine");
});

test("a commit fails if it conflicts, or if it replaces the whole configuration", async () => {
  const same = commitAfterConcurrentChange(false, { "batch-limit": "7" });
  await assert.rejects(same, /properties.batch-limit was changed concurrently.* root \(1.5: concurrent change\)/);
  await assert.rejects(commitAfterConcurrentChange(true, {}), /the configuration has changed since/);
});
