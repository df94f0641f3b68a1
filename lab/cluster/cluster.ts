/**
 * A cluster of real daemons in the lab, on nodes lb1, lb2 and so on.
 *
 * Status is read from the DC of the quorate partition. There is no status during an election or without quorum.
 */
import { randomBytes } from "node:crypto";
import { writeFileSync } from "node:fs";
import { join } from "node:path";
import { setTimeout as delay } from "node:timers/promises";
import { stringify } from "yaml";
import type { Millis } from "../../src/core/model/duration.js";
import { formatDuration } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { type InstanceView, instanceViews } from "../../src/core/scheduler/current.js";
import { buildStatusModel, type StatusModel } from "../../src/status/model.js";
import { type CommandResult, LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Program } from "../common/project.js";
import type { LabWatchdog } from "../devices/watchdog.js";
import type { Lab } from "../lab.js";
import { type DaemonExit, LabNode } from "./node.js";

export interface ClusterSettings {
  /** The number of nodes; default 3. */
  readonly size?: number;
  /** The prefix of the node names; default `lb`. Needed for a second cluster in the same lab. */
  readonly prefix?: string;
  /** Default 1000. */
  readonly tokenMs?: Millis;
  /** Links per node, 1 to 4; default 1. */
  readonly links?: number;
  readonly linkMode?: "passive" | "active";
  readonly twoNode?: boolean;
  readonly waitForAll?: boolean;
  /** The address and algorithm of a quorate-witness. */
  readonly witness?: { readonly address: string; readonly algorithm: "ffsplit" | "lms" };
  /** Gives every node a watchdog with this timeout. */
  readonly watchdogMs?: Millis;
  readonly log?: "debug" | "info" | "warn" | "error";
  /** The delay before a failed daemon is restarted; default 1000. */
  readonly restartMs?: Millis;
}

const TIMEOUT_MS: Millis = 60_000;
const POLL_MS: Millis = 20;

export class Cluster {
  private constructor(
    private readonly lab: Lab,
    readonly nodes: readonly LabNode[],
    private readonly watchdogs: ReadonlyMap<NodeName, LabWatchdog>,
  ) {}

  /** Creates the nodes and powers them on. Does not wait for the cluster to form. */
  static async start(lab: Lab, settings: ClusterSettings = {}): Promise<Cluster> {
    const names = Array.from({ length: settings.size ?? 3 }, (_, index) => `${settings.prefix ?? "lb"}${index + 1}`);
    const machines = names.map((name) => lab.addMachine(name, "node", settings.links));
    const members = machines.map(({ name, addresses }, index) => ({ name, id: index + 1, addresses }));
    const key = randomBytes(32).toString("hex");
    const { watchdogMs } = settings;
    const watchdogs = new Map(
      machines.flatMap((machine) =>
        watchdogMs === undefined ? [] : [[machine.name, lab.addWatchdog(machine, watchdogMs)] as const],
      ),
    );
    const nodes = machines.map((machine) => {
      const common = commonYaml(settings, members);
      const watchdog = watchdogYaml(watchdogs.get(machine.name), watchdogMs);
      const reboot = `echo itself reboot ${machine.name} >'${lab.powerDirectory}/requests'`;
      const yaml = (paths: object) => stringify({ ...common, node: machine.name, reboot, ...watchdog, ...paths });
      return new LabNode(machine, yaml, key, settings.restartMs ?? 1000);
    });
    await Promise.all(machines.map((machine) => machine.powerOn()));
    return new Cluster(lab, nodes, watchdogs);
  }

  node(name: NodeName): LabNode {
    const found = this.nodes.find((node) => node.name === name);
    if (!found) throw new LabError(`unknown node: ${name}`);
    return found;
  }

  watchdog(name: NodeName): LabWatchdog {
    const found = this.watchdogs.get(name);
    if (!found) throw new LabError(`${name} has no watchdog`);
    return found;
  }

  /** Runs `crm configure load replace` on the document. The extension of `name` selects YAML or crm syntax. */
  async load(document: string, name = "cluster.yaml"): Promise<void> {
    const file = join(this.lab.settings.directory, name);
    writeFileSync(file, document);
    await this.waitFor("a DC in a quorate partition", () => true);
    await this.crm("configure", "load", "replace", file);
  }

  /** Runs `crm ARGS` on the first responding node and returns its output. Rejects on a non-zero exit code. */
  async crm(...args: readonly string[]): Promise<string> {
    const { node, result } = await this.runOnAnyNode("crm", args);
    if (result.code === 0) return result.stdout;
    const output = (result.stderr || result.stdout).trim();
    throw new LabError(`crm ${args.join(" ")} on ${node.name}: exit code ${result.code}: ${output}`);
  }

  /** Returns the output of `crm_mon -1`. */
  async status(): Promise<string> {
    const { result } = await this.runOnAnyNode("crm_mon", ["-1"]);
    return result.stdout || result.stderr;
  }

