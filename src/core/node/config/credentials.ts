/**
 * The DC creates, revokes and redeems join tokens, and accepts requests to rotate the key.
 *
 * Each change is a revision. A token's use is committed before the machine gets the key, so neither concurrent joins nor
 * a change of DC can exceed its limit. admissions.ts continues the join.
 */

import {
  type Credentials,
  type JoinTokenInfo,
  withAdmission,
  withRotationRequested,
} from "../../cib/membership/credentials.js";
import { CLUSTER_AUTHOR, credentialsOf } from "../../cib/revisions/revision.js";
import {
  admitNode,
  MAX_TOKEN_TTL_MS,
  MAX_TOKEN_USES,
  MAX_TOKENS,
  NEW_TOKEN_HINT,
  unexpiredTokens,
  withoutExpired,
} from "../../cluster/joining/admission.js";
import { memberNames } from "../../cluster/membership/view.js";
import { formatDuration } from "../../model/duration.js";
import type { Refusal } from "../../model/refusal.js";
import { traceCause } from "../../model/trace.js";
import type { CredentialChange, QueuedRequest, RequestOf } from "../../protocol/client-api.js";
import { currentMembershipConfig, newestRevision } from "../context/queries.js";
import { findWriteObstacle, proposeRevision, type RevisionDraft } from "./commit.js";
import { advanceRotation, offlineParticipants } from "./key-rotation.js";
import { planMembershipChange } from "./reconfiguration.js";
import type { StepContext } from "./state.js";
import { setConfigState } from "./writer.js";

type CredentialChangeOf<Kind> = Extract<CredentialChange, { kind: Kind }>;

export function changeCredentials(
  context: StepContext,
  queued: QueuedRequest,
  { change, comment }: RequestOf<"change-credentials">,
): Refusal | undefined {
  const obstacle = findWriteObstacle(context);
  if (obstacle) return { code: "no-quorum", message: `cannot change or use keys and join tokens: ${obstacle}` };
  const credentials = applyCredentialChange(context, queued.author, change);
  if ("code" in credentials) return credentials;
  if (change.kind === "redeem-token") {
    const admission = admitNode(currentMembershipConfig(context.state), change);
    if (admission.kind === "refused") return { code: admission.code, message: admission.message };
    const plan = admission.kind === "new" && planMembershipChange(context, admission.edits, false);
    if (plan && "code" in plan) return plan;
    // A repeated join gets the full time again.
    if (context.state.config.awaitedJoin?.node === change.node) setConfigState(context, { awaitedJoin: undefined });
  }
  const client = { node: queued.from, id: queued.id };
  const draft = { ...buildDraft(context, queued.author, comment, credentials), requestId: queued.request.attempt?.id };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", to: client, revision, message: "" }));
  return undefined;
}

function applyCredentialChange(context: StepContext, author: string, change: CredentialChange): Credentials | Refusal {
  const stored = credentialsOf(context.dc.replication.revision);
  const credentials = withoutExpired(stored, context.now.wall);
  switch (change.kind) {
    case "create-token":
      return createToken(credentials, change, author, context.now.wall);
    case "revoke-token":
      return revokeToken(credentials, change);
    case "redeem-token":
      return redeemToken(context, credentials, change);
    case "rotate-key":
      return requestRotation(context, credentials, change);
  }
}

function createToken(
  credentials: Credentials,
  change: CredentialChangeOf<"create-token">,
  author: string,
  wallNowMs: number,
): Credentials | Refusal {
  const { id, secret, ttlMs, maxUses } = change;
  const { tokens } = credentials;
  const invalid = (message: string): Refusal => ({ code: "invalid", message });
  if (!/^[0-9a-f]{12}$/.test(id) || !/^[0-9a-f]{32}$/.test(secret)) return invalid("the join token is malformed");
  if (ttlMs < 1000 || ttlMs > MAX_TOKEN_TTL_MS)
    return invalid(`the lifetime of a join token must be between 1s and ${formatDuration(MAX_TOKEN_TTL_MS)}`);
  if (maxUses < 1 || maxUses > MAX_TOKEN_USES) return invalid(`a join token must allow 1 to ${MAX_TOKEN_USES} uses`);
  if (tokens.some((token) => token.id === id))
    return { code: "already-exists", message: `join token ${id} already exists` };
  if (tokens.length >= MAX_TOKENS)
    return invalid(`there are already ${MAX_TOKENS} join tokens: revoke one with \`crm cluster token revoke ID\``);
  const token = {
    id,
    secret,
    author,
    created: wallNowMs,
    expires: wallNowMs + ttlMs,
    maxUses,
    usedBy: [],
    pending: [],
  };
  return { ...credentials, tokens: [...tokens, token] };
}

