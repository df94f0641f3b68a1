/** Runs the actions of built-in agents, with the timeout and the result of a program. */

import { setTimeout as delay } from "node:timers/promises";
import type { AgentName } from "../../core/cib/configuration.js";
import type { LoadState } from "../../core/cib/files/unloaded-files.js";
import type { Millis } from "../../core/model/duration.js";
import { errorSummary } from "../../core/model/invariant.js";
import { type ExitCode, OcfRc } from "../../core/model/ocf.js";
import { describeNotRun, type Shortage } from "../../core/model/shortage.js";
import { timerDelay } from "../../core/model/timer-delay.js";
import type { ProxyInputs } from "../../core/protocol/file-tasks.js";
import type { FailureDetails } from "../../core/protocol/host-io.js";
import type { Traffic } from "../../core/protocol/traffic.js";
import { OWN_PROVIDER } from "../agent-files.js";
import { shortageOf } from "../shortage.js";
import {
  AgentCall,
  AgentFailure,
  type AgentHost,
  type BuiltInAgent,
  type Environment,
  isShortage,
  notConfigured,
} from "./agent.js";
import { CHECK_AGENT } from "./checks/check-agent.js";
import { actionsOf } from "./description.js";
import { builtInDescription } from "./descriptions.js";
import { NOTIFY_AGENT } from "./notify/notify-agent.js";
import { PROCESS_AGENT } from "./process/process-agent.js";
import { PROVIDER_VIP_AGENT } from "./provider-vip/provider-vip-agent.js";
import { ROUTE_AGENT } from "./route/route-agent.js";
import { ROUTED_VIP_AGENT } from "./routed-vip/routed-vip-agent.js";
import { Haproxy } from "./servers/haproxy/haproxy.js";
import { HTTPD } from "./servers/httpd/httpd.js";
import { Lvs } from "./servers/lvs/lvs.js";
import { NGINX } from "./servers/nginx/nginx.js";
import { ServerAgent } from "./servers/server-agent.js";
import { VipAgent } from "./vip/vip-agent.js";

const AGENTS = new Map<string, () => BuiltInAgent>([
  ["check", () => CHECK_AGENT],
  ["ping", () => CHECK_AGENT],
  ["notify", () => NOTIFY_AGENT],
  ["process", () => PROCESS_AGENT],
  ["provider-vip", () => PROVIDER_VIP_AGENT],
  ["route", () => ROUTE_AGENT],
  ["routed-vip", () => ROUTED_VIP_AGENT],
  ["vip", () => new VipAgent()],
  ["haproxy", () => new ServerAgent(new Haproxy())],
  ["lvs", () => new ServerAgent(new Lvs())],
  ["nginx", () => new ServerAgent(NGINX)],
  ["httpd", () => new ServerAgent(HTTPD)],
]);

/** These wait for a shortage to pass. A failed stop would get the node fenced. */
const REPEATABLE_ACTIONS = ["monitor", "stop"];
/** These change nothing, so one that a shortage has interrupted counts as not run. */
const READ_ONLY_ACTIONS = ["monitor", "ready", "validate-all"];
/** The daemon repeats a monitor by itself, and must learn of a shortage that lasts. */
const MONITOR_ATTEMPTS_IN_DAEMON = 3;
const LIST_INPUTS_MS: Millis = 10_000;
const RETRY_MS: Millis = 200;

export interface BuiltInRun {
  readonly type: string;
  readonly action: string;
  readonly environment: Environment;
  readonly timeoutMs: Millis;
  readonly host?: AgentHost;
}

export type BuiltInResult = { readonly stdout: ""; readonly stderr: string } & (
  | { readonly kind: "exited"; readonly rc: ExitCode; readonly details?: FailureDetails }
  | { readonly kind: "timed-out" }
  | { readonly kind: "not-run"; readonly code: string; readonly reason: string; readonly shortage: Shortage }
);

export function isBuiltIn({ class: agentClass, provider, type }: AgentName): boolean {
  return agentClass === "ocf" && provider === OWN_PROVIDER && AGENTS.has(type);
}

export class BuiltInAgents {
  private readonly instances = new Map<string, BuiltInAgent>();

