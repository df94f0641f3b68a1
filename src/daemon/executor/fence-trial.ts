/** Asks a fence device that is not stored yet. See core/resources/fencing/device-trial.ts. */
import { mkdtemp, readFile, rm } from "node:fs/promises";
import { join } from "node:path";
import type { FenceAgentResult, FenceAgentSpec } from "../../core/resources/fencing/agent-call.js";
import { isTrialCall } from "../../core/resources/fencing/device-trial.js";
import { runFenceAgent } from "./fence-agent.js";

/** `temporary` is a directory that only root can write. Rejects if the call could switch a machine. */
export async function runFenceTrial(call: FenceAgentSpec, temporary: string): Promise<FenceAgentResult> {
  if (!isTrialCall(call)) throw new Error("a trial must not switch a machine");
  const result = await runFenceAgent(call);
  const cannotPrint = call.agent === "fence_pve" && call.action === "list" && result.exitReason.startsWith("TypeError");
  if (!cannotPrint) return result;
  const output = await listFromLog({ ...call, timeoutMs: Math.max(1, call.timeoutMs - result.execMs) }, temporary);
  return output === "" ? result : { ...result, rc: 0, output, exitReason: "" };
}

/**
 * Proxmox VE returns a machine's id as a number, and the fence_pve of Debian 12 fails when it prints that. Its debug log
 * has the same list. The log also has the session's ticket, so it stays on this node and is deleted at once.
 */
async function listFromLog(call: FenceAgentSpec, temporary: string): Promise<string> {
  const directory = await mkdtemp(join(temporary, "fence-list-"));
  const log = join(directory, "log");
  try {
    const { kind } = await runFenceAgent({ ...call, params: { ...call.params, verbose: "1", debug_file: log } });
    // A partial list could hide a second machine with the same name.
    return kind === "exited" ? machinesInLog(await readFile(log, "utf8"), call.params.separator ?? ",") : "";
  } catch {
    return "";
  } finally {
    await rm(directory, { recursive: true, force: true });
  }
}

/** Returns what `list` would have printed. Throws if a reply is not JSON. */
function machinesInLog(log: string, separator: string): string {
  const replies = [...log.matchAll(/RESULT \[200\]: (.*)$/gm)].map(([, json = ""]) => JSON.parse(json));
  const items: readonly { vmid?: number; name?: string }[] = replies.flatMap(({ data }) => data ?? []);
  const machines = items.filter(({ vmid }) => vmid !== undefined).toSorted((a, b) => Number(a.vmid) - Number(b.vmid));
  // The agent logs each reply twice.
  return [...new Set(machines.map(({ vmid, name = "" }) => `${vmid}${separator}${name}\n`))].join("");
}
