/** systemd loads a stopped unit from its files for each call about it, so the periodic readers must make few. */
import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { UnitChecker } from "../../../../src/agents/builtin/checks/local-checkers.js";
import { BusFailure, type Method, SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import { UnitGraph } from "../../../../src/agents/systemd/unit-parts.js";
import { SystemdUnits } from "../../../../src/agents/systemd/units.js";

/** Returns a function that returns the members that were called since its last use. */
function mockCalls(context: TestContext, reply: (method: Method) => unknown): () => string[] {
  const members: string[] = [];
  context.mock.method(SystemdBus.prototype, "call", async (method: Method) => {
    members.push(method.member);
    return reply(method);
  });
  return () => members.splice(0);
}

test("a service is read with one call", async (context) => {
  const takeCalls = mockCalls(context, () => ({ ActiveState: "inactive", MainPID: 0, Result: "success" }));
  const { state, service } = await new UnitGraph(new SystemdUnits(), [], Infinity).read("1-db@a.service");
  assert.deepEqual(takeCalls(), ["GetAll"]);
  assert.equal(state.path, "/org/freedesktop/systemd1/unit/_31_2ddb_40a_2eservice");
  assert.deepEqual([state.active, service.result], ["inactive", "success"]);
});

test("an alias has the path of its unit, by which the start guards tell units apart", async (context) => {
  mockCalls(context, () => ({ Id: "mariadb.service" }));
  const { path } = await new SystemdUnits().state("mysql.service", Infinity);
  assert.equal(path, "/org/freedesktop/systemd1/unit/mariadb_2eservice");
});

test("a check does not load an unloaded unit again, and notices its start at once", async (context) => {
  let state = "inactive";
  context.mock.method(SystemdBus.prototype, "watchUnit", async () => "/unit");
  const takeCalls = mockCalls(context, ({ member }) => {
    if (member === "GetUnit" && state === "inactive")
      throw new BusFailure("refused", "not loaded", "org.freedesktop.systemd1.NoSuchUnit");
    return state;
  });
  const checkerContext = { timeoutMs: 1000, environment: {}, changed: () => undefined };
  const checker = new UnitChecker({ kind: "systemd", unit: "app.target" }, checkerContext);
  const first = await checker.attempt();
  assert.equal(first.hasPassed, false);
  takeCalls();
  assert.deepEqual([await checker.attempt(), takeCalls()], [first, ["GetUnit"]]);
  state = "active";
  assert.equal((await checker.attempt()).hasPassed, true);
});
