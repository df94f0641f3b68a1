/** Identifies the current boot of this machine, so that its peers can tell a reboot from a restart of the daemon. */
import { createHash } from "node:crypto";
import { readFileSync } from "node:fs";
import { processStartTime } from "../../linux/process-start-time.js";

/** Returns a 32-bit hash. A container may share the boot ID of its host, so the start time of init is included. */
export function readBootId(): number {
  const kernelId = readFileSync("/proc/sys/kernel/random/boot_id", "utf8");
  const initStartTime = processStartTime(1) ?? "";
  return createHash("sha256").update(kernelId).update(initStartTime).digest().readUInt32BE();
}
