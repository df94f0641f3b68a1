/** Shows a node's dashboard in Debian's Chromium, for the dashboard's test and screenshots. */
import { spawnSync } from "node:child_process";
import { once } from "node:events";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { type Browser, chromium } from "playwright-core";
import { SOCKET } from "../cluster/cluster-node.js";
import type { LabNode } from "../cluster/node.js";
import { LabError } from "../common/command.js";
import { programArgv } from "../common/project.js";
import { signalProcess } from "../namespaces/processes.js";

const LISTEN = "127.0.0.1:9666";
export const DASHBOARD_URL = `http://${LISTEN}/`;

export function chromiumMissing(): string | undefined {
  return spawnSync("chromium", ["--version"]).status === 0 ? undefined : "chromium is not installed";
}

/** Starts quorate-web on the node's loopback address. Resolves, once it listens, to a function that kills it. */
export async function serveDashboard({ machine }: LabNode): Promise<() => Promise<void>> {
  const argv = programArgv("quorate-web", "--listen", LISTEN, "--show-details");
  const server = machine.spawn(argv, ["ignore", "ignore", "pipe"], { QUORATE_SOCKET: SOCKET });
  const exited = once(server, "exit");
  let log = "";
  await new Promise<void>((resolve, reject) => {
    server.stderr?.on("data", (data) => {
      log += data;
      if (log.includes(DASHBOARD_URL)) resolve();
    });
    void exited.then(() => reject(new LabError(`quorate-web exited: ${log}`)));
  });
  return async () => {
    const own = machine.processes().filter(({ command }) => command.includes(LISTEN));
    for (const { pid } of own) signalProcess(pid, "SIGKILL");
    await exited;
  };
}

/**
 * Starts Chromium and returns it. It runs in the node's network namespace, but survives whatever happens to the node's
 * processes.
 */
export function launchBrowser({ machine }: LabNode): Promise<Browser> {
  const executablePath = join(machine.disk, "chromium");
  const script = `#!/bin/sh\nexec nsenter --target ${machine.initPid} --net chromium "$@"\n`;
  writeFileSync(executablePath, script, { mode: 0o755 });
  return chromium.launch({ executablePath, args: ["--disable-gpu"] });
}
