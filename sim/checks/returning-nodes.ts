/**
 * A cluster grows and shrinks while its machines are removed, join again, fail to join, and are reinstalled with any
 * earlier quorate.yaml. Each must end as a member or leave the cluster as it was (S9), beside all other invariants.
 *
 * The administrator takes one node at a time, and a reinstalled node can hear a member when it starts.
 */

import type { MembershipConfig } from "../../src/core/cib/membership/membership-config.js";
import { hasJoined } from "../../src/core/client/join-progress.js";
import { quorumForSize } from "../../src/core/cluster/joining/admission.js";
import { memberNames } from "../../src/core/cluster/membership/view.js";
import { applyMembershipEdits, type MembershipEdit } from "../../src/core/cluster/quorum/membership-edits.js";
import { deepEqual } from "../../src/core/model/deep-equal.js";
import type { Millis } from "../../src/core/model/duration.js";
import { type NodeName, sortedKeys } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import type { Fault } from "../faults/fault.js";
import { directedPairs, type FaultInjector } from "../faults/injector.js";
import { Random } from "../random.js";
import { installNode, redeemJoinToken } from "../world/joining.js";
import type { World } from "../world/world.js";
import { dcStates } from "./convergence.js";
import { checkRecovery } from "./recovery.js";
import { Violation } from "./violation.js";

const ROUNDS = 5;
const TIMEOUT_MS: Millis = 90_000;
const POLL_MS: Millis = 250;
/** Long enough for a node to load its file and start resources, if it wrongly does so. */
const OBSERVATION_MS: Millis = 3000;

/** Draws its steps from the seed. Throws a `Violation`. */
export function checkReturningNodes<State>(world: World<State>, faults: FaultInjector<State>): void {
  const random = new Random(world.options.seed, "returning nodes");
  const administrator = new Administrator(world, faults, random);
  world.clusterKey = "0".repeat(64);
  administrator.settle("the start");
  for (let round = 0; round < ROUNDS; round++) {
    const node = random.pick(world.options.nodes);
    const listed = administrator.listedNodes();
    if (!listed.includes(node)) administrator.join(node);
    else if (listed.length > 2 && random.chance(0.4)) administrator.remove(node);
    else if (listed.length > 1) administrator.reinstall(node);
  }
  for (const node of world.options.nodes) if (!administrator.listedNodes().includes(node)) administrator.join(node);
  administrator.reinstall(world.options.nodes[0] ?? "");
  checkRecovery(world, faults);
}

/** Changes the nodes of a cluster as the manual says, and waits for the result. */
export class Administrator<State> {
  /** Every version of the node list so far, oldest first. */
  readonly #files: MembershipConfig[] = [];
  #writes = 0;

  constructor(
    private readonly world: World<State>,
    private readonly faults: FaultInjector<State>,
    private readonly random: Random,
  ) {}

