// Tags: nightly
/**
 * Runs witness clients and the arbiter under random views, delays, losses, restarts and 8.33 % clock slew, and
 * checks that two disjoint views never hold a lease at the same time.
 *
 * Views are installed as in the membership protocol: each new view has a higher epoch than any that its members
 * promised before. Only the members learn of the new view, so the old DC may keep using its old view indefinitely.
 */
import assert from "node:assert/strict";
import { test } from "node:test";
import * as fc from "fast-check";
import type { WitnessOptions } from "../../../../../src/core/cib/membership/membership-config.js";
import { memberNames, type View } from "../../../../../src/core/cluster/membership/view.js";
import { type ArbiterState, createArbiter, stepArbiter } from "../../../../../src/core/cluster/witness/arbiter.js";
import {
  holdsVotes,
  INITIAL_WITNESS_CLIENT,
  stepWitnessClient,
  type WitnessClientEnvironment,
  type WitnessClientInput,
  type WitnessClientState,
  witnessClientDeadline,
} from "../../../../../src/core/cluster/witness/client.js";
import type { WitnessRequest, WitnessResponse } from "../../../../../src/core/cluster/witness/messages.js";
import { withDrift } from "../../../../../src/core/model/duration.js";
import type { NodeName } from "../../../../../src/core/model/names.js";

const NAMES: readonly NodeName[] = ["a", "b", "c", "d"];
const TOKEN_MS = 1000;
const LONGEST_LEASE_MS = 4000;
const STEP_MS = 10;

interface Clock {
  readonly rate: number;
  readonly offset: number;
}

interface TestNode {
  readonly name: NodeName;
  readonly clock: Clock;
  promisedEpoch: number;
  /** The view that the node is the DC or a member of. */
  view: View | undefined;
  client: WitnessClientState;
  frozen: boolean;
  /** Messages in flight on the node's connection, in order. */
  requests: WitnessRequest[];
  responses: WitnessResponse[];
}

/** The nodes whose requests or responses are not delivered during a step. */
interface DelayedTraffic {
  readonly requests: readonly NodeName[];
  readonly responses: readonly NodeName[];
}

type TestEvent =
  | { readonly kind: "advance"; readonly steps: number; readonly delayed: DelayedTraffic }
  | { readonly kind: "view"; readonly members: readonly NodeName[]; readonly dc: number }
  | { readonly kind: "frozen" | "thawed" | "disconnected"; readonly node: NodeName }
  | { readonly kind: "arbiter restarted" };

class Simulation {
  now = 0;
  arbiter: ArbiterState;
  readonly nodes: readonly TestNode[];
  granted = 0;

  constructor(
    readonly algorithm: WitnessOptions["algorithm"],
    readonly arbiterClock: Clock,
    clocks: readonly Clock[],
  ) {
    this.arbiter = createArbiter(LONGEST_LEASE_MS, {}, this.localTime(arbiterClock));
    this.nodes = NAMES.map((name, index) => ({
      name,
      clock: clocks[index] as Clock,
      promisedEpoch: 0,
      view: undefined,
      client: INITIAL_WITNESS_CLIENT,
      frozen: false,
      requests: [],
      responses: [],
    }));
  }

  apply(event: TestEvent): void {
    switch (event.kind) {
      case "advance":
        for (let step = 0; step < event.steps; step++) this.advance(event.delayed);
        return;
      case "view":
        this.install(event.members, event.dc);
        return;
      case "frozen":
      case "thawed":
        this.node(event.node).frozen = event.kind === "frozen";
        return;
      case "disconnected":
        this.disconnect(this.node(event.node));
        return;
      case "arbiter restarted":
        for (const testNode of this.nodes) this.disconnect(testNode);
        this.arbiter = createArbiter(LONGEST_LEASE_MS, {}, this.localTime(this.arbiterClock));
        return;
    }
  }

  private advance(delayed: DelayedTraffic): void {
    this.now += STEP_MS;
    for (const testNode of this.nodes) {
      if (!delayed.requests.includes(testNode.name)) this.deliverRequests(testNode);
      if (testNode.frozen) continue;
      const responses = delayed.responses.includes(testNode.name) ? [] : testNode.responses.splice(0);
      for (const answer of responses) this.step(testNode, { kind: "answered", response: answer });
      if (
        witnessClientDeadline(testNode.client, this.environment(testNode), this.localTime(testNode.clock)) <=
        this.localTime(testNode.clock)
      ) {
        this.step(testNode, { kind: "tick" });
      }
    }
    this.assertNoDisjointHolders();
  }

  private install(names: readonly NodeName[], dc: number): void {
    const members = NAMES.filter((name) => names.includes(name)).map((name) => this.node(name));
    if (members.some((testNode) => testNode.frozen)) return;
    const epoch = Math.max(...members.map((testNode) => testNode.promisedEpoch)) + 1;
    const node = (members[dc % members.length] as TestNode).name;
    const view = {
      id: { epoch, node, incarnation: 1 },
      members: members.map(({ name }) => ({ node: name, incarnation: 1 })),
    };
    for (const testNode of members) {
      testNode.promisedEpoch = epoch;
      testNode.view = view;
      this.step(testNode, { kind: "tick" });
    }
  }

  private deliverRequests(testNode: TestNode): void {
    for (const request of testNode.requests.splice(0)) {
      const input = { kind: "request", cluster: "web", node: testNode.name, request } as const;
      const { state, effects } = stepArbiter(this.arbiter, input, this.localTime(this.arbiterClock));
      this.arbiter = state;
      for (const effect of effects) if (effect.kind === "answer") testNode.responses.push(effect.response);
    }
  }

