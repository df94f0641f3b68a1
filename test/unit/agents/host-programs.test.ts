import assert from "node:assert/strict";
import { type ChildProcessWithoutNullStreams, spawn } from "node:child_process";
import { once } from "node:events";
import { copyFileSync, mkdtempSync, rmSync, symlinkSync } from "node:fs";
import { tmpdir } from "node:os";
import { join } from "node:path";
import { test } from "node:test";
import { configurationPaths, findHostProcesses, readCommand } from "../../../src/agents/host-programs.js";

/** Waits for an answer of `cat` or a shell. The event `spawn` can come before the kernel has set the command line. */
async function waitUntilRunning({ stdin, stdout }: ChildProcessWithoutNullStreams): Promise<void> {
  stdin.write("echo\n");
  await once(stdout, "data");
}

test("the configuration is found in every spelling of its option", () => {
  for (const words of ["-f /a", "-f/a", "--use-file /a", "--use-file=/a"])
    assert.deepEqual(configurationPaths("keepalived", ["keepalived", "--dont-fork", ...words.split(" ")]), ["/a"]);
  assert.deepEqual(configurationPaths("haproxy", ["haproxy", "-f", "/a", "-f", "/b"]), ["/a", "/b"]);
  assert.deepEqual(configurationPaths("nginx", ["nginx"]), ["/etc/nginx/nginx.conf"]);
});

test("the command of nginx is recovered from its title", async (context) => {
  const child = spawn("cat", [], { argv0: "nginx: master process nginx -g daemon on; master_process on; -c /a" });
  context.after(() => child.kill());
  await waitUntilRunning(child);
  assert.deepEqual(readCommand(child.pid ?? 0), ["nginx", "-g", "daemon on; master_process on;", "-c", "/a"]);
});

test("a process with another name is found by its program, even after an upgrade has replaced that", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "programs-"));
  copyFileSync("/bin/sh", join(folder, "keepalived"));
  symlinkSync("keepalived", join(folder, "keepalived_vrrp"));
  const child = spawn(join(folder, "keepalived_vrrp"), [], { argv0: "sh" });
  context.after(() => child.kill());
  await waitUntilRunning(child);
  rmSync(folder, { recursive: true });
  assert.ok(findHostProcesses("keepalived").includes(child.pid ?? 0));
});

test("a program that is installed as a link is found by the link's target", async (context) => {
  const folder = mkdtempSync(join(tmpdir(), "programs-"));
  context.after(() => rmSync(folder, { recursive: true }));
  copyFileSync("/bin/sh", join(folder, "haproxy-3.0"));
  symlinkSync("haproxy-3.0", join(folder, "haproxy"));
  const child = spawn(join(folder, "haproxy"));
  context.after(() => child.kill());
  await waitUntilRunning(child);
  const isFound = (searchPath: string[]) => findHostProcesses("haproxy", searchPath).includes(child.pid ?? 0);
  assert.deepEqual([isFound([folder]), isFound([])], [true, false]);
});
