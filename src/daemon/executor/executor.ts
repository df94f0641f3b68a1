/**
 * Executes resource operations and fence agents on this node. Interpreting the results is left to the core.
 *
 * Operations on one resource are serialised. Different resources run concurrently, and fence agents are never queued.
 * Every run produces exactly one result.
 *
 * Agent classes:
 * - `ocf`: runs the agent.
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
import { join } from "node:path";
import { isInstalled, ocfAgentPath } from "../../agents/agent-files.js";
import { RestartParameters } from "../../agents/restart-parameters.js";
import type { AgentName } from "../../core/cib/configuration.js";
import type { OperationSpec } from "../../core/cib/operation-spec.js";
import type { FenceAgentResult, FenceAgentSpec } from "../../core/fencing/agent-call.js";
import { monitorRun } from "../../core/fencing/device.js";
import { assertNever, errorSummary } from "../../core/model/invariant.js";
import type { ResourceId } from "../../core/model/names.js";
import { OcfRc } from "../../core/model/ocf.js";
import type { OperationResult, OperationRun } from "../../core/protocol/host-io.js";
import { AddressWatch, type WatchedAddress } from "./address-watch.js";
import { followEarlierAgents } from "./agent-launcher.js";
import { type AgentEnd, terminateRunningAgents } from "./agent-process.js";
import { AgentSbin } from "./agent-sbin.js";
import { exitReason } from "./exit-reason.js";
import { fenceAgentEnd, runFenceAgent } from "./fence-agent.js";
import { BequestFiles } from "./handover-files.js";
import { initScriptEnd } from "./init-script.js";
import { type AgentDirectories, ocfEnvironment, watchFile } from "./ocf-environment.js";
import { outcome } from "./outcome.js";
import { ProcessWatch } from "./process-watch.js";
import { RunTraces } from "./run-traces.js";
import { SystemdExecutor } from "./systemd-unit.js";
import { AgentTurns } from "./throttle.js";
import type { ToolProcess } from "./tool-process.js";
import { readWatchFile } from "./watch-file.js";

/** Operations after which the resource does not run here. */
const ENDING = ["stop", "migrate_to"];

const ONLY_LOOKING: ReadonlySet<string> = new Set(["monitor", "notify", "validate-all", "announce"]);
const RUNNING: ReadonlySet<number> = new Set([
  ...[OcfRc.ok, OcfRc.promoted],
  ...[OcfRc.degraded, OcfRc.degradedPromoted],
]);
/** Operations after which a resource runs with the parameters that they were given. */
const BEGINNING: ReadonlySet<string> = new Set(["start", "promote", "migrate_from", "reload-agent"]);

export interface ExecutorNews {
  readonly processGone: (resource: ResourceId) => void;
  readonly addressGone: (resource: ResourceId, what: string) => void;
  /** The agent has written handover data, which must be sent to the other nodes. */
  readonly bequest: (resource: ResourceId, text: string) => void;
  /** The addresses whose leases may be renewed. Resolves once no others will be. */
  readonly addressesChanged?: (resource: ResourceId, addresses: readonly WatchedAddress[]) => Promise<void>;
  /** A trace or another auxiliary file could not be written. */
  readonly untraced: (why: string) => void;
}

export interface ExecutorPlaces {
  /** Cleared on reboot. */
  readonly runDirectory: string;
  readonly stateDirectory: string;
  /** The daemon's socket, for agents that call cluster tools. */
  readonly socket: string;
  /** Serves the tool calls of agents. Without it, each call starts its own process. */
  readonly tools?: ToolProcess;
}

export class Executor {
  private readonly directories: Omit<AgentDirectories, "sbin">;
  private readonly sbin: AgentSbin;
  private readonly tools: ToolProcess | undefined;
  private readonly processes: ProcessWatch;
  private readonly addresses: AddressWatch;
  /** For each resource with watched addresses: the addresses, and the operation that reported them. */
  private readonly announced = new Map<ResourceId, { spec: OperationSpec; addresses: readonly WatchedAddress[] }>();
  private readonly restartParameters = new RestartParameters();
  private readonly bequests: BequestFiles;
  private readonly traces: RunTraces;
  private readonly turns = new AgentTurns();
  private readonly systemd = new SystemdExecutor();
  /** For each busy resource, the completion of its last queued operation. */
  private readonly queues = new Map<ResourceId, Promise<unknown>>();

