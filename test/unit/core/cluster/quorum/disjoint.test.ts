// Tags: full
/**
 * Two disjoint partitions are never quorate at once: under any valid membership configuration, and through any sequence
 * of splits, merges and reconfigurations, including writes that reach only some members.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import {
  DEFAULT_QUORUM,
  type MembershipConfig,
  type TieBreaker,
} from "../../../../../src/core/cib/membership/membership-config.js";
import { adaptMembership, withForcedQuorum } from "../../../../../src/core/cluster/quorum/adaptation.js";
import { applyMembershipEdits, type MembershipEdit } from "../../../../../src/core/cluster/quorum/membership-edits.js";
import { validateMembership } from "../../../../../src/core/cluster/quorum/membership-validation.js";
import {
  evaluateQuorum,
  hasForceEnded,
  haveSameQuorums,
  maxWitnessVotes,
} from "../../../../../src/core/cluster/quorum/quorum.js";

const NAMES = ["a", "b", "c", "d", "e", "f", "g"];

const anyTieBreaker = (names: readonly string[]): fc.Arbitrary<TieBreaker> =>
  fc.oneof(
    fc.constant<TieBreaker>({ kind: "lowest" }),
    fc.constant<TieBreaker>({ kind: "highest" }),
    fc.shuffledSubarray([...names], { minLength: 1 }).map((nodes): TieBreaker => ({ kind: "nodes", nodes })),
  );

/** Any valid configuration without two_node, which does not have this guarantee. */
const anyMembership: fc.Arbitrary<MembershipConfig> = fc
  .integer({ min: 1, max: NAMES.length })
  .chain((size) => {
    const names = NAMES.slice(0, size);
    return fc.record({
      votes: fc.array(fc.oneof({ weight: 4, arbitrary: fc.constant(1) }, fc.nat(4)), {
        minLength: size,
        maxLength: size,
      }),
      more: fc.option(fc.nat(3), { nil: undefined }),
      waitForAll: fc.boolean(),
      autoTieBreaker: fc.option(anyTieBreaker(names), { nil: undefined }),
      lastManStanding: fc.boolean(),
      witness: fc.option(
        fc.record({ algorithm: fc.constantFrom("ffsplit" as const, "lms" as const), tieBreaker: anyTieBreaker(names) }),
        { nil: undefined, freq: 3 },
      ),
      voters: fc.option(fc.subarray(names, { minLength: 1 }), { nil: undefined }),
      decider: fc.option(fc.constantFrom(...names), { nil: undefined }),
    });
  })
  .map((generated): MembershipConfig => {
    const nodes = Object.fromEntries(
      generated.votes.map((votes, index) => [
        NAMES[index] as string,
        { id: index + 1, addresses: [`198.18.0.${index + 1}`], votes },
      ]),
    );
    const sum = generated.votes.reduce((total, votes) => total + votes, 0);
    const adjustments = {
      ...(generated.voters && generated.lastManStanding ? { voters: generated.voters } : {}),
      ...(generated.decider === undefined ? {} : { tieBreaker: generated.decider }),
    };
    return {
      nodes,
      quorum: {
        ...DEFAULT_QUORUM,
        ...(generated.more === undefined ? {} : { expectedVotes: Math.max(1, sum + generated.more) }),
        waitForAll: generated.waitForAll,
        ...(generated.autoTieBreaker ? { autoTieBreaker: generated.autoTieBreaker } : {}),
        lastManStanding: generated.lastManStanding,
        ...(generated.witness ? { witness: { address: "198.18.0.99", port: 5403, ...generated.witness } } : {}),
      },
      adjustments,
    };
  })
  .filter((config) => validateMembership(config).length === 0);

