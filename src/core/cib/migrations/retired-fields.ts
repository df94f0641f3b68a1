/**
 * Fields that a release has stored in its revisions, and that nothing reads any more.
 *
 * The codec of a revision refuses unknown fields, because they may come from a later release. It passes these through
 * unchanged, so a revision stays the same on every node, whichever release has stored or forwarded it.
 */
export const RETIRED_FIELDS = {
  /** Commit 84332516 marked a rollout that its canary test had rolled back. The result's `reason` says the same. */
  rolloutResult: ["hasFailedCanary"],
} as const;
