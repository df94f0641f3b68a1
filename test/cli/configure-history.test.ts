/** `crm configure history`, `diff` and `rollback`, against a daemon with one revision orphaned by a partition. */
import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../src/core/cib/configuration.js";
import { optionsOf } from "../../src/core/cib/options/attribute-sets.js";
import type { Revision, RevisionVersion } from "../../src/core/cib/revisions/revision.js";
import type { Response } from "../../src/core/protocol/client-api.js";
import { clusterState } from "../unit/status/cluster-states.js";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";

const REVISION_TIME = new Date(2026, 10, 21, 9, 0, 0).getTime();

function revision(version: RevisionVersion, parent: RevisionVersion, comment: string): Revision {
  return { version, parent, author: "root", time: REVISION_TIME, comment, configuration: EMPTY_CONFIGURATION };
}

const REVISIONS = [
  revision({ epoch: 7, number: 2 }, { epoch: 0, number: 0 }, "crm configure load replace web.yaml"),
  revision({ epoch: 7, number: 3 }, { epoch: 7, number: 2 }, "crm node standby lb2"),
  revision({ epoch: 8, number: 3 }, { epoch: 7, number: 2 }, "crm resource stop vip"),
];

let daemon: CannedDaemon;
let storedRevisions: readonly Revision[] = REVISIONS;

before(async () => {
  daemon = await cannedDaemon(clusterState(), (): Response => ({ kind: "history", revisions: storedRevisions }));
});

after(() => daemon.close());

test("history lists revisions newest first, and marks the current and orphaned ones", async () => {
  const { stdout, exitCode } = await runTool("crm", ["configure", "history"], daemon.socket, "");
  assert.equal(exitCode, 0);
  assert.deepEqual(stdout.trimEnd().split("\n"), [
    "VERSION  TIME                      AUTHOR  COMMENT",
    "8.3      Sat Nov 21 09:00:00 2026  root    crm resource stop vip (current)",
    "7.3      Sat Nov 21 09:00:00 2026  root    crm node standby lb2 (orphaned: superseded by 8.3)",
    "7.2      Sat Nov 21 09:00:00 2026  root    crm configure load replace web.yaml",
  ]);
});

test("history supports JSON output", async () => {
  const { stdout } = await runTool("crm", ["configure", "history", "--output-as=json"], daemon.socket, "");
  const { format, revisions } = JSON.parse(stdout);
  assert.equal(format, "quorate-configuration-history/1");
  assert.deepEqual(
    revisions.map((entry: Record<string, unknown>) => [
      entry.version,
      entry.parent,
      entry.orphaned,
      entry.supersededBy,
      entry.current,
    ]),
    [
      ["8.3", "7.2", false, null, true],
      ["7.3", "7.2", true, "8.3", false],
      ["7.2", "0.0", false, null, false],
    ],
  );
  assert.equal(revisions[0].time, new Date(REVISION_TIME).toISOString());
});

test("history is empty on a new cluster, and rejects unknown output formats", async () => {
  storedRevisions = [];
  const empty = await runTool("crm", ["configure", "history"], daemon.socket, "");
  assert.equal(empty.stdout, "The cluster has never been configured.\n");
  const refused = await runTool("crm", ["configure", "history", "--output-as=xml"], daemon.socket, "");
  assert.match(refused.stderr, /unknown output format 'xml'/);
  assert.notEqual(refused.exitCode, 0);
});

test("diff compares revisions, and rollback restores one", async () => {
  const olderConfiguration = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "stonith-enabled": "true" }) };
  const olderRevision: Revision = {
    ...revision({ epoch: 7, number: 4 }, { epoch: 7, number: 3 }, "x"),
    configuration: olderConfiguration,
  };
  storedRevisions = [...REVISIONS, olderRevision, revision({ epoch: 8, number: 5 }, { epoch: 7, number: 4 }, "y")];
  const crm = (...args: string[]) => runTool("crm", ["configure", ...args], daemon.socket, "");
  assert.equal((await crm("diff")).stdout, "- property stonith-enabled: true\n");
  assert.equal((await crm("diff", "7.2", "4")).stdout, "+ property stonith-enabled: true\n");
  assert.match((await crm("diff", "3")).stderr, /ambiguous version 3: it could be 7.3, 8.3/);
  assert.match((await crm("rollback", "9.9")).stderr, /revision 9.9 not found; see `crm configure history`/);
  const requestCount = daemon.requests.length;
  assert.equal((await crm("rollback", "4", "--yes")).exitCode, 0);
  const request = daemon.requests.slice(requestCount).find(({ kind }) => kind === "replace-configuration");
  assert.ok(request?.kind === "replace-configuration");
  assert.deepEqual([request.comment, request.configuration], ["crm configure rollback 4 --yes", olderConfiguration]);
});

test("the generation tells apart the revisions of partitions that were forced in turn", async () => {
  const forced = (generation: number) => revision({ generation, epoch: 9, number: 1004 }, { epoch: 8, number: 3 }, "");
  const configuration = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "batch-limit": "7" }) };
  storedRevisions = [...REVISIONS, { ...forced(100), configuration }, forced(200)];
  const diff = (version: string) => runTool("crm", ["configure", "diff", version], daemon.socket, "");
  assert.match((await diff("9.1004")).stderr, /could be 100\/9.1004, 200\/9.1004/);
  assert.equal((await diff("100/9.1004")).stdout, "- property batch-limit: 7\n");
});
