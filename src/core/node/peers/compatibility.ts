/**
 * Clusters whose nodes run different versions.
 *
 * Heartbeats carry the sender's feature level and the level that its newest revision requires. The DC refuses a change
 * above the level of any member, and a node below the required level does not join. As a second line of defence, the
 * codec reports a revision or request that it cannot decode completely, instead of dropping the unknown fields.
 *
 * Never: a node stores, acknowledges or builds on a revision that it has decoded only in part.
 */
import { BASE_FEATURE_LEVEL, newestFeatureUsed, supportedLevel } from "../../cib/revisions/feature-level.js";
import { compareVersions, formatVersion, type RevisionVersion } from "../../cib/revisions/revision.js";
import type { Heartbeat } from "../../membership/heartbeat.js";
import { memberNames } from "../../membership/view.js";
import type { NodeName } from "../../model/names.js";
import type { Request } from "../../protocol/client-api.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "./state.js";

/** Returns why the DC must refuse this draft of a revision, or undefined if every member can store it. */
export function findFeatureObstacle(context: StepContext, draft: object): string | undefined {
  const feature = newestFeatureUsed(draft, context.state.settings.features);
  if (!feature) return undefined;
  const olderMembers = membersBelowLevel(context, feature.level);
  if (olderMembers.length === 0) return undefined;
  return `the change uses ${feature.name} (feature level ${feature.level}): upgrade Quorate on ${olderMembers.join(", ")} first`;
}

/** Returns why this request must not be forwarded to `dc`, or undefined if the DC is not known to be too old for it. */
export function findRequestObstacle(context: StepContext, dc: NodeName, request: Request): string | undefined {
  const { peerInfo } = context.state.peers;
  const { settings } = context.state;
  const level = peerInfo[dc]?.featureLevel;
  if (level === undefined || level >= supportedLevel(settings.features)) return undefined;
  // An older DC cannot recognize a feature that is only a new value in a known field, such as the name of an agent.
  const configuration = "configuration" in request ? request.configuration : undefined;
  const feature = newestFeatureUsed({ request: { [request.kind]: request }, configuration }, settings.features);
  if (!feature || feature.level <= level) return undefined;
  return `the DC does not support ${feature.name} (feature level ${feature.level}): upgrade Quorate on ${dc} first`;
}

/** Returns the DC's other members whose feature level is lower than `level`. */
function membersBelowLevel(context: StepContext, level: number): readonly NodeName[] {
  const levelOf = (node: NodeName) => context.state.peers.peerInfo[node]?.featureLevel ?? BASE_FEATURE_LEVEL;
  return memberNames(context.dc.view).filter((node) => node !== context.self && levelOf(node) < level);
}

/** Returns why this node is too old for the configuration of a heartbeat's sender, or undefined if it is not. */
export function checkRequiredLevel(context: StepContext, { peerInfo, revision }: Heartbeat): string | undefined {
  const ownLevel = supportedLevel(context.state.settings.features);
  const requiredLevel = peerInfo?.requiredLevel ?? BASE_FEATURE_LEVEL;
  if (requiredLevel <= ownLevel || !isNewerRevision(context, revision)) return undefined;
  return upgradeAdvice(
    context,
    revision,
    `it requires feature level ${requiredLevel}, and this node has level ${ownLevel}`,
  );
}

type UnreadableRevision = MessageOf<"unreadable-revision">;

/**
 * Answers the DC if it asked this node to write the revision. Returns why this node must leave the cluster if the
 * revision is the cluster's current one. A new proposal is only rejected, and a superseded revision is skipped.
 */
export function rejectRevision(
  context: StepContext,
  { view, number, version, reason }: UnreadableRevision,
): string | undefined {
  if (view && !context.isActiveView(view)) return undefined;
  const advice = isNewerRevision(context, version) ? upgradeAdvice(context, version, reason) : undefined;
  if (view && number !== undefined)
    context.send([view.node], { kind: "acknowledge", view, number, error: advice ?? "" });
  const isProposal = version.epoch === view?.epoch;
  return isProposal ? undefined : advice;
}

/** Refuses a request that a newer member has forwarded to this DC. */
export function rejectRequest(
  context: StepContext,
  from: NodeName,
  { view, id, reason }: MessageOf<"unreadable-request">,
): void {
  const message = `the DC cannot decode this request (${reason}): upgrade Quorate on ${context.self} first`;
  context.send([from], { kind: "response", view, id, response: { kind: "refused", code: "invalid", message } });
}

function isNewerRevision(context: StepContext, version: RevisionVersion): boolean {
  return compareVersions(version, newestRevision(context.state).version) > 0;
}

function upgradeAdvice(context: StepContext, version: RevisionVersion, reason: string): string {
  return `cannot store revision ${formatVersion(version)} (${reason}): upgrade Quorate on ${context.self}`;
}
