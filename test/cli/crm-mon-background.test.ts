// Tags: full
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { chmodSync, existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { after, before, test } from "node:test";
import { promisify } from "node:util";
import { eventually, lineWritten } from "../lab/support/eventually.js";
import { ROOT } from "./support/commands.js";
import { runTool } from "./support/run-tool.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const folder = mkdtempSync(join(tmpdir(), "quorate-mon-"));
const [page, notifications, pidFile, agent] = ["status.html", "notifications", "pid", "agent"].map((name) =>
  join(folder, name),
) as [string, string, string, string];
let cluster: SimulatedCluster;

before(async () => {
  cluster = await SimulatedCluster.open("primitive db ocf:test:Dummy\nproperty stonith-enabled=false");
});
after(async () => {
  await cluster.close();
  rmSync(folder, { recursive: true, force: true });
});

test("a daemonized crm_mon writes an HTML page and notifies an external agent", async () => {
  writeFileSync(
    agent,
    `#!/bin/sh\necho "$CRM_notify_recipient: $CRM_notify_task of $CRM_notify_rsc: $CRM_notify_desc" >>'${notifications}'\n`,
  );
  chmodSync(agent, 0o755);
  const options = ["-d", "-p", pidFile, "-h", page, "-E", agent, "-e", "bob"];
  const started = await promisify(execFile)(process.execPath, [join(ROOT, "bin/crm_mon.js"), ...options], {
    env: { ...process.env, QUORATE_SOCKET: cluster.socket },
  });
  assert.deepEqual(started, { stdout: "", stderr: "" });
  const pid = Number(readFileSync(pidFile, "utf8"));
  try {
    await eventually("the page exists", () => assert.ok(existsSync(page)));
    assert.match(readFileSync(page, "utf8"), /<html/);
    await runTool("crm", ["resource", "stop", "db"], cluster.socket);
    await lineWritten(notifications);
    assert.match(readFileSync(notifications, "utf8"), /^bob: stop of db: ok$/m);
  } finally {
    process.kill(pid);
  }
});
