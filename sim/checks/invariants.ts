/**
 * The safety invariants, checked after every event against the true state of the world and against the messages and
 * disk writes of the nodes.
 *
 * S1: A primitive is active on at most one machine, and is not started while it could still be active on an unreachable
 * one. A machine without power looks like one with a pulled cable, so its resources count as active until it is fenced
 * or boots. The same holds for the promoted instance of a clone with promoted-max=1. The only exemptions are those of
 * exemptions.ts. The source and the target of the migration of a routed address are one instance. A machine that was
 * paused may answer for the rest of its old lease, but no longer.
 *
 * S2: Two revisions with the same version are identical. A write is acknowledged only when every member of its view has
 * it on disk. Every later revision contains it, unless the disks of all those members have lost it. A write that was
 * reported as not applied never takes effect, and no retry applies a write twice. A write that one node of a pair
 * acknowledged alone is in every revision from the next join on, unless that join's merge reports it as left out.
 *
 * S3: A view id has one set of members. A node installs only newer views, even across restarts. A node that has
 * promised a newer epoch sends nothing in an older one. Two disjoint views are never both quorate, except with
 * two_node.
 *
 * Forced quorum exempts a partition that has not heard of it from S1 and S3 (forced-quorum.ts). It exempts from S2 the
 * writes of earlier generations that no survivor had on its disk.
 *
 * S4: A node that stalled for longer than the token timeout sends and starts nothing until it installs a new view.
 *
 * Intent before action: no operation or fencing action starts before every member has it in its status, so the next DC
 * knows everything that could be active. Also, a node leaves only when nothing runs on it, and never runs a fence agent
 * against itself. A deletion keeps the order of stops (deletion-order.ts).
 */

import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type Options,
  primitivesOf,
} from "../../src/core/cib/configuration.js";
import type { MembershipConfig } from "../../src/core/cib/membership/membership-config.js";
import type { OperationSpec } from "../../src/core/cib/operations/operation-spec.js";
import { effectiveValues } from "../../src/core/cib/options/attribute-sets.js";
import { clusterProperty } from "../../src/core/cib/options/registry.js";
import {
  compareVersions,
  generationOf,
  includesVersion,
  isSameVersion,
  type Revision,
  type RevisionVersion,
  versionKey,
} from "../../src/core/cib/revisions/revision.js";
import { type NodeStatus, type OperationRecord, operationKey } from "../../src/core/cib/status.js";
import { memberNames, type View } from "../../src/core/cluster/membership/view.js";
import { append } from "../../src/core/model/collections.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { Millis } from "../../src/core/model/duration.js";
import { type NodeName, type ResourceId, sortedNames } from "../../src/core/model/names.js";
import { OcfRc } from "../../src/core/model/ocf.js";
import { parseTiming } from "../../src/core/model/timing.js";
import { compareViewIds, formatViewId, sameViewId, type ViewId, viewKey } from "../../src/core/model/view-id.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import type { PeerMessage } from "../../src/core/protocol/peer-messages.js";
import { DeletionOrder } from "./deletion-order.js";
import { hasUnmanagedResource, writtenPrimitives } from "./documented-rules.js";
import { checkStartHasDevice } from "./enabled-devices.js";
import { Exemptions } from "./exemptions.js";
import { ForcedQuorum } from "./forced-quorum.js";
import type { SkipReason } from "./skip-reasons.js";
import { catchViolation, Violation } from "./violation.js";

/**
 * The simulator tags each tracked write with a unique "mark": a node attribute or utilization value whose name has this
 * prefix. The S2 checks look for the marks in revisions.
 */
export const MARK_PREFIX = "sim-write-";

const UNPROTECTED = "the configuration allows a second instance";
const LOST_DISKS = "the disks have lost a revision";
const FORCED = "quorum was forced";

/** The true state of the world, which no node can see. */
export interface GroundTruth {
  now(): Millis;
  /** Notes that an exemption has hidden a violation. */
  skip(check: string, reason: SkipReason): void;
  readonly nodes: readonly NodeName[];
  active(node: NodeName): Iterable<ResourceId>;
  /** Returns whether the resource is active, and not silenced by the lease gate. */
  answers(node: NodeName, resource: ResourceId): boolean;
  /** Returns the node to which a routed address is migrating from this one. */
  migrationTarget(node: NodeName, resource: ResourceId): NodeName | undefined;
  /** Returns the node's promoted resources, a subset of its active ones. */
  promoted(node: NodeName): ReadonlySet<ResourceId>;
  /** Returns whether the daemon is paused and processes no input. */
  isFrozen(node: NodeName): boolean;
  revisionsOnDisk(node: NodeName): readonly Revision[];
  /** Whether a scenario has given the two nodes files with different node lists. */
  haveDifferentNodeLists?(a: NodeName, b: NodeName): boolean;
}

