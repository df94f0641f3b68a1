import assert from "node:assert/strict";
import { test } from "node:test";
import { isNotable } from "../../../../../src/cli/crm/history/filters.js";
import type { JournalEntry } from "../../../../../src/core/journal/entry.js";

function attributeUpdate(name: string): JournalEntry {
  const command = { request: "set-status-attributes", node: "lb1", names: [name], comment: "" };
  return { event: { kind: "command", author: "root", command } } as unknown as JournalEntry;
}

test("attribute updates by agents are no events, but a transient standby or a fail count is", () => {
  const names = ["servers-up.proxy.web", "master-db", "standby", "fail-count-db#start_0"];
  assert.deepEqual(names.map(attributeUpdate).map(isNotable), [false, false, true, true]);
});
