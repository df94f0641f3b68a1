/** Recovery from a live migration that was interrupted or failed at each of its steps. */
import { describe } from "node:test";
import { DOWN, expectAfter, LOST, type Situation } from "./situation.js";

const ORDERINGS: Readonly<Record<string, Situation>> = {
  "ordered by clocks": {},
  "ordered by call ids": { live: true, record: { lastRcChange: 1000 } },
};

for (const [name, ordering] of Object.entries(ORDERINGS)) {
  const expectAfterStart = (history: string, actions: string, overrides: Situation = {}) =>
    expectAfter(`a:start ${history}`, actions, {
      meta: { "allow-migrate": "true" },
      prefer: "b",
      ...ordering,
      ...overrides,
    });

  describe(`a migration in progress, ${name}`, () => {
    expectAfterStart("a:migrate_to=pending", "");
    expectAfterStart("a:migrate_to=pending", "", { prefer: "c" });
    expectAfterStart("a:migrate_to", "b:migrate_from a:stop");
    expectAfterStart("b:stop a:migrate_to", "b:migrate_from a:stop");
    expectAfterStart("a:migrate_to b:monitor", "b:migrate_from a:stop");
    expectAfterStart("a:migrate_to b:migrate_from=pending", "b:migrate_from a:stop");
    expectAfterStart("a:migrate_to b:migrate_from", "a:stop");
    expectAfterStart("a:migrate_to b:migrate_from a:stop", "");
    expectAfterStart("a:migrate_to b:migrate_from a:stop=pending", "a:stop");
    // In a CIB, the pending stop replaces the record of migrate_to.
    expectAfterStart("b:migrate_from a:stop=pending", "a:stop");
    expectAfterStart("b:migrate_from a:stop=pending", "a:fence", { nodes: { a: LOST } });
  });

  describe(`a migration that cannot continue, ${name}`, () => {
    expectAfterStart("a:migrate_to", "a:stop b:stop c:start", { prefer: "c" });
    expectAfterStart("a:migrate_to", "a:stop b:stop b:start", { meta: {} });
    expectAfterStart("a:migrate_to", "a:stop a:start", { nodes: { b: DOWN } });
    expectAfterStart("a:migrate_to", "b:fence a:stop a:start", { nodes: { b: LOST } });
    expectAfterStart("a:migrate_to", "a:fence b:stop b:start", { nodes: { a: LOST } });
    expectAfterStart("a:migrate_to=pending", "a:fence b:stop b:start", { nodes: { a: LOST } });
    expectAfterStart("a:migrate_to a:stop", "b:stop b:start");
    expectAfterStart("a:migrate_to b:monitor=7/7", "a:stop b:start");
    expectAfterStart("a:migrate_to b:migrate_from", "a:fence", { nodes: { a: LOST } });
    // The way back waits for the cleanup, so that it can be a live migration too.
    expectAfterStart("a:migrate_to b:migrate_from", "a:stop", { prefer: "a" });
  });

  describe(`a failed migration is stopped on both nodes, ${name}`, () => {
    for (const failed of ["a:migrate_to=1", "a:migrate_to=timeout", "a:migrate_to b:migrate_from=1"]) {
      expectAfterStart(failed, "a:stop b:stop b:start");
      expectAfterStart(`${failed} a:stop`, "b:stop b:start");
      expectAfterStart(`${failed} b:stop`, "a:stop b:start");
      expectAfterStart(`${failed} a:stop b:stop`, "b:start");
      expectAfterStart(`${failed} a:stop b:stop a:start`, "", { prefer: "a" });
    }
  });
}
