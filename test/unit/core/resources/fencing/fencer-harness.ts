import {
  type Configuration,
  EMPTY_CONFIGURATION,
  type Primitive,
  type Values,
} from "../../../../../src/core/cib/configuration.js";
import { NO_CONDITIONS } from "../../../../../src/core/cib/health/conditions.js";
import type { FenceAgentProfile } from "../../../../../src/core/cib/health/fence-agents.js";
import { optionsOf } from "../../../../../src/core/cib/options/attribute-sets.js";
import { type FencingRecord, NEW_NODE_STATUS } from "../../../../../src/core/cib/status.js";
import { publicText } from "../../../../../src/core/model/public-text.js";
import { mapValues } from "../../../../../src/core/model/records.js";
import type { FenceAgentSpec } from "../../../../../src/core/resources/fencing/agent-call.js";
import { stepFencer } from "../../../../../src/core/resources/fencing/fencer.js";
import {
  type FenceRequest,
  type FencerEffect,
  type FencerEnvironment,
  type FencerInput,
  type FencerState,
  newFencer,
} from "../../../../../src/core/resources/fencing/fencer-state.js";

export function device(id: string, params: Values = { pcmk_host_list: "a b c" }): Primitive {
  return {
    kind: "primitive",
    id,
    agent: { class: "stonith", type: "fence_x" },
    params: optionsOf(params),
    meta: [],
    operations: [],
  };
}

/** Drives a fencer, and records each agent run and outcome as a line of text. */
export class FencerHarness {
  state: FencerState = newFencer(1);
  lines: string[] = [];
  now = 0;
  correlationIds: number[] = [];
  runs: FenceAgentSpec[] = [];
  records: FencingRecord[] = [];

  constructor(
    private configuration: Partial<Configuration>,
    private members = ["a", "b"],
    /** By node, what it has read about `fence_x`. */
    private profiles: Readonly<Record<string, FenceAgentProfile>> = {},
  ) {}

  private get env(): FencerEnvironment {
    const configuration = { ...EMPTY_CONFIGURATION, ...this.configuration };
    const nodes = mapValues(this.profiles, (profile) => ({
      ...NEW_NODE_STATUS,
      conditions: { ...NO_CONDITIONS, machine: { fenceAgents: [{ agent: "fence_x", profile }] } },
    }));
    const status = { nodes, fencing: [], oneShotRequests: [] };
    return { configuration, status, members: this.members, tokenMs: 1000, twoNode: false, quorateSince: 0 };
  }

  private step(input: FencerInput): this {
    const { state, effects } = stepFencer(this.state, input, this.env, { mono: this.now, wall: this.now });
    this.state = state;
    for (const effect of effects) this.recordEffect(effect);
    return this;
  }

  private recordEffect(effect: FencerEffect): void {
    if (effect.kind === "run") {
      this.correlationIds.push(effect.correlationId);
      this.runs.push(effect.run);
      this.lines.push(
        `${effect.node} runs ${effect.run.device} ${effect.run.action} ${effect.run.params.port ?? ""}`.trim(),
      );
    }
    if (effect.kind === "record" || effect.kind === "progress") this.records.push(effect.record);
    if (effect.kind === "self-fence") this.lines.push(`${effect.target} is told to stop`);
    if (effect.kind === "ended")
      this.lines.push(`${effect.request.target} ${effect.succeeded ? "fenced" : `not fenced: ${effect.reason}`}`);
  }

  fence(target: string, overrides: Partial<FenceRequest> = {}): this {
    const request = {
      target,
      incarnation: 1,
      action: "reboot" as const,
      reason: publicText`test`,
      origin: "t@a",
      ...overrides,
    };
    return this.step({ kind: "request", request });
  }

  agentTimesOut(): this {
    const result = { kind: "timed-out" as const, rc: 1, output: "", exitReason: "killed", execMs: 60_000 };
    return this.step({ kind: "agent-finished", correlationId: this.correlationIds.at(-1) ?? 0, result });
  }

  schedule(...targets: string[]): this {
    return this.step({ kind: "scheduled", targets });
  }

  progress(target: string): string {
    return this.records.findLast((record) => record.target === target)?.progress ?? "";
  }

  agentExits(rc: number, output = ""): this {
    const result = { kind: "exited" as const, rc, output, exitReason: rc === 0 ? "" : "device error", execMs: 1 };
    return this.step({ kind: "agent-finished", correlationId: this.correlationIds.at(-1) ?? 0, result });
  }

  loseMember(member: string): this {
    this.members = this.members.filter((node) => node !== member);
    return this.step({ kind: "changed" });
  }

  /** The node rejoins, so the next transition no longer fences it. */
  rejoin(node: string): this {
    this.members = [...this.members, node];
    return this.step({ kind: "changed" }).step({ kind: "scheduled", targets: [] });
  }

  at(now: number): this {
    this.now = now;
    return this.step({ kind: "time" });
  }
}
