import assert from "node:assert/strict";
import { once } from "node:events";
import { type AddressInfo, createServer } from "node:net";
import { test } from "node:test";
import { readProcess } from "../../../../../src/agents/builtin/processes.js";
import { saveMain } from "../../../../../src/agents/builtin/servers/control.js";
import { findPortConflict, parseListener } from "../../../../../src/agents/builtin/servers/ports.js";
import type { Server } from "../../../../../src/agents/builtin/servers/server.js";
import { temporaryDirectory } from "../../../daemon/temporary-directory.js";
import { agentCall } from "../agent-call.js";

test("the advice for a port conflict never stops a server of the cluster", async (context) => {
  const HA_RSCTMP = temporaryDirectory(context);
  const serverOf = (id: string) =>
    ({
      call: agentCall("ready", {}, { HA_RSCTMP, OCF_RESOURCE_INSTANCE: id }),
      kind: { listeners: parseListener },
    }) as unknown as Server;
  const listener = createServer().listen(0, "127.0.0.1");
  context.after(() => listener.close());
  await once(listener, "listening");
  const endpoint = `127.0.0.1:${(listener.address() as AddressInfo).port}`;
  const conflict = async () => (await findPortConflict(serverOf("second-proxy"), endpoint)) ?? "";
  // This process may count as a worker of the test runner.
  const main = readProcess(Number(/pid (\d+)/.exec(await conflict())?.[1]));
  assert.ok(main);

  saveMain(serverOf("lb-proxy"), main);
  assert.match(
    await conflict(),
    /in use by the cluster's resource lb-proxy: add the address.*load-balancer.md#run-two-active-nodes$/,
  );
  saveMain(serverOf("lb-proxy"), { ...main, startTicks: main.startTicks - 1 });
  assert.doesNotMatch(await conflict(), /lb-proxy/, "the pid has been reused");
});
