/**
 * The exemptions from S1, which all come from `protectionOf`. If that function promises too much, the simulated world
 * shows a second instance, and S1 fails.
 *
 * Only a committed revision weakens protection. A revision counts as committed once every member of a quorate view has
 * it on disk. An instance that a revision left unprotected stays exempt until its node is in a quorate view again,
 * because the others may already have written it off. A committed revision also counts for its pending change, because
 * every later quorum completes that. A resource that no such revision defines has no protection that could be weakened,
 * so the uncommitted revisions that define it decide.
 */

import type { Configuration } from "../../src/core/cib/configuration.js";
import { DEFAULT_QUORUM, type MembershipConfig, nodeIdsByName } from "../../src/core/cib/membership-config.js";
import type { ClusterStatus } from "../../src/core/cib/status.js";
import { idleStatus } from "../../src/core/cib/status.js";
import type { NodeName, ResourceId } from "../../src/core/model/names.js";
import { memoize } from "../../src/core/model/records.js";
import { leaseInput } from "../../src/core/scheduler/input.js";
import { excludesSecondInstance, type ProtectionScope, protectionOf } from "../../src/core/scheduler/protection.js";
import { resolve } from "../../src/core/scheduler/resolve/resolve.js";

/** The state of a cluster that decides about protection. */
export interface Snapshot {
  readonly configuration: Configuration;
  readonly membership: MembershipConfig;
  readonly status: ClusterStatus;
}

export class Exemptions {
  /** Per node: the last commit in which it took part, followed by all later commits of other nodes. */
  readonly #commits = new Map<NodeName, readonly (readonly Snapshot[])[]>();

  constructor(
    private readonly nodes: readonly NodeName[],
    private readonly written: () => readonly Configuration[],
  ) {}

  /** All nodes start with this configuration. */
  preloaded(configuration: Configuration, membership: MembershipConfig = { nodes: {}, quorum: DEFAULT_QUORUM }): void {
    this.committed(this.nodes, [{ configuration, membership, status: idleStatus([]) }]);
  }

  committed(members: readonly NodeName[], commit: readonly Snapshot[]): void {
    for (const node of this.nodes)
      this.#commits.set(node, members.includes(node) ? [commit] : [...(this.#commits.get(node) ?? []), commit]);
  }

  /** Whether `node` may start or promote the resource although it may be active or promoted on `holder`. */
  allowsSecondInstance(resource: ResourceId, node: NodeName, holder: NodeName): boolean {
    const commits = [...(this.#commits.get(node)?.slice(0, 1) ?? []), ...(this.#commits.get(holder) ?? [])];
    const judge = (snapshot: Snapshot) => {
      const scope = scopeOf(snapshot);
      const settings = scope.settings.primitives.find(({ id }) => id === resource);
      return settings ? [!excludesSecondInstance(protectionOf(scope, settings, holder))] : [];
    };
    const verdicts = commits.flat().flatMap(judge);
    if (verdicts.length > 0) return verdicts.includes(true);
    const last = commits[0]?.[0];
    return last !== undefined && this.written().some((configuration) => judge({ ...last, configuration })[0]);
  }
}

export const scopeOf = memoize(({ configuration, membership, status }: Snapshot): ProtectionScope => {
  const nodeIds = nodeIdsByName(membership);
  const input = { configuration, status, nodeIds, quorate: true, ...leaseInput(status, membership), now: 0 };
  return { input, settings: resolve(input) };
});
