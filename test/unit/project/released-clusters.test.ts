/** Opens what a cluster of each released commit has stored. The migrations have tests of their own. */
import assert from "node:assert/strict";
import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { parseBackup } from "../../../src/client/backup-file.js";
import { parseSchedulerInput } from "../../../src/client/saved-json.js";
import { withoutRemovedParameters } from "../../../src/core/cib/migrations/removed-parameters.js";
import { listSetups } from "../../../src/core/cib/setups/setups.js";
import { isError, validateConfiguration } from "../../../src/core/cib/validation/validate.js";
import { readActiveResources } from "../../../src/daemon/executor/active-resources.js";
import { splitLines } from "../../../src/daemon/store/checksummed-line.js";
import { journalEntry } from "../../../src/wire/codecs/journal.js";
import { revision } from "../../../src/wire/codecs/revision.js";
import { FROZEN_CLUSTER, frozenPath, openFrozenState, readFrozen } from "../../compatibility/frozen-cluster.js";
import { RELEASES } from "../../compatibility/releases.js";

const STATE = "lb1/var/lib/quorate";

/** A later version may add a field with an empty default, such as a list. */
function assertContains(actual: unknown, stored: unknown, path = ""): void {
  if (typeof stored !== "object" || stored === null) {
    assert.equal(actual, stored, path);
    return;
  }
  if (Array.isArray(stored)) assert.equal((actual as unknown[]).length, stored.length, path);
  for (const [key, value] of Object.entries(stored))
    assertContains((actual as Record<string, unknown> | undefined)?.[key], value, `${path}.${key}`);
}

for (const release of RELEASES) {
  const { commit } = release;
  const readRecords = (file: string) =>
    splitLines(readFileSync(frozenPath(release, `${STATE}/${file}`))).lines.map(({ record }) => record);

  test(`every revision and journal entry of ${commit} opens whole, and no stored revision changes`, async (context) => {
    const { disk, directory } = await openFrozenState(context, release, "lb1");
    assert.deepEqual([disk.storageHealth, disk.damage], ["intact", []]);
    const revisions = disk.revisions.map((each) => ({ revision: revision.toWire(each) }));
    assertContains(revisions, readRecords("history").slice(1));
    assertContains(disk.journal?.map(journalEntry.toWire), readRecords("journal"));
    assert.equal(readFileSync(join(directory, "history"), "utf8"), readFrozen(release, `${STATE}/history`));
  });

  test(`the set-ups and alerts of ${commit} are valid, and its backup has them too`, async (context) => {
    const { disk } = await openFrozenState(context, release, "lb1");
    const { configuration, files, applied } = disk.revisions.at(-1) ?? assert.fail("no revision");
    const nodes = Object.keys(FROZEN_CLUSTER.nodeIds);
    assert.deepEqual(validateConfiguration(configuration, { nodes }).filter(isError), []);
    assert.deepEqual(
      listSetups(configuration).map(({ kind, name }) => `${kind} ${name}`),
      ["load-balancer lb", "address api", "service app"],
    );
    assert.equal(configuration.alerts?.[0]?.id, "log");
    const source = { kind: "ask", ask: assert.fail, onUnauthenticated: () => undefined } as const;
    const saved = (await parseBackup(readFrozen(release, "cluster.backup"), source)).revision;
    assert.deepEqual(
      [saved.configuration, saved.files?.current, saved.applied],
      [withoutRemovedParameters(configuration), files?.current, applied],
    );
  });

  test(`the scheduler's inputs and the active resources of ${commit} can be read`, () => {
    const inputs = readdirSync(frozenPath(release, `${STATE}/decisions`));
    assert.ok(inputs.length > 0 && inputs.length <= FROZEN_CLUSTER.decisions);
    for (const name of inputs) {
      const text = readFrozen(release, `${STATE}/decisions/${name}`);
      assertContains(parseSchedulerInput(text), JSON.parse(text));
    }
    const active = readActiveResources(frozenPath(release, "lb1/run/quorate"), assert.fail);
    assert.ok(active.some(({ agent }) => agent.class === "systemd"));
  });
}
