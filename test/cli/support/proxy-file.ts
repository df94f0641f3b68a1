/** A simulated cluster whose proxy has a managed file. */
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import type { TestContext } from "node:test";
import { openFixture } from "./cluster-fixture.js";

export const WEB = `primitive vip ocf:quorate:vip params ip=198.18.0.80
primitive proxy ocf:quorate:haproxy op monitor interval=10s
clone proxies proxy
colocation with-proxy inf: vip proxies
location home vip 100: lb1`;

export const AS_ROOT = { skip: process.getuid?.() !== 0 && "needs root" };

/** Returns a cluster that manages /proxy.cfg. `push` returns the exit code and the output in one line. */
export async function openCluster(context: TestContext, configuration: string) {
  const { cluster, runner } = await openFixture(configuration, {}, context);
  const directory = runner.folder;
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
  cluster.runFor(60_000);

  return { cluster, runner, directory, push };
}
