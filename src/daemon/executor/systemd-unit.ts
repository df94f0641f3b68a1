/**
 * Controls systemd units as resources (Pacemaker Explained, "Systemd").
 *
 * The result depends on the unit's ActiveState, not on the job result: `active` is running, `inactive` and `failed` are
 * stopped, and transitional states are awaited (time-limit.ts). A missing, inactive unit is "not installed" (5), but
 * stopping it succeeds. A start job that times out keeps running until the cluster's stop replaces it.
 *
 * A resource includes the parts and triggers of its unit (agents/systemd/unit-parts.ts). It is stopped only if they all are.
 *
 * D-Bus and systemd can both be restarted, so an operation is retried for a while if the connection fails. Every step
 * must therefore be idempotent.
 */

import { setTimeout as delay } from "node:timers/promises";
import { type AgentResult, syntheticResult } from "../../agents/agent-process.js";
import { findPidFileWriter } from "../../agents/builtin/processes.js";
import { findBusActivation } from "../../agents/systemd/bus-activation.js";
import { describeOverridden, describeUpheld, monitoredServices } from "../../agents/systemd/read-back.js";
import { withReconnect } from "../../agents/systemd/reconnect.js";
import { ServiceStop } from "../../agents/systemd/service-stop.js";
import { BusFailure, withDeadline } from "../../agents/systemd/systemd-bus.js";
import { TimeLimit } from "../../agents/systemd/time-limit.js";
import { addDropIn, hasDropIn, NO_RESTART, removeDropIns, SHUTDOWN_ORDER } from "../../agents/systemd/unit-drop-in.js";
import {
  findActivePart,
  findBootUnit,
  findLeftRunning,
  findOutlastingDaemon,
  findRequired,
  findSeparateDependency,
  findSparingUnits,
  findUpholder,
  listUnits,
  whyUnstoppable,
} from "../../agents/systemd/unit-hazards.js";
import { isSystemdRunning, unitName } from "../../agents/systemd/unit-name.js";
import { startEnabledTriggers, type Unit, UnitGraph, type UnitParts } from "../../agents/systemd/unit-parts.js";
import { isDown, type JobOutcome, SystemdUnits, type UnitState } from "../../agents/systemd/units.js";
import type { Values } from "../../core/cib/configuration.js";
import { isProbe } from "../../core/cib/operations/operation-result.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import { readProposal } from "../../core/cib/operations/proposal.js";
import { describeTimeouts, longestTimeouts } from "../../core/cib/operations/unit-timeouts.js";
import { errorSummary } from "../../core/model/invariant.js";
import { OcfRc } from "../../core/model/ocf.js";
import { getOwn } from "../../core/model/records.js";
import { shellLine, shellQuote } from "../../core/model/shell.js";
import { processStartTime } from "../../linux/process-start-time.js";
import type { StartGuards } from "./start-guards.js";

const REREAD_INTERVAL_MS = 20;
/** How long systemd may take to notice a process exit that the kernel has already reported to us. */
const EXIT_NOTICE_MS = 2000;
const RUNNING: readonly string[] = ["active", "reloading", "refreshing"];

export interface UnitResult {
  readonly result: AgentResult;
  /** The main processes of a running unit and its essential parts, to be watched. */
  readonly pids: readonly number[];
  /** A monitor has found that somebody else has restarted the unit. */
  readonly wasRestarted?: boolean;
}

type UnitAction = (unit: string, limit: TimeLimit, params: Values) => Promise<UnitResult>;

export class SystemdExecutor {
  readonly units = new SystemdUnits();
  /** The latest `activatedAt` among each unit and its essential parts when it was last started or monitored. */
  private readonly activations = new Map<string, number>();
  /** The units for which the cluster has asked for all its settings, so that the readiness test can expect them. */
  private readonly configured = new Set<string>();
  private readonly actions: Readonly<Record<string, UnitAction>> = {
    start: (unit, limit, params) => this.start(unit, limit, params),
    stop: (unit, limit, params) => this.stop(unit, limit, params),
    monitor: (unit, limit, params) => this.monitor(unit, limit, params, params.CRM_meta_is_managed !== "false"),
    probe: (unit, limit, params) => this.probe(unit, limit, params),
    reload: (unit, limit, params) => this.reload(unit, limit, params),
    ready: (unit, limit, params) => this.ready(unit, limit.deadline, params),
  };

