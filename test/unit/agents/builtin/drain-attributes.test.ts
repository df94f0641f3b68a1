import assert from "node:assert/strict";
import { type TestContext, test } from "node:test";
import {
  type AttributeStore,
  DrainAttributes,
  type DrainReport,
} from "../../../../src/agents/builtin/vip/handover/attributes.js";
import { DrainFiles } from "../../../../src/agents/builtin/vip/handover/files.js";
import { temporaryDirectory } from "../../daemon/temporary-directory.js";

const HOLDING: DrainReport = { flags: ["hold:a:0"], heldConnections: 4, deadline: 60_000, fallbacks: [] };

function setUp(context: TestContext) {
  const cluster = { values: new Map<string, string>(), writes: 0, isRefusing: false };
  const store: AttributeStore = {
    read: async () => ({ kind: "read", self: "lb1", own: Object.fromEntries(cluster.values), others: [] }),
    write: async (_node, set, remove) => {
      if (cluster.isRefusing) return false;
      cluster.writes++;
      for (const [name, value] of Object.entries(set)) cluster.values.set(name, value);
      for (const name of remove) cluster.values.delete(name);
      return true;
    },
  };
  const files = new DrainFiles(temporaryDirectory(context));
  const startProcess = () => {
    const attributes = new DrainAttributes(store, files);
    return async (reports: Record<string, DrainReport | undefined>, now = 0) =>
      attributes.publish(await store.read(), new Map(Object.entries(reports)), now);
  };
  return { cluster, startProcess };
}

test("all resources share one request, and counts change only every five seconds", async (context) => {
  const { cluster, startProcess } = setUp(context);
  const publish = startProcess();
  await publish({ web: HOLDING, mail: HOLDING });
  const later = { web: { ...HOLDING, heldConnections: 3 }, mail: { ...HOLDING, deadline: 60_600 } };
  await publish(later, 1000);
  assert.deepEqual([cluster.writes, cluster.values.size], [1, 6]);
  await publish(later, 5000);
  assert.equal(cluster.values.get("held-connections.web"), "3");
});

test("the connection count returns after a restart of the daemon, even if the flags were restored first", async (context) => {
  const { cluster, startProcess } = setUp(context);
  const publish = startProcess();
  await publish({ web: HOLDING });
  cluster.values.delete("held-connections.web");
  await publish({ web: HOLDING }, 1000);
  assert.equal(cluster.values.get("held-connections.web"), "4");
});

test("a new process removes the attributes of ended drains, and keeps those that it has not polled", async (context) => {
  const { cluster, startProcess } = setUp(context);
  await startProcess()({ web: HOLDING, mail: HOLDING });
  const publish = startProcess();
  for (const isRefusing of [true, false]) {
    cluster.isRefusing = isRefusing;
    await publish({ web: undefined });
  }
  assert.deepEqual([...cluster.values.keys()], ["handover.web", "held-connections.web", "drain-deadline.web"]);
});
