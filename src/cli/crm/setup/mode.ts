/** Describes what will keep the address on one node. The cluster derives that from its shape, whenever it changes. */
import { extractSchedulerInput } from "../../../core/client/scheduler-input.js";
import { sortedKeys } from "../../../core/model/names.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { describeProtection, protectionOf } from "../../../core/scheduler/protection.js";
import { resolve } from "../../../core/scheduler/resolve/resolve.js";
import { describePauseRisk } from "../../../status/fencing-readiness.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import type { LoadBalancer } from "./configuration.js";

export interface Mode {
  readonly name: "leases" | "fencing" | "availability" | "single node";
  /** Why the mode was chosen, and what it guarantees. */
  readonly explanation: readonly string[];
  /** How to make the cluster safer. */
  readonly advice: readonly string[];
}

const ADD_WITNESS = "crm cluster init qdevice --qnetd-hostname HOST";

/** Throws CommandError if the quorum options rule out a failover. */
export function describeMode(state: ClusterState, { configuration, vips }: Omit<LoadBalancer, "proxy">): Mode {
  const { membership } = state;
  const nodes = sortedKeys(membership.nodes);
  if (nodes.length === 1) {
    return {
      name: "single node",
      explanation: [
        "The proxy is restarted if it fails, but no other node can take over the address.",
        "With a second node, and no witness or fence devices, both may answer for the address during a network split.",
      ],
      advice: ["Add a node: run `crm cluster token` here and its output there."],
    };
  }
  if (nodes.length === 2 && !membership.quorum.witness && !membership.quorum.twoNode) {
    throw new CommandError(
      ExitCode.invalidConfiguration,
      "two_node is off, so losing one of the two nodes can stop the other; nothing was changed. " +
        `Add a witness (${ADD_WITNESS}), or run: crm cluster quorum set two_node=true`,
    );
  }
  const input = { ...extractSchedulerInput(state, Date.now()), configuration };
  const settings = resolve(input);
  const addresses = settings.primitives.filter(({ id }) => id === vips[0]?.id);
  const protections = addresses.flatMap((vip) => nodes.map((node) => protectionOf({ input, settings }, vip, node)));
  if (protections.every(({ kind }) => kind === "lease")) {
    const voters = `${nodes.length} nodes${membership.quorum.witness ? " and a witness" : ""}`;
    return {
      name: "leases",
      explanation: [
        `The cluster has ${voters}, so a majority remains when one node fails. No fence device is needed.`,
        "A node that loses the majority stops answering for the address before another node takes it over.",
      ],
      advice: [],
    };
  }
  if (!protections.some(({ kind }) => kind === "availability-mode")) {
    const gaps = protections.filter(({ kind }) => kind === "nothing").map(describeProtection);
    const pauseRisk = describePauseRisk(nodes, { input, settings });
    return {
      name: "fencing",
      explanation: [
        "Two nodes have no majority when one fails, but both have a fence device.",
        "A lost node is fenced before the other one takes over the address.",
        ...[...new Set(gaps)].map((gap) => `NOT YET: on one of the nodes, the protection is ${gap}.`),
        ...(pauseRisk ? [`NOT GUARANTEED: ${pauseRisk}.`] : []),
      ],
      advice: [
        `Test the fence devices: crm fence test ${nodes[0]}`,
        `To fail over without waiting for them, add a witness on a third machine: ${ADD_WITNESS}`,
      ],
    };
  }
  return {
    name: "availability",
    explanation: [
      "Two nodes without a witness or fence devices cannot tell a failed peer from a broken network.",
      "NOT GUARANTEED: while the nodes cannot reach each other, both may answer for the address, as with VRRP.",
    ],
    advice: [`To rule out two holders, add a witness on a third machine: ${ADD_WITNESS}`],
  };
}
