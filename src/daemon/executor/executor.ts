/**
 * Executes resource operations on this node. Interpreting the results is left to the core.
 *
 * Operations on one resource are serialised. Different resources run concurrently.
 * Every run produces exactly one result.
 *
 * Agent classes:
 * - `ocf`: runs the agent, within this process if it is built in (agents/builtin).
 * - `stonith`: start runs the fence agent's `monitor` action and marks the device active until it is stopped or the
 *   daemon restarts.
 * - `lsb`: runs an init script (init-script.ts).
 * - `systemd`: controls a unit (systemd-unit.ts).
 * - `service`: `lsb` if an init script of that name exists, otherwise `systemd`.
 *
 * An agent can list processes and addresses to watch while its resource runs (watch-file.ts). The watches are removed
 * before any operation that could stop the resource, so an intended stop is not reported as a failure. Agents that list
 * addresses are called with `announce` when the interface comes back up or a partition heals. Handover data is reported
 * before the operation's result (handover-files.ts).
 */

import { mkdirSync, rmSync } from "node:fs";
import { dirname, join } from "node:path";
import { agentPath, isInstalled, ocfAgentPath, PACKAGE_ROOT } from "../../agents/agent-files.js";
import { setLauncherLockFile } from "../../agents/agent-launcher.js";
import {
  type AgentResult,
  type AgentRun,
  notRun,
  syntheticResult,
  terminateRunningAgents,
} from "../../agents/agent-process.js";
import { type AgentHost, replaceRunFile } from "../../agents/builtin/agent.js";
import { BuiltInAgents, isBuiltIn } from "../../agents/builtin/built-in-agents.js";
import { releaseUnits } from "../../agents/builtin/servers/units/found-units.js";
import { removeOrphanedDrains } from "../../agents/builtin/vip/handover/leftovers.js";
import { type NodeDrains, nodeDrains } from "../../agents/builtin/vip/handover/node-drains.js";
import { leaseDeadlineFile } from "../../agents/lease-deadline.js";
import { PathAudit } from "../../agents/path-audit.js";
import { RestartParameters } from "../../agents/restart-parameters.js";
import { parseSkipCause } from "../../agents/skipped-validation.js";
import type { DriverCall, DriverResult } from "../../core/addresses/providers/driver.js";
import { releasesResource } from "../../core/cib/addresses/address-agents.js";
import { implementsLease, inputListerOf } from "../../core/cib/agent-traits.js";
import type { AgentName } from "../../core/cib/configuration.js";
import { formatUnloaded, type LoadState, unloadedAttributeName } from "../../core/cib/files/unloaded-files.js";
import type { CheckResult } from "../../core/cib/health/check-results.js";
import type { CheckRun } from "../../core/cib/health/check-settings.js";
import type { DiskTest } from "../../core/cib/health/disk-tests.js";
import type { OperationSpec } from "../../core/cib/operations/operation-spec.js";
import type { PrivilegedPath } from "../../core/cib/privileged-paths.js";
import type { Inspection, InspectionRequest } from "../../core/health/probe/tasks.js";
import type { NodeSurvey, NodeSurveyRequest } from "../../core/health/survey/node-survey.js";
import type { Survey, SurveyRequest } from "../../core/health/survey/survey.js";
import { errorSummary } from "../../core/model/invariant.js";
import { type NodeName, primitiveId, type ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { Shortage } from "../../core/model/shortage.js";
import type { FileTask, FileTaskResult, ProxyInputs } from "../../core/protocol/file-tasks.js";
import type {
  OperationResult,
  OperationRun,
  ProxyRelease,
  ReadinessResult,
  StartGuard,
} from "../../core/protocol/host-io.js";
import type { HostTaskResult, HostTaskRun } from "../../core/protocol/host-tasks.js";
import type { Traffic } from "../../core/protocol/traffic.js";
import { buildMonitorSpec } from "../../core/resources/fencing/agent-spec.js";
import { DEFAULT_PATHS } from "../../formats/node-config/quorate-config.js";
import { inspectServices } from "../address-probe/inspection.js";
import { CheckedPrograms } from "../diagnosis/checked-programs.js";
import { diagnose } from "../diagnosis/diagnose.js";
import { readUnitError } from "../diagnosis/units.js";
import type { InView } from "../files/candidate-view.js";
import { FileTasks } from "../files/file-tasks.js";
import { type ValidationResult, validationOperation } from "../files/validator.js";
import { NodeSurveyor } from "../survey/node-survey.js";
import type { ServerHost } from "../survey/server-sockets.js";
import { surveyServers } from "../survey/survey.js";
import { runHostTask } from "../takeover/host-tasks.js";
import { writeActiveResource } from "./active-resources.js";
import { AddressWatch, type WatchedAddress } from "./address-watch.js";
import { AgentAttributes, type AttributeWriter } from "./agent-attributes.js";
import { AgentSbin } from "./agent-sbin.js";
import type { AlertRunner } from "./alert-runner.js";
import { CarrierProber } from "./carrier-probe.js";
import { DiskTests, misled } from "./disk-tests.js";
import { exitReason } from "./exit-reason.js";
import { invokeFenceAgent } from "./fence-agent.js";
import { describeFenceAgent } from "./fence-agent-profiles.js";
import { runFenceTrial } from "./fence-trial.js";
import { HandoverFiles, mayOwnHandoverData } from "./handover-files.js";
import { HealthChecks } from "./health-checks.js";
import { runInitScript } from "./init-script.js";
import { MountedDevices } from "./mounted-devices.js";
import { type AgentDirectories, ocfEnvironment, watchFile } from "./ocf-environment.js";
import { operationScope } from "./operation-scope.js";
import { toOutcome } from "./outcome.js";
import { ProcessWatch } from "./process-watch.js";
import { runDriver } from "./provider-driver.js";
import { checkMethod, checkWholeNode, notInstalled, UNCHECKED } from "./readiness.js";
import { RunTraces } from "./run-traces.js";
import { shareAgentState } from "./shared-agent-state.js";
import { DeferredWrites, observeUnlessShort, refuseInShortage } from "./shortage.js";
import { SpareRunSpace } from "./spare-run-space.js";
import { StartGuards } from "./start-guards.js";
import { SystemdExecutor } from "./systemd-unit.js";
import { AgentThrottle } from "./throttle.js";
import type { ToolProcess } from "./tool-process.js";
import { readWatchFile } from "./watch-file.js";

const READ_ONLY_OPERATIONS: ReadonlySet<string> = new Set(["monitor", "notify", "validate-all", "announce"]);
const RUNNING_CODES: ReadonlySet<number> = new Set([
  ...[OcfRc.ok, OcfRc.promoted],
  ...[OcfRc.degraded, OcfRc.degradedPromoted],
]);
/** Operations after which a resource runs with the parameters that they were given. */
const STARTING_OPERATIONS: ReadonlySet<string> = new Set(["start", "promote", "migrate_from", "reload-agent"]);

export interface ExecutorCallbacks {
  readonly processGone: (resource: ResourceId, mayBeRestart: boolean) => void;
  readonly addressGone: (resource: ResourceId, description: string) => void;
  /** Called when the interface of one of the resource's addresses has lost carrier. */
  readonly carrierLost?: (resource: ResourceId) => void;
  /** Called when the agent has written handover data, which must be sent to the other nodes. */
  readonly handoverData: (resource: ResourceId, text: string, isUrgent: boolean) => void;
  /** Replaces the resource's addresses whose leases may be renewed. Resolves once the change has taken effect. */
  readonly addressesChanged?: (resource: ResourceId, addresses: readonly WatchedAddress[]) => Promise<void>;
  /** Without it, the attributes of built-in agents are not published. */
  readonly writeAttributes?: AttributeWriter;
  readonly checkChanged?: (resource: ResourceId, result: CheckResult) => void;
  /** See the inputs `operation-extended` and `check-restarted`. */
  readonly operationExtended?: (resource: ResourceId) => void;
  readonly checkRestarted?: (resource: ResourceId) => void;
  /** Called when a shortage has prevented the attempt of a health check. */
  readonly shortageSeen?: (shortage: Shortage) => void;
  /** Called when a trace or another auxiliary file could not be written. */
  readonly warn: (message: string) => void;
}

export interface ExecutorPaths {
  /** Cleared on reboot. */
  readonly runDirectory: string;
  readonly stateDirectory: string;
  /** The daemon's socket, for agents that call cluster tools. */
  readonly socket: string;
  /** Quorate's files and directories outside the two above, which cannot be managed files. */
  readonly ownFiles?: readonly string[];
  /** The name of this node, for the drivers of providers. Defaults to the host name. */
  readonly node?: NodeName;
  /** Serves the tool calls of agents. Without it, each call starts its own process. */
  readonly tools?: ToolProcess;
}

export class Executor {
  readonly checks: HealthChecks;
  readonly carrierProber: CarrierProber;
  readonly checkedPrograms: CheckedPrograms;
  private readonly directories: Omit<AgentDirectories, "sbin">;
  private readonly spareSpace: SpareRunSpace;
  private readonly sbin: AgentSbin;
  private readonly tools: ToolProcess | undefined;
  private readonly processes: ProcessWatch;
  /** The resources whose processes `processes` knows: an operation has shown their state, and none has exited since. */
  private readonly observed = new Set<ResourceId>();
  private readonly addresses: AddressWatch;
  /** For each resource with watched addresses: the addresses, and the operation that reported them. */
  private readonly announced = new Map<ResourceId, { spec: OperationSpec; addresses: readonly WatchedAddress[] }>();
  private readonly restartParameters = new RestartParameters();
  private readonly handoverFiles: HandoverFiles;
  private readonly files: FileTasks;
  private readonly traces: RunTraces;
  private readonly throttle = new AgentThrottle();
  private readonly writes = new DeferredWrites();
  private readonly surveyor = new NodeSurveyor();
  private readonly pathAudit = new PathAudit();
  private readonly builtIns = new BuiltInAgents();
  private readonly attributes = new AgentAttributes(
    async (set, remove) => (await this.callbacks.writeAttributes?.(set, remove)) ?? true,
  );
  private readonly disks = new DiskTests((set) => void this.callbacks.writeAttributes?.(set, []).catch(() => false));
  private readonly mounts: MountedDevices;
  private readonly startGuards: StartGuards;
  private readonly systemd: SystemdExecutor;
  private readonly runDirectory: string;
  private readonly node: NodeName | undefined;
  private readonly drains: NodeDrains;
  private isPrepared = false;
  /** For each busy resource, the completion of its last queued operation. */
  private readonly queues = new Map<ResourceId, Promise<unknown>>();
  /** The starts that wait for an earlier operation of their resource. */
  private readonly queuedStarts = new Set<OperationRun>();

  constructor(
    { runDirectory, stateDirectory, socket, ownFiles = [], node, tools }: ExecutorPaths,
    private readonly callbacks: ExecutorCallbacks,
    private readonly activeDevices = new Set<ResourceId>(),
  ) {
    this.directories = {
      temporary: join(runDirectory, "agents"),
      watch: join(runDirectory, "watch"),
      handoverData: join(runDirectory, "handover-data"),
      persistent: join(stateDirectory, "agents"),
      socket,
      ...(tools ? { tools: tools.path } : {}),
    };
    this.runDirectory = runDirectory;
    this.node = node;
    this.tools = tools;
    this.mounts = new MountedDevices(this.directories.temporary, callbacks.warn);
    this.startGuards = new StartGuards(runDirectory, callbacks.warn);
    this.systemd = new SystemdExecutor(this.startGuards);
    this.handoverFiles = new HandoverFiles(this.directories.handoverData);
    this.files = new FileTasks({
      ...{ runDirectory, stateDirectory, warn: callbacks.warn },
      listInputs: (spec) => this.listInputs(spec),
      reserved: [...ownFiles, PACKAGE_ROOT],
      validate: (spec, inView) => this.validateCandidates(spec, inView),
      loadState: (spec) => this.readLoadState(spec),
    });
    this.traces = new RunTraces(join(stateDirectory, "trace"), callbacks.warn);
    this.processes = new ProcessWatch(async (resource) => {
      this.observed.delete(resource);
      callbacks.processGone(resource, await this.builtIns.mayBeRestarting(resource));
    });
    this.addresses = new AddressWatch({
      removed: callbacks.addressGone,
      linkDown: (resource) => callbacks.carrierLost?.(resource),
      linkUp: (resource) => this.announce(resource),
      warn: callbacks.warn,
    });
    const { temporary, watch, handoverData } = this.directories;
    this.spareSpace = new SpareRunSpace(join(runDirectory, "spare"), [temporary, watch, handoverData], callbacks.warn);
    this.checkedPrograms = new CheckedPrograms(this.directories.persistent);
    this.checks = new HealthChecks({
      stateDirectory: temporary,
      recordDirectory: this.directories.persistent,
      node: node ?? "NODE",
      environment: (run) => this.checkEnvironment(run),
      report: (resource, result) => callbacks.checkChanged?.(resource, result),
      reportShortage: (shortage) => callbacks.shortageSeen?.(shortage),
      warn: callbacks.warn,
    });
    this.carrierProber = new CarrierProber(this.checks, temporary);
    this.prepareDirectories();
    this.cleanUpKernel();
    this.drains = nodeDrains({ stateDirectory: temporary, environment: { QUORATE_SOCKET: socket } });
    this.drains.resumeAll();
    this.sbin = new AgentSbin(join(runDirectory, "sbin"));
    setLauncherLockFile(join(runDirectory, "launcher.lock"));
  }

  /**
   * Removes the rules of orphaned drains, but only with the default `run` directory. A daemon with a custom `run`
   * directory may share its machine with others, whose drains it cannot tell from its own.
   */
  private cleanUpKernel(): void {
    if (this.runDirectory !== DEFAULT_PATHS.runDir) return;
    try {
      removeOrphanedDrains(this.directories.temporary);
    } catch (error) {
      this.callbacks.warn(`could not remove the rules of an earlier drain: ${errorSummary(error)}`);
    }
  }

  /** Runs an operation after the resource's earlier ones, and returns its result. Never rejects. */
  runOperation(spec: OperationRun): Promise<OperationResult> {
    const queuedAt = performance.now();
    if (spec.operation === "start") this.queuedStarts.add(spec);
    return this.enqueue(spec.resource, () => {
      this.queuedStarts.delete(spec);
      return this.runThrottled(spec, queuedAt);
    });
  }

  /** Returns the result of a task that inspects or changes this host. Never rejects. */
  runHostTask(task: HostTaskRun, alerts: AlertRunner): Promise<HostTaskResult> {
    return runHostTask(task, this.directories, {
      runCheck: (run) => this.checks.runNow(run),
      acceptListener: (port, uid) => this.checks.acceptListener(port, uid),
      diagnose: (subject) => diagnose(subject, this.directories.temporary, this.checkedPrograms),
      inspectServices: (requests) => this.inspectServices(requests),
      surveyServers: (request) => this.surveyServers(request),
      testAlert: (run) => alerts.runNow(run),
      runDriver: (call) => this.runDriver(call),
      tryFenceAgent: (call) => runFenceTrial(call, this.directories.temporary),
    });
  }

  /** Bypasses the resource's queue. Never rejects. */
  runDriver(call: DriverCall): Promise<DriverResult> {
    return runDriver(call, this.node);
  }

  inspectServices(requests: readonly InspectionRequest[]): Promise<Inspection[]> {
    return observeUnlessShort(() => inspectServices(requests, this.serverHost()));
  }

  surveyServers(request: SurveyRequest): Promise<Survey> {
    return observeUnlessShort(() => surveyServers(request, this.serverHost()));
  }

  surveyNode(request: NodeSurveyRequest): Promise<NodeSurvey> {
    return observeUnlessShort(() => this.surveyor.survey(request, this.serverHost()));
  }

  private serverHost(): ServerHost {
    return {
      directory: this.directories.temporary,
      units: this.systemd.units,
      watchedProcesses: (resource) => (this.observed.has(resource) ? this.processes.pidsOf(resource) : undefined),
    };
  }

  readTraffic(resource: ResourceId, since: number): Traffic | undefined {
    return this.builtIns.readTraffic(resource, since);
  }

  /** Checks the resource, or without `spec` the node. Bypasses the resource's queue and watches. Never rejects. */
  async checkReadiness(
    spec: OperationSpec | undefined,
    paths: readonly PrivilegedPath[] = [],
    disk?: DiskTest,
  ): Promise<ReadinessResult> {
    const refusal = refuseInShortage();
    if (refusal) return { method: "none", ...toOutcome(refusal), exitReason: exitReason(refusal, 0) };
    if (!spec) return checkWholeNode(dirname(this.directories.persistent), await this.pathAudit.run(paths));
    if (!disk || !isInstalled(spec.agent)) return this.askAgent(spec);
    // The test would publish the other file system as the service's, and every standby would be blamed.
    if (disk.kind === "mount" && (await this.mounts.leadsToAnotherDisk(spec).catch(() => false))) return misled(disk);
    return this.disks.run(primitiveId(spec.resource), disk, () => this.askAgent(spec));
  }

  private async askAgent(spec: OperationSpec): Promise<ReadinessResult> {
    const { agent, timeoutMs } = spec;
    const toResult = (method: ReadinessResult["method"], result: AgentResult) => {
      return { method, ...toOutcome(result), exitReason: exitReason(result, timeoutMs) };
    };
    if (!runsAsProcess(agent))
      return toResult("ready", (await this.systemd.run({ ...spec, operation: "ready" })).result);
    if (!isInstalled(agent)) return notInstalled(`agent ${agentPath(agent) ?? agent.type} is not installed`);
    const method = agent.class === "ocf" ? checkMethod(await this.restartParameters.metadata(agent)) : "none";
    if (method === "none") return UNCHECKED;
    // A built-in agent starts no process, and the trial of an address would hold its slot while it waits for ARP replies.
    const release = isBuiltIn(agent) ? undefined : await this.throttle.acquire("monitors");
    const run = this.runOcfAgent({ ...spec, operation: method }).catch((error) => notRun(errorSummary(error)));
    return toResult(method, await run.finally(release));
  }

  /** Returns the result of a task on managed files. Never rejects. */
  runFileTask(task: FileTask): Promise<FileTaskResult> {
    return this.files.run(task);
  }

  /** Announces all addresses on this node, in the background. */
  announceAddresses(): void {
    for (const resource of this.announced.keys()) this.announce(resource);
  }

  /** Stores handover data received from the node that last ran the resource. */
  storeHandoverData(resource: ResourceId, text: string): void {
    if (isFileName(resource)) this.handoverFiles.write(resource, text);
  }

  /** Sets or removes the deadline until which an agent may add the resource's addresses (agents/lease-deadline.ts). */
  setLeaseDeadline(resource: ResourceId, deadline: number | undefined): void {
    if (!isFileName(resource)) return;
    const file = leaseDeadlineFile(this.directories.temporary, resource);
    const write = () => {
      if (deadline === undefined) rmSync(file, { force: true });
      else {
        this.prepareDirectories();
        replaceRunFile(file, `${deadline}\n`);
      }
    };
    this.bestEffort(`pass the lease of ${resource} to its agent`, () => this.writes.run(file, write));
  }

  recordActive(resource: ResourceId, spec: OperationSpec | undefined): void {
    const write = () => writeActiveResource(this.runDirectory, resource, spec);
    this.bestEffort(`record the state of ${resource}`, () => this.writes.run(resource, write));
  }

  setStartGuards(guards: readonly StartGuard[]): void {
    this.startGuards.set(guards.filter(({ agent }) => !runsAsProcess(agent)));
  }

  /** Leaves the unit of a deleted proxy as it was found, in the background. */
  releaseProxy(resource: ResourceId, release: ProxyRelease): void {
    const warn = (error: unknown) =>
      this.callbacks.warn(`could not restore the unit of ${resource}: ${errorSummary(error)}`);
    void this.enqueue(resource, () => releaseUnits(resource, release, this.directories).catch(warn));
  }

  /** Sends SIGTERM to running agents and does not wait for them. */
  close(): void {
    this.processes.close();
    this.addresses.close();
    this.startGuards.close();
    this.systemd.close();
    this.builtIns.close();
    this.drains.close();
    this.checks.close();
    terminateRunningAgents();
  }

  private async listInputs(spec: OperationSpec): Promise<ProxyInputs> {
    const type = inputListerOf(spec.agent);
    if (type === undefined) throw new Error(`the agent of ${spec.resource} cannot list its files`);
    const isOwn = isBuiltIn(spec.agent);
    const agent = { class: "ocf", provider: "quorate", type } as const;
    const operation = { ...spec, agent, params: isOwn ? spec.params : {} };
    const environment = ocfEnvironment(operation, { ...this.directories, sbin: this.sbin.path() });
    if (!environment.ok) throw new Error(environment.reason);
    const inputs = await this.builtIns.listInputs(type, environment.variables);
    // Our agent does not know the process that an init script has started, so the status decides.
    if (!isOwn) return { ...inputs, isRunning: true };
    const loaded = await this.readLoadState(spec).catch(() => undefined);
    const unloaded = loaded?.kind === "known" ? loaded.changes.map(({ path }) => path) : [];
    return unloaded.length > 0 ? { ...inputs, unloaded } : inputs;
  }

  /** Resolves with what a proxy has loaded, or with undefined for any other resource. Bypasses the resource's queue. */
  private async readLoadState(spec: OperationSpec): Promise<LoadState | undefined> {
    const environment = ocfEnvironment(spec, { ...this.directories, sbin: this.sbin.path() });
    if (!isBuiltIn(spec.agent) || !isFileName(spec.resource) || !environment.ok) return undefined;
    const { agent, timeoutMs } = spec;
    return this.builtIns.readLoadState({ type: agent.type, environment: environment.variables, timeoutMs });
  }

  /** Resolves with what the resource says about the files. A node without the agent cannot run it anyway. */
  private async validateCandidates(spec: OperationSpec, inView: InView): Promise<ValidationResult> {
    const { agent, timeoutMs } = spec;
    if (agent.class === "ocf" && !isInstalled(agent)) return { kind: "no-objection" };
    const metadata = agent.class === "ocf" ? await this.restartParameters.metadata(agent) : undefined;
    const operation = validationOperation(spec, metadata);
    if (!operation) return { kind: "no-objection" };
    const result = await this.runOcfAgent(operation, inView);
    const { rc } = toOutcome(result);
    if (result.kind === "exited" && (rc === OcfRc.ok || rc === OcfRc.degraded)) {
      const cause = parseSkipCause(result.stderr);
      return cause ? { kind: "skipped", cause } : { kind: "no-objection" };
    }
    const reason = exitReason(result, timeoutMs) || `${operation.operation} failed with exit code ${rc}`;
    return { kind: "rejected", reason };
  }

  /**
   * Returns the environment for a check's command. It is that of an agent, so that the command can read parameters and
   * call the cluster's tools.
   */
  private checkEnvironment({ resource, params }: CheckRun): Readonly<Record<string, string>> {
    const agent = { class: "ocf", provider: "quorate", type: "check" } as const;
    const spec = { resource, agent, operation: "monitor", interval: 0, timeoutMs: 0, params };
    const environment = ocfEnvironment(spec, { ...this.directories, sbin: this.sbin.path() });
    this.tools?.ensureListening();
    return environment.ok ? environment.variables : {};
  }

  /** Prepares the agents' directories in memory, once for all operations that begin together. */
  private prepareDirectories(): void {
    if (this.isPrepared) return;
    this.isPrepared = true;
    setImmediate(() => {
      this.isPrepared = false;
    });
    const { temporary, watch, handoverData } = this.directories;
    this.bestEffort("share the agents' state with Pacemaker", () => shareAgentState(temporary));
    this.bestEffort("create the agents' directories", () => {
      // Services that third-party agents start as other users read their files from HA_RSCTMP.
      mkdirSync(temporary, { recursive: true, mode: 0o755 });
      for (const directory of [watch, handoverData]) mkdirSync(directory, { recursive: true, mode: 0o700 });
    });
    this.bestEffort("make room for the agents' files", () => this.spareSpace.ensureWritable());
  }

  /**
   * Runs `action`, and only warns if it throws. Housekeeping must not fail an operation: a failed stop gets the node
   * fenced.
   */
  private bestEffort(description: string, action: () => void): void {
    try {
      action();
    } catch (error) {
      this.callbacks.warn(`could not ${description}: ${errorSummary(error)}`);
    }
  }

  /** Runs `work`, which must not reject, after the resource's earlier operations. */
  private enqueue<T>(resource: ResourceId, work: () => Promise<T>): Promise<T> {
    const result = (this.queues.get(resource) ?? Promise.resolve()).then(work);
    this.queues.set(resource, result);
    void result.then(() => {
      if (this.queues.get(resource) === result) this.queues.delete(resource);
    });
    return result;
  }

  private async runThrottled(spec: OperationRun, queuedAt: number): Promise<OperationResult> {
    const release =
      runsAsProcess(spec.agent) && !isBuiltIn(spec.agent)
        ? await this.throttle.acquire(spec.operation === "monitor" ? "monitors" : "actions")
        : undefined;
    return this.execute(spec, Math.round(performance.now() - queuedAt)).finally(release);
  }

  private async execute(spec: OperationRun, queueMs: number): Promise<OperationResult> {
    const startedAt = performance.now();
    // This comes first, so that a resource stays watched while its stop waits.
    const refusal = spec.isLastAttempt && mayStopInShortage(spec.agent) ? undefined : refuseInShortage();
    if (refusal) return { ...toOutcome(refusal), exitReason: exitReason(refusal, 0), execMs: 0, queueMs };
    this.bestEffort("write the files that a shortage has delayed", () => this.writes.repeat());
    if (endsWatchFirst(spec)) await this.unwatch(spec.resource);
    // Read the metadata concurrently with the operation, which usually takes longer.
    const restartNames = STARTING_OPERATIONS.has(spec.operation) ? this.restartNames(spec) : undefined;
    const ownResult = await this.runByClass(spec).catch((error) => notRun(errorSummary(error)));
    const agentResult = (mayBeMisled(spec, ownResult) && refuseInShortage()) || ownResult;
    this.bestEffort(`update the watch on ${spec.resource}`, () => this.updateWatches(spec, agentResult));
    const execMs = Math.round(performance.now() - startedAt);
    const result = {
      ...toOutcome(agentResult),
      exitReason: await describeResult(spec, agentResult, execMs),
      execMs,
      queueMs,
    };
    const names =
      !result.shortage && isRunningAfter(spec, result.rc) ? await (restartNames ?? this.restartNames(spec)) : undefined;
    return { ...result, ...(names ? { restartNames: names } : {}) };
  }

  private async restartNames({ agent }: OperationSpec): Promise<readonly string[] | undefined> {
    return agent.class === "ocf" ? this.restartParameters.lookUp(agent) : undefined;
  }

  private runByClass(spec: OperationRun): Promise<AgentResult> {
    switch (spec.agent.class) {
      case "ocf":
        return this.mounts.run(spec, (each) => this.runOcfAgent(each));
      case "stonith":
        return this.runDeviceOperation(spec);
      case "lsb":
        return this.runScript(spec);
      case "service":
        return runsAsProcess(spec.agent) ? this.runScript(spec) : this.runUnitOperation(spec);
      case "systemd":
        return this.runUnitOperation(spec);
    }
  }

  private async runOcfAgent(spec: OperationRun, inView?: InView): Promise<AgentResult> {
    const path = ocfAgentPath(spec.agent);
    if (path === undefined) return notRun(`${JSON.stringify(spec.agent.type)} is not a valid agent name`);
    if (!isFileName(spec.resource)) return notRun(`${JSON.stringify(spec.resource)} is not a valid resource id`);
    this.prepareDirectories();
    const environment = ocfEnvironment(
      spec,
      { ...this.directories, sbin: this.sbin.path() },
      this.files.pathsOf(spec.resource),
    );
    if (!environment.ok) return notRun(environment.reason);
    this.tools?.ensureListening();
    const { timeoutMs, operation } = spec;
    const scope = operationScope(spec);
    const run: AgentRun = {
      path,
      args: [operation],
      environment: environment.variables,
      input: "",
      timeoutMs,
      scope,
      reportsShortage: true,
    };
    const result = await (inView || !isBuiltIn(spec.agent)
      ? this.traces.run(inView?.(run) ?? run, spec)
      : this.traces.run(run, spec, (traced) => this.runBuiltIn(spec, traced)));
    if (!inView && mayOwnHandoverData(operation, toOutcome(result).rc))
      this.publishHandoverData(spec.resource, operation !== "monitor");
    return result.kind === "not-run" && result.code === "ENOENT"
      ? { ...result, reason: `agent ${path} is not installed` }
      : result;
  }

  private publishHandoverData(resource: ResourceId, isUrgent: boolean): void {
    const text = this.handoverFiles.readIfChanged(resource);
    if (text !== undefined) this.callbacks.handoverData(resource, text, isUrgent);
  }

  private runBuiltIn({ agent, operation, resource }: OperationSpec, run: AgentRun): Promise<AgentResult> {
    const { environment, timeoutMs } = run;
    const host: AgentHost = {
      publishAttributes: (values, isProbe) => this.attributes.publish(resource, values, isProbe),
      publishAttribute: (name, value) => this.attributes.publishOne(name, value),
      isStartQueued: () => this.queuedStarts.values().some((start) => start.resource === resource),
      publishUnloaded: (report) =>
        this.attributes.publishOne(unloadedAttributeName(primitiveId(resource)), report && formatUnloaded(report)),
      awaitCheckResult: () => this.checks.awaitResult(primitiveId(resource)),
      publishHandoverData: () => this.publishHandoverData(resource, false),
      endWatch: () => this.unwatch(resource),
    };
    return this.builtIns.run({ type: agent.type, action: operation, environment, timeoutMs, host });
  }

  private runScript(spec: OperationRun): Promise<AgentResult> {
    return runInitScript(spec, (run) =>
      this.traces.run({ ...run, scope: operationScope(spec), reportsShortage: true }, spec),
    );
  }

  private async runUnitOperation(spec: OperationSpec): Promise<AgentResult> {
    const onExtended = () => this.callbacks.operationExtended?.(spec.resource);
    const { result, pids, wasRestarted } = await this.systemd.run(spec, onExtended);
    const check = primitiveId(spec.resource);
    if (wasRestarted && this.checks.restart(check)) this.callbacks.checkRestarted?.(check);
    this.processes.watch(spec.resource, pids);
    return result;
  }

  private async runDeviceOperation(spec: OperationSpec): Promise<AgentResult> {
    const device = spec.resource;
    switch (spec.operation) {
      case "stop":
        this.activeDevices.delete(device);
        return syntheticResult(OcfRc.ok);
      case "monitor":
        return this.activeDevices.has(device) ? monitorDevice(spec) : syntheticResult(OcfRc.notRunning);
      case "start": {
        const result = await monitorDevice(spec);
        if (result.kind === "exited" && result.rc === OcfRc.ok) this.activeDevices.add(device);
        return result;
      }
      default:
        return syntheticResult(OcfRc.unimplemented, `fence devices do not support ${spec.operation}`);
    }
  }

  private updateWatches(spec: OperationSpec, result: AgentResult): void {
    if (spec.agent.class !== "ocf" || !isFileName(spec.resource)) return;
    const file = watchFile(spec.resource, this.directories);
    const succeeded = result.kind === "exited" && RUNNING_CODES.has(result.rc);
    if (releasesResource(spec)) rmSync(file, { force: true });
    else if (succeeded) this.watchAll(spec, file);
    if (succeeded || (result.kind === "exited" && result.rc === OcfRc.notRunning)) this.observed.add(spec.resource);
  }

  private watchAll(spec: OperationSpec, file: string): void {
    const { pids, addresses } = readWatchFile(file);
    this.processes.watch(spec.resource, pids);
    this.addresses.watch(spec.resource, addresses);
    if (addresses.length === 0) return;
    this.announced.set(spec.resource, { spec, addresses });
    void this.callbacks.addressesChanged?.(spec.resource, addresses);
  }

  private async unwatch(resource: ResourceId): Promise<void> {
    this.observed.delete(resource);
    this.processes.unwatch(resource);
    this.addresses.unwatch(resource);
    this.announced.delete(resource);
    // Stop lease renewals first: a renewal would re-add an address that the agent has removed. Do so even if no address
    // is known here, because a previous worker may have registered one.
    await this.callbacks.addressesChanged?.(resource, []);
  }

  private announce(resource: ResourceId): void {
    const announcement = this.announced.get(resource);
    if (announcement) void this.runOperation({ ...announcement.spec, operation: "announce", interval: 0 });
  }
}

/**
 * Returns whether the resource's watch ends before the operation runs. A lease must be renewed for as long as the
 * address is needed during `migrate_to`. A routed address stays, and a built-in agent ends the watch itself once it has
 * prepared the handover.
 */
function endsWatchFirst(spec: OperationSpec): boolean {
  if (spec.operation !== "migrate_to") return !READ_ONLY_OPERATIONS.has(spec.operation);
  return releasesResource(spec) && !isBuiltIn(spec.agent);
}

/** Returns whether the agent's stop may get by with what is open already: the launcher, D-Bus or netlink. */
function mayStopInShortage(agent: AgentName): boolean {
  return !isBuiltIn(agent) || implementsLease(agent);
}

/** Returns whether a monitor has failed within this process, where a shortage may have hidden the resource from it. */
function mayBeMisled({ operation, agent }: OperationSpec, result: AgentResult): boolean {
  if (operation !== "monitor" || RUNNING_CODES.has(toOutcome(result).rc)) return false;
  return isBuiltIn(agent) || !runsAsProcess(agent);
}

/**
 * Returns the exit reason. systemd only says that a unit has failed, so the unit's own error is added from its journal.
 */
async function describeResult(spec: OperationSpec, result: AgentResult, execMs: number): Promise<string> {
  const reason = exitReason(result, spec.timeoutMs);
  const shouldRun = spec.operation === "start" || (spec.operation === "monitor" && spec.interval > 0);
  const hasFailed = reason !== "" && result.kind !== "not-run" && !RUNNING_CODES.has(toOutcome(result).rc);
  if (!shouldRun || !hasFailed || runsAsProcess(spec.agent)) return reason;
  const error = await readUnitError(spec.agent.type, Date.now() - execMs - spec.interval);
  return error === undefined ? reason : `${reason}; it logged "${error}"`;
}

/** Returns whether the result of a start or probe shows that the resource is active with the operation's parameters. */
function isRunningAfter({ operation, interval }: OperationSpec, rc: number): boolean {
  if (operation === "monitor") return interval === 0 && rc !== OcfRc.notRunning && rc !== OcfRc.notInstalled;
  return rc === OcfRc.ok && STARTING_OPERATIONS.has(operation);
}

/**
 * Runs the fence agent's monitor action. Its exit codes are not OCF codes, so every failure maps to a generic error.
 * Busy devices often fail, so the action is retried within the timeout (`pcmk_monitor_retries`).
 */
async function monitorDevice(spec: OperationSpec): Promise<AgentResult> {
  const { run, tries } = buildMonitorSpec(spec, (await describeFenceAgent(spec.agent.type)).profile);
  const startedAt = performance.now();
  let result = await invokeFenceAgent(run);
  for (let attempt = 1; attempt < tries && result.kind === "exited" && result.rc !== OcfRc.ok; attempt++) {
    const timeoutMs = run.timeoutMs - Math.round(performance.now() - startedAt);
    if (timeoutMs <= 0) break;
    result = await invokeFenceAgent({ ...run, timeoutMs });
  }
  return result.kind === "exited" && result.rc !== OcfRc.ok ? { ...result, rc: OcfRc.error } : result;
}

function isFileName(id: ResourceId): boolean {
  return id !== "" && id !== "." && id !== ".." && !/[/\0]/.test(id);
}

/** Returns whether the agent is a program, as opposed to a systemd unit, which is controlled over D-Bus. */
function runsAsProcess(agent: AgentName): boolean {
  return agent.class === "service" ? isInstalled(agent) : agent.class !== "systemd";
}
