/**
 * A synchronous write to a frozen disk stops the executor's only thread, and with it every failover and alert. New code
 * writes through src/agents/kept-files.ts, or with the functions of node:fs/promises.
 */
import assert from "node:assert/strict";
import { globSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";

const SOURCES = join(process.env.QUORATE_ROOT ?? process.cwd(), "src");
const BLOCKING_WRITE =
  /\b(?:appendFile|[fl]?ch(?:mod|own)|copyFile|cp|f(?:data)?sync|f?truncate|[fl]?utimes|(?:sym|un)?link|mkdir|mkdtemp|rename|rm|rmdir|write|writeFile)Sync\(|\b(?:replaceRunFile|openForWriting|writePrivateFile)\(|import .*\b(?:replaceFile|removeFile)\b.*safe-path/;

/** These write only to /run, /proc or a device. */
const IN_MEMORY = [
  "agents/builtin/agent.ts",
  "agents/builtin/checks/check-agent.ts",
  "agents/builtin/process/process-agent.ts",
  "agents/builtin/servers/configuration.ts",
  "agents/builtin/servers/control.ts",
  "agents/builtin/servers/inputs/loaded-files.ts",
  "agents/builtin/servers/units/found-units.ts",
  "agents/builtin/vip/handover/attributes.ts",
  "agents/builtin/vip/handover/drain-process.ts",
  "agents/builtin/vip/handover/files.ts",
  "agents/builtin/vip/handover/host.ts",
  "agents/builtin/vip/handover/recorded-connections.ts",
  "agents/builtin/vip/handover/supervisor.ts",
  "agents/systemd/unit-drop-in.ts",
  "daemon/config/previous-settings.ts",
  "daemon/executor/active-resources.ts",
  "daemon/executor/agent-sbin.ts",
  "daemon/executor/executor.ts",
  "daemon/executor/guard-files.ts",
  "daemon/executor/handover-files.ts",
  "daemon/executor/health-checks.ts",
  "daemon/executor/mounted-devices.ts",
  "daemon/executor/shared-agent-state.ts",
  "daemon/executor/spare-run-space.ts",
  "daemon/executor/tool-process.ts",
  "daemon/scheduler/scheduler-input-archive.ts",
  "daemon/system/reboot.ts",
  "daemon/system/run-marker.ts",
  "daemon/system/watchdog-device.ts",
  "daemon/workers/privileges.ts",
  "linux/memory-file.ts",
  "linux/sysctl.ts",
];
/** These run only when the daemon starts or an administrator asks for them, or are the library of commands. */
const NEVER_IN_A_FAILOVER = [
  "agents/builtin/servers/units/old-masks.ts",
  "agents/safe-path.ts",
  "daemon/store/state-lock.ts",
  "daemon/takeover/keepalived-dump.ts",
  "daemon/takeover/retirement.ts",
];

test("the daemon and the built-in agents write to no disk synchronously", () => {
  const writers = globSync("{agents,daemon,linux}/**/*.ts", { cwd: SOURCES }).filter((file) =>
    BLOCKING_WRITE.test(readFileSync(join(SOURCES, file), "utf8")),
  );
  assert.deepEqual(writers.sort(), [...IN_MEMORY, ...NEVER_IN_A_FAILOVER].sort());
});
