/** Judges the move of an address that a provider delivers, beforehand and on its way. See docs/internals/changes.md. */

import { isProviderAddress } from "../cib/agent-traits.js";
import {
  describeOwner,
  isFailing,
  namesNode,
  newestSighting,
  type Owner,
  providerReport,
} from "../cib/health/provider-reports.js";
import { activeNodes } from "../health/forecast/forecast.js";
import { at } from "../model/collections.js";
import { type Millis, parseDuration } from "../model/duration.js";
import type { NodeName, ResourceId } from "../model/names.js";
import type { ClusterView } from "../resources/scheduler/current.js";
import type { Consequence } from "./consequence.js";

/** Enough for a call that times out, and for its repetition. */
const SWITCH_TIMEOUT_MS: Millis = 60_000;

/** An address that runs on `node`, although the provider may still deliver it elsewhere. */
export interface PendingSwitch {
  readonly resource: ResourceId;
  readonly node: NodeName;
  /** A clause. */
  readonly reason: string;
  /** For how long a command waits for it. */
  readonly timeoutMs: Millis;
}

export function usesProvider({ settings }: ClusterView, id: ResourceId): boolean {
  const resource = settings.resourcesById.get(id);
  return resource?.kind === "primitive" && isProviderAddress(resource.agent);
}

/** Returns where the provider was last seen to deliver the address, or undefined if no node knows. */
export function ownerOf({ settings }: ClusterView, resource: ResourceId): Owner | undefined {
  return newestSighting(settings.nodes, resource)?.owner;
}

/** Returns a clause if the node could not have the provider deliver the address to it now. */
export function describeLackOfAccess(view: ClusterView, resource: ResourceId, node: NodeName): string | undefined {
  const { access } = providerReport(view.settings.nodesByName.get(node), resource) ?? {};
  if (!isFailing(access)) return undefined;
  const problem =
    access.kind === "refused"
      ? `the provider refuses the calls of ${node}`
      : `the calls of ${node} to the provider fail`;
  return access.reason ? `${problem} (${access.reason})` : problem;
}

/** Returns a consequence for each move that the provider would not follow. `view` is the cluster before the change. */
export function movesWithoutAccess(view: ClusterView, consequences: readonly Consequence[]): Consequence[] {
  return consequences.flatMap((move): Consequence | [] => {
    if (move.kind !== "move") return [];
    const { resource } = move;
    const node = at(move.to, 0);
    const needsCall = !namesNode(newestSighting(view.settings.nodes, resource), node);
    const reason = needsCall ? describeLackOfAccess(view, resource, node) : undefined;
    const primitive = view.settings.resourcesById.get(resource);
    if (reason === undefined || primitive?.kind !== "primitive") return [];
    return { kind: "no-access", resource, from: at(move.from, 0), reason, isHeldBack: primitive.allowMigrate };
  });
}

/**
 * Returns the switch that this primitive waits for, or undefined if it is no provider's address, does not run, or is
 * delivered to its only holder. A probe would prove nothing before that, because the old node still answers.
 */
export function findPendingSwitch(view: ClusterView, resource: ResourceId): PendingSwitch | undefined {
  const primitive = view.settings.resourcesById.get(resource);
  if (primitive?.kind !== "primitive" || !isProviderAddress(primitive.agent)) return undefined;
  const active = activeNodes(view, resource);
  const holder = view.settings.nodes.find(({ name }) => active.includes(name));
  if (!holder) return undefined;
  const { name: node } = holder;
  const timeoutMs = SWITCH_TIMEOUT_MS + (parseDuration(primitive.parametersOn(holder).switch_time ?? "") ?? 0);
  const pending = (reason: string) => ({ resource, node, reason, timeoutMs });
  if (active.length > 1) return pending(`${resource} is moving between ${active.join(" and ")}`);
  // The result of a start may arrive before the report.
  const { delivery = "waiting" } = providerReport(holder, resource) ?? {};
  if (delivery === "waiting") return pending(describeWait(view, resource, node));
  const source = view.settings.nodes.find(
    (other) =>
      other !== holder &&
      at(view.observation.nodes, other.index).presence === "online" &&
      providerReport(other, resource)?.delivery !== undefined,
  );
  return source && pending(`${resource} has not stopped on ${source.name}`);
}

function describeWait(view: ClusterView, resource: ResourceId, node: NodeName): string {
  const owner = ownerOf(view, resource);
  const cause =
    owner?.kind === "outside" ? `${describeOwner(owner)} has it` : describeLackOfAccess(view, resource, node);
  return `the provider has not switched ${resource} to ${node}${cause ? `: ${cause}` : ""}`;
}
