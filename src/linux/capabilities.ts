/** The effective capabilities of this process (capabilities(7), and `CapEff` in proc_pid_status(5)). */
import { readFileSync } from "node:fs";

const CAPABILITY_BITS = { CAP_NET_ADMIN: 12n, CAP_NET_RAW: 13n } as const;

export function hasCapability(name: keyof typeof CAPABILITY_BITS): boolean {
  const mask = /^CapEff:\s*([0-9a-f]+)$/m.exec(readFileSync("/proc/self/status", "latin1"))?.[1] ?? "0";
  return ((BigInt(`0x${mask}`) >> CAPABILITY_BITS[name]) & 1n) === 1n;
}
