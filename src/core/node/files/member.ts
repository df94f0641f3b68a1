/**
 * Keeps this node's managed files at the wanted versions: the current ones, plus the candidates of a rollout while the
 * DC and the canary test say so.
 * Catching up, installing and rolling back are therefore one procedure: write, reload, monitor, record.
 */

import { EMPTY_REPORT, mergeReports } from "../../cib/files/canary-report.js";
import {
  findFile,
  forNode,
  listPaths,
  type ManagedFile,
  type ManagedFiles,
  NO_FILES,
  type Rollout,
  resourcesOf,
  withFiles,
} from "../../cib/files/managed-files.js";
import { unloadedReports } from "../../cib/files/unloaded-files.js";
import type { RolloutVerdict } from "../../cib/health/conditions.js";
import { isFailedOperation, isProbe } from "../../cib/operations/operation-result.js";
import { nameInCommand } from "../../cib/setups/resource-names.js";
import type { Loss } from "../../health/canary/loss.js";
import { deepEqual } from "../../model/deep-equal.js";
import type { Millis } from "../../model/duration.js";
import { primitiveId, type ResourceId } from "../../model/names.js";
import { describeExitCode } from "../../model/ocf.js";
import { getOwn, pick } from "../../model/records.js";
import { cause, traceCause } from "../../model/trace.js";
import type { FileTask, FileTaskResult, InstallationPurpose, ReloadScope } from "../../protocol/file-tasks.js";
import { currentQuorum, newestRevision } from "../context/queries.js";
import { computePlan } from "../context/readiness-plan.js";
import { retest } from "../readiness/schedule.js";
import { canaryPhase, followAddress, followRelease, resumeSampling, startDueSurvey } from "./canary.js";
import { findUnstored, runTask, sweepSoon, updateContents } from "./contents.js";
import { type InstallationPlan, installedVersions, isUndo, planInstallation } from "./record.js";
import { activeInstances, advanceReloads, queueReload } from "./reload.js";
import { buildReport, sendReport } from "./report.js";
import type { Installation, Reload, StepContext } from "./state.js";
import { setFilesState } from "./writer.js";

const INSPECTION_INTERVAL_MS: Millis = 15_000;
const RETRY_MS: Millis = 5000;
const MAX_REASON_LENGTH = 500;
const MAX_NAMED_LOSSES = 2;

/**
 * Advances this node's work on the managed files. Called in every step. Inspections and retries need no timer: they
 * wait for the next heartbeat.
 */
export function updateFiles(context: StepContext): void {
  const { state } = context;
  if (state.fenced) return;
  for (let ended = advanceReloads(context); ended; ended = advanceReloads(context)) onReloadEnded(context, ended);
  updateContents(context);
  startDueSurvey(context);
  // Without files in the revision, a record remains only if the revision that registered them was orphaned.
  const files = newestRevision(state).files ?? (state.files.record && NO_FILES);
  if (!files) return;
  if (files.rollout) checkResourceFailures(context, files.rollout);
  followUnloaded(context);
  const isIdle = state.files.idleWith === files && context.now.mono < state.files.inspectAt;
  if (!state.files.job && !isIdle) startNextJob(context, files);
  sendReport(context);
}

/** Makes the comparison of the files with the disk, and the retry of a failed installation, due at once. */
export function inspectFilesNow(context: StepContext): void {
  const { record, failure } = context.state.files;
  const now = context.now.mono;
  if (record) setFilesState(context, { inspectAt: now, failure: failure && { ...failure, retryAt: now } });
}

/** Inspects the files when a monitor has seen one change. The status needs both to advise the right command. */
function followUnloaded(context: StepContext): void {
  const { seenAttributes, job } = context.state.files;
  const attributes = context.state.status.nodes[context.self]?.attributes;
  if (job || !attributes || attributes === seenAttributes) return;
  setFilesState(context, { seenAttributes: attributes });
  if (!deepEqual(unloadedReports(attributes), unloadedReports(seenAttributes))) inspectFilesNow(context);
}

