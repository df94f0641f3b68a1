/** Identifies the current boot of this machine, so that its peers can tell a reboot from a restart of the daemon. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { processStartTime } from "../../linux/process-start-time.js";

/** Returns a 32-bit hash. A container may share the boot ID of its host, so the start time of init is included. */
export function readBootId(): number {
  const initStartTime = processStartTime(1) ?? "";
  return createHash("sha256").update(readKernelBootId()).update(initStartTime).digest().readUInt32BE();
}

export function readKernelBootId(): string {
  return readFileSync("/proc/sys/kernel/random/boot_id", "utf8");
}
