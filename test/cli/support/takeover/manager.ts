/** A cluster manager in one object: the production scheduler, whose actions take effect at once. */
import { idleState } from "../../../../src/cli/operations/backends/file-state.js";
import type { Configuration } from "../../../../src/core/cib/configuration.js";
import { clusterProperty } from "../../../../src/core/cib/options/registry.js";
import type { NodeStatus } from "../../../../src/core/cib/status.js";
import { inputWithSecrets } from "../../../../src/core/client/scheduler-input.js";
import { mapValues } from "../../../../src/core/model/records.js";
import type { ClusterState } from "../../../../src/core/protocol/client-api.js";
import { applyGraph } from "../../../../src/core/resources/planner/apply-graph.js";
import type { ResourceAction } from "../../../../src/core/resources/scheduler/graph.js";
import { runScheduler } from "../../../../src/core/resources/scheduler/pipeline.js";

const MAX_TRANSITIONS = 30;

export class Manager {
  state: ClusterState;
  private settled: ClusterState | undefined;

  /** `runAgent` returns the exit code, or undefined for the expected one. */
  constructor(
    nodes: readonly string[],
    private readonly runAgent: (action: ResourceAction) => number | undefined,
  ) {
    const idle = idleState(nodes);
    const quorum = { ...idle.membership.quorum, twoNode: nodes.length === 2 };
    this.state = { ...idle, self: "lb1", dc: "lb1", membership: { ...idle.membership, quorum } };
  }

  get configuration(): Configuration {
    return this.state.revision.configuration;
  }

  set configuration(configuration: Configuration) {
    this.state = { ...this.state, revision: { ...this.state.revision, configuration } };
  }

  get isPaused(): boolean {
    return clusterProperty(this.configuration, "maintenance-mode");
  }

  changeNode(node: string, change: (status: NodeStatus) => Partial<NodeStatus>): void {
    const { status } = this.state;
    const nodes = mapValues(status.nodes, (each, name) => (name === node ? { ...each, ...change(each) } : each));
    this.state = { ...this.state, status: { ...status, nodes } };
  }

  setAttribute(node: string, name: string, value: string): void {
    this.changeNode(node, ({ attributes }) => ({ attributes: { ...attributes, [name]: value } }));
  }

  /** Forgets the history of a resource, by default of all. */
  refresh(id?: string): void {
    for (const node of Object.keys(this.state.status.nodes))
      this.changeNode(node, ({ operations }) => ({
        operations: Object.fromEntries(Object.entries(operations).filter(([, { resource }]) => id && resource !== id)),
      }));
  }

  settle(): void {
    for (let count = 0; this.settled !== this.state; count++) {
      if (count > MAX_TRANSITIONS) throw new Error("the model does not settle");
      const before = inputWithSecrets(this.state, Date.now());
      const { input, executed } = applyGraph(before, runScheduler(before).graph, {
        execute: (action) => (action.kind === "resource" ? this.runAgent(action) : undefined),
      });
      this.state = { ...this.state, status: input.status };
      if (!executed.some((action) => action.kind === "resource" && action.interval === 0)) this.settled = this.state;
    }
  }
}