  /** Drops the messages in flight and reports the failure to the client. */
  private disconnect(testNode: TestNode): void {
    testNode.requests = [];
    testNode.responses = [];
    const input = { kind: "disconnected", cluster: "web", node: testNode.name } as const;
    this.arbiter = stepArbiter(this.arbiter, input, this.localTime(this.arbiterClock)).state;
    const { number } = testNode.client;
    if (!testNode.frozen) this.step(testNode, { kind: "failed", number, reason: "the connection broke" });
  }

  private step(testNode: TestNode, input: WitnessClientInput): void {
    const { state, effects } = stepWitnessClient(
      testNode.client,
      input,
      this.environment(testNode),
      this.localTime(testNode.clock),
    );
    testNode.client = state;
    for (const effect of effects) if (effect.kind === "ask") testNode.requests.push(effect.request);
  }

  private environment(testNode: TestNode): WitnessClientEnvironment {
    const { algorithm } = this;
    const isDc = testNode.view?.id.node === testNode.name;
    return {
      witness: { address: "198.18.0.9", port: 5403, algorithm, tieBreaker: { kind: "lowest" } },
      incarnation: 1,
      tokenMs: TOKEN_MS,
      nodeIds: Object.fromEntries(NAMES.map((name, index) => [name, index + 1])),
      revision: { epoch: 0, number: 0 },
      strict: false,
      claimMs: () => 0,
      view: isDc ? testNode.view : undefined,
    };
  }

  private assertNoDisjointHolders(): void {
    const holders = this.nodes.filter((each) =>
      holdsVotes(each.client, this.environment(each).view, undefined, this.localTime(each.clock)),
    );
    this.granted += holders.length;
    for (const holder of holders) {
      for (const other of holders) {
        const viewsOverlap = memberNames(holder.view).some((name) => memberNames(other.view).includes(name));
        assert.ok(viewsOverlap, `at ${this.now} both ${holder.name} and ${other.name} hold a lease`);
      }
    }
  }

  private node(name: NodeName): TestNode {
    return this.nodes.find((each) => each.name === name) as TestNode;
  }

  private localTime({ rate, offset }: Clock): number {
    return this.now * rate + offset;
  }
}

const NO_DELAY: DelayedTraffic = { requests: [], responses: [] };

const clock = fc.record({
  rate: fc.constantFrom(11 / 12, 1, 13 / 12),
  offset: fc.integer({ min: 0, max: 1_000_000 }),
});
const anyNode = fc.constantFrom(...NAMES);
const someNodes = fc.subarray([...NAMES], { minLength: 1 });
const usuallyNoNodes = fc.oneof({ weight: 3, arbitrary: fc.constant([]) }, { weight: 1, arbitrary: someNodes });
const anyEvent: fc.Arbitrary<TestEvent> = fc.oneof(
  {
    weight: 6,
    arbitrary: fc.record({
      kind: fc.constant("advance" as const),
      steps: fc.oneof(
        fc.integer({ min: 1, max: 20 }),
        fc.integer({ min: 20, max: 100 }),
        fc.integer({ min: 100, max: 350 }),
      ),
      delayed: fc.record({ requests: usuallyNoNodes, responses: usuallyNoNodes }),
    }),
  },
  { weight: 4, arbitrary: fc.record({ kind: fc.constant("view" as const), members: someNodes, dc: fc.nat(3) }) },
  {
    weight: 2,
    arbitrary: fc.record({
      kind: fc.constantFrom("frozen", "thawed", "thawed", "disconnected" as const),
      node: anyNode,
    }),
  },
  { weight: 1, arbitrary: fc.constant({ kind: "arbiter restarted" } as const) },
);

for (const algorithm of ["ffsplit", "lms"] as const) {
  test(`${algorithm}: two disjoint views never hold a lease at the same time`, async () => {
    let granted = 0;
    await fc.assert(
      fc.property(
        clock,
        fc.array(clock, { minLength: 4, maxLength: 4 }),
        fc.array(anyEvent, { minLength: 20, maxLength: 60 }),
        (arbiter, clocks, events) => {
          const simulation = new Simulation(algorithm, arbiter, clocks);
          for (const event of events) simulation.apply(event);
          granted += simulation.granted;
        },
      ),
      { numRuns: 600 },
    );
    assert.ok(granted > 1000, "too few leases were granted for the test to be meaningful");
  });
}

test("after all faults are healed, the only view gets the votes within the longest lease", async () => {
  await fc.assert(
    fc.property(
      clock,
      fc.array(clock, { minLength: 4, maxLength: 4 }),
      fc.array(anyEvent, { maxLength: 40 }),
      (arbiter, clocks, events) => {
        const simulation = new Simulation("lms", arbiter, clocks);
        for (const event of events) simulation.apply(event);
        for (const node of NAMES) simulation.apply({ kind: "thawed", node });
        simulation.apply({ kind: "view", members: NAMES, dc: 1 });
        simulation.apply({
          kind: "advance",
          steps: Math.ceil((1.1 * withDrift(LONGEST_LEASE_MS)) / STEP_MS),
          delayed: NO_DELAY,
        });
        simulation.granted = 0;
        simulation.apply({ kind: "advance", steps: 200, delayed: NO_DELAY });
        assert.equal(simulation.granted, 200, "the view must hold the votes at every step");
      },
    ),
    { numRuns: 100 },
  );
});