function revokeToken(credentials: Credentials, { id }: CredentialChangeOf<"revoke-token">): Credentials | Refusal {
  if (id === undefined) return { ...credentials, tokens: [] };
  const tokens = credentials.tokens.filter((token) => token.id !== id);
  if (tokens.length < credentials.tokens.length) return { ...credentials, tokens };
  return { code: "no-such-object", message: `there is no join token ${id}: see crm cluster token list` };
}

function redeemToken(
  context: StepContext,
  credentials: Credentials,
  { id, node, addresses }: CredentialChangeOf<"redeem-token">,
): Credentials | Refusal {
  const denied = (reason: string): Refusal => ({
    code: "not-permitted",
    message: `join token ${id} ${reason}: ${NEW_TOKEN_HINT}`,
  });
  const token = credentials.tokens.find((each) => each.id === id);
  if (!token) return denied("has expired or was revoked");
  if (memberNames(context.dc.view).includes(node)) {
    const message = `${node} is already a running member of this cluster: if this is another machine, change its host name`;
    return { code: "already-exists", message };
  }
  const isListed = Object.hasOwn(context.state.nodeIds, node);
  const earlier = credentials.admissions?.find((each) => isListed && each.node === node);
  const admitted = withAdmission(credentials, { ...earlier, node, addresses });
  if (token.pending.includes(node)) return admitted;
  if (token.usedBy.includes(node) || token.usedBy.length >= token.maxUses)
    return denied(`has already been used by ${token.usedBy.join(", ")}`);
  const redeemed = { ...token, usedBy: [...token.usedBy, node], pending: [...token.pending, node] };
  return { ...admitted, tokens: credentials.tokens.map((each) => (each === token ? redeemed : each)) };
}

function requestRotation(
  context: StepContext,
  credentials: Credentials,
  { excludeOffline }: CredentialChangeOf<"rotate-key">,
): Credentials | Refusal {
  const offline = offlineParticipants(context.state);
  if (offline.length === 0 || excludeOffline) return { ...withRotationRequested(credentials), excluded: offline };
  const message =
    `the new key cannot be sent to ${offline.join(", ")} (offline): try again once they are online, ` +
    "or use --exclude-offline and install the new key there manually";
  return { code: "unsafe", message };
}

export function listJoinTokens({ state, now }: StepContext): readonly JoinTokenInfo[] {
  const tokens = unexpiredTokens(credentialsOf(newestRevision(state)).tokens, now.wall);
  return tokens.map(({ id, author, expires, maxUses, usedBy }) => ({ id, author, expires, maxUses, usedBy }));
}

/** Proposes the next phase of a key rotation, if one is due. Shares its retry backoff with membership changes. */
export function maintainCredentials(context: StepContext): void {
  const { phase } = context.dc;
  const { writing, proposalRetryAt } = context.dc.config;
  const { revision } = context.dc.replication;
  if (!revision.credentials || revision.previousMembership || phase !== "ready" || writing) return;
  if (proposalRetryAt > context.now.mono || findWriteObstacle(context)) return;
  const update = advanceRotation(context, revision.credentials);
  if (!update) return;
  proposeRevision(
    context,
    buildDraft(context, CLUSTER_AUTHOR, traceCause(context, update.cause), update.credentials),
    (written) => ({
      kind: "final-written",
      revision: written,
      message: "",
    }),
  );
}

function buildDraft(context: StepContext, author: string, comment: string, credentials: Credentials): RevisionDraft {
  const { configuration, membership, previousMembership } = context.dc.replication.revision;
  return { author, configuration, membership, previousMembership, comment, credentials };
}
