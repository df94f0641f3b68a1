/**
 * Runs the `vip` agent on a VLAN and a bond in User-Mode Linux, because the host's kernel may support neither.
 * vip.test.ts covers other stacked interfaces.
 */
import assert from "node:assert/strict";
import { execFile } from "node:child_process";
import { existsSync } from "node:fs";
import { join } from "node:path";
import { test } from "node:test";
import { promisify } from "node:util";
import { PROJECT } from "../../../lab/common/project.js";

const KERNEL = "/usr/bin/linux.uml";
const INIT = join(PROJECT, "test/lab/agents/stacked-interfaces.sh");
/** Mounts the host's file system read-only, and sends the console to standard output. */
const ARGUMENTS = [
  "mem=256M",
  "root=/dev/root",
  "rootfstype=hostfs",
  "rootflags=/",
  "ro",
  "con=null",
  "con0=null,fd:1",
];
/** Only detects a hang. The guest needs about 25 s of CPU time, and shares the cores with other labs. */
const TIMEOUT_MS = 300_000;

const skip = existsSync(KERNEL) ? false : "not installed: user-mode-linux, which Debian has for some processors only";

test("vip works on a VLAN and on a bond", { skip }, async () => {
  const { stdout } = await promisify(execFile)(KERNEL, [...ARGUMENTS, `init=${INIT}`], { timeout: TIMEOUT_MS });
  const lines = stdout.split(/\r?\n/);
  for (const nic of ["card0.5", "bond0"])
    for (const ip of ["198.19.5.100", "2001:2:0:5::100"]) {
      const results = lines
        .filter((line) => line.startsWith(`${nic} ${ip} `))
        .map((line) => line.split(" ").slice(2).join(" "));
      assert.deepEqual(results, ["start 0 1", "monitor 0 1", "stop 0 0", "monitor 7 0"], stdout);
    }
});
