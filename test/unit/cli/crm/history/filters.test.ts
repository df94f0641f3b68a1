import assert from "node:assert/strict";
import { test } from "node:test";
import { concernsNode, concernsResource, isNotable } from "../../../../../src/cli/crm/history/filters.js";
import type { JournalEntry } from "../../../../../src/core/journal/entry.js";

function attributeUpdate(name: string): JournalEntry {
  const command = { request: "set-status-attributes", node: "lb1", names: [name], comment: "" };
  return { event: { kind: "command", author: "root", command } } as unknown as JournalEntry;
}

test("attribute updates by agents are no events, but a transient standby or a fail count is", () => {
  const names = ["servers-up.proxy.web", "master-db", "standby", "fail-count-db#start_0"];
  assert.deepEqual(names.map(attributeUpdate).map(isNotable), [false, false, true, true]);
});

test("an event concerns the resources and nodes that it names", () => {
  const cases = [
    [{ kind: "operation", resource: "api:1", node: "a" }, "api api:1 a"],
    [{ kind: "retry", resource: "api:0", node: "a" }, "api a"],
    [{ kind: "repair", resource: "api-vip" }, "origin"],
    [{ kind: "check", check: "db", node: "b" }, "db b"],
    [
      {
        kind: "ordered",
        actions: [
          { resource: "db", node: "a" },
          { resource: "", node: "b" },
        ],
      },
      "db a b",
    ],
    [{ kind: "decided", summary: [{ change: "move", subject: "db", from: "a", to: "b" }] }, "db a b"],
    [{ kind: "decided", summary: [{ change: "stop", subject: "db", fault: { id: "api" } }] }, "api db"],
    [{ kind: "decided", summary: [{ change: "fence", subject: "a", fault: { id: "db" } }] }, "a"],
    [{ kind: "command", command: { resource: "db", node: "a", from: "b", to: "c" } }, "db a b c"],
    [{ kind: "serving", periods: [{ service: "api", end: { resource: "db" } }] }, "api db origin"],
    [{ kind: "view", members: ["origin", "a"], joined: ["a"], lost: ["b"], left: ["c"] }, "a b c"],
    [{ kind: "fencing", record: { target: "a", delegate: "b" } }, "a b"],
    [{ kind: "link", peer: "a" }, "a origin"],
    [{ kind: "awaited", peer: "a" }, "a"],
    [{ kind: "rollout", node: "c" }, "c"],
    [{ kind: "quorum" }, ""],
  ] as const;
  for (const [event, expected] of cases) {
    const entry = { node: "origin", event } as unknown as JournalEntry;
    const resources = ["api", "api:1", "db"].filter((id) => concernsResource(entry, id));
    const nodes = ["a", "b", "c", "origin"].filter((name) => concernsNode(entry, name));
    assert.equal([...resources, ...nodes].join(" "), expected, JSON.stringify(event));
  }
});
