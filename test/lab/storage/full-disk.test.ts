/** The executor and the state directory's lock on file systems that are full or read-only. */
import assert from "node:assert/strict";
import { readFileSync, writeFileSync } from "node:fs";
import { test } from "node:test";
import { Executor } from "../../../src/daemon/executor/executor.js";
import { findLockHolder, lockStateDirectory, StateDirectoryInUse } from "../../../src/daemon/store/state-lock.js";
import { inLab } from "../support/in-lab.js";
import { withSmallFileSystem } from "../support/small-file-system.js";

await inLab(import.meta.url, () => {
  for (const fault of ["fill", "makeReadOnly"] as const) {
    test(`agents keep and write their files after the run directory fails (${fault})`, () =>
      withSmallFileSystem("/run/small", async (disk) => {
        const warnings: string[] = [];
        const ignore = () => undefined;
        const executor = new Executor(
          { runDirectory: "/run/small", stateDirectory: "/run/small/state", socket: "" },
          { processGone: ignore, addressGone: ignore, handoverData: ignore, warn: (text) => warnings.push(text) },
        );
        const run = async (resource: string, operation: string) => {
          const agent = { class: "ocf", provider: "quorate", type: "process" } as const;
          const params = { command: "sleep 60" };
          const spec = { resource, agent, operation, interval: 0, timeoutMs: 60_000, params };
          return (await executor.runOperation(spec)).rc;
        };
        try {
          assert.equal(await run("before", "start"), 0);
          disk[fault]();
          assert.deepEqual([await run("after", "start"), await run("before", "monitor")], [0, 0]);
          assert.match(readFileSync("/run/small/watch/after", "utf8"), /^\d+\n$/);
          assert.deepEqual([await run("before", "stop"), await run("after", "stop")], [0, 0]);
          assert.match(warnings.join("\n"), /^[^\n]*separate tmpfs$/);
        } finally {
          executor.close();
        }
      }));
  }

  test("a full state directory can be locked, once", () =>
    withSmallFileSystem("/run/small", async (disk) => {
      writeFileSync("/run/small/lock", "");
      disk.fill();
      using _lock = lockStateDirectory("/run/small");
      assert.equal(findLockHolder("/run/small"), process.pid);
      assert.throws(() => lockStateDirectory("/run/small"), StateDirectoryInUse);
    }));
});
