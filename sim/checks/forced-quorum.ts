/**
 * What forced quorum gives up of S1 and S3 (docs/internals/safety.md): a partition that has not heard of it goes on as
 * before. This follows from the disks and from the heartbeats that were delivered, not from what a node has concluded.
 */

import { generationOf, type Revision, type RevisionVersion } from "../../src/core/cib/revision.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";

/** How long an existing view may take to react: the news must reach its DC, and operations may be under way. */
const REACTION_TOKENS = 1;

interface Truth {
  readonly nodes: readonly NodeName[];
  now(): Millis;
  revisionsOnDisk(node: NodeName): readonly Revision[];
}

export class ForcedQuorum {
  #hasBegun = false;
  /** Per running daemon: when it first received a heartbeat of the newest generation, and when it must have reacted. */
  readonly #heard = new Map<NodeName, { readonly at: Millis; readonly reactsBy: Millis }>();
  readonly #views = new Map<NodeName, { readonly members: readonly NodeName[]; readonly installedAt: Millis }>();
  /** Each entry is a node and an instance that it started or promoted while its partition was unaware. */
  readonly #strays = new Set<string>();

  constructor(private readonly truth: Truth) {}

  /** Call it before the revision that begins a generation is written. */
  begins(): void {
    this.#hasBegun = true;
    this.#heard.clear();
  }

  /** The newest generation on any disk. A command that was interrupted before its write has forced nothing. */
  get #generation(): number {
    if (!this.#hasBegun) return 0;
    return Math.max(...this.truth.nodes.map((node) => this.#generationOn(node)));
  }

  #generationOn(node: NodeName): number {
    return Math.max(0, ...this.truth.revisionsOnDisk(node).map(({ version }) => generationOf(version)));
  }

  receivedHeartbeat(node: NodeName, version: RevisionVersion, tokenMs: Millis): void {
    if (this.#heard.has(node) || version.generation !== this.#generation) return;
    const at = this.truth.now();
    this.#heard.set(node, { at, reactsBy: at + REACTION_TOKENS * tokenMs });
  }

  installedView(node: NodeName, members: readonly NodeName[]): void {
    this.#views.set(node, { members, installedAt: this.truth.now() });
  }

  daemonExited(node: NodeName): void {
    this.#heard.delete(node);
  }

  /** Whether quorum was forced, and the node's view cannot know that yet. */
  isUnaware(node: NodeName): boolean {
    const view = this.#views.get(node);
    if (this.#generation === 0 || !view) return false;
    return view.members.every((member) => {
      const heard = this.#heard.get(member);
      if (!heard) return this.#generationOn(member) < this.#generation;
      return this.truth.now() < heard.reactsBy && (member !== node || view.installedAt < heard.at);
    });
  }

  activated(node: NodeName, instance: string): void {
    if (this.isUnaware(node)) this.#strays.add(`${node} ${instance}`);
    else this.#strays.delete(`${node} ${instance}`);
  }

  /** S1 still holds among the unaware nodes, and among the others. */
  allowsSecondInstance(instance: string, node: NodeName, holder: NodeName): boolean {
    return this.#strays.has(`${node} ${instance}`) !== this.#strays.has(`${holder} ${instance}`);
  }
}
