import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION } from "../../../../../src/core/cib/configuration.js";
import { withDeletion } from "../../../../../src/core/node/executor/deleted-proxies.js";
import type { NodeState } from "../../../../../src/core/node/executor/state.js";

const agentOf = (type: string) => ({ class: "ocf", provider: "quorate", type }) as const;

/** Returns whether the stop of `lb` may leave its unit running. Each revision maps ids to agents. */
function isDeletedAfter(...history: Record<string, string>[]): boolean {
  const revisions = history.map((agents) => {
    const resources = Object.entries(agents).map(([id, type]) => ({ kind: "primitive", id, agent: agentOf(type) }));
    return { configuration: { ...EMPTY_CONFIGURATION, resources } };
  });
  const params = { CRM_meta_deleted: "true" };
  const stop = { resource: "lb", agent: agentOf("haproxy"), operation: "stop", interval: 0, timeoutMs: 1000, params };
  return withDeletion({ revisions } as unknown as NodeState, stop).params.CRM_meta_deleted === "true";
}

test("only a proxy that is deleted without a successor may keep running", () => {
  assert.equal(isDeletedAfter({ lb: "haproxy" }, {}), true);
  assert.equal(isDeletedAfter({ lb: "haproxy", web: "nginx" }, { web: "nginx" }), true);
  assert.equal(isDeletedAfter({ lb: "haproxy" }), false);
  assert.equal(isDeletedAfter({ lb: "haproxy" }, {}, { lb: "haproxy" }), false);
  const replacements: Record<string, string>[] = [
    { lb: "nginx" },
    { lb: "process" },
    { web: "nginx" },
    { edge: "haproxy" },
  ];
  for (const replacement of replacements) assert.equal(isDeletedAfter({ lb: "haproxy" }, replacement), false);
});
