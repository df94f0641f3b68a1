/** Decides which node counts as the last holder of each address (cib/addresses/address-holders.ts). */
import type { AddressHolder } from "../../cib/addresses/address-holders.js";
import { implementsLease } from "../../cib/agent-traits.js";
import { at } from "../../model/collections.js";
import { findHolder } from "./compile/lost-addresses.js";
import type { ObservedInstance, ObservedNode } from "./observe/observation.js";
import type { SchedulerRun } from "./pipeline.js";

/** Returns the holders to record in the status. A partition without quorum changes none, although it stops addresses. */
export function addressHolders(run: SchedulerRun): readonly AddressHolder[] {
  const { input, observation } = run.model;
  if (!input.quorate) return input.status.addressHolders ?? [];
  return observation.instances
    .filter(({ kind, resource }) => kind !== "orphan" && implementsLease(resource.agent))
    .flatMap((instance) => nextHolder(run, instance) ?? []);
}

function nextHolder({ model, solution }: SchedulerRun, instance: ObservedInstance): AddressHolder | undefined {
  const previous = findHolder(model, instance);
  if (previous && [...instance.unprobed, ...instance.probing].includes(previous.node.index)) return previous.holder;
  const placedOn = solution.placement[instance.index]?.node;
  const isFixed = at(model.instances, instance.index).fixed !== undefined;
  const isOnline = ({ presence }: ObservedNode) => presence === "online";
  const running = instance.active
    .filter(({ failure, pending }) => !failure && !pending)
    .map(({ node }) => at(model.observation.nodes, node))
    .filter(isOnline);
  if (running.length > 0) {
    const staying = running.filter(({ index }) => isFixed || index === placedOn);
    const node = staying.find((each) => each === previous?.node) ?? staying[0];
    return node && { resource: instance.historyId, node: node.name, isTakenDown: false };
  }
  // A later maintenance must not start an address that the cluster has decided to leave stopped.
  const staysStopped = !isFixed && placedOn === undefined;
  return staysStopped ? undefined : previous?.holder;
}
