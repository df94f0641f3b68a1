/**
 * The DC creates, revokes and redeems join tokens, and accepts requests to rotate the key.
 *
 * Each change is a revision. A token's use is recorded in the same revision that adds the node, so neither concurrent
 * joins nor a change of DC can exceed its limit.
 */

import { type Credentials, type JoinTokenInfo, withRotationRequested } from "../../cib/credentials.js";
import { credentialsOf } from "../../cib/revision.js";
import {
  admitNode,
  MAX_TOKEN_TTL_MS,
  MAX_TOKEN_USES,
  MAX_TOKENS,
  NEW_TOKEN_HINT,
  unexpiredTokens,
} from "../../joining/admission.js";
import { memberNames } from "../../membership/view.js";
import { formatDuration } from "../../model/duration.js";
import type { Refusal } from "../../model/refusal.js";
import { cause, traceCause } from "../../model/trace.js";
import type { CredentialChange, QueuedRequest, RequestOf } from "../../protocol/client-api.js";
import { currentMembershipConfig, newestRevision } from "../context/queries.js";
import { findWriteObstacle, proposeRevision, type RevisionDraft } from "./commit.js";
import { advanceRotation, type CredentialUpdate, offlineParticipants } from "./key-rotation.js";
import { changeMembership } from "./reconfiguration.js";
import type { StepContext } from "./state.js";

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
    if (admission.kind === "new") {
      return changeMembership(
        context,
        queued,
        { kind: "change-membership", edits: admission.edits, force: false, comment },
        credentials,
      );
    }
  }
  const client = { node: queued.from, id: queued.id };
  const draft = { ...buildDraft(context, queued.author, comment, credentials), requestId: queued.request.attempt?.id };
  proposeRevision(context, draft, (revision) => ({ kind: "commit-revision", to: client, revision, message: "" }));
  return undefined;
}

function applyCredentialChange(context: StepContext, author: string, change: CredentialChange): Credentials | Refusal {
  const stored = credentialsOf(context.dc.replication.revision);
  const credentials = { ...stored, tokens: unexpiredTokens(stored.tokens, context.now.wall) };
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
  { id, node }: CredentialChangeOf<"redeem-token">,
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
  if (token.pending.includes(node)) return credentials;
  if (token.usedBy.includes(node) || token.usedBy.length >= token.maxUses)
    return denied(`has already been used by ${token.usedBy.join(", ")}`);
  const redeemed = { ...token, usedBy: [...token.usedBy, node], pending: [...token.pending, node] };
  return { ...credentials, tokens: credentials.tokens.map((each) => (each === token ? redeemed : each)) };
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

/**
 * Proposes the next automatic credentials revision, if one is due: a completed join or a key rotation phase. Shares its
 * retry backoff with membership changes.
 */
export function maintainCredentials(context: StepContext): void {
  const { phase } = context.dc;
  const { writing, proposalRetryAt } = context.dc.config;
  const { revision } = context.dc.replication;
  if (!revision.credentials || revision.previousMembership || phase !== "ready" || writing) return;
  if (proposalRetryAt > context.now.mono || findWriteObstacle(context)) return;
  const update = completeJoins(context, revision.credentials) ?? advanceRotation(context, revision.credentials);
  if (!update) return;
  proposeRevision(
    context,
    buildDraft(context, "quorated", traceCause(context, update.cause), update.credentials),
    (written) => ({
      kind: "final-written",
      revision: written,
      message: "",
    }),
  );
}

/** Once a node has been a member, its token no longer yields the key in its name, even while its daemon is stopped. */
function completeJoins(context: StepContext, credentials: Credentials): CredentialUpdate | undefined {
  const joined = memberNames(context.dc.view).filter((node) =>
    credentials.tokens.some(({ pending }) => pending.includes(node)),
  );
  if (joined.length === 0) return undefined;
  const tokens = credentials.tokens.map((token) => ({
    ...token,
    pending: token.pending.filter((node) => !joined.includes(node)),
  }));
  return {
    cause: cause("join-completed", [joined], `join completed: ${joined.join(" ")}`),
    credentials: { ...credentials, tokens },
  };
}

function buildDraft(context: StepContext, author: string, comment: string, credentials: Credentials): RevisionDraft {
  const { configuration, membership, previousMembership } = context.dc.replication.revision;
  return { author, configuration, membership, previousMembership, comment, credentials };
}
