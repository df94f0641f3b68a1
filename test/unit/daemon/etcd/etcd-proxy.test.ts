// Tags: isolated
import assert from "node:assert/strict";
import { readFileSync } from "node:fs";
import { test } from "node:test";
import { readRequest } from "../../../../src/core/cluster/etcd/messages.js";
import { EtcdProxy, IDLE_TIMEOUT_MS } from "../../../../src/daemon/etcd/etcd-proxy.js";
import { holdTimeout } from "../../../hold-timeout.js";
import { eventually } from "../../../lab/support/eventually.js";
import { logLines } from "../log-lines.js";
import { freePort } from "../loopback.js";

const hasChild = () => readFileSync(`/proc/self/task/${process.pid}/children`, "utf8") !== "";

test("an idle worker is stopped, and a later request starts another", async (context) => {
  const expire = holdTimeout(context, IDLE_TIMEOUT_MS);
  const proxy = new EtcdProxy(logLines().logger);
  context.after(() => proxy.close());
  const options = { endpoints: [`http://127.0.0.1:${await freePort()}`], prefix: "/", clusterId: "id" };
  const waitForWorker = () =>
    eventually("the worker responds", async () => {
      const result = await proxy.request(options, readRequest("key"), 10_000);
      assert.equal(result.kind, "failed");
      assert.equal(result.cause, "unreachable");
    });
  await waitForWorker();
  assert.ok(hasChild());
  await expire();
  await eventually("the worker has exited", () => assert.ok(!hasChild()));
  await waitForWorker();
});
