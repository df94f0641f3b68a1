import assert from "node:assert/strict";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { BuiltInAgents } from "../../../src/agents/builtin/built-in-agents.js";
import { exitReason } from "../../../src/daemon/executor/exit-reason.js";
import { temporaryDirectory } from "../../unit/daemon/temporary-directory.js";

const TIMEOUT_MS = 8000;

test("the readiness check of an HAProxy that waits for a name server gives a reason", async (context) => {
  const agents = new BuiltInAgents();
  context.after(() => agents.close());
  const check = async (instance: string, output: string) => {
    const directory = temporaryDirectory(context);
    const binary = join(directory, "haproxy");
    writeFileSync(binary, `#!/bin/sh\necho '${output}' >&2\nexec sleep 60\n`, { mode: 0o755 });
    const environment = {
      HA_RSCTMP: directory,
      OCF_RESOURCE_INSTANCE: instance,
      OCF_RESKEY_binary: binary,
      OCF_RESKEY_conf: binary,
    };
    const result = await agents.run({ type: "haproxy", action: "ready", environment, timeoutMs: TIMEOUT_MS, host: {} });
    return `${result.kind}: ${exitReason(result, TIMEOUT_MS)}`;
  };
  assert.match(await check("one", "[ALERT] (1) : could not resolve a"), /^exited: .*could not resolve a$/);
  assert.match(await check("two", ""), /^timed-out: .*names of its servers resolve$/);
});