  listedNodes(): readonly NodeName[] {
    return sortedKeys(this.#files.at(-1)?.nodes ?? {});
  }

  join(node: NodeName): void {
    if (this.random.chance(0.5)) this.#failToJoin(node);
    this.#redeemToken(node);
    this.#disturb(node);
    this.world.boot(node);
    this.#waitFor(`${node} has not joined`, () => {
      const state = this.world.stateOf(node);
      return state !== undefined && hasJoined(state);
    });
    const confirmed = this.world.machines.some(
      ({ name, disk }) => name !== node && disk.revisions.at(-1)?.membership?.nodes[node],
    );
    if (!confirmed) throw new Violation("S9: a join succeeded without the cluster", { node });
    this.settle(`the join of ${node}`, [...this.listedNodes(), node]);
  }

  /**
   * Stops the node and removes it from the cluster. The machine may then boot with its old disk, and both sides must
   * say why it stays out.
   */
  remove(node: NodeName): void {
    const { world } = this;
    this.#stop(node);
    this.#change(`remove ${node}`, { kind: "remove-node", node });
    const { membership, revision } = this.settle(`the removal of ${node}`);
    const set = quorumForSize(membership, revision.configuration);
    if (set) this.#change("two_node", { kind: "quorum", set, remove: [] });
    const { self } = this.settle("the change of the quorum options");
    if (this.random.chance(0.5)) return;
    world.boot(node);
    this.#waitFor(`the status does not report the removed node ${node}`, () =>
      [self, node].every((each) =>
        world
          .reportOf(each)
          ?.mismatches?.some((mismatch) => mismatch.node === node && mismatch.setting === "node-list"),
      ),
    );
    world.runFor(OBSERVATION_MS);
    world.crash(node);
  }

  /** Removes machines that are off in one change. Like `crm cluster remove`, it gives a remaining pair two_node. */
  removeAbsent(nodes: readonly NodeName[]): void {
    const { membership, revision } = this.#dc();
    const edits: MembershipEdit[] = nodes.map((node) => ({ kind: "remove-node", node }));
    const edited = applyMembershipEdits(membership, edits);
    const set = edited.kind === "edited" && quorumForSize(edited.config, revision.configuration);
    if (set) edits.push({ kind: "quorum", set, remove: [] });
    this.#change(`remove ${nodes.join(" ")}`, ...edits);
    this.settle(`the removal of ${nodes.join(" ")}`);
  }

  reinstall(node: NodeName): void {
    const { world, random } = this;
    const { configuration } = this.#dc().revision;
    world.writeResourceMark(node, "db", ++this.#writes);
    world.runFor(POLL_MS);
    if (random.chance(0.5)) this.#stop(node);
    else world.crash(node);
    const files = this.#files.filter(({ nodes }) => nodes[node]);
    // The oldest file differs most from the cluster.
    const file = random.pick(random.chance(0.5) ? files.slice(0, 1) : files);
    installNode(world, node, file, random.chance(0.8) ? { configuration, digest: JSON.stringify(file) } : undefined);
    world.runFor(random.between(0, 4000));
    this.#disturb(node);
    if (!world.machine(node).powered) world.boot(node);
    world.runFor(OBSERVATION_MS);
    const peers = sortedKeys(file.nodes).filter((each) => each !== node);
    if (peers.length > 0 && !peers.some((each) => this.listedNodes().includes(each))) this.#replaceFile(node);
    this.settle(`the reinstallation of ${node}`, this.listedNodes());
  }

  /**
   * Waits until the node asks for a current file, and then reboots it with one. A node whose file lists only former
   * peers cannot tell the members from removed nodes. It must wait, and say so.
   */
  #replaceFile(node: NodeName): void {
    const { world } = this;
    this.#waitFor(`${node} does not ask for a current file`, () =>
      (world.reportOf(node)?.mismatches ?? []).some((each) => each.node === node && each.setting === "node-list"),
    );
    if (world.machine(node).disk.revisions.length > 0)
      throw new Violation("S9: a node has followed one that its file does not list", { node });
    world.crash(node);
    installNode(world, node, this.#files.at(-1) ?? world.membership);
    world.boot(node);
  }

  /**
   * Waits until all listed nodes are members, and updates their files as their daemons would. Where fenced machines do not
   * boot by themselves, it turns on those of `disturbed`.
   */
  settle(after: string, disturbed: readonly NodeName[] = []): ClusterState {
    const { world } = this;
    const isComplete = ({ quorate, view, membership, revision, activity }: ClusterState) =>
      quorate &&
      revision.version.number > 0 &&
      !revision.previousMembership &&
      activity === "" &&
      memberNames(view).length === Object.keys(membership.nodes).length;
    this.#waitFor(`not all nodes are in one cluster after ${after}`, () => {
      if (!Number.isFinite(world.options.bootMs))
        for (const node of disturbed) if (!world.machine(node).powered) world.boot(node);
      world.runUntilIdle(TIMEOUT_MS);
      const dcs = dcStates(world);
      return dcs.length === 1 && dcs.every(isComplete);
    });
    const dc = this.#dc();
    const { membership } = dc;
    if (!deepEqual(this.#files.at(-1), membership)) this.#files.push(membership);
    for (const node of sortedKeys(membership.nodes)) world.nodeFiles.set(node, { membership });
    return dc;
  }

  /**
   * Checks that a failed join changes neither the nodes nor the quorum. The new daemon never starts, or only its
   * datagrams get through.
   */
  #failToJoin(node: NodeName): void {
    const { world, faults, random } = this;
    const before = this.#dc().membership;
    this.#redeemToken(node);
    if (random.chance(0.6)) {
      const pairs = directedPairs(world.options.nodes).filter((pair) => pair.includes(node));
      const fault: Fault = { kind: "bad-tcp", pairs, tcp: "drop" };
      faults.begin(fault);
      world.boot(node);
      world.runFor(random.between(10, 12_000));
      world.crash(node);
      faults.end(fault);
    }
    this.#waitFor(`the failed join of ${node} has changed the nodes or the quorum`, () =>
      dcStates(world).some(({ membership }) => deepEqual(membership, before)),
    );
    this.settle(`the failed join of ${node}`);
  }

  #redeemToken(node: NodeName): void {
    const { world } = this;
    redeemJoinToken(world, this.#dc(), { node, addresses: world.addressesOf(node) });
    world.runFor(POLL_MS);
  }

  /** Sometimes adds a short fault while the node starts. */
  #disturb(node: NodeName): void {
    const { world, faults, random } = this;
    if (random.chance(0.5)) return;
    const member = random.pick(this.listedNodes().filter((each) => each !== node));
    const fault = random.pick<Fault>([
      { kind: "partition", groups: [[node]] },
      { kind: "lossy-node", node, loss: 0.3 },
      { kind: "frozen", node },
      { kind: "bad-disk", node, full: false, syncMs: 300 },
      { kind: "daemon-killed", node: member },
    ]);
    world.queue.after(random.pick([0, random.between(0, 400)]), () => {
      faults.begin(fault);
      faults.endAfter(random.between(50, 900), fault, () => undefined);
    });
  }

  #stop(node: NodeName): void {
    this.world.shutdown(node);
    this.#waitFor(`${node} does not stop`, () => !this.world.machine(node).daemon);
    this.world.crash(node);
  }

  #change(comment: string, ...edits: MembershipEdit[]): void {
    this.world.request(this.#dc().self, comment, { kind: "change-membership", edits, force: true, comment });
  }

  #dc(): ClusterState {
    const find = () => dcStates(this.world).find(({ quorate }) => quorate);
    this.#waitFor("the cluster has no quorum", () => find() !== undefined);
    return find() as ClusterState;
  }

  #waitFor(problem: string, isDone: () => boolean): void {
    for (const end = this.world.now + TIMEOUT_MS; !isDone(); this.world.runFor(POLL_MS))
      if (this.world.now > end) throw new Violation("S9: a returning node has impaired the cluster", { problem });
  }
}