  constructor(private readonly guards?: StartGuards) {}

  /** Calls `onExtended` whenever systemd is seen to be working on the unit. Never rejects. */
  async run(spec: OperationSpec, onExtended?: () => void): Promise<UnitResult> {
    const { agent, operation, timeoutMs, params } = spec;
    const unit = unitName(agent.type);
    if (unit === undefined) return notRun("EINVAL", `${JSON.stringify(agent.type)} is not a valid unit name`);
    const action = getOwn(this.actions, isProbe(spec) ? "probe" : operation);
    if (action === undefined) return exited(OcfRc.unimplemented, `systemd units do not support ${operation}`);
    if (!isSystemdRunning()) return missingUnitResult(operation, "systemd is not running on this machine");
    const limit = new TimeLimit({ timeoutMs, params }, onExtended);
    const own = operation === "start" || isProbe(spec) ? [unit] : [];
    await this.awaitGuards([...own, ...separateUnits(params)], timeoutMs / 2);
    try {
      return await withReconnect(() => action(unit, limit, params), limit);
    } catch (error) {
      return errorResult(unit, error, timeoutMs);
    }
  }

  close(): void {
    this.units.close();
  }

  /**
   * Waits for a change of the units' guards. "Not running" stays true only behind a guard, and an outdated one can refuse a
   * start. A slow disk must not fail the operation, so the wait ends silently.
   */
  private async awaitGuards(units: readonly string[], timeoutMs: number): Promise<void> {
    const { guards } = this;
    if (guards && units.some((unit) => guards.isOutdated(unit)))
      await withDeadline(guards.settled, performance.now() + timeoutMs).catch(() => undefined);
  }

  /** Returns why the service must not start without a resource that may run on another node, and the remedy. */
  private async describeSeparate(graph: UnitGraph, service: UnitParts, params: Values): Promise<string | undefined> {
    const names = separateUnits(params);
    const isConfined = (unit: Unit): boolean => this.guards?.confines(unit, names) === true;
    const found = await findSeparateDependency(graph, service, names, isConfined);
    if (!found) return undefined;
    const { name } = found.unit;
    const started = found.sideEffect ? `${found.sideEffect.name} for ${name}` : name;
    return `${service.main.name} would start ${started}, which the cluster may run on another node: put both into one group, with ${name} first, or remove that dependency`;
  }

  /** Returns why a guard is missing, or would make the start of the service fail, and the remedy. */
  private async describeGuards(graph: UnitGraph, service: UnitParts, params: Values): Promise<string | undefined> {
    if (!this.guards) return undefined;
    const { name } = service.main;
    const { installed } = this.guards;
    const separate = separateUnits(params);
    const earlier = parseUnits(params.CRM_meta_earlier_units).filter((unit) => !separate.includes(unit));
    const absent = new Set(otherUnits(params).filter((unit) => unit !== name && !earlier.includes(unit)));
    const refused = [...installed].flatMap(([unit, owners]) =>
      owners.every((owner) => absent.has(owner)) ? unit : [],
    );
    const required = await findRequired(graph, service, refused);
    if (!required) return this.guards.problemOf(name);
    return `${name} requires ${required}, which the cluster may not have started on its node: put both resources into one group, with ${name} last, or remove that dependency`;
  }

