import assert from "node:assert/strict";
import { after, before, test } from "node:test";
import { type CannedDaemon, cannedDaemon } from "./support/canned-daemon.js";
import { runTool } from "./support/run-tool.js";
import { acceptAll, WEB_CLUSTER } from "./support/web-cluster.js";

let daemon: CannedDaemon;

before(async () => {
  daemon = await cannedDaemon(WEB_CLUSTER, acceptAll);
});

after(() => daemon.close());

function runCommandLine(line: string, environment: Record<string, string>) {
  const [tool = "", ...argv] = line.split(" ");
  return runTool(tool, argv, daemon.socket, "", process.cwd(), environment);
}

for (const [variable, line] of [
  ["CIB_server", "crm_attribute -n maintenance-mode -v true"],
  ["CIB_user", "crm_resource -C"],
] as const) {
  test(`${line} refuses ${variable}`, async () => {
    const { exitCode, stderr } = await runCommandLine(line, { [variable]: "other" });
    assert.match(stderr, new RegExp(`${variable} is not supported: unset it`));
    assert.equal(exitCode, 3);
  });
}
