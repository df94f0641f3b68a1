/** Warnings about the clocks of the nodes. */
import { formatRoundedDuration } from "../../core/model/duration.js";
import type { NodeName } from "../../core/model/names.js";
import type { ClusterState } from "../../core/protocol/client-api.js";

/** Returns the peers whose clocks differ from this node's, each with a sentence that includes the remedy. */
export function clockSkews({
  peers,
  self,
}: ClusterState): readonly { readonly node: NodeName; readonly text: string }[] {
  return peers
    .filter(({ clockAheadMs }) => clockAheadMs !== 0)
    .map(({ node, clockAheadMs }) => {
      const offset = `${formatRoundedDuration(Math.abs(clockAheadMs))} ${clockAheadMs > 0 ? "ahead of" : "behind"}`;
      return { node, text: `the clock of ${node} is ${offset} ${self}; run a time service such as chrony on both` };
    });
}