  /** Returns the result of the unit's readiness test. */
  private async ready(unit: string, deadline: number, params: Values): Promise<UnitResult> {
    const proposedUnits = parseUnits(readProposal((name) => params[name]).otherUnits.join(" "));
    const graph = new UnitGraph(this.units, [...otherUnits(params), ...proposedUnits], deadline);
    const wasConfigured = this.configured.has(unit);
    const service = await graph.findParts(unit);
    // A start or a stop may run beside this test.
    const isConfigured = wasConfigured && this.configured.has(unit) && RUNNING.includes(service.main.state.active);
    const leftover = params.CRM_meta_exclusive === "true" ? await describeLeftover(graph, service) : undefined;
    const problem = await this.findProblem(graph, service, params);
    const overridden = isConfigured ? describeOverridden(service) : undefined;
    const warning = leftover ?? overridden ?? (await describeUpheld(graph, service));
    if (!warning) return problem ?? exited(OcfRc.ok, await describeService(graph, service, params));
    const { result } = problem ?? exited(OcfRc.degraded, warning);
    // The protection depends on the leftover, so another problem must not hide it.
    return { result: leftover && result.kind === "exited" ? { ...result, details: { leftover } } : result, pids: [] };
  }

  /**
   * Returns the most urgent problem, if any. A unit that runs or is enabled outside the cluster causes a warning on a
   * standby, and an error if it is proposed.
   */
  private async findProblem(graph: UnitGraph, service: UnitParts, params: Values): Promise<UnitResult | undefined> {
    const { isStrict: isProposed, replaces } = readProposal((name) => params[name]);
    const objection = isProposed ? OcfRc.error : OcfRc.degraded;
    const unit = service.main.name;
    const { load, active } = service.main.state;
    if (load === "not-found")
      return missingUnitResult(
        "ready",
        `unit ${unit} not found${isProposed ? ": install it, or correct its name" : ""}`,
      );
    if (load === "masked")
      return exited(OcfRc.notInstalled, `${unit} is masked: run 'systemctl unmask ${shellQuote(unit)}'`);
    if (load !== "loaded")
      return exited(OcfRc.error, `${unit} cannot be loaded (${load}): see 'systemctl status ${shellQuote(unit)}'`);
    const refusal = (await whyUnstoppable(graph, service)) ?? describeStrayProcess(service);
    if (refusal) return exited(OcfRc.error, refusal);
    // The start would fail, so no warning below may hide this from the forecast.
    const separate = await this.describeSeparate(graph, service, params);
    if (separate && !isProposed) return exited(OcfRc.error, separate);
    const activator = await describeActivator(graph, service);
    if (activator) return exited(objection, activator);
    const bootUnit = await findBootUnit(graph, service);
    const running = RUNNING.includes(active) ? service.main : findActivePart(graph, service);
    if (running && (isProposed || params.CRM_meta_standby === "true")) {
      if (await isRunBy(graph, running, replaces))
        return exited(
          objection,
          `${running.name} is running as a part of the service that this one replaces: stop that with 'crm resource stop', make the change, and start it again`,
        );
      const verb = running === bootUnit ? ["disable", "--now"] : ["stop"];
      const command = shellLine(["systemctl", ...verb, running.name]);
      return exited(objection, `${running.name} is running outside the cluster's control: run '${command}'`);
    }
    if (bootUnit)
      return exited(objection, describeBootUnit(bootUnit, service, this.guards?.installed.has(unit) === true));
    // A proposal only gets a warning, because it may add the group that the present configuration lacks.
    if (separate) return exited(OcfRc.degraded, separate);
    const guardProblem = await this.describeGuards(graph, service, params);
    return guardProblem ? exited(OcfRc.degraded, guardProblem) : undefined;
  }

  private graph(params: Values, deadline: number): UnitGraph {
    return new UnitGraph(this.units, otherUnits(params), deadline);
  }

  /**
   * Returns the result of a monitor. After "not running", the cluster may start the unit elsewhere without a stop here, so
   * that result must come from a time without a permit.
   */
  private async probe(unit: string, limit: TimeLimit, params: Values): Promise<UnitResult> {
    const isStopped = ({ result }: UnitResult) => result.kind === "exited" && result.rc === OcfRc.notRunning;
    const first = await this.monitor(unit, limit, params);
    if (!isStopped(first) || !this.guards?.suspendPermit(unit)) return first;
    const second = await this.monitor(unit, limit, params);
    if (!isStopped(second)) this.guards.restorePermit(unit);
    return second;
  }

