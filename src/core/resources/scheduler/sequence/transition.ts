/** The graph under construction, with a vertex for each fencing action, probe and unblocked step of the plan. */
import type { Values } from "../../../cib/configuration.js";
import { append } from "../../../model/collections.js";
import type { Model } from "../compile/model.js";
import type { StepsByInstance } from "../diff/lookup.js";
import type { Fencing, LifeCycleStep, Plan, Probe } from "../diff/plan.js";
import { fenceAction, probeAction, stepAction } from "./actions.js";
import { GraphBuilder, type Vertex } from "./graph-builder.js";

type PlanEntry = Fencing | Probe | LifeCycleStep;

export class TransitionBuilder {
  readonly graph = new GraphBuilder();
  /** The unblocked steps of each instance. */
  readonly steps: StepsByInstance;
  /** For a step of a clone with notifications, the barrier after the notifications that follow it. */
  readonly notified = new Map<LifeCycleStep, Vertex>();
  private readonly vertexOf = new Map<PlanEntry, Vertex>();
  private readonly probes = new Map<number, Probe[]>();

  /** Ready actions are dispatched in the order in which they are added, so the most urgent ones come first. */
  constructor(
    readonly model: Model,
    readonly plan: Plan,
    /** The notification variables by instance. */
    readonly variables: ReadonlyMap<number, Values>,
  ) {
    const { graph, vertexOf } = this;
    this.steps = plan.steps.map((steps) => steps.filter(({ blocked }) => !blocked));
    for (const fencing of plan.fencing) vertexOf.set(fencing, graph.add(fenceAction(model, fencing)));
    for (const step of this.steps.flat())
      vertexOf.set(step, graph.add(stepAction(model, plan, step, variables.get(step.instance))));
    for (const probe of plan.probes) {
      vertexOf.set(probe, graph.add(probeAction(model, plan, probe)));
      append(this.probes, probe.instance, probe);
    }
  }

  /** Returns the vertices of the entries. Blocked steps have no vertex and are skipped. */
  vertices(entries: readonly PlanEntry[]): Vertex[] {
    return entries.map((entry) => this.vertexOf.get(entry)).filter((vertex) => vertex !== undefined);
  }

  probesOf(instances: readonly number[]): Probe[] {
    return instances.flatMap((instance) => this.probes.get(instance) ?? []);
  }

  /** Returns the unblocked steps of the instances that an agent executes. */
  executedSteps(instances: readonly number[]): LifeCycleStep[] {
    return instances.flatMap((instance) => this.steps[instance] ?? []).filter(({ implied }) => !implied);
  }

  require(earlier: readonly PlanEntry[], later: readonly PlanEntry[]): void {
    this.graph.require(this.vertices(earlier), this.vertices(later));
  }

  prefer(earlier: readonly PlanEntry[], later: readonly PlanEntry[]): void {
    this.graph.prefer(this.vertices(earlier), this.vertices(later));
  }
}
