/**
 * Clusters whose nodes run different versions.
 *
 * Heartbeats carry the sender's feature level and the level that its newest revision requires. The DC refuses a change
 * above the level of any node, and a node below the required level does not join. As a second line of defence, the
 * codec reports a revision or request that it cannot decode completely, instead of dropping the unknown fields.
 *
 * Never: a node stores, acknowledges or builds on a revision that it has decoded only in part.
 */

import type { Configuration } from "../../cib/configuration.js";
import { applyEdit } from "../../cib/editing/edits.js";
import {
  BASE_FEATURE_LEVEL,
  FEATURES,
  type Feature,
  newestFeatureUsed,
  supportedLevel,
} from "../../cib/revisions/feature-level.js";
import { compareVersions, formatVersion, type Revision, type RevisionVersion } from "../../cib/revisions/revision.js";
import type { Heartbeat } from "../../cluster/membership/heartbeat.js";
import { memberNames } from "../../cluster/membership/view.js";
import { type NodeName, sortedKeys } from "../../model/names.js";
import type { Request } from "../../protocol/client-api.js";
import type { MessageOf } from "../../protocol/peer-messages.js";
import { newestRevision } from "../context/queries.js";
import type { StepContext } from "./state.js";

/** Returns why the DC must refuse this draft of a revision, or undefined if every node can store it. */
export function findFeatureObstacle(context: StepContext, draft: object): string | undefined {
  const feature = newestFeatureUsed(draft, enforcedFeatures(context));
  if (!feature) return undefined;
  const older = nodesBelowLevel(context, feature.level);
  if (older.length === 0) return undefined;
  const offline = older.filter((node) => !memberNames(context.dc.view).includes(node));
  const advice = offline.length > 0 ? `; start ${offline.join(", ")}, or remove a node that will not return` : "";
  return `the change uses ${feature.name} (feature level ${feature.level}): upgrade Quorate on ${older.join(", ")} first${advice}`;
}

/** Returns the DC's new revision with the level that its content and its pending change require. */
export function withFeatureLevel(context: StepContext, revision: Revision): Revision {
  const feature = enforcedFeatures(context).findLast((each) => usesFeature(revision, each));
  return feature ? { ...revision, featureLevel: feature.level } : revision;
}

/** Returns why this request must not be forwarded to `dc`, or undefined if the DC is not known to be too old for it. */
export function findRequestObstacle(context: StepContext, dc: NodeName, request: Request): string | undefined {
  const { features = FEATURES } = context.state.settings;
  const level = context.state.peers.peerInfo[dc]?.featureLevel;
  if (level === undefined || level >= supportedLevel(features)) return undefined;
  // An older DC cannot recognize a feature that is only a new value in a known field, such as the name of an agent.
  const configuration = requestedConfiguration(context, request);
  const unused = features.filter((feature) => !usesFeature(newestRevision(context.state), feature));
  const feature = newestFeatureUsed({ request: { [request.kind]: request }, configuration }, unused);
  if (!feature || feature.level <= level) return undefined;
  return `the DC does not support ${feature.name} (feature level ${feature.level}): upgrade Quorate on ${dc} first`;
}

/** Returns why the DC must not pass this request on to a member, or undefined if that member understands it. */
export function findRelayObstacle(context: StepContext, node: NodeName, request: Request): string | undefined {
  const feature = newestFeatureUsed({ request: { [request.kind]: request } }, context.state.settings.features);
  if (!feature || !nodesBelowLevel(context, feature.level).includes(node)) return undefined;
  return `${node} does not support ${feature.name} (feature level ${feature.level}): upgrade Quorate there first`;
}

function requestedConfiguration({ state }: StepContext, request: Request): Configuration | undefined {
  if (request.kind !== "edit") return "configuration" in request ? request.configuration : undefined;
  const edited = applyEdit(newestRevision(state).configuration, request.edit, sortedKeys(state.nodeIds));
  return edited.kind === "changed" ? edited.configuration : undefined;
}

function usesFeature(revision: Revision, feature: Feature): boolean {
  return [revision, revision.pending ?? {}].some((content) => newestFeatureUsed(content, [feature]) !== undefined);
}

/**
 * Returns the features that raise the level of the DC's next revision. An older DC stores a new option as a custom one,
 * without a level. That option counts only once all nodes know it, or it would block every change and expel the older nodes.
 */
function enforcedFeatures(context: StepContext): readonly Feature[] {
  const { features = FEATURES } = context.state.settings;
  const isInherited = (feature: Feature) =>
    feature.level > levelInUse(context) && usesFeature(newestRevision(context.state), feature);
  return features.filter((feature) => !isInherited(feature) || nodesBelowLevel(context, feature.level).length === 0);
}

function levelInUse({ state }: StepContext): number {
  return newestRevision(state).featureLevel ?? BASE_FEATURE_LEVEL;
}

/**
 * Returns the other nodes that are not known to support `level`. Offline nodes count until that level is in use, because
 * its first use would lock them out.
 */
function nodesBelowLevel(context: StepContext, level: number): readonly NodeName[] {
  const levelOf = (node: NodeName) => context.state.peers.peerInfo[node]?.featureLevel ?? BASE_FEATURE_LEVEL;
  const nodes = level > levelInUse(context) ? sortedKeys(context.state.nodeIds) : memberNames(context.dc.view);
  return nodes.filter((node) => node !== context.self && levelOf(node) < level);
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