  /** With `recovers`, the cluster will act on a failure, so systemd must no longer restart the unit. */
  private async monitor(unit: string, limit: TimeLimit, params: Values, recovers = false): Promise<UnitResult> {
    const { state, finished, pids } = await this.readState(unit, limit);
    if (!finished) return stillPending(unit, state);
    const isRunning = RUNNING.includes(state.active);
    if (!isRunning && state.load === "not-found") return missingUnitResult("monitor", `unit ${unit} not found`);
    const graph = this.graph(params, limit.deadline);
    const service = await graph.findParts(unit);
    if (isRunning) {
      await this.adoptUnits(service, recovers, limit.deadline);
      return this.checkParts("monitor", service, { state, pids }, limit);
    }
    if (!isDown(state)) return exited(OcfRc.error, `${unit} is ${state.active}`);
    const reason = await this.describe(unit, state, limit.deadline);
    const part = findActivePart(graph, service);
    // After "not running", the cluster would start the service elsewhere without a stop here.
    if (part) return exited(OcfRc.error, `${reason}, but ${part.name} is ${part.state.active}`);
    return exited(OcfRc.notRunning, state.active === "inactive" ? "" : reason);
  }

  /** Returns the result for a service whose main unit runs. An umbrella stays active whatever happens to its parts. */
  private async checkParts(
    operation: "start" | "monitor" | "reload",
    { main, essential }: UnitParts,
    running: Pick<JobOutcome, "state"> & Pick<UnitResult, "pids">,
    limit: TimeLimit,
  ): Promise<UnitResult> {
    const pids = [...running.pids];
    let { activatedAt } = running.state;
    for (const { name } of essential) {
      const { state, finished, pids: partPids } = await this.readState(name, limit);
      if (!finished) return stillPending(name, state);
      if (isDown(state) && !(await this.mayBeDown(state, operation === "start", limit.deadline))) {
        const reason = `${await this.describe(name, state, limit.deadline)}, and is a part of ${main.name}`;
        return exited(OcfRc.error, `${reason}: see 'journalctl -u ${shellQuote(name)}'`);
      }
      pids.push(...partPids);
      activatedAt = Math.max(activatedAt, state.activatedAt);
    }
    const wasRestarted = (this.activations.get(main.name) ?? activatedAt) < activatedAt;
    if (operation !== "reload") this.activations.set(main.name, activatedAt);
    return { ...exited(OcfRc.ok), pids, ...(operation === "monitor" && { wasRestarted }) };
  }

  /** Returns whether a part was skipped by a condition, has been added since the start, or waits for its trigger. */
  private async mayBeDown(state: UnitState, isStart: boolean, deadline: number): Promise<boolean> {
    if (state.active === "failed") return false;
    if (state.conditions === "unmet") return true;
    if (state.conditions === "untested") return !isStart;
    if ((await this.units.service(state, deadline)).result === "exec-condition") return true;
    for (const trigger of state.relations.triggeredBy)
      if (!isDown(await this.units.state(trigger, deadline))) return true;
    return false;
  }

  /** Reads the unit's state and main pid. Reads again if that process has exited, possibly between the two calls. */
  private async readState(unit: string, limit: TimeLimit): Promise<JobOutcome & Pick<UnitResult, "pids">> {
    const rereadDeadline = Math.min(limit.deadline, performance.now() + EXIT_NOTICE_MS);
    let previousPid: number | undefined;
    for (;;) {
      const isLate = performance.now() >= rereadDeadline;
      const outcome = await this.units.settle(unit, limit);
      if (!RUNNING.includes(outcome.state.active)) return { ...outcome, pids: [] };
      const { mainPid } = await this.units.service(outcome.state, limit.deadline);
      if (mainPid > 0 && processStartTime(mainPid) !== undefined) return { ...outcome, pids: [mainPid] };
      // A unit runs without a main process only if it had none both before and after its state was read.
      const isConclusive = mainPid === 0 ? previousPid === 0 : isLate;
      if (isConclusive) return { ...outcome, pids: [] };
      previousPid = mainPid;
      if (mainPid > 0) await delay(REREAD_INTERVAL_MS);
    }
  }

