/**
 * Runs commands on a cluster and waits for its status.
 *
 * Status is read from the DC of the quorate partition. There is no status during an election or without quorum.
 */
import { setTimeout as delay } from "node:timers/promises";
import { formatDuration, type Millis } from "../../src/core/model/duration.js";
import type { NodeName } from "../../src/core/model/names.js";
import type { ClusterState } from "../../src/core/protocol/client-api.js";
import { type InstanceView, instanceViews } from "../../src/core/resources/scheduler/current.js";
import { buildStatusModel, type StatusModel } from "../../src/status/model.js";
import { type CommandResult, LabError } from "../common/command.js";
import { monotonicMs } from "../common/monotonic.js";
import type { Program } from "../common/project.js";
import type { ClusterNode } from "./cluster-node.js";
import { isBusyMachine, LONG_TOKEN_MS } from "./token.js";

const TIMEOUT_MS: Millis = 60_000;
/** Quick polls take half a core, and only a measurement needs them. */
const POLL_MS: Millis = isBusyMachine() ? 100 : 20;
const REPORTED_EVENTS = 25;

export class RunningCluster<Node extends ClusterNode> {
  constructor(readonly nodes: readonly Node[]) {}

  node(name: NodeName): Node {
    const found = this.nodes.find((node) => node.name === name);
    if (!found) throw new LabError(`unknown node: ${name}`);
    return found;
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

  /** Polls until the condition holds for the DC's status. On timeout, rejects with the last status and events. */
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
    const problem = `timed out after ${formatDuration(timeoutMs)} waiting for: ${description}`;
    const journal = await this.crm("history", "log").catch((error: Error) => error.message);
    const events = journal.trimEnd().split("\n").slice(-REPORTED_EVENTS);
    throw new LabError([`${problem}; last seen: ${summarizeStatus(last)}`, ...events].join("\n"));
  }

  /** Waits until all nodes are members, no resource is failed or pending, and the DC is idle. */
  waitUntilSettled(timeoutMs: Millis = TIMEOUT_MS): Promise<StatusModel> {
    return this.waitFor("all nodes are members and the cluster is idle", isSettled, timeoutMs);
  }

  /**
   * Returns the node of the primitive, once it is active in a settled cluster. The first leased address of a cluster
   * may show as stopped after its start, until a heartbeat has acknowledged its lease.
   */
  async waitUntilActive(primitive: string): Promise<NodeName> {
    const isActive = (model: StatusModel) => isSettled(model) && activeNode(model, primitive) !== undefined;
    return activeNode(await this.waitFor(`${primitive} is active and the cluster is idle`, isActive), primitive) ?? "";
  }

  private async states(): Promise<readonly ClusterState[]> {
    const states = await Promise.all(this.nodes.map((node) => node.state()));
    return states.filter((state) => state !== undefined);
  }

  private async runOnAnyNode(
    program: Program,
    args: readonly string[],
  ): Promise<{ node: Node; result: CommandResult }> {
    // A stall can silence all daemons at once.
    for (const deadline = monotonicMs() + LONG_TOKEN_MS; monotonicMs() < deadline; await delay(POLL_MS)) {
      for (const node of this.nodes) {
        if (await node.state()) return { node, result: await node.command(program, ...args) };
      }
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
  const allMembers = Object.keys(model.state.membership.nodes).every((node) => isMember(model, node));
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
