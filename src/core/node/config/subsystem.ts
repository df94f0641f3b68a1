/** Applies the membership configuration, the timing and the keys. The DC commits revisions. */

import { isRotating } from "../../cib/membership/credentials.js";
import type { Revision } from "../../cib/revisions/revision.js";
import { cause } from "../../model/trace.js";
import type { Subsystem } from "../context/subsystem.js";
import { hasJustStartedListening } from "../peers/discovery.js";
import { recordKeyFile } from "../peers/mismatches.js";
import { awaitsFirstConfiguration } from "../peers/node-file.js";
import { forgetReplacedKey } from "../peers/retired-key.js";
import { syncHistory } from "../replication/history-sync.js";
import { restoreVotes } from "../replication/state-recovery.js";
import { maintainAdmissions } from "./admissions.js";
import { handleAnnouncement } from "./adoption.js";
import {
  commitIfWitnessStored,
  commitRevision,
  completePendingChange,
  onChangeCompleted,
  onRollbackWritten,
} from "./commit.js";
import { maintainCredentials } from "./credentials.js";
import { reportDisplacedChanges } from "./displaced-changes.js";
import { onKeyGenerated, onWitnessKeyUpdated, updateKeyring } from "./key-rotation.js";
import { migrateConfiguration } from "./migration.js";
import { recordPreflightResult, reportPreflight, runPreflight } from "./preflight.js";
import {
  applyMembershipConfig,
  completePreflight,
  handleRevisionNotice,
  maintainMembershipConfig,
  onFinalRevisionWritten,
  onJointRevisionWritten,
  onNoticedRevisionPersisted,
  reconfigurationDeadline,
} from "./reconfiguration.js";
import { initialConfigDcState, initialConfigState, type NodeState } from "./state.js";
import { applyTiming, maintainTiming, timingDeadline } from "./timing.js";

export const CONFIG = {
  name: "config",

  initialState: initialConfigState,
  initialDcState: (_, now) => initialConfigDcState(now),
  inputs: {
    announcement: handleAnnouncement,
    "preflight-finished": (context, { correlationId, problem }) => reportPreflight(context, correlationId, problem),
    "key-file": (context, { path, content }) =>
      recordKeyFile(context, path, content, context.state.config.keys.ring.current),
    "key-generated": (context, { key }) => onKeyGenerated(context, key),
    "witness-key-updated": (context, { correlationId, stored }) => onWitnessKeyUpdated(context, correlationId, stored),
  },
  messages: { "notify-revision": (context, { revision }) => handleRevisionNotice(context, revision) },
  messagesFromDc: { "run-preflight": runPreflight },
  messagesToDc: { "preflight-result": (context, message, from) => recordPreflightResult(context, from.node, message) },
  writes: { notice: (context, { revision }, error) => onNoticedRevisionPersisted(context, revision, error) },
  continuations: {
    "commit-revision"(context, { to, revision, message }, error) {
      commitRevision(context, to, revision, message, error);
      context.resumeAfterWrite();
    },
    "change-completed"(context, { to, revision, message }) {
      onChangeCompleted(context, to, revision, message);
      context.resumeAfterWrite();
    },
    "joint-written"(context, { to, revision, message }, error) {
      onJointRevisionWritten(context, to, revision, message, error);
      syncHistory(context);
    },
    "final-written"(context, { to, revision, message }, error) {
      onFinalRevisionWritten(context, to, revision, message, error);
      context.resumeAfterWrite();
    },
    "quorum-forced"(context, { to, revision, message }, error) {
      commitRevision(context, to, revision, message, error);
      // No older revision matters any more, so members with a damaged disk may vote.
      if (!error) restoreVotes(context);
      context.abortTransition(cause("quorum-forced", [], "quorum forced by an administrator"));
      context.resumeAfterWrite();
    },
    "rollback-written"(context, { to, revision, error }) {
      onRollbackWritten(context, to, revision, error);
      context.resumeAfterWrite();
    },
  },
  prepare(context) {
    if (applyMembershipConfig(context)) context.driveMembership({ kind: "nodes", nodeIds: context.state.nodeIds });
    if (applyTiming(context)) context.driveMembership({ kind: "timing", timing: context.state.timing });
    updateKeyring(context);
    forgetReplacedKey(context, context.state.config.keys.ring.current);
  },
  reconcile(context) {
    if (context.state.dc?.phase !== "ready") return;
    if (commitIfWitnessStored(context) || completePreflight(context)) context.resumeAfterWrite();
    completePendingChange(context);
    // An automatic change would become the first revision, in place of the file.
    if (awaitsFirstConfiguration(context.state) || hasJustStartedListening(context.state)) return;
    maintainMembershipConfig(context);
    maintainAdmissions(context);
    maintainCredentials(context);
    maintainTiming(context);
    reportDisplacedChanges(context);
    migrateConfiguration(context);
  },
  polls: ({ dc }) => dc !== undefined && isChangeUnfinished(dc.replication.revision),
  deadline: ({ dc, membershipConfig }, now) =>
    dc ? Math.min(reconfigurationDeadline(dc, membershipConfig, now), timingDeadline(dc, now)) : Infinity,
  hasVisibleChange: (a, b) => a.membershipConfig !== b.membershipConfig,
} as const satisfies Subsystem<NodeState>;

/** Returns whether the DC has to write another revision. It may be waiting for a backoff, a lease or the witness. */
function isChangeUnfinished({ pending, previousMembership, credentials }: Revision): boolean {
  return (
    pending !== undefined ||
    previousMembership !== undefined ||
    credentials?.admissions?.some(({ quorumBefore }) => quorumBefore) ||
    (credentials !== undefined && isRotating(credentials))
  );
}