  /** Returns the DC's status, or undefined if there is no DC with quorum. */
  async dcStatus(): Promise<StatusModel | undefined> {
    const dcState = findDcState(await this.states());
    return dcState && buildStatusModel(dcState, Date.now());
  }

  /** Returns the DC's status, or else that of any responding node. For display only. */
  async anyStatus(): Promise<StatusModel | undefined> {
    const states = await this.states();
    const state = findDcState(states) ?? states[0];
    return state && buildStatusModel(state, Date.now());
  }

  /** Polls until the condition holds for the DC's status. On timeout, rejects with the last status seen. */
  async waitFor(
    description: string,
    condition: (model: StatusModel) => boolean,
    timeoutMs = TIMEOUT_MS,
  ): Promise<StatusModel> {
    let last: StatusModel | undefined;
    for (const deadline = monotonicMs() + timeoutMs; monotonicMs() < deadline; await delay(POLL_MS)) {
      last = (await this.dcStatus()) ?? last;
      if (last && condition(last)) return last;
    }
    throw new LabError(
      `timed out after ${formatDuration(timeoutMs)} waiting for: ${description}; last seen: ${summarizeStatus(last)}`,
    );
  }

  /** Waits until all nodes are members, no resource is failed or pending, and the DC is idle. */
  waitUntilSettled(timeoutMs: Millis = TIMEOUT_MS): Promise<StatusModel> {
    return this.waitFor("all nodes are members and the cluster is idle", isSettled, timeoutMs);
  }

  get unexpectedExits(): readonly DaemonExit[] {
    return this.nodes.flatMap((node) => node.unexpectedExits);
  }

  private async states(): Promise<readonly ClusterState[]> {
    const states = await Promise.all(this.nodes.map((node) => node.state()));
    return states.filter((state) => state !== undefined);
  }

  private async runOnAnyNode(
    program: Program,
    args: readonly string[],
  ): Promise<{ node: LabNode; result: CommandResult }> {
    for (const node of this.nodes) {
      if (await node.state()) return { node, result: await node.command(program, ...args) };
    }
    throw new LabError(`${program} ${args.join(" ")}: no daemon is responding`);
  }
}

/** Picks the DC with the newest view, because a DC that was just cut off does not know that yet. */
function findDcState(states: readonly ClusterState[]): ClusterState | undefined {
  const dcs = states.filter((state) => state.quorate && state.dc === state.self);
  return dcs.sort((a, b) => (b.view?.id.epoch ?? 0) - (a.view?.id.epoch ?? 0))[0];
}

/**
 * Returns the node on which the primitive is active. Undefined if it is active on no node or on several, or is pending,
 * failed or unclean.
 */
export function activeNode(model: StatusModel, primitive: string): NodeName | undefined {
  const [placement, ...otherPlacements] = listInstances(model).find((each) => each.id === primitive)?.on ?? [];
  if (!placement || otherPlacements.length > 0) return undefined;
  return placement.pending || placement.failed || placement.unclean ? undefined : placement.node;
}

export function isMember(model: StatusModel, node: NodeName): boolean {
  return model.state.status.nodes[node]?.state === "member";
}

function isIdle(model: StatusModel): boolean {
  return model.state.activity === "";
}

function isSettled(model: StatusModel): boolean {
  const allMembers = Object.keys(model.state.layout.nodes).every((node) => isMember(model, node));
  const stable = listInstances(model).every(
    (each) => !each.pending && each.on.every((placement) => !placement.pending && !placement.failed),
  );
  return allMembers && stable && isIdle(model);
}

function listInstances(model: StatusModel): readonly InstanceView[] {
  return model.view.resources.flatMap(instanceViews);
}

function summarizeStatus(model: StatusModel | undefined): string {
  if (!model) return "no DC in a quorate partition";
  const nodes = model.view.nodes.map((node) => `${node.name} ${node.statusText}`);
  const resources = listInstances(model).map((each) => {
    const placements = each.on.map(
      (placement) =>
        `${placement.node}${placement.pending ? ` ${placement.pending}` : ""}${placement.failed ? " FAILED" : ""}`,
    );
    return `${each.id} on ${placements.join(" and ") || "no node"}`;
  });
  const activity = model.state.activity || "idle";
  return [...nodes, ...resources, `DC ${model.state.dc}: ${activity}`].join(", ");
}

function watchdogYaml(watchdog: LabWatchdog | undefined, timeoutMs: Millis = 0): object {
  return watchdog ? { watchdog: { device: watchdog.device, timeout: formatDuration(timeoutMs) } } : {};
}

function commonYaml(settings: ClusterSettings, nodes: readonly object[]) {
  const { witness } = settings;
  return {
    cluster: "lab",
    token: formatDuration(settings.tokenMs ?? 1000),
    port: 5405,
    link_mode: settings.linkMode ?? "passive",
    nodes,
    quorum: {
      two_node: settings.twoNode ?? false,
      wait_for_all: settings.waitForAll ?? settings.twoNode ?? false,
      ...(witness ? { witness: witness.address, witness_algorithm: witness.algorithm } : {}),
    },
    log: settings.log ?? "info",
  };
}
