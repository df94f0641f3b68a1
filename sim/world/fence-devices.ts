/**
 * Simulated fence devices, reachable from every node.
 *
 * A device cuts the target's power after a delay, and then the agent reports success. If the machine that runs the
 * agent loses power first, the target is not fenced. The exception is a `late` device, which acts long after its agent
 * has timed out.
 */

import type { FenceAgentProfile, FenceAgentReport } from "../../src/core/cib/health/fence-agents.js";
import type { Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../src/core/resources/fencing/agent-call.js";
import type { EventQueue } from "../event-queue.js";

export interface DeviceBehaviour {
  takesMs: Millis;
  /**
   * - `works`: fences the target and reports success
   * - `fails`: reports failure after `takesMs`, without fencing
   * - `hangs`: never answers and never fences
   * - `lies`: reports success without fencing
   * - `late`: times out, and fences `lateMs` after the request
   */
  mode: "works" | "fails" | "hangs" | "lies" | "late";
  lateMs: Millis;
}

export interface PowerControl {
  readonly nodes: readonly NodeName[];
  powered(node: NodeName): boolean;
  cutPower(node: NodeName, action: "reboot" | "off", device: string): void;
  /** Records that the device reported success although the node is still running. */
  reportFalsely(node: NodeName, device: string): void;
  switchOn(node: NodeName): void;
}

type AgentOutcome = Pick<FenceAgentResult, "kind" | "rc" | "output" | "exitReason">;

/** `fence_sim` has no metadata. These have that of a hypervisor's agent and of a storage agent. */
const PROFILES: ReadonlyMap<string, FenceAgentProfile> = new Map([
  ["fence_sim_vm", profileWith({ actions: ["on", "off", "reboot", "status", "list", "monitor"] })],
  ["fence_sim_disk", profileWith({ actions: ["on", "off", "status", "monitor"], onTarget: ["on"], unfences: true })],
]);

function profileWith(fields: Partial<FenceAgentProfile>): FenceAgentProfile {
  const parameters = { parameters: ["plug", "port"], replacements: { port: "plug" } };
  return { ...parameters, actions: [], onTarget: [], unfences: false, ...fields };
}

export function describeAgents(agents: readonly string[]): readonly FenceAgentReport[] {
  return [...PROFILES].flatMap(([agent, profile]) => (agents.includes(agent) ? { agent, profile } : []));
}

const DEFAULT_TAKES_MS = 1000;
/** The duration of a query (`list`, `status`, `monitor`), independent of `takesMs`. */
const QUERY_MS = 100;

export class FenceDevices {
  readonly #behaviours = new Map<string, DeviceBehaviour>();
  #pendingLate = 0;

  constructor(
    private readonly queue: EventQueue,
    private readonly power: PowerControl,
  ) {}

  /** Returns whether a late fencing action is still pending. */
  get busy(): boolean {
    return this.#pendingLate > 0;
  }

  behaviour(device: string): DeviceBehaviour {
    let behaviour = this.#behaviours.get(device);
    if (!behaviour) {
      behaviour = { takesMs: DEFAULT_TAKES_MS, mode: "works", lateMs: 0 };
      this.#behaviours.set(device, behaviour);
    }
    return behaviour;
  }

  heal(): void {
    this.#behaviours.clear();
  }

  /** Calls `done` with the agent's result, or with undefined if the agent's machine has lost power. */
  run(spec: FenceAgentSpec, isAgentAlive: () => boolean, done: (result: FenceAgentResult | undefined) => void): void {
    const { takesMs, mode, lateMs } = this.behaviour(spec.device);
    const target = fenceTarget(spec);
    const cutsPower = spec.action === "reboot" || spec.action === "off";
    const late = mode === "late" && cutsPower;
    if (late) this.#fenceLater(lateMs, spec, target);
    const neverAnswers = mode === "hangs" || late;
    const workMs = cutsPower || spec.action === "on" ? takesMs : QUERY_MS;
    const timesOut = neverAnswers || workMs > spec.timeoutMs;
    const execMs = timesOut ? spec.timeoutMs : workMs;
    this.queue.after(execMs, () => {
      if (!isAgentAlive()) return done(undefined);
      const outcome = timesOut ? TIMED_OUT : mode === "fails" ? FAILED : this.#perform(spec, target);
      done({ ...outcome, execMs });
    });
  }

  #fenceLater(delay: Millis, spec: FenceAgentSpec, target: NodeName | undefined): void {
    this.#pendingLate++;
    this.queue.after(delay, () => {
      this.#pendingLate--;
      this.#perform(spec, target);
    });
  }

  #perform({ action, agent, device }: FenceAgentSpec, target: NodeName | undefined): AgentOutcome {
    if (PROFILES.get(agent)?.actions.includes(action) === false)
      return { ...FAILED, exitReason: `unknown action ${action}` };
    if (action === "list") return { ...SUCCEEDED, output: this.power.nodes.map((node) => `${node},`).join("\n") };
    if (action === "monitor") return SUCCEEDED;
    if (target === undefined || !this.power.nodes.includes(target)) {
      return { ...FAILED, exitReason: `no such plug: ${target ?? "(none given)"}` };
    }
    switch (action) {
      case "reboot":
      case "off":
        if (this.behaviour(device).mode === "lies") this.power.reportFalsely(target, device);
        else this.power.cutPower(target, action, device);
        return SUCCEEDED;
      case "on":
        this.power.switchOn(target);
        return SUCCEEDED;
      case "status":
        return { ...SUCCEEDED, rc: this.power.powered(target) ? 0 : 2 };
      default:
        return { ...FAILED, exitReason: `unknown action ${action}` };
    }
  }
}

/** Returns the node to fence, if any. Fence agents receive it as `plug`, or as `port` in older agents. */
export function fenceTarget({ params }: FenceAgentSpec): NodeName | undefined {
  return params.plug ?? params.port;
}

const SUCCEEDED: AgentOutcome = { kind: "exited", rc: 0, output: "", exitReason: "" };
const FAILED: AgentOutcome = { kind: "exited", rc: 1, output: "", exitReason: "simulated: the device refuses" };
const TIMED_OUT: AgentOutcome = { kind: "timed-out", rc: 1, output: "", exitReason: "simulated: no answer in time" };