  constructor(
    { runDirectory, stateDirectory, socket, tools }: ExecutorPlaces,
    private readonly news: ExecutorNews,
    private readonly activeDevices = new Set<ResourceId>(),
  ) {
    this.directories = {
      temporary: join(runDirectory, "agents"),
      watch: join(runDirectory, "watch"),
      bequests: join(runDirectory, "handover-data"),
      kept: join(stateDirectory, "agents"),
      socket,
      ...(tools ? { tools: tools.path } : {}),
    };
    this.tools = tools;
    this.bequests = new BequestFiles(this.directories.bequests);
    this.traces = new RunTraces(join(stateDirectory, "trace"), news.untraced);
    this.processes = new ProcessWatch(news.processGone);
    this.addresses = new AddressWatch({ gone: news.addressGone, linkUp: (resource) => this.announce(resource) });
    this.createDirectories();
    this.sbin = new AgentSbin(join(runDirectory, "sbin"));
    followEarlierAgents(join(runDirectory, "launcher.lock"));
  }

  /** Never rejects. */
  runOperation(spec: OperationRun): Promise<OperationResult> {
    const asked = performance.now();
    const before = this.queues.get(spec.resource) ?? Promise.resolve();
    const done = before.then(() => this.inTurn(spec, asked));
    this.queues.set(spec.resource, done);
    void done.then(() => {
      if (this.queues.get(spec.resource) === done) this.queues.delete(spec.resource);
    });
    return done;
  }

  /** Never rejects. */
  runFenceAgent(spec: FenceAgentSpec): Promise<FenceAgentResult> {
    return runFenceAgent(spec);
  }

  /** Announces all addresses on this node, in the background. */
  announceAddresses(): void {
    for (const resource of this.announced.keys()) this.announce(resource);
  }

  /** Stores handover data received from the node that last ran the resource. */
  keepBequest(resource: ResourceId, text: string): void {
    if (isFileName(resource)) this.bequests.keep(resource, text);
  }

  /** Sends SIGTERM to running agents and does not wait for them. */
  close(): void {
    this.processes.close();
    this.addresses.close();
    this.systemd.close();
    terminateRunningAgents();
  }

  private createDirectories(): void {
    // Services that third-party agents start as other users read their files from HA_RSCTMP.
    mkdirSync(this.directories.temporary, { recursive: true, mode: 0o755 });
    for (const directory of [this.directories.watch, this.directories.kept, this.directories.bequests]) {
      mkdirSync(directory, { recursive: true, mode: 0o700 });
    }
  }

  /** Housekeeping must not fail an operation: a failed stop gets the node fenced. */
  private bestEffort(what: string, action: () => void): void {
    try {
      action();
    } catch (error) {
      this.news.untraced(`could not ${what}: ${errorSummary(error)}`);
    }
  }

  private async inTurn(spec: OperationRun, asked: number): Promise<OperationResult> {
    const end = isProgram(spec.agent)
      ? await this.turns.take(spec.operation === "monitor" ? "monitors" : "actions")
      : undefined;
    return this.carryOut(spec, Math.round(performance.now() - asked)).finally(end);
  }

  private async carryOut(spec: OperationRun, queueMs: number): Promise<OperationResult> {
    const began = performance.now();
    if (!ONLY_LOOKING.has(spec.operation)) await this.forget(spec.resource);
    // Read the metadata concurrently with the operation, which usually takes longer.
    const restartNames = BEGINNING.has(spec.operation) ? this.restartNames(spec) : undefined;
    const end = await this.agentEnd(spec).catch((error) => notRun(errorSummary(error)));
    this.bestEffort(`update the watch on ${spec.resource}`, () => this.rewatch(spec, end));
    const execMs = Math.round(performance.now() - began);
    const result = { ...outcome(end), exitReason: exitReason(end, spec.timeoutMs), execMs, queueMs };
    const names = isRunningAfter(spec, result.rc) ? await (restartNames ?? this.restartNames(spec)) : undefined;
    return { ...result, ...(names ? { restartNames: names } : {}) };
  }

  private async restartNames({ agent }: OperationSpec): Promise<readonly string[] | undefined> {
    return agent.class === "ocf" ? this.restartParameters.namesOf(agent) : undefined;
  }

  private agentEnd(spec: OperationRun): Promise<AgentEnd> {
    switch (spec.agent.class) {
      case "ocf":
        return this.ocfEnd(spec);
      case "stonith":
        return this.deviceEnd(spec);
      case "lsb":
        return this.scriptEnd(spec);
      case "service":
        return isProgram(spec.agent) ? this.scriptEnd(spec) : this.unitEnd(spec);
      case "systemd":
        return this.unitEnd(spec);
      default:
        return assertNever(spec.agent.class);
    }
  }