  private async start(unit: string, limit: TimeLimit, params: Values): Promise<UnitResult> {
    const graph = this.graph(params, limit.deadline);
    const service = await graph.findParts(unit);
    if (service.main.state.load === "not-found") return missingUnitResult("start", `unit ${unit} not found`);
    const refusal = (await whyUnstoppable(graph, service)) ?? describeStrayProcess(service);
    if (refusal) return exited(OcfRc.error, refusal);
    // The other unit may run here now, but it can move away.
    const separate = await this.describeSeparate(graph, service, params);
    if (separate) return exited(OcfRc.error, separate);
    const permitError = this.guards?.restorePermit(unit);
    if (permitError && this.guards?.installed.has(unit)) return exited(OcfRc.error, permitError);
    await this.addDropIns(service, limit.deadline);
    this.configured.add(unit);
    if (isDown(service.main.state)) await startEnabledTriggers(this.units, service, limit);
    const outcome = await this.units.start(unit, limit);
    if (!outcome.finished) return stillPending(unit, outcome.state);
    if (RUNNING.includes(outcome.state.active)) return this.runningResult("start", unit, outcome.state, limit, params);
    return exited(
      OcfRc.error,
      `${await this.describe(unit, outcome.state, limit.deadline)} after start${formatJobResult(outcome)}`,
    );
  }

  private async stop(unit: string, limit: TimeLimit, params: Values): Promise<UnitResult> {
    this.configured.delete(unit);
    const result = await new ServiceStop(this.units, otherUnits(params), limit).run(unit);
    switch (result.kind) {
      case "pending":
        return stillPending(result.unit, result.state);
      case "active":
        return exited(OcfRc.error, `${result.unit} is ${result.state.active} after stop`);
      case "survivor":
        return timedOut(`systemd has given up stopping ${result.unit}, but its process ${result.pid} is still running`);
      case "stopped":
        await this.releaseUnits(result.units, limit.deadline);
        return exited(OcfRc.ok);
    }
  }

  /**
   * Reloads the unit, and returns the result. A unit stays active if its reload fails, so only the job's result tells.
   */
  private async reload(unit: string, limit: TimeLimit, params: Values): Promise<UnitResult> {
    const { state: before } = await this.units.settle(unit, limit);
    if (!RUNNING.includes(before.active)) return exited(OcfRc.notRunning, `${unit} is ${before.active}`);
    const outcome = await this.units.reload(unit, limit).catch(explainRefusedReload);
    if (!outcome.finished) return stillPending(unit, outcome.state);
    if (!RUNNING.includes(outcome.state.active))
      return exited(OcfRc.error, `${await this.describe(unit, outcome.state, limit.deadline)} after reload`);
    const running = await this.runningResult("reload", unit, outcome.state, limit, params);
    if (formatJobResult(outcome) === "") return running;
    return {
      ...exited(OcfRc.error, `${unit} failed to reload: see 'journalctl -u ${shellQuote(unit)}'`),
      pids: running.pids,
    };
  }

  /** Adds the drop-ins. The unit can run without them, so a full or read-only /run must not prevent the start. */
  private async addDropIns(service: UnitParts, deadline: number): Promise<void> {
    const { main, parts } = service;
    try {
      for (const { name } of monitoredServices(service)) addDropIn(name, NO_RESTART);
      for (const unit of [main, ...parts]) await this.addShutdownOrder(unit, deadline);
      for (const { name } of [main, ...parts]) await this.units.reloadIfNeeded(name, deadline);
    } catch (error) {
      // The last text is systemd's, which refuses to reload if /run is nearly full.
      if (!/ENOSPC|EROFS|not enough space/i.test(errorSummary(error))) throw error;
    }
  }

  /**
   * Returns whether the drop-in was added. A unit that is ordered after the daemon gets none: systemd would break the
   * resulting cycle by dropping an arbitrary stop job. Nor does a unit that refuses our stop, which would wait for the daemon.
   */
  private async addShutdownOrder({ name: unit, state }: Unit, deadline: number): Promise<boolean> {
    if (state.relations.refusesManualStop) return false;
    if (hasDropIn(unit, SHUTDOWN_ORDER) || (await this.units.isAfterDaemon(state, deadline))) return false;
    return addDropIn(unit, SHUTDOWN_ORDER);
  }

