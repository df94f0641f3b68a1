/** Looks up the profiles of fence agents that the nodes have reported. */
import type { FenceAgentProfile } from "../../cib/health/fence-agents.js";
import type { ClusterStatus } from "../../cib/status.js";
import { sortedKeys } from "../../model/names.js";
import { memoize } from "../../model/records.js";

/**
 * Returns whether the agent has metadata in the format of fence agents. Any other program must not be run to find out,
 * and the plugins of cluster-glue have an interface of their own.
 */
export function hasProfile(agent: string): boolean {
  return agent.startsWith("fence_");
}

/** Returns the profiles by agent. If the nodes differ, the first node that can read the metadata counts. */
export function knownProfiles({ nodes }: ClusterStatus): ReadonlyMap<string, FenceAgentProfile> {
  return profilesOfNodes(nodes);
}

const profilesOfNodes = memoize((nodes: ClusterStatus["nodes"]): ReadonlyMap<string, FenceAgentProfile> => {
  const reports = sortedKeys(nodes).flatMap((node) => nodes[node]?.conditions?.machine?.fenceAgents ?? []);
  return new Map(reports.toReversed().flatMap(({ agent, profile }) => (profile ? [[agent, profile]] : [])));
});

export function unfencingAgents(status: ClusterStatus): readonly string[] {
  return [...knownProfiles(status)].flatMap(([agent, { unfences }]) => (unfences ? agent : []));
}

/** Returns the parameter's current name, followed by its deprecated ones. */
export function aliasesOf(profile: FenceAgentProfile | undefined, name: string): readonly string[] {
  const pairs = Object.entries(profile?.replacements ?? {});
  const current = pairs.find(([deprecated]) => deprecated === name)?.[1] ?? name;
  return [current, ...pairs.flatMap(([deprecated, successor]) => (successor === current ? deprecated : []))];
}
