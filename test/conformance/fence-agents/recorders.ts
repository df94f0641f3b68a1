/**
 * Replaces the installed fence agents with recorders, inside a lab.
 *
 * Never: a real agent runs with an action other than `metadata`. Some would contact a cloud.
 */
import { chmodSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from "node:fs";
import { join } from "node:path";
import { run, runOrFail } from "../../../lab/common/command.js";
import { profileOf } from "../../../src/agents/fence-profile.js";
import { type AgentMetadata, parseMetadata } from "../../../src/agents/metadata.js";
import type { FenceAgentProfile } from "../../../src/core/cib/health/fence-agents.js";
import { TARGET } from "../../unit/core/resources/fencing/agent-kinds.js";
import type { AgentCall } from "../../unit/core/resources/fencing/call-meaning.js";

const AGENT_DIRECTORY = "/usr/sbin";
/** A tool for administrators, and two agents that belong to Pacemaker. */
const OTHER_PROGRAMS: readonly string[] = ["fence_ack_manual", "fence_legacy", "fence_watchdog"];

export interface RecordedCall extends AgentCall {
  /** The node that ran the agent. */
  readonly node: string;
  readonly args: string;
}

/** Saves the metadata of every agent that prints some. Returns the names of the other agents. */
export async function saveMetadata(directory: string): Promise<readonly string[]> {
  mkdirSync(join(directory, "metadata"));
  const silent: string[] = [];
  for (const agent of installedAgents()) {
    const { stdout } = await run([join(AGENT_DIRECTORY, agent), "-o", "metadata"]);
    if (parseMetadata(stdout).kind === "metadata") writeFileSync(join(directory, "metadata", agent), stdout);
    else silent.push(agent);
  }
  return silent;
}

export function savedMetadata(directory: string): ReadonlyMap<string, AgentMetadata> {
  const folder = join(directory, "metadata");
  return new Map(
    readdirSync(folder).flatMap((agent) => {
      const parsed = parseMetadata(readFileSync(join(folder, agent), "utf8"));
      return parsed.kind === "metadata" ? [[agent, parsed.metadata] as const] : [];
    }),
  );
}

/** Returns the profile with every declared parameter, also those that the fencer must not set. */
export function declaredProfile(metadata: AgentMetadata): FenceAgentProfile {
  return { ...profileOf(metadata), parameters: metadata.parameters.map(({ name }) => name) };
}

/** Hides every agent behind a recorder, for the machines that are created afterwards. */
export async function installRecorders(directory: string, runDirectory: string): Promise<void> {
  const agents = join(runDirectory, "agents");
  const calls = join(runDirectory, "calls");
  for (const folder of [agents, calls]) mkdirSync(folder, { recursive: true });
  const script = recorderScript(join(directory, "metadata"), calls);
  for (const agent of installedAgents()) writeFileSync(join(agents, agent), script, { mode: 0o755 });
  // Pacemaker's controller reads metadata without root's rights.
  chmodSync(directory, 0o755);
  await runOrFail([
    "mount",
    "-t",
    "overlay",
    "overlay",
    "-o",
    `lowerdir=${agents}:${AGENT_DIRECTORY}`,
    AGENT_DIRECTORY,
  ]);
}

/**
 * Fencing always fails, so that one request makes the cluster try every device. Unfencing fails except on the target,
 * because Pacemaker would otherwise be content with the devices that another node can run.
 */
function recorderScript(metadata: string, calls: string): string {
  return `#!/bin/sh
agent=\${0##*/}
[ "$*" = "-o metadata" ] && input=action=metadata || input=$(cat)
case $input in *action=metadata*) exec cat "${metadata}/$agent" ;; esac
read -r node </proc/sys/kernel/hostname
call=$agent.$node.$$
{ printf '%s\\0%s\\0' "$*" "$input"; cat /proc/$$/environ; } >"${calls}/.$call"
mv "${calls}/.$call" "${calls}/$call"
case $input in
  *action=reboot* | *action=off*) exit 1 ;;
  *action=on*) [ "$node" = ${TARGET} ] ;;
esac
`;
}

export function recordedCalls(runDirectory: string): readonly RecordedCall[] {
  const folder = join(runDirectory, "calls");
  const files = readdirSync(folder).filter((file) => !file.startsWith("."));
  return files.map((file) => {
    const [agent = "", node = ""] = file.split(".");
    const [args = "", input = "", ...variables] = readFileSync(join(folder, file), "utf8").split("\0");
    return { agent, node, args, input: pairs(input.split("\n")), environment: Object.fromEntries(pairs(variables)) };
  });
}

export function actionOf({ input }: AgentCall): string | undefined {
  return input.findLast(([name]) => name === "action")?.[1];
}

function pairs(lines: readonly string[]): AgentCall["input"] {
  return lines.filter((line) => line.includes("=")).map((line) => [line.replace(/=.*/s, ""), line.replace(/.*?=/, "")]);
}

function installedAgents(): readonly string[] {
  return readdirSync(AGENT_DIRECTORY).filter((name) => name.startsWith("fence_") && !OTHER_PROGRAMS.includes(name));
}