function startNextJob(context: StepContext, files: ManagedFiles): void {
  const { record, inspectAt, verdict, failure, hasEditsAside, concluded } = context.state.files;
  if (context.state.files.idleWith) setFilesState(context, { idleWith: undefined });
  const { rollout } = files;
  const candidates = selectCandidates(context, rollout);
  const wanted = candidates ? withFiles(files.current, candidates.files) : files.current;
  // The first inspection after a rollout deals with the edits that were pushed.
  const ended = verdict && verdict.id !== rollout?.id && verdict.id !== concluded ? verdict.id : undefined;
  const isInspectionDue = hasEditsAside || ended !== undefined || inspectAt <= context.now.mono;
  if (!record && isInspectionDue) {
    inspect(context, wanted, false);
    return;
  }
  // Until the node has joined, its revision may be an old one.
  if (!currentQuorum(context.state)) {
    if (hasEditsAside) inspect(context, wanted, false);
    return;
  }
  const plan = record && planInstallation(files, wanted, record);
  const unstored = plan && findUnstored(context.state, plan.task.files);
  if (record && !unstored && startInstallation(context, files, plan, candidates)) return;
  // Old files that cannot be installed must not hold up the new ones, which may be the repair.
  if (!plan || !candidates) resumeSampling(context);
  if (isInspectionDue) inspect(context, wanted, !plan);
  if (ended) setFilesState(context, { concluded: ended });
  // After a failed write, the report depends on what the inspection finds. A rollback ends only with the edits in place.
  if (isInspectionDue && (failure || hasEditsAside || ended)) return;
  if (verdict && verdict.id !== rollout?.id) setFilesState(context, { verdict: undefined, installedAt: undefined });
  // The validator needs the other files too, so it waits for them while there is hope.
  const isCatchingUp = unstored !== undefined && context.state.files.contents.error === undefined;
  if (rollout && !context.state.files.verdict && !isInspectionDue && !isCatchingUp) validate(context, rollout);
  const report = buildReport(context.state, wanted, unstored);
  if (!deepEqual(report, context.state.files.report)) setFilesState(context, { report });
  const isIdle = !plan && !rollout && !failure && !isInspectionDue && !context.state.files.staleResource;
  if (isIdle) setFilesState(context, { idleWith: files });
}

/** Returns the rollout if this node should have its files now. Begins and ends the canary test. */
function selectCandidates(context: StepContext, rollout: Rollout | undefined): Rollout | undefined {
  const { verdict } = context.state.files;
  const release = context.state.status.nodes[context.self]?.conditions?.installing;
  const isReleased = rollout?.id === release && verdict?.id === release && verdict?.state === "valid";
  const released = isReleased ? rollout : undefined;
  followRelease(context, released);
  followAddress(context);
  const phase = canaryPhase(context.state);
  if (released && phase.kind === "failed")
    setVerdict(context, { id: released.id, state: "harmful", ...describeLosses(phase.losses) });
  return phase.kind === "new-files" || phase.kind === "passed" ? released : undefined;
}

function describeLosses(losses: readonly Loss[]): Pick<RolloutVerdict, "reason" | "report"> {
  const report = mergeReports([{ ...EMPTY_REPORT, losses: losses.map((loss) => pick(loss, "name", "reason")) }]);
  const reasons = report.losses.slice(0, MAX_NAMED_LOSSES).map(({ reason }) => reason);
  return { reason: reasons.join("; ").slice(0, MAX_REASON_LENGTH), report };
}

function inspect(context: StepContext, wanted: readonly ManagedFile[], isSettled: boolean): void {
  const files = wanted.map((file) => forNode(file, context.self));
  const rollout = newestRevision(context.state).files?.rollout?.id;
  setFilesState(context, {
    job: { kind: "inspect", correlationId: runTask(context, { kind: "inspect", files, isSettled, rollout }), files },
    hasEditsAside: false,
  });
}

function validate(context: StepContext, { id, files }: Rollout): void {
  const { record, failure } = context.state.files;
  // The instruction was for an earlier daemon. This one may not have probed the servers that its canary test needs.
  if (context.state.status.nodes[context.self]?.conditions?.installing === id) return;
  if (!record) {
    setVerdict(context, { id, state: "invalid", reason: failure?.error ?? "" });
    return;
  }
  // A node that has joined during the rollout must fetch the contents first.
  if (findUnstored(context.state, files)) {
    const { error, search, job } = context.state.files.contents;
    if (error !== undefined && !search && !job)
      setVerdict(context, { id, state: "invalid", reason: `cannot get the contents: ${error}` });
    return;
  }
  // A resource that is stopped or in maintenance will start with these files later.
  const { targets } = computePlan(context, "eventually");
  const { current } = newestRevision(context.state).files ?? NO_FILES;
  const operations = resourcesOf(files).flatMap((resource) => getOwn(targets, resource)?.spec ?? []);
  const correlationId = runTask(context, {
    kind: "validate",
    files: files.map((file) => forNode(file, context.self)),
    operations,
    scope: reloadScope(context, resourcesOf(files), files),
    replaced: current.filter(({ path }) => findFile(files, path)).map((file) => forNode(file, context.self)),
  });
  setFilesState(context, { job: { kind: "validate", correlationId, rollout: id } });
}

