/** `built-in-agent TYPE ACTION`: runs a built-in agent as a program. The files in resource-agents call it. */

import { fork } from "node:child_process";
import { OcfRc } from "../../core/model/ocf.js";
import { OWN_PROVIDER } from "../agent-files.js";
import { settleWrites } from "../kept-files.js";
import { BuiltInAgents } from "./built-in-agents.js";
import { actionsOf, formatMetadata } from "./description.js";
import { builtInDescription } from "./descriptions.js";

/** These actions of `vip` leave work in the background, so they run in a process that can outlive this one. */
const LINGERING_ACTIONS = ["start", "announce", "migrate_from"];
const IN_BACKGROUND = "--in-background";

interface Outcome {
  readonly rc: number;
  readonly stderr: string;
}

export async function builtInAgent([type = "", action = "", mode]: readonly string[]): Promise<number> {
  const description = builtInDescription({ class: "ocf", provider: OWN_PROVIDER, type });
  if (description && action === "meta-data") {
    process.stdout.write(formatMetadata(description));
    return OcfRc.ok;
  }
  const actions = description && actionsOf(description).map(({ name }) => name);
  if (actions && !actions.includes(action)) {
    process.stderr.write(`usage: ${type} ${actions.join("|")}\n`);
    return OcfRc.unimplemented;
  }
  process.umask(process.umask(0o022) | 0o022);
  if (mode === IN_BACKGROUND) return serveParent(type, action);
  const agents = new BuiltInAgents();
  const { rc, stderr } = await (type === "vip" && LINGERING_ACTIONS.includes(action)
    ? runInChild(type, action)
    : run(agents, type, action));
  agents.close();
  process.stderr.write(stderr);
  return rc;
}

/**
 * Runs an action, and returns its exit code and standard error. The caller enforces the timeout, by killing this
 * process.
 */
async function run(agents: BuiltInAgents, type: string, action: string): Promise<Outcome> {
  const result = await agents.run({
    type,
    action,
    environment: process.env,
    timeoutMs: Number.POSITIVE_INFINITY,
  });
  await settleWrites();
  return { rc: result.kind === "exited" ? result.rc : OcfRc.error, stderr: result.stderr };
}

function runInChild(type: string, action: string): Promise<Outcome> {
  const args = ["built-in-agent", type, action, IN_BACKGROUND];
  const child = fork(process.argv[1] ?? "", args, { detached: true, stdio: ["ignore", "ignore", "ignore", "ipc"] });
  return new Promise<Outcome>((resolve) => {
    const fail = (reason: string) => resolve({ rc: OcfRc.error, stderr: `ocf_exit_reason:${reason}\n` });
    child.once("message", resolve);
    child.once("error", ({ message }) => fail(`cannot start the agent's process: ${message}`));
    child.once("disconnect", () => fail("the agent's process has exited without a result"));
  }).finally(() => child.unref());
}

async function serveParent(type: string, action: string): Promise<number> {
  // An action must not continue after its caller has killed it.
  const exit = () => process.exit(OcfRc.error);
  process.once("disconnect", exit);
  const outcome = await run(new BuiltInAgents(), type, action);
  process.off("disconnect", exit);
  process.send?.(outcome, () => process.connected && process.disconnect?.());
  return OcfRc.ok;
}
