/** The DC's part in restoring addresses during maintenance. See docs/internals/maintenance.md. */

import { type AddressHolder, mergeHolders } from "../../cib/addresses/address-holders.js";
import { isCloned } from "../../cib/configuration.js";
import { forgettingChanges } from "../../cib/operations/migrations.js";
import { deepEqual } from "../../model/deep-equal.js";
import { cause } from "../../model/trace.js";
import { changeStatus } from "../replication/broadcast.js";
import { abortTransition } from "./abort.js";
import type { StepContext } from "./state.js";

export function publishAddressHolders(context: StepContext, holders: readonly AddressHolder[]): void {
  if (deepEqual(holders, context.state.status.addressHolders ?? [])) return;
  changeStatus(context, [{ kind: "address-holders", holders }], { kind: "nothing" });
}

/** Clears a node's records of an address, so that the next transition probes it. The node repeats an ignored request. */
export function handleProbeRequest(context: StepContext, request: AddressHolder, wantsStart: boolean): void {
  if (context.dc.phase !== "ready") return;
  const { resource, node } = request;
  const { nodes, addressHolders = [] } = context.state.status;
  const records = Object.entries(nodes[node]?.operations ?? {}).filter(([, record]) => record.resource === resource);
  if (records.some(([, { outcome }]) => outcome === "pending")) return;
  const holders = wantsStart
    ? withNewHolder(context, addressHolders, request)
    : mergeHolders(addressHolders, [request]);
  if (records.length === 0 && deepEqual(holders, addressHolders)) return;
  const cleared = forgettingChanges(nodes, node, { attributes: [], operations: records.map(([key]) => key) });
  changeStatus(context, [{ kind: "address-holders", holders }, ...cleared], { kind: "nothing" });
  abortTransition(context, cause("address-changed", [resource, node], `${resource} may have changed on ${node}`));
}

/** Returns the holders with `holder` in place of the previous one. A clone keeps its entries for the other nodes. */
function withNewHolder({ dc }: StepContext, holders: readonly AddressHolder[], holder: AddressHolder): AddressHolder[] {
  const isShared = isCloned(dc.replication.revision.configuration, holder.resource);
  const kept = holders.filter(
    ({ resource, node }) => resource !== holder.resource || (isShared && node !== holder.node),
  );
  return [...kept, holder];
}