function reloadScope(
  context: StepContext,
  resources: readonly ResourceId[],
  written: readonly ManagedFile[],
): ReloadScope {
  const readers = resources.flatMap((resource) => {
    const [active] = activeInstances(context.state, resource);
    const spec = getOwn(computePlan(context, "eventually").targets, resource)?.spec ?? active;
    const name = nameInCommand(newestRevision(context.state).configuration, resource, "server");
    return spec ? { spec, name, isActive: active !== undefined } : [];
  });
  const { current } = newestRevision(context.state).files ?? NO_FILES;
  const installed = installedVersions(context.state.files.record ?? {});
  // An outdated file is no edit.
  const others = current.filter(({ path, rollout }) => !findFile(written, path) && getOwn(installed, path) === rollout);
  return { readers, others: others.map((file) => forNode(file, context.self)) };
}

function writeTask(
  context: StepContext,
  files: ManagedFiles,
  plan: InstallationPlan,
  rollout: Rollout | undefined,
): InstallationPlan["task"] {
  const kind = isUndo(files, plan, context.state.files.record ?? {}) ? "undo" : "catch-up";
  const purpose: InstallationPurpose = rollout ? { kind: "candidates", rollout: rollout.id } : { kind };
  // The mode of a file that version 0.5 has registered may rely on its directory.
  const shielded = Object.values(context.state.status.nodes)
    .flatMap(({ conditions }) => conditions?.files?.shielded ?? [])
    .flatMap(({ path }) => (findFile(plan.task.files, path) ? path : []));
  return {
    ...plan.task,
    ...(shielded.length > 0 && { shielded }),
    files: plan.task.files.map((file) => forNode(file, context.self)),
    reload: { scope: reloadScope(context, plan.resources, plan.task.files), purpose },
  };
}

function startInstallation(
  context: StepContext,
  files: ManagedFiles,
  plan: InstallationPlan | undefined,
  rollout: Rollout | undefined,
): boolean {
  const { record = {}, failure } = context.state.files;
  if (!plan && !failure?.record) return false;
  if (failure && context.now.mono < failure.retryAt && deepEqual(failure.record, plan?.record ?? record)) return false;
  // If only storing the record has failed, that is repeated.
  const task = plan ? writeTask(context, files, plan, rollout) : recordTask(record);
  const installation = { record: plan?.record ?? record, resources: plan?.resources ?? [], rollout: rollout?.id };
  const job = { kind: "write", correlationId: runTask(context, task), installation } as const;
  setFilesState(context, { job, record: task.record });
  const paths = [...task.files.map(({ path }) => path), ...task.restore];
  const versions = task.files.map((file) => file.rollout);
  if (paths.length > 0 && !failure)
    context.trace("info", "config.files-installing", { paths, versions }, `installing ${listPaths(paths)}`);
  return true;
}

export function handleFileTaskResult(context: StepContext, correlationId: number, result: FileTaskResult): void {
  const { job, record, failure } = context.state.files;
  if (job?.correlationId !== correlationId) return;
  const { mono, wall } = context.now;
  const error = result.error?.slice(0, MAX_REASON_LENGTH);
  setFilesState(context, { job: undefined });
  // A write may have found a damaged content, or made a copy of a secret file.
  if (job.kind === "write") sweepSoon(context);
  if (job.kind === "validate") {
    setFilesState(context, { certificates: result.certificates ?? [] });
    const state = error === undefined ? "valid" : "invalid";
    const { skippedTests } = result;
    setVerdict(context, { id: job.rollout, state, reason: error ?? "", ...(skippedTests && { skippedTests }) });
  } else if (job.kind === "inspect" && error !== undefined) {
    const retryAt = mono + RETRY_MS;
    setFilesState(context, {
      inspectAt: retryAt,
      inspected: [],
      failure: failure?.record ? failure : { error, retryAt },
    });
  } else if (job.kind === "inspect") {
    setFilesState(context, {
      record: record ?? result.record ?? {},
      inspected: job.files,
      drift: result.drift ?? {},
      shielded: result.shielded,
      inspectAt: mono + INSPECTION_INTERVAL_MS,
      failure: failure?.record && failure,
    });
  } else if (error !== undefined) {
    onWriteFailed(context, job.installation, error);
  } else if (job.kind === "write") {
    setFilesState(context, {
      failure: undefined,
      inspected: [],
      installedAt: job.installation.rollout ? wall : undefined,
      hasEditsAside: result.hasEditsAside === true,
    });
    continueInstallation(context, { ...job.installation, blocked: result.blocked });
  } else {
    setFilesState(context, { record: job.installation.record, inspectAt: mono + INSPECTION_INTERVAL_MS });
  }
}

