/** Describes what will keep the address on one node. The cluster derives that from its shape, whenever it changes. */

import { DRIVER_LIMITS } from "../../../core/change/driver-trials.js";
import { describeLeftovers } from "../../../core/change/setup-trials.js";
import { newlyExclusiveUnits, planUnitTrials, type TrialResult } from "../../../core/change/trials.js";
import { SHIPPED_DRIVERS } from "../../../core/cib/addresses/provider-addresses.js";
import type { Configuration, Primitive } from "../../../core/cib/configuration.js";
import { inputWithoutSecrets } from "../../../core/client/scheduler-input.js";
import { sortedKeys } from "../../../core/model/names.js";
import { shellQuote } from "../../../core/model/shell.js";
import type { ClusterState } from "../../../core/protocol/client-api.js";
import { isAvailabilityMode } from "../../../core/resources/fencing/availability-mode.js";
import { lastPassedTest } from "../../../core/resources/fencing/passed-tests.js";
import {
  describeProtection,
  excludesSecondInstance,
  nodeFencing,
  type ProtectionScope,
  protectionOf,
} from "../../../core/resources/scheduler/protection.js";
import { summarizeProtection } from "../../../core/resources/scheduler/protection-summary.js";
import { resolve } from "../../../core/resources/scheduler/resolve/resolve.js";
import type { SetupPlan } from "../../../formats/setups/configuration.js";
import type { ProviderSettings } from "../../../formats/setups/options.js";
import { describePauseRisk } from "../../../status/cluster/fencing-readiness.js";
import { CommandError } from "../../common/command-error.js";
import { ExitCode } from "../../common/exit-codes.js";
import { runTrials } from "../../operations/changes/trials.js";
import type { SessionServices } from "../../operations/session-services.js";
import { refusal } from "./hosts.js";

export interface Mode {
  readonly name: "leases" | "fencing" | "availability" | "unprotected" | "single node";
  /** Why the mode was chosen, and what it guarantees. */
  readonly explanation: readonly string[];
  /** How to make the cluster safer. */
  readonly advice: readonly string[];
}

const ADD_WITNESS = "crm cluster init qdevice --qnetd-hostname HOST";

/**
 * Returns the trials of the set-up's unit, on which its mode depends. They only read the unit's settings, and also run with
 * `--force` and for an unchanged set-up.
 */
export async function tryUnit(session: SessionServices, state: ClusterState, plan: SetupPlan): Promise<TrialResult[]> {
  const { configuration, server } = plan;
  if (server?.agent.class !== "systemd") return [];
  // The change itself tries such a unit, and is refused if the unit would leave processes running.
  const isNew = newlyExclusiveUnits(state.revision.configuration, configuration).includes(server.id);
  if (isNew && !session.options.force) return [];
  const planned = { ...state, revision: { ...state.revision, configuration } };
  return runTrials(session, planUnitTrials(planned, server.id, Date.now()));
}

/**
 * Returns the result of `describeMode`, extended by what keeps a unit on one node. `unitTrials` are the results of
 * `tryUnit`. Throws CommandError if nothing protects the address.
 */
export function describeSetupMode(state: ClusterState, plan: SetupPlan, unitTrials: readonly TrialResult[] = []): Mode {
  const { configuration, vips, server } = plan;
  const mode = describeMode(state, plan);
  if (protectionsOf(state, configuration, vips[0]).some(({ kind }) => kind === "not-needed"))
    throw refusal(
      "the address would inherit a `requires` that lets it run on two nodes: remove that from rsc_defaults",
    );
  if (server?.agent.class !== "systemd") return mode;
  const unit = server.agent.type;
  const protections = protectionsOf(state, configuration, server);
  if (protections.every(({ kind }) => kind === "not-needed")) {
    const risk = `${unit} is started elsewhere without fencing, so it may run twice while a node is cut off or hangs.`;
    return { ...mode, explanation: [...mode.explanation, risk] };
  }
  if (mode.name === "single node") return mode;
  const leftovers = describeLeftovers(unitTrials).map((sentence) => `${sentence}.`);
  if (leftovers.length > 0)
    return {
      name: "unprotected",
      explanation: [`NOT GUARANTEED: a stop of ${unit} leaves processes running, so it may run twice.`, ...leftovers],
      advice: [],
    };
  const scope = scopeOf(state, configuration);
  const settings = scope.settings.primitives.filter(({ id }) => id === server.id);
  const lines = [
    ...settings.map((each) => `The protection of ${unit} is: ${summarizeProtection(scope, each).text}.`),
    `systemd will refuse to start ${unit} on a node where the cluster does not run it.`,
  ];
  // The mode of the address would say that no fence device is needed.
  if (mode.name === "leases" && protections.some(({ kind }) => kind === "nothing"))
    return { name: "fencing", explanation: [`${unit} needs fencing, which not every node has.`, ...lines], advice: [] };
  if (mode.name !== "leases") return { ...mode, explanation: [...mode.explanation, ...lines] };
  const pauseRisk = describePauseRisk(sortedKeys(state.membership.nodes), scope);
  const explanation = [`A lost node is fenced before another one starts ${unit}.`, ...lines];
  return {
    name: "fencing",
    explanation: [...explanation, ...(pauseRisk ? [`NOT GUARANTEED: ${pauseRisk}.`] : [])],
    advice: [],
  };
}

