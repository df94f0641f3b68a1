/** A monitor reads a unit's state and its main pid in two calls, and systemd can notice a crash between any two. */
import assert from "node:assert/strict";
import { test } from "node:test";
import { SystemdBus } from "../../../../src/agents/systemd/systemd-bus.js";
import { OcfRc } from "../../../../src/core/model/ocf.js";
import { SystemdExecutor } from "../../../../src/daemon/executor/systemd-unit.js";
import { useVirtualTime } from "../../../virtual-time.js";
import { temporaryDirectory } from "../temporary-directory.js";

/** Above the kernel's limit for pids. */
const DEAD_PID = 2 ** 22 + 1;
const UNNOTICED = { LoadState: "loaded", ActiveState: "active", MainPID: DEAD_PID };
const NOTICED = { LoadState: "loaded", ActiveState: "failed", MainPID: 0 };
const AGENT = { class: "systemd", type: "web" } as const;

for (const stallMs of [0, 5000]) {
  for (const staleReads of [1, 2, 3, 4, 5]) {
    test(`a crash that systemd notices after ${staleReads} reads and a stall of ${stallMs} ms is reported`, async (context) => {
      process.env.QUORATE_SYSTEMD_RUN = temporaryDirectory(context);
      const clock = useVirtualTime(context);
      let reads = 0;
      const reply: SystemdBus["call"] = async ({ member }) => {
        if (member !== "GetAll") return "web_2eservice";
        reads++;
        if (reads === staleReads) clock.elapsedMs += stallMs;
        return reads <= staleReads ? UNNOTICED : NOTICED;
      };
      context.mock.method(SystemdBus.prototype, "call", reply);
      const monitor = {
        resource: "web",
        agent: AGENT,
        operation: "monitor",
        interval: 0,
        timeoutMs: 60_000,
        params: {},
      };
      const { result } = await new SystemdExecutor().run(monitor, () => undefined);
      assert.equal(result.kind === "exited" ? result.rc : result.kind, OcfRc.notRunning);
    });
  }
}
