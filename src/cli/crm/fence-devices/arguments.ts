/** Reads the arguments of `crm fence add`. */
import { installedAgents } from "../../../agents/agent-files.js";
import { profileOf } from "../../../agents/fence-profile.js";
import type { AgentMetadata } from "../../../agents/metadata.js";
import { cachedAgentMetadata } from "../../../agents/metadata-cache.js";
import type { Values } from "../../../core/cib/configuration.js";
import { parseFenceSwitch } from "../../../core/model/boolean.js";
import { suggestName } from "../../../core/model/nearest-name.js";
import type { FenceDeclaration, FenceTarget } from "../../../core/resources/fencing/declaration.js";
import { hasProfile } from "../../../core/resources/fencing/profile.js";
import { commandFailed, noSuchObject, usageError } from "../../common/command-error.js";
import type { Invocation } from "../command.js";

/** Throws CommandError. */
export async function readDeclaration({ args, options }: Invocation): Promise<FenceDeclaration> {
  const [written = "", ...pairs] = args;
  const agent = written.replace(/^stonith:/, "");
  const metadata = await readMetadata(agent);
  const params = parsePairs(pairs);
  checkBooleans(params, metadata);
  const targets = ((options.node ?? []) as readonly string[]).map(parseTarget);
  return { agent, profile: profileOf(metadata), name: options.name as string | undefined, params, targets };
}

async function readMetadata(agent: string): Promise<AgentMetadata> {
  // Fence agents share their directories with all other programs, and reading the metadata would run the program.
  const lookup = hasProfile(agent) ? await cachedAgentMetadata({ class: "stonith", type: agent }) : undefined;
  if (lookup?.kind === "metadata") return lookup.metadata;
  const alternative = "define the device with `crm configure primitive`";
  if (lookup?.kind === "unreadable")
    throw commandFailed(`the parameters of ${agent} cannot be checked: ${lookup.reason}; ${alternative}`);
  if (agent.includes("/")) throw usageError(`${agent} cannot be checked: use a fence_* agent, or ${alternative}`);
  const installed = installedAgents().flatMap((each) => (each.class === "stonith" ? each.type : []));
  const hint = suggestName(lookup ? agent : `fence_${agent}`, installed);
  throw noSuchObject(
    `there is no fence agent ${agent} on this node${hint}: install the package fence-agents, and see \`crm ra list stonith\``,
  );
}

function parsePairs(pairs: readonly string[]): Values {
  const params = new Map<string, string>();
  for (const [index, pair] of pairs.entries()) {
    const [, name, value = ""] = /^([A-Za-z_][\w-]*)=(.*)$/s.exec(pair) ?? [];
    // The word may be a misplaced password, so the message does not quote it.
    if (name === undefined)
      throw usageError(`parameter ${index + 1} is not NAME=VALUE; a switch needs =1, and each node its own --node`);
    if (params.has(name)) throw usageError(`${name} is set twice`);
    params.set(name, value);
  }
  return Object.fromEntries(params);
}

/** The agents ignore a switch with any other value. */
function checkBooleans(params: Values, { parameters }: AgentMetadata): void {
  for (const { name, type } of parameters)
    if (type === "boolean" && parseFenceSwitch(params[name] ?? "0") === undefined)
      throw usageError(`${name} is "${params[name]}", but must be 1 or 0`);
}

function parseTarget(word: string): FenceTarget {
  const [node = "", ...rest] = word.split("=");
  return rest.length > 0 ? { node, plug: rest.join("=") } : { node };
}
