/**
 * Drives the rollout in the DC's revision. Each step is derived from that revision and the members' reports, so a new
 * DC continues where the last one stopped, and a node that joins is included.
 *
 * Never: a node installs before every member has validated; two nodes are told to install at once; a rollout is
 * committed while one of the `rolloutMembers` lacks its files, or is still testing them.
 */

import { isAddressAgent } from "../../cib/agent-traits.js";
import { mergeReports } from "../../cib/files/canary-report.js";
import { endRollout } from "../../cib/files/file-changes.js";
import { rolloutMembers, rolloutProgress } from "../../cib/files/file-status.js";
import {
  type ManagedFiles,
  type Rollout,
  type RolloutResult,
  resourcesOf,
  summarizeRollout,
} from "../../cib/files/managed-files.js";
import { withoutTestResults } from "../../cib/migrations/rollout-ending.js";
import { CLUSTER_AUTHOR } from "../../cib/revisions/revision.js";
import { conditionsChange } from "../../cib/status-changes.js";
import { memberNames } from "../../cluster/membership/view.js";
import { withStatedChanges } from "../../health/canary/stated-changes.js";
import { KEPT_ENTRIES } from "../../journal/entries.js";
import { describeRolloutEvent, type RolloutEvent } from "../../journal/rollout-text.js";
import { at } from "../../model/collections.js";
import type { Millis } from "../../model/duration.js";
import type { NodeName } from "../../model/names.js";
import { cause, traceCause } from "../../model/trace.js";
import { tryView } from "../../resources/scheduler/checked-view.js";
import { standbysFirst } from "../../resources/scheduler/reload-order.js";
import { findServices } from "../../resources/scheduler/services.js";
import { findChangeObstacle, proposeRevision } from "../config/commit.js";
import { isUpgradeComplete } from "../config/migration.js";
import { currentSchedulerInput } from "../controller/scheduler-input.js";
import { waitsOnlyForDrains } from "../controller/slow-actions.js";
import { appendEntry } from "../journal/replication.js";
import { changeStatus } from "../replication/broadcast.js";
import type { StepContext } from "./state.js";
import { setFilesDcState } from "./writer.js";

/** For the validation, and for each installation and canary test on a node. */
const STEP_TIMEOUT_MS: Millis = 180_000;
/**
 * How long a step waits for the cluster to become idle. Resources that are about to start should do so with proven
 * files, and one that starts with the new files may yet fail.
 */
const SETTLE_TIMEOUT_MS: Millis = 60_000;
/** How long after a change of membership a commit waits for an address to fail over, or for its daemon to restart. */
const HOLDER_TIMEOUT_MS: Millis = 30_000;
const VALIDATION_GRACE_MS: Millis = 5000;
/** The time that a new DC gives the members' journals to arrive. */
const JOURNAL_SYNC_MS: Millis = 2000;

type Ending = Pick<RolloutResult, "outcome" | "reason" | "skippedTests" | "report">;

/**
 * Advances the rollout, and proposes its end once the outcome is known. The timeouts are long, so noticing them at a
 * heartbeat is enough.
 */
export function advanceRollout(context: StepContext): void {
  const { files } = context.dc.replication.revision;
  if (!files) return;
  journalResults(context, files.results);
  const { rollout } = files;
  if (rollout && context.dc.files.rolloutWait?.id !== rollout.id) adoptRollout(context, rollout);
  // It is too late for a failure. The members would return to the old files just as the new ones become current.
  if (isWritingCommit(context)) return;
  const ending = rollout && (findFailure(context, files, rollout) ?? advanceMembers(context, files, rollout));
  // The members roll back at once, even if no revision can be written now.
  if (!rollout || (ending && ending.outcome !== "committed")) withdrawInstructions(context);
  if (rollout && ending) proposeEnding(context, files, rollout, ending);
}

function isWritingCommit({ dc }: StepContext): boolean {
  return dc.config.writing && dc.config.lastProposed === dc.files.rolloutWait?.commitNumber;
}

function adoptRollout(context: StepContext, { id, files }: Rollout): void {
  measureWait(context, id, "");
  // An inherited rollout was started by an earlier DC.
  if (context.dc.replication.revision.version.epoch === context.dc.view.id.epoch)
    journalStep(context, { id, step: "started", paths: files.map(({ path }) => path), reason: "" });
}

function findFailure(context: StepContext, files: ManagedFiles, { id }: Rollout): Ending | undefined {
  const { rolloutWait: wait } = context.dc.files;
  if (wait?.id === id && wait.failure) return wait.failure;
  for (const node of rolloutMembers(files, context.state.status)) {
    const verdict = context.state.status.nodes[node]?.conditions?.files?.rollout;
    if (verdict?.id !== id || verdict.state === "valid" || verdict.state === "testing") continue;
    if (verdict.state === "invalid" && awaitsValidations(context, files, id)) continue;
    const step = { invalid: "validation failed: ", failed: "", harmful: "with the new files, " }[verdict.state];
    return fail(context, id, verdict.state, [node], `on ${node}, ${step}${verdict.reason}`);
  }
  return undefined;
}

