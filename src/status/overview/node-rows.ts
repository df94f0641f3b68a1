/** The node and link tables of the overview. */

import { instanceViews, type NodeView } from "../../core/resources/scheduler/current.js";
import { assessNodeFencing } from "../cluster/fencing-readiness.js";
import { isUnreachable } from "../cluster/membership.js";
import { nodeTone, plainPresence, standbyComment } from "../cluster/nodes.js";
import type { StatusModel } from "../model.js";
import { listDrains, summarizeDrains } from "../resources/drains.js";
import type { Label, LinkRow, NodeRow, ResourceRow } from "./schema.js";

export function nodeRows(model: StatusModel, resources: readonly ResourceRow[]): NodeRow[] {
  const { state, view } = model;
  const instances = view.resources.flatMap(instanceViews).filter(({ agent }) => agent.class !== "stonith");
  const drains = listDrains(state);
  return view.nodes.map((node) => {
    const { name, online } = node;
    const links = state.links.filter(({ peer }) => peer === name);
    const fencing = assessNodeFencing(name, model);
    const comment = standbyComment(name, model);
    const active = instances.filter(({ on }) => on.some((location) => location.node === name));
    return {
      name,
      addresses: state.membership.nodes[name]?.addresses ?? [],
      state: nodeState(node),
      online,
      unreachable: isUnreachable(node),
      dc: name === state.dc,
      votes: state.membership.nodes[name]?.votes ?? 0,
      resources: active.map(({ historyId }) => historyId),
      holds: addressesHeldBy(name, resources),
      drains: summarizeDrains(drains.filter((drain) => drain.node === name)),
      ...(comment && { standbyComment: comment }),
      ...(links.length > 0 && { links: upCount(links.filter(({ up }) => up).length, links.length) }),
      ...(fencing && { fencing: { text: fencing.text, tone: fencing.style } }),
    };
  });
}

/** Returns the service addresses that the node answers for. */
export function addressesHeldBy(node: string, resources: readonly ResourceRow[]): string[] {
  return resources.flatMap(({ address, servingOn }) => (address && servingOn.includes(node) ? address.split(" ") : []));
}

function nodeState(node: NodeView): Label {
  const isFenced = plainPresence(node) === "offline" && node.state === "fenced";
  return { text: isFenced ? "OFFLINE (fenced)" : node.statusText, tone: nodeTone(node) };
}

function upCount(up: number, total: number): Label {
  if (up === 0) return { text: `${up}/${total} up`, tone: "bad" };
  return { text: `${up}/${total} up`, tone: up < total ? "warning" : "good" };
}

export function linkRows({ state }: StatusModel): LinkRow[] {
  const from = state.self;
  return state.links.map(({ peer, link, address, up, since }) => ({ from, to: peer, link, address, up, since }));
}
