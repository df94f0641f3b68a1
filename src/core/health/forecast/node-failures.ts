/** Predicts the loss and the standby of each node. A configuration can be sound now, and fail at the next failure. */
import type { NodeName, ResourceId } from "../../model/names.js";
import { StatusEditor } from "../../resources/planner/status-editor.js";
import { assessServices, MAX_SIMULATION_SIZE } from "./assessment.js";
import { afterLoss, type Forecast, forecast, type Location, locations } from "./forecast.js";
import { describeRisk } from "./node-loss.js";

export interface NodeEvent {
  readonly kind: "loss" | "standby";
  readonly node: NodeName;
}

export interface NodeFailure extends NodeEvent {
  /** The services that stop for all or some clients, or that survive only on a condition. */
  readonly risks: readonly { readonly service: ResourceId; readonly isCertain: boolean; readonly reason: string }[];
  /** Where the primitives run afterwards. */
  readonly placement: ReadonlyMap<ResourceId, Location>;
}

/** Starts from a settled cluster. Undefined if the cluster is too large. Throws if the scheduler does. */
export function forecastNodeFailures({ state, view, observed }: Forecast): NodeFailure[] | undefined {
  const { now } = view.input;
  if (view.settings.primitives.length * view.nodes.length ** 2 > MAX_SIMULATION_SIZE) return undefined;
  const served = assessServices(state, view, { observed }).filter(({ nodes }) => nodes.length > 0);
  const loss = (node: NodeName): NodeFailure => {
    const risks = served.flatMap(({ id: service, losses }) =>
      losses.flatMap((each) =>
        each.node === node && each.outcome !== "survives"
          ? { service, isCertain: each.outcome === "fails" || each.outcome === "impaired", reason: describeRisk(each) }
          : [],
      ),
    );
    return { kind: "loss", node, risks, placement: locations(afterLoss(state, node, [], now).view) };
  };
  const standby = (node: NodeName): NodeFailure => {
    const editor = new StatusEditor(view.input);
    editor.setAttributes(node, { standby: "on" });
    const future = forecast({ ...state, status: editor.result().status }, [], now);
    const risks = assessServices(future.state, future.view, { maxSize: 0 })
      .filter(({ id, nodes }) => nodes.length === 0 && served.some((each) => each.id === id))
      .map(({ id: service, cause = "" }) => ({ service, isCertain: true, reason: cause }));
    return { kind: "standby", node, risks, placement: locations(future.view) };
  };
  return view.observation.nodes.flatMap(({ name, presence }) =>
    presence === "online" ? [loss(name), standby(name)] : [],
  );
}