test("with a fixed configuration, at most one of two disjoint partitions is quorate, even with a witness", async () => {
  let quorateCases = 0;
  const anySides = fc.array(fc.constantFrom("one", "other", "down"), { minLength: 7, maxLength: 7 });
  await fc.assert(
    fc.property(anyMembership, anySides, fc.boolean(), (config, side, witnessOnOne) => {
      const partition = (name: string) => Object.keys(config.nodes).filter((_, index) => side[index] === name);
      const quorate = (members: readonly string[], hasWitnessVotes: boolean) =>
        evaluateQuorum({ members, config, allSeen: true, witnessVotes: hasWitnessVotes ? maxWitnessVotes(config) : 0 })
          .quorate;
      const verdicts = [quorate(partition("one"), witnessOnOne), quorate(partition("other"), !witnessOnOne)];
      if (verdicts.includes(true)) quorateCases += 1;
      assert.notDeepEqual(verdicts, [true, true]);
    }),
    { numRuns: 3000 },
  );
  assert.ok(quorateCases > 500, `only ${quorateCases} cases had quorum`);
});

test("after forced quorum, at most one of two disjoint partitions is quorate, whichever nodes have rebooted", async () => {
  let afterReboots = 0;
  const anySides = fc.array(fc.constantFrom("one", "other"), { minLength: 7, maxLength: 7 });
  const anyNodes = fc.subarray(NAMES);
  await fc.assert(
    fc.property(anyMembership, anySides, anyNodes, anyNodes, (before, side, others, laterBoots) => {
      const names = Object.keys(before.nodes);
      const survivors = names.filter((node) => node === "a" || others.includes(node));
      const config = withForcedQuorum(before, survivors);
      const quorate = (name: string) => {
        const members = names.filter((_, index) => side[index] === name);
        const witnessVotes = name === "one" ? maxWitnessVotes(config) : 0;
        const result = evaluateQuorum({ members, laterBoots, config, allSeen: true, witnessVotes });
        if (result.quorate && hasForceEnded(config, { members, laterBoots })) afterReboots += 1;
        return result.quorate && members.length > 0;
      };
      assert.notDeepEqual([quorate("one"), quorate("other")], [true, true]);
    }),
    { numRuns: 3000 },
  );
  assert.ok(afterReboots > 30, `only ${afterReboots} cases had quorum after the reboots`);
});

test("a majority that has rebooted waits for the survivors that may still have forced quorum", () => {
  const nodes = Object.fromEntries(NAMES.map((node, index) => [node, { id: index + 1, addresses: [], votes: 1 }]));
  const config = withForcedQuorum({ nodes, quorum: DEFAULT_QUORUM }, ["a", "b", "c"]);
  const evaluate = (members: readonly string[]) =>
    evaluateQuorum({ members, laterBoots: members, config, allSeen: true, witnessVotes: 0 });
  const { quorate, codes } = evaluate(["c", "d", "e", "f"]);
  assert.deepEqual([quorate, codes], [false, ["4/7", "forced-rivals(a+b)"]]);
  assert.equal(evaluate(["b", "c", "d", "e"]).quorate, true);
});

// --- sequences ------------------------------------------------------------------------------------------------------

/** The quorum-related part of a node's newest revision. `epoch` and `number` are its version. */
interface Disk {
  readonly epoch: number;
  readonly number: number;
  readonly config: MembershipConfig;
  readonly before?: MembershipConfig;
}

type TestStep =
  | { readonly kind: "split"; readonly sides: readonly number[] }
  /** This node's partition edits the configuration. `reached`: the disks that a write reaches before the DC fails. */
  | {
      readonly kind: "change";
      readonly node: number;
      readonly edit: MembershipEdit;
      readonly reached: readonly boolean[];
    }
  /** This node's partition completes a joint reconfiguration or adapts the configuration. */
  | {
      readonly kind: "maintain";
      readonly node: number;
      readonly windowElapsed: boolean;
      readonly reached: readonly boolean[];
    };

