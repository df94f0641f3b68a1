// Tags: full
/** The incidents of one service. */
import assert from "node:assert/strict";
import { test } from "node:test";
import type { JournalEntry } from "../../../../src/core/journal/entry.js";
import type { JournalEvent } from "../../../../src/core/journal/event.js";
import { at } from "../../../../src/core/model/collections.js";
import { findIncidents } from "../../../../src/status/incidents/incidents.js";
import { journalAfter } from "./two-services.js";

const SCOPES = { web: { ids: ["web"], paths: [] }, db: { ids: ["db", "db-vip", "server"], paths: ["/etc/db.conf"] } };

function servicesWithIncident(journal: readonly JournalEntry[]): string[] {
  return Object.entries(SCOPES).flatMap(([name, scope]) =>
    findIncidents(journal, scope).some(({ severity }) => severity !== "info") ? name : [],
  );
}

test("a failure or a lost node belongs to the services that it hits, and lost quorum to all", () => {
  assert.deepEqual(servicesWithIncident(journalAfter("kill-resource server on alpha")), ["db"]);
  assert.deepEqual(servicesWithIncident(journalAfter("crash gamma")), ["web"]);
  assert.deepEqual(servicesWithIncident(journalAfter("crash alpha gamma")), ["web", "db"]);
});

test("an incident that names no resource belongs to the service of its file, node or outage", () => {
  const journal = journalAfter();
  const { id, time } = at(journal, journal.length - 1);
  const after = (node: string, event: JournalEvent) =>
    servicesWithIncident([...journal, { id: { ...id, number: id.number + 1 }, time: time + 60_000, node, event }]);
  assert.deepEqual(
    after("gamma", { kind: "rollout", id: "r", step: "rejected", paths: ["/etc/db.conf"], reason: "typo" }),
    ["db"],
  );
  assert.deepEqual(after("beta", { kind: "link", peer: "gamma", link: 1, up: false }), ["web"]);
  assert.deepEqual(after("beta", { kind: "stall", lateMs: 900, tokenMs: 1000, suggestedTokenMs: 3000 }), []);
  assert.deepEqual(after("beta", { kind: "scheduler", error: "bug" }), ["web", "db"]);
  assert.deepEqual(after("alpha", { kind: "serving", periods: [] }), ["db"]);
});

test("the outage after the loss of a node includes the token timeout of 1 s", () => {
  for (const steps of [["crash gamma"], ["partition gamma | alpha beta", "run for=3s", "heal"]]) {
    const loss = findIncidents(journalAfter(...steps), SCOPES.web).find(({ outage }) => outage);
    assert.equal(Math.round((loss?.outage?.totalMs ?? 0) / 1000), 1, steps[0]);
  }
});

test("a shared incident has only the actions and the outage of the service", () => {
  const gatherOnGamma = ["crm node standby alpha", "crm node standby beta", "run for=5s", "crm node online beta"];
  const journal = journalAfter(...gatherOnGamma, "run for=5s", "crash gamma");
  assert.deepEqual(findIncidents(journal)[0]?.outage?.services, ["web", "db"]);
  const [loss] = findIncidents(journal, SCOPES.web);
  assert.match(loss?.summary ?? "", /^gamma lost; (lease expired; )?web started on \w+$/);
  assert.deepEqual(loss?.outage?.services, ["web"]);
});

for (const [phase, takes, wait] of [
  ["hangs", "60s", "1s"],
  ["succeeds late", "18s", "12s"],
  ["times out", "60s", "12s"],
])
  test(`a start that ${phase} stays out of the incident of another service`, () => {
    const journal = journalAfter(
      `op-slow server start takes=${takes}`,
      "kill-resource server on alpha",
      "run for=5s",
      "kill-resource web on gamma",
      `run for=${wait}`,
    );
    const web = at(findIncidents(journal, SCOPES.web), 0);
    assert.equal(web.summary, "web monitor failed on gamma (not running); web started on gamma");
    assert.equal(web.outcome, "recovered");
    const db = at(findIncidents(journal, SCOPES.db), 0);
    assert.match(db.title, /^server /);
    assert.equal(db.outcome, phase === "hangs" ? "ongoing" : "recovered");
  });
