/**
 * The exemptions from S1. They follow from the manual (documented-rules.ts), so a product that protects a resource less
 * than it promises violates S1.
 *
 * Only a committed revision weakens protection. A revision counts as committed once every member of a quorate view has
 * it on disk. An instance that a revision left unprotected stays exempt until its node is in a quorate view again,
 * because the others may already have written it off. A committed revision also counts for its pending change, because
 * every later quorum completes that. A resource that no such revision defines has no protection that could be weakened,
 * so the uncommitted revisions that define it decide.
 */

import type { Configuration } from "../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM, type MembershipConfig } from "../../src/core/cib/membership/membership-config.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { isTrue, proofOfStop, valuesOf, type WrittenCluster, writtenPrimitives } from "./documented-rules.js";

export class Exemptions {
  /** Per node: the last commit in which it took part, followed by all later commits of other nodes. */
  readonly #commits = new Map<NodeName, readonly (readonly WrittenCluster[])[]>();
  /** Per node, the members of the views that its running daemon has been in. */
  readonly #seen = new Map<NodeName, ReadonlySet<NodeName>>();

  constructor(
    private readonly nodes: readonly NodeName[],
    private readonly written: () => readonly Configuration[],
  ) {}

  /** Records that all nodes start with this configuration. */
  preloaded(configuration: Configuration, membership: MembershipConfig = { nodes: {}, quorum: DEFAULT_QUORUM }): void {
    this.committed(this.nodes, [{ configuration, membership }]);
  }

  committed(members: readonly NodeName[], commit: readonly WrittenCluster[]): void {
    for (const node of this.nodes)
      this.#commits.set(node, members.includes(node) ? [commit] : [...(this.#commits.get(node) ?? []), commit]);
  }

  installedView(node: NodeName, members: readonly NodeName[]): void {
    this.#seen.set(node, new Set([...(this.#seen.get(node) ?? []), ...members]));
  }

  daemonExited(node: NodeName): void {
    this.#seen.delete(node);
  }

  /** Returns whether `node` may start or promote the resource although it may be active or promoted on `holder`. */
  allowsSecondInstance(resource: ResourceId, node: NodeName, holder: NodeName): boolean {
    const commits = [...(this.#commits.get(node)?.slice(0, 1) ?? []), ...(this.#commits.get(holder) ?? [])];
    const judge = (cluster: WrittenCluster) => {
      const primitive = writtenPrimitives(cluster.configuration).find(({ id }) => id === resource);
      if (!primitive) return [];
      const proof = proofOfStop(cluster, primitive);
      const fencesUnseen = isTrue(valuesOf(cluster.configuration.properties)["startup-fencing"], true);
      return [proof === "none" || (proof === "fencing" && !fencesUnseen && !this.#seen.get(node)?.has(holder))];
    };
    const verdicts = commits.flat().flatMap(judge);
    if (verdicts.length > 0) return verdicts.includes(true);
    const last = commits[0]?.[0];
    return last !== undefined && this.written().some((configuration) => judge({ ...last, configuration })[0]);
  }
}