  /**
   * Adds the drop-ins to units that the cluster did not start, or that have lost them to `systemctl revert`. Errors are
   * ignored, because the service itself is healthy.
   */
  private async adoptUnits(service: UnitParts, recovers: boolean, deadline: number): Promise<void> {
    const { main, parts } = service;
    try {
      const changed: string[] = [];
      if (recovers)
        for (const { name } of monitoredServices(service)) if (addDropIn(name, NO_RESTART)) changed.push(name);
      for (const unit of [main, ...parts]) if (await this.addShutdownOrder(unit, deadline)) changed.push(unit.name);
      for (const unit of changed) await this.units.reloadIfNeeded(unit, deadline);
    } catch {
      // The readiness test reports a setting that is not in effect.
    }
    if (recovers) this.configured.add(main.name);
  }

  /** Removes the drop-ins. Errors are ignored, because the stop itself has succeeded. */
  private async releaseUnits(units: readonly string[], deadline: number): Promise<void> {
    try {
      const changed = units.filter((unit) => removeDropIns(unit));
      for (const unit of changed) await this.units.reloadIfNeeded(unit, deadline);
    } catch {
      // A leftover drop-in only keeps systemd from restarting the unit automatically.
    }
  }

  /**
   * Returns the result of a start or reload after checking the unit's parts. It looks them up again, because a
   * `daemon-reload` runs the generators, which may add instances.
   */
  private async runningResult(
    operation: "start" | "reload",
    unit: string,
    state: UnitState,
    limit: TimeLimit,
    params: Values,
  ): Promise<UnitResult> {
    const service = await this.graph(params, limit.deadline).findParts(unit);
    const { mainPid } = service.main.service;
    return this.checkParts(operation, service, { state, pids: mainPid > 0 ? [mainPid] : [] }, limit);
  }

  private async describe(unit: string, state: UnitState, deadline: number): Promise<string> {
    const { result } = await this.units.service(state, deadline);
    return `${unit} is ${state.active}${result && result !== "success" ? ` (${result})` : ""}`;
  }
}

/** Returns the units of the cluster's other resources. See core/node/executor/other-units.ts. */
function otherUnits(params: Values): string[] {
  return parseUnits(params.CRM_meta_other_units);
}

/** Returns those of `otherUnits` that the cluster may run on another node than this resource. */
function separateUnits(params: Values): string[] {
  return parseUnits(params.CRM_meta_separate_units);
}

function parseUnits(types = ""): string[] {
  return types.split(" ").flatMap((type) => unitName(type) ?? []);
}

/** Returns whether the unit of the agent type `type` is running, and `unit` is that unit or one of its parts. */
async function isRunBy(graph: UnitGraph, unit: Unit, type: string | undefined): Promise<boolean> {
  const [name] = parseUnits(type);
  if (name === undefined) return false;
  const { main, parts } = await graph.findParts(name);
  return RUNNING.includes(main.state.active) && [main, ...parts].includes(unit);
}

/**
 * Returns the problem if the pid file of a stopped unit names a process, which someone has then started without systemd.
 * A start would fail, and systemd would delete that file, which is the only evidence.
 */
function describeStrayProcess({ main, parts }: UnitParts): string | undefined {
  for (const { name, state, service } of [main, ...parts]) {
    const pid = service.pidFile && isDown(state) && !state.hasJob ? findPidFileWriter(service.pidFile) : undefined;
    if (pid)
      return `${name} is stopped, but its program runs outside the cluster's control, as process ${pid} in ${service.pidFile}: stop that process`;
  }
  return undefined;
}

/** Returns what a stop of the service would leave running, and the remedy. */
async function describeLeftover(graph: UnitGraph, service: UnitParts): Promise<string | undefined> {
  const [sparing] = findSparingUnits(service);
  if (sparing)
    return `the KillMode of ${sparing.name} lets child processes outlast a stop, so they could run on two nodes: set KillMode=mixed with 'systemctl edit ${shellQuote(sparing.name)}'`;
  const daemon = await findOutlastingDaemon(graph, service);
  if (!daemon) return undefined;
  const { name } = service.main;
  return `${daemon.name} outlasts a stop of ${name}, so it could run on two nodes: add PartOf=${name} to it, or if it may run everywhere, run 'systemctl add-wants multi-user.target ${shellQuote(daemon.name)}'`;
}