interface QuorumBelief {
  readonly view: View;
  readonly quorate: boolean;
  /** With two_node, both partitions may be quorate. */
  readonly twoNode: boolean;
  /** The node is a follower that relies on witness votes, and so learns slightly late that their lease has expired. */
  readonly reliesOnWitness: boolean;
  readonly hasWitnessVotes: boolean;
}

export class Invariants {
  /** The configuration in force. */
  configuration: Configuration = EMPTY_CONFIGURATION;
  readonly forcedQuorum: ForcedQuorum;
  readonly deletionOrder: DeletionOrder;
  /** Per generation, the marks that its survivors had on their disks. */
  readonly #inheritedMarks = new Map<number, ReadonlySet<string>>();
  /** Per mark, the newest generation that has contained it. */
  readonly #markGenerations = new Map<string, number>();
  readonly #membersByView = new Map<string, string>();
  readonly #lastView = new Map<NodeName, ViewId>();
  readonly #beliefs = new Map<NodeName, QuorumBelief>();
  readonly #promisedEpochs = new Map<NodeName, number>();
  /** The view that each node was in when it stalled. */
  readonly #stalledIn = new Map<NodeName, ViewId>();
  /** Per resource, the machines that lost power while it was active there and are not yet known to be off. */
  readonly #unfenced = new Map<ResourceId, Set<NodeName>>();
  /** The same for promoted instances. */
  readonly #unfencedPromoted = new Map<ResourceId, Set<NodeName>>();
  readonly #falselyFenced = new Set<NodeName>();
  /** Per node, the number of pauses whose leases may not have ended yet. */
  readonly #recentPauses = new Map<NodeName, number>();
  readonly #revisions = new Map<string, Revision>();
  /** Per mark, the members of the view in which it was written. */
  readonly #writtenIn = new Map<string, readonly NodeName[]>();
  /** Per mark, the nodes whose disks had it and lost it. */
  readonly #lostBy = new Map<string, Set<NodeName>>();
  /** Each entry is a node and a version that its disk had before it was damaged. */
  readonly #lostVersions = new Set<string>();
  /** Per node, the versions that it has begun to write, whether or not they reached its disk. */
  readonly #writtenVersions = new Map<NodeName, RevisionVersion[]>();
  readonly #reusedVersions = new Set<string>();
  readonly #acknowledged = new Set<string>();
  /** Per mark that one node of a pair wrote alone, the version that it acknowledged. */
  readonly #writtenAlone = new Map<string, RevisionVersion>();
  /** The marks that a merge has reported as left out. */
  readonly #reported = new Set<string>();
  /** The marks that were on a resource when an administrator deleted it. */
  readonly #deleted = new Set<string>();
  readonly #refused = new Set<string>();
  #newest: RevisionVersion | undefined;
  #multiInstance: ReadonlySet<ResourceId> = new Set();
  readonly #everMultiInstance = new Set<ResourceId>();
  /** The starts of clone instances that have yet to finish, as `NODE RESOURCE`. */
  readonly #cloneStarts = new Set<string>();
  #singlyPromoted: ReadonlySet<ResourceId> = new Set();
  /** Leased addresses, which must have a single holder even without fencing. */
  #leased: ReadonlySet<ResourceId> = new Set();
  readonly #everLeased = new Set<ResourceId>();
  /** Per node, the view that it was in when it was last paused. */
  readonly #pausedIn = new Map<NodeName, View | undefined>();
  /** Whether any revision has made a resource unmanaged, which may also keep others from stopping. */
  #hadUnmanaged = false;
  readonly #exemptions: Exemptions;
  /** The instances that ran side by side while that was allowed. Stronger protection cannot undo such an overlap. */
  readonly #duplicates = new Map<ResourceId, Set<NodeName>>();
  /** Per node, the view and the revision of its last commit. */
  readonly #lastCommit = new Map<NodeName, { readonly view: View; readonly revision: Revision }>();

  constructor(private readonly truth: GroundTruth) {
    this.forcedQuorum = new ForcedQuorum(truth);
    const history = () => this.configurations;
    this.#exemptions = new Exemptions(truth.nodes, history);
    this.deletionOrder = new DeletionOrder(history);
  }

  /** Returns the addresses with `requires=lease`. */
  get leased(): ReadonlySet<ResourceId> {
    return this.#leased;
  }

