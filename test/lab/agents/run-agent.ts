import { join } from "node:path";
import type { Machine } from "../../../lab/namespaces/machine.js";
import { AGENTS, type Params } from "../../unit/resource-agents/agent-under-test.js";

/** Runs an action of one of our agents on a lab machine. `reason` is the exit reason, or empty. */
export async function runAgent(machine: Machine, agent: string, action: string, params: Params) {
  const env = Object.fromEntries(Object.entries(params).map(([name, value]) => [`OCF_RESKEY_${name}`, value]));
  const run = await machine.run([join(AGENTS, agent), action], { env });
  return { ...run, reason: /^ocf_exit_reason:(.*)$/m.exec(run.stderr)?.[1] ?? "" };
}
