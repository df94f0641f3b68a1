/**
 * What forced quorum gives up of S1 and S3 (docs/internals/safety.md): a partition that has not heard of it goes on as
 * before. This follows from the disks and from the heartbeats that were delivered, not from what a node has concluded.
 *
 * Also checks that forced quorum ends with the boots for which it was given.
 */

import { confirmedOffNodes } from "../../src/core/cib/membership/membership-config.js";
import {
  compareVersions,
  generationOf,
  type Revision,
  type RevisionVersion,
} from "../../src/core/cib/revisions/revision.js";
import { type Member, memberNames } from "../../src/core/cluster/membership/view.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { Violation } from "./violation.js";

/** How long an existing view may take to react: the news must reach its DC, and operations may be in progress. */
const REACTION_TOKENS = 1;

interface Truth {
  readonly nodes: readonly NodeName[];
  now(): Millis;
  revisionsOnDisk(node: NodeName): readonly Revision[];
}

interface Daemon {
  readonly incarnation: number;
  readonly boot: number;
}

interface Heard {
  readonly from: NodeName;
  readonly at: Millis;
  readonly reactsBy: Millis;
}

export class ForcedQuorum {
  #hasBegun = false;
  /** Per running daemon: when it first received a heartbeat of the newest generation, and when it must have reacted. */
  readonly #heard = new Map<NodeName, Heard>();
  readonly #views = new Map<NodeName, { readonly members: readonly NodeName[]; readonly installedAt: Millis }>();
  /** Each entry is a node and an instance that it started or promoted while its partition was unaware. */
  readonly #strays = new Set<string>();
  readonly #withoutExemption = new Set<NodeName>();
  /** Every daemon that each node has run, oldest first. */
  readonly #daemons = new Map<NodeName, readonly Daemon[]>();
  /** Per generation, the boot that each survivor had when it began. */
  readonly #forcedBoots = new Map<number, ReadonlyMap<NodeName, number | undefined>>();

  constructor(private readonly truth: Truth) {}

  /** Records that quorum is being forced. Call it before the revision that begins a generation is written. */
  begins(generation: number, survivors: readonly NodeName[]): void {
    this.#hasBegun = true;
    this.#heard.clear();
    this.#forcedBoots.set(generation, new Map(survivors.map((node) => [node, this.#daemons.get(node)?.at(-1)?.boot])));
  }

  daemonStarted(node: NodeName, daemon: Daemon): void {
    this.#daemons.set(node, [...(this.#daemons.get(node) ?? []), daemon]);
  }

  /**
   * Throws if the DC has quorum with less than half of the votes, although no member has a boot on which quorum was
   * forced. Exactly half may suffice, with a tie-breaker or two_node. The witness is assumed to vote.
   */
  checkBoots({ self, view, quorate, revision, membership, witness }: ClusterState): void {
    if (!this.#hasBegun || !quorate || view?.id.node !== self) return;
    const confirmedOff = confirmedOffNodes(membership);
    const boots = this.#forcedBoots.get(generationOf(revision.version));
    if (!boots || confirmedOff.length === 0) return;
    const keepsBoot = ({ node, incarnation }: Member) =>
      this.#daemons.get(node)?.some((each) => each.incarnation === incarnation && each.boot === boots.get(node));
    if (view.members.some(keepsBoot)) return;
    const votesOf = (nodes: readonly NodeName[]) =>
      nodes.reduce((sum, node) => sum + (membership.nodes[node]?.votes ?? 0), 0);
    const votes = votesOf(memberNames(view)) + (witness?.maxVotes ?? 0);
    const allVotes = votesOf(Object.keys(membership.nodes)) + (witness?.maxVotes ?? 0);
    if (2 * votes < allVotes)
      throw new Violation("S3: forced quorum has outlasted its boots", { members: memberNames(view), votes, allVotes });
  }

  /** Returns the newest generation on any disk. A command that was interrupted before its write has forced nothing. */
  get #generation(): number {
    if (!this.#hasBegun) return 0;
    return Math.max(...this.truth.nodes.map((node) => this.#generationOn(node)));
  }

  #generationOn(node: NodeName): number {
    return Math.max(0, ...this.truth.revisionsOnDisk(node).map(({ version }) => generationOf(version)));
  }

  /**
   * Returns when and from whom the node first heard of the newest generation. Returns undefined if it has not, or if it
   * lacks that generation and the newest revision of `members` has removed the sender.
   */
  #heardBy(node: NodeName, members: readonly NodeName[] = [node]): Heard | undefined {
    const heard = this.#heard.get(node);
    if (!heard || this.#generationOn(node) === this.#generation) return heard;
    const stored = members.flatMap((member) => this.truth.revisionsOnDisk(member));
    const newest = stored.sort((a, b) => compareVersions(a.version, b.version)).at(-1);
    const listed = (newest?.previousMembership ?? newest?.membership)?.nodes;
    return !listed || heard.from in listed ? heard : undefined;
  }

  receivedHeartbeat(node: NodeName, from: NodeName, version: RevisionVersion, tokenMs: Millis): void {
    if (version.generation !== this.#generation || this.#heardBy(node)) return;
    const at = this.truth.now();
    this.#heard.set(node, { from, at, reactsBy: at + REACTION_TOKENS * tokenMs });
  }

  installedView(node: NodeName, members: readonly NodeName[]): void {
    this.#views.set(node, { members, installedAt: this.truth.now() });
  }

  daemonExited(node: NodeName): void {
    this.#heard.delete(node);
  }

  /** Returns whether quorum was forced, and the node's view cannot know that yet. */
  isUnaware(node: NodeName): boolean {
    const view = this.#views.get(node);
    if (this.#generation === 0 || !view) return false;
    const survivors = this.#forcedBoots.get(this.#generation);
    return view.members.every((member) => {
      // A survivor hears its own generation from the other survivors, and needs no time to react to that.
      if (survivors?.has(member) && this.#generationOn(member) === this.#generation) return false;
      const heard = this.#heardBy(member, view.members);
      if (!heard) return this.#generationOn(member) < this.#generation;
      return this.truth.now() < heard.reactsBy && (member !== node || view.installedAt < heard.at);
    });
  }

  activated(node: NodeName, instance: string): void {
    if (this.isUnaware(node)) this.#strays.add(`${node} ${instance}`);
    else this.#strays.delete(`${node} ${instance}`);
  }

  /**
   * Records that the node was removed and can hear a member, so it may start no second instance, whatever its
   * generation.
   */
  revokeExemption(node: NodeName): void {
    this.#withoutExemption.add(node);
  }

  /**
   * Returns whether forced quorum excuses a second instance, because exactly one of the two was activated by an unaware
   * node. S1 still holds among the unaware nodes, and among the others.
   */
  allowsSecondInstance(instance: string, node: NodeName, holder: NodeName): boolean {
    if (this.#withoutExemption.has(node)) return false;
    return this.#strays.has(`${node} ${instance}`) !== this.#strays.has(`${holder} ${instance}`);
  }
}