/** A node sets a pushed edit aside when it validates, so a rejection gives the others a moment for that. */
function awaitsValidations({ state, dc, now }: StepContext, files: ManagedFiles, id: string): boolean {
  const isRecent = now.mono < (dc.files.rolloutWait?.since ?? 0) + VALIDATION_GRACE_MS;
  return isRecent && rolloutProgress(files, state.status, id)?.phase === "validating";
}

/** Remembers the failure, because the node that reported it may leave before it is written. */
function fail(
  context: StepContext,
  id: string,
  kind: "invalid" | "failed" | "harmful" | "timeout",
  nodes: readonly NodeName[],
  text: string,
): Ending {
  const isLate = kind === "failed" || kind === "harmful";
  const hasInstalled =
    isLate || Object.values(context.state.status.nodes).some(({ conditions }) => conditions?.installing === id);
  const reason = traceCause(context, cause("rollout-failed", [kind, ...nodes], text));
  const failure = {
    outcome: hasInstalled ? "rolled-back" : "rejected",
    reason,
    ...collectTests(context, id, kind === "harmful" ? nodes : []),
  } as const;
  setFilesDcState(context, { rolloutWait: { id, step: "", since: context.now.mono, failure } });
  return failure;
}

function advanceMembers(context: StepContext, files: ManagedFiles, rollout: Rollout): Ending | undefined {
  const { id } = rollout;
  const progress = rolloutProgress(files, context.state.status, id);
  if (!progress || "result" in progress) return undefined;
  if (findChangeObstacle(context)) {
    measureWait(context, id, "quorum");
    return undefined;
  }
  const { phase, nodes, done } = progress;
  // A daemon that has restarted waits for a new turn.
  if (phase === "validating") withdrawInstructions(context, nodes);
  if (nodes.length > 0) {
    const step = `${phase} on ${nodes.join(", ")}`;
    if (measureWait(context, id, step) < STEP_TIMEOUT_MS) return undefined;
    return fail(context, id, "timeout", nodes, `${step} did not finish in ${STEP_TIMEOUT_MS / 1000} s`);
  }
  if (measureWait(context, id, `settling after ${done.length}`) < SETTLE_TIMEOUT_MS && !isSettled(context))
    return undefined;
  // A node that has shut down stays in the view for a moment. It catches up when it returns.
  const remaining = rolloutMembers(files, context.state.status).filter((node) => !done.includes(node));
  if (remaining.length === 0)
    return awaitsHolder(context, rollout)
      ? undefined
      : { outcome: "committed", reason: "", ...collectTests(context, id, done) };
  const [next] = standbysFirst(currentSchedulerInput(context), resourcesOf(rollout.files), remaining);
  if (next) instructNode(context, rollout, next.node);
  return undefined;
}

/** Returns the tests that any member has skipped, and the report of the `testers`. The verdicts end with the rollout. */
function collectTests(
  { state, dc }: StepContext,
  id: string,
  testers: readonly NodeName[],
): Pick<Ending, "skippedTests" | "report"> {
  const verdictOf = (node: NodeName) => {
    const verdict = state.status.nodes[node]?.conditions?.files?.rollout;
    return verdict?.id === id ? verdict : undefined;
  };
  const skippedTests = memberNames(dc.view).flatMap(
    (node) => verdictOf(node)?.skippedTests?.map((each) => ({ ...each, node })) ?? [],
  );
  const reports = testers.flatMap((node) => verdictOf(node)?.report ?? []);
  return {
    ...(skippedTests.length > 0 && { skippedTests }),
    ...(reports.length > 0 && { report: mergeReports(reports) }),
  };
}

/** Returns whether an address may have just left with its node. Its next holder has to test the files with clients. */
function awaitsHolder(context: StepContext, { files, skipsCanary }: Rollout): boolean {
  const { nodes } = context.state.status;
  const isRecent = context.now.mono < context.dc.installedAt + HOLDER_TIMEOUT_MS;
  if (skipsCanary || !isRecent || Object.values(nodes).every(({ state }) => state === "member")) return false;
  const input = currentSchedulerInput(context);
  const view = tryView(input);
  if (!view) return false;
  const resources = resourcesOf(files);
  const isOnMember = ({ node }: { readonly node: number }) =>
    nodes[at(view.observation.nodes, node).name]?.state === "member";
  return findServices({ ...view, input })
    .filter(({ parts }) => parts.some(({ id }) => resources.includes(id)))
    .flatMap(({ parts }) => parts.flatMap(({ id }) => view.observation.instancesOf.get(id) ?? []))
    .some(({ resource, active }) => isAddressAgent(resource.agent) && !active.some(isOnMember));
}

