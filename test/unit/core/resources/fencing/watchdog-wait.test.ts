import assert from "node:assert/strict";
import { test } from "node:test";
import { EMPTY_CONFIGURATION, type Primitive } from "../../../../../src/core/cib/configuration.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { NEW_NODE_STATUS } from "../../../../../src/core/cib/status.js";
import { publicText } from "../../../../../src/core/model/public-text.js";
import { fencerDeadline, stepFencer } from "../../../../../src/core/resources/fencing/fencer.js";
import {
  type FencerEffect,
  type FencerEnvironment,
  type FencerInput,
  type FencerState,
  newFencer,
} from "../../../../../src/core/resources/fencing/fencer-state.js";
import { checkWatchdogTiming, minWatchdogTimeout } from "../../../../../src/core/resources/fencing/watchdog.js";

const REQUEST = { target: "c", incarnation: 7, action: "reboot", reason: publicText`test`, origin: "t@a" } as const;
const POWER: Primitive = {
  kind: "primitive",
  id: "power",
  agent: { class: "stonith", type: "fence_x" },
  params: optionsOf({ pcmk_host_list: "c", pcmk_reboot_retries: "1" }),
  meta: [],
  operations: [],
};

/** A fencer in a view of a and b that has been quorate since time 1000. The lost node c has a 5 s watchdog. */
class WatchdogHarness {
  private state: FencerState = newFencer(1);
  readonly lines: string[] = [];
  env: FencerEnvironment = {
    configuration: { ...EMPTY_CONFIGURATION, properties: optionsOf({ "stonith-watchdog-timeout": "20s" }) },
    status: { nodes: { c: { ...NEW_NODE_STATUS, state: "lost", watchdogMs: 5000 } }, fencing: [], oneShotRequests: [] },
    members: ["a", "b"],
    tokenMs: 1000,
    twoNode: false,
    quorateSince: 1000,
  };
  private correlationId = 0;

  constructor(change: Partial<FencerEnvironment> = {}) {
    this.env = { ...this.env, ...change };
  }

  get deadline(): number {
    return fencerDeadline(this.state);
  }

  step(input: FencerInput, now: number, change: Partial<FencerEnvironment> = {}): this {
    this.env = { ...this.env, ...change };
    const { state, effects } = stepFencer(this.state, input, this.env, { mono: now, wall: 1_000_000 + now });
    this.state = state;
    for (const effect of effects) this.recordEffect(effect);
    return this;
  }

  agentFails(now: number): this {
    const result = { kind: "exited" as const, rc: 1, output: "", exitReason: "no", execMs: 1 };
    return this.step({ kind: "agent-finished", correlationId: this.correlationId, result }, now);
  }

  private recordEffect(effect: FencerEffect): void {
    if (effect.kind === "run") this.correlationId = effect.correlationId;
    if (effect.kind === "self-fence") this.lines.push(`tells ${effect.target} ${effect.incarnation}`);
    if (effect.kind === "progress" && effect.record.until !== undefined)
      this.lines.push(`until ${effect.record.until}`);
    if (effect.kind === "ended") this.lines.push(effect.succeeded ? "fenced" : `not fenced: ${effect.reason}`);
  }
}

const FENCE = { kind: "request", request: REQUEST } as const;
const TIME = { kind: "time" } as const;
const CHANGED = { kind: "changed" } as const;

test("a lost node counts as fenced stonith-watchdog-timeout after the remaining nodes became quorate", () => {
  const fencer = new WatchdogHarness().step(FENCE, 3000);
  assert.equal(fencer.deadline, 21_000);
  assert.deepEqual(fencer.step(TIME, 20_999).lines, ["until 1021000"]);
  assert.deepEqual(fencer.step(TIME, 21_000).lines, ["until 1021000", "fenced"]);
});

test("devices are tried first, and their time counts towards the wait", () => {
  const configuration = {
    ...EMPTY_CONFIGURATION,
    resources: [POWER],
    properties: optionsOf({ "stonith-watchdog-timeout": "20s" }),
  };
  const fencer = new WatchdogHarness({ configuration }).step(FENCE, 3000);
  assert.deepEqual(fencer.lines, []);
  assert.deepEqual(fencer.agentFails(30_000).step(TIME, 30_000).lines, ["until 1021000", "fenced"]);
});

test("a new view restarts the wait, and loss of quorum fails it", () => {
  const fencer = new WatchdogHarness().step(FENCE, 3000);
  fencer.step(CHANGED, 15_000, { members: ["a", "b", "d"], quorateSince: 15_000 });
  assert.deepEqual(fencer.step(TIME, 34_999).lines, ["until 1021000", "until 1035000"]);
  fencer.step(CHANGED, 34_999, { members: ["a"], quorateSince: undefined });
  assert.equal(fencer.lines.at(-1), "not fenced: watchdog fencing requires quorum");
});

test("a member is asked to self-fence, and the wait starts when it has left the view", () => {
  const fencer = new WatchdogHarness({ members: ["a", "b", "c"] }).step(FENCE, 3000);
  assert.deepEqual(fencer.lines, ["tells c 7"]);
  fencer.step(CHANGED, 4000, { members: ["a", "b"], quorateSince: 4000 });
  assert.deepEqual(fencer.step(TIME, 24_000).lines, ["tells c 7", "until 1024000", "fenced"]);
});

test("fencing fails if a member does not leave after the self-fence request", () => {
  const fencer = new WatchdogHarness({ members: ["a", "b", "c"] }).step(FENCE, 3000).step(TIME, 23_000);
  assert.deepEqual(fencer.lines, ["tells c 7", "not fenced: c was asked to self-fence but has not left the cluster"]);
});

test("a watchdog is not relied on if it was not armed, with two_node, or with unsafe timeouts", () => {
  const unarmedStatus = {
    nodes: { c: { ...NEW_NODE_STATUS, state: "lost" as const } },
    fencing: [],
    oneShotRequests: [],
  };
  assert.match(
    new WatchdogHarness({ status: unarmedStatus }).step(FENCE, 3000).lines.join(),
    /c had no armed watchdog/,
  );
  assert.match(new WatchdogHarness({ twoNode: true }).step(FENCE, 3000).lines.join(), /unsafe with two_node/);
  assert.match(new WatchdogHarness({ tokenMs: 9000 }).step(FENCE, 3000).lines.join(), /would reset a healthy node/);
  const withShortTimeout = { ...EMPTY_CONFIGURATION, properties: optionsOf({ "stonith-watchdog-timeout": "12s" }) };
  assert.match(
    new WatchdogHarness({ configuration: withShortTimeout }).step(FENCE, 3000).lines.join(),
    /requires at least 12495ms/,
  );
});

test("the minimum timeout covers the device's timeout, a delayed write, the lease and clock drift", () => {
  assert.equal(minWatchdogTimeout(10_000, 1000), 23_205);
  const timing = { deviceMs: 10_000, tokenMs: 1000, twoNode: false };
  assert.equal(checkWatchdogTiming({ ...timing, timeoutMs: 23_205 }), undefined);
  assert.match(checkWatchdogTiming({ ...timing, timeoutMs: 23_204 })?.text ?? "", /requires at least 23205ms/);
});
