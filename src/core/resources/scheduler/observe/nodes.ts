/** The state of each node, and whether it must and can be fenced (Pacemaker Explained, "Node State"). */
import type { PartialMembership } from "../../../cib/imported-status.js";
import { parseBoolean } from "../../../model/boolean.js";
import { type PublicText, publicText } from "../../../model/public-text.js";
import type { ScheduleInput } from "../input.js";
import type { NodeReport } from "../node-reports.js";
import type { NodeSettings, Settings } from "../resolve/settings.js";
import { isExemptFromFencing } from "./lost-nodes.js";
import type { ObservedNode, Presence, UncleanCause } from "./observation.js";

interface Membership {
  readonly presence: Presence;
  readonly unclean?: UncleanCause;
}

/** Returns a node's state according to its membership and attributes. Resource failures may make it worse. */
export function observeNode(
  input: ScheduleInput,
  settings: Settings,
  { index, name, attributes }: NodeSettings,
  state: NodeReport | undefined,
): ObservedNode {
  const shutdown = isAttributeSet(attributes.shutdown);
  const maintenance = isAttributeSet(attributes.maintenance);
  const fencing = settings.options["stonith-enabled"];
  const membership = fencing ? membershipWithFencing(settings, state) : membershipWithoutFencing(state);
  let { presence, unclean } = membership;
  if ((unclean?.kind === "lost" || unclean?.kind === "unseen") && isExemptFromFencing(settings, state))
    unclean = undefined;
  if (
    fencing &&
    (isFencingRequested(input, name) || (presence !== "offline" && isAttributeSet(attributes.terminate)))
  ) {
    unclean = { kind: "requested" };
    if (presence === "awaited") presence = "offline";
  } else if (presence === "online" && !shutdown && !maintenance && fencesOnQuorumLoss(input, settings, state)) {
    unclean = { kind: "no-quorum" };
  }
  const standby = isAttributeSet(attributes.standby);
  return {
    index,
    name,
    presence,
    unclean,
    fence: false,
    standby,
    standbyOnFail: undefined,
    maintenance,
    shutdown,
    available: presence === "online" && !unclean && !standby && !maintenance && !shutdown,
    unfence: undefined,
  };
}

/** Returns whether a special node attribute is true or a nonzero number, such as a timestamp. */
export function isAttributeSet(value: string | undefined): boolean {
  return value !== undefined && (parseBoolean(value) ?? Boolean(Number.parseInt(value, 10)));
}

function membershipWithFencing(settings: Settings, report: NodeReport | undefined): Membership {
  const partial = report?.imported?.partial;
  if (partial) return partialMembership(settings, partial);
  switch (report?.state) {
    case undefined:
    case "unseen":
      return { presence: "offline", unclean: settings.options["startup-fencing"] ? { kind: "unseen" } : undefined };
    case "member":
      return { presence: "online" };
    case "lost":
      return report.awaited ? { presence: "awaited" } : { presence: "offline", unclean: { kind: "lost" } };
    case "fenced":
    case "left":
      return { presence: "offline" };
  }
}

function partialMembership(settings: Settings, partial: PartialMembership): Membership {
  if (partial.kind === "daemon-lost") return { presence: "pending", unclean: { kind: "daemon-lost" } };
  if (partial.kind === "rejected")
    return { presence: partial.inMembership ? "pending" : "offline", unclean: { kind: "rejected" } };
  const timedOut = joinDeadline(settings, partial) <= settings.now;
  return { presence: "pending", unclean: timedOut ? { kind: "pending-timeout" } : undefined };
}

/**
 * Returns a node's presence when `stonith-enabled` is false: a node that does not respond counts as running nothing
 * (Pacemaker Explained, "Cluster Options").
 */
function membershipWithoutFencing(report: NodeReport | undefined): Membership {
  if (report?.state === "lost" && report.awaited) return { presence: "awaited" };
  return { presence: (report?.imported?.joined ?? report?.state === "member") ? "online" : "offline" };
}

/**
 * Returns when (ms) `node-pending-timeout` ends for a member whose daemon has not appeared. Infinity if it does not
 * apply.
 */
export function joinDeadline({ options }: Settings, partial: PartialMembership | undefined): number {
  const timeoutMs = options["node-pending-timeout"];
  return partial?.kind === "joining" && partial.waitingSince && timeoutMs > 0
    ? partial.waitingSince + timeoutMs
    : Infinity;
}

/**
 * Returns whether `no-quorum-policy` requires the node to be fenced now. Quorate rule: a node that never had quorum has
 * started nothing, and fencing it would keep the cluster from forming.
 */
function fencesOnQuorumLoss(input: ScheduleInput, { options }: Settings, state: NodeReport | undefined): boolean {
  if (input.quorate || !options["stonith-enabled"] || options["maintenance-mode"]) return false;
  const hadQuorum = input.status.imported?.hadQuorum ?? state?.wasQuorate ?? false;
  return hadQuorum && ["fence", "suicide"].includes(options["no-quorum-policy"]);
}

function isFencingRequested({ status }: ScheduleInput, name: string): boolean {
  return status.oneShotRequests.some((request) => request.kind === "fence" && request.node === name);
}

/** Returns whether this partition may fence a node now (Pacemaker Explained, "Fencing and Quorum"). */
export function canFence(
  input: ScheduleInput,
  { options, hasFenceDevice }: Settings,
  nodes: readonly ObservedNode[],
  target: ObservedNode,
): boolean {
  if (!hasFenceDevice) return false;
  // Quorate rule: a node never fences itself, so the last node only stops its resources if it lacks quorum or shuts down.
  const alone = !nodes.some(({ index, presence }) => index !== target.index && presence === "online");
  const stopsAnyway = target.shutdown || (!input.quorate && options["no-quorum-policy"] !== "ignore");
  if (alone && target.presence === "online" && stopsAnyway) return false;
  if (!options["stonith-enabled"] || options["maintenance-mode"]) return false;
  return input.quorate || options["no-quorum-policy"] === "ignore" || target.presence !== "offline";
}

/** Completes the sentence "NODE is unclean: ...". */
export function describeUnclean(cause: UncleanCause): PublicText {
  if (cause.kind === "failure") return publicText`${cause.operation} of ${cause.resource} failed there`;
  if (cause.kind === "active-while-offline")
    return publicText`it went offline while ${cause.resource} was active there`;
  if (cause.kind === "ticket") return publicText`it runs a resource that needs the lost ticket ${cause.ticket}`;
  return publicText`${UNCLEAN_TEXTS[cause.kind]}`;
}

const UNCLEAN_TEXTS = {
  lost: "it left the cluster unexpectedly",
  unseen: "the cluster has never seen it",
  "daemon-lost": "its daemon no longer responds",
  "pending-timeout": "it did not join within node-pending-timeout",
  rejected: "the DC rejected it as a member",
  requested: "an administrator asked for it to be fenced",
  "no-quorum": "its partition lost quorum",
} as const;