const anyReachedDisks = fc.oneof(
  { weight: 3, arbitrary: fc.constant(NAMES.map(() => true)) },
  fc.array(fc.boolean(), { minLength: NAMES.length, maxLength: NAMES.length }),
);
const anyNodeName = fc.constantFrom(...NAMES);
const anyEdit: fc.Arbitrary<MembershipEdit> = fc.oneof(
  fc.record({ kind: fc.constant("node-votes" as const), node: anyNodeName, votes: fc.nat(3) }),
  fc.record({ kind: fc.constant("remove-node" as const), node: anyNodeName }),
  anyNodeName.map(
    (node): MembershipEdit => ({ kind: "add-node", node, addresses: [`198.18.1.${NAMES.indexOf(node) + 1}`] }),
  ),
  fc
    .constantFrom<Record<string, string>>(
      { last_man_standing: "true" },
      { last_man_standing: "false" },
      { auto_tie_breaker: "true", auto_tie_breaker_node: "lowest" },
      { auto_tie_breaker: "true", auto_tie_breaker_node: "b a d" },
      { auto_tie_breaker: "false" },
      { expected_votes: "6" },
    )
    .map((set): MembershipEdit => ({ kind: "quorum", set, remove: [] })),
);
const anyStep: fc.Arbitrary<TestStep> = fc.oneof(
  fc.record({
    kind: fc.constant("split" as const),
    sides: fc.array(fc.nat(2), { minLength: NAMES.length, maxLength: NAMES.length }),
  }),
  fc.record({
    kind: fc.constant("change" as const),
    node: fc.nat(NAMES.length - 1),
    edit: anyEdit,
    reached: anyReachedDisks,
  }),
  fc.record({
    kind: fc.constant("maintain" as const),
    node: fc.nat(NAMES.length - 1),
    windowElapsed: fc.boolean(),
    reached: anyReachedDisks,
  }),
);

/** A model of `core/node/config/reconfiguration.ts` without messages: only disks and partitions. */
class ClusterModel {
  readonly disks = new Map<string, Disk>();
  sides = new Map<string, number>();
  /** Each partition is a view whose epoch is higher than any that its members have seen. */
  #epochs = new Map<string, number>();
  changes = 0;

  constructor(founders: readonly string[], config: MembershipConfig) {
    for (const name of NAMES) this.disks.set(name, { epoch: 0, number: 0, config });
    for (const name of founders) this.sides.set(name, 0);
    this.#form();
  }

  split(sides: readonly number[]): void {
    NAMES.forEach((name, index) => {
      this.sides.set(name, sides[index] ?? 0);
    });
    this.#form();
  }

  #form(): void {
    for (const partition of this.partitions()) {
      const epoch = Math.max(0, ...partition.map((node) => this.#epochs.get(node) ?? 0)) + 1;
      for (const node of partition) this.#epochs.set(node, epoch);
    }
  }

  /** The views: on each side, the nodes listed in its newest revision form one, and every other node is alone. */
  partitions(): readonly (readonly string[])[] {
    return [0, 1, 2].flatMap((side) => {
      const nodesOnSide = NAMES.filter((name) => this.sides.get(name) === side);
      const newest = this.newest(nodesOnSide);
      const configuredNodes = nodesOnSide.filter((node) => newest?.config.nodes[node]);
      const outsiders = nodesOnSide.filter((node) => !configuredNodes.includes(node)).map((node) => [node]);
      return [configuredNodes, ...outsiders].filter((partition) => partition.length > 0);
    });
  }

  newest(partition: readonly string[]): Disk | undefined {
    const disks = partition.flatMap((node) => this.disks.get(node) ?? []);
    return disks.reduce<Disk | undefined>(
      (best, disk) =>
        !best || disk.epoch > best.epoch || (disk.epoch === best.epoch && disk.number > best.number) ? disk : best,
      undefined,
    );
  }

  isQuorate(partition: readonly string[], config?: MembershipConfig): boolean {
    const newest = this.newest(partition);
    if (!newest) return false;
    const configs = config ? { config } : { config: newest.config, previousConfig: newest.before };
    return evaluateQuorum({ members: partition, ...configs, allSeen: true, witnessVotes: 0 }).quorate;
  }

  partitionOf(node: number): readonly string[] {
    const name = NAMES[node] as string;
    return this.partitions().find((partition) => partition.includes(name)) ?? [];
  }

  /** Writes a revision to the disks in `reached`. Returns true if it reached every member. */
  #write(partition: readonly string[], disk: Pick<Disk, "config" | "before">, reached: readonly boolean[]): boolean {
    const newest = this.newest(partition) as Disk;
    const epoch = this.#epochs.get(partition[0] as string) ?? 0;
    const number = Math.max(...partition.map((node) => this.disks.get(node)?.number ?? 0)) + 1;
    let reachedAll = true;
    for (const node of partition) {
      if (reached[NAMES.indexOf(node)]) this.disks.set(node, { epoch: Math.max(epoch, newest.epoch), number, ...disk });
      else reachedAll = false;
    }
    this.changes += 1;
    return reachedAll;
  }