/** Returns what a set-up with this driver can and cannot promise. */
export function describeProvider({ driver }: ProviderSettings): string[] {
  const limits = [
    `If the driver lacks the operation owner, ${DRIVER_LIMITS.owner}.`,
    `If it lacks ready too, ${DRIVER_LIMITS.both}.`,
    "NOT TESTED: no lease protects an address that the provider translates, such as an Elastic IP. A node that is cut off would keep answering.",
  ];
  return [
    "EXPERIMENTAL: drivers have not been tested with a real provider. Test a move with `crm cluster drill`.",
    "The address can move only while the provider's API works. Every move ends the open connections.",
    ...(SHIPPED_DRIVERS.includes(driver) ? [] : limits),
  ];
}

/** Returns a command for each node whose fencing has never been tested. A node cannot test its own. */
function adviseFenceTests({ membership, self, status }: ClusterState, configuration: Configuration): string[] {
  const nodes = sortedKeys(membership.nodes);
  return nodes
    .filter((node) => !lastPassedTest(configuration, status, node))
    .map((node) => {
      const place = node === self ? `, on ${nodes.find((each) => each !== self)}` : "";
      return `Test the fencing of ${node}${place}: crm fence test ${shellQuote(node)}`;
    });
}

function scopeOf(state: ClusterState, configuration: Configuration): ProtectionScope {
  const input = { ...inputWithoutSecrets(state, Date.now()), configuration };
  return { input, settings: resolve(input) };
}

/** Returns the resource's protection against split brain on each node. */
function protectionsOf(state: ClusterState, configuration: Configuration, resource: Primitive | undefined) {
  const scope = scopeOf(state, configuration);
  const settings = scope.settings.primitives.filter(({ id }) => id === resource?.id);
  return settings.flatMap((each) => sortedKeys(state.membership.nodes).map((node) => protectionOf(scope, each, node)));
}

/** Throws CommandError if the quorum options or `two-node-mode` rule out a failover. */
export function describeMode(
  state: ClusterState,
  { configuration, vips }: Pick<SetupPlan, "configuration" | "vips">,
): Mode {
  const { membership } = state;
  const nodes = sortedKeys(membership.nodes);
  if (nodes.length === 1) {
    return {
      name: "single node",
      explanation: [
        "No other node can take over the address.",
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
  const protections = protectionsOf(state, configuration, vips[0]);
  const scope = scopeOf(state, configuration);
  const needsDevices = membership.quorum.twoNode && !isAvailabilityMode(configuration, membership);
  const needed = [...protections, ...(needsDevices ? nodes.map((node) => nodeFencing(scope, node)) : [])];
  if (needed.some((each) => each.kind === "nothing" && ["no-device", "device-disabled"].includes(each.cause)))
    throw refusal(
      "with two-node-mode=consistency, a pair fails over only with fence devices or a witness: add them, or run `crm configure property two-node-mode=auto`",
    );
  if (!protections.some((each) => excludesSecondInstance(each) || each.kind === "availability-mode")) {
    return {
      name: "unprotected",
      explanation: [
        vips.length === 0
          ? "The cluster will manage no address, so a failover waits for neither a lease nor fencing."
          : "A failover waits for neither a lease nor fencing.",
        "NOT GUARANTEED: while a node is cut off or hangs, two nodes may serve at once, as with VRRP.",
      ],
      advice: [],
    };
  }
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
    const pauseRisk = describePauseRisk(nodes, scope);
    return {
      name: "fencing",
      explanation: [
        "Two nodes have no majority when one fails, but both have a fence device.",
        "A lost node is fenced before the other one takes over the address.",
        ...[...new Set(gaps)].map((gap) => `NOT YET: on one of the nodes, the protection is ${gap}.`),
        ...(pauseRisk ? [`NOT GUARANTEED: ${pauseRisk}.`] : []),
      ],
      advice: [
        ...adviseFenceTests(state, configuration),
        `To fail over an address without waiting for fencing, add a witness on a third machine: ${ADD_WITNESS}`,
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