function onWriteFailed(context: StepContext, { record, rollout }: Installation, error: string): void {
  const { mono } = context.now;
  if (context.state.files.failure?.error !== error)
    context.trace("error", "config.files-failed", {}, `cannot install the managed files: ${error}`);
  setFilesState(context, { failure: { error, record, retryAt: mono + RETRY_MS }, inspected: [], inspectAt: mono });
  if (rollout) setVerdict(context, { id: rollout, state: "failed", reason: `the installation failed: ${error}` });
}

function continueInstallation(context: StepContext, installation: Installation): void {
  const [resource, ...resources] = installation.resources;
  if (resource !== undefined) {
    setFilesState(context, { job: { kind: "reload", installation: { ...installation, resources } } });
    const error = getOwn(installation.blocked ?? {}, resource);
    if (error === undefined) queueReload(context, resource);
    else onReloadEnded(context, { resource, done: [], error });
    retest(context, context.now.mono, (id) => id === resource);
  } else if (!deepEqual(context.state.files.record, installation.record)) {
    const correlationId = runTask(context, recordTask(installation.record));
    setFilesState(context, { job: { kind: "record", correlationId, installation } });
  } else setFilesState(context, { job: undefined });
}

function onReloadEnded(context: StepContext, { resource, request, error = "" }: Reload): void {
  const { job, staleResource } = context.state.files;
  if (!error && staleResource?.resource === resource) setFilesState(context, { staleResource: undefined });
  if (request && (error || !request.isTested))
    context.send([request.view.node], { kind: "reloaded", view: request.view, id: request.id, error });
  if (request || job?.kind !== "reload") return;
  const { rollout } = job.installation;
  if (error && rollout) {
    setFilesState(context, { job: undefined });
    setVerdict(context, { id: rollout, state: "failed", reason: error });
    return;
  }
  // The disk has the right files, so a start would succeed, and the node remains eligible.
  if (error)
    setFilesState(context, { staleResource: { error, resource, specs: activeInstances(context.state, resource) } });
  continueInstallation(context, job.installation);
}

/** Fails the rollout if a resource has failed with the candidate files, such as in a start after a failover. */
function checkResourceFailures(context: StepContext, { id, files }: Rollout): void {
  const { verdict, installedAt } = context.state.files;
  if (verdict?.id !== id || verdict.state !== "valid" || installedAt === undefined) return;
  const resources = resourcesOf(files);
  const failed = Object.values(context.state.status.nodes[context.self]?.operations ?? {}).find(
    (record) =>
      resources.includes(primitiveId(record.resource)) &&
      isFailedOperation(record) &&
      !isProbe(record) &&
      record.lastRcChange - record.execMs >= installedAt,
  );
  if (!failed) return;
  const detail = failed.exitReason || describeExitCode(failed.rc);
  setVerdict(context, {
    id,
    state: "failed",
    reason: `the ${failed.operation} of ${failed.resource} failed: ${detail}`,
  });
}

/**
 * Records this node's verdict on a rollout. The first failure stands. A failure is reported at once, although the node
 * is about to restore the current files.
 */
function setVerdict(context: StepContext, news: RolloutVerdict): void {
  const { verdict: previous, report } = context.state.files;
  if (previous?.id === news.id && previous.state !== "valid") return;
  const verdict = previous?.id === news.id ? { ...previous, ...news } : news;
  if (verdict.state !== "valid") traceCause(context, cause(verdict.state, [context.self], verdict.reason));
  setFilesState(context, { verdict, report: report && { ...report, rollout: verdict } });
}

function recordTask(record: Installation["record"]): Extract<FileTask, { kind: "write" }> {
  return { kind: "write", preserve: [], record, files: [], restore: [] };
}