  private async ocfEnd(spec: OperationRun): Promise<AgentEnd> {
    const path = ocfAgentPath(spec.agent);
    if (path === undefined) return notRun(`${JSON.stringify(spec.agent.type)} cannot be the name of an agent`);
    if (!isFileName(spec.resource)) return notRun(`${JSON.stringify(spec.resource)} cannot be the id of a resource`);
    this.bestEffort("recreate the agents' directories", () => this.createDirectories());
    const environment = ocfEnvironment(spec, { ...this.directories, sbin: this.sbin.path() });
    if (!environment.ok) return notRun(environment.why);
    this.tools?.begin();
    const { timeoutMs, operation } = spec;
    const run = { path, args: [operation], environment: environment.variables, input: "", timeoutMs };
    const end = await this.traces.run(run, spec);
    const bequest = this.bequests.news(spec.resource);
    if (bequest !== undefined) this.news.bequest(spec.resource, bequest);
    return end.kind === "not-run" && end.code === "ENOENT" ? { ...end, why: `there is no agent ${path}` } : end;
  }

  private scriptEnd(spec: OperationRun): Promise<AgentEnd> {
    return initScriptEnd(spec, (run) => this.traces.run(run, spec));
  }

  private async unitEnd(spec: OperationSpec): Promise<AgentEnd> {
    const { end, pids } = await this.systemd.unitEnd(spec);
    this.processes.watch(spec.resource, pids);
    return end;
  }

  private async deviceEnd(spec: OperationSpec): Promise<AgentEnd> {
    const device = spec.resource;
    switch (spec.operation) {
      case "stop":
        this.activeDevices.delete(device);
        return answer(OcfRc.ok);
      case "monitor":
        return this.activeDevices.has(device) ? reachDevice(spec) : answer(OcfRc.notRunning);
      case "start": {
        const end = await reachDevice(spec);
        if (end.kind === "exited" && end.rc === OcfRc.ok) this.activeDevices.add(device);
        return end;
      }
      default:
        return answer(OcfRc.unimplemented, `a fence device has no ${spec.operation}`);
    }
  }

  private rewatch(spec: OperationSpec, end: AgentEnd): void {
    if (spec.agent.class !== "ocf" || !isFileName(spec.resource)) return;
    const file = watchFile(spec.resource, this.directories);
    const succeeded = end.kind === "exited" && RUNNING.has(end.rc);
    if (ENDING.includes(spec.operation)) rmSync(file, { force: true });
    else if (succeeded) this.watchAll(spec, file);
  }

  private watchAll(spec: OperationSpec, file: string): void {
    const { pids, addresses } = readWatchFile(file);
    this.processes.watch(spec.resource, pids);
    this.addresses.watch(spec.resource, addresses);
    if (addresses.length === 0) return;
    this.announced.set(spec.resource, { spec, addresses });
    void this.news.addressesChanged?.(spec.resource, addresses);
  }

  private async forget(resource: ResourceId): Promise<void> {
    this.processes.forget(resource);
    this.addresses.forget(resource);
    this.announced.delete(resource);
    // A renewal after the agent has removed an address would add it again. An earlier worker may have reported one.
    await this.news.addressesChanged?.(resource, []);
  }

  private announce(resource: ResourceId): void {
    const known = this.announced.get(resource);
    if (known) void this.runOperation({ ...known.spec, operation: "announce", interval: 0 });
  }
}

/** Whether the result of a start or probe shows that the resource is active with the operation's parameters. */
function isRunningAfter({ operation, interval }: OperationSpec, rc: number): boolean {
  if (operation === "monitor") return interval === 0 && rc !== OcfRc.notRunning && rc !== OcfRc.notInstalled;
  return rc === OcfRc.ok && BEGINNING.has(operation);
}

/** A result for an operation that needs no process. */
function answer(rc: number, stderr = ""): AgentEnd {
  return { kind: "exited", rc, stdout: "", stderr };
}

/**
 * Runs the fence agent's monitor action. Its exit codes are not OCF codes, so every failure maps to a generic error.
 * Busy devices often fail, so the action is retried within the timeout (`pcmk_monitor_retries`).
 */
async function reachDevice(spec: OperationSpec): Promise<AgentEnd> {
  const { run, tries } = monitorRun(spec);
  const began = performance.now();
  let end = await fenceAgentEnd(run);
  for (let tried = 1; tried < tries && end.kind === "exited" && end.rc !== OcfRc.ok; tried++) {
    const timeoutMs = run.timeoutMs - Math.round(performance.now() - began);
    if (timeoutMs <= 0) break;
    end = await fenceAgentEnd({ ...run, timeoutMs });
  }
  return end.kind === "exited" && end.rc !== OcfRc.ok ? { ...end, rc: OcfRc.error } : end;
}

function isFileName(id: ResourceId): boolean {
  return id !== "" && id !== "." && id !== ".." && !/[/\0]/.test(id);
}

function notRun(why: string): AgentEnd {
  return { kind: "not-run", code: "EINVAL", why };
}

/** False for systemd units, which are controlled over D-Bus. */
function isProgram(agent: AgentName): boolean {
  return agent.class === "service" ? isInstalled(agent) : agent.class !== "systemd";
}
