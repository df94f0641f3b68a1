/** The operations that put addresses on a node. */

import { parseIpAddress } from "../../model/ip-address.js";
import type { OperationSpec } from "../operations/operation-spec.js";

/** Set on a `reload-agent` that changes the parameter `ip`: the addresses that the node may have before it. */
export const PREVIOUS_ADDRESSES = "CRM_meta_previous_ip";

export function changesAddresses({ operation, params }: OperationSpec): boolean {
  return operation === "reload-agent" && params[PREVIOUS_ADDRESSES] !== undefined;
}

/** Returns whether this operation of an address resource may add an address. */
export function addsAddress(spec: OperationSpec): boolean {
  return spec.operation === "start" || spec.operation === "migrate_from" || changesAddresses(spec);
}

/**
 * Returns the addresses that the node may have while the operation runs, or after it has failed. Invalid ones are left
 * out.
 */
export function possibleAddresses(spec: OperationSpec): string[] {
  const previous = changesAddresses(spec) ? spec.params[PREVIOUS_ADDRESSES] : "";
  return [...new Set(`${spec.params.ip ?? ""} ${previous}`.split(/[ ,]+/).filter(parseIpAddress))];
}