/** Returns what can start the service although the cluster has stopped it, and the remedy. */
async function describeActivator(graph: UnitGraph, service: UnitParts): Promise<string | undefined> {
  const { main, parts } = service;
  const upholder = await findUpholder(graph, service);
  if (upholder)
    return `${upholder.name} would start ${main.name} again, so a stop could fail: remove its Upholds=, or run 'systemctl stop ${shellQuote(upholder.name)}'`;
  const file = await findBusActivation([main, ...parts].flatMap(({ state }) => state.relations.names));
  return file && `any user can start ${main.name} through D-Bus, outside the cluster's control: move ${file} away`;
}

function describeBootUnit(unit: Unit, { main, parts }: UnitParts, isGuarded: boolean): string {
  const remedy = `run 'systemctl disable ${shellQuote(unit.name)}'`;
  if (unit === main || parts.includes(unit))
    return `${unit.name} is enabled, so it starts at boot outside the cluster's control: ${remedy}`;
  // systemd starts the dependencies of a unit before it tests the guard.
  const started = isGuarded ? `the dependencies of ${main.name}` : main.name;
  return `${unit.name} is enabled, and starts ${started} outside the cluster's control: ${remedy}, or remove that dependency`;
}

/** Returns a clause for the plan of a change. */
async function describeService(graph: UnitGraph, service: UnitParts, params: Values): Promise<string> {
  const { main, parts, followers } = service;
  const others = [...parts, ...followers];
  const subject = others.length > 0 ? `${main.name} (with ${listUnits(others)})` : main.name;
  const timeouts = longestTimeouts([main, ...others].flatMap((unit) => unit.service.timeouts ?? []));
  const limits = describeTimeouts(subject, timeouts, params);
  const left = await findLeftRunning(graph, service, main);
  const sparing = findSparingUnits(service);
  const clauses = [limits];
  if (left.length > 0) clauses.push(`its stop leaves ${listUnits(left)} running`);
  if (sparing.length > 0) clauses.push(`the KillMode of ${listUnits(sparing)} lets child processes outlast a stop`);
  return clauses.join("; ");
}

/** Throws the error, or advice in its place if the unit does not support a reload. */
function explainRefusedReload(error: unknown): never {
  if (!(error instanceof BusFailure) || error.errorName !== "org.freedesktop.systemd1.JobTypeNotApplicable")
    throw error;
  throw new Error(
    "the unit has no ExecReload=; add one, or use 'crm resource restart' and add its files without --resource",
  );
}

function formatJobResult({ result }: JobOutcome): string {
  return result === undefined || result === "done" ? "" : `; job result: ${result}`;
}

function errorResult(unit: string, error: unknown, timeoutMs: number): UnitResult {
  const { message } = error as Error;
  if (!(error instanceof BusFailure) || error.kind !== "timeout") return exited(OcfRc.error, `${unit}: ${message}`);
  return timedOut(`${unit}: ${message} within ${timeoutMs} ms`);
}

function stillPending(unit: string, { active, sub, hasJob }: UnitState): UnitResult {
  return timedOut(`${unit} is still ${active} (${sub})${hasJob ? "; its job is still running" : ""}`);
}

function timedOut(reason: string): UnitResult {
  return { result: { kind: "timed-out", stdout: "", stderr: "", reason }, pids: [] };
}

/**
 * Returns success for a stop, and "not installed" for any other operation. A unit that does not exist is already
 * stopped.
 */
function missingUnitResult(operation: string, reason: string): UnitResult {
  return operation === "stop" ? exited(OcfRc.ok) : notRun("ENOENT", reason);
}

function exited(rc: number, reason = ""): UnitResult {
  return { result: syntheticResult(rc, reason && `ocf-exit-reason:${reason.replace(/\s+/g, " ")}`), pids: [] };
}

function notRun(code: string, reason: string): UnitResult {
  return { result: { kind: "not-run", code, reason }, pids: [] };
}