  /** Returns the longest token timeout that a revision has set, or 0. */
  get longestTokenMs(): number {
    const timings = [...this.#revisions.values()].map((each) => effectiveValues(each.configuration.properties).timing);
    return Math.max(0, ...timings.map((timing) => parseTiming(timing ?? "") ?? 0));
  }

  get acknowledgedMarks(): readonly string[] {
    return sortedNames(this.#acknowledged);
  }

  /**
   * Records whether a requested start is that of a clone instance. A start may begin after its clone has been deleted
   * (resources/clone-deleted-before-start.scn).
   */
  requestsStart(node: NodeName, { resource, params }: OperationSpec): void {
    const isClone = this.#everMultiInstance.has(resource) && params.CRM_meta_clone_max !== undefined;
    if (isClone) this.#cloneStarts.add(`${node} ${resource}`);
    else this.finishedStart(node, resource);
  }

  finishedStart(node: NodeName, resource: ResourceId): void {
    this.#cloneStarts.delete(`${node} ${resource}`);
  }

  /**
   * Checks S1 for an instance that has been started, or has resumed answering after its gate was closed or its machine
   * was paused.
   */
  becameActive(node: NodeName, resource: ResourceId, how: "started" | "resumed" = "started"): void {
    const isCloneStart = this.#cloneStarts.has(`${node} ${resource}`);
    if (isCloneStart || this.#multiInstance.has(resource)) return;
    const duplicates = this.#duplicates.get(resource) ?? new Set();
    if (how === "started") this.forcedQuorum.activated(node, resource);
    if (how === "started") this.#noteDuplicates(node, resource, duplicates);
    const findExcuse = (other: NodeName) => {
      if (this.#falselyFenced.has(other)) return "a fence device or a watchdog has had no effect";
      if (this.#everLeased.has(resource) && (this.#recentPauses.has(node) || this.#recentPauses.has(other)))
        return "a paused machine may use the rest of its lease";
      if (how === "resumed" && duplicates.has(node) && duplicates.has(other)) return UNPROTECTED;
      return this.#whySecondInstanceIsAllowed(resource, node, other);
    };
    const isRival = (other: NodeName) =>
      other !== node &&
      this.truth.migrationTarget(other, resource) !== node &&
      this.truth.migrationTarget(node, resource) !== other &&
      !this.#isExcused("S1", findExcuse(other));
    const elsewhere = this.truth.nodes.filter((other) => this.truth.answers(other, resource) && isRival(other));
    if (elsewhere.length > 0) throw new Violation("S1: active on two nodes", { resource, node, elsewhere });
    const unfenced = [...(this.#unfenced.get(resource) ?? [])].filter(isRival);
    if (unfenced.length > 0)
      throw new Violation("S1: started before fencing", { resource, node, lastSeenOn: unfenced });
  }

  /** Returns whether the resource may start on `node` while it may be active on `holder`, and records that exemption. */
  excusesSecondInstance(resource: ResourceId, node: NodeName, holder: NodeName): boolean {
    return this.#isExcused("S1", this.#whySecondInstanceIsAllowed(resource, node, holder));
  }

  #whySecondInstanceIsAllowed(resource: ResourceId, node: NodeName, holder: NodeName): SkipReason | undefined {
    if (this.#exemptions.allowsSecondInstance(resource, node, holder)) return UNPROTECTED;
    return this.forcedQuorum.allowsSecondInstance(resource, node, holder) ? FORCED : undefined;
  }

  /** Call this only for something that would otherwise be a violation. */
  #isExcused(invariant: string, excuse: SkipReason | undefined): boolean {
    if (excuse !== undefined) this.truth.skip(invariant, excuse);
    return excuse !== undefined;
  }

  #noteDuplicates(node: NodeName, resource: ResourceId, duplicates: Set<NodeName>): void {
    duplicates.delete(node);
    for (const other of this.truth.nodes) {
      if (other === node || !this.truth.answers(other, resource)) continue;
      if (this.#exemptions.allowsSecondInstance(resource, node, other)) duplicates.add(node).add(other);
    }
    this.#duplicates.set(resource, duplicates);
  }

  becamePromoted(node: NodeName, resource: ResourceId): void {
    if (!this.#singlyPromoted.has(resource)) return;
    this.forcedQuorum.activated(node, resource);
    const isRival = (other: NodeName) => other !== node && !this.excusesSecondInstance(resource, node, other);
    const elsewhere = this.truth.nodes.filter((other) => this.truth.promoted(other).has(resource) && isRival(other));
    if (elsewhere.length > 0) throw new Violation("S1: promoted on two nodes", { resource, node, elsewhere });
    const unfenced = [...(this.#unfencedPromoted.get(resource) ?? [])].filter(isRival);
    if (unfenced.length > 0)
      throw new Violation("S1: promoted before fencing", { resource, node, lastSeenOn: unfenced });
  }

  /**
   * Records the node's resources as unfenced. Must be called before the machine loses power, while its resources are
   * still active.
   */
  losesPower(node: NodeName): void {
    this.deletionOrder.powerCut(node);
    this.#beliefs.delete(node);
    const wasPaused = this.#recentPauses.delete(node);
    if (this.#falselyFenced.has(node)) return;
    const answering = [...this.truth.active(node)].filter(
      (resource) => this.truth.answers(node, resource) && !(wasPaused && this.#leased.has(resource)),
    );
    markUnfenced(this.#unfenced, node, answering);
    markUnfenced(this.#unfencedPromoted, node, this.truth.promoted(node));
  }

  /**
   * Records that the machine's clocks have stopped. It cannot notice that, so its leases and its quorum outlast the
   * others' wait.
   */
  paused(node: NodeName): void {
    this.#pausedIn.set(node, this.#beliefs.get(node)?.view);
    this.#recentPauses.set(node, (this.#recentPauses.get(node) ?? 0) + 1);
  }

  /**
   * Checks S1 once a resumed machine has run for the length of a lease. Every lease from before its pause has ended by
   * then.
   */
  outlivedPause(node: NodeName): void {
    const pauses = (this.#recentPauses.get(node) ?? 0) - 1;
    if (pauses > 0) {
      this.#recentPauses.set(node, pauses);
      return;
    }
    this.#recentPauses.delete(node);
    const kept = [...this.#leased].filter((resource) => this.truth.answers(node, resource));
    const violation = catchViolation(() => {
      for (const resource of kept) this.becameActive(node, resource, "resumed");
    });
    if (violation) throw new Violation("S1: a resumed node kept its lease", violation.details);
  }

  /**
   * Records that a device falsely reported the node as off. No cluster can detect that, so its resources are exempt
   * from S1.
   */
  falselyFenced(node: NodeName): void {
    this.knownEmpty(node);
    this.#falselyFenced.add(node);
  }

  /** Records that the node was fenced or has booted, so none of its earlier resources can be active. */
  knownEmpty(node: NodeName): void {
    this.#falselyFenced.delete(node);
    for (const unfenced of [...this.#unfenced.values(), ...this.#unfencedPromoted.values()]) unfenced.delete(node);
  }

  /** Records that the resource's lease on the node has expired, possibly after the node lost power. */
  leaseExpired(node: NodeName, resource: ResourceId): void {
    this.#unfenced.get(resource)?.delete(node);
  }

  daemonExited(node: NodeName): void {
    this.#beliefs.delete(node);
    this.#stalledIn.delete(node);
    this.#exemptions.daemonExited(node);
    this.forcedQuorum.daemonExited(node);
  }

  stateChanged(node: NodeName, state: Pick<ClusterState, "view" | "quorate" | "membership" | "witness">): void {
    const { view, quorate } = state;
    if (!view) {
      const last = this.#beliefs.get(node);
      if (last) this.#beliefs.set(node, { ...last, quorate: false });
      return;
    }
    if (this.#beliefs.get(node)?.view !== view) this.#checkInstalledView(node, view);
    const { twoNode } = state.membership.quorum;
    const hasWitnessVotes = (state.witness?.grantedVotes ?? 0) > 0;
    const reliesOnWitness = view.id.node !== node && hasWitnessVotes;
    this.#beliefs.set(node, { view, quorate, twoNode, reliesOnWitness, hasWitnessVotes });
    if (quorate && !twoNode && !reliesOnWitness) this.#checkSingleQuorum(node, view);
  }

  /** Notes when the node's revision is on the disk of every member of its quorate view. */
  observeCommit({ self, view, quorate, revision: newest, membership }: ClusterState): void {
    const last = this.#lastCommit.get(self);
    if (!view || !quorate || view.id.node !== self || (last?.view === view && last.revision === newest)) return;
    const members = memberNames(view);
    // A DC that has been replaced commits nothing, even if its successor has spread its revision.
    if (members.some((member) => compareViewIds(this.#lastView.get(member) ?? view.id, view.id) > 0)) return;
    const isStored = (version: RevisionVersion) =>
      members.every((member) =>
        this.truth.revisionsOnDisk(member).some((each) => isSameVersion(each.version, version)),
      );
    // The DC may write the next revision in the step in which it commits one.
    const parent = newest.parent && this.#revisions.get(versionKey(newest.parent));
    const revision = [newest, ...(parent ? [parent] : [])].find(({ version }) => isStored(version));
    if (!revision || (last?.view === view && last.revision === revision)) return;
    this.#lastCommit.set(self, { view, revision });
    const configurations = [revision.configuration, ...(revision.pending ? [revision.pending.configuration] : [])];
    this.#exemptions.committed(
      members,
      configurations.map((configuration) => ({ configuration, membership })),
    );
  }

  /** Records that the node has stalled for longer than the token timeout, whether or not it noticed. */
  stalled(node: NodeName): void {
    const belief = this.#beliefs.get(node);
    if (belief) this.#stalledIn.set(node, belief.view.id);
  }

  /**
   * Checks S4 when the node starts a non-recurring operation. A monitor is exempt: it changes nothing, and an
   * administrator may run one at any time.
   */
  startsOperation(node: NodeName, operation: string): void {
    const view = this.#stalledIn.get(node);
    // A node that learns that it was reported as fenced stops all its resources at once.
    if (!view || operation === "monitor" || (operation === "stop" && this.#falselyFenced.has(node))) return;
    throw new Violation("S4: acted after a stall", { node, view: formatViewId(view), operation });
  }

  /**
   * Checks S3 and S4 for a message that the node sends, and that the node does not leave with resources running. It may
   * do so if `isRestarting`, which means that the DC has recorded its announced restart.
   */
  sends(node: NodeName, message: PeerMessage, isRestarting = false): void {
    const stalledIn = this.#stalledIn.get(node);
    if (stalledIn && "view" in message && sameViewId(message.view, stalledIn)) {
      throw new Violation("S4: acted after a stall", { node, view: formatViewId(stalledIn), message: message.kind });
    }
    switch (message.kind) {
      case "propose":
      case "promise":
      case "install":
        this.#promisedEpochs.set(node, Math.max(message.view.epoch, this.#promisedEpochs.get(node) ?? 0));
        return;
      case "refuse":
      case "unreadable-revision":
      case "notify-revision":
      case "notify-fenced":
      case "handover-data":
        return;
      case "leave": {
        const active = [...this.truth.active(node)].filter((resource) => !this.#multiInstance.has(resource));
        if (active.length === 0 || isRestarting) return;
        if (this.#isExcused("departure", this.#hadUnmanaged ? "a resource has been unmanaged" : undefined)) return;
        throw new Violation("a node left with resources still active", { node, active });
      }
      default: {
        const promised = this.#promisedEpochs.get(node) ?? 0;
        if (message.view.epoch >= promised) return;
        const view = formatViewId(message.view);
        throw new Violation("S3: acted on an old epoch", { node, view, promised, message: message.kind });
      }
    }
  }

  fences(node: NodeName, target: NodeName | undefined, memberStates: readonly ClusterState[]): void {
    if (node === target) throw new Violation("a node fenced itself", { node });
    const hasPendingRecord = ({ status }: ClusterState) =>
      status.fencing.some((record) => record.target === target && record.state === "pending");
    const unaware = memberStates.filter((state) => !hasPendingRecord(state)).map(({ self }) => self);
    if (unaware.length > 0)
      throw new Violation("acted before all members had recorded the intent", { node, target, unaware });
  }

  /**
   * Checks that an operation is recorded as pending before it starts: on its node, and on all other members except one
   * that lags (test/scenario/partial-failure/slow-member.scn). A start of a resource that the node already records as
   * active is exempt, because it cannot make anything new active (fencing/disabled-device-and-repair.scn).
   */
  checkIntent(
    node: NodeName,
    { resource, operation, interval }: Pick<OperationSpec, "resource" | "operation" | "interval">,
    memberStates: readonly ClusterState[],
  ): void {
    const key = operationKey(resource, operation, interval);
    const ownState = memberStates.find(({ self }) => self === node);
    if (operation === "start" && isActiveOnNode(ownState?.status.nodes[node], resource)) return;
    if (operation === "start") checkStartHasDevice(node, resource, memberStates);
    const isKnown = ({ status }: ClusterState) => status.nodes[node]?.operations[key]?.outcome === "pending";
    const unaware = memberStates.filter((state) => !isKnown(state)).map(({ self }) => self);
    if (unaware.length > 1 || unaware.includes(node))
      throw new Violation("acted before all members had recorded the intent", { node, operation: key, unaware });
  }

  persists(node: NodeName, revision: Revision): void {
    const version = versionKey(revision.version);
    append(this.#writtenVersions, node, revision.version);
    const existing = this.#revisions.get(version);
    if (existing && deepEqual(existing, revision)) return;
    // A view in which every disk has lost a version cannot avoid its reuse.
    const isForgotten = memberNames(this.#beliefs.get(node)?.view).every((member) =>
      this.#lostVersions.has(`${member} ${version}`),
    );
    if (isForgotten && this.#lostVersions.has(`${node} ${version}`)) this.#reusedVersions.add(version);
    const excuse = this.#reusedVersions.has(version) ? LOST_DISKS : undefined;
    if (existing !== undefined && !this.#isExcused("S2", excuse))
      throw new Violation("S2: one version, two revisions", { node, version });
    this.#revisions.set(version, revision);
    this.#checkNewRevision(node, revision);
  }

  /**
   * Checks S2 when the cluster acknowledges the write with this mark. A retry may be acknowledged by a later view than
   * the one that wrote it.
   */
  acknowledges(node: NodeName, mark: string, isRetry = false): void {
    if (isRetry && this.#writtenIn.has(mark)) {
      const holders = memberNames(this.#beliefs.get(node)?.view).filter((member) => this.#isOnDisk(member, mark));
      if (holders.length > 0) this.#writtenIn.set(mark, holders);
    }
    const members = this.#writtenIn.get(mark);
    if (!members) throw new Violation("S2: confirmed a write that was never stored", { node, mark });
    const lostBy = this.#lostBy.get(mark) ?? new Set();
    const lacking = members.filter((member) => !lostBy.has(member) && !this.#isOnDisk(member, mark));
    if (lacking.length > 0) throw new Violation("S2: confirmed before it was on every disk", { mark, lacking });
    if (members.some((member) => this.#isOnDisk(member, mark))) this.#acknowledged.add(mark);
  }

  /** Records that a client was told that the write with this mark is not applied. */
  refuses(mark: string): void {
    this.#refused.add(mark);
  }

  /**
   * Records that the node's disk was wiped, rolled back or damaged. `previous` holds the revisions that it had before.
   */
  diskLostData(node: NodeName, previous: readonly Revision[]): void {
    this.#lastView.delete(node);
    this.#promisedEpochs.delete(node);
    // Nothing can remember a version that no disk has.
    const kept = this.truth.nodes.flatMap((each) => this.truth.revisionsOnDisk(each).map(({ version }) => version));
    for (const version of [...previous.map((each) => each.version), ...(this.#writtenVersions.get(node) ?? [])]) {
      this.#lostVersions.add(`${node} ${versionKey(version)}`);
      if (!includesVersion(kept, version)) this.#reusedVersions.add(versionKey(version));
    }
    this.#newest = kept.sort(compareVersions).at(-1);
    const marks = new Set(previous.flatMap(({ configuration }) => [...marksIn(configuration).keys()]));
    for (const mark of marks) {
      // A disk restored from a backup may have a change without its revert.
      this.#refused.delete(mark);
      if (this.#isOnDisk(node, mark)) continue;
      this.#lostBy.set(mark, (this.#lostBy.get(mark) ?? new Set()).add(node));
      const members = this.#writtenIn.get(mark) ?? [];
      if (!members.some((member) => this.#isOnDisk(member, mark))) this.#acknowledged.delete(mark);
    }
  }

  #isOnDisk(node: NodeName, mark: string): boolean {
    return this.truth.revisionsOnDisk(node).some(({ configuration }) => marksIn(configuration).has(mark));
  }

  /** Returns the configurations of all revisions, in the order in which they were written. */
  get configurations(): Configuration[] {
    return [...this.#revisions.values()].map(({ configuration }) => configuration);
  }

  /** Returns the configuration in force, or for a deleted primitive the last one that had it. */
  lastConfigurationWith(resource: ResourceId): Configuration {
    const has = (configuration: Configuration) => writtenPrimitives(configuration).some(({ id }) => id === resource);
    return [...this.configurations, this.configuration].findLast(has) ?? this.configuration;
  }

  /** Returns the configurations of the revisions that deleted the primitive. */
  deletionsOf(resource: ResourceId): Configuration[] {
    const has = (revision: Revision | undefined) =>
      revision && writtenPrimitives(revision.configuration).some(({ id }) => id === resource);
    return [...this.#revisions.values()]
      .filter((each) => !has(each) && each.parent && has(this.#revisions.get(versionKey(each.parent))))
      .map(({ configuration }) => configuration);
  }

  /** Checks that the revision contains every acknowledged write and no refused one. */
  checkWrites(node: NodeName, { version, configuration }: Revision, mayLack = (_mark: string) => false): void {
    const findExcuse = (mark: string) => {
      if (this.isDiscarded(mark, version)) return FORCED;
      return this.#reported.has(mark) ? "a merge has reported a write as left out" : undefined;
    };
    const marks = marksIn(configuration);
    const lost = this.acknowledgedMarks.filter(
      (mark) =>
        !marks.has(mark) && !this.#deleted.has(mark) && !mayLack(mark) && !this.#isExcused("S2", findExcuse(mark)),
    );
    if (lost.length > 0) throw new Violation("S2: lost a confirmed write", { node, lost });
    const applied = [...this.#refused].filter((mark) => marks.has(mark));
    if (applied.length > 0) throw new Violation("S2: applied a refused write", { node, applied });
  }

  /** Registers the revision that is on every disk at the start. */
  preloaded(revision: Revision, membership: MembershipConfig): void {
    this.#revisions.set(versionKey(revision.version), revision);
    this.configured(revision.configuration, membership);
  }

  /** Sets the configuration with which all nodes start. */
  configured(configuration: Configuration, membership?: MembershipConfig): void {
    this.#exemptions.preloaded(configuration, membership);
    this.#setConfiguration(configuration);
  }

  #setConfiguration(configuration: Configuration): void {
    this.configuration = configuration;
    this.#multiInstance = multiInstanceResources(configuration);
    for (const resource of this.#multiInstance) this.#everMultiInstance.add(resource);
    this.#singlyPromoted = singlyPromotedResources(configuration);
    this.#leased = leasedResources(configuration);
    for (const resource of this.#leased) this.#everLeased.add(resource);
    this.#hadUnmanaged ||= hasUnmanagedResource(configuration);
  }

  /** Notes the marks that a merge lacks, if it names their place and makes the status warn. */
  #noteReportedMarks({ parent, merged, configuration, comment }: Revision): void {
    if (!merged || !clusterProperty(configuration, "unmerged-revisions")) return;
    const kept = marksIn(configuration);
    for (const side of [parent, merged].flatMap((each) => (each && this.#revisions.get(versionKey(each))) ?? []))
      for (const [mark, place] of marksIn(side.configuration))
        if (!kept.has(mark) && comment.includes(place)) this.#reported.add(mark);
  }

  #checkNewRevision(node: NodeName, revision: Revision): void {
    const { version, configuration, parent, forkedFrom, merged, comment } = revision;
    const previous = parent && this.#revisions.get(versionKey(parent));
    if (previous && marksIn(previous.configuration).has(comment))
      throw new Violation("S2: applied a write twice", { node, mark: comment });
    const view = this.#beliefs.get(node)?.view;
    this.#noteGeneration(revision, memberNames(view));
    // A view in which every disk has lost a write cannot know of it.
    for (const [mark, lostBy] of this.#lostBy)
      if (view && memberNames(view).every((member) => lostBy.has(member) && !this.#isOnDisk(member, mark)))
        this.#acknowledged.delete(mark);
    // A resumed node, or a slow disk, may still write in an old view. Such a revision has already been superseded.
    const isSuperseded = this.#newest !== undefined && compareVersions(this.#newest, version) > 0;
    this.#noteReportedMarks(revision);
    for (const [mark, place] of previous ? marksIn(previous.configuration) : [])
      if (place === comment.replace(/^delete /, "resources.")) this.#deleted.add(mark);
    this.checkWrites(node, revision, (mark) => {
      if (isSuperseded) return true;
      if (merged || (previous && marksIn(previous.configuration).has(mark))) return false;
      // A node of a pair also writes alone if it has been removed without its knowledge.
      if (forkedFrom && !this.#writtenIn.get(mark)?.includes(node)) return true;
      const added = this.#writtenAlone.get(mark);
      return added !== undefined && (forkedFrom !== undefined || version.epoch <= added.epoch);
    });
    for (const mark of marksIn(configuration).keys()) {
      // A retry may also confirm, alone, a write that reached only one disk before the split.
      if (forkedFrom && !this.#acknowledged.has(mark)) this.#writtenAlone.set(mark, version);
      if (!this.#writtenIn.has(mark)) this.#writtenIn.set(mark, memberNames(view));
    }
    if (isSuperseded) return;
    this.#newest = version;
    this.#setConfiguration(configuration);
  }

  #noteGeneration({ version, configuration }: Revision, members: readonly NodeName[]): void {
    const generation = generationOf(version);
    for (const mark of marksIn(configuration).keys())
      this.#markGenerations.set(mark, Math.max(generation, this.#markGenerations.get(mark) ?? 0));
    if (generation === 0 || this.#inheritedMarks.has(generation)) return;
    const stored = members.flatMap((member) => this.truth.revisionsOnDisk(member));
    const newest = stored.sort((a, b) => compareVersions(a.version, b.version)).at(-1);
    this.#inheritedMarks.set(generation, new Set(newest && marksIn(newest.configuration).keys()));
    this.forcedQuorum.begins(generation, members);
  }

  /** Returns whether forced quorum allows this version to lack the write. */
  isDiscarded(mark: string, version: RevisionVersion): boolean {
    const generation = generationOf(version);
    return (this.#markGenerations.get(mark) ?? 0) < generation && !this.#inheritedMarks.get(generation)?.has(mark);
  }

  #checkInstalledView(node: NodeName, view: View): void {
    const id = viewKey(view.id);
    const members = view.members.map((member) => `${member.node}#${member.incarnation}`).join(" ");
    const known = this.#membersByView.get(id) ?? members;
    if (known !== members) throw new Violation("S3: one view id, two sets of members", { id, node, members, known });
    this.#membersByView.set(id, members);
    this.#exemptions.installedView(node, memberNames(view));
    this.forcedQuorum.installedView(node, memberNames(view));
    this.#stalledIn.delete(node);
    const last = this.#lastView.get(node);
    if (last && compareViewIds(view.id, last) < 0) {
      throw new Violation("S3: went back to an older view", { node, id, last: formatViewId(last) });
    }
    this.#lastView.set(node, view.id);
  }

  #checkSingleQuorum(node: NodeName, view: View): void {
    const ownMembers = new Set(memberNames(view));
    for (const [other, belief] of this.#beliefs) {
      if (!belief.quorate || belief.twoNode || belief.reliesOnWitness || this.truth.isFrozen(other)) continue;
      if (memberNames(belief.view).some((member) => ownMembers.has(member))) continue;
      if (this.#isExcused("S3", this.#whyBothMayBeQuorate(node, other))) continue;
      const views = { [node]: formatViewId(view.id), [other]: formatViewId(belief.view.id) };
      throw new Violation("S3: two partitions are quorate", views);
    }
  }

  #whyBothMayBeQuorate(a: NodeName, b: NodeName): SkipReason | undefined {
    // A resumed DC counts the witness's votes for the rest of their lease, which is longer than that of an address.
    const keepsVotes = (node: NodeName) => {
      const belief = this.#beliefs.get(node);
      return belief?.hasWitnessVotes && this.#pausedIn.get(node) === belief.view;
    };
    if ([a, b].some((node) => this.#recentPauses.has(node) || keepsVotes(node))) return "a machine was paused";
    if (this.forcedQuorum.isUnaware(a) !== this.forcedQuorum.isUnaware(b)) return FORCED;
    // Each side has quorum by its own file, but only one may get a configuration (first-configuration/different-nodes.scn).
    const isOneEmpty = [a, b].some((node) => this.truth.revisionsOnDisk(node).length === 0);
    return isOneEmpty && this.truth.haveDifferentNodeLists?.(a, b) ? "new nodes have different files" : undefined;
  }
}

/** Returns each mark, with the path of the node or top-level resource that has it. */
export function marksIn({ nodes, resources }: Configuration): ReadonlyMap<string, string> {
  const marks = (options: Options | undefined, place: string) =>
    Object.keys(effectiveValues(options)).flatMap((name) =>
      name.startsWith(MARK_PREFIX) ? [[name, place] as const] : [],
    );
  return new Map([
    ...Object.entries(nodes).flatMap(([name, { attributes }]) => marks(attributes, `nodes.${name}`)),
    ...resources.flatMap((resource) =>
      primitivesOf(resource).flatMap(({ utilization }) => marks(utilization, `resources.${resource.id}`)),
    ),
  ]);
}

function markUnfenced(unfenced: Map<ResourceId, Set<NodeName>>, node: NodeName, resources: Iterable<ResourceId>): void {
  for (const resource of resources) unfenced.set(resource, (unfenced.get(resource) ?? new Set()).add(node));
}

function leasedResources(configuration: Configuration): ReadonlySet<ResourceId> {
  return new Set(writtenPrimitives(configuration).flatMap(({ id, requires }) => (requires === "lease" ? id : [])));
}

/** Returns the primitives of clones with promoted-max=1, the default. */
function singlyPromotedResources(configuration: Configuration): ReadonlySet<ResourceId> {
  return new Set(
    configuration.resources.flatMap((resource) => {
      const isSinglyPromoted =
        resource.kind === "clone" && (effectiveValues(resource.meta)["promoted-max"] ?? "1") === "1";
      return isSinglyPromoted ? primitivesOf(resource).map(({ id }) => id) : [];
    }),
  );
}

/**
 * Returns the resources that may be active on several nodes: clones, and fence devices, whose start only enables
 * monitoring.
 */
function multiInstanceResources(configuration: Configuration): ReadonlySet<ResourceId> {
  return new Set(
    configuration.resources.flatMap((resource) =>
      primitivesOf(resource)
        .filter((primitive) => resource.kind === "clone" || primitive.agent.class === "stonith")
        .map((primitive) => primitive.id),
    ),
  );
}

/** Returns whether the resource was started or found active on the node, with no stop recorded since. */
function isActiveOnNode(nodeStatus: NodeStatus | undefined, resource: ResourceId): boolean {
  const records = Object.values(nodeStatus?.operations ?? {}).filter((record) => record.resource === resource);
  const lastCallId = (matches: (record: OperationRecord) => boolean) =>
    Math.max(-1, ...records.filter(matches).map(({ callId }) => callId));
  const lastSuccess = lastCallId(
    ({ operation, outcome, rc }) => operation !== "stop" && outcome === "complete" && rc === OcfRc.ok,
  );
  return lastSuccess > lastCallId(({ operation }) => operation === "stop");
}
