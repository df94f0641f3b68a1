/** `crm file push` with a file that loads, but loses a listener (see `deaf` in sim/world/files.ts). */
import assert from "node:assert/strict";
import { mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { CommandRunner } from "./support/command-runner.js";
import { SimulatedCluster } from "./support/simulated-cluster.js";

const WEB = `primitive vip ocf:quorate:vip params ip=198.18.0.80
primitive proxy ocf:quorate:haproxy op monitor interval=10s
clone proxies proxy
colocation with-proxy inf: vip proxies
location home vip 100: lb1`;

const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };

test(
  "a push is rolled back unless the user insists or the service is down, as its dry run says",
  AS_ROOT,
  async (context) => {
    const cluster = await SimulatedCluster.open(WEB);
    const runner = await CommandRunner.start(cluster.socket);
    const directory = mkdtempSync(join(tmpdir(), "rollouts-"));
    context.after(async () => {
      await runner.close();
      await cluster.close();
      rmSync(directory, { recursive: true });
    });
    const push = async (text: string, ...options: string[]) => {
      const source = join(directory, "new.cfg");
      writeFileSync(source, text);
      const { exitCode, stdout, stderr } = await runner.run("crm", [
        "file",
        "push",
        "/proxy.cfg",
        "--from",
        source,
        ...options,
      ]);
      return `${exitCode} ${stdout}${stderr}`.replace(/\s+/g, " ");
    };
    cluster.step("listen 80");
    cluster.step("crm file push first proxy /proxy.cfg=good");
    cluster.runFor(20_000);

    const preview = await push("deaf", "--dry-run");
    assert.match(preview, /vip will be reloaded on lb2, lb3, lb1. A dry run cannot know .* a standby tests them first/);
    assert.doesNotMatch(preview, /no service/);
    assert.match(await push("deaf"), /^1 .*rolled back: on lb2, .*nothing listens on port 80 .*--no-undo/);
    assert.match(await push("deaf", "--no-undo"), /^0 /);
    assert.match(await push("good"), /^0 /);

    cluster.step("ports blocked lb1");
    cluster.runFor(15_000);
    assert.match(await push("deaf", "--dry-run"), /they will stay even if/);
    assert.match(await push("deaf"), /^0 /);
  },
);
