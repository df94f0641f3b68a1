/** Temporary cgroups below that of this process. */
import { spawn } from "node:child_process";
import { accessSync, constants, mkdtempSync, readFileSync } from "node:fs";
import type { Socket } from "node:net";
import { join } from "node:path";
import { LabError } from "../common/command.js";

/** Waits for the end of its input. A cgroup cannot be removed until the kernel has killed all of its processes. */
const REMOVE_CGROUP_SCRIPT = `
read -r nothing
echo 1 >"$0/cgroup.kill"
for attempt in $(seq 60); do
  find "$0" -depth -type d -delete && break
  sleep 1
done
`;

/** Returns why this process cannot create a cgroup, or undefined if it can. */
export function whyCgroupsUnavailable(): string | undefined {
  try {
    accessSync(ownCgroup(), constants.W_OK);
    return undefined;
  } catch (error) {
    return (error as Error).message;
  }
}

/**
 * Returns the directory of a new cgroup. Cgroups outlive namespaces, so a detached process kills its members and removes
 * it when we exit, even by SIGKILL.
 */
export function createTemporaryCgroup(): string {
  const cgroup = mkdtempSync(join(ownCgroup(), "quorate-lab-"));
  const remover = spawn("sh", ["-c", REMOVE_CGROUP_SCRIPT, cgroup], {
    detached: true,
    stdio: ["pipe", "ignore", "ignore"],
  });
  remover.unref();
  (remover.stdin as Socket).unref();
  return cgroup;
}

/** Returns the directory of this process's cgroup in the unified hierarchy (cgroups(7)). */
function ownCgroup(): string {
  const mountPoint = /^\S+ (\S+) cgroup2 /m.exec(readFileSync("/proc/self/mounts", "utf8"))?.[1];
  const path = /^0::(.*)$/m.exec(readFileSync("/proc/self/cgroup", "utf8"))?.[1];
  if (mountPoint === undefined || path === undefined) throw new LabError("none is mounted");
  return join(mountPoint, path);
}
