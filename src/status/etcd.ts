/** The health of etcd, in words. */
import type { ClusterState } from "../core/protocol/client-api.js";

/** One sentence for each distinct problem, with the nodes that have it. */
export function etcdProblems({ etcd }: ClusterState): readonly string[] {
  const problems = etcd?.problems ?? [];
  return [...new Set(problems.map(({ message }) => message))].map((text) => {
    const nodes = problems.filter(({ message }) => message === text).map(({ node }) => node);
    return `etcd on ${nodes.join(" ")}: ${text}`;
  });
}