  #begin(
    partition: readonly string[],
    before: MembershipConfig,
    config: MembershipConfig,
    reached: readonly boolean[],
  ): void {
    if (!this.isQuorate(partition, config)) return;
    if (haveSameQuorums(before, config)) this.#write(partition, { config }, reached);
    else if (this.#write(partition, { config, before }, reached))
      this.#write(partition, { config }, reached.toReversed());
  }

  change(node: number, requestedEdit: MembershipEdit, reached: readonly boolean[]): void {
    const partition = this.partitionOf(node);
    const newest = this.newest(partition);
    if (!newest || newest.before || !this.isQuorate(partition)) return;
    if (requestedEdit.kind === "remove-node" && partition.includes(requestedEdit.node)) return;
    const edited = applyMembershipEdits(newest.config, [requestedEdit]);
    if (edited.kind === "refused" || edited.config.quorum.twoNode) return;
    const config = adaptMembership(edited.config, partition, false)?.config ?? edited.config;
    this.#begin(partition, newest.config, config, reached);
  }

  maintain(node: number, windowElapsed: boolean, reached: readonly boolean[]): void {
    const partition = this.partitionOf(node);
    const newest = this.newest(partition);
    if (!newest || !this.isQuorate(partition)) return;
    if (newest.before) {
      // The final step is written only once the joint step is on every disk of the view.
      const { config, before } = newest;
      if (this.#write(partition, { config, before }, reached)) this.#write(partition, { config }, reached.toReversed());
      return;
    }
    const adapted = adaptMembership(newest.config, partition, windowElapsed);
    if (adapted) this.#begin(partition, newest.config, adapted.config, reached);
  }

  check(): number {
    const quorate = this.partitions().filter((partition) => this.isQuorate(partition));
    assert.ok(quorate.length <= 1, `quorate at once: ${quorate.map((partition) => partition.join("")).join(" and ")}`);
    return quorate.length;
  }
}

test("two partitions are never quorate at once through splits, merges and interrupted changes", async () => {
  let changes = 0;
  let quorate = 0;
  await fc.assert(
    fc.property(
      anyMembership.filter((config) => Object.keys(config.nodes).length >= 3 && !config.quorum.witness),
      fc.array(anyStep, { minLength: 5, maxLength: 40 }),
      ({ adjustments: _standing, ...config }, steps) => {
        const cluster = new ClusterModel(Object.keys(config.nodes), config);
        for (const testStep of steps) {
          if (testStep.kind === "split") cluster.split(testStep.sides);
          if (testStep.kind === "change") cluster.change(testStep.node, testStep.edit, testStep.reached);
          if (testStep.kind === "maintain") cluster.maintain(testStep.node, testStep.windowElapsed, testStep.reached);
          quorate += cluster.check();
        }
        changes += cluster.changes;
      },
    ),
    { numRuns: 2000 },
  );
  assert.ok(changes > 1000 && quorate > 1000, `too little coverage: ${changes} changes, quorate ${quorate} times`);
});
