/**
 * The agents `check` and `ping`. Within quorated they only record whether the resource is started, because the executor
 * repeats the attempts (daemon/executor/health-checks.ts). For any other caller, each action makes one attempt.
 */
import { join } from "node:path";
import type { Values } from "../../../core/cib/configuration.js";
import { applyAttempt, type CheckAttempt, type CheckProgress } from "../../../core/cib/health/check-results.js";
import {
  type CheckSettings,
  type CheckTarget,
  checkedPort,
  exposesPassword,
  parseCheck,
} from "../../../core/cib/health/check-settings.js";
import { userAdvice } from "../../../core/cib/health/check-users.js";
import { pathsOfCheck } from "../../../core/cib/privileged-paths.js";
import { parseDuration } from "../../../core/model/duration.js";
import { unlessThrown } from "../../../core/model/invariant.js";
import { primitiveId, type ResourceId } from "../../../core/model/names.js";
import { OcfRc } from "../../../core/model/ocf.js";
import {
  type AgentCall,
  AgentFailure,
  type BuiltInAgent,
  failure,
  notConfigured,
  readIfPresent,
  replaceRunFile,
} from "../agent.js";
import { runProgram } from "../programs.js";
import { refuseExposedPaths } from "../proposed-paths.js";
import { type Checker, type CheckerContext, runAttempt } from "./checker.js";
import { CHECK_DESCRIPTION, PING_DESCRIPTION } from "./description.js";
import { trustOfCall } from "./listener-trust.js";
import { commandChecker, interfaceChecker, ProcessChecker, UnitChecker } from "./local-checkers.js";
import { dnsChecker, httpChecker, pingChecker, tcpChecker } from "./network-checkers.js";

export function createChecker(target: CheckTarget, context: CheckerContext): Checker {
  switch (target.kind) {
    case "http":
      return httpChecker(target, context);
    case "tcp":
      return tcpChecker(target, context);
    case "dns":
      return dnsChecker(target, context);
    case "ping":
      return pingChecker(target, context);
    case "systemd":
      return new UnitChecker(target, context);
    case "process":
      return new ProcessChecker(target, context);
    case "interface":
      return interfaceChecker(target, context);
    case "command":
      return commandChecker(target, context);
  }
}

export function progressFile(stateDirectory: string, resource: ResourceId): string {
  return join(stateDirectory, `check-${resource}.answers`);
}

/** Saves the progress of a check. The agent `notify` reads the first line: `VALUE STREAK ATTRIBUTE`. */
export function writeProgress(file: string, progress: CheckProgress): void {
  const { value = "-", name = "-" } = progress.result?.attribute ?? {};
  replaceRunFile(file, `${value} ${progress.streak?.count ?? 0} ${name}\n${JSON.stringify(progress)}\n`);
}

/** Returns the saved progress of a check, or undefined if the file is missing or damaged. */
export function readProgress(file: string): CheckProgress | undefined {
  return unlessThrown(() => JSON.parse(readIfPresent(file).split("\n")[1] ?? ""));
}

export const CHECK_AGENT: BuiltInAgent = {
  async run(call) {
    if (call.action === "stop") return stop(call);
    if (call.action === "monitor" && call.loadState("started") === undefined) throw new AgentFailure(OcfRc.notRunning);
    const settings = readSettings(call);
    if (call.action === "validate-all") return call.proposal.isStrict ? tryProposal(call, settings) : undefined;
    if (call.action === "start") {
      call.makeStateDirectory();
      call.saveState("started", settings.attribute?.name ?? "");
    }
    if (!call.awaitCheckResult) await attemptOnce(call, settings);
    else if (call.action === "start") await call.awaitCheckResult();
  },
};

function readSettings(call: AgentCall): CheckSettings {
  const [owner, { parameters }] =
    call.type === "ping" ? (["ping", PING_DESCRIPTION] as const) : (["check", CHECK_DESCRIPTION] as const);
  const params = Object.fromEntries(parameters.map(({ name }) => [name, call.parameter(name)]));
  const parsed = parseCheck(owner, primitiveId(call.instance), params);
  if (parsed.ok) return parsed.settings;
  throw notConfigured(`parameter ${parsed.parameter} ${parsed.problem}`);
}

async function stop(call: AgentCall): Promise<void> {
  const attribute = call.loadState("started");
  if (attribute && !call.awaitCheckResult) {
    await updateAttribute(call, attribute, "--delete");
    call.clearState("answers");
  }
  call.clearState("started");
}

/**
 * Runs a proposed check once, and throws an AgentFailure unless it passes. A failed attempt is only a warning, because
 * the check may pass on other nodes.
 */
async function tryProposal(call: AgentCall, settings: CheckSettings): Promise<void> {
  const { target } = settings;
  const owner = call.proposal.isCheckOfResource ? "resource" : "check";
  const params: Values = target.kind === "command" ? { command: target.command, user: target.user ?? "" } : {};
  await refuseExposedPaths(pathsOfCheck({ id: primitiveId(call.instance), owner, params }));
  const { hasPassed, reason, output } = await runChecker(call, settings);
  if (hasPassed) return;
  const problem = [`${call.instance} (${target.kind}) fails`, reason, output].filter(Boolean).join(": ");
  const advice = userAdvice({ owner, params });
  throw new AgentFailure(OcfRc.degraded, advice ? `${problem}; ${advice}` : problem);
}

function runChecker(call: AgentCall, { target, timeoutMs }: CheckSettings): Promise<CheckAttempt> {
  const port = checkedPort(target);
  // The resource of a proposed check has not started, so the current listener may be another program.
  const occasion = call.proposal.isCheckOfResource ? "later" : "set-up";
  const isTrial = call.action === "validate-all";
  const trust = port && trustOfCall(call, port, { occasion, hasPassword: exposesPassword(target), isTrial });
  const checker = createChecker(target, { timeoutMs, environment: call.environment, trust, changed: () => undefined });
  // Events and sockets of a checker do not keep the process alive, but the timer of the attempt does.
  return runAttempt(checker, timeoutMs, []).finally(() => checker.close?.());
}

async function attemptOnce(call: AgentCall, settings: CheckSettings): Promise<void> {
  const file = call.stateFile("answers");
  const at = Date.now();
  const attempt = await runChecker(call, settings);
  const isStart = call.action === "start";
  const progress = applyAttempt((!isStart && readProgress(file)) || { startedAt: at }, attempt, at, settings);
  writeProgress(file, progress);
  const { name = "", value = 0 } = progress.result?.attribute ?? {};
  const delayMs = call.type === "ping" && !isStart ? parseDuration(call.parameter("dampen") || "5") : 0;
  await updateAttribute(call, name, "--update-both", String(value), "--delay", `${delayMs ?? 0}ms`);
  if (attempt.hasPassed) return;
  const problem = [attempt.reason, attempt.output].filter(Boolean).join(": ");
  call.log(problem);
  if (isStart) return;
  if (settings.failsMonitor)
    throw failure(`${name}=${value} is below failure_score=${call.parameter("failure_score")}: ${problem}`);
  if (attempt.isMisconfigured) throw new AgentFailure(OcfRc.degraded, problem);
}

/** Changes a transient node attribute. Does nothing outside a cluster. */
async function updateAttribute(call: AgentCall, name: string, ...change: readonly string[]): Promise<void> {
  if (!call.isInCluster) return;
  const { rc } = await runProgram(call, ["attrd_updater", "--name", name, ...change]);
  if (rc !== 0) call.log(`cannot change the node attribute ${name}`);
}