  /**
   * Runs an action of a built-in agent, and returns its result. Never rejects. An action that has timed out has also
   * ended, so the next one cannot overlap with it.
   */
  async run({ type, action, environment, timeoutMs, host }: BuiltInRun): Promise<BuiltInResult> {
    const timeout = new AbortController();
    // Deferred, so that a process that was paused first sees what has finished in the meantime.
    using _timer = setTimeout(() => setImmediate(() => timeout.abort()), timerDelay(timeoutMs));
    const call = new AgentCall(type, action, environment, timeout.signal, host, performance.now() + timeoutMs);
    try {
      await this.runWithRetries(call);
      return { kind: "exited", rc: OcfRc.ok, stdout: "", stderr: call.stderr };
    } catch (error) {
      if (timeout.signal.aborted) return { kind: "timed-out", stdout: "", stderr: call.stderr };
      const shortage = call.isInDaemon && READ_ONLY_ACTIONS.includes(action) ? shortageOf(error) : undefined;
      if (shortage)
        return { kind: "not-run", code: "", reason: describeNotRun(shortage), shortage, stdout: "", stderr: "" };
      const rc = exitCodeOf(call, error);
      const details = error instanceof AgentFailure ? error.details : {};
      return { kind: "exited", rc, details, stdout: "", stderr: call.stderr };
    }
  }

  /** Returns the files that a proxy reads. Like a readiness test, this does not delay its operations. */
  async listInputs(type: string, environment: Environment): Promise<ProxyInputs> {
    const signal = AbortSignal.timeout(LIST_INPUTS_MS);
    const call = new AgentCall(type, "ready", environment, signal, undefined, performance.now() + LIST_INPUTS_MS);
    const inputs = await this.instanceOf(call).listInputs?.(call);
    if (!inputs) throw new Error(`the agent ${type} cannot list its files`);
    return inputs;
  }

  /** Returns which of its files a resource has loaded, or undefined if its agent cannot tell. Rejects on timeout. */
  async readLoadState({ type, environment, timeoutMs }: Omit<BuiltInRun, "action">): Promise<LoadState | undefined> {
    const signal = AbortSignal.timeout(timerDelay(timeoutMs));
    const call = new AgentCall(type, "ready", environment, signal, undefined, performance.now() + timeoutMs);
    return this.instanceOf(call).readLoadState?.(call);
  }

  /** Returns the traffic statistics of a resource, or undefined unless it is an HAProxy that has been monitored. */
  readTraffic(instance: string, since: number): Traffic | undefined {
    return this.instances.get(`haproxy ${instance}`)?.readTraffic?.(since);
  }

  /** Returns whether the resource may be in the middle of a restart. See `BuiltInAgent.mayBeRestarting`. */
  async mayBeRestarting(instance: string): Promise<boolean> {
    for (const type of AGENTS.keys())
      if (await this.instances.get(`${type} ${instance}`)?.mayBeRestarting?.()) return true;
    return false;
  }

  close(): void {
    for (const agent of this.instances.values()) agent.close?.();
    this.instances.clear();
  }

  private async runWithRetries(call: AgentCall): Promise<void> {
    const description = builtInDescription({ class: "ocf", provider: OWN_PROVIDER, type: call.type });
    if (description && !actionsOf(description).some(({ name }) => name === call.action))
      throw new AgentFailure(OcfRc.unimplemented);
    if (call.instance.includes("/"))
      throw notConfigured(
        `OCF_RESOURCE_INSTANCE: '${call.instance}' must not contain '/': it becomes part of a file name`,
      );
    const attempts = call.isInDaemon && call.action === "monitor" ? MONITOR_ATTEMPTS_IN_DAEMON : Infinity;
    for (let attempt = 1; ; attempt++) {
      try {
        return await this.instanceOf(call).run(call);
      } catch (error) {
        if (!isShortage(error) || !REPEATABLE_ACTIONS.includes(call.action) || attempt === attempts) throw error;
        call.setExitReason(errorSummary(error));
        await delay(RETRY_MS, undefined, { signal: call.signal });
        call.stderr = "";
      }
    }
  }

  private instanceOf({ type, instance }: AgentCall): BuiltInAgent {
    const key = `${type} ${instance}`;
    const agent = this.instances.get(key) ?? AGENTS.get(type)?.();
    if (!agent) throw new AgentFailure(OcfRc.notInstalled, `there is no built-in agent ${type}`);
    this.instances.set(key, agent);
    return agent;
  }
}

function exitCodeOf(call: AgentCall, error: unknown): ExitCode {
  const { rc, message } =
    error instanceof AgentFailure
      ? error
      : { rc: OcfRc.error, message: `${call.action} failed: ${errorSummary(error)}` };
  // A resource with invalid parameters cannot have started, and a failed stop would get the node fenced for a typo.
  if (rc === OcfRc.notConfigured && call.action === "stop") {
    call.log(`nothing to stop: ${message}`);
    return OcfRc.ok;
  }
  if (message) call.setExitReason(message);
  return rc;
}
