import assert from "node:assert/strict";
import { test } from "node:test";
import type { Values } from "../../../../src/core/cib/configuration.js";
import { AgentAttributes } from "../../../../src/daemon/executor/agent-attributes.js";

function setUp() {
  const cluster = { accepts: true, updates: [] as unknown[] };
  const attributes = new AgentAttributes(async (set, remove) => {
    cluster.updates.push([set, remove]);
    return cluster.accepts;
  });
  const settle = async () => {
    await new Promise(setImmediate);
    return cluster.updates.splice(0);
  };
  const publish = (values: Values, isProbe = false) => {
    attributes.publish("proxy", values, isProbe);
    return settle();
  };
  return { cluster, publish, settle };
}

test("only changes are sent, except by a probe and after a refusal", async () => {
  const { cluster, publish } = setUp();
  assert.deepEqual(await publish({ a: "1", b: "1" }), [[{ a: "1", b: "1" }, []]]);
  assert.deepEqual(await publish({ a: "1", b: "1" }), []);
  assert.deepEqual(await publish({ a: "1", b: "1" }, true), [[{ a: "1", b: "1" }, []]]);
  cluster.accepts = false;
  assert.deepEqual(await publish({ a: "1" }), [[{}, ["b"]]]);
  cluster.accepts = true;
  assert.deepEqual(await publish({ a: "1" }), [[{ a: "1" }, ["b"]]]);
});

test("a stop deletes the attributes, unless the resource is back within a second", async (context) => {
  context.mock.timers.enable({ apis: ["setTimeout"] });
  const { publish, settle } = setUp();
  await publish({ a: "1" });
  assert.deepEqual([await publish({}), await publish({ a: "1" })], [[], []]);
  context.mock.timers.tick(1000);
  assert.deepEqual([await settle(), await publish({})], [[], []]);
  context.mock.timers.tick(1000);
  assert.deepEqual(await settle(), [[{}, ["a"]]]);
});
