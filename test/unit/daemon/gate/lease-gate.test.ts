/** The order of the lease gate's transactions and renewals. test/lab/kernel has the tests with the real kernel. */

import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import { setImmediate as settle } from "node:timers/promises";
import type { OperationSpec } from "../../../../src/core/cib/operations/operation-spec.js";
import type { OperationResult } from "../../../../src/core/protocol/host-io.js";
import { type GateElement, widen } from "../../../../src/daemon/gate/coverage.js";
import type { Order } from "../../../../src/daemon/gate/frames.js";
import { GateSession, type RenewalResult } from "../../../../src/daemon/gate/gate-session.js";
import { LeaseGate } from "../../../../src/daemon/gate/lease-gate.js";

/** Returns a confirmed gate with the address `vip`. Its later transactions wait until the test ends them. */
async function openGate(context: TestContext) {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const kernel = { result: "applied" as RenewalResult, orders: [] as Order[], transactions: [] as (() => void)[] };
  context.mock.method(GateSession.prototype, "install", async function (this: GateSession, elements: GateElement[]) {
    await new Promise<void>((resolve) => kernel.transactions.push(resolve));
    this.coverage = elements.reduce(widen, []);
  });
  context.mock.method(GateSession.prototype, "renew", async (_: number, plan: (now: number) => Order[]) => {
    kernel.orders.push(...plan(0));
    return kernel.result;
  });
  const reports: (string | undefined)[] = [];
  const host = { now: () => 0, tokenMs: () => 1000, reportLateRenewals: () => undefined, warn: () => undefined };
  const gate = new LeaseGate({ ...host, report: (problem) => reports.push(problem) });
  const commit = async () => {
    await settle();
    while (kernel.transactions.length > 0) await settle(kernel.transactions.shift()?.());
  };
  /** Returns the number of addresses that are renewed. */
  const renew = async (resource = "vip") => {
    kernel.orders = [];
    gate.setLease(resource, 2, 600);
    await settle();
    return kernel.orders.length;
  };
  gate.track("vip", [{ address: "198.18.0.100" }]);
  gate.setLease("vip", 2, 600);
  gate.setEnabled(true);
  await commit();
  assert.deepEqual(reports, [undefined]);
  return { gate, kernel, reports, commit, renew };
}

test("a renewal is no transaction", async (context) => {
  const { kernel, renew } = await openGate(context);
  assert.deepEqual([await renew(), await renew(), kernel.transactions.length], [1, 1, 0]);
});

test("renewals continue while a repair waits for the kernel, and the gate is unconfirmed once that is overdue", async (context) => {
  const { gate, kernel, reports, commit, renew } = await openGate(context);
  kernel.result = "owned-only";
  assert.deepEqual([await renew(), await renew(), kernel.transactions.length], [1, 1, 1]);
  context.mock.timers.tick(1500);
  await settle();
  await settle();
  assert.match(reports.at(-1) ?? "", /did not answer within 1500 ms/);
  assert.ok((await renew()) > 0);
  kernel.result = "applied";
  await commit();
  assert.deepEqual([gate.isConfirmed, kernel.orders.at(-1)?.isFresh], [true, true]);
});

test("a start waits until the rules cover its address, and the other addresses are renewed meanwhile", async (context) => {
  const { gate, kernel, commit, renew } = await openGate(context);
  const agent = { class: "ocf", provider: "quorate", type: "vip" } as const;
  const params = { ip: "2001:2::1", CRM_meta_requires: "lease" };
  const spec: OperationSpec = { resource: "new", agent, operation: "start", interval: 0, timeoutMs: 1, params };
  const run = context.mock.fn(async () => ({ kind: "exited", rc: 0, exitReason: "", execMs: 0, queueMs: 0 }) as const);
  await renew("new");
  void gate.around(spec, run);
  assert.deepEqual([await renew(), run.mock.callCount()], [1, 0]);
  await commit();
  assert.deepEqual([run.mock.callCount(), kernel.orders.at(-1)?.element.address.length], [1, 16]);
});

test("a stop that ends after a later start has begun leaves the address behind the gate", async (context) => {
  const { gate, commit, renew } = await openGate(context);
  const agent = { class: "ocf", provider: "quorate", type: "vip" } as const;
  const params = { ip: "198.18.0.100", CRM_meta_requires: "lease" };
  const start: OperationSpec = { resource: "vip", agent, operation: "start", interval: 0, timeoutMs: 1, params };
  const late = Promise.withResolvers<OperationResult>();
  const stopped = gate.around({ ...start, operation: "stop" }, () => late.promise);
  void gate.around(start, () => late.promise);
  await commit();
  late.resolve({ kind: "exited", rc: 0, exitReason: "", execMs: 0, queueMs: 0 });
  await stopped;
  assert.equal(await renew(), 1);
});
