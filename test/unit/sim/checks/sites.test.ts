import assert from "node:assert/strict";
import { test } from "node:test";
import { SiteInvariant } from "../../../../sim/checks/sites.js";
import { catchViolation } from "../../../../sim/checks/violation.js";
import { readConfiguration } from "../../../../sim/scenario/configuration-text.js";

const CONFIGURATION = readConfiguration(
  [
    ...["early", "db", "late", "app", "optional", "other"].map((id) => `primitive ${id} ocf:test:Dummy`),
    "primitive store ocf:test:Stateful",
    "clone stores store meta promotable=true",
    "group data early db late",
    "order app-after-late Mandatory: late app",
    "order optional-after-db Optional: db optional",
    "rsc_ticket db-needs-web web: db",
    "rsc_ticket stores-need-web web: stores:Promoted",
    "rsc_ticket other-needs-mail mail: other",
  ],
  {},
);

/** Whether S10 is violated when `db` is active at one site and `resource` becomes active at another. */
function conflictsWithDb(resource: string, isPromoted = false): boolean {
  const invariant = new SiteInvariant();
  for (const [name, active] of [
    ["east", "db"],
    ["west", resource],
  ] as const) {
    invariant.add({
      name,
      nodes: [name],
      configuration: () => CONFIGURATION,
      answers: (_, id) => id === active,
      promoted: () => new Set(isPromoted ? [active] : []),
    });
  }
  return catchViolation(() => invariant.check("west", resource)) !== undefined;
}

test("S10 covers the dependents of a ticket, and the resources that must start after them", () => {
  const resources = ["early", "db", "late", "app", "optional", "other"];
  assert.deepEqual(
    resources.filter((id) => conflictsWithDb(id)),
    ["db", "late", "app"],
  );
});

test("S10 allows an unpromoted instance if only the promoted role needs the ticket", () => {
  assert.equal(conflictsWithDb("store"), false);
  assert.equal(conflictsWithDb("store", true), true);
});