function isSettled(context: StepContext): boolean {
  const { dc, state } = context;
  const isIdle =
    (!dc.controller.transition || waitsOnlyForDrains(context, dc.controller.transition)) &&
    dc.controller.rescheduleReason === undefined &&
    dc.controller.schedulerRun === undefined;
  // A standby that restarts its daemon during the rollout has yet to test the files, and the holder must not overtake it.
  const awaitsDaemon = Object.values(state.status.nodes).some(
    ({ awaited, conditions }) => awaited && conditions?.files?.rollout,
  );
  return isIdle && !awaitsDaemon && state.status.leases?.expired !== false;
}

/** Returns how long the rollout has been at this step. */
function measureWait(context: StepContext, id: string, step: string): Millis {
  const { rolloutWait: wait } = context.dc.files;
  if (wait?.id === id && wait.step === step) return context.now.mono - wait.since;
  setFilesDcState(context, { rolloutWait: { id, step, since: context.now.mono } });
  return 0;
}

function instructNode(context: StepContext, { id, files }: Rollout, node: NodeName): void {
  changeStatus(context, [conditionsChange(context.state.status, node, { installing: id })], { kind: "nothing" });
  journalStep(context, { id, step: "installing", paths: files.map(({ path }) => path), node, reason: "" });
}

function withdrawInstructions(context: StepContext, nodes: readonly NodeName[] = memberNames(context.dc.view)): void {
  const changes = nodes
    .filter((node) => context.state.status.nodes[node]?.conditions?.installing !== undefined)
    .map((node) => conditionsChange(context.state.status, node, { installing: undefined }));
  changeStatus(context, changes, { kind: "nothing" });
}

function proposeEnding(context: StepContext, files: ManagedFiles, rollout: Rollout, ending: Ending): void {
  const { writing, proposalRetryAt } = context.dc.config;
  const { revision } = context.dc.replication;
  if (writing || revision.previousMembership || proposalRetryAt > context.now.mono || findChangeObstacle(context))
    return;
  const result = {
    id: rollout.id,
    paths: rollout.files.map(({ path }) => path),
    summary: summarizeRollout(rollout),
    ...ending,
    time: context.now.wall,
  };
  const mayBeTooNew = revision.revertsParent && !isUpgradeComplete(context.state);
  const text = describeRolloutEvent({ ...result, step: result.outcome });
  const draft = {
    author: CLUSTER_AUTHOR,
    comment: traceCause(context, cause(result.outcome, [result.id], text)),
    configuration: ending.report ? withStatedChanges(revision.configuration, ending.report) : revision.configuration,
    membership: revision.membership,
    files: endRollout(files, mayBeTooNew ? withoutTestResults(result) : result),
  };
  proposeRevision(context, draft, (written) => ({ kind: "final-written", revision: written, message: "" }));
  const { rolloutWait } = context.dc.files;
  if (ending.outcome === "committed" && rolloutWait)
    setFilesDcState(context, { rolloutWait: { ...rolloutWait, commitNumber: context.dc.config.lastProposed } });
}

/**
 * Adds the rollout results that the journal lacks. The journal is not synced with the revision, so a power cut can lose
 * the entry for a result.
 */
function journalResults(context: StepContext, results: ManagedFiles["results"]): void {
  const { journaledResults: known, rolloutWait } = context.dc.files;
  if (known?.results === results) return;
  const since = known?.since ?? context.now.mono;
  if (!known) setFilesDcState(context, { journaledResults: { since } });
  if (context.now.mono < since + JOURNAL_SYNC_MS && !results.some(({ id }) => id === rolloutWait?.id)) return;
  const entries = [...context.state.journal.entries, ...context.entries];
  for (const { id, outcome, paths, reason, summary, time } of results) {
    // The time alone proves nothing, because clocks can be set back.
    const isForgotten = id !== rolloutWait?.id && entries.length >= KEPT_ENTRIES && time < (entries[0]?.time ?? 0);
    if (
      isForgotten ||
      entries.some(({ event }) => event.kind === "rollout" && event.id === id && event.step === outcome)
    )
      continue;
    journalStep(context, { id, step: outcome, paths, reason, ...(summary && { summary }) });
  }
  setFilesDcState(context, { journaledResults: { results, since } });
}

function journalStep(context: StepContext, event: Omit<RolloutEvent, "kind">): void {
  const { id, step, node, reason } = event;
  appendEntry(context, { kind: "rollout", ...event });
  const fields = { id, step, node, because: reason && { text: reason } };
  context.trace(reason ? "warn" : "info", "config.rollout", fields, describeRolloutEvent(event));
}
